package io.rollcall.wasm;

import static java.lang.Double.doubleToRawLongBits;

import io.rollcall.loadbalancer.internal.algorithm.Hash;
import io.rollcall.loadbalancer.internal.algorithm.LatencyAverage;
import io.rollcall.loadbalancer.strategy.Candidate;
import io.rollcall.model.ServiceInstance;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The table of candidates that a WebAssembly module reads. Each column has one 8-byte cell per candidate, plus one cell
 * for the caller. The load and latency columns are filled on demand during a pick. The other columns are computed once,
 * when the candidates change.
 */
final class CandidateTable {
    /** The number of columns that are filled on demand. */
    static final int LIVE_COLUMNS = 2;
    /** The number of standard columns: load, latency, weight, overloaded, three version parts, zone and id. */
    static final int COLUMNS = 9;

    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,9})(?:\\.(\\d{1,9}))?(?:\\.(\\d{1,9}))?.*");

    private final Candidate[] candidates;
    private final LatencyAverage[] latencies;
    private final byte[] fixedColumns;

    /**
     * Creates the table.
     *
     * @param fields the metadata keys that the module has requested
     */
    CandidateTable(Set<String> fields, List<Candidate> candidates, ServiceInstance caller) {
        this.candidates = candidates.toArray(Candidate[]::new);
        this.latencies = candidates.stream()
                .map(candidate -> candidate.memory(LatencyAverage.class, LatencyAverage::new))
                .toArray(LatencyAverage[]::new);
        int columns = COLUMNS - LIVE_COLUMNS + 2 * fields.size();
        ByteBuffer cells = ByteBuffer.allocate(8 * rows() * columns).order(ByteOrder.LITTLE_ENDIAN);
        for (int row = 0; row < rows(); row++) {
            Candidate candidate = row < size() ? this.candidates[row] : null;
            ServiceInstance instance = candidate == null ? caller : candidate.instance();
            int column = 0;
            setCell(cells, column++, row, doubleToRawLongBits(candidate == null ? 0 : candidate.weight()));
            setCell(cells, column++, row, doubleToRawLongBits(candidate != null && candidate.isOverloaded() ? 1 : 0));
            for (int part = 1; part <= 3; part++) {
                setCell(cells, column++, row, doubleToRawLongBits(parseVersionPart(instance.version(), part)));
            }
            setCell(cells, column++, row, hash(instance.zone()));
            setCell(cells, column++, row, hash(instance.id()));
            for (String field : fields) {
                String value = findMetadata(instance, field);
                setCell(cells, column++, row, hash(value));
                setCell(cells, column++, row, doubleToRawLongBits(parseNumber(value)));
            }
        }
        this.fixedColumns = cells.array();
    }

    private void setCell(ByteBuffer cells, int column, int row, long bits) {
        cells.putLong(8 * (column * rows() + row), bits);
    }

    /** Returns one part of a version such as 1.4.0. A missing part is 0, and a missing version gives −1. */
    private static double parseVersionPart(@Nullable String version, int part) {
        Matcher parts = VERSION.matcher(version == null ? "" : version);
        if (!parts.matches()) {
            return -1;
        }
        String digits = parts.group(part);
        return digits == null ? 0 : Double.parseDouble(digits);
    }

    /**
     * Looks up a metadata value. An underscore in {@code field} also matches a hyphen or a dot in the key. The field
     * comes from the name of an exported function, and most languages forbid hyphens and dots in function names.
     */
    private static @Nullable String findMetadata(ServiceInstance instance, String field) {
        String exactMatch = instance.metadata(field);
        if (exactMatch != null) {
            return exactMatch;
        }
        return instance.metadata().entrySet().stream()
                .filter(entry ->
                        entry.getKey().replace('-', '_').replace('.', '_').equals(field))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    private static double parseNumber(@Nullable String value) {
        try {
            return value == null ? Double.NaN : Double.parseDouble(value);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }

    /**
     * Hashes a string with the same function that is used for request keys. A module can therefore compare a table cell
     * with a request's key. Null hashes to 0.
     */
    static long hash(@Nullable String text) {
        return text == null ? 0 : Hash.ofKey(text, 0);
    }

    int size() {
        return candidates.length;
    }

    /** Returns the number of rows, which is one per candidate plus one for the caller. */
    int rows() {
        return candidates.length + 1;
    }

    List<Candidate> candidates() {
        return List.of(candidates);
    }

    Candidate candidate(int row) {
        return candidates[row];
    }

    /** Returns the precomputed columns. */
    byte[] fixedColumns() {
        return fixedColumns;
    }

    /** Returns the current value of a cell in the load or latency column. */
    double readLiveCell(int cell) {
        int row = cell < rows() ? cell : cell - rows();
        if (row == size()) {
            return 0;
        }
        return row == cell ? candidates[row].load() : latencies[row].nanos() / 1e6;
    }
}
