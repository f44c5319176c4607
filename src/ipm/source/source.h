/* SPDX-License-Identifier: Apache-2.0 */
/* Contents may be far larger than memory, so ipm/ handles them as sources: things from which any
 * range of octets can be read. The caller supplies the first source, over the store, a file or a
 * buffer, and that is the only way in which ipm/ reaches the outside. The functions here make a
 * source of memory or of a range of another one, and read or load it.
 *
 * Further sources are made from it without copying: by joining ranges and new octets (pieces.h),
 * or by computing them a block at a time (filter.h). elements.h walks the TLVs of a source. A
 * source that is made here lives as long as its arena and the sources that it reads from. */
#pragma once

#include "base/arena.h"

#include <stdint.h>

/* read() gives as many octets from offset as there are, at most len, and returns an X4_* value. */
struct ipm_source {
    int (*read)(void *ctx, uint64_t offset, void *to, size_t len, size_t *got);
    void *ctx;
    uint64_t len;
};

/* Makes a source of octets in memory. It borrows both the octets and the slice. */
struct ipm_source ipm_source_of(struct slice *octets);
/* Like ipm_source_of(), but only the octets are borrowed; the slice is copied into the arena. */
int ipm_source_borrow(struct slice octets, struct arena *arena, struct ipm_source *out);
/* Makes a source of a range of another one. out may be the same as whole. */
int ipm_source_run(const struct ipm_source *whole, uint64_t from, uint64_t len, struct arena *arena,
                   struct ipm_source *out);
/* Reads exactly len octets, or fails with X4_ETRUNC. */
int ipm_source_read(const struct ipm_source *source, uint64_t offset, void *to, size_t len);
/* Appends all of it. After an error out has its old length. */
int ipm_source_append(const struct ipm_source *source, struct buf *out);
/* Loads a whole source into the arena. X4_ELIMIT: it has more than max octets. */
int ipm_source_load(const struct ipm_source *source, size_t max, struct arena *arena,
                    struct slice *out);
