package io.rollcall.cli.demo;

import io.rollcall.cli.terminal.Termination;
import java.io.IOException;
import java.io.OutputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the instance that the demo kills. The demo starts this command in a child process. */
@Command(name = "demo-instance", hidden = true, description = "Runs one instance of the demo in a separate process.")
public final class DemoInstanceCommand implements Runnable {
    @Option(names = "--registry", required = true)
    private String registry = "";

    /** Serves requests until this process is terminated or the demo exits. */
    @Override
    public void run() {
        try (Termination termination = Termination.installHook()) {
            UserService instance = UserService.start(DemoMember.KILLED, registry);
            Thread parentWatcher = new Thread(DemoInstanceCommand::exitWhenInputCloses);
            parentWatcher.setDaemon(true);
            parentWatcher.start();
            termination.await();
            instance.close();
        }
    }

    /** Exits when standard input closes, which happens when the demo's process exits. */
    private static void exitWhenInputCloses() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            // A read error also means that the demo has exited.
        }
        System.exit(0);
    }
}
