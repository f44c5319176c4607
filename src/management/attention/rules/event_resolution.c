/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether the condition reported by a group of events has ended. This always requires
 * evidence, such as a later successful connection. Events about a single message, such as a bounce,
 * are never resolved. */
#include "management/attention/rules/rules.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/gateways/gateways.h"
#include "mta/core/node.h"
#include "store/database.h"

#include <stdio.h>

bool client_of_events(const struct control_alert *a, struct io_addr *client)
{
    const char *port = a->peer ? strrchr(a->peer, ':') : NULL;
    char address[IO_ADDR_TEXT];

    if (!port)
        return false;
    snprintf(address, sizeof(address), "%.*s", (int)(port - a->peer), a->peer);
    return io_addr_parse(address, 0, client) == X4_OK;
}

bool has_succeeded_since(const struct mta_flow *flow, const struct control_alert *a)
{
    return !flow->flow.failures && flow->flow.succeeded_ms > a->last_ms;
}

/* Any client can claim a name, so a rejection is resolved only by a successful connection from the
 * same address. */
static bool has_client_succeeded(const struct mta_flow *in, const struct control_alert *a)
{
    struct io_addr client;

    return in && has_succeeded_since(in, a) && client_of_events(a, &client) &&
           mta_flow_is_known_client(in, &client);
}

static bool has_user_logged_in(const struct subject *s, const struct control_alert *a)
{
    struct mta *mta = s->c->p.mta;
    const struct conf_object *mailbox =
        a->mailbox ? directory_find(mta_directory(mta), a->mailbox) : NULL;

    return mailbox && has_client_succeeded(mta_flow_of(mta, mailbox->dn, MTA_WAY_IN), a);
}

/* Requires a success after the last event. The absence of a failure is not enough, because the
 * connector may not have tried to connect since startup. */
static bool can_send_again(const struct mta_queue *queue, const struct control_alert *a)
{
    struct connector_figures connector;

    if (!mta_is_home(queue) || !connector_figures(queue, &connector))
        return false;
    return !connector.failure && queue->flows[MTA_WAY_OUT].flow.succeeded_ms >= a->last_ms;
}

static bool has_connector_recovered(const struct subject *s, const struct control_alert *a)
{
    const struct mta_queue *queue = a->connector ? mta_find_queue(s->c->p.mta, a->connector) : NULL;
    const struct mta_flow *in, *out;

    if (!queue)
        return false;
    in = &queue->flows[MTA_WAY_IN];
    out = &queue->flows[MTA_WAY_OUT];
    if (is_failed_connection(a))
        return can_send_again(queue, a);
    if (control_alert_refusal(a))
        return has_client_succeeded(in, a);
    switch (a->entry->number) {
    case EVENT_QUEUE_BACKLOG: return mta_is_home(queue) && !queue->backlog;
    case EVENT_IN_DOUBT_OVERTAKEN:
    case EVENT_TRANSFER_FAILED:
    case EVENT_TRANSFER_TIMEOUT: return has_succeeded_since(out, a);
    case EVENT_GATEWAY_DEFERRED:
        return mta_is_home(queue) && !queue->count && has_succeeded_since(out, a);
    case EVENT_TRANSFER_REFUSED:
    case EVENT_RECEIVE_TIMEOUT:
    case EVENT_RECEIVE_RATE: return has_succeeded_since(in, a);
    case EVENT_ASSOCIATION_ABORTED:
    case EVENT_CONNECTION_LOST:
    case EVENT_TURN_WITHHELD:
    case EVENT_UNREAD:
        if (in->flow.failures || out->flow.failures)
            return false;
        return has_succeeded_since(in, a) || has_succeeded_since(out, a);
    default: return false;
    }
}

/* Any node may have logged an event about the database, so all running nodes must be working. */
static bool is_database_working(const struct control *c)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        const struct cluster_node *n = &view->nodes[i];

        if (!n->dead && cluster_node_is_silent(c, n))
            return false;
    }
    return mta_node_state(c->p.mta) < MTA_NODE_FROZEN && !store_has_problem(control_store(c));
}

static bool has_ended(const struct control *c, enum database_condition condition)
{
    return is_database_working(c) && !store_has_condition(control_store(c), condition, NULL, 0);
}

static bool are_standbys_back(const struct control *c)
{
    return has_ended(c, DATABASE_STANDBY_GONE) && has_ended(c, DATABASE_STANDBY_STRANDED);
}

bool events_are_resolved(const struct subject *s, const struct control_alert *a)
{
    /* In a cluster, another node may have logged the event about its own disk or files. */
    const bool is_single_node = !s->c->cluster_view;

    switch (a->entry->number) {
    case EVENT_DATABASE_UNREACHABLE:
    case EVENT_DATABASE_WRONG_SERVER:
    case EVENT_DATABASE_POOLED:
    case EVENT_DATABASE_LOCKED:
    case EVENT_DATABASE_UNFIT:
    case EVENT_NODE_FROZEN: return is_database_working(s->c);
    case EVENT_DATABASE_AWAITS_STANDBY: return are_standbys_back(s->c);
    case EVENT_DATABASE_SLOW: return has_ended(s->c, DATABASE_SLOW);
    case EVENT_DATABASE_UNSAFE: return has_ended(s->c, DATABASE_UNSAFE) && are_standbys_back(s->c);
    case EVENT_DATABASE_OLD_SNAPSHOT: return has_ended(s->c, DATABASE_OLD_SNAPSHOT);
    case EVENT_DATABASE_UNKEPT: return has_ended(s->c, DATABASE_UNKEPT);
    case EVENT_STORE_FULL: return is_database_working(s->c) && !s->has_faults;
    case EVENT_DISK_FULL:
    case EVENT_PATH_DISPLACED:
    case EVENT_STACK_LISTEN_FAILED: return is_single_node && !s->has_faults;
    case EVENT_TLS_FILE_UNUSABLE: return is_single_node && !s->has_unusable_file;
    case EVENT_GATEWAY_STATE_FAILED:
    case EVENT_AFTN_CHANNEL_DOWN:
    case EVENT_SWIM_DEFERRED:
    case EVENT_AFTN_NO_CHECK:
    case EVENT_AFTN_MTA_AWAY: return a->connector && !gateways_stop_mail(s->c, a->connector);
    case EVENT_SWIM_LINK_DOWN: /* This event also reports a failure of the primary broker. */
        return a->connector && !gateways_stop_mail(s->c, a->connector) &&
               !swim_standby(gateway_of_connector(s, a->connector));
    case EVENT_USER_REFUSED: return has_user_logged_in(s, a);
    default: return has_connector_recovered(s, a);
    }
}
