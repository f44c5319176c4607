/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of a mailbox that wait for one association and that its controls permit. They are
 * read ahead in portions, and only their ids are kept. The store is not read while nothing changes.
 */
#pragma once

#include "connector/user/delivery/controls.h"
#include "connector/user/delivery/failures.h"
#include "store/fetch.h"

/* So many entries are read ahead, and an urgent one passes the others among them. */
enum { BACKLOG_AHEAD = 4096 };

/* What has been read since the last restart. During a fetch it belongs to the reading thread. */
struct backlog_findings {
    struct buf ids[MTA_RANKS]; /* int64_t each, oldest first */
    int64_t last_id;           /* that has been looked at */
    bool is_at_end;
    size_t seen[MTA_RANKS]; /* entries, whether they are permitted or not */
    struct p3_held held;
    struct arena arena; /* of the terms */
    struct delivery_terms terms;
    bool has_terms; /* If it has none, no envelope has to be decoded. */
};

/* The owner fills in the first three members of a struct of zeros, and calls backlog_restart(). */
struct backlog {
    struct user_assoc *a;
    const struct buf *controls;                        /* of the association */
    void (*fetched)(struct user_assoc *a, int result); /* unless the association has ended */
    struct backlog_findings found;
    struct buf aside; /* int64_t each: the entries that come after all others */
    struct store_fetch fetch;
    bool is_reading, must_restart;
    bool may_have_more; /* The mailbox may have an entry that we have not seen. */
    bool is_fresh;      /* No entry has been taken since the last fetch. */
};

/* Forgets all, because the controls have changed, or entries have come back. */
void backlog_restart(struct backlog *b);
void backlog_note_arrival(struct backlog *b);
void backlog_free(struct backlog *b);

/* Both return X4_OK if b->found can be used, and else X4_EAGAIN until fetched(), or X4_ENOMEM. */
/* Reads enough to tell the user agent what waits: up to BACKLOG_AHEAD entries. */
int backlog_survey(struct backlog *b);
/* Reads enough to know which entry is next. */
int backlog_fill(struct backlog *b);

/* These need a backlog_fill() that has just succeeded. */
bool backlog_is_empty(const struct backlog *b);
int64_t backlog_take(struct backlog *b);

/* Keeps an entry that has failed too often apart from the others, until the next restart. */
void backlog_put_aside(struct backlog *b, int64_t entry);
/* Of those, the one that has waited longest since its last failure. Its entry is 0 if there is
 * none. */
struct delivery_failure backlog_next_aside(const struct backlog *b,
                                           const struct delivery_failures *failures);
void backlog_take_aside(struct backlog *b, int64_t entry);
