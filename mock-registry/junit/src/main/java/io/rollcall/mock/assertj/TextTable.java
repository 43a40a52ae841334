package io.rollcall.mock.assertj;

import java.util.ArrayList;
import java.util.List;

/** A plain-text table for assertion messages. Not thread-safe. */
final class TextTable {
    private static final int MAX_ROWS = 30;
    private static final int MAX_CELL_LENGTH = 80;

    private final List<List<String>> rows = new ArrayList<>();

    TextTable(String... header) {
        rows.add(List.of(header));
    }

    void add(String... cells) {
        rows.add(List.of(cells));
    }

    /** Formats the first 30 rows, followed by the number of omitted rows. */
    @Override
    public String toString() {
        List<List<String>> visibleRows = rows.subList(0, Math.min(rows.size(), MAX_ROWS + 1));
        StringBuilder text = new StringBuilder();
        for (List<String> row : visibleRows) {
            StringBuilder line = new StringBuilder("  ");
            for (int column = 0; column < row.size(); column++) {
                line.append(padRight(cell(row, column), width(visibleRows, column)))
                        .append("  ");
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        if (visibleRows.size() < rows.size()) {
            text.append("  and ").append(rows.size() - visibleRows.size()).append(" more\n");
        }
        return text.toString();
    }

    private static int width(List<List<String>> rows, int column) {
        return rows.stream().mapToInt(row -> cell(row, column).length()).max().orElse(0);
    }

    private static String cell(List<String> row, int column) {
        String text = row.get(column);
        return text.length() <= MAX_CELL_LENGTH ? text : text.substring(0, MAX_CELL_LENGTH - 1) + "…";
    }

    private static String padRight(String text, int width) {
        return text + " ".repeat(width - text.length());
    }
}
