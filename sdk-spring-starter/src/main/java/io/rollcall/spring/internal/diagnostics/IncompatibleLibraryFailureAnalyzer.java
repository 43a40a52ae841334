package io.rollcall.spring.internal.diagnostics;

import io.rollcall.IncompatibleLibraryException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/** Explains a startup failure caused by an incompatible library. Runs before the analyzer of the underlying cause. */
@Order(0)
final class IncompatibleLibraryFailureAnalyzer extends AbstractFailureAnalyzer<IncompatibleLibraryException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, IncompatibleLibraryException cause) {
        return new FailureAnalysis(
                "Rollcall cannot work with a library on the class path:\n\n" + cause.problem(),
                "To correct it, " + cause.remedy(),
                cause);
    }
}
