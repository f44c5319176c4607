/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a queued item for the API, as a row of the queue's list or alone with its envelope:
 * what it is, where it is going, what it waits for, and when it will expire. The columns are listed
 * in api/spec/columns.h, and this file has the functions that give their values. */
#include "api/spec/rights.h"
#include "base/error.h"
#include "management/common/handlers.h"
#include "management/gateways/gateways.h"
#include "management/object/lookup.h"
#include "management/queue/queue.h"
#include "mta/queue/sequence.h"
#include "mta/spool/damage.h"
#include "mta/spool/item_record.h"
#include "mta/spool/row_fetch.h"

#include <stdio.h>

enum { RECIPIENTS_SHOWN = 3 };

/* ---- what it waits for ----------------------------------------------------------------------- */

struct waiting {
    char text[CONTROL_TEXT];
    const char *why; /* details, or "" */
    int64_t until;   /* wall clock, 0: not known */
    /* If the connector could not be opened, this is the time of the next attempt that counts
     * against max-open-retries. Otherwise it is 0. */
    int64_t next_open;
    struct connector_figures figures; /* of that connector */
};

/* Why the connector has not sent the item yet. */
static void wait_for_connector(const struct mta_item *item, const json_t *connector,
                               struct waiting *w)
{
    const bool passes = item->rank == MTA_RANK_URGENT &&
                        x4_json_flag(json_object_get(connector, "pause"), "urgent-passes");
    const char *state = x4_json_text(connector, "state");
    const char *schedule = x4_json_text(connector, "schedule");
    const char *name = conf_dn_leaf(item->queue->dn);
    const bool is_retrying = x4_json_text_is(connector, "state", "retrying");
    const struct mta_item *first = mta_sequence_first(item);
    const char *what = "will send it in queue order";

    w->until = x4_json_int(connector, "next-open-ms");
    if (!connector)
        what = "is not a connector on this server";
    else if (strcmp(state, "disabled") == 0)
        what = "is disabled";
    else if (strcmp(state, "paused") == 0 && !passes)
        what = "is paused";
    else if (is_retrying)
        what = "is waiting to retry after a failed transfer";
    else if (strcmp(state, "scheduled") == 0)
        what = "is outside its scheduled hours";
    else if (strcmp(state, "idle") == 0 && strcmp(schedule, "remote-initiated") == 0)
        what = "is waiting for the peer to connect";
    else if (strcmp(state, "idle") == 0 && strcmp(schedule, "never") == 0)
        what = "connects only on operator request";
    if (is_retrying)
        w->why = x4_json_text(connector, "last-error");
    if (is_retrying && json_object_get(connector, "failure"))
        snprintf(w->text, sizeof(w->text), "cannot connect to %s", partner_name(name));
    else if (item->is_behind && (first->failures || first->queue != item->queue))
        snprintf(w->text, sizeof(w->text), "waits for item %lld, which must be sent first",
                 (long long)first->id);
    else
        snprintf(w->text, sizeof(w->text), "%s %s", name, what);
}

static void explain_wait(const struct mta_item *item, const json_t *connector, struct waiting *w)
{
    const char *state = x4_json_text(connector, "state");

    *w = (struct waiting){.why = ""};
    if (state && strcmp(state, "retrying") == 0 && connector_figures(item->queue, &w->figures) &&
        w->figures.failure) {
        w->next_open = x4_json_int(connector, "next-open-ms");
        if (w->next_open && w->next_open < w->figures.opens_count_from_ms)
            w->next_open = w->figures.opens_count_from_ms;
    }
    switch ((enum mta_place)item->place) {
    case MTA_PLACE_TAKEN: snprintf(w->text, sizeof(w->text), "is being sent"); break;
    case MTA_PLACE_HELD: snprintf(w->text, sizeof(w->text), "release"); break;
    case MTA_PLACE_WAITING:
        snprintf(w->text, sizeof(w->text), "%s",
                 *item->queue->dn == '/' ? "a transfer failed" : "deferred delivery time");
        w->until = item->next_ms;
        break;
    default: wait_for_connector(item, connector, w); break;
    }
}

/* ---- columns --------------------------------------------------------------------------------- */

/* An item, and the data for its columns. */
struct shown {
    struct control *c;
    const struct mta_item *item;
    const struct store_item *row;
    const json_t *envelope; /* control_object_describe(); NULL: it cannot be read */
    bool listed;            /* false: shown alone, with its envelope */
    struct waiting waits;
    json_t *words; /* why a gateway has put it off, or NULL */
};

/* When the item will be returned to its originator if nothing changes: at the end of its lifetime,
 * or after as many failed attempts as the connector allows. 0: never, as in quarantine. */
static int64_t end_of(const struct shown *q)
{
    const struct mta_item *item = q->item;
    const struct connector_figures *f = &q->waits.figures;
    int64_t left, end;

    if (item->expires_ms == INT64_MAX)
        return 0;
    if (!q->waits.next_open || item->kind == STORE_REPORT ||
        f->max_open_retries == MTA_OPENS_UNLIMITED)
        return item->expires_ms;
    left = f->max_open_retries - mta_item_attempts(item);
    end = q->waits.next_open + (left > 0 ? left : 0) * f->open_interval_ms;
    return end < item->expires_ms ? end : item->expires_ms;
}

