/* SPDX-License-Identifier: Apache-2.0 */
#include "management/common/handlers.h"

#include "base/error.h"
#include "base/limits.h"
#include "management/attention/attention.h"
#include "management/common/cluster_view.h"
#include "management/config/reload.h"
#include "management/config/revision.h"
#include "management/events/alerts.h"
#include "management/mailbox/dead_letters.h"
#include "management/monitor/series.h"
#include "management/queue/item_texts.h"
#include "management/queue/statistics.h"
#include "management/storage/disk_usage.h"
#include "management/tracking/overdue_reports.h"
#include "store/shared.h"

#include <stdio.h>
#include <stdlib.h>

struct mta *control_mta(const struct control *c)
{
    return c->p.mta;
}

struct store *control_store(const struct control *c)
{
    return mta_store(c->p.mta);
}

/* ---- waiting for the disk -------------------------------------------------------------------- */

struct control_wait {
    struct admin_reply *reply;
    json_t *body;
};

struct control_wait *control_wait_new(struct admin_reply *reply, json_t *body)
{
    struct control_wait *w = calloc(1, sizeof(*w));

    if (!w) {
        json_decref(body);
        return NULL;
    }
    w->reply = reply;
    w->body = body;
    return w;
}

void control_wait_done(void *ctx, int result)
{
    struct control_wait *w = ctx;

    if (result) {
        admin_reply_error(w->reply, result, "%s", x4_strerror(result));
        json_decref(w->body);
    } else {
        admin_reply_json(w->reply, w->body);
    }
    free(w);
}

void control_wait_cancel(struct control_wait *w)
{
    json_decref(w->body);
    free(w);
}

/* ---- configuration --------------------------------------------------------------------------- */

void control_follow_directory(struct control *c)
{
    x400_configure(c->p.x400);
    if (!c->series) /* nothing is watched yet */
        return;
    series_follow_names(c->series);
    dead_letters_recount(c->dead_letters);
}

int control_configure(struct control *c, struct directory *directory, char *text, size_t size)
{
    int error = mta_configure(c->p.mta, directory, text, size);

    if (!error)
        control_follow_directory(c);
    if (!error && c->reload)
        reload_start(c->reload);
    return error;
}

static struct directory *directory(void *ctx)
{
    return mta_directory(((struct control *)ctx)->p.mta);
}

/* As directory_load() takes it. */
static char *entry_text(const struct conf_object *o)
{
    json_t *json = json_object();
    char *text = NULL;

    if (json_object_update(json, (json_t *)(uintptr_t)o->json) == 0 &&
        (o->revision == 1 || json_object_set_new(json, "revision", json_integer(o->revision)) == 0))
        text = json_dumps(json, JSON_COMPACT);
    json_decref(json);
    return text;
}

int control_put_entry(struct store_txn *txn, const struct conf_object *o)
{
    char *text = entry_text(o);
    const struct store_entry entry = {
        .dn = slice_str(o->dn),
        .class_name = slice_str(o->class_->name),
        .json = slice_str(text),
    };

    if (!text)
        return X4_ENOMEM;
    store_put_entry(txn, &entry);
    conf_json_text_free(text);
    return X4_OK;
}

int control_put_entries(struct store_txn *txn, const struct directory *d)
{
    int error = X4_OK;

    for (int id = 0; id < CONF_CLASS_COUNT; id++) {
        for (const struct conf_object *o = directory_next(d, (enum conf_class_id)id, NULL);
             o && !error; o = directory_next(d, (enum conf_class_id)id, o))
            error = control_put_entry(txn, o);
    }
    return error;
}

/* ---- the whole ------------------------------------------------------------------------------- */

static bool join(struct control *c)
{
    c->reload = reload_new(c);
    c->cluster_view = c->reload ? cluster_view_new(c) : NULL;
    return c->cluster_view != NULL;
}

struct control *control_new(const struct control_params *params)
{
    struct control *c = calloc(1, sizeof(*c));
    struct io *io = mta_io(params->mta);
    struct revision_head head;

    if (!c || revision_read_head(mta_store(params->mta), &head)) {
        free(c);
        return NULL;
    }
    c->revision_part = head.part;
    c->p = *params;
    list_init(&c->submissions);
    list_init(&c->keyed);
    list_init(&c->orders);
    c->event_timer = io->ops->timer_new(io, control_flush_events, c);
    if (!c->event_timer) {
        free(c);
        return NULL;
    }
    c->census = census_new(params->mta);
    c->usage = usage_new(params->mta);
    c->dead_letters = dead_letters_new(params->mta);
    if (!c->census || !c->usage || !c->dead_letters ||
        (store_is_shared(control_store(c)) && !join(c)))
        control_free(&c);
    return c;
}

int control_watch(struct control *c)
{
    c->attention = attention_new(c);
    c->series = series_new(c);
    census_refresh(c->census);
    usage_keep_fresh(c->usage);
    dead_letters_recount(c->dead_letters);
    if (c->cluster_view)
        cluster_view_publish(c->cluster_view);
    return c->attention && c->series ? x400_load_pauses(c->p.x400) : X4_ENOMEM;
}

void control_save_series(struct control *c)
{
    if (c->series)
        series_flush(c->series);
}

void control_free(struct control **handle)
{
    struct control *c = *handle;

    *handle = NULL;
    if (!c)
        return;
    control_end_orders(c);
    if (c->cluster_view)
        control_end_change(c);
    if (c->events)
        store_abandon(&c->events);
    control_alerts_free(c);
    control_overdue_free(c);
    mta_io(c->p.mta)->ops->timer_free(&c->event_timer);
    attention_free(&c->attention);
    series_free(&c->series);
    cluster_view_free(&c->cluster_view);
    reload_free(&c->reload);
    census_free(&c->census);
    usage_free(&c->usage);
    dead_letters_free(&c->dead_letters);
    queue_cache_forget(c);
    free(c);
}

void control_set_admin(struct control *c, struct admin *admin)
{
    c->admin = admin;
    if (admin)
        return;
    control_end_submissions(c);
    control_end_orders(c);
    control_end_change(c);
    control_flush_events(c);
}

const struct admin_backend control_backend = {
    .status = control_status,
    .directory = directory,
    .prepare = control_prepare,
    .change = control_change,
    .difference = control_difference,
    .connectors = control_connectors,
    .connector_do = control_connector_do,
    .associations = control_associations,
    .queue = control_queue,
    .queue_show = control_queue_show,
    .queue_do = control_queue_do,
    .route = control_route,
    .submit_begin = control_submit_begin,
    .submit_data = control_submit_data,
    .submit_end = control_submit_end,
    .submit_abandon = control_submit_abandon,
    .probe = control_probe,
    .mailboxes = control_mailboxes,
    .mailbox_entries = control_mailbox_entries,
    .mailbox_entry = control_mailbox_entry,
    .mailbox_content = control_mailbox_content,
    .backup = control_backup,
    .mailbox_delete = control_mailbox_delete,
    .mailbox_mark = control_mailbox_mark,
    .track = control_track,
    .track_search = control_track_search,
    .events = control_events,
    .next_events = control_next_events,
    .ping = control_ping,
    .ping_draft = control_ping_draft,
    .metrics = control_metrics,
#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) .name = control_##name,
#include "api/spec/routes.inc"
};
