/* SPDX-License-Identifier: Apache-2.0 */
/* Connectors on one node of several (mta/core/node.h), or on a node that drains. */
#pragma once

#include "io/io.h"
#include "mta/active/active.h"
#include "osi/stack/stack.h"
#include "p1/p1_bind.h"
#include "store/note_fetch.h"

struct x400;
struct x400_assoc;
struct x400_connector;

/* Times are monotonic. */
struct x400_node {
    struct store_listener listener;
    struct io_timer *timer;
    enum mta_node_state state;
    int64_t state_since;
    int64_t round_at;     /* of what is done once a second */
    struct buf addresses; /* that we can call from, each followed by a space */
    bool pauses_stale;    /* the store may have newer ones than the last fetch finds */
    struct store_note_fetch *pause_fetch;
    unsigned list_changes; /* counts when notes of revocation lists may have changed */
    uint64_t membership;
};

/* Of a connector. */
struct x400_residence {
    bool is_home;
    int64_t leave_by;      /* when its transfers are aborted; 0: the queue stays */
    int64_t address_until; /* no call before, as its address may be on its way; 0: it is here */
};

/* ---- node.c ---------------------------------------------------------------------------------- */

int x400_node_init(struct x400 *x); /* X4_ENOMEM */
void x400_node_free(struct x400 *x);
enum mta_associations x400_open_associations(void *connector);
/* Is the association to end as soon as it is idle? */
bool x400_must_go(const struct x400_assoc *a);
/* Does a responder keep the turn because the queue may be coming? Until when; else INT64_MAX. */
int64_t x400_queue_awaited_until(const struct x400_assoc *a);

/* ---- sources.c ------------------------------------------------------------------------------- */

/* Does the machine have this address? If the system cannot tell now: as it was before. */
bool connector_has_address(struct io *io, const struct io_addr *address, bool before);
/* Finds out which calling addresses this node has now. */
void x400_sources_review(struct x400 *x);
bool x400_can_call_from(void *connector, struct slice addresses);
/* Begins or ends the wait for a calling address that the home does not have. */
void x400_follow_address(struct x400_connector *c);
bool x400_awaits_address(const struct x400_connector *c);

/* ---- slots.c: a peer's incoming associations, counted over all nodes ------------------------- */

struct x400_slot;

/* A bind that has passed all other tests. */
struct x400_caller {
    struct stack_open open;
    enum p1_credentials kind;
    const uint8_t *token; /* digest of a strong bind's, or NULL */
};

/* Leads to x400_answer_bind(). */
void x400_slot_ask(struct x400_assoc *a, const struct x400_caller *caller);
/* Goes on with a bind that waits. */
void x400_slot_poll(struct x400_assoc *a);
void x400_slot_release(struct x400_assoc *a);
/* Ends calls in the store that no association has. */
void x400_slots_review(struct x400 *x, const struct store_poll *polled_state);
