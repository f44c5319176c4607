/* SPDX-License-Identifier: Apache-2.0 */
/* Time series of traffic and queue lengths, for the whole MTA and for each connector. series.c
 * records them, and series_read.c and traffic.c implement the API.
 *
 * A row covers a minute or an hour. The rows of an hour or a day form a block, which is stored as
 * one note (a key-value record in the store). A block's subject is a connector or the whole MTA.
 * The note's key is SCALE/SUBJECT/BLOCK NUMBER/TIME OPENED, and its value is the JSON [[row number,
 * columns without trailing zeros]...].
 *
 * Rows can be summed. After a restart or a clock change, the recorder therefore opens another note
 * for the same block, and never has to read an existing note. It does the same when a connector is
 * recreated (storage/name_history.h).
 *
 * In a cluster, each node records its own counts and appends its epoch (the number of its current
 * run) to the key. Levels, such as queue lengths, and the seconds covered are recorded by only one
 * node: for a connector, by the node that owns its queue, and for the MTA, by the node that
 * performs cluster-wide maintenance.
 *
 * The last hour also has 10-second rows, which are kept only in memory. */
#pragma once

#include "management/common/common.h"

/* A level is a value that rises and falls, such as a queue's length, and has these three columns.
 * The area is the level multiplied by the seconds that it lasted, from which the mean is
 * computed. */
enum { SERIES_MIN, SERIES_MAX, SERIES_AREA, SERIES_LEVEL };

/* Stored rows have their columns in this order, so add new columns only at the end. */
enum series_column {
    /* seconds covered by the row; all values were zero for the rest of its interval */
    SERIES_SECONDS,
    SERIES_RECEIVED,
    SERIES_SENT,
    SERIES_ASSOCIATIONS,
    SERIES_QUEUED = SERIES_ASSOCIATIONS + SERIES_LEVEL,
    /* This value and the next three are recorded only for the whole MTA. */
    SERIES_SUBMITTED = SERIES_QUEUED + SERIES_LEVEL,
    SERIES_DELIVERED,
    SERIES_NON_DELIVERED,
    SERIES_DISK_FREE,
    /* The remaining columns apply only to connectors (struct mta_traffic). A stored row may
     * end before any of them, so add new columns at the end. */
    SERIES_OCTETS_IN = SERIES_DISK_FREE + SERIES_LEVEL,
    SERIES_OCTETS_OUT,
    SERIES_FAILURES_IN,
    SERIES_FAILURES_OUT,
    SERIES_REJECTED,
    SERIES_RETURNED,
    SERIES_DELAY_MS,
    SERIES_LONGEST_DELAY_MS, /* a maximum, while the others are sums */
    SERIES_BOUNCED,          /* also for the whole MTA */
    /* Messages by priority. */
    SERIES_URGENT_IN,
    SERIES_NORMAL_IN,
    SERIES_NON_URGENT_IN,
    SERIES_URGENT_OUT,
    SERIES_NORMAL_OUT,
    SERIES_NON_URGENT_OUT,
    SERIES_COLUMNS,
};

struct series_row {
    int64_t column[SERIES_COLUMNS];
};
void series_row_add(struct series_row *to, const struct series_row *row);

enum { SERIES_KINDS = 9, SERIES_ROWS = 60, SERIES_KEY = 64 };
extern const struct series_kind {
    const char *name;
    enum series_column column;
    bool is_level; /* true for a level (gauge), false for a counter */
} series_kinds[SERIES_KINDS];

enum { SERIES_MINUTES, SERIES_HOURS, SERIES_STORED, SERIES_RECENT = SERIES_STORED, SERIES_SCALES };
extern const struct series_scale {
    char letter;
    int64_t row_s, rows, kept_s;
} series_scales[SERIES_SCALES];

#define SERIES_TOPIC SLICE_LIT("series")
/* Builds the key of a block's note. dn is a connector's DN, or "" for the whole MTA. */
void series_key(int scale, const char *dn, int64_t block, int64_t opened_ms, char key[SERIES_KEY]);

struct series_block {
    char key[SERIES_KEY];
    int64_t number; /* block number, counted from 1970 */
    struct series_row row[SERIES_ROWS];
};

/* Writes the JSON of a block's note. */
enum { SERIES_BLOCK_TEXT = 64 * 1024 };
void series_print_block(const struct series_block *block, struct buf *out);
/* Parses one row of a stored block, and returns the row number. */
int64_t series_read_row(const json_t *stored, struct series_row *row);
/* Returns the block number in a key, which must at least start like a result of series_key(). */
int64_t series_read_key(const char *key, int64_t *opened_ms);

/* Returns NULL if out of memory. Free the result with task_free(). */
struct series *series_new(struct control *c);
/* Call this after a configuration change, to detect recreated connectors. */
void series_follow_names(struct series *series);
/* Writes unsaved data to the store. */
void series_flush(struct series *series);
/* Updates the in-memory blocks and iterates over them. For a stored scale, only the current block
 * is in memory, and it is newer than its stored copy. */
typedef void series_block_fn(void *ctx, const struct series_block *block);
void series_each_open(struct series *series, int scale, const char *dn, series_block_fn *each,
                      void *ctx);
/* Returns the time at which recording of SERIES_RECENT started. */
int64_t series_started_ms(const struct series *series);

/* The sum of the whole MTA's rows for a period (series_total.c). */
struct series_total {
    int64_t from_ms, to_ms; /* The period consists of whole rows, and excludes to_ms. */
    int scale;
    char open_key[SERIES_KEY]; /* the block that was taken from memory */
    struct series_row sum;
};
/* Rounds the period down to whole rows, and adds the rows that are in memory. A period that reaches
 * into the future ends with the current row. Returns false if the period is empty or too old. */
bool series_total_begin(struct series_total *total, struct control *c, int64_t from_ms,
                        int64_t to_ms);
/* Runs on a reader thread, and adds the stored rows. */
int series_total_read(struct series_total *total, struct store *reader);
