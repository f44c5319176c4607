/* SPDX-License-Identifier: Apache-2.0 */
/* The entries of a mailbox, as the API lists them. */
#include "control/mailbox.h"

#include "base/error.h"
#include "control/roster.h"
#include "mta/damage.h"

#include <stdlib.h>
#include <string.h>

struct entries {
    struct control *c;
    char *dn;
    int64_t after; /* the last entry that was printed */
    size_t left;
    int portion; /* entries left for this piece */
    bool begun, any, more, fetching;
    struct admin_reply *reply;
    struct buf *out;
};

json_t *control_entry_id(int64_t id)
{
    return json_pack("{s:I, s:o}", "entry", (json_int_t)id, "id",
                     json_sprintf("%lld", (long long)id));
}

void control_entry_put_times(json_t *out, const struct store_delivery *d)
{
    json_object_update_new(out, control_entry_id(d->id));
    json_object_set_new(out, "delivered-ms", json_integer((json_int_t)d->delivered_ms));
    json_object_set_new(out, "read", json_boolean(d->read));
}

/* Originators see only the results that they requested. The dead-letter mailbox shows all. */
void control_entry_hide_results(struct control *c, json_t *whole, const char *mailbox)
{
    const char *dead = conf_str(mta_server(control_mta(c)), "dead-letter-mailbox");
    json_t *results = json_object_get(whole, "results");

    for (size_t i = json_array_size(results); i > 0; i--) {
        json_t *result = json_array_get(results, i - 1);
        bool wanted = json_is_true(json_object_get(result, "for-originator"));

        json_object_del(result, "for-originator");
        if (!wanted && !(dead && conf_dn_equal(dead, mailbox)))
            json_array_remove(results, i - 1);
    }
}

/* In a shared store a scan and the reads within it do not see the same moment. */
static bool is_gone(struct control *c, int64_t id)
{
    struct store_delivery row;
    struct arena arena;
    int error;

    arena_init(&arena, CONTROL_ARENA);
    error = store_get_delivery(control_store(c), id, &arena, &row);
    arena_free(&arena);
    return error == X4_ENOTFOUND;
}

/* An object is deleted only with its last entry. */
static void tell_if_missing(struct control *c, const struct store_delivery *d)
{
    char what[sizeof("entry -9223372036854775808 has lost its envelope and content")];
    size_t got;

    if (store_read_content(control_store(c), d->object_id, 0, NULL, 0, &got) != X4_ENOTFOUND ||
        is_gone(c, d->id))
        return;
    snprintf(what, sizeof(what), "entry %lld has lost its envelope and content", (long long)d->id);
    mta_damage_found(control_mta(c), d->object_id, what);
}

json_t *control_entry_summary(struct control *c, const char *dn, const struct store_delivery *d)
{
    static const char *const shown[] = {"kind",           "mts-id",   "originator",
                                        "content-length", "priority", "content-type",
                                        "subject-mts-id", "results",  "content-type-text"};
    json_t *whole = control_object_json(c, d->object_id);
    json_t *out;

    if (!whole && is_gone(c, d->id))
        return json_null();
    out = whole || control_store_answers(c) ? json_object() : NULL;
    if (out && !whole)
        tell_if_missing(c, d);
    control_entry_put_times(out, d);
    control_entry_hide_results(c, whole, dn);
    for (size_t i = 0; whole && i < sizeof(shown) / sizeof(shown[0]); i++) {
        json_t *value = json_object_get(whole, shown[i]);

        if (value)
            json_object_set(out, shown[i], value);
    }
    json_decref(whole);
    return out;
}

static bool print_entry(void *ctx, const struct store_delivery *d)
{
    struct entries *e = ctx;
    json_t *summary = control_entry_summary(e->c, e->dn, d);

    if (!json_is_null(summary)) {
        control_print(summary, &e->any, e->out);
        e->left--;
    }
    e->after = d->id;
    e->more = e->left > 0 && (--e->portion == 0 || e->c->envelopes >= CONTROL_PORTION);
    return e->left > 0 && !e->more;
}

static bool print_entries(void *ctx, struct buf *out)
{
    struct entries *e = ctx;
    struct store_prefetch batch = {.mailbox = slice_str(e->dn),
                                   .after = e->after,
                                   .deliveries = CONTROL_AT_ONCE,
                                   .done = control_resume,
                                   .ctx = e->reply};
    int error;

    e->fetching = !e->fetching && control_prefetch(e->c, &batch, NULL, 0);
    if (e->fetching)
        return true;
    if (!e->begun)
        buf_u8(out, '[');
    e->begun = true;
    e->out = out;
    e->portion = CONTROL_AT_ONCE;
    e->more = false;
    e->c->envelopes = 0;
    error = store_scan_deliveries_after(control_store(e->c), slice_str(e->dn), e->after,
                                        print_entry, e);
    if (error && error != X4_ENOTFOUND)
        out->error = error; /* else the client would take the list for complete */
    if (e->more)
        return true;
    buf_u8(out, ']');
    return false;
}

static void entries_printed(void *ctx)
{
    struct entries *e = ctx;

    free(e->dn);
    free(e);
}

void control_mailbox_entries(void *ctx, const char *dn, const struct admin_range *range,
                             struct admin_reply *reply)
{
    struct entries *e = calloc(1, sizeof(*e));
    const struct admin_pieces pieces = {"application/json", print_entries, entries_printed, e};
    struct store_tally tally = {.last = 0};
    int error =
        range->last ? store_tally_deliveries(control_store(ctx), slice_str(dn), &tally) : X4_OK;

    if (e)
        *e = (struct entries){.c = ctx,
                              .reply = reply,
                              .dn = strdup(dn),
                              .after = range->last ? tally.last - 1 : range->after,
                              .left = range->limit ? range->limit : SIZE_MAX};
    if (e && e->dn && !error) {
        admin_reply_pieces(reply, &pieces);
        return;
    }
    if (e)
        entries_printed(e);
    admin_reply_error(reply, error ? error : X4_ENOMEM,
                      error ? "the store cannot be read" : "out of memory");
}

const char *control_mailbox_of(const struct admin_query *query, struct admin_reply *reply)
{
    if (query->object->class_->id == CONF_MAILBOX)
        return query->object->dn;
    admin_reply_error(reply, X4_ENOTFOUND, "there is no mailbox %s", query->object->dn);
    return NULL;
}
