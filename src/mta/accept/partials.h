/* SPDX-License-Identifier: Apache-2.0 */
/* A partial is a reception that has been saved so that its peer can resume it. This declares the
 * list of them in memory, with the keys by which a peer may ask for each and the limits on how long
 * they stay. A completed reception stays too, for a peer that has missed our acknowledgement. The
 * functions load, find and update partials, and give up those that exceed the limits or whose disk
 * space is needed. In a cluster, a refresh adds the partials of the other nodes to the list. */
#pragma once

#include "mta/accept/inbound.h"

enum {
    /* These three limits apply to partials that no peer is sending at present. */
    MTA_PARTIAL_COUNT = 256,
    MTA_PARTIAL_CHUNKS = 64 * 1024, /* of all together: 4 GiB */
    MTA_PARTIAL_MS = 24 * 3600 * 1000,

    MTA_PARTIAL_FRAME = 4 * 1024 * 1024, /* octets of an APDU that are not content */
    MTA_PARTIAL_STATE = 16 * 1024,       /* octets of an encoded struct mta_partial_state */
    MTA_MARKS = LIMIT_WINDOW + 2,        /* checkpoints kept; the peer resumes at one of them */
};

/* These numbers are stored, and must not change. */
enum mta_partial_kind {
    MTA_PARTIAL_OPEN = 1,
    MTA_PARTIAL_COMPLETE = 2, /* accepted, but the peer may have missed our acknowledgement */
};

/* A peer may ask for a reception by any of three keys: the one with which it began (FIRST), the one
 * that the peer gave when it last resumed it (NAMED), and the new one under which it went on then
 * (LAST). The peer may also combine the first connection with the last activity. */
enum { MTA_KEY_FIRST, MTA_KEY_NAMED, MTA_KEY_LAST, MTA_KEYS };

struct mta_mark {
    uint32_t checkpoint;
    uint64_t offset; /* in the APDU */
};

/* What the store keeps of a partial besides its octets. */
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
    bool saved;           /* the commit that makes it or takes it over has ended */
    int64_t former_id;    /* its id at another node, until that commit has ended */
    uint64_t former_hash; /* of the state that it had under that id */
    bool missing;         /* the refresh under way has yet to find it */
    struct mta_partial_state state;
    struct buf encoded; /* the state, whose slices point here */
};

int mta_partial_decode(struct slice encoded, struct mta_partial_state *out); /* X4_EIO */
/* Finds the offset of a checkpoint. False: there is no such checkpoint. */
bool mta_partial_mark(const struct mta_partial_state *state, uint32_t checkpoint,
                      struct mta_mark *out);

int mta_partials_load(struct mta *mta);
void mta_partials_free(struct mta *mta);
/* These two functions change only the list in memory. After NULL or X4_ENOMEM nothing has
 * changed. */
struct mta_partial *mta_partial_new(struct mta *mta, int64_t id);
int mta_partial_set(struct mta *mta, struct mta_partial *partial,
                    const struct mta_partial_state *state);
/* Frees a partial that the peer may still ask for. Completed ones of the same connection become
 * ambiguous, so that they cannot answer in its place. */
void mta_partial_lose(struct mta *mta, struct mta_partial **partial);
/* Notes that a new transfer has this key, so that a completed one does not answer for it. */
void mta_partial_reuse(struct mta *mta, const char *connector, const struct mta_in_key *key);

/* Returns a partial with this key, other than except, or NULL. */
struct mta_partial *mta_partial_find(const struct mta *mta, const char *connector,
                                     const struct mta_in_key *key,
                                     const struct mta_partial *except);
/* Deletes the completed partial that came before this one on its connection. The peer has gone on,
 * so it must have our acknowledgement. */
void mta_partial_drop_previous(struct mta *mta, const struct mta_partial *partial);
/* Is called when the transaction that was to accept the APDU has ended. */
void mta_partial_ended(struct mta *mta, struct mta_partial *partial, int result);
/* Gives up the partials that exceed the limits, and further ones until lacking octets are freed on
 * the disk. Returns how many octets it has freed. */
int64_t mta_partials_trim(struct mta *mta, int64_t lacking);

/* Is called when a transaction that writes the partial with this id has ended. */
void mta_partial_saved(struct mta *mta, int64_t id);
/* Is it in the hands of another node, living or dead? */
bool mta_partial_is_foreign(const struct mta *mta, const struct mta_partial *partial);
/* Is it ours, in a shared store, and has the commit that takes or ends it not come back yet? */
bool mta_partial_awaits_commit(const struct mta *mta, const struct mta_partial *partial);
/* Is called just before a refresh fetches the partials of the shared store. */
void mta_partials_begin_refresh(struct mta *mta);
/* Brings the list up to date with the partials that the refresh has found. X4_OK, X4_ENOMEM. */
int mta_partials_end_refresh(struct mta *mta, const struct store_partial *partials, size_t count);

/* ---- partials_refresh.c ---------------------------------------------------------------------- */

/* NULL: out of memory. */
struct mta_refresh *mta_refresh_new(struct mta *mta);
void mta_refresh_free(struct mta_refresh **refresh);
/* Orders the refresh under way to be repeated. A partial has been taken over from another node, and
 * the refresh may have seen it under both its old and its new id. */
void mta_refresh_repeat(struct mta_refresh *refresh);
