/* SPDX-License-Identifier: Apache-2.0 */
/* The engine that keeps the store of a single node in a directory: one SQLite database with a
 * write-ahead log (WAL), and the file of long contents. It is used through engine_sqlite, and keeps
 * the contract of store/store.h also when the power fails, a flush fails or the disk is full.
 *
 * One connection writes, on the writer's thread. Each thread that reads has an engine and a
 * connection of its own. Read sqlite.c first, which opens, commits, recovers and does the upkeep;
 * then sql.c and statements.inc, which have the tables and all statements. This header is for the
 * room's own files. */
#pragma once

#include "store/disk/contents.h"
#include "store/disk/disk.h"
#include "store/disk/lock.h"
#include "store/sqlite/log_vfs.h"
#include "store/sqlite/sqlite_conn.h"
#include "store/sqlite/wal_audit.h"

enum {
    SQL_PAGE_OCTETS = 4096,
    /* The free pages that one trunk of SQLite's freelist can list take at most so much space. */
    TRUNK_OCTETS = SQL_PAGE_OCTETS / 4 * SQL_PAGE_OCTETS,
    SPACE_AHEAD = 1024 * 1024, /* allocated beyond the pages in use, for outgoing mail */
};

/* See free_pages.c. */
struct holes {
    struct bitmap pages; /* that may have no disk blocks */
    uint32_t next_trunk; /* whose leaves are being returned; 0: none */
    int64_t trunks_left; /* at most */
    bool has_unflushed_fills;
};

/* The free space that one of the store's files occupies on the disk, in octets. */
struct surplus {
    int64_t octets;
    int64_t least;     /* the minimum in this period */
    int64_t idle;      /* the minimum since the previous period began */
    bool is_postponed; /* none is returned until the next review */
};

/* See reclaim.c. The atomic members are shared with the caller's thread. */
struct reclaim {
    struct surplus database, contents;
    int64_t period_began_ms;
    int64_t seen_ms; /* reviewed_ms at the last upkeep */
    bool cannot_punch;
    atomic_int_fast64_t reserve, reviewed_ms, stranded;
    atomic_bool wants_review;
};

struct engine_sqlite {
    struct engine base;     /* first */
    int64_t schema;         /* its version */
    struct conn reader;     /* on the caller's thread */
    struct readers readers; /* it, and those of the reading threads */
    char *path, *log_path;
    char *vfs;           /* may be NULL */
    struct log_vfs *log; /* the writer's, in front of that */
    const struct store_files *files;
    struct lock lock; /* not held: read-only */
    struct contents contents;
    struct log_audit audit;       /* of the opening */
    struct path_watch *directory; /* may be NULL; see directory.h */

    /* the caller's thread only */
    struct checksummer *checksummer;
    uint8_t *chunk;       /* the last of which only a part was wanted, */
    struct place checked; /* and its place; len 0: none */

    /* the writer's thread only */
    struct conn writer;
    int64_t last_event; /* last numbers used */
    int64_t last_track;
    bool numbers_known;
    bool distrust; /* after X4_EIO, until recovered */
    bool adopted;  /* the transaction has assigned blocks to objects or partials */
    bool expiring; /* the last part of the expiry was full: there may be more */
    struct op_expire expire;
    struct buf swept;      /* the last digest that this expiry has looked at */
    bool indexes_wrong;    /* an operation has failed over them: the next begin rebuilds them */
    bool may_have_orphans; /* since then: objects to which only a damaged row referred */
    int wal_pages;         /* length of the write-ahead log at the last commit */
    int wal_checked;       /* its length at the last checkpoint that could not finish */
    int checkpoint_pages;  /* 0: default */
    /* disk space, in octets */
    int file; /* the database, beside SQLite; closed after it, as locks go with it */
    int64_t page_size;
    int64_t allocated;             /* of the database's file */
    int64_t pages;                 /* of the database, at the last commit */
    int64_t unused;                /* in the database's pages */
    int64_t wal_commits;           /* that this process has made since the log began anew */
    int64_t log_extended;          /* space_extend_log() has nothing to do before this offset */
    int64_t log_limit;             /* as set in SQLite */
    struct store_snapshot *backup; /* the backup that the transaction begins */
    atomic_int hold;               /* enum backup_hold of the backup that is being read */
    bool secret; /* an entry has changed: its old value, perhaps a password, may still be in the log
                  */
    uint64_t tails;           /* octets of partials that may be in the writer's cache */
    bool taking;              /* the transaction brings a message into the store */
    bool keeps_space;         /* keep the allocated space when the store closes */
    bool full;                /* the last commit found no space: try a shorter log */
    atomic_int_fast64_t used; /* for the caller's thread */
    struct holes holes;
    struct reclaim reclaim;
};

