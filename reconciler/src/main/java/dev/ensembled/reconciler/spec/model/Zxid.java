package dev.ensembled.reconciler.spec.model;

/** ZooKeeper transaction ids. As text, they are hexadecimal, with or without 0x. */
public final class Zxid {
    private Zxid() {}

    /** Returns the unsigned number; 0 for null. */
    public static long parse(String text) {
        return text == null ? 0 : Long.parseUnsignedLong(text.startsWith("0x") ? text.substring(2) : text, 16);
    }

    /** Returns the epoch, which is the upper half of a zxid. */
    public static long epoch(long zxid) {
        return zxid >>> Integer.SIZE;
    }
}
