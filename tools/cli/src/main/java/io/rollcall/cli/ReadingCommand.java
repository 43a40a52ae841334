package io.rollcall.cli;

import io.rollcall.InternalRollcall;
import io.rollcall.Rollcall;
import io.rollcall.cli.terminal.Output;
import picocli.CommandLine.Mixin;

/** The base class for commands that read from a registry. */
abstract class ReadingCommand {
    @Mixin
    RegistryOption registry = new RegistryOption();

    @Mixin
    Output output = new Output();

    /**
     * Makes a new client read each service only once. Watching all services can use up a Consul agent's connections.
     */
    static Rollcall withoutWatches(Rollcall rollcall) {
        InternalRollcall.disableUpdates(rollcall);
        return rollcall;
    }
}
