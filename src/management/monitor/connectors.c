/* SPDX-License-Identifier: Apache-2.0 */
/* Implements the API routes for connectors: their state, their associations and host name lookups.
 * It also runs the operator commands that open, close, pause and resume a connector, collect mail
 * from its peer, and test a peer with a bind. */
#include "base/error.h"
#include "management/common/cluster_view.h"
#include "management/common/handlers.h"
#include "management/common/printing.h"
#include "management/common/task.h"
#include "management/gateways/gateways.h"
#include "management/monitor/connector_condition.h"
#include "management/monitor/monitor.h"
#include "management/queue/statistics.h"

#define PAUSE_MAX_MS (INT64_C(366) * 24 * 3600 * 1000)

/* Returns NULL if the connector belongs to another server. */
static json_t *state_of(struct control *c, const char *dn, const json_t *attention)
{
    json_t *state = connectors_show(c->p.connectors, dn);
    const struct mta_queue *q = mta_find_queue(c->p.mta, dn);

    if (!state)
        return NULL;
    json_object_set_new(state, "flows",
                        json_pack("{s:o, s:o}", "in", flow_json(&q->flows[MTA_WAY_IN].flow), "out",
                                  flow_json(&q->flows[MTA_WAY_OUT].flow)));
    gateways_explain_connector(c, state);
    if (q->count)
        json_object_set_new(state, "priorities", queue_statistics_json(&q->census));
    if (c->cluster_view) {
        const struct cluster_node *home = cluster_live_node(c, mta_queue_home(q));

        json_object_set_new(state, "home", home ? json_string(home->name) : json_null());
        json_object_set_new(state, "queued", json_integer((json_int_t)mta_queue_length(q)));
    }
    connector_add_condition(c, q, attention, state);
    return state;
}

static json_t *connector_json(struct control *c, const struct conf_object *o,
                              const json_t *attention)
{
    json_t *state = state_of(c, o->dn, attention);

    return state ? state : json_null();
}

void control_connectors(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    json_t *attention = c->attention_by_connector(c);

    (void)query;
    control_list_objects(c, CONF_CONNECTOR, connector_json, attention, reply);
    json_decref(attention);
}

static void refuse(struct admin_reply *reply, int error, const char *dn)
{
    admin_reply_error(reply, error, "%s: %s", dn,
                      error == X4_ENOTFOUND ? "no such connector on this server"
                                            : x4_strerror(error));
}

/* Logs a completed command, and replies with the connector's new state. */
static void confirm(const struct control *c, const char *dn, const char *done, json_t *answer,
                    struct admin_reply *reply)
{
    CONTROL_EVENT(c, EVENT_CONNECTOR_STATE, EV_STR("connector", dn), EV_STR("action", done),
                  EV_STR("user", admin_reply_user(reply)));
    json_object_set_new(answer, "connector", json_string(dn));
    admin_reply_json(reply, answer);
}

void control_connector(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    const char *dn = query->object->dn;
    json_t *attention = c->attention_by_connector(c), *body = state_of(c, dn, attention);

    json_decref(attention);
    if (body)
        admin_reply_json(reply, body);
    else
        refuse(reply, X4_ENOTFOUND, dn);
}

static void open_or_close(struct control *c, const char *dn, bool open, struct admin_reply *reply)
{
    const int error =
        open ? connectors_open(c->p.connectors, dn) : connectors_close(c->p.connectors, dn);

    if (error == X4_ENOTFOUND)
        refuse(reply, error, dn);
    else if (error == X4_EBUSY)
        admin_reply_error(reply, error, "%s: association limit reached", dn);
    else if (error)
        admin_reply_error(
            reply, error,
            "%s: the connector is disabled, or its schedule does not allow connecting now", dn);
    else
        confirm(c, dn, open ? "opened" : "closed",
                json_pack("{s:s}", "action", open ? "opening" : "closing"), reply);
}

void control_open_connector(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    open_or_close(ctx, query->object->dn, true, reply);
}

void control_close_connector(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    open_or_close(ctx, query->object->dn, false, reply);
}

void control_users(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;

    admin_reply_json(reply, connectors_users(c->p.connectors, admin_query_text(query, "mailbox")));
}

void control_associations(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    (void)query;
    admin_reply_json(
        reply, connectors_list(((struct control *)ctx)->p.connectors, CONNECTOR_ASSOCIATIONS));
}

