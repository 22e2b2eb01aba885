package io.raftmq.simulation.agent;

import io.raftmq.simulation.hooks.Monitors;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Replaces a method's use of real monitors by calls of {@link Monitors}. */
final class MonitorRewriter extends MethodVisitor {
    private static final String MONITORS = Type.getInternalName(Monitors.class);
    private static final String TAKES_OBJECT = "(Ljava/lang/Object;)V";
    private static final Map<String, String> WAITS =
            Map.of("()V", TAKES_OBJECT, "(J)V", "(Ljava/lang/Object;J)V", "(JI)V", "(Ljava/lang/Object;JI)V");

    private final String type;
    private final int access;
    private final int version;
    private final boolean locks;
    private final Label body = new Label();

    MonitorRewriter(MethodVisitor next, String type, int access, int version) {
        super(Opcodes.ASM9, next);
        this.type = type;
        this.access = access;
        this.version = version;
        this.locks = replacesLock(access, version);
    }

    /** Whether this is a synchronized method that can be rewritten. Class files before Java 5 have no class constants. */
    static boolean replacesLock(int access, int version) {
        return (access & (Opcodes.ACC_SYNCHRONIZED | Opcodes.ACC_NATIVE)) == Opcodes.ACC_SYNCHRONIZED
                && version >= Opcodes.V1_5;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (locks) {
            if ((access & Opcodes.ACC_STATIC) == 0) {
                super.visitVarInsn(Opcodes.ALOAD, 0);
            } else {
                super.visitLdcInsn(Type.getObjectType(type));
            }
            call("enter", TAKES_OBJECT);
            super.visitLabel(body);
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER) {
            call("enter", TAKES_OBJECT);
            return;
        }
        if (opcode == Opcodes.MONITOREXIT || (locks && opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN)) {
            call("exit", "()V");
        }
        super.visitInsn(opcode == Opcodes.MONITOREXIT ? Opcodes.POP : opcode);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        String wait = name.equals("wait") ? WAITS.get(descriptor) : null;
        if (wait != null) {
            call("await", wait);
        } else if ((name.equals("notify") || name.equals("notifyAll")) && descriptor.equals("()V")) {
            call("signalAll", TAKES_OBJECT);
        } else {
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }
    }

    /** Drops the entry by which a synchronized block's handler covers itself: with a call inside, C1 cannot compile the method. */
    @Override
    public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String exception) {
        if (start != handler || exception != null) {
            super.visitTryCatchBlock(start, end, handler, exception);
        }
    }

    @Override
    public void visitMaxs(int stack, int locals) {
        if (locks) {
            Label failed = new Label();
            super.visitTryCatchBlock(body, failed, failed, null);
            super.visitLabel(failed);
            if (version >= Opcodes.V1_6) {
                super.visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
            }
            call("exit", "()V");
            super.visitInsn(Opcodes.ATHROW);
        }
        super.visitMaxs(Math.max(1, stack), locals);
    }

    private void call(String name, String descriptor) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, MONITORS, name, descriptor, false);
    }
}
