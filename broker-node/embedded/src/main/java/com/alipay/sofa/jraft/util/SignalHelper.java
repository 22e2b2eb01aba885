package com.alipay.sofa.jraft.util;

/**
 * Replaces JRaft's class in the broker's class loader. JRaft has no option to keep it from installing a handler for
 * SIGUSR2, which would replace the application's or the JVM's own. It calls no other method if this one returns false.
 */
public final class SignalHelper {
    private SignalHelper() {}

    public static boolean supportSignal() {
        return false;
    }
}
