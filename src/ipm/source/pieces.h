/* SPDX-License-Identifier: Apache-2.0 */
/* A content that is made of new octets and of runs of another content. The runs are read where they
 * lie, when their turn comes, so that an attachment of any size needs no memory.
 *
 * As with a buffer the first error stays, and what follows it does nothing: look at it at the end.
 */
#pragma once

#include "base/arena.h"

#include <stdint.h>

/* The other content. read: as many octets from offset as there are, at most len; X4_*. */
struct ipm_source {
    int (*read)(void *ctx, uint64_t offset, void *to, size_t len, size_t *got);
    void *ctx;
    uint64_t len;
};

/* Of octets in memory. It borrows them and the slice, */
struct ipm_source ipm_source_of(struct slice *octets);
/* or only them. */
int ipm_source_borrow(struct slice octets, struct arena *arena, struct ipm_source *out);
/* Of a run of another source; out may be whole. */
int ipm_source_run(const struct ipm_source *whole, uint64_t from, uint64_t len, struct arena *arena,
                   struct ipm_source *out);
/* Exactly len octets, or X4_ETRUNC. */
int ipm_source_read(const struct ipm_source *source, uint64_t offset, void *to, size_t len);
/* Appends all of it. After an error out has its old length. */
int ipm_source_append(const struct ipm_source *source, struct buf *out);
/* All of it, in the arena; X4_ELIMIT: it has more than max octets. */
int ipm_source_load(const struct ipm_source *source, size_t max, struct arena *arena,
                    struct slice *out);

struct ipm_piece;

struct ipm_pieces {
    struct ipm_source source;
    struct arena *arena; /* of the new octets and of the list */
    struct ipm_piece *items;
    size_t count, room;
    uint64_t len; /* octets so far */
    int error;
};

void ipm_pieces_init(struct ipm_pieces *p, const struct ipm_source *source, struct arena *arena);
/* Appends a copy of octets, */
void ipm_pieces_put(struct ipm_pieces *p, struct slice octets);
/* a run of the other content, */
void ipm_pieces_run(struct ipm_pieces *p, uint64_t from, uint64_t len);
/* or that run in base64, in lines of 76 characters. */
void ipm_pieces_base64(struct ipm_pieces *p, uint64_t from, uint64_t len);
/* Appends all of a further source. What it reads from has to live as long as the pieces. */
void ipm_pieces_other(struct ipm_pieces *p, const struct ipm_source *other);
/* Appends pieces of the same content and arena. */
void ipm_pieces_append(struct ipm_pieces *p, const struct ipm_pieces *more);

/* Octets appended between these calls become the contents of a TLV. Pass open's result to close. */
size_t ipm_pieces_open(struct ipm_pieces *p);
void ipm_pieces_close(struct ipm_pieces *p, size_t opened, uint32_t tag, bool constructed);
/* Instead of closing: forgets the TLV and all that is in it. */
void ipm_pieces_undo(struct ipm_pieces *p, size_t opened);

/* Once nothing more is appended. *got is less than len at the end only, or with an error. */
int ipm_pieces_read(const struct ipm_pieces *p, uint64_t offset, void *to, size_t len, size_t *got);
/* The same as a source, which needs the arena but not *p. Returns the error of the pieces. */
int ipm_pieces_source(const struct ipm_pieces *p, struct ipm_source *out);
