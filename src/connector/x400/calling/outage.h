/* SPDX-License-Identifier: Apache-2.0 */
/* Tracks the outage of a peer, and times the extra connection attempts that detect its end.
 * ../extra_attempts.c makes these attempts, and explains how they differ from regular ones. */
#pragma once

#include "connector/x400/state/state.h"

/* The least time that an extra attempt gets before another attempt replaces it. */
enum { X400_EXTRA_GAP_MS = 500 };

/* Returns true for an extra attempt whose bind has not been answered yet. */
static inline bool x400_is_extra_attempt(const struct x400_assoc *a)
{
    return a->is_extra && a->state < X400_OPEN;
}

/* x400gw defers a message in the same way whether its mail server is down or has answered 4xx. Only
 * a new bind shows the difference. Returns true if the connector therefore binds again after a
 * deferral, and retries the deferred messages as soon as an outage ends. */
static inline bool x400_follows_mail_server(const struct x400_connector *c)
{
    return c->profile.is_local_gateway && !c->profile.is_air_gateway && c->profile.retries_early;
}

/* Replaces the idle outbound associations by a new one, to learn whether the peer is available. */
void x400_outage_check(struct x400_connector *c);
/* A negative delay stops the timer. */
void x400_outage_set_timer(struct x400_connector *c, int64_t delay_ms);
/* Sets the timer for the next extra attempt, unless it is running. */
void x400_outage_plan(struct x400_connector *c);
/* Decides whether extra attempts follow this failure. a may be NULL. */
void x400_outage_note_failure(struct x400_connector *c, const struct x400_assoc *a,
                              const struct x400_failure *failure);
/* Brings the next extra attempt forward, because the peer may have moved. */
void x400_outage_note_new_address(struct x400_connector *c);
/* Abandons the extra attempt that is waiting for its TCP connection, if there is one. */
void x400_outage_cancel_connect(struct x400_connector *c);
void x400_outage_end(struct x400_connector *c);
