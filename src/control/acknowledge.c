/* SPDX-License-Identifier: Apache-2.0 */
/* Operators acknowledge events, or take them. A request names events that were shown; each stands
 * for the similar ones before it, never for those that have come since. */
#include "base/error.h"
#include "control/alerts.h"
#include "control/event_row.h"
#include "control/internal.h"
#include "store/shared.h"

#include <stdio.h>
#include <stdlib.h>

enum { EVENTS_MOST = 100, COMMENT_MOST = 1000, QUIET_MOST_S = 7 * 24 * 3600 };
/* Notes outlive their events, in case event-retention is raised. */
enum { SPARE_DAYS = 365, DAY_MS = 24 * 3600 * 1000 };

enum act { ACKNOWLEDGE, TAKE, GIVE_BACK };

struct act_order {
    struct control *c;
    struct admin_reply *reply;
    enum act act;
    json_t *note;       /* {user, time-ms, comment} */
    json_t *rows;       /* the newest event that was named, by group */
    json_int_t quiet_s; /* negative: as it is */
};

static json_int_t number_in(const json_t *object, const char *name)
{
    return json_integer_value(json_object_get(object, name));
}

static void free_order(struct act_order *o)
{
    json_decref(o->note);
    json_decref(o->rows);
    free(o);
}

/* ---- the request: false after an error reply ------------------------------------------------- */

static bool refuse(const struct act_order *o, const char *why)
{
    admin_reply_error(o->reply, X4_EINVAL, "%s", why);
    return false;
}

static bool read_event(struct act_order *o, const json_t *element)
{
    const json_int_t seq = json_integer_value(element);
    char group[EVENT_GROUP_MAX];
    json_t *row = NULL;
    const int error = event_row_read(control_store(o->c), seq, mta_wall(o->c->p.mta), group, &row);
    const char *severity = json_string_value(json_object_get(row, "severity"));
    const bool grave = severity && event_severity_parse(severity) >= SEVERITY_WARNING;

    if (!json_is_integer(element))
        refuse(o, "events: must be integers, the seq of each");
    else if (error)
        admin_reply_error(o->reply, error, "the store cannot be read");
    else if (!row)
        admin_reply_error(o->reply, X4_ENOTFOUND, "the store has no event #%lld", seq);
    else if (!grave)
        admin_reply_error(o->reply, X4_ESTATE, "event #%lld is neither a warning nor an error",
                          seq);
    else if (seq > number_in(json_object_get(o->rows, group), "seq"))
        json_object_set_nocheck(o->rows, group, row);
    json_decref(row);
    return grave;
}

/* quiet-s of an acknowledgement, or take. */
static bool read_option(struct act_order *o, const json_t *value)
{
    if (o->act != ACKNOWLEDGE) {
        o->act = json_is_true(value) ? TAKE : GIVE_BACK;
        return json_is_boolean(value) || refuse(o, "take: must be true or false");
    }
    o->quiet_s = json_is_integer(value) ? json_integer_value(value) : -1;
    return (o->quiet_s >= 0 && o->quiet_s <= QUIET_MOST_S) ||
           refuse(o, "quiet-s: must be 0 to 604800, a week");
}

static bool read_body(struct act_order *o, json_t *body)
{
    json_t *events, *option = NULL;
    const char *comment = "";
    json_error_t why;

    if (json_unpack_ex(body, &why, JSON_STRICT, "{s:o, s?s, s?o}", "events", &events, "comment",
                       &comment, o->act == ACKNOWLEDGE ? "quiet-s" : "take", &option))
        return refuse(o, why.text);
    if (json_array_size(events) == 0 || json_array_size(events) > EVENTS_MOST)
        return refuse(o, "events: must be a list of 1 to 100");
    if (strlen(comment) > COMMENT_MOST)
        return refuse(o, "comment: longer than 1000 octets");
    for (size_t i = 0; i < json_array_size(events); i++) {
        if (!read_event(o, json_array_get(events, i)))
            return false;
    }
    o->note = json_pack("{s:s, s:I, s:s*}", "user", admin_reply_user(o->reply), "time-ms",
                        (json_int_t)mta_wall(o->c->p.mta), "comment", *comment ? comment : NULL);
    return !option || read_option(o, option);
}

/* ---- its effect ------------------------------------------------------------------------------ */

