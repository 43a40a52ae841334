package io.rollcall.cli.terminal;

import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * The log level for library output on standard error. By default, warnings and errors are logged. Apply a level before
 * any library logs, because the libraries read the level only once.
 */
public enum LogLevel {
    /** Logs only errors. Commands that report failures themselves use this level. */
    ERROR,
    /** Logs debug messages. The {@code --debug} option selects this level. */
    DEBUG;

    private static final String FORMAT_PROPERTY = "java.util.logging.SimpleFormatter.format";
    private static final String LEVEL_PROPERTY = "org.slf4j.simpleLogger.defaultLogLevel";

    /** Configures java.util.logging to print one line per message, unless the user has set a format. */
    public static void useSingleLineFormat() {
        if (System.getProperty(FORMAT_PROPERTY) == null) {
            System.setProperty(FORMAT_PROPERTY, "rollcall: %5$s%6$s%n");
        }
    }

    /** Applies this level. A level that the user set with the system property takes precedence. */
    public void apply() {
        if (System.getProperty(LEVEL_PROPERTY) == null) {
            System.setProperty(LEVEL_PROPERTY, name());
        }
        Logger.getLogger("").setLevel(this == DEBUG ? Level.INFO : Level.WARNING);
    }
}
