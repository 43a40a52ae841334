// The table of candidates (docs/guides/wasm.md). Copy this file beside your strategy.

let table: usize = 0;
let rows: i32 = 1;
let columns: i32 = 9;
let room: i32 = 0;

export function rc_abi_version(): i32 {
  return 1;
}

/** Reserves the table for n candidates, and a last row for the caller. Rollcall fills it. */
export function rc_update(n: i32): usize {
  rows = n + 1;
  const needed = 8 * rows * columns;
  if (needed > room) {
    room = 2 * needed; // what was reserved before is not freed
    table = heap.alloc(room);
  }
  return table;
}

/** Notes the columns of a metadata field: its hash, and the number after it. */
export function asked(column: i32): i32 {
  if (columns < column + 2) columns = column + 2;
  return column;
}

/** How many candidates there are. */
// @ts-ignore: decorator
@inline
export function size(): i32 {
  return rows - 1;
}

/** The row that describes the caller: its zone, its version and its metadata. */
// @ts-ignore: decorator
@inline
export function caller(): i32 {
  return rows - 1;
}

/** The address of a column, for loops: that of row i is 8 * i further. */
// @ts-ignore: decorator
@inline
export function column(column: i32): usize {
  return table + ((column * rows) << 3);
}

// @ts-ignore: decorator
@inline
export function number(column: i32, row: i32): f64 {
  return load<f64>(table + ((column * rows + row) << 3));
}

// @ts-ignore: decorator
@inline
export function hash(column: i32, row: i32): i64 {
  return load<i64>(table + ((column * rows + row) << 3));
}

/** Calls that the candidate is busy with, as of now. */
// @ts-ignore: decorator
@inline
export function busy(row: i32): f64 {
  return number(0, row);
}

/** Milliseconds, as of now; 0 if unknown. */
// @ts-ignore: decorator
@inline
export function latency(row: i32): f64 {
  return number(1, row);
}

// @ts-ignore: decorator
@inline
export function weight(row: i32): f64 {
  return number(2, row);
}

/** Whether the candidate refuses calls, so that it never looks busy. */
// @ts-ignore: decorator
@inline
export function overloaded(row: i32): bool {
  return number(3, row) != 0;
}

// @ts-ignore: decorator
@inline
export function zone(row: i32): i64 {
  return hash(7, row);
}
