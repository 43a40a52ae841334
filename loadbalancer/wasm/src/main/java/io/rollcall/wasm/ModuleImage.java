package io.rollcall.wasm;

/**
 * A snapshot of a compiled and initialized module. New instances are copied from the image without parsing the file.
 *
 * @param exports the functions that the host calls
 * @param budget the index of the global that holds the instruction budget
 * @param pages the initial memory size in pages of 64 KiB
 * @param maxPages the maximum memory size in pages
 * @param memory the initial memory content, without trailing zeros
 * @param segments the data segments that {@code memory.init} can copy
 * @param globals the initial values of the globals
 * @param tables the function tables, with −1 for an empty entry
 * @param classFile the bytecode of the generated {@code CompiledCode} subclass
 */
record ModuleImage(
        ModuleExports exports,
        int budget,
        int pages,
        int maxPages,
        byte[] memory,
        byte[][] segments,
        long[] globals,
        int[][] tables,
        byte[] classFile) {}
