package io.rollcall.cli;

import io.rollcall.cli.terminal.Output;
import picocli.CommandLine.Mixin;

/** The base class for commands that read from a registry. */
abstract class ReadingCommand {
    @Mixin
    RegistryOption registry = new RegistryOption();

    @Mixin
    Output output = new Output();
}
