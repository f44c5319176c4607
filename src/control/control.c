/* SPDX-License-Identifier: Apache-2.0 */
#include "control/internal.h"

#include "base/error.h"
#include "base/limits.h"
#include "control/alerts.h"
#include "control/overdue.h"
#include "control/revision.h"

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

int control_configure(struct control *c, struct directory *directory, char *text, size_t size)
{
    int error = mta_configure(c->p.mta, directory, text, size);

    if (!error)
        x400_configure(c->p.x400);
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

/* ---- connectors ------------------------------------------------------------------------------ */

/* NULL: the connector belongs to another server. */
static json_t *connector_json(struct control *c, const struct conf_object *o)
{
    return x400_connectors(c->p.x400, o->dn);
}

static void connectors(void *ctx, const char *dn, struct admin_reply *reply)
{
    struct control *c = ctx;
    json_t *body;

    if (!dn) {
        control_list_objects(c, CONF_CONNECTOR, connector_json, reply);
        return;
    }
    body = x400_connectors(c->p.x400, dn);
    if (body)
        admin_reply_json(reply, body);
    else
        admin_reply_error(reply, X4_ENOTFOUND, "%s: no such connector of this server", dn);
}

static void connector_do(void *ctx, const char *dn, enum admin_connector_action action,
                         struct admin_reply *reply)
{
    struct control *c = ctx;
    bool open = action == ADMIN_CONNECTOR_OPEN;
    int error = open ? x400_open_now(c->p.x400, dn) : x400_close_all(c->p.x400, dn);

    if (error) {
        admin_reply_error(reply, error,
                          error == X4_ENOTFOUND ? "%s: no such connector of this server"
                          : error == X4_EBUSY
                              ? "%s: its limit of associations is reached"
                              : "%s: disabled, or its schedule does not allow it now",
                          dn);
        return;
    }
    LOG_EVENT(mta_log(c->p.mta), mta_wall(c->p.mta), EVENT_CONNECTOR_STATE, EV_STR("connector", dn),
              EV_STR("action", open ? "opened" : "closed"),
              EV_STR("user", admin_reply_user(reply)));
    admin_reply_json(
        reply, json_pack("{s:s, s:s}", "connector", dn, "action", open ? "opening" : "closing"));
}

static void associations(void *ctx, struct admin_reply *reply)
{
    admin_reply_json(reply, x400_associations(((struct control *)ctx)->p.x400));
}

static void ping_done(void *ctx, json_t *result)
{
    admin_reply_json(ctx, result);
}

static void ping(void *ctx, const json_t *params, struct admin_reply *reply)
{
    struct control *c = ctx;
    const char *dn = json_string_value(json_object_get(params, "connector"));
    int error = x400_ping(c->p.x400, params, ping_done, reply);

    if (error == X4_ENOTFOUND && dn)
        admin_reply_error(reply, error, "%s: no such connector of this server", dn);
    else if (error == X4_ENOTFOUND)
        admin_reply_error(reply, error, "there is no connector whose MTA names the test could use");
    else if (error == X4_EINVAL)
        admin_reply_error(reply, error, "host must be a name or an address, and port 1 to 65535");
    else if (error)
        admin_reply_error(reply, error, "%s", x4_strerror(error));
}

/* ---- the whole ------------------------------------------------------------------------------- */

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
    list_init(&c->orders);
    c->event_timer = io->ops->timer_new(io, control_flush_events, c);
    if (!c->event_timer) {
        free(c);
        return NULL;
    }
    return c;
}

void control_free(struct control **handle)
{
    struct control *c = *handle;

    *handle = NULL;
    if (!c)
        return;
    control_end_orders(c);
    if (c->events)
        store_abandon(&c->events);
    control_alerts_free(c);
    control_overdue_free(c);
    mta_io(c->p.mta)->ops->timer_free(&c->event_timer);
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
    .connectors = connectors,
    .connector_do = connector_do,
    .associations = associations,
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
    .ping = ping,
    .metrics = control_metrics,
#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) .name = control_##name,
#include "api/routes.inc"
};
