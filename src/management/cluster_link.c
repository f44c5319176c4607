/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps this node's management in step with the other nodes of a cluster. When a poll of the shared
 * database or a notification shows a change, it updates the view of the nodes, has a new
 * configuration loaded, and has new events and acknowledgements read. It also regularly writes this
 * node's figures into its row of the database, where the others read them. */
#include "management/cluster_link.h"

#include "base/error.h"
#include "management/attention/health/verdict.h"
#include "management/attention/watch/watch.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/config/reload.h"
#include "management/events/alerts.h"
#include "management/gateways/gateways.h"
#include "management/monitor/monitor.h"
#include "management/queue/statistics.h"
#include "mta/active/active.h"
#include "mta/core/stored_events.h"
#include "store/shared.h"

struct cluster_link {
    struct task task;
    struct store_listener listener;
    struct cluster_snapshot view;
    int64_t last_event;
};

static void polled(void *ctx, const struct store_poll *poll)
{
    struct cluster_link *l = ctx;
    struct control *c = l->task.c;

    if (!poll)
        return;
    for (size_t i = 0; i < poll->node_count; i++) {
        const struct store_node *row = &poll->nodes[i];
        const struct cluster_node *ended = row->dead ? cluster_live_node(c, row->epoch) : NULL;

        if (!ended)
            continue;
        control_alerts_invalidate(c); /* The node's last notifications may be lost. */
        if (row->state.flags && !mta_node_has_stopped_in_order(row->state.flags))
            failures_add_crash(c, ended->name, ended->epoch);
    }
    cluster_view_update(c->cluster_view, poll);
    reload_follow(c->reload, poll->directory);
    control_alerts_refresh(c);
    if (c->admin && poll->last_event != l->last_event) {
        l->last_event = poll->last_event;
        admin_events_changed(c->admin);
        control_alerts_follow(c);
    }
}

static void notified(void *ctx, const struct store_notification *notification, size_t count)
{
    struct control *c = ((struct task *)ctx)->c;

    for (const struct store_notification *n = notification; n < notification + count; n++) {
        if (n->kind == STORE_NOTIFY_DIRECTORY)
            reload_follow(c->reload, n->id);
        if (n->kind == STORE_NOTIFY_NOTE && n->about == FLOW_NOTIFICATION)
            flow_watch_read(c->flow_watch);
        if (n->kind == STORE_NOTIFY_MISSED ||
            (n->kind == STORE_NOTIFY_NOTE && n->about == ALERT_NOTIFICATION)) {
            control_alerts_invalidate(c);
            control_alerts_refresh(c);
        }
    }
}

static void publish(void *ctx)
{
    struct cluster_link *l = ctx;
    json_t *node;
    char *text;

    queue_statistics_refresh(l->task.c->statistics);
    node = control_own_node(l->task.c);
    json_object_set_new(node, "digest", attention_digest(l->task.c));
    json_object_set_new(node, "occurrences", attention_occurrences(l->task.c, true));
    json_object_set_new(node, "gateways", gateways_published(l->task.c));
    /* The MTA compares the text with its row. Comparing with the previous JSON would miss changes,
     * because it shares values with the modules that update them, such as a gateway's alarms. */
    text = json_dumps(node, JSON_COMPACT);
    if (text)
        (void)mta_node_set_json(l->task.c->p.mta,
                                slice_str(text)); /* The next heartbeat retries. */
    conf_json_text_free(text);
    json_decref(node);
    task_wake_in(l, STORE_HEARTBEAT_MS);
}

void cluster_link_start(struct cluster_link *l)
{
    struct store_poll poll;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (store_poll_now(control_store(l->task.c), &arena, &poll) == X4_OK)
        cluster_view_update(l->task.c->cluster_view, &poll);
    arena_free(&arena);
    publish(l);
}

static void clear(void *ctx)
{
    struct cluster_link *l = ctx;

    arena_free(&l->view.arena);
}

struct cluster_link *cluster_link_new(struct control *c)
{
    struct cluster_link *l = task_new_with_timer(c, NULL, sizeof(*l), clear, publish);

    if (!l)
        return NULL;
    mta_set_event_node(c->p.mta, c->p.node);
    l->listener = (struct store_listener){.polled = polled, .notified = notified, .ctx = l};
    c->cluster_view = &l->view;
    store_listen(control_store(c), &l->listener);
    return l;
}
