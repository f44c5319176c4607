/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the record {"mailbox": ADDRESS, "entries": KEYS, "claimed": KEYS}, where KEYS is
 * {KEY: true, ...}. "entries" has the entries of the first listing that were not known to be new.
 */
#include "prog/x400drop/incoming/previously_fetched.h"

#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/incoming/unpack.h"
#include "prog/x400drop/mailbox/worker.h"

#define RECORD WORK "/previously-fetched"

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

/* Releases up to 0.5 made no claims, but cannot have fetched mail that arrived after their last
 * run. The hour allows for the provider's clock. If the time is unknown, nothing is claimed. */
static int claim_for_older_release(struct drop *d, const json_t *listed, void *record)
{
    const int64_t last_run_ms = d->health.previous_run_ms;

    if (listed_is_unfetched(listed) || has_entry(json_object_get(record, "entries"), listed))
        return X4_OK;
    if (!last_run_ms || x4_json_int(listed, "delivered-ms") > last_run_ms + HOUR_MS)
        return X4_OK;
    return add_entry(d, json_object_get(record, "claimed"), listed);
}

/* entries has the initial value of that member, and may be NULL. */
static int make_record(struct drop *d, const json_t *first_page, bool has_more, json_t *entries,
                       entry_visit_fn *visit)
{
    json_t *record = json_pack("{s:s, s:{}, s:{}}", "mailbox", d->provider.account.address,
                               "entries", "claimed");
    int64_t last = 0;
    int error = X4_OK;

    json_object_set(record, "entries", entries);
    for (size_t i = 0; !error && i < json_array_size(first_page); i++) {
        last = x4_json_int(json_array_get(first_page, i), "entry");
        error = visit(d, json_array_get(first_page, i), record);
    }
    if (!error && has_more)
        error = mailbox_each_entry(d, last, visit, record);
    if (!error)
        error = file_save_json(d->context, path_of(RECORD), record);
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

static bool has_records_of_mail(struct drop *d)
{
    static const char *const folders[] = {SEEN, ARRIVED, FOLLOWED, DUE};

    for (size_t i = 0; i < sizeof(folders) / sizeof(*folders); i++) {
        if (folder_check_empty(d, path_of("%s", folders[i])) == X4_EEXIST)
            return true;
    }
    return false;
}

/* Release 0.4 kept no such record, so fetched entries in a mailbox that it has used were fetched by
 * x400drop itself. The folders alone do not prove such use, because they are created even if the
 * provider rejects the login or the listing. */
static bool was_used_by_older_release(struct drop *d)
{
    if (d->folders_record_first_listing)
        return false;
    /* That release wrote this file only when it used x400d instead of a provider. */
    if (file_check_absent(d->context, path_of(WORK "/mailbox")) != X4_OK)
        return false;
    return has_records_of_mail(d);
}

int previously_fetched_update(struct drop *d, const json_t *first_page, bool has_more)
{
    int error = X4_OK;

    if (!drop_has_provider(d))
        return X4_OK;
    if (!d->previously_fetched)
        error = file_load_json(d->context, path_of(RECORD), &d->previously_fetched);
    if (error == X4_ENOTFOUND && was_used_by_older_release(d))
        return make_record(d, first_page, has_more, NULL, claim_for_older_release);
    if (error && error != X4_ENOTFOUND)
        return error;
    if (!x4_json_text_is(d->previously_fetched, "mailbox", d->provider.account.address))
        return make_record(d, first_page, has_more, NULL, note_first_listing);
    if (!claims(d))
        return make_record(d, first_page, has_more,
                           json_object_get(d->previously_fetched, "entries"),
                           claim_for_older_release);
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
    error = file_save_json(d->context, path_of(RECORD), d->previously_fetched);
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
    if (!drop_has_provider(d) || listed_is_unfetched(listed))
        return false;
    if (x4_json_text_is(listed, "status", "fetched"))
        return !has_entry(claims(d), listed);
    return has_entry(json_object_get(d->previously_fetched, "entries"), listed);
}
