/* SPDX-License-Identifier: Apache-2.0 */
/* Traffic and queue lengths over time, of the MTA and of each connector. series.c records them, and
 * series_read.c and traffic.c answer the API.
 *
 * A row covers a minute or an hour. The rows of an hour or a day are a block, which is stored as
 * one note (a small value in the store). Its subject is a connector or the whole MTA. The note's
 * key is SCALE/SUBJECT/NUMBER OF THE BLOCK/WHEN IT WAS OPENED, and its JSON is [[number of the row,
 * its columns without trailing zeros]...].
 *
 * Rows can be added up. So after a restart or a change of the clock we just open another note for
 * the same block, and recording never has to read one. The same happens for a connector that is
 * made anew (storage/name_history.h).
 *
 * In a cluster each node records its own counts, and appends its epoch (the number of its start) to
 * the key. Levels, such as a queue's length, and the seconds covered are recorded by only one node:
 * a connector's by the node that serves its queue, and the MTA's by the node that does the
 * cluster's housekeeping (the upkeep).
 *
 * The last hour also has rows of 10 seconds, whose blocks are only in memory. */
#pragma once

#include "management/common/common.h"

/* A level is a value that rises and falls, such as a queue's length, and has these three columns.
 * The area is the level multiplied by the seconds that it lasted, from which the mean is
 * computed. */
enum { SERIES_MIN, SERIES_MAX, SERIES_AREA, SERIES_LEVEL };

/* Stored rows have their columns in this order, so add new columns only at the end. */
enum series_column {
    SERIES_SECONDS, /* that the row covers; for the rest of its time all was zero */
    SERIES_RECEIVED,
    SERIES_SENT,
    SERIES_ASSOCIATIONS,
    SERIES_QUEUED = SERIES_ASSOCIATIONS + SERIES_LEVEL,
    SERIES_SUBMITTED = SERIES_QUEUED + SERIES_LEVEL, /* these four only of the whole MTA */
    SERIES_DELIVERED,
    SERIES_NON_DELIVERED,
    SERIES_DISK_FREE,
    /* The rest is only of connectors (struct mta_traffic), and release 0.3 did not record it. */
    SERIES_OCTETS_IN = SERIES_DISK_FREE + SERIES_LEVEL,
    SERIES_OCTETS_OUT,
    SERIES_FAILURES_IN,
    SERIES_FAILURES_OUT,
    SERIES_REJECTED,
    SERIES_RETURNED,
    SERIES_DELAY_MS,
    SERIES_LONGEST_DELAY_MS, /* a maximum, while the others are sums */
    SERIES_BOUNCED,          /* since release 0.5 */
    SERIES_COLUMNS,
};

struct series_row {
    int64_t column[SERIES_COLUMNS];
};
void series_row_add(struct series_row *to, const struct series_row *row);

enum { SERIES_KINDS = 8, SERIES_ROWS = 60, SERIES_KEY = 64 };
extern const struct series_kind {
    const char *name;
    enum series_column column;
    bool is_level; /* else a count */
} series_kinds[SERIES_KINDS];

enum { SERIES_MINUTES, SERIES_HOURS, SERIES_STORED, SERIES_RECENT = SERIES_STORED, SERIES_SCALES };
extern const struct series_scale {
    char letter;
    int64_t row_s, rows, kept_s;
} series_scales[SERIES_SCALES];

#define SERIES_TOPIC SLICE_LIT("series")
/* Makes the key of a block's note. dn is that of a connector, or "" for the whole MTA. */
void series_key(int scale, const char *dn, int64_t block, int64_t opened_ms, char key[SERIES_KEY]);

struct series_block {
    char key[SERIES_KEY];
    int64_t number; /* since 1970 */
    struct series_row row[SERIES_ROWS];
};

/* Writes the JSON of a block's note. */
enum { SERIES_BLOCK_TEXT = 64 * 1024 };
void series_print_block(const struct series_block *block, struct buf *out);
/* Reads one element of that, and returns the number of the row. */
int64_t series_read_row(const json_t *stored, struct series_row *row);
/* Returns the number of the block. The key must at least begin like one of series_key(). */
int64_t series_read_key(const char *key, int64_t *opened_ms);

/* It is a task, which task_free() ends. NULL: out of memory. */
struct series *series_new(struct control *c);
/* The directory has changed: a connector may have been made anew. */
void series_follow_names(struct series *series);
/* Stores what is only in memory. */
void series_flush(struct series *series);
/* Visits the blocks in memory, after bringing them up to this moment. For a stored scale that is
 * the block being filled, which is newer than its note. */
typedef void series_block_fn(void *ctx, const struct series_block *block);
void series_each_open(struct series *series, int scale, const char *dn, series_block_fn *each,
                      void *ctx);
/* From when on SERIES_RECENT has been recorded. */
int64_t series_started_ms(const struct series *series);
