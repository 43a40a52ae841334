package io.rollcall.wasm;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import org.jspecify.annotations.Nullable;

/**
 * A validated module that is ready to run. If any call to the module fails, the module is permanently disabled.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. The failure reason is written once and read by every pick.
 */
final class StrategyModule {
    /** The maximum size of a module file. */
    static final int MAX_BYTES = 1 << 20;

    private final ModuleExports exports;
    private final Start start;
    private volatile @Nullable String failure;

    private interface Start {
        Code code() throws ModuleException;
    }

    private StrategyModule(ModuleExports exports, Start start) {
        this.exports = exports;
        this.start = start;
    }

    /** Loads a module and compiles it to Java bytecode. */
    static StrategyModule compiled(byte[] file) throws ModuleException {
        ModuleCompiler.checkChicoryVersion(ModuleCompiler.chicoryVersion());
        checkSize(file);
        try {
            return linked(ParsedModule.of(file).compiled());
        } catch (RuntimeException | ReflectiveOperationException | LinkageError e) {
            throw new ModuleException(
                    "module: " + e.getMessage() + " (expected: functions within the JVM's size limit, and Chicory "
                            + ModuleCompiler.CHICORY_VERSION + ")");
        }
    }

    private static StrategyModule linked(ModuleImage image) throws ReflectiveOperationException {
        Constructor<? extends CompiledCode> constructor = MethodHandles.lookup()
                .defineHiddenClass(image.classFile(), true)
                .lookupClass()
                .asSubclass(CompiledCode.class)
                .getDeclaredConstructor(ModuleImage.class);
        return new StrategyModule(image.exports(), () -> {
            try {
                return constructor.newInstance(image);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(Code.unlessOverflow(e)); // This constructor is not expected to fail.
            }
        });
    }

    /** Loads a module for the interpreter, which is 20 to 80 times slower but does not define classes at run time. */
    static StrategyModule interpreted(byte[] file) throws ModuleException {
        checkSize(file);
        ParsedModule parsed = ParsedModule.of(file);
        parsed.tried();
        return new StrategyModule(parsed.exports(), parsed::start);
    }

    private static void checkSize(byte[] file) throws ModuleException {
        if (file.length > MAX_BYTES) {
            throw new ModuleException("module: more than " + MAX_BYTES + " bytes (expected: at most 1 MiB). Next: "
                    + "build with optimisation, and without debug information");
        }
    }

    /** Starts a new instance with a separate memory. */
    Code start() throws ModuleException {
        return start.code();
    }

    ModuleExports exports() {
        return exports;
    }

    /** Returns whether the module is disabled because a call failed. */
    boolean isDisabled() {
        return failure != null;
    }

    @Nullable
    String failure() {
        return failure;
    }

    /** Disables this module. If it is already disabled, the first reason is kept. */
    synchronized void disable(String reason) {
        failure = failure == null ? reason : failure;
    }
}
