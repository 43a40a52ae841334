package io.rollcall.cli.terminal;

import java.io.PrintWriter;
import java.util.List;

/**
 * A block of terminal lines that is redrawn in place. Long lines are truncated, because wrapping would break the cursor
 * positioning. Not thread-safe.
 */
public final class LiveDisplay {
    private static final String NO_WRAPPING = "\033[?7l";
    private static final String WRAPPING = "\033[?7h";

    private final PrintWriter out;
    private int drawn;

    /** Creates an empty block that draws to {@code out}. */
    public LiveDisplay(PrintWriter out) {
        this.out = out;
    }

    /** Replaces the previously drawn lines. */
    public void draw(List<String> lines) {
        out.print(NO_WRAPPING + (drawn == 0 ? "" : "\033[" + drawn + "A"));
        lines.forEach(line -> out.print(line + "\033[K\n"));
        out.print("\033[J" + WRAPPING);
        out.flush();
        drawn = lines.size();
    }
}
