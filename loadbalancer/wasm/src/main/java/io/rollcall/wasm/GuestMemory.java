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
    private static final byte[] DROPPED = {};
    /** A NaN bit pattern that marks a load or latency cell as not yet filled. */
    private static final long UNREAD = 0x7ff8_726f_6c6c_6361L;

    /** A pick that reads more load or latency cells than this probably loops over the whole table. */
    private static final int MANY = 8;

    private final int initialPages;
    private final int maximumPages;
    /** The size of the memory in bytes, as seen by the guest. */
    private int size;
    /** The backing array grows on demand, because many guests use only part of their first page. */
    private byte[] bytes = {};

    private byte[][] segments = {};
    private @Nullable CandidateTable table;
    private int live;
    private int liveBytes;
    /** The addresses of the load and latency cells that the module has read during the current pick. */
    private int[] read = {};

    private int reads;

    GuestMemory(MemoryLimits limits) {
        this.initialPages = limits.initialPages();
        this.maximumPages = Math.min(limits.maximumPages(), ModuleAbi.MAX_PAGES);
        this.size = initialPages * PAGE_SIZE;
    }

    void show(CandidateTable newer, int address) throws ModuleException {
        int rows = newer.rows();
        long end = (long) address + 8L * CandidateTable.LIVE_COLUMNS * rows + newer.fixed().length;
        if (address <= 0 || address % 8 != 0 || end > size) {
            throw new ModuleException("rc_update: " + address + " (expected: the address of " + (end - address)
                    + " bytes in the memory of " + size + ", a multiple of 8). Next: reserve "
                    + "8 * (n + 1) bytes for each column, and grow the memory for them");
        }
        reach(address, (int) end - address);
        table = newer;
        live = address;
        liveBytes = 8 * CandidateTable.LIVE_COLUMNS * rows;
        System.arraycopy(newer.fixed(), 0, bytes, live + liveBytes, newer.fixed().length);
        for (int cell = 0; cell < liveBytes; cell += 8) {
            LONGS.set(bytes, live + cell, UNREAD);
        }
        read = new int[liveBytes / 8];
        reads = 0;
    }

    /** Grows the backing array to cover the given range. If the range is out of bounds, the later access throws. */
    private void reach(int address, int length) {
        if (address > bytes.length - length && address <= size - length) {
            bytes = Arrays.copyOf(bytes, Math.min(size, Math.max(address + length, 2 * bytes.length)));
        }
    }

    /**
     * Invalidates the load and latency cells before a pick. If the previous pick read many cells, those cells are
     * refilled now, because the next pick will probably read them too.
     */
    void nextPick() {
        if (reads > MANY) {
            for (int i = 0; i < reads; i++) {
                LONGS.set(bytes, read[i], liveBits(read[i]));
            }
        } else {
            while (reads > 0) {
                LONGS.set(bytes, read[--reads], UNREAD);
            }
        }
    }

    private long liveBits(int address) {
        return Double.doubleToRawLongBits(Objects.requireNonNull(table).live(address - live >>> 3));
    }

    /**
     * Writes the current load or latency into the cell at {@code address}, and returns the value. If the address is not
     * a load or latency cell, returns {@link #UNREAD}.
     */
    private long fillLiveCell(int address) {
        int offset = address - live;
        if (offset < 0 || offset >= liveBytes) {
            return UNREAD;
        }
        long bits = liveBits(address);
        LONGS.set(bytes, address, bits);
        read[reads++] = address;
        return bits;
    }

    /** Fills any empty load and latency cells that overlap the {@code size} bytes starting at {@code address}. */
    private void fill(int address, int size) {
        if (address < live + liveBytes && address > live - size) {
            int end = Math.min(address + size, live + liveBytes);
            for (int at = Math.max(address, live) & -8; at < end; at += 8) {
                readLong(at);
            }
        }
    }

    @Override
    public byte read(int address) {
        reach(address, 1);
        fill(address, 1);
        return bytes[address];
    }

    @Override
    public short readShort(int address) {
        reach(address, 2);
        fill(address, 2);
        return (short) SHORTS.get(bytes, address);
    }

    @Override
    public long readU16(int address) {
        return readShort(address) & 0xffff;
    }

    @Override
    public int readInt(int address) {
        reach(address, 4);
        fill(address, 4);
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
            reach(address, 8);
            bits = (long) LONGS.get(bytes, address);
        }
        return bits == UNREAD ? fillLiveCell(address) : bits;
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
        reach(address, length);
        fill(address, length);
        byte[] read = new byte[length];
        System.arraycopy(bytes, address, read, 0, length);
        return read;
    }

    @Override
    public void copy(int to, int from, int length) {
        Objects.checkFromIndexSize(from, length, size);
        Objects.checkFromIndexSize(to, length, size);
        reach(Math.max(from, to), length);
        fill(from, length);
        System.arraycopy(bytes, from, bytes, to, length);
    }

    @Override
    public void writeByte(int address, byte value) {
        reach(address, 1);
        bytes[address] = value;
    }

    @Override
    public void writeShort(int address, short value) {
        reach(address, 2);
        SHORTS.set(bytes, address, value);
    }

    @Override
    public void writeI32(int address, int value) {
        reach(address, 4);
        INTS.set(bytes, address, value);
    }

    @Override
    public void writeLong(int address, long value) {
        reach(address, 8);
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
        reach(address, length);
        System.arraycopy(data, offset, bytes, address, length);
    }

    @Override
    public void fill(byte value, int from, int to) {
        Objects.checkFromToIndex(from, to, size);
        reach(from, to - from);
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
    public int grow(int more) {
        int before = pages();
        if (more < 0 || more > maximumPages - before) {
            return -1;
        }
        size += more * PAGE_SIZE;
        return before;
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
    public void initialize(Instance instance, DataSegment[] all) {
        segments = new byte[all.length][];
        for (int i = 0; i < all.length; i++) {
            segments[i] = all[i].data();
            if (all[i] instanceof ActiveDataSegment active) {
                int address = (int) ConstantEvaluators.computeConstantValue(instance, active.offsetInstructions())[0];
                write(address, active.data());
                segments[i] = DROPPED;
            }
        }
    }

    @Override
    public void initPassiveSegment(int segment, int to, int from, int size) {
        write(to, segments[segment], from, size);
    }

    @Override
    public void drop(int segment) {
        segments[segment] = DROPPED;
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
