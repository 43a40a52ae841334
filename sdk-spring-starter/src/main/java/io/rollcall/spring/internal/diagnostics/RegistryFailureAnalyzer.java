package io.rollcall.spring.internal.diagnostics;

import io.rollcall.registry.RegistryException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains a startup failure caused by a failed registry request. */
final class RegistryFailureAnalyzer extends AbstractFailureAnalyzer<RegistryException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, RegistryException cause) {
        return new FailureAnalysis(
                "A registry request failed, and this application requires the registry to start. " + cause.getMessage(),
                "Follow the message's next step, if it has one. Otherwise, check the registry's address and credentials, and that the registry is running. To start anyway and"
                        + " register later, set rollcall.fail-fast=false. If the registry is needed to find a config"
                        + " server, also remove spring.cloud.config.fail-fast.",
                cause);
    }
}
