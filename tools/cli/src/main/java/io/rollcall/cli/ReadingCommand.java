package io.rollcall.cli;

import picocli.CommandLine.Mixin;

/** The base class for commands that read from a registry. */
abstract class ReadingCommand {
    @Mixin
    RegistryOption registry = new RegistryOption();

    @Mixin
    Output output = new Output();
}
