/* SPDX-License-Identifier: Apache-2.0 */
/* Connectors and associations, as the API shows them. */
#include "connector/x400/state/state.h"

#include "api/spec/columns.h"
#include "base/units.h"

static const char *const state_names[] = {[X400_CONNECTING] = "connecting",
                                          [X400_OPENING] = "opening",
                                          [X400_OPEN] = "open",
                                          [X400_CLOSING] = "closing"};

static const char *connector_state(struct x400_connector *c)
{
    if (!c->profile.enabled)
        return "disabled";
    if (x400_is_paused(c))
        return "paused";
    LIST_EACH(it, &c->associations)
    {
        if (LIST_ITEM(it, struct x400_assoc, in_connector)->state == X400_OPEN)
            return "connected";
    }
    if (!list_empty(&c->associations))
        return "opening";
    if (c->retry_at || x400_next_attempt(c) > x400_now(c->x))
        return "retrying";
    return x400_off_hours(c) ? "scheduled" : "idle";
}

static json_int_t open_count(const struct x400_connector *c)
{
    json_int_t n = 0;

    LIST_EACH(it, &c->associations)
    {
        n += LIST_ITEM(it, struct x400_assoc, in_connector)->state >= X400_OPEN;
    }
    return n;
}

/* Time of the next attempt to open an association, by the wall clock; 0: not known. */
static int64_t next_open(struct x400_connector *c)
{
    const int64_t collection = x400_collect_next_ms(c);

    if (collection && !c->queue->count && !x400_off_hours(c))
        return collection;
    if (x400_is_paused(c) && !x400_sendable(c))
        return c->pause.until_ms == INT64_MAX ? 0 : c->pause.until_ms;
    if (x400_next_attempt(c) > x400_now(c->x))
        return x400_wall(c->x) + x400_next_attempt(c) - x400_now(c->x);
    return x400_off_hours(c) ? c->times.until : 0;
}

static json_t *connector_json(struct x400_connector *c)
{
    json_t *out = json_object();

#define PUT(name, value, title, cell) json_object_set_new(out, name, value);
    CONNECTOR_COLUMNS(PUT)
#undef PUT
    return out;
}

json_t *x400_connectors(struct x400 *x, const char *dn)
{
    json_t *list;

    if (dn) {
        struct x400_connector *c = x400_find(x, dn);

        return c ? connector_json(c) : NULL;
    }
    list = json_array();
    LIST_EACH(it, &x->connectors)
    {
        struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        if (!c->removed)
            json_array_append_new(list, connector_json(c));
    }
    return list;
}

bool connector_figures(const struct mta_queue *queue, struct connector_figures *out)
{
    struct x400_connector *c = x400_serving(queue);

    if (!c)
        return false;
    *out = (struct connector_figures){
        .sent = c->sent,
        .received = c->received,
        .associations = (unsigned)open_count(c),
        .activation = x400_connector_activation(c),
        .enabled = c->profile.enabled,
        .paused = x400_is_paused(c),
        .sendable = x400_sendable(c) > 0,
        .failure = c->failure,
        .failing_since_ms = c->failing_since,
        .opens_count_from_ms =
            c->profile.opens_early ? x400_wall(c->x) + c->attempt_until - x400_now(c->x) : 0,
        .not_collected =
            c->collect.when == CONF_NEVER ? NULL : json_string_value(c->collect.failure),
        .not_collected_since_ms = c->collect.failing_since,
    };
    return true;
}

unsigned x400_association_count(const struct x400 *x)
{
    return x->association_count;
}

static json_t *transfer_json(const struct x400_assoc *a)
{
    if (!a->out)
        return NULL;
    return json_pack("{s:s, s:I, s:I, s:f}", "mts-id", mta_out_mts_id(a->out), "octets",
                     (json_int_t)a->out_offset, "of", (json_int_t)mta_out_len(a->out), "elapsed-s",
                     (double)(x400_now(a->x) - a->out_since) / SECOND_MS);
}

static json_t *assoc_json(const struct x400_assoc *a)
{
    return json_pack(
        "{s:I, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:b, s:i, s:i, s:I, s:I, s:I, s:I, "
        "s:o*, s:I, s:b, s:o*}",
        "association", (json_int_t)a->number, "connector", a->connector ? a->connector->dn : "",
        "direction", a->initiator ? "outgoing" : "incoming", "peer", a->peer_text, "local",
        a->local_text, "mode", a->state >= X400_OPEN ? x400_mode_name(a->mode) : "", "dialogue",
        a->two_way ? "two-way-alternate" : "monologue", "state", state_names[a->state], "turn",
        a->stack && a->state >= X400_OPEN && stack_has_turn(a->stack), "checkpoint",
        (int)a->checkpoint_kib, "window", (int)a->window, "opened-ms", (json_int_t)a->opened_ms,
        "idle-ms", (json_int_t)(x400_now(a->x) - a->idle_since), "sent", (json_int_t)a->sent,
        "received", (json_int_t)a->received, "transfer", transfer_json(a), "idle-s",
        (json_int_t)((x400_now(a->x) - a->idle_since) / SECOND_MS), "receiving", a->in != NULL,
        "tls", x400_tls_json(&a->line));
}

json_t *x400_associations(const struct x400 *x)
{
    json_t *list = json_array();

    LIST_EACH(it, &x->associations)
    {
        json_array_append_new(list, assoc_json(LIST_ITEM(it, struct x400_assoc, link)));
    }
    return list;
}