static json_t *reason_of(const struct shown *q)
{
    if (q->words)
        return json_incref(q->words);
    return q->row->reason.len ? control_text(q->row->reason) : json_string(q->waits.why);
}

static json_t *envelope_member(const struct shown *q, const char *name)
{
    return json_incref(json_object_get(q->envelope, name));
}

/* Reports are sent like urgent messages. APDUs in quarantine have no known priority. */
static json_t *priority_of(const struct shown *q)
{
    json_t *priority = envelope_member(q, "priority");

    if (priority)
        return priority;
    if (!q->envelope && q->item->rank != MTA_RANK_URGENT) /* The item still has its rank. */
        return json_string(
            mta_priority_name(q->item->rank == MTA_RANK_NORMAL ? MTS_NORMAL : MTS_NON_URGENT));
    return json_string(
        mta_priority_name(q->item->kind == STORE_QUARANTINE ? MTS_NORMAL : MTS_URGENT));
}

/* The address of the item's n-th recipient, or a report's destination; borrowed. NULL: no more. */
static json_t *recipient_at(const json_t *envelope, const struct store_item *row, size_t n)
{
    const json_t *all = json_object_get(envelope, "recipients");
    const size_t index = mta_recipients_at(row->recipients, n);

    if (n == 0 && mta_damage_in_recipients(row->recipients))
        return NULL;
    if (!all)
        return n == 0 ? json_object_get(envelope, "destination") : NULL;
    /* An item in quarantine lists no recipients, so the first one of its envelope is shown. */
    return json_object_get(json_array_get(all, n == 0 && index == SIZE_MAX ? 0 : index), "address");
}

static json_t *first_recipients(const struct shown *q)
{
    json_t *list = json_array(), *address;

    for (size_t n = 0; n < RECIPIENTS_SHOWN && (address = recipient_at(q->envelope, q->row, n));
         n++)
        json_array_append(list, address);
    return list;
}

/* If the item is shown alone, members of its envelope take precedence, and unknown values are left
 * out. */
static void put(const struct shown *q, json_t *out, const char *name, json_t *value)
{
    if (json_object_get(out, name))
        json_decref(value);
    else if (value || q->listed)
        json_object_set_new(out, name, value ? value : json_string(""));
}

static void put_columns(struct shown *q, json_t *out)
{
    json_t *connector = connectors_show(q->c->p.connectors, q->item->queue->dn);

    gateways_explain_connector(q->c, connector);
    explain_wait(q->item, connector, &q->waits);
    if (q->row->reason.len)
        q->words = gateways_explain_item(q->c, q->item, x4_json_text(q->envelope, "mts-id"));
    if (q->words && q->item->place == MTA_PLACE_WAITING)
        snprintf(q->waits.text, sizeof(q->waits.text), "%s", json_string_value(q->words));
    if (mta_is_inquiry(control_mta(q->c)) && q->item->place != MTA_PLACE_HELD)
        q->waits = (struct waiting){.text = "a restart without --inquiry", .why = ""};
#define PUT(name, value, title, cell) put(q, out, name, value);
    QUEUE_COLUMNS(PUT)
#undef PUT
    json_decref(q->words);
    json_decref(connector);
}

static void show_item(struct lookup *q)
{
    const struct mta_item *item = mta_find_item(control_mta(q->c), q->id);
    json_t *body;

    if (!item) {
        lookup_reply_not_found(q);
        return;
    }
    if (q->object_error == X4_EDAMAGED)
        mta_damage_found(control_mta(q->c), q->object_id, "the envelope cannot be displayed");
    body = q->description ? json_incref(q->description)
                          : json_pack("{s:s}", "problem", "the envelope cannot be read");
    put_columns(&(struct shown){q->c, item, &q->item, body}, body);
    if (!(admin_reply_rights(q->reply) & API_CONTENTS)) /* It often contains the subject. */
        json_object_del(body, "content-identifier");
    if (item->in_doubt)
        json_object_set_new(body, "in-doubt", json_true());
    admin_reply_json(q->reply, body);
}

void control_queue_show(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, show_item, query->id, NULL, LOOKUP_DESCRIPTION});
}

json_t *control_item_json(struct control *c, const struct mta_item *item,
                          const struct store_item *row, const json_t *envelope)
{
    json_t *out = json_object();

    put_columns(&(struct shown){c, item, row, envelope, .listed = true}, out);
    return out;
}

bool control_find_queue_of(const struct control *c, int64_t item, const struct mta_queue **out)
{
    struct store_queued rows;
    char dn[CONF_DN_MAX + 1];

    *out = NULL;
    if (mta_item_rows(control_mta(c), item, &rows) && !rows.item.queue.len)
        return false;
    snprintf(dn, sizeof(dn), "%.*s", SLICE_ARG(rows.item.queue));
    *out = mta_find_queue(control_mta(c), dn);
    return true;
}