static inline struct engine_sqlite *sqlite_of(struct engine *engine)
{
    return (struct engine_sqlite *)engine;
}

/* Does work of the engine's own in a transaction of its own. */
int sqlite_run_alone(struct engine_sqlite *e, int (*work)(struct engine_sqlite *e));

/* ---- index_repair.c: rows that their indexes contradict */
/* Returns the error of an operation, or X4_EDAMAGED if new indexes would let it succeed. */
int index_repair_note_failure(struct engine_sqlite *e, const struct op *op, int error);
/* In a transaction of its own. Takes as long as reading all items and deliveries. */
int index_repair_rebuild(struct engine_sqlite *e);
/* After an item or delivery of this object has been deleted. */
int index_repair_settle_delete(struct engine_sqlite *e, int64_t object_id);

/* ---- wal.c: the write-ahead log */
/* Before SQLite opens the log: deals with damage to what was durable. */
int log_examine(struct engine_sqlite *e, char *text);
/* After a failed flush, the log may contain frames that the system shows but never wrote to disk.
 * Frames appended to them would be lost with them, so the whole log is written again before SQLite
 * opens it. */
int log_rewrite(struct engine_sqlite *e, char *text);
/* Makes the next checkpoint move the whole log into the database, including frames that were moved
 * before. */
int log_move_again(struct conn *c);
/* Keeps e->wal_pages up to date; call it after opening the writer's connection. */
void log_watch(struct engine_sqlite *e);
/* Up to the end of the last commit; the file may be longer. */
int64_t log_octets(const struct engine_sqlite *e);
/* Is a checkpoint due? */
bool log_is_long(const struct engine_sqlite *e);
int log_checkpoint(struct engine_sqlite *e);
/* After a commit: makes the present files the backup. */
void log_hold(struct engine_sqlite *e);
/* Moves the log into the database and overwrites it. If a reader uses it, this is done later. */
int log_wipe(struct engine_sqlite *e);

/* ---- space.c: disk space */
/* At opening. */
int space_open(struct engine_sqlite *e);
/* Frees the blocks that are allocated behind the end of the log. */
void space_release_spare(struct engine_sqlite *e);
/* Commits. X4_EFULL if the database has no space for what is in the log, or if a message
 * would take the last space, which is reserved for outgoing mail. */
int space_commit(struct engine_sqlite *e);
/* Free octets on the disk beyond the reserve for other services. */
int64_t space_spare(const struct engine_sqlite *e);
bool space_is_gone(const struct engine_sqlite *e);
/* Keeps the log short if there is little space. */
int space_limit_log(struct engine_sqlite *e);
/* Writes zeros behind the log before commits get there, if there is plenty of space. */
void space_extend_log(struct engine_sqlite *e);
void space_after_checkpoint(struct engine_sqlite *e);
/* Before and after SQLite closes the database. If there is little space, the store keeps its
 * allocated blocks: otherwise others might take them, and the next start would fail. */
void space_before_close(struct engine_sqlite *e);
void space_after_close(struct engine_sqlite *e);
/* Updates the value for sqlite_used_space(). */
void space_count(struct engine_sqlite *e);

/* ---- free_pages.c: holes in the database */
/* At opening. */
int free_pages_find_holes(struct engine_sqlite *e);
/* Octets that a freelist of so many pages occupies on the disk, without its trunks. */
int64_t free_pages_allocated(const struct engine_sqlite *e, int64_t free_pages);
/* Sets holes.next_trunk to the first trunk after the free pages that are to be kept, in octets.
 * The log must be empty. */
int free_pages_begin_return(struct engine_sqlite *e, int64_t keep);
/* Punches some leaves of holes.next_trunk, and advances it. X4_EUNSUPP: holes are not supported. */
int free_pages_return_batch(struct engine_sqlite *e);
/* Fills holes until the next wanted octets that SQLite takes from the freelist are allocated. */
int free_pages_fill_ahead(struct engine_sqlite *e, int64_t free_pages, int64_t wanted);
/* For log_vfs_watch_pages(). */
int free_pages_before_logging(void *engine, uint32_t page, bool ends_commit);

