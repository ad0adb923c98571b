package dev.liveset;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/**
 * Follows null through compiled code: from a literal to a parameter or a result, and from one result to another. A method
 * that tests a value anywhere is trusted with it. Fields, collections and lambdas are not followed.
 */
final class NullFlow {
    static final String LITERAL = "null";

    /** For the literal and each result, the places that it is passed to, and the method that does so. */
    private final Map<String, Map<String, String>> targets = new HashMap<>();

    static String result(String owner, String name, String descriptor) {
        return owner + "." + name + descriptor;
    }

    static String parameter(String result, int index) {
        return result + " parameter " + index;
    }

    Map<String, String> targets(String place) {
        return targets.getOrDefault(place, Map.of());
    }

    void add(byte[] classFile) throws AnalyzerException {
        ClassNode type = new ClassNode();
        new ClassReader(classFile).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        for (MethodNode method : type.methods) {
            MethodFlow flow = new MethodFlow(type.name, method);
            new Analyzer<>(flow).analyze(type.name, method);
            flow.finish();
        }
    }

    private record Pass(SourceValue value, String target) {}

    private final class MethodFlow extends SourceInterpreter {
        private final String self;
        private final Map<AbstractInsnNode, String> places = new HashMap<>();
        private final Set<AbstractInsnNode> tested = new HashSet<>();
        private final List<Pass> passes = new ArrayList<>();

        MethodFlow(String owner, MethodNode method) {
            super(Opcodes.ASM9);
            self = result(owner, method.name, method.desc);
        }

        @Override
        public SourceValue newOperation(AbstractInsnNode step) {
            if (step.getOpcode() == ACONST_NULL) {
                places.put(step, LITERAL);
            }
            return super.newOperation(step);
        }

        @Override
        public SourceValue copyOperation(AbstractInsnNode step, SourceValue value) {
            return value;
        }

        @Override
        public SourceValue unaryOperation(AbstractInsnNode step, SourceValue value) {
            switch (step.getOpcode()) {
                case IFNULL, IFNONNULL, INSTANCEOF -> tested.addAll(value.insns);
                case ARETURN -> passes.add(new Pass(value, self));
                default -> {}
            }
            return step.getOpcode() == CHECKCAST ? value : super.unaryOperation(step, value);
        }

        @Override
        public SourceValue naryOperation(AbstractInsnNode step, List<? extends SourceValue> values) {
            if (step instanceof MethodInsnNode call) {
                if (call.owner.equals("java/util/Optional") && call.name.equals("orElse")) {
                    return values.get(1);
                }
                String callee = result(call.owner, call.name, call.desc);
                places.put(step, callee);
                int first = step.getOpcode() == INVOKESTATIC ? 0 : 1;
                for (int i = first; i < values.size(); i++) {
                    passes.add(new Pass(values.get(i), parameter(callee, i - first)));
                }
            }
            return super.naryOperation(step, values);
        }

        void finish() {
            Set<String> trusted = new HashSet<>();
            tested.forEach(origin -> trusted.add(places.get(origin)));
            trusted.remove(LITERAL);
            for (Pass pass : passes) {
                for (AbstractInsnNode origin : pass.value.insns) {
                    String place = places.get(origin);
                    boolean isFollowed = LITERAL.equals(place) || place != null && pass.target.equals(self);
                    if (isFollowed && !tested.contains(origin) && !trusted.contains(place)) {
                        targets.computeIfAbsent(place, any -> new TreeMap<>()).put(pass.target, self);
                    }
                }
            }
        }
    }
}
