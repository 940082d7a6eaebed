package dev.ensembled.reconciler.observed;

import java.util.Map;

/**
 * A version of the pod template, from which instances are created.
 *
 * @param id the revision's name on the platform
 * @param aspects the digests of the template's parts, by name
 */
public record Revision(String id, Map<String, String> aspects) {
    public Revision {
        aspects = Map.copyOf(aspects);
    }
}
