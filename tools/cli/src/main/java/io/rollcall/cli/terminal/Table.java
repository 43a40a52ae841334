package io.rollcall.cli.terminal;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/** A plain-text table with a header row and right-aligned numbers. Not thread-safe. */
public final class Table {
    private final List<List<String>> rows = new ArrayList<>();
    private final BitSet numericColumns = new BitSet();

    /** Creates a table with the given column headings. */
    public Table(String... headings) {
        rows.add(List.of(headings));
    }

    /** Adds a row, converting each cell with {@code String.valueOf}. */
    public Table row(Object... cells) {
        List<String> row = new ArrayList<>();
        for (int i = 0; i < cells.length; i++) {
            row.add(String.valueOf(cells[i]));
            numericColumns.set(i, cells[i] instanceof Number);
        }
        rows.add(row);
        return this;
    }

    /** Returns the formatted lines without trailing spaces. */
    public List<String> lines() {
        int[] widths = new int[rows.get(0).size()];
        for (List<String> row : rows) {
            for (int i = 0; i < row.size(); i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        return rows.stream().map(row -> formatRow(row, widths)).toList();
    }

    @Override
    public String toString() {
        return lines().stream().collect(Collectors.joining(System.lineSeparator()));
    }

    private String formatRow(List<String> row, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < row.size(); i++) {
            String padding = " ".repeat(widths[i] - row.get(i).length());
            line.append(numericColumns.get(i) ? padding + row.get(i) : row.get(i) + padding)
                    .append("  ");
        }
        return line.toString().stripTrailing();
    }
}