static void answer(void *ctx, json_t *result)
{
    admin_reply_json(ctx, result);
}

void control_ping(void *ctx, struct directory *draft, const json_t *params,
                  struct admin_reply *reply)
{
    struct control *c = ctx;
    const char *dn = x4_json_text(params, "connector");
    int error =
        connectors_ping(c->p.connectors, &(struct connector_ping){params, draft, answer, reply});

    if ((error && draft) || (error == X4_ENOTFOUND && dn))
        refuse(reply, error, dn);
    else if (error == X4_ENOTFOUND)
        admin_reply_error(
            reply, error,
            "the test requires a connector to supply the MTA names, but none was found");
    else if (error == X4_EUNSUPP)
        admin_reply_error(reply, error,
                          "%s: this type of connector does not support connection tests", dn);
    else if (error == X4_EINVAL)
        admin_reply_error(
            reply, error,
            "host must be a host name or IP address, and port must be between 1 and 65535");
    else if (error)
        admin_reply_error(reply, error, "%s", x4_strerror(error));
}

void control_pings(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;

    (void)query;
    admin_reply_json(reply, connectors_list(c->p.connectors, CONNECTOR_PINGS));
}

void control_host_names(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;
    json_t *names = connectors_host_names(c->p.connectors, query->object->dn);

    if (names)
        admin_reply_json(reply, names);
    else
        refuse(reply, X4_ENOTFOUND, query->object->dn);
}

void control_resolve(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;
    const int error =
        connectors_resolve(c->p.connectors, admin_query_text(query, "name"), answer, reply);

    if (error == X4_EINVAL)
        admin_reply_error(reply, error, "name: must be a host name");
    else if (error == X4_EBUSY)
        admin_reply_error(reply, error, "too many host name lookups are in progress");
    else if (error)
        admin_reply_error(reply, error, "%s", x4_strerror(error));
}

void control_collect(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;
    const char *dn = query->object->dn;
    const int error = connectors_collect(c->p.connectors, dn);

    if (error == X4_EINVAL)
        admin_reply_error(reply, X4_ESTATE, "%s: collecting mail requires two-way-alternate", dn);
    else if (error == X4_ESTATE)
        admin_reply_error(
            reply, error,
            "%s: the connector is disabled, or its schedule does not allow connecting now", dn);
    else if (error)
        refuse(reply, error, dn);
    else
        confirm(c, dn, "told to collect", json_pack("{s:s}", "action", "collecting"), reply);
}

struct pausing {
    struct task task;
    char dn[];
};

static void pause_stored(void *ctx, int result)
{
    struct pausing *p = ctx;

    if (result)
        refuse(p->task.reply, result, p->dn);
    else
        confirm(p->task.c, p->dn, x4_json_text(p->task.answer, "action"),
                json_incref(p->task.answer), p->task.reply);
    task_free(p);
}

/* Replaces the connector's pauses. Takes the references of `answer` and `pauses`. */
static void store_pauses(struct control *c, const char *dn, json_t *pauses, json_t *answer,
                         struct admin_reply *reply)
{
    struct pausing *p = task_new(c, reply, sizeof(*p) + strlen(dn) + 1, NULL);
    json_t *note = json_copy(json_array_get(pauses, 0));
    int error = pauses && answer && (note || !json_array_size(pauses)) ? X4_OK : X4_ENOMEM;

    json_array_remove(pauses, 0);
    if (json_array_size(pauses) && json_object_set(note, "also", pauses))
        error = X4_ENOMEM;
    if (p) {
        p->task.answer = json_incref(answer);
        memcpy(p->dn, dn, strlen(dn) + 1);
        if (!error)
            error = connectors_pause(c->p.connectors, dn, note,
                                     (struct mta_done){.fn = pause_stored, .ctx = p});
        if (error)
            pause_stored(p, error);
    }
    json_decref(note);
    json_decref(answer);
    json_decref(pauses);
}

static bool is_window(const json_t *pause)
{
    return x4_json_int(pause, "from-ms") != 0;
}

static bool ends_later(const json_t *pause, const json_t *other)
{
    const int64_t until = x4_json_int(pause, "until-ms"), limit = x4_json_int(other, "until-ms");

    return limit && (!until || until > limit);
}

/* A new pause replaces only the operator's own pause, and a window only another window. Returns the
 * pauses that the connector has afterwards, and adds a warning for each earlier one that matters.
 */
