/* SPDX-License-Identifier: Apache-2.0 */
/* Makes and frees the state of all rooms, and fills the table through which the API's server calls
 * them. */
#include "management/control.h"

#include "base/error.h"
#include "management/attention/notify/notify.h"
#include "management/attention/watch/backups.h"
#include "management/attention/watch/watch.h"
#include "management/cluster_link.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/config/config.h"
#include "management/config/reload.h"
#include "management/config/revision.h"
#include "management/events/alerts.h"
#include "management/events/events.h"
#include "management/gateways/gateways.h"
#include "management/mailbox/dead_letters.h"
#include "management/mailbox/mailbox.h"
#include "management/mailbox/restore.h"
#include "management/monitor/series.h"
#include "management/queue/queue.h"
#include "management/queue/statistics.h"
#include "management/routing/routing.h"
#include "management/storage/disk_usage.h"
#include "management/storage/renamed_mailboxes.h"
#include "management/submission/submission.h"
#include "management/traces/traces.h"
#include "management/tracking/overdue_reports.h"
#include "store/shared.h"

#include <stdlib.h>

static struct directory *directory(void *ctx)
{
    return mta_directory(((struct control *)ctx)->p.mta);
}

static bool join(struct control *c)
{
    c->reload = reload_new(c);
    c->link = c->reload ? cluster_link_new(c) : NULL;
    return c->link != NULL;
}

struct control *control_new(const struct control_params *params)
{
    struct control *c = calloc(1, sizeof(*c));
    struct revision_head head;

    if (!c || revision_read_head(mta_store(params->mta), &head)) {
        free(c);
        return NULL;
    }
    c->revision_part = head.part;
    c->p = *params;
    c->attention_by_connector = attention_by_connector;
    list_init(&c->submissions);
    list_init(&c->jobs);
    list_init(&c->delivery_streams);
    list_init(&c->restorations);
    c->recorder = event_recorder_new(c);
    c->statistics = queue_statistics_new(c);
    c->disk_usage = disk_usage_new(c);
    c->dead_letters = dead_letters_new(c);
    c->late_deliveries = late_deliveries_new(c);
    if (!c->recorder || !c->late_deliveries || !c->statistics || !c->disk_usage ||
        !c->dead_letters || (mta_node_ops(params->mta)->shares_queues && !join(c)))
        control_free(&c);
    return c;
}

int control_watch(struct control *c)
{
    int error;

    if (c->p.crashed_node) {
        CONTROL_EVENT(c, EVENT_UNCLEAN_STOP, EV_STR("name", c->p.crashed_node));
        failures_add_crash(c, c->p.crashed_node, c->p.started_ms);
    }
    c->gateways = gateways_new(c);
    c->attention = attention_new(c);
    c->series = series_new(c);
    c->flow_watch = flow_watch_new(c);
    c->silence_watch = silence_watch_new(c);
    c->route_watch = route_watch_new(c);
    c->bounce_watch = bounce_watch_new(c);
    c->quota_watch = quota_watch_new(c);
    c->uncollected = uncollected_new(c);
    c->reports = overdue_watch_new(c);
    c->source_watch = source_watch_new(c);
    c->token_watch = token_watch_new(c);
    c->backup_watch = backup_watch_new(c);
    c->edition_watch = edition_watch_new(c);
    c->traces = traces_new(c);
    if (!c->gateways || !c->attention || !c->series || !c->flow_watch || !c->uncollected ||
        !c->reports || !c->backup_watch || !c->silence_watch || !c->source_watch ||
        !c->token_watch || !c->route_watch || !c->bounce_watch || !c->quota_watch ||
        !c->edition_watch || !c->traces)
        return X4_ENOMEM;
    queue_statistics_refresh(c->statistics);
    disk_usage_keep_fresh(c->disk_usage);
    dead_letters_recount(c->dead_letters);
    late_deliveries_follow(c->late_deliveries);
    if (c->link)
        cluster_link_start(c->link);
    error = connectors_load_pauses(c->p.connectors);
    /* The first count must find the alarm about a restore. */
    if (!error && c->lost_span && !c->cluster_view) {
        control_flush_events(c);
        store_flush(control_store(c));
    }
    control_alerts_follow(c);
    return error;
}

void control_save_figures(struct control *c)
{
    if (c->series)
        series_flush(c->series);
    silence_watch_save(c->silence_watch);
    route_watch_save(c->route_watch);
    flow_watch_save(c->flow_watch, true);
}

void control_free(struct control **handle)
{
    struct control *c = *handle;

    *handle = NULL;
    if (!c)
        return;
    control_end_jobs(c);
    if (c->cluster_view)
        control_end_change(c);
    notify_stop(c);
    json_decref(c->path_faults);
    failures_free(&c->failures);
    json_decref(c->misplaced_addresses);
    json_decref(c->unsaved_cursors);
    task_free(c->recorder);
    task_free(c->alerts);
    task_free(c->reports);
    task_free(c->attention);
    task_free(c->gateways);
    task_free(c->series);
    task_free(c->silence_watch);
    task_free(c->bounce_watch);
    task_free(c->route_watch);
    task_free(c->flow_watch);
    task_free(c->uncollected);
    task_free(c->quota_watch);
    task_free(c->backup_watch);
    task_free(c->source_watch);
    task_free(c->token_watch);
    c->token_watch = NULL; /* Requests that are still finishing must not wake it. */
    task_free(c->edition_watch);
    task_free(c->traces);
    c->sources = NULL;
    task_free(c->link);
    task_free(c->reload);
    task_free(c->statistics);
    task_free(c->disk_usage);
    task_free(c->dead_letters);
    task_free(c->late_deliveries);
    task_free(c->queue_cache);
    free(c);
}

void control_set_admin(struct control *c, struct admin *admin)
{
    c->admin = admin;
    if (admin)
        return;
    notify_stop(c);
    control_end_submissions(c);
    control_end_delivery_streams(c);
    gateways_end_requests(c);
    control_end_jobs(c);
    control_end_change(c);
    control_flush_events(c);
}

const struct admin_backend control_backend = {
    .directory = directory,
    .prepare = control_prepare,
    .change = control_change,
    .difference = control_difference,
    .submit_begin = control_submit_begin,
    .submit_data = control_submit_data,
    .submit_end = control_submit_end,
    .submit_abandon = task_free,
    .restore = {control_restore_begin, control_restore_data, control_restore_end, task_free},
    .probe = control_probe,
    .next_events = control_next_events,
    .ping = control_ping,
    .metrics = attention_metrics,
    .due_request = control_due_rotation,
#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) .name = control_##name,
#include "api/spec/routes.inc"
};
