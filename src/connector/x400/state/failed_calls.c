/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a failed inbound connection came from a partner, and records the failure in the
 * health record (flow) of that partner's connector. Any client can claim an MTA name, so the client
 * must have the partner's address, or both its name and its password. */
#include "connector/common/unlisted_caller.h"
#include "connector/x400/state/state.h"

#include <stdio.h>

static struct mta_flow *incoming_flow(const struct x400_connector *c)
{
    return &c->base.queue->flows[MTA_WAY_IN];
}

static bool has_address(const struct x400_connector *c, const struct io_addr *caller)
{
    if (c->base.removed)
        return false;
    return x400_host_is_own(&c->profile, caller) ||
           mta_flow_is_known_client(incoming_flow(c), caller);
}

/* A rejection is intentional, and not a fault, if the connector is disabled or the node is
 * stopping. */
static bool is_rejection_intended(const struct x400_connector *c)
{
    if (c->base.removed || !c->profile.enabled || c->profile.schedule == CONF_NEVER)
        return true;
    return c->x->all->draining || mta_node_state(c->x->mta) != MTA_NODE_READY;
}

void x400_incoming_failed(struct x400_connector *c, enum mta_stage stage, const char *why)
{
    if (is_rejection_intended(c))
        return;
    mta_flow_failed(c->x->mta, incoming_flow(c), stage, why);
    c->base.queue->traffic.failures_in++;
    if (stage <= MTA_STAGE_BIND)
        c->base.queue->traffic.refused_calls++;
}

static void record_unlisted_caller(struct x400_connector *c, const struct io_addr *caller)
{
    char address[IO_ADDR_TEXT], text[FLOW_WHY_SIZE];

    if (is_rejection_intended(c))
        return;
    io_addr_print(caller, false, address);
    snprintf(text, sizeof(text), UNLISTED_CALLER "%s", address);
    x400_incoming_failed(c, MTA_STAGE_BIND, text);
    memcpy(incoming_flow(c)->unlisted_caller, address, sizeof(address));
}

static void record_rejection(struct x400_connector *c, const struct io_addr *caller,
                             enum mta_stage stage, const char *why)
{
    char address[IO_ADDR_TEXT], text[2 * FLOW_WHY_SIZE];

    io_addr_print(caller, false, address);
    snprintf(text, sizeof(text), "a connection from %s was rejected: %s", address, why);
    x400_incoming_failed(c, stage, text);
}

/* A rejected bind is more informative than its consequences, such as a blocked address, so its
 * reason must not be overwritten. */
static bool has_better_reason(const struct mta_flow *in, enum mta_stage stage)
{
    return in->flow.failures && in->stage > stage && in->stage != MTA_STAGE_TRANSFER;
}

/* Several partners may share the address, so the failure is recorded for each of them. */
void x400_unnamed_call_refused(struct x400 *x, const struct io_addr *caller, enum mta_stage stage,
                               const char *why)
{
    LIST_FOR(struct x400_connector, c, &x->connectors, link) {
        if (has_address(c, caller) && !has_better_reason(incoming_flow(c), stage))
            record_rejection(c, caller, stage, why);
    }
}

void x400_bind_refused(struct x400_assoc *a, const struct p1_bind *bind, const char *why)
{
    if (a->connector) {
        record_rejection(a->connector, &a->peer, MTA_STAGE_BIND, why);
        return;
    }
    LIST_FOR(struct x400_connector, c, &a->x->connectors, link) {
        const struct x400_profile *p = &c->profile;
        const bool checks_address = p->evidence & (1u << CONF_BY_ADDRESS);
        bool has_password;

        if (c->base.removed || !p1_name_equal(bind->mta_name, slice_str(p->remote_name), false))
            continue;
        has_password =
            bind->password.len && x400_password_matches(p, bind->password, x400_wall(a->x));
        if (has_password && checks_address && !x400_host_matches(p, &a->peer)) {
            record_unlisted_caller(c, &a->peer);
            return;
        }
        if (has_password || has_address(c, &a->peer)) {
            record_rejection(c, &a->peer, MTA_STAGE_BIND, why);
            return;
        }
    }
    x400_unnamed_call_refused(a->x, &a->peer, MTA_STAGE_CONNECTION, why);
}

/* A peer may retry every second for as long as we are busy. */
bool x400_may_log_busy(struct x400_connector *c)
{
    enum { LINES = 8 };

    return throttle_may_log(&c->busy_log, x400_now(c->x), LINES, THROTTLE_LOG_PERIOD_MS);
}

static bool may_have_caused_failure(const struct x400_assoc *a, const struct x400_connector *c)
{
    const struct slice name = slice_str(a->connector->profile.remote_name);
    const struct mta_flow *in = incoming_flow(c);

    if (in->failed_transfers || in->stage > MTA_STAGE_BIND)
        return false;
    if (p1_name_equal(name, slice_str(c->profile.remote_name), false))
        return true;
    return in->stage < MTA_STAGE_BIND && has_address(c, &a->peer);
}

/* Earlier failures of this client may have been attributed to other connectors, so clear those
 * too. */
void x400_bind_accepted(struct x400_assoc *a)
{
    a->connector->busy_log = (struct throttle_log){0};
    x400_first_transfer_note_bind(a);
    mta_flow_bound(a->x->mta, incoming_flow(a->connector), &a->peer);
    LIST_FOR(struct x400_connector, c, &a->x->connectors, link) {
        struct mta_flow *in = incoming_flow(c);

        if (in->flow.failures && !c->base.removed && may_have_caused_failure(a, c))
            mta_flow_clear_failures(a->x->mta, in);
    }
}
