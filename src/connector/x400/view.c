/* SPDX-License-Identifier: Apache-2.0 */
/* Connectors and associations, as the API shows them. */
#include "connector/x400/x400.h"

#include "base/units.h"

static const char *const state_names[] = {[X400_CONNECTING] = "connecting",
                                          [X400_OPENING] = "opening",
                                          [X400_OPEN] = "open",
                                          [X400_CLOSING] = "closing"};

static const char *connector_state(struct x400_connector *c)
{
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (a->state == X400_OPEN)
            return "connected";
    }
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector) {
        if (!x400_is_extra_attempt(a))
            return "opening";
    }
    if (x400_next_attempt(c, X400_REGULAR).reason != X400_NOT_DELAYED)
        return "retrying";
    return x400_off_hours(c) ? "scheduled" : "idle";
}

static unsigned open_count(const struct x400_connector *c)
{
    unsigned n = 0;

    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector)
        n += a->state >= X400_OPEN;
    return n;
}

/* Time of the next attempt to open an association, by the wall clock; 0: not known. */
static int64_t next_open(struct x400_connector *c)
{
    const int64_t collection = x400_collect_next_ms(c);
    const struct x400_attempt distress = x400_next_attempt(c, X400_DISTRESS);
    const struct pause_period *pause = connector_current_pause(&c->base);

    if (collection && !c->base.queue->count && !x400_off_hours(c))
        return collection;
    if (pause && !connector_sendable(&c->base))
        return pause->until_ms == INT64_MAX ? 0 : pause->until_ms;
    if (distress.reason != X400_NOT_PLANNED)
        return x400_wall(c->x) + distress.at - x400_now(c->x);
    if (x400_is_delayed(c))
        return x400_wall(c->x) + x400_next_attempt(c, X400_REGULAR).at - x400_now(c->x);
    return x400_off_hours(c) ? c->times.until : 0;
}

void x400_view(struct connector *base, struct connector_view *view)
{
    struct x400_connector *c = x400_connector_of(base);

    *view = (struct connector_view){
        .state = connector_state(c),
        .schedule = conf_str(base->object, "schedule"),
        .conformance = x400_mode_name(c->profile.mode),
        .remote_name = c->profile.remote_name,
        .last_error = c->last_error,
        .next_open_ms = next_open(c),
        .open_attempts = c->retry.failures,
        .collecting = x400_collect_json(c),
        .two_way_refused = x400_fallback_json(c),
    };
}

void x400_figures(struct connector *base, struct connector_figures *f)
{
    const struct x400_connector *c = x400_connector_of(base);
    const struct x400_source_check *source = x400_check_source(x400_connector_of(base));

    if (source->differs) {
        f->other_source = source->mismatch.used;
        f->public_source = source->mismatch.expected;
        f->source_fix = source->mismatch.fix;
    }
    f->suggested_source = source->varies ? source->suggested : NULL;
    f->associations = open_count(c);
    LIST_FOR(struct x400_assoc, a, &c->associations, in_connector)
        f->incoming += a->state >= X400_OPEN && !a->initiator;
    f->is_in_use = !list_empty(&c->associations);
    f->failure = c->failure;
    f->failing_since_ms = c->failing_since;
    if (c->profile.opens_early)
        f->opens_count_from_ms = x400_wall(c->x) + c->retry.interval.until - x400_now(c->x);
    f->max_open_retries = c->profile.max_open_retries;
    f->open_interval_ms = c->profile.open_interval_ms;
    if (c->collect.when != CONF_NEVER)
        f->not_collected = json_string_value(c->collect.failure);
    f->is_collection_refused = c->collect.is_refused;
    f->not_collected_since_ms = c->collect.failing_since;
}

void x400_list_host_names(const struct connector *base, json_t *list)
{
    const struct x400_profile *p = &x400_connector_of(base)->profile;

    for (const struct x400_host *h = p->host; h < p->host + p->host_count; h++) {
        if (!h->is_prefix)
            json_array_append_new(list,
                                  connector_host_json(h->name, h->error, h->found, h->found_count));
    }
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
        "association", (json_int_t)a->number, "connector",
        a->connector ? a->connector->base.dn : "", "direction",
        a->initiator ? "outgoing" : "incoming", "peer", a->peer_text, "local", a->local_text,
        "mode", a->state >= X400_OPEN ? x400_mode_name(a->mode) : "", "dialogue",
        a->two_way ? "two-way-alternate" : "monologue", "state", state_names[a->state], "turn",
        a->stack && a->state >= X400_OPEN && stack_has_turn(a->stack), "checkpoint",
        (int)a->checkpoint_kib, "window", (int)a->window, "opened-ms", (json_int_t)a->opened_ms,
        "idle-ms", (json_int_t)(x400_now(a->x) - a->idle_since), "sent", (json_int_t)a->sent,
        "received", (json_int_t)a->received, "transfer", transfer_json(a), "idle-s",
        (json_int_t)((x400_now(a->x) - a->idle_since) / SECOND_MS), "receiving", a->in != NULL,
        "tls", x400_tls_json(&a->tcp_link));
}

void x400_list_associations(const void *state, json_t *list)
{
    const struct x400 *x = state;

    LIST_FOR(struct x400_assoc, a, &x->associations, link)
        json_array_append_new(list, assoc_json(a));
}
