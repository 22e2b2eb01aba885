package io.raftmq.simulation.agent;

import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Redirects calls and method references to their {@link Replacements}. */
final class CallRewriter extends MethodVisitor {
    private final String type;
    private final String parent;
    private final Replacements replacements;

    CallRewriter(MethodVisitor next, String type, String parent, Replacements replacements) {
        super(Opcodes.ASM9, next);
        this.type = type;
        this.parent = parent;
        this.replacements = replacements;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        Handle hook =
                opcode == Opcodes.INVOKESPECIAL ? null : find(opcode == Opcodes.INVOKESTATIC, owner, name, descriptor);
        if (hook == null) {
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        } else {
            super.visitMethodInsn(Opcodes.INVOKESTATIC, hook.getOwner(), name, hook.getDesc(), false);
        }
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i] instanceof Handle target) {
                Handle hook = find(
                        target.getTag() == Opcodes.H_INVOKESTATIC,
                        target.getOwner(),
                        target.getName(),
                        target.getDesc());
                arguments[i] = hook == null ? target : hook;
            }
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
    }

    /** Hides the kernel's CPU figures, by which nodes throttle readers. */
    @Override
    public void visitLdcInsn(Object value) {
        super.visitLdcInsn("/proc/stat".equals(value) ? "/dev/null" : value);
    }

    private @Nullable Handle find(boolean isStatic, String owner, String name, String descriptor) {
        if (owner.equals(type) && type.equals(HookInserter.THREAD)) {
            return null; // the hooks fall back on these methods
        }
        boolean inherited = owner.equals(type) && parent.equals(HookInserter.THREAD);
        return replacements.find(type, isStatic, inherited ? parent : owner, name, descriptor);
    }
}
