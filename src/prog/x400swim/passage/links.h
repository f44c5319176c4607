/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps one link, with its own thread and broker connection, for each target and each source in the
 * current settings. A fault on one address therefore does not delay the others. This file also
 * records the links' faults, logs them, and reports them to x400d's health status. */
#pragma once

#include "base/list.h"
#include "base/probation.h"
#include "prog/x400swim/broker/broker.h"
#include "prog/x400swim/passage/backoff.h"

#include <stdatomic.h>

struct swim_link {
    const struct gateway *gateway;
    enum broker_role role;
    const char *address;

    /* A target's connection is shared between its own thread and the associations' threads, which
     * hold `turn` while they use it. A source's connection is used only by its own thread. */
    pthread_mutex_t turn;
    struct broker_link *connection; /* NULL while there is none */
    struct resend_backoff resend;   /* also protected by `turn` */

    /* The remaining members are private to links.c, and are protected by its lock. */
    struct list entry;
    pthread_t thread;
    unsigned users;
    bool is_retired, has_ended;
    bool is_tried;    /* The first connection attempt has ended. */
    struct why fault; /* why there is no connection, or empty */
    /* the last fault of the address itself, which an outage of the whole broker does not resolve */
    struct why address_fault;
    struct why refusal; /* why the broker did not accept the last message, or empty */
    int64_t refused_at; /* the time of that refusal */
    struct probation probation;
    struct why instability; /* why the last connection failed, if the link is on probation */
    int64_t connected_at;
    const char *standby; /* the name of the connected broker, or NULL unless it is a standby */
    struct connect_backoff reconnect;
};

/* The functions that the threads of targets and sources run, in targets.c and to_amhs.c. */
void target_serve(struct swim_link *link);
void source_serve(struct swim_link *link);

/* ---- for a link's own thread ----------------------------------------------------------------- */

/* Waits until the clock_ms() value `until`. Returns false if the thread must end instead. */
bool swim_link_pause(struct swim_link *link, int64_t until);
/* Returns false during the delay that follows a failure. */
bool swim_link_is_attempt_due(struct swim_link *link);
/* Opens the connection if there is none and an attempt is due. Returns true if there is one. */
bool swim_link_connect(struct swim_link *link);
/* Closes a connection that has failed. The caller of this and the next functions has the turn. */
void swim_link_fail(struct swim_link *link, const struct why *why);
/* Records that a message has passed over the link, which ends a refusal and a probation. */
void swim_link_note_transfer(struct swim_link *link);
/* Ends a probation if the connection has lasted. Call this while the link is connected and idle. */
void swim_link_note_idle(struct swim_link *link);

/* ---- for sending ----------------------------------------------------------------------------- */

/* Closes the connection after a failed send. The link's own thread opens a new one. */
void swim_link_reconnect(struct swim_link *link);
/* Records that the broker has not accepted a message. */
void swim_link_note_refusal(struct swim_link *link, const struct why *why);
/* Returns the link to this target, once its first connection attempt has ended. Returns NULL if the
 * address is no longer a target. Call swim_link_release() afterwards. */
struct swim_link *swim_link_acquire(const struct gateway *g, const char *address);
void swim_link_release(struct swim_link *link);
/* Explains why a link has no connection, and returns X4_EBUSY. */
int swim_link_explain(struct swim_link *link, struct why *why);
/* Fails if there are targets, but none of them can be reached. After a start, this waits for the
 * first connection attempts. */
int swim_links_check_targets(const struct gateway *g, struct why *why);
