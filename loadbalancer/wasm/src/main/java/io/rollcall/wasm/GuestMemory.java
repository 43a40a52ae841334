package io.rollcall.wasm;

import com.dylibso.chicory.runtime.ConstantEvaluators;
import com.dylibso.chicory.runtime.Instance;
import com.dylibso.chicory.runtime.Memory;
import com.dylibso.chicory.wasm.types.ActiveDataSegment;
import com.dylibso.chicory.wasm.types.DataSegment;
import com.dylibso.chicory.wasm.types.MemoryLimits;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The linear memory of one module instance (the guest). The load and latency cells of the candidate table change
 * constantly, and are called live cells. A live cell is filled only when the guest reads it. The cell then keeps its
 * value for the rest of the pick. A pick thus pays only for the cells that it reads, however many candidates there are.
 *
 * <p>An out-of-bounds access throws {@link IndexOutOfBoundsException}, which counts as a trap. This class is not
 * thread-safe.
 */
final class GuestMemory implements Memory {
    private static final VarHandle SHORTS =
            MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final byte[] DROPPED_SEGMENT = {};
    /** A NaN bit pattern that marks a load or latency cell as not yet filled. */
    private static final long UNREAD_CELL = 0x7ff8_726f_6c6c_6361L;

    /** A pick that reads more load or latency cells than this probably loops over the whole table. */
    private static final int FULL_SCAN_THRESHOLD = 8;

    private final int initialPages;
    private final int maximumPages;
    /** The size of the memory in bytes, as seen by the guest. */
    private int size;
    /** The backing array grows on demand, because many guests use only part of their first page. */
    private byte[] bytes = {};

    private byte[][] segments = {};
    private @Nullable CandidateTable table;
    private int liveAddress;
    private int liveBytes;
    /** The addresses of the load and latency cells that the module has read during the current pick. */
    private int[] readAddresses = {};

    private int readCount;

    GuestMemory(MemoryLimits limits) {
        this.initialPages = limits.initialPages();
        this.maximumPages = Math.min(limits.maximumPages(), ModuleAbi.MAX_PAGES);
        this.size = initialPages * PAGE_SIZE;
    }

    void loadTable(CandidateTable newTable, int address) throws ModuleException {
        int rows = newTable.rows();
        long end = (long) address + 8L * CandidateTable.LIVE_COLUMNS * rows + newTable.fixedColumns().length;
        if (address <= 0 || address % 8 != 0 || end > size) {
            throw new ModuleException("rc_update: " + address + " (expected: the address of " + (end - address)
                    + " bytes in the memory of " + size + ", a multiple of 8). Next: reserve "
                    + "8 * (n + 1) bytes for each column, and grow the memory for them");
        }
        ensureCapacity(address, (int) end - address);
        table = newTable;
        liveAddress = address;
        liveBytes = 8 * CandidateTable.LIVE_COLUMNS * rows;
        System.arraycopy(newTable.fixedColumns(), 0, bytes, liveAddress + liveBytes, newTable.fixedColumns().length);
        for (int cell = 0; cell < liveBytes; cell += 8) {
            LONGS.set(bytes, liveAddress + cell, UNREAD_CELL);
        }
        readAddresses = new int[liveBytes / 8];
        readCount = 0;
    }

    /** Grows the backing array to cover the given range. If the range is out of bounds, the later access throws. */
    private void ensureCapacity(int address, int length) {
        if (address > bytes.length - length && address <= size - length) {
            bytes = Arrays.copyOf(bytes, Math.min(size, Math.max(address + length, 2 * bytes.length)));
        }
    }

    /**
     * Invalidates the load and latency cells before a pick. If the previous pick read many cells, those cells are
     * refilled now, because the next pick will probably read them too.
     */
    void preparePick() {
        if (readCount > FULL_SCAN_THRESHOLD) {
            for (int i = 0; i < readCount; i++) {
                LONGS.set(bytes, readAddresses[i], liveBits(readAddresses[i]));
            }
        } else {
            while (readCount > 0) {
                LONGS.set(bytes, readAddresses[--readCount], UNREAD_CELL);
            }
        }
    }

    private long liveBits(int address) {
        return Double.doubleToRawLongBits(Objects.requireNonNull(table).readLiveCell(address - liveAddress >>> 3));
    }

    /**
     * Writes the current load or latency into the cell at {@code address}, and returns the value. If the address is not
     * a load or latency cell, returns {@link #UNREAD_CELL}.
     */
    private long fillLiveCell(int address) {
        int offset = address - liveAddress;
        if (offset < 0 || offset >= liveBytes) {
            return UNREAD_CELL;
        }
        long bits = liveBits(address);
        LONGS.set(bytes, address, bits);
        readAddresses[readCount++] = address;
        return bits;
    }

    /** Fills any empty load and latency cells that overlap the {@code size} bytes starting at {@code address}. */
    private void fillLiveCells(int address, int size) {
        if (address < liveAddress + liveBytes && address > liveAddress - size) {
            int end = Math.min(address + size, liveAddress + liveBytes);
            for (int cellAddress = Math.max(address, liveAddress) & -8; cellAddress < end; cellAddress += 8) {
                readLong(cellAddress);
            }
        }
    }

