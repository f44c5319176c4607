/* SPDX-License-Identifier: Apache-2.0 */
/* Connectors and associations, as the API shows them. */
#include "connector/x400/internal.h"

#include "api/lists.h"

static const char *const state_names[] = {[X400_CONNECTING] = "connecting",
                                          [X400_OPENING] = "opening",
                                          [X400_OPEN] = "open",
                                          [X400_CLOSING] = "closing"};

static const char *connector_state(struct x400_connector *c)
{
    if (!c->profile.enabled)
        return "disabled";
    LIST_EACH(it, &c->associations)
    {
        if (LIST_ITEM(it, struct x400_assoc, in_connector)->state == X400_OPEN)
            return "connected";
    }
    if (!list_empty(&c->associations))
        return "opening";
    if (c->retry_at || c->backoff_until > x400_now(c->x))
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

static json_t *transfer_json(const struct x400_assoc *a)
{
    if (!a->out)
        return NULL;
    return json_pack("{s:s, s:I, s:I}", "mts-id", mta_out_mts_id(a->out), "octets",
                     (json_int_t)a->out_offset, "of", (json_int_t)mta_out_len(a->out));
}

static json_t *assoc_json(const struct x400_assoc *a)
{
    return json_pack(
        "{s:I, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:b, s:i, s:i, s:I, s:I, s:I, s:I, "
        "s:o*}",
        "association", (json_int_t)a->number, "connector", a->connector ? a->connector->dn : "",
        "direction", a->initiator ? "outgoing" : "incoming", "peer", a->peer_text, "local",
        a->local_text, "mode", a->state >= X400_OPEN ? x400_mode_name(a->mode) : "", "dialogue",
        a->two_way ? "two-way-alternate" : "monologue", "state", state_names[a->state], "turn",
        a->stack && a->state >= X400_OPEN && stack_has_turn(a->stack), "checkpoint",
        (int)a->checkpoint_kib, "window", (int)a->window, "opened-ms", (json_int_t)a->opened_ms,
        "idle-ms", (json_int_t)(x400_now(a->x) - a->idle_since), "sent", (json_int_t)a->sent,
        "received", (json_int_t)a->received, "transfer", transfer_json(a));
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
