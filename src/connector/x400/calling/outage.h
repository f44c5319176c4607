/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the timer and the pending connection of the extra attempts that detect the end of an
 * outage. ../extra_attempts.c makes these attempts, and explains how they differ from regular
 * ones. */
#pragma once

#include "connector/x400/state/state.h"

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
/* Sets the timer for the extra attempt that c->retry has planned, or ends the outage. */
void x400_outage_follow(struct x400_connector *c);
/* Returns true if the peer is unreachable or is shutting down, and has no reason to count the
 * attempt as a failed login. a may be NULL. */
bool x400_is_unavailable(const struct x400_assoc *a, const struct x400_failure *failure);
/* Abandons the extra attempt that is waiting for its TCP connection, if there is one. */
void x400_outage_cancel_connect(struct x400_connector *c);
/* Frees the timer and that connection. */
void x400_outage_end(struct x400_connector *c);
