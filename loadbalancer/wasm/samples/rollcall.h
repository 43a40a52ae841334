/*
 * Strategies for Rollcall, ABI version 1 (docs/guides/wasm.md).
 *
 *   clang --target=wasm32 -O2 -nostdlib -Wl,--no-entry -o mine.wasm mine.c
 */
#ifndef ROLLCALL_H
#define ROLLCALL_H

#include <stdint.h>

#define RC_EXPORT(name) __attribute__((export_name(name)))

/* Returns 1. */
RC_EXPORT("rc_abi_version") int32_t rc_abi_version(void);

/* Returns a table for n candidates, aligned to 8 bytes. Rollcall fills it afterwards. */
RC_EXPORT("rc_update") void *rc_update(int32_t n);

/* Called when the table is filled, to prepare what rc_pick needs. Optional. */
RC_EXPORT("rc_ready") void rc_ready(void);

/* Returns a row from 0 to n - 1, or -1 to leave the choice to least-request. Optional if there is a filter. */
RC_EXPORT("rc_pick") int32_t rc_pick(uint64_t random, int64_t key);

/* Returns 0 to leave the candidate out. Optional. */
RC_EXPORT("rc_filter") int32_t rc_filter(int32_t row);

/* Columns: each has n + 1 values of 8 bytes, the last one for the caller. */
enum {
  RC_BUSY,       /* double: calls in flight now */
  RC_LATENCY,    /* double: milliseconds, 0 if unknown */
  RC_WEIGHT,     /* double */
  RC_OVERLOADED, /* double: 1 if the instance refuses calls */
  RC_MAJOR,      /* double: -1 if there is no version */
  RC_MINOR,      /* double */
  RC_PATCH,      /* double */
  RC_ZONE,       /* int64_t: hash */
  RC_ID,         /* int64_t: hash */
  RC_METADATA    /* int64_t hash and double number of the first field that was asked for; then of the next */
};

#define RC_NUMBER(table, n, column, row) (((const double *)(table))[(column) * ((n) + 1) + (row)])
#define RC_HASH(table, n, column, row) (((const int64_t *)(table))[(column) * ((n) + 1) + (row)])

#endif
