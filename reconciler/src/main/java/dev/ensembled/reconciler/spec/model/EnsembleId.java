package dev.ensembled.reconciler.spec.model;

import java.util.Objects;

/** Identifies an ensemble. Used as the key in the work queue, the store and every report. */
public record EnsembleId(String namespace, String name) implements Comparable<EnsembleId> {
    public EnsembleId {
        Objects.requireNonNull(namespace, "namespace");
        Objects.requireNonNull(name, "name");
    }

    /** Parses {@code namespace/name}. Without a slash, the namespace is empty. */
    public static EnsembleId of(String text) {
        int slash = text.indexOf('/');
        return new EnsembleId(text.substring(0, Math.max(0, slash)), text.substring(slash + 1));
    }

    @Override
    public int compareTo(EnsembleId other) {
        int namespaceOrder = namespace.compareTo(other.namespace);
        return namespaceOrder != 0 ? namespaceOrder : name.compareTo(other.name);
    }

    /** Returns {@code namespace/name}. */
    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
