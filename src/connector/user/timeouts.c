/* SPDX-License-Identifier: Apache-2.0 */
/* The reasons for which the node ends the association of a bound user, as one table. Silence is not
 * among them, because terminals wait for days; TCP's keepalive finds those that are dead. ROSE has
 * the timeouts for half a PDU and for the answers to our invocations. */
#include "base/units.h"
#include "connector/user/user.h"

enum {
    FROZEN_MS = 40 * SECOND_MS,    /* more than a failover of the database takes */
    NEXT_OPERATION_MS = SECOND_MS, /* a round trip, plus the time to prepare a submission */
};

#define AT_ONCE INT64_MIN
#define NEVER   INT64_MAX

static int64_t reader_until(const struct user_connection *c)
{
    const int64_t since = c->base.link.unread_since;

    return since == NEVER ? NEVER
                          : since + conf_int(mta_server(c->base.mta), "answer-timeout") * SECOND_MS;
}

/* Only the initiator can release an association, so a node that drains has to abort it. If the
 * abort crosses a submission, the user cannot know whether the message was accepted. A user who has
 * just been active may have a submission in transit, so we wait for the next operation and reject
 * it. */
static int64_t leaving_until(const struct user_connection *c)
{
    const struct rose *rose = c->base.link.rose;
    const bool has_open_work = !rose_is_idle(rose) || rose_output(rose).len > 0;
    const int64_t quiet_at = c->active_at + NEXT_OPERATION_MS;

    if (!c->leave_by)
        return NEVER;
    if (c->awaits_release || has_open_work)
        return c->leave_by;
    /* Waiting any longer would let a user who keeps retrying delay the drain. */
    if (c->has_rejected_operation)
        return AT_ONCE;
    /* An operation counts as open only once its first packet is complete. */
    if (rose_is_unfinished(rose))
        return c->leave_by;
    return quiet_at < c->leave_by ? quiet_at : c->leave_by;
}

static int64_t frozen_until(const struct user_connection *c)
{
    return c->users->node_state == MTA_NODE_FROZEN ? c->users->node_state_since + FROZEN_MS : NEVER;
}

static int64_t fenced_until(const struct user_connection *c)
{
    return c->users->node_state == MTA_NODE_FENCED ? AT_ONCE : NEVER;
}

/* Users have a receive-memory of their own. Beyond it, those go who have more than their share. */
static int64_t memory_until(const struct user_connection *c)
{
    const struct users *users = c->users;
    uint64_t limit;

    if (!c->receiving)
        return NEVER;
    limit = (uint64_t)conf_int(mta_server(c->base.mta), "receive-memory") * MIB;
    return users->receiving > limit && c->receiving > limit / users->connection_count ? AT_ONCE
                                                                                      : NEVER;
}

static const struct {
    int64_t (*until)(const struct user_connection *c);
    const char *why;
} timeouts[] = {
    {fenced_until, "this node was declared dead"},
    {frozen_until, "the database is not responding"},
    {leaving_until, "this node is draining or stopping"},
    {reader_until, "the user agent has stopped reading data"},
    {memory_until, "partially received PDUs from all users exceed the receive-memory limit"},
};

static void measure_memory(struct user_connection *c)
{
    struct users *users = c->users;

    users->receiving -= c->receiving;
    c->receiving = rose_is_unfinished(c->base.link.rose) ? rose_memory(c->base.link.rose) : 0;
    for (size_t i = 0; c->receiving && users->ports[i]; i++) {
        if (c->open_ports & 1u << i && users->ports[i]->memory)
            c->receiving += users->ports[i]->memory(c->port_states[i]);
    }
    users->receiving += c->receiving;
}

const char *user_disconnect_reason(struct user_connection *c, int64_t *ask_at)
{
    const int64_t now = connectors_now(c->base.all);

    measure_memory(c);
    for (size_t i = 0; i < sizeof(timeouts) / sizeof(timeouts[0]); i++) {
        const int64_t until = timeouts[i].until(c);

        if (until <= now)
            return timeouts[i].why;
        *ask_at = until < *ask_at ? until : *ask_at;
    }
    return NULL;
}
