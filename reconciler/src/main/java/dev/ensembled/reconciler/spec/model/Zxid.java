package dev.ensembled.reconciler.spec.model;

/** Parses ZooKeeper transaction ids: hexadecimal, with or without 0x. */
public final class Zxid {
    private Zxid() {}

    /** Returns the unsigned number; 0 for null. */
    public static long parse(String text) {
        return text == null ? 0 : Long.parseUnsignedLong(text.startsWith("0x") ? text.substring(2) : text, 16);
    }
}