    @Override
    public byte read(int address) {
        ensureCapacity(address, 1);
        fillLiveCells(address, 1);
        return bytes[address];
    }

    @Override
    public short readShort(int address) {
        ensureCapacity(address, 2);
        fillLiveCells(address, 2);
        return (short) SHORTS.get(bytes, address);
    }

    @Override
    public long readU16(int address) {
        return readShort(address) & 0xffff;
    }

    @Override
    public int readInt(int address) {
        ensureCapacity(address, 4);
        fillLiveCells(address, 4);
        return (int) INTS.get(bytes, address);
    }

    /**
     * Reads a long. This is the most frequent kind of read, so the method does not check the array's size first. If the
     * read fails, the method grows the array and reads again.
     */
    @Override
    public long readLong(int address) {
        long bits;
        try {
            bits = (long) LONGS.get(bytes, address);
        } catch (IndexOutOfBoundsException e) {
            ensureCapacity(address, 8);
            bits = (long) LONGS.get(bytes, address);
        }
        return bits == UNREAD_CELL ? fillLiveCell(address) : bits;
    }

    @Override
    public float readFloat(int address) {
        return Float.intBitsToFloat(readInt(address));
    }

    @Override
    public long readF32(int address) {
        return readInt(address);
    }

    @Override
    public double readDouble(int address) {
        return Double.longBitsToDouble(readLong(address));
    }

    @Override
    public long readF64(int address) {
        return readLong(address);
    }

    @Override
    public byte[] readBytes(int address, int length) {
        Objects.checkFromIndexSize(address, length, size); // check before allocating
        ensureCapacity(address, length);
        fillLiveCells(address, length);
        byte[] result = new byte[length];
        System.arraycopy(bytes, address, result, 0, length);
        return result;
    }

    @Override
    public void copy(int to, int from, int length) {
        Objects.checkFromIndexSize(from, length, size);
        Objects.checkFromIndexSize(to, length, size);
        ensureCapacity(Math.max(from, to), length);
        fillLiveCells(from, length);
        System.arraycopy(bytes, from, bytes, to, length);
    }

    @Override
    public void writeByte(int address, byte value) {
        ensureCapacity(address, 1);
        bytes[address] = value;
    }

    @Override
    public void writeShort(int address, short value) {
        ensureCapacity(address, 2);
        SHORTS.set(bytes, address, value);
    }

    @Override
    public void writeI32(int address, int value) {
        ensureCapacity(address, 4);
        INTS.set(bytes, address, value);
    }

    @Override
    public void writeLong(int address, long value) {
        ensureCapacity(address, 8);
        LONGS.set(bytes, address, value);
    }

    @Override
    public void writeF32(int address, float value) {
        writeI32(address, Float.floatToRawIntBits(value));
    }

    @Override
    public void writeF64(int address, double value) {
        writeLong(address, Double.doubleToRawLongBits(value));
    }

    @Override
    public void write(int address, byte[] data, int offset, int length) {
        Objects.checkFromIndexSize(address, length, size);
        ensureCapacity(address, length);
        System.arraycopy(data, offset, bytes, address, length);
    }

    @Override
    public void fill(byte value, int from, int to) {
        Objects.checkFromToIndex(from, to, size);
        ensureCapacity(from, to - from);
        Arrays.fill(bytes, from, to, value);
    }

    @Override
    public void zero() {
        Arrays.fill(bytes, (byte) 0);
    }

    @Override
    public int pages() {
        return size / PAGE_SIZE;
    }

    @Override
    public int grow(int extraPages) {
        int previousPages = pages();
        if (extraPages < 0 || extraPages > maximumPages - previousPages) {
            return -1;
        }
        size += extraPages * PAGE_SIZE;
        return previousPages;
    }

    @Override
    public int initialPages() {
        return initialPages;
    }

    @Override
    public int maximumPages() {
        return maximumPages;
    }

    @Override
    public void initialize(Instance instance, DataSegment[] dataSegments) {
        segments = new byte[dataSegments.length][];
        for (int i = 0; i < dataSegments.length; i++) {
            segments[i] = dataSegments[i].data();
            if (dataSegments[i] instanceof ActiveDataSegment activeSegment) {
                int address =
                        (int) ConstantEvaluators.computeConstantValue(instance, activeSegment.offsetInstructions())[0];
                write(address, activeSegment.data());
                segments[i] = DROPPED_SEGMENT;
            }
        }
    }

    @Override
    public void initPassiveSegment(int segment, int to, int from, int size) {
        write(to, segments[segment], from, size);
    }

    @Override
    public void drop(int segment) {
        segments[segment] = DROPPED_SEGMENT;
    }

    /** Returns false. Modules that use threads are rejected on load, so the following methods are never called. */
    @Override
    public boolean shared() {
        return false;
    }

    @Override
    @SuppressWarnings("removal")
    public Object lock(int address) {
        throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("removal")
    public int waitOn(int address, int expected, long timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("removal")
    public int waitOn(int address, long expected, long timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    @SuppressWarnings("removal")
    public int notify(int address, int threads) {
        throw new UnsupportedOperationException();
    }
}
