package io.rollcall.cli.terminal;

import java.io.PrintWriter;
import java.util.List;

/**
 * A block of terminal lines that is redrawn in place. Long lines are truncated, because wrapping would break the cursor
 * positioning. Not thread-safe.
 */
public final class LiveDisplay {
    private static final String DISABLE_WRAPPING = "\033[?7l";
    private static final String ENABLE_WRAPPING = "\033[?7h";

    private final PrintWriter out;
    private int drawnLines;

    /** Creates an empty block that draws to {@code out}. */
    public LiveDisplay(PrintWriter out) {
        this.out = out;
    }

    /** Replaces the previously drawn lines. */
    public void draw(List<String> lines) {
        out.print(DISABLE_WRAPPING + (drawnLines == 0 ? "" : "\033[" + drawnLines + "A"));
        lines.forEach(line -> out.print(line + "\033[K\n"));
        out.print("\033[J" + ENABLE_WRAPPING);
        out.flush();
        drawnLines = lines.size();
    }
}