/* ---- reclaim.c: when space is returned to the file system */
/* Does one batch of that work, and sets *more if there may be another. */
int reclaim_upkeep(struct engine_sqlite *e, bool *more);
bool sqlite_review_space(struct engine *engine, int64_t reserve, int64_t now_ms);
int64_t sqlite_stranded_space(struct engine *engine);

/* ---- sqlite_write.c: */
int sqlite_apply(struct engine *engine, const struct op *op);
int sqlite_test(struct engine *engine, const struct op *op);
int sqlite_settle(struct engine *engine, const struct op *op);
/* Deletes some of the rows that e->expire selects; sets e->expiring if there may be more. */
int sqlite_expire_portion(struct engine_sqlite *e);

/* ---- sqlite_content.c: the writer's side of contents */
int content_put_chunk(struct engine_sqlite *e, const struct op_chunk *chunk);
int content_share(struct engine_sqlite *e, const struct op_share *share);
/* Checks that the content of a changed object is complete at the end of the transaction. */
int content_settle(struct engine_sqlite *e, int64_t object_id);
/* Deletes the object and its content if nothing refers to it. */
int content_settle_delete(struct engine_sqlite *e, int64_t object_id);
/* At opening: notes which blocks are in use. */
int content_claim_all(struct engine_sqlite *e);

/* ---- checksums.c; id is that of an object, or the negative one of a partial */
/* Stores the sums of the chunks of a reception, then that of the octets in its row, if any. */
int sums_put(struct engine_sqlite *e, int64_t id, struct slice in_row);
/* Stores the sum of its envelope, and that of its content if it has one. */
int sums_put_object(struct engine_sqlite *e, const struct store_object *object);
int sums_delete(struct engine_sqlite *e, int64_t id);
/* At opening, before the file of contents can grow: notes what it lacks, and gives the chunks of
 * partials their sums. */
int sums_open(struct engine_sqlite *e);
/* The reader's. That of chunk seq of a partial. */
int sums_of_partial(struct engine_sqlite *e, int64_t object_id, uint32_t seq, uint64_t *sum);
/* As contents_read(), but X4_EDAMAGED also if the chunk does not fit its sum. */
int sums_read(struct engine_sqlite *e, struct place place, size_t offset, void *to, size_t len);

/* ---- numbered.c */
int numbered_apply(struct conn *c, const struct op *op);
/* Called when deliveries have been moved. */
int numbered_follow_move(struct conn *c, const struct op_move *move);
int sqlite_find_unnumbered(struct engine *engine, struct slice mailbox,
                           struct store_unnumbered *out);
int sqlite_count_numbered(struct engine *engine, const struct store_selection *selection,
                          struct store_span *out);
int numbered_scan(struct conn *c, struct scan *scan);

/* ---- partials.c */
int partial_put(struct engine_sqlite *e, const struct store_partial *partial);
int partial_delete(struct engine_sqlite *e, int64_t id);
/* At opening: their chunks become receptions again. */
int partial_restore_all(struct engine_sqlite *e);
/* When the last reception has ended, the pages of their tails are of no more use. */
void partial_free_cache(struct engine_sqlite *e);
int sqlite_get_partial(struct engine *engine, int64_t object_id, struct arena *arena,
                       struct store_partial *out);
int sqlite_read_partial(struct engine *engine, int64_t object_id, uint32_t seq, void *to,
                        size_t *got);

/* ---- arrivals.c */
int sqlite_scan_arrivals(struct conn *c, struct scan *scan);

/* ---- sqlite_read.c: as in store.h */
int sqlite_scan(struct engine *engine, struct scan *scan);
int sqlite_read_content(struct engine *engine, int64_t object_id, struct content_span *span);
void sqlite_read_together(struct engine *engine, void (*read)(void *ctx), void *ctx);
int sqlite_get_total(struct engine *engine, struct store_total *total);
int sqlite_check(struct engine *engine, char *text, size_t size);
int64_t sqlite_free_space(struct engine *engine);
int64_t sqlite_capacity(struct engine *engine);
int64_t sqlite_used_space(struct engine *engine);
