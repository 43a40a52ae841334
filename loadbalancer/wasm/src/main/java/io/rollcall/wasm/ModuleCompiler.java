package io.rollcall.wasm;

import com.dylibso.chicory.compiler.InterpreterFallback;
import com.dylibso.chicory.compiler.internal.Compiler;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.runtime.TableInstance;
import com.dylibso.chicory.wasm.WasmModule;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/**
 * Compiles a module to Java bytecode with Chicory. To make picks faster, the generated code is rewritten to call
 * {@link CompiledCode} and {@link Instructions} instead of Chicory's runtime classes.
 *
 * <p>This rewriting depends on Chicory's internal compiler API and on its generated names. This class therefore
 * supports only one Chicory version, and {@link #checkChicoryVersion} rejects other versions.
 */
final class ModuleCompiler {
    static final String CHICORY_VERSION = "1.7.5";

    private static final String NAME =
            Type.getInternalName(ModuleCompiler.class).replace("ModuleCompiler", "Compiled");
    private static final String CODE = Type.getInternalName(CompiledCode.class);
    private static final String MEMORY = Type.getDescriptor(GuestMemory.class);
    /** The descriptor of the extra parameters that Chicory appends to each function. */
    private static final String CONTEXT = MEMORY + "L" + CODE + ";";

    private static final String CHICORYS = "com/dylibso/chicory/$gen/CompiledMachine";
    private static final Remapper LINKS = new Remapper(Opcodes.ASM9) {
        private final Map<String, String> own = Map.of(
                Type.getInternalName(Instance.class),
                CODE,
                Type.getInternalName(Memory.class),
                Type.getInternalName(GuestMemory.class),
                Type.getInternalName(TableInstance.class),
                Type.getInternalName(CompiledCode.Table.class),
                CHICORYS + "Shaded",
                Type.getInternalName(Instructions.class));

        @Override
        public String map(String name) {
            return own.getOrDefault(name, name.startsWith(CHICORYS) ? NAME : name);
        }
    };

    private ModuleCompiler() {}

    /** Returns the version of Chicory's compiler, or null if repackaging has removed its Maven metadata. */
    static @Nullable String chicoryVersion() {
        String name = "/META-INF/maven/com.dylibso.chicory/compiler/pom.properties";
        try (InputStream in = InterpreterFallback.class.getResourceAsStream(name)) {
            Properties pom = new Properties();
            pom.load(in == null ? InputStream.nullInputStream() : in);
            return pom.getProperty("version");
        } catch (IOException e) {
            return null;
        }
    }

    /** Rejects an unsupported version of Chicory. An unknown version is accepted. */
    static void checkChicoryVersion(@Nullable String version) throws ModuleException {
        if (version != null && !version.equals(CHICORY_VERSION)) {
            throw new ModuleException("Chicory version: " + version + " (expected: " + CHICORY_VERSION
                    + "). Next: use that version, or add ?engine=interpreter to the strategy name");
        }
    }

    /** Returns the class file of a {@link CompiledCode} subclass that implements the module. */
    static byte[] compile(WasmModule module, int pick) {
        Map<String, byte[]> classes = Compiler.builder(module)
                .withInterpreterFallback(InterpreterFallback.FAIL)
                .build()
                .compile()
                .collector()
                .classBytes();
        ClassWriter writer = new ClassWriter(0);
        writer.visit(Opcodes.V17, Opcodes.ACC_FINAL | Opcodes.ACC_SUPER, NAME, null, CODE, null);
        addConstructor(writer);
        addRun(writer);
        if (pick != ModuleExports.NONE) {
            addPick(writer, pick);
        }
        classes.forEach((name, bytes) -> {
            if (!name.endsWith("Shaded")) {
                new ClassReader(bytes).accept(new ClassRemapper(new Functions(writer), LINKS), 0);
            }
        });
        writer.visitEnd();
        return writer.toByteArray();
    }

    private static void addConstructor(ClassWriter writer) {
        String parameters = "(" + Type.getDescriptor(ModuleImage.class) + ")V";
        MethodVisitor code = writer.visitMethod(0, "<init>", parameters, null, null);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitVarInsn(Opcodes.ALOAD, 1);
        code.visitMethodInsn(Opcodes.INVOKESPECIAL, CODE, "<init>", parameters, false);
        end(code, Opcodes.RETURN, 2, 2);
    }

    /** Adds {@code run}, which delegates to Chicory's {@code call} method to dispatch by function index. */
    private static void addRun(ClassWriter writer) {
        MethodVisitor code = writer.visitMethod(Opcodes.ACC_VARARGS, "run", "(I[J)[J", null, null);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        loadMemory(code);
        code.visitVarInsn(Opcodes.ILOAD, 1);
        code.visitVarInsn(Opcodes.ALOAD, 2);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, NAME, "call", "(L" + CODE + ";" + MEMORY + "I[J)[J", false);
        end(code, Opcodes.ARETURN, 4, 3);
    }

    private static void addPick(ClassWriter writer, int pick) {
        MethodVisitor code = writer.visitMethod(0, "pick", "(JJ)I", null, null);
        code.visitVarInsn(Opcodes.LLOAD, 1);
        code.visitVarInsn(Opcodes.LLOAD, 3);
        loadMemory(code);
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitMethodInsn(Opcodes.INVOKESTATIC, NAME, "func_" + pick, "(JJ" + CONTEXT + ")I", false);
        end(code, Opcodes.IRETURN, 6, 5);
    }

    private static void loadMemory(MethodVisitor code) {
        code.visitVarInsn(Opcodes.ALOAD, 0);
        code.visitFieldInsn(Opcodes.GETFIELD, NAME, "memory", MEMORY);
    }

    private static void end(MethodVisitor code, int opcode, int stack, int locals) {
        code.visitInsn(opcode);
        code.visitMaxs(stack, locals);
        code.visitEnd();
    }

    /** Copies the static methods of Chicory's generated classes into a single class. */
    private static final class Functions extends ClassVisitor {
        Functions(ClassVisitor to) {
            super(Opcodes.ASM9, to);
        }

        @Override
        public void visit(
                int version,
                int access,
                String name,
                @Nullable String signature,
                @Nullable String superName,
                String @Nullable [] interfaces) {}

        @Override
        public void visitSource(@Nullable String source, @Nullable String debug) {}

        @Override
        public @Nullable FieldVisitor visitField(
                int access, String name, String type, @Nullable String signature, @Nullable Object value) {
            return null;
        }

        @Override
        public @Nullable MethodVisitor visitMethod(
                int access, String name, String type, @Nullable String signature, String @Nullable [] exceptions) {
            return (access & Opcodes.ACC_STATIC) == 0
                    ? null
                    : super.visitMethod(access, name, type, signature, exceptions);
        }

        @Override
        public void visitEnd() {}
    }
}
