package io.rollcall.wasm;

import com.dylibso.chicory.compiler.InterpreterFallback;
import com.dylibso.chicory.compiler.MachineFactoryCompiler;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.InterpreterMachine;
import com.dylibso.chicory.runtime.Machine;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A validated module that is ready to run. If any call to the module fails, the module is permanently disabled.
 *
 * <p><em>Concurrency:</em> this class is thread-safe. The failure reason is written once and read by every pick.
 */
final class StrategyModule {
    /** The maximum size of a module file. */
    static final int MAX_BYTES = 1 << 20;

    private final ParsedModule parsedModule;
    private final Function<Instance, Machine> engine;
    private volatile @Nullable String failure;

    /** Starts a first instance to validate the module. During loading, a stack overflow is the module's fault. */
    private StrategyModule(ParsedModule parsedModule, Function<Instance, Machine> engine) throws ModuleException {
        this.parsedModule = parsedModule;
        this.engine = engine;
        try {
            parsedModule.start(engine);
        } catch (StackOverflowError e) {
            throw new ModuleException("module: its calls nest too deeply while it starts");
        }
    }

    /** Loads a module and compiles it to Java bytecode. */
    static StrategyModule loadCompiled(byte[] file) throws ModuleException {
        checkSize(file);
        ParsedModule parsedModule = ParsedModule.of(file);
        try {
            return new StrategyModule(
                    parsedModule,
                    MachineFactoryCompiler.builder(parsedModule.module())
                            .withInterpreterFallback(InterpreterFallback.FAIL)
                            .compile());
        } catch (CancellationException e) {
            throw e;
        } catch (RuntimeException | LinkageError e) {
            throw new ModuleException(
                    "module: " + e.getMessage() + " (expected: functions within the JVM's size limit)");
        }
    }

    /** Loads a module for the interpreter, which is 20 to 80 times slower but does not define classes at run time. */
    static StrategyModule loadInterpreted(byte[] file) throws ModuleException {
        checkSize(file);
        return new StrategyModule(ParsedModule.of(file), InterpreterMachine::new);
    }

    private static void checkSize(byte[] file) throws ModuleException {
        if (file.length > MAX_BYTES) {
            throw new ModuleException("module: more than " + MAX_BYTES + " bytes (expected: at most 1 MiB). Next: "
                    + "build with optimisation, and without debug information");
        }
    }

    /** Starts a new instance with a separate memory. */
    Code start() throws ModuleException {
        return parsedModule.start(engine);
    }

    ModuleExports exports() {
        return parsedModule.exports();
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