static int put_note(const struct act_order *o, struct store_txn *txn, const char *group,
                    enum event_note kind)
{
    const int64_t now = number_in(o->note, "time-ms");
    const int64_t days = conf_int(mta_server(o->c->p.mta), "event-retention") + SPARE_DAYS;
    const struct event_group_change change = {group, kind, json_copy(o->note), now + days * DAY_MS};

    if (kind == EVENT_NOTE_ACKNOWLEDGED)
        json_object_set(change.note, "up-to",
                        json_object_get(json_object_get(o->rows, group), "seq"));
    if (kind == EVENT_NOTE_QUIET)
        json_object_set_new(change.note, "quiet-until-ms", json_integer(now + o->quiet_s * 1000));
    return event_group_put(txn, &change);
}

static int put_notes(const struct act_order *o, struct store_txn *txn, const char *group,
                     const json_t *row)
{
    /* Who acknowledged an event first stays on record. */
    const bool first = o->act == ACKNOWLEDGE && !json_object_get(row, "acknowledged");
    int error = X4_OK;

    if (o->act == TAKE)
        return put_note(o, txn, group, EVENT_NOTE_TAKEN);
    if (first || o->act == GIVE_BACK)
        event_group_give_back(txn, group);
    if (first)
        error = put_note(o, txn, group, EVENT_NOTE_ACKNOWLEDGED);
    if (!error && (o->quiet_s > 0 || (o->quiet_s == 0 && json_object_get(row, "quiet-until-ms"))))
        error = put_note(o, txn, group, EVENT_NOTE_QUIET);
    return error;
}

static void audit(const struct act_order *o, const json_t *row)
{
    struct mta *mta = o->c->p.mta;
    const char *connector = event_row_field(row, "connector");
    const char *comment = json_string_value(json_object_get(o->note, "comment"));
    const char *user = admin_reply_user(o->reply);
    char events[EVENT_VALUE_MAX];

    snprintf(events, sizeof(events), "%lld%s%s up to #%lld", number_in(row, "number"),
             connector ? " of " : "", connector ? connector : "", number_in(row, "seq"));
    if (o->act != ACKNOWLEDGE)
        LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_ALERT_TAKEN, EV_STR("events", events),
                  EV_STR("action", o->act == TAKE ? "taken" : "given back"), EV_STR("user", user),
                  EV_STR("comment", comment));
    else if (o->quiet_s >= 0)
        LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_ALERT_SILENCED, EV_STR("events", events),
                  EV_INT("seconds", o->quiet_s), EV_STR("user", user), EV_STR("comment", comment));
    else
        LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_ACKNOWLEDGED, EV_STR("events", events),
                  EV_STR("user", user), EV_STR("comment", comment));
}

static void stored(void *ctx, int result)
{
    struct act_order *o = ctx;
    const char *group;
    json_t *row;

    if (result) {
        admin_reply_error(o->reply, result, "%s", x4_strerror(result));
    } else {
        json_object_foreach(o->rows, group, row)
        {
            control_alert_changed(o->c, group);
            audit(o, row);
        }
        admin_reply_json(o->reply, json_pack("{s:i}", "groups", (int)json_object_size(o->rows)));
    }
    free_order(o);
}

static void commit(struct act_order *o)
{
    struct store_txn *txn = json_object_size(o->rows) ? store_begin(control_store(o->c)) : NULL;
    const char *group;
    json_t *row;

    json_object_foreach(o->rows, group, row)
    {
        if (txn && put_notes(o, txn, group, row))
            store_abandon(&txn);
    }
    if (!txn) {
        stored(o, X4_ENOMEM);
        return;
    }
    store_tell(txn, STORE_NEWS_NOTE, 0, ALERT_NEWS);
    store_commit(&txn, stored, o);
}

static void begin(struct control *c, enum act act, json_t *body, struct admin_reply *reply)
{
    struct act_order *o = malloc(sizeof(*o));

    if (!o) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *o = (struct act_order){
        .c = c, .reply = reply, .act = act, .rows = json_object(), .quiet_s = -1};
    if (read_body(o, body))
        commit(o);
    else
        free_order(o);
}

void control_events_ack(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    begin(ctx, ACKNOWLEDGE, query->body, reply);
}

void control_events_take(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    begin(ctx, TAKE, query->body, reply);
}
