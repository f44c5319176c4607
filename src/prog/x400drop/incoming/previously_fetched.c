/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the record {"mailbox": ADDRESS, "entries": KEYS, "claimed": KEYS}, where KEYS is
 * {KEY: true, ...}. "entries" has the entries of the first listing that were not known to be new.
 * All other entries that were delivered up to the optional "claimed-until-ms" count as claimed. */
#include "prog/x400drop/incoming/previously_fetched.h"

#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/incoming/unpack.h"
#include "prog/x400drop/mailbox/worker.h"

static json_t *claims(const struct drop *d)
{
    return json_object_get(d->previously_fetched, "claimed");
}

static bool has_entry(const json_t *keys, const json_t *listed)
{
    return json_object_get(keys, arrival_key(listed).text) != NULL;
}

static int add_entry(struct drop *d, json_t *keys, const json_t *listed)
{
    if (json_object_set_new(keys, arrival_key(listed).text, json_true()))
        return drop_fail(d, X4_ENOMEM, "out of memory");
    return X4_OK;
}

static int note_first_listing(struct drop *d, const json_t *listed, void *record)
{
    if (listed_is_unfetched(listed))
        return X4_OK;
    return add_entry(d, json_object_get(record, "entries"), listed);
}

static int make_record(struct drop *d, const json_t *first_page, bool has_more)
{
    json_t *record = json_pack("{s:s, s:{}, s:{}}", "mailbox", d->provider.account.address,
                               "entries", "claimed");
    int64_t last = 0;
    int error = X4_OK;

    for (size_t i = 0; !error && i < json_array_size(first_page); i++) {
        last = x4_json_int(json_array_get(first_page, i), "entry");
        error = note_first_listing(d, json_array_get(first_page, i), record);
    }
    if (!error && has_more)
        error = mailbox_each_entry(d, last, note_first_listing, record);
    if (!error)
        error = file_save_json(d->context, path_of(FETCH_CLAIMS), record);
    if (!error)
        x4_json_replace(&d->previously_fetched, json_incref(record));
    json_decref(record);
    return error;
}

/* Drops the keys of entries that have gone, or that are still new. The next claim saves the
 * change. */
static int prune(struct drop *d, const char *member, const json_t *whole_listing)
{
    const json_t *keys = json_object_get(d->previously_fetched, member);
    json_t *kept = json_object();
    int error = X4_OK;

    JSON_FOR(listed, whole_listing) {
        if (!error && !listed_is_unfetched(listed) && has_entry(keys, listed))
            error = add_entry(d, kept, listed);
    }
    if (!error)
        json_object_set(d->previously_fetched, member, kept);
    json_decref(kept);
    return error;
}

int previously_fetched_update(struct drop *d, const json_t *first_page, bool has_more)
{
    int error = X4_OK;

    if (!drop_has_provider(d))
        return X4_OK;
    if (!d->previously_fetched)
        error = file_load_json(d->context, path_of(FETCH_CLAIMS), &d->previously_fetched);
    if (error && error != X4_ENOTFOUND)
        return error;
    if (!x4_json_text_is(d->previously_fetched, "mailbox", d->provider.account.address))
        return make_record(d, first_page, has_more);
    if (has_more || d->fetching->is_busy)
        return X4_OK;
    error = prune(d, "entries", first_page);
    return error ? error : prune(d, "claimed", first_page);
}

static bool needs_claim(const struct fetch *f)
{
    return f->fd >= 0 && !f->error && listed_is_unfetched(f->listed);
}

void previously_fetched_claim(struct drop *d, struct fetch *all, size_t count)
{
    bool has_claimed = false;
    int error;

    if (!drop_has_provider(d))
        return;
    for (struct fetch *f = all; f < all + count; f++) {
        if (!needs_claim(f))
            continue;
        fetch_set_error(d->context, f, add_entry(d, claims(d), f->listed));
        has_claimed = true;
    }
    if (!has_claimed)
        return;
    error = file_save_json(d->context, path_of(FETCH_CLAIMS), d->previously_fetched);
    for (struct fetch *f = all; error && f < all + count; f++) {
        if (!needs_claim(f))
            continue;
        previously_fetched_release(d, f->listed);
        fetch_set_error(d->context, f, error);
    }
}

void previously_fetched_release(struct drop *d, const json_t *listed)
{
    json_object_del(claims(d), arrival_key(listed).text);
}

bool is_previously_fetched(const struct drop *d, const json_t *listed)
{
    const int64_t claimed_until_ms = x4_json_int(d->previously_fetched, "claimed-until-ms");
    const bool is_claimed_by_time = x4_json_int(listed, "delivered-ms") <= claimed_until_ms;

    if (!drop_has_provider(d) || listed_is_unfetched(listed))
        return false;
    if (x4_json_text_is(listed, "status", "fetched")) {
        if (has_entry(claims(d), listed))
            return false;
        if (!is_claimed_by_time)
            return true;
    }
    return has_entry(json_object_get(d->previously_fetched, "entries"), listed);
}
