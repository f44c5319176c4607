/* SPDX-License-Identifier: Apache-2.0 */
/* Long contents are in a file of their own, in blocks of LIMIT_CHUNK octets, one chunk each. The
 * database has the list of an object's blocks once the object exists. Until then the list is only
 * in memory, so after a crash the blocks of unfinished receptions are free again, except those that
 * are kept for a partial.
 *
 * A block is written once and not changed while anybody may read it: a chunk that is put again gets
 * another block, and blocks that a transaction frees are reused when it is durable and all reads
 * that began before it have ended. contents_read() may be called on any thread, everything else
 * only on the writer's. */
#pragma once

#include "base/buf.h"
#include "base/limits.h"
#include "base/list.h"
#include "store/checksum.h"
#include "store/disk/bitmap.h"
#include "store/disk/files.h"

enum {
    CONTENTS_BLOCKS_MAX = 16 * 1024 * 1024, /* of one content: 1 TiB */
    CONTENTS_UNSYNCED_MAX = 8 * 1024 * 1024,
    CONTENTS_TEXT = 256,
    CONTENTS_NUMBER = 4, /* octets of a block's number in the database */
    CONTENTS_BLOCKS_OCTETS = CONTENTS_BLOCKS_MAX * CONTENTS_NUMBER,
    CONTENTS_SUMS_OCTETS = CONTENTS_BLOCKS_MAX * CHECKSUM_OCTETS,
};

/* A chunk's place; len 0: there is none. */
struct place {
    uint32_t block;
    uint32_t len;
    uint64_t sum; /* store/checksum.h */
};

/* The chunks of an object as they come in. */
struct reception {
    struct list link;
    int64_t object_id;
    struct place *places;
    uint32_t count;
    uint32_t room;
    uint32_t filled;      /* of them have been written */
    uint32_t kept;        /* the first so many are in the database, */
    uint32_t kept_before; /* and were before the transaction */
};

struct block_list {
    uint32_t *blocks;
    size_t count;
    size_t room;
};

struct undo; /* what a place was before the transaction changed it */

struct contents {
    const struct store_files *files;
    int file; /* < 0: none */
    char *path;
    struct checksummer *checksummer; /* the writer's */
    char *text;                      /* the owner's, for the last error */
    struct bitmap used;
    struct bitmap holes; /* free blocks that have been returned to the file system */
    uint32_t lowest;     /* no block before this is free */
    uint32_t highest;    /* from this block on, all free blocks are holes */
    uint32_t end;        /* one more than the last block in use */
    uint32_t written;    /* the file is so many blocks long */
    struct list receptions;
    uint64_t unsynced; /* octets */
    bool failed;       /* a sync failed: blocks that are not in the database are lost */
    /* the transaction's */
    struct undo *undos;
    size_t undo_count;
    size_t undo_room;
    struct block_list taken;
    struct block_list freed;
    /* freed by finished transactions, but perhaps still being read; by number of readings */
    struct block_list resting;
    uint64_t resting_since;
    bool held; /* a backup reads all blocks that were in use when it began */
};

/* Opens the file in directory; make: creates it if it is missing, otherwise it may be missing.
 * Like all functions below it returns an enum x4_error, and explains it in text (CONTENTS_TEXT
 * octets), which must stay until the file is closed. */
int contents_open(struct contents *c, const struct store_files *files, const char *directory,
                  bool make, char *text);
/* May be called after a failed open, and for zeroed memory. */
void contents_close(struct contents *c);

/* At opening: marks an object's blocks, as contents_adopt() returned them, as used. X4_EDUP:
 * one of them was marked before. */
int contents_claim(struct contents *c, struct slice blocks);

int contents_put(struct contents *c, int64_t object_id, uint32_t seq, struct slice data);
/* NULL: no chunk has been put. Valid until the next call. */
const struct reception *contents_reception(const struct contents *c, int64_t object_id);
int contents_drop(struct contents *c, int64_t object_id);
/* Keeps the first count chunks and drops the others; *blocks as below. X4_EMISSING. */
int contents_keep(struct contents *c, int64_t object_id, uint32_t count, struct buf *blocks);
void contents_keep_none(struct contents *c, int64_t object_id);
/* At opening: the reception that contents_keep() returned these blocks for. */
int contents_restore(struct contents *c, int64_t object_id, struct slice blocks);
/* Gives its chunks the sums that contents_sums() returned. */
void contents_restore_sums(struct contents *c, int64_t object_id, struct slice sums);
/* Appends the sums of the chunks that a reception has. */
void contents_sums(const struct contents *c, int64_t object_id, struct buf *sums);
/* Ends a reception: *blocks (initialized) gets the list of its blocks, to be stored in the
 * database, and *len the content's length. X4_EMISSING: a chunk is missing or not full. */
int contents_adopt(struct contents *c, int64_t object_id, struct buf *blocks, uint64_t *len);
/* Frees the blocks of a content that is deleted. */
int contents_free(struct contents *c, struct slice blocks);
/* Makes the chunks durable. After X4_EIO rollback drops all that were not kept, because their
 * data may be lost. */
int contents_sync(struct contents *c);
/* So many octets are unsynced that syncing them together with an object would delay others. */
static inline bool contents_are_due(const struct contents *c)
{
    return c->unsynced >= CONTENTS_UNSYNCED_MAX;
}
/* The transaction is durable, or rolled back. readings: a number that changes whenever the last
 * of all reads ends. reading: one is in progress. */
void contents_commit(struct contents *c, uint64_t readings, bool reading);
void contents_rollback(struct contents *c);
/* Cuts all free blocks off the end of the file. */
int contents_trim(struct contents *c);
/* Returns up to so many octets of adjacent free blocks to the file system, beginning with those
 * that would be reused last. X4_EUNSUPP: that needs a hole, which the file system does not support.
 * There must be free space, and no transaction in progress. */
int contents_return_space(struct contents *c, int64_t octets);
/* Octets of the file that are free and still occupy the disk. */
int64_t contents_free_space(const struct contents *c);

/* The place of chunk i of a content of len octets; len 0: there is none. */
struct place contents_place(struct slice blocks, uint64_t len, uint64_t i);
/* Octets of the file, or -errno. */
int64_t contents_size(const struct contents *c);
/* Are these the blocks of a content of len octets, and in a file of that size? */
bool contents_is_whole(struct slice blocks, uint64_t len, int64_t size);
/* Reads len octets from offset on of the place. X4_EDAMAGED: the file ends before. */
int contents_read(const struct contents *c, struct place place, size_t offset, void *to,
                  size_t len);
