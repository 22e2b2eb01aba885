package io.raftmq.simulation.agent;

import io.raftmq.simulation.hooks.Disks;
import io.raftmq.simulation.hooks.Entropy;
import io.raftmq.simulation.hooks.StateFlushes;
import io.raftmq.simulation.hooks.Threads;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Adds hooks to the few methods whose callers cannot all be rewritten, mostly those of {@code Thread}. */
final class HookInserter extends MethodVisitor {
    static final String THREAD = "java/lang/Thread";
    private static final String TAKES_THREAD = "(Ljava/lang/Thread;)V";

    private final String type;
    private final String parent;
    private final String method;
    private final String methodDescriptor;

    HookInserter(MethodVisitor next, String type, String parent, String method, String methodDescriptor) {
        super(Opcodes.ASM9, next);
        this.type = type;
        this.parent = parent;
        this.method = method;
        this.methodDescriptor = methodDescriptor;
    }

    @Override
    public void visitCode() {
        super.visitCode();
        if (method.equals("run") && (type.equals(THREAD) || !parent.equals("java/lang/Object"))) {
            call(Threads.class, "beforeRun", "()V");
        } else if (is("sun/nio/ch/FileChannelImpl", "implCloseChannel")) {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            call(Disks.class, "beforeClose", "(Ljava/nio/channels/FileChannel;)V");
        } else if (is("java/security/SecureRandom", "nextBytes") && methodDescriptor.equals("([B)V")) {
            super.visitVarInsn(Opcodes.ALOAD, 1);
            call(Entropy.class, "nextBytes", "([B)Z");
            returnIfTrue();
        } else if (method.equals("onFlushBegin") && parent.equals("org/rocksdb/AbstractEventListener")) {
            // It fsyncs the log on RocksDB's thread, while the thread that has the turn waits for the flush.
            super.visitInsn(Opcodes.ICONST_1);
            returnIfTrue();
        }
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (is(THREAD, "join") && name.equals("wait")) {
            call(Threads.class, "awaitExit", "(Ljava/lang/Thread;J)V");
            return;
        }
        if (is(THREAD, "start") && name.equals("start0")) {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            call(Threads.class, "beforeStart", TAKES_THREAD);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (is(THREAD, "interrupt") && name.equals("interrupt0")) {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            call(Threads.class, "afterInterrupt", TAKES_THREAD);
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode == Opcodes.RETURN && is(THREAD, "exit")) {
            call(Threads.class, "afterExit", "()V");
        } else if (opcode == Opcodes.RETURN
                && is("org/rocksdb/RocksDB", "flush")
                && methodDescriptor.equals("(Lorg/rocksdb/FlushOptions;)V")) {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            call(StateFlushes.class, "afterFlush", "(Ljava/lang/Object;)V");
        } else if (opcode == Opcodes.IRETURN && is(THREAD, "isInterrupted")) {
            super.visitVarInsn(Opcodes.ALOAD, 0);
            call(Threads.class, "hasPendingInterrupt", "(Ljava/lang/Thread;)Z");
            super.visitInsn(Opcodes.IOR);
        } else if (opcode == Opcodes.IRETURN && is("io/raftmq/store/state/BackgroundWork", "eventsCanHaveArguments")) {
            // The substitute for onFlushBegin would fsync the log outside the simulation too.
            super.visitInsn(Opcodes.ICONST_1);
            super.visitInsn(Opcodes.IOR);
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMaxs(int stack, int locals) {
        super.visitMaxs(stack + 1, locals);
    }

    private boolean is(String owner, String name) {
        return method.equals(name) && type.equals(owner);
    }

    private void call(Class<?> hooks, String name, String descriptor) {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Type.getInternalName(hooks), name, descriptor, false);
    }

    private void returnIfTrue() {
        Label body = new Label();
        super.visitJumpInsn(Opcodes.IFEQ, body);
        super.visitInsn(Opcodes.RETURN);
        super.visitLabel(body);
        super.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        super.visitInsn(Opcodes.NOP); // the body may begin with a frame of its own
    }
}