static json_t *add_pause(struct control *c, const char *dn, json_t *pause, json_t *warnings)
{
    const bool starts_later = x4_json_int(pause, "from-ms") > mta_wall(c->p.mta);
    json_t *earlier = connectors_pauses(c->p.connectors, dn);
    json_t *all = json_pack("[O]", pause);
    json_t *longest = NULL;

    JSON_FOR(old, earlier) {
        const char *user = x4_json_text_or(old, "user", "");
        const bool is_replaced = x4_json_text_is(pause, "user", user) || !ends_later(old, pause);

        if (is_window(old) && is_window(pause)) {
            json_array_append_new(
                warnings,
                json_sprintf("The maintenance window that %s had scheduled was cancelled.", user));
        } else if (is_window(old)) {
            json_array_append(all, old);
            json_array_append_new(
                warnings,
                json_sprintf("The maintenance window that %s has scheduled still applies.", user));
        } else if ((starts_later || !is_replaced) && (!longest || ends_later(old, longest))) {
            longest = old;
        }
    }
    if (longest) {
        json_array_insert(all, starts_later ? 0 : json_array_size(all), longest);
        json_array_append_new(warnings, json_sprintf("The earlier pause by %s still applies.",
                                                     x4_json_text_or(longest, "user", "")));
    }
    json_decref(earlier);
    return all;
}

/* Validates a maintenance window. On failure, sends an error reply and returns false. */
static bool check_maintenance_window(const struct admin_query *query, struct admin_reply *reply)
{
    const int64_t from = x4_json_int(query->body, "from-ms");

    if (from > 0 && from < x4_json_int(query->body, "until-ms"))
        return true;
    admin_reply_error(reply, X4_EINVAL,
                      "a maintenance window requires a start time and a later end time");
    return false;
}

void control_pause(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const int64_t now = mta_wall(control_mta(ctx));
    json_t *from = NULL;
    json_t *until = NULL;
    json_t *pause, *all, *warnings;
    int urgent_passes = !json_object_get(query->body, "from-ms");

    if (json_unpack(query->body, "{s?o, s?o, s?b !}", "from-ms", &from, "until-ms", &until,
                    "urgent-passes", &urgent_passes)) {
        admin_reply_error(reply, X4_EINVAL,
                          "invalid pause request: expected only from-ms, until-ms and "
                          "urgent-passes (true or false)");
        return;
    }
    if (until &&
        (json_integer_value(until) <= now || json_integer_value(until) > now + PAUSE_MAX_MS)) {
        admin_reply_error(reply, X4_EINVAL,
                          "until-ms: a pause must end in the future, within a year");
        return;
    }
    if (from && !check_maintenance_window(query, reply))
        return;
    pause = json_pack("{s:I, s:O*, s:O*, s:b, s:s}", "since-ms", (json_int_t)now, "from-ms", from,
                      "until-ms", until, "urgent-passes", urgent_passes, "user",
                      admin_reply_user(reply));
    warnings = json_array();
    all = add_pause(ctx, query->object->dn, pause, warnings);
    store_pauses(ctx, query->object->dn, all,
                 json_pack("{s:s, s:o, s:O*}", "action",
                           from ? "scheduled for maintenance" : "paused", "pause", pause,
                           "warnings", json_array_size(warnings) ? warnings : NULL),
                 reply);
    json_decref(warnings);
}

/* Ends the running pauses. If there are none, it cancels the planned window. */
void control_resume_connector(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    const bool only_window = admin_query_flag(query, "only-maintenance");
    json_t *earlier = connectors_pauses(c->p.connectors, query->object->dn);
    json_t *kept = json_array();
    const char *warning = NULL;

    JSON_FOR(old, earlier) {
        const bool is_planned = x4_json_int(old, "from-ms") > mta_wall(c->p.mta);

        if (only_window ? !is_window(old) : is_planned && json_array_size(earlier) > 1)
            json_array_append(kept, old);
        else if (is_planned && !only_window)
            warning = "The previously scheduled maintenance window was cancelled.";
    }
    if (json_array_size(kept))
        warning = only_window ? "The connector is still paused."
                              : "The scheduled maintenance window still applies.";
    store_pauses(c, query->object->dn, kept,
                 json_pack("{s:s, s:o*}", "action", "resumed", "warnings",
                           warning ? json_pack("[s]", warning) : NULL),
                 reply);
    json_decref(earlier);
}
