/* SPDX-License-Identifier: Apache-2.0 */
/* The receptions that the store keeps for resumption: their names, and how long they stay. */
#pragma once

#include "mta/accept/inbound.h"

enum {
    /* Limits for those that nobody is sending. */
    MTA_PARTIAL_COUNT = 256,
    MTA_PARTIAL_CHUNKS = 64 * 1024, /* of all together: 4 GiB */
    MTA_PARTIAL_MS = 24 * 3600 * 1000,

    MTA_PARTIAL_FRAME = 4 * 1024 * 1024, /* octets of an APDU that are not content */
    MTA_PARTIAL_STATE = 16 * 1024,       /* octets of an encoded struct mta_partial_state */
    MTA_MARKS = LIMIT_WINDOW + 2,        /* the peer has had one of the last so many confirmed */
};

/* Stored numbers. */
enum mta_partial_kind {
    MTA_PARTIAL_OPEN = 1,
    MTA_PARTIAL_COMPLETE = 2, /* accepted, but the peer may have missed our acknowledgement */
};

/* A peer may name a reception as it began, as it was last resumed, or as it went on then; or by its
 * first connection and its last activity. */
enum { MTA_KEY_FIRST, MTA_KEY_NAMED, MTA_KEY_LAST, MTA_KEYS };

struct mta_mark {
    uint32_t checkpoint;
    uint64_t offset; /* in the APDU */
};

/* The state of a partial. */
struct mta_partial_state {
    enum mta_partial_kind kind;
    bool ambiguous;   /* the peer has used the key twice, so it names nothing */
    unsigned trailer; /* mta_in_trailer() */
    int64_t time_ms;
    struct slice connector; /* DN with its NUL */
    struct mta_in_key keys[MTA_KEYS];
    struct slice note;
    unsigned mark_count;
    struct mta_mark marks[MTA_MARKS]; /* oldest first */
};

struct mta_partial {
    struct list link;
    int64_t id; /* of the partial */
    uint32_t chunks;
    struct mta_in *owner; /* which is receiving it, or NULL */
    bool ending;          /* until mta_partial_ended() */
    unsigned resumptions; /* since it was listed */
    /* On a shared store: */
    bool saved;        /* the commit that makes or takes its partial has ended; */
    int64_t former_id; /* until then it may have this id */
    bool missing;      /* the survey in hand has to find it */
    struct mta_partial_state state;
    struct buf encoded; /* the state, whose slices point here */
};

int mta_partial_decode(struct slice encoded, struct mta_partial_state *out); /* X4_EIO */
/* False: there is no such checkpoint. */
bool mta_partial_mark(const struct mta_partial_state *state, uint32_t checkpoint,
                      struct mta_mark *out);

int mta_partials_load(struct mta *mta);
void mta_partials_free(struct mta *mta);
/* These change only the memory. NULL, X4_ENOMEM: nothing has changed. */
struct mta_partial *mta_partial_new(struct mta *mta, int64_t id);
int mta_partial_set(struct mta *mta, struct mta_partial *partial,
                    const struct mta_partial_state *state);
/* Instead of mta_partial_free(), for one that the peer may still ask for. */
void mta_partial_lose(struct mta *mta, struct mta_partial **partial);
/* A new transfer has this key: a completed one must not answer for it. */
void mta_partial_reuse(struct mta *mta, const char *connector, const struct mta_in_key *key);

/* One with this key, other than except; or NULL. */
struct mta_partial *mta_partial_find(const struct mta *mta, const char *connector,
                                     const struct mta_in_key *key,
                                     const struct mta_partial *except);
/* This one is ending, so the peer has our acknowledgement of the one before on its connection. */
void mta_partial_drop_previous(struct mta *mta, const struct mta_partial *partial);
/* The transaction that was to accept the APDU has ended. */
void mta_partial_ended(struct mta *mta, struct mta_partial *partial, int result);
/* Gives up what exceeds the limits, and more if the disk lacks octets. Returns how many it frees.
 */
int64_t mta_partials_trim(struct mta *mta, int64_t lacking);

/* A transaction that puts the partial with this id has ended. */
void mta_partial_saved(struct mta *mta, int64_t id);
/* Is it in the hands of another node, living or dead? */
bool mta_partial_is_foreign(const struct mta *mta, const struct mta_partial *partial);
/* Is it ours, in a shared store, and has the commit that takes or ends it not come back yet? */
bool mta_partial_awaits_commit(const struct mta *mta, const struct mta_partial *partial);
/* A survey of a shared store is handed over, */
void mta_partials_begin_refresh(struct mta *mta);
/* and has found these partials. X4_OK, X4_ENOMEM. */
int mta_partials_end_refresh(struct mta *mta, const struct store_partial *partials, size_t count);

/* ---- kept_survey.c --------------------------------------------------------------------------- */

/* NULL: out of memory. */
struct mta_refresh *mta_refresh_new(struct mta *mta);
void mta_refresh_free(struct mta_refresh **refresh);
/* A partial has been taken from another node, and the survey in hand may show it under both ids. */
void mta_refresh_repeat(struct mta_refresh *refresh);
