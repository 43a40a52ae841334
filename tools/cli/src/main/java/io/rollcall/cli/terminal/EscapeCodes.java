package io.rollcall.cli.terminal;

import picocli.CommandLine.Help.Ansi;

/** Decides whether the output may contain ANSI escape codes. Thread-safe. */
public final class EscapeCodes {
    private EscapeCodes() {}

    /**
     * Returns the mode for standard output. {@link Ansi#AUTO} alone is not sufficient. In Git Bash on Windows, it takes
     * even a file or a pipe for a terminal.
     */
    public static Ansi mode() {
        boolean isConfigured = System.getProperty("picocli.ansi") != null || System.getenv("CLICOLOR_FORCE") != null;
        return isConfigured || System.console() != null ? Ansi.AUTO : Ansi.OFF;
    }
}
