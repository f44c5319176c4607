/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and repairs damage in SQLite's write-ahead log, before SQLite opens it. If commits are
 * lost, a copy of the log is kept for the operator, and the lost part is cut off.
 *
 * SQLite takes the first frame that does not fit its checksum for the end of the log, as after a
 * crash, and silently drops all later commits. The audit tells such damage from the torn end that a
 * power failure leaves, while the evidence is still there.
 *
 * These functions open the database and its index, and closing them drops the locks of the whole
 * process. So call them only while it has no connection. They return 0 or -errno. */
#pragma once

#include "store/disk/files.h"

/* A copy of a damaged log is kept under the name of the database and this suffix. If there is
 * nothing to keep, or no space, the file is empty and only marks the loss. */
#define LOG_AUDIT_COPY "-wal.damaged"

enum { LOG_HEAD = 32, FRAME_HEAD = 24 }; /* octets before the first frame, and before each page */

struct log_audit {
    const struct store_files *files;
    const char *database; /* its path */
    bool is_of_backup;    /* the log is from a backup, so all of it was durable */

    /* The results. A log that is damaged but has lost no commits can be repaired. */
    bool damaged;
    int64_t damaged_at; /* offset in the log */
    int64_t lost;       /* commits, at least */
    bool is_empty;      /* or missing */
    bool copied;        /* this audit has made a copy of the log */
    bool has_copy;      /* there is a copy, from this audit or an earlier one */
};

/* Only examines the log, so another process may be writing to it. */
int log_audit_run(struct log_audit *audit);
/* Repairs the log if it can. Otherwise it keeps a copy, unless there is an earlier one or no space,
 * and cuts off what is lost. */
int log_audit_settle(struct log_audit *audit);
/* A copy stands for a loss that the operator has not dealt with yet. */
bool log_audit_has_copy(const struct store_files *files, const char *database);
/* Tells the operator what to do with the copy after dealing with the loss, as the end of a
 * sentence. */
const char *log_audit_advice(const struct store_files *files, const char *database);

/* What the opening of a store has found; NULL: its engine has no such log. */
struct store;
const struct log_audit *store_log_audit(const struct store *store);
