package io.rollcall.wasm;

import com.dylibso.chicory.runtime.MemCopyWorkaround;
import com.dylibso.chicory.runtime.TrapException;

/**
 * Runtime helpers that compiled modules call. This class replaces Chicory's {@code Shaded} class, so the method
 * signatures must match Chicory's. These helpers are faster than Chicory's, because they skip the interrupt check in
 * loops and access memory without an interface call.
 */
@SuppressWarnings("unused") // called by compiled code
final class Instructions {
    private Instructions() {}

    /** Does nothing. Loops need no interrupt check, because a module traps when it exceeds its instruction budget. */
    static void checkInterruption() {}

    static long readGlobal(int number, CompiledCode code) {
        return code.globals[number];
    }

    static void writeGlobal(long value, int number, CompiledCode code) {
        code.globals[number] = value;
    }

    /**
     * Adds the offset to a base address. A base of 2 GiB or more is a negative int. Such a base is returned unchanged,
     * so that the memory access fails.
     */
    private static int address(int base, int offset) {
        return base < 0 ? base : base + offset;
    }

    static byte memoryReadByte(int base, int offset, GuestMemory memory) {
        return memory.read(address(base, offset));
    }

    static short memoryReadShort(int base, int offset, GuestMemory memory) {
        return memory.readShort(address(base, offset));
    }

    static int memoryReadInt(int base, int offset, GuestMemory memory) {
        return memory.readInt(address(base, offset));
    }

    static long memoryReadLong(int base, int offset, GuestMemory memory) {
        return memory.readLong(address(base, offset));
    }

    static float memoryReadFloat(int base, int offset, GuestMemory memory) {
        return memory.readFloat(address(base, offset));
    }

    static double memoryReadDouble(int base, int offset, GuestMemory memory) {
        return memory.readDouble(address(base, offset));
    }

    static void memoryWriteByte(int base, byte value, int offset, GuestMemory memory) {
        memory.writeByte(address(base, offset), value);
    }

    static void memoryWriteShort(int base, short value, int offset, GuestMemory memory) {
        memory.writeShort(address(base, offset), value);
    }

    static void memoryWriteInt(int base, int value, int offset, GuestMemory memory) {
        memory.writeI32(address(base, offset), value);
    }

    static void memoryWriteLong(int base, long value, int offset, GuestMemory memory) {
        memory.writeLong(address(base, offset), value);
    }

    static void memoryWriteFloat(int base, float value, int offset, GuestMemory memory) {
        memory.writeF32(address(base, offset), value);
    }

    static void memoryWriteDouble(int base, double value, int offset, GuestMemory memory) {
        memory.writeF64(address(base, offset), value);
    }

    /** Copies memory, using Chicory's workaround for a JIT compiler bug in JDK 17 where necessary. */
    static void memoryCopy(int to, int from, int size, GuestMemory memory) {
        if (Detour.NEEDED) {
            MemCopyWorkaround.memoryCopy(to, from, size, memory);
        } else {
            memory.copy(to, from, size);
        }
    }

    private static final class Detour {
        static final boolean NEEDED = MemCopyWorkaround.shouldUseMemWorkaround();
    }

    static void memoryFill(int address, byte value, int size, GuestMemory memory) {
        memory.fill(value, address, address + size);
    }

    static void memoryInit(int to, int from, int size, int segment, GuestMemory memory) {
        memory.initPassiveSegment(segment, to, from, size);
    }

    static void dataDrop(int segment, CompiledCode code) {
        code.memory.drop(segment);
    }

    static int memoryGrow(int pages, GuestMemory memory) {
        return memory.grow(pages);
    }

    static int memoryPages(GuestMemory memory) {
        return memory.pages();
    }

    /** Compares without {@link Integer#compareUnsigned}, which JDK 17 may miscompile here. */
    static int i32_ge_u(int a, int b) {
        return Integer.toUnsignedLong(a) >= Integer.toUnsignedLong(b) ? 1 : 0;
    }

    static RuntimeException throwTrapException() {
        throw new TrapException("Trapped on unreachable instruction");
    }

    static RuntimeException throwOutOfBoundsMemoryAccess() {
        throw new TrapException("out of bounds memory access");
    }

    static RuntimeException throwIndirectCallTypeMismatch() {
        throw new TrapException("indirect call type mismatch");
    }

    static RuntimeException throwUnknownFunction(int number) {
        throw new TrapException("unknown function " + number);
    }
}
