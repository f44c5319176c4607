/* SPDX-License-Identifier: Apache-2.0 */
/* Empties the mailbox, so that each file appears exactly once.
 *
 * An application may remove a file from "in" as soon as it appears, so "in" does not show what we
 * have delivered. Instead, all files of an entry are written to a folder that one rename moves into
 * ARRIVED. From then on the entry is never unpacked again, and a file that is missing from that
 * folder has been delivered. The folder is removed only after the entry has been deleted. */
#include "prog/x400drop/incoming/incoming.h"

#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/core/restored.h"
#include "prog/x400drop/incoming/duplicates.h"
#include "prog/x400drop/incoming/in_names.h"
#include "prog/x400drop/incoming/notification.h"
#include "prog/x400drop/incoming/previously_fetched.h"
#include "prog/x400drop/incoming/unpack.h"
#include "prog/x400drop/mailbox/worker.h"
#include "prog/x400drop/records/history.h"
#include "prog/x400drop/records/records.h"
#include "prog/x400drop/settings/settings.h"

#include <assert.h>
#include <fcntl.h>
#include <unistd.h>

enum { FIRST_POLL_MS = 2 * SECOND_MS };

/* ---- from the mailbox to ARRIVED ------------------------------------------------------------- */

static int unpack_and_commit(struct drop *d, const struct arrival *a)
{
    const struct path folder = {UNPACKING};
    int error = folder_remove(d, folder);

    if (!error)
        error = folder_make(d->context, folder, 0700);
    if (error)
        return error;
    error = unpack(d, a);
    /* If another client fetched the message first, that client was responsible for the receipt. */
    if (!error && !a->was_fetched_before)
        error = notification_store_receipt(d, a);
    if (!error)
        return file_move(d->context, folder, path_of(ARRIVED "/%s", a->key.text));
    folder_remove(d, folder); /* Do not let a partial message keep the disk full. */
    return error;
}

static int unpack_unless_duplicate(struct drop *d, struct arrival *a)
{
    bool is_duplicate = false;
    int error = X4_OK;

    if (x4_json_text_is(a->entry, "kind", "message"))
        error = duplicate_check(d, a, &is_duplicate);
    if (!error && !is_duplicate)
        error = unpack_and_commit(d, a);
    if (error || !(is_duplicate || a->is_further_copy))
        return error;
    LOG_EVENT(
        d->log, clock_wall_ms(), EVENT_DROP_REPEATED,
        EV_STR("partner", partner_with_address(d, x4_json_text(a->entry, "originator"))->name),
        EV_STR("mts-id", x4_json_text(a->entry, "mts-id")));
    return X4_OK;
}

static bool may_have_body_parts(const struct arrival *a)
{
    if (!x4_json_text_is(a->entry, "kind", "message"))
        return false;
    return !x4_json_text(a->entry, "content-type-text") || arrival_is_edi(a);
}

static int process_content(struct drop *d, struct arrival *a)
{
    bool is_ours = false;
    int error = X4_OK;

    if (may_have_body_parts(a))
        error = ipm_open(&a->content, &d->context->scratch, &a->opened);
    if (!error && d->station && x4_json_text(a->entry, "originator-letters"))
        error = ats_read(&a->opened, &d->context->scratch, &a->ats);
    if (unpack_is_system_error(d, error))
        return drop_fail(d, error, "%s", x4_strerror(error));
    if (error || (arrival_is_edi(a) && !a->opened.edi)) {
        a->opened = (struct ipm_opened){.heading = NULL};
        arena_reset(&d->context->scratch);
    }
    if (a->opened.ipn) {
        error = submission_apply_notification(d, a->entry, &a->opened, &is_ours);
        if (error || is_ours)
            return error;
    }
    return unpack_unless_duplicate(d, a);
}

static struct path folder_of(const json_t *listed)
{
    return path_of(ARRIVED "/%s", arrival_key(listed).text);
}

/* A station's messages must stay in order within each priority, except for distress. Returns the
 * flag that holds back this entry's priority, or NULL if the entry never waits. */
static bool *priority_hold_of(struct drop *d, const json_t *listed)
{
    if (!d->station || !x4_json_text_is(listed, "kind", "message") ||
        x4_json_text_is(listed, "priority", "urgent"))
        return NULL;
    if (x4_json_text_is(listed, "priority", "non-urgent"))
        return &d->reading.is_held[1];
    return &d->reading.is_held[0];
}

/* The content is written to an unlinked file, so that its space is freed even after a crash. An
 * entry that has been unpacked already is not fetched again. */
static void begin_fetch(struct drop *d, json_t *listed, struct fetch *f)
{
    const struct path path = {WORK "/content"};
    struct stat about;
    const bool *is_held = priority_hold_of(d, listed);
    int error = X4_EAGAIN;

    if (!is_held || !*is_held)
        error = file_stat(d->context, folder_of(listed), &about);
    *f = (struct fetch){json_incref(listed), .fd = -1};
    if (error == X4_ENOTFOUND) {
        f->fd = file_open(d->context, path, O_RDWR | O_CREAT | O_TRUNC);
        error = f->fd < 0 ? f->fd : file_remove(d->context, path);
    }
    fetch_set_error(d->context, f, error);
}

static void end_fetch(struct fetch *f)
{
    if (f->fd >= 0)
        close(f->fd);
    buf_free(&f->envelope);
    json_decref(f->entry);
    json_decref(f->listed);
}

/* Returns X4_EAGAIN for a report that may refer to a submission whose MTS identifier we do not know
 * yet. */
static int process_fetched(struct drop *d, struct fetch *f)
{
    struct arrival arrival = {f->entry, arrival_key(f->listed),
                              descriptor_source(&f->fd, f->length),
                              .envelope = buf_view(&f->envelope)};

    arena_reset(&d->context->scratch);
    arrival.was_fetched_before = is_previously_fetched(d, f->listed);
    arrival.was_unfetched = drop_has_provider(d) && listed_is_unfetched(f->listed);
    if (x4_json_text_is(f->entry, "kind", "report")) {
        bool is_ours = false;
        const int error = submission_apply_report(d, f->entry, &is_ours);
        const bool may_match_later = d->client->backend->is_idempotent || d->sending->is_busy;

        if (error || is_ours)
            return error;
        if (may_match_later && folder_check_empty(d, path_of(DUE)) != X4_OK)
            return X4_EAGAIN;
    }
    return process_content(d, &arrival);
}

/* ---- from ARRIVED to "in" -------------------------------------------------------------------- */

/* Returns true if the mail may have been in "in" before the folders were restored. */
static bool may_have_been_seen(const struct drop *d, const char *key, const json_t *manifest)
{
    const struct seen_limits limits = restored_seen_limits(d, d->client->mailbox);
    const int64_t accepted_ms = x4_json_int(manifest, "accepted-ms");
    const int64_t submitted_ms = x4_json_int(manifest, "submitted-ms");

    /* The manifest itself may have been restored, so it matters when the entry was still new. */
    if (x4_json_int(manifest, "unfetched-ms") > d->restored_ms)
        return false;
    if (submitted_ms > 0 && submitted_ms < limits.submitted_ms)
        return true;
    if (accepted_ms)
        return accepted_ms < limits.accepted_ms;
    return strcmp(key, arrival_key_at(limits.accepted_ms, 0).text) < 0;
}

static void log_arrival(struct drop *d, const json_t *manifest, const char *name)
{
    const char *partner = x4_json_text(manifest, "partner");
    const char *mts_id = x4_json_text(manifest, "mts-id");

    if (x4_json_flag(manifest, "bounce")) {
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_BOUNCE_SAVED, EV_STR("partner", partner),
                  EV_STR("file", name), EV_STR("mts-id", mts_id));
        return;
    }
    if (x4_json_flag(manifest, PREVIOUSLY_FETCHED)) {
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_PREVIOUSLY_FETCHED,
                  EV_STR("partner", partner), EV_STR("file", name), EV_STR("mts-id", mts_id));
        return;
    }
    LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_ARRIVED, EV_STR("partner", partner),
              EV_STR("file", name), EV_STR("mts-id", mts_id));
    if (json_object_get(json_object_get(manifest, "truncated"), name))
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_ARRIVED_TRUNCATED, EV_STR("partner", partner),
                  EV_STR("file", name), EV_STR("mts-id", mts_id));
}

/* A file that the application may have processed already goes to a folder for a person to check. */
static int publish_file(struct drop *d, const char *key, const json_t *manifest, const char *name)
{
    const char *review_folder = NULL;
    bool has_appeared = false;
    struct path to;
    int error = X4_OK;

    if (x4_json_flag(manifest, "bounce"))
        review_folder = "failed";
    else if (x4_json_flag(manifest, PREVIOUSLY_FETCHED))
        review_folder = PREVIOUSLY_FETCHED;
    else if (may_have_been_seen(d, key, manifest))
        review_folder = "restored-in";
    to = path_of("%s/%s", x4_json_text_or(manifest, "partner", ""),
                 review_folder ? review_folder : "in");
    if (review_folder)
        error = folder_make(d->context, to, 0770);
    if (!error)
        error = in_name_publish(d, path_of(ARRIVED "/%s", key), to, name, &has_appeared);
    if (has_appeared)
        log_arrival(d, manifest, name);
    return error ? error : history_add_received(d, path_of(ARRIVED "/%s/%s", key, name));
}

static int publish(struct drop *d, const char *key)
{
    json_t *manifest;
    int error = file_load_json(d->context, path_of(ARRIVED "/%s/" MANIFEST, key), &manifest);
    const json_t *files = json_object_get(manifest, "files");

    if (error) /* A missing manifest means that there are no files left to publish. */
        return error == X4_ENOTFOUND ? X4_OK : error;
    /* This comes first, so that a further copy is recognised even while "in" is not writable. */
    error = duplicate_remember(d, manifest);
    if (!error)
        error = folders_make_for(d, x4_json_text_or(manifest, "partner", ""), false);
    for (size_t i = 0; !error && i < json_array_size(files); i++)
        error = publish_file(d, key, manifest, json_string_value(json_array_get(files, i)));
    if (!error)
        error = notification_send(d, key, manifest);
    json_decref(manifest);
    return error;
}

/* ---- the mailbox ----------------------------------------------------------------------------- */

static int report_fetch_failure(struct drop *d, const struct fetch *f)
{
    const long long number = x4_json_int(f->listed, "entry");

    d->context->failure = f->failure;
    failure_add_prefix(&d->context->failure,
                       path_of("entry %lld remains in the mailbox", number).text);
    return f->error;
}

/* Finishes an arrival whose mailbox entry is gone, either because we crashed after deleting it or
 * because somebody else deleted it. */
static int finish_orphan(struct drop *d, int folder, const char *key, void *ctx)
{
    const int error = publish(d, key);

    (void)folder;
    (void)ctx;
    return error ? error : folder_remove(d, path_of(ARRIVED "/%s", key));
}

/* A failing entry must not hold up the others, so it is skipped until the next pass. The first
 * failure in each partner's folders is a separate fault. */
static void skip_entry(struct drop *d, int error)
{
    const char *path = d->context->failure.path.text;
    const struct path partner = path_of("%.*s", *path == '.' ? 0 : (int)strcspn(path, "/"), path);
    const struct fault *known = fault_find(d, FAULT_FETCHING, partner.text);
    const bool is_local_failure = error != X4_EAGAIN && !drop_has_provider(d);
    int64_t pause_ms = 0;

    if (!d->reading.retry_ms)
        d->reading.retry_ms =
            is_local_failure ? fault_retry_at(d, &pause_ms) : clock_ms() + d->pause_ms;
    if (error == X4_EAGAIN || (known && !known->is_stale))
        return;
    fault_set(d, FAULT_FETCHING, partner.text, true);
    flow_failed(&d->out, clock_wall_ms(), failure_text_without_name(&d->context->failure).text);
}

static void fetch_in_worker(struct worker *worker)
{
    worker->client.backend->fetch(&worker->client, &worker->fetch, 1);
}

/* The entry gets a folder in ARRIVED even if it has no files, so that it is not fetched again. The
 * next pass publishes the files and deletes the entry. */
void incoming_collect(struct drop *d)
{
    struct worker *worker = d->fetching;
    struct fetch *f = &worker->fetch;

    if (!worker_collect(d, worker))
        return;
    if (!worker->is_cancelled && !worker->had_no_connection) {
        if (!f->error)
            fetch_set_error(d->context, f, process_fetched(d, f));
        if (!f->error)
            fetch_set_error(d->context, f, folder_make(d->context, folder_of(f->listed), 0700));
        report_fetch_failure(d, f);
        fault_set(d, FAULT_LARGE_FETCH, "", f->error && f->error != X4_EAGAIN);
    }
    if (f->error) {
        worker->retry_ms = fault_retry_at(d, &worker->pause_ms);
    } else {
        worker->pause_ms = 0;
        worker->retry_ms = 0;
    }
    memset(&d->reading, 0, sizeof(d->reading));
    end_fetch(f);
}

/* After a failure the worker continues with later entries. It returns to earlier ones when its
 * pause is over. */
static void pass_to_worker(struct drop *d, struct fetch *f)
{
    struct worker *worker = d->fetching;
    const struct path key = arrival_key(f->listed);
    const bool is_due =
        clock_ms() >= worker->retry_ms || strcmp(key.text, worker->subject.text) > 0;

    if (is_due && !worker->is_busy) {
        previously_fetched_claim(d, f, 1);
        if (f->error)
            return;
        worker->fetch = (struct fetch){json_deep_copy(f->listed), .fd = f->fd};
        f->fd = -1;
        worker_start(d, worker, key.text, fetch_in_worker);
    }
    f->error = X4_EAGAIN;
}

/* Passes a large entry to the worker, and holds back later mail from the same partner if the order
 * must be kept. If the listing does not name the sender, we keep the order by not using the
 * worker. */
static void choose_transfer(struct drop *d, struct fetch *f, int64_t size)
{
    const bool keeps_order = d->overtake != OVERTAKE_ALL && !d->station;
    const char *sender = x4_json_text(f->listed, "originator");
    struct partner *partner = partner_with_address(d, sender);
    const int64_t entry = x4_json_int(f->listed, "entry");
    const bool follows_large_entry = sender && partner->large_entry && entry > partner->large_entry;
    const bool may_use_worker = sender || !keeps_order;

    if (keeps_order && follows_large_entry) {
        f->error = X4_EAGAIN;
    } else if (may_use_worker && worker_should_take(d, d->fetching, size)) {
        partner->large_entry = entry;
        pass_to_worker(d, f);
    }
    arena_reset(&d->context->scratch);
}

/* Prepares a batch that starts at this index of the page, and returns its size. If the connection
 * was lost during a batch, its entries are retried one by one, in case one of them is the cause. */
static size_t begin_batch(struct drop *d, const json_t *page, size_t first, struct fetch *all)
{
    int64_t bytes_left = DROP_LARGE_FILE;
    size_t count = 0;

    while (bytes_left > 0 && count < d->client->backend->batch &&
           first + count < json_array_size(page)) {
        json_t *listed = json_array_get(page, first + count);
        const int64_t size = x4_json_int(listed, "content-length");

        begin_fetch(d, listed, &all[count]);
        if (all[count].fd >= 0 && !all[count].error)
            choose_transfer(d, &all[count], size);
        count++;
        if (size >= DROP_LARGE_FILE)
            d->fetching->had_no_connection = false;
        if (size < 0 || x4_json_int(listed, "entry") <= d->broken_entry)
            break;
        bytes_left -= size;
    }
    return count;
}

static bool has_retryable_error(const struct fetch *f)
{
    return f->error && f->error != X4_EDAMAGED;
}

/* If the connection is lost, the same batch is tried first afterwards, which keeps the order. An
 * entry that breaks the connection a second time is skipped. */
static void process_batch(struct drop *d, struct fetch *all, size_t count)
{
    const int64_t last = x4_json_int(all[count - 1].listed, "entry");
    bool will_retry_batch;

    previously_fetched_claim(d, all, count);
    d->client->backend->fetch(d->client, all, count);
    for (struct fetch *f = all; f < all + count; f++) {
        if (!f->error) /* The folders may have been replaced during a long fetch. */
            fetch_set_error(d->context, f, folders_check_in_place(d));
        if (!f->error && f->entry)
            fetch_set_error(d->context, f, process_fetched(d, f));
        if (!f->error)
            fetch_set_error(d->context, f, publish(d, arrival_key(f->listed).text));
    }
    d->client->backend->remove(d->client, all, count);
    will_retry_batch = !d->client->is_online && last > d->broken_entry;
    for (struct fetch *f = all; f < all + count; f++) {
        const int error =
            f->error ? report_fetch_failure(d, f) : folder_remove(d, folder_of(f->listed));
        bool *is_held = priority_hold_of(d, f->listed);

        if (is_held && has_retryable_error(f) && !will_retry_batch)
            *is_held = true;
        if (error && will_retry_batch)
            fault_set(d, FAULT_READING, "", true);
        else if (error)
            skip_entry(d, error);
        else
            flow_succeeded(&d->out, clock_wall_ms());
        if (!f->error) {
            previously_fetched_release(d, f->listed);
            d->has_more = true;
        }
        end_fetch(f);
    }
    if (will_retry_batch)
        d->broken_entry = last;
    else
        d->reading.after = last;
}

/* Distress messages are fetched first, wherever they are in the mailbox. */
static void fetch_distress_messages(struct drop *d)
{
    const int64_t after = d->reading.after;
    int64_t at = d->reading.searched;
    json_t *page;
    struct fetch f;
    bool has_failed = false;
    bool has_more = true;

    assert(d->client->backend->batch == 1);
    while (has_more) {
        if (d->client->backend->list(d->client, at, &page, &has_more) != X4_OK)
            break;
        for (size_t i = 0; d->client->is_online && i < json_array_size(page); i++) {
            const json_t *listed = json_array_get(page, i);

            at = x4_json_int(listed, "entry");
            if (x4_json_text_is(listed, "priority", "urgent")) {
                process_batch(d, &f, begin_batch(d, page, i, &f));
                if (has_retryable_error(&f))
                    has_failed = true;
            }
        }
        if (!d->client->is_online)
            has_more = false;
        json_decref(page);
    }
    d->reading.after = after;
    d->reading.searched = d->client->is_online && !has_failed ? at : 0;
}

/* Providers may charge for each login. We poll sooner than configured only while the report for a
 * recent submission is outstanding, at intervals that grow with the age of that submission. */
static void schedule_next_poll(struct drop *d)
{
    int64_t interval_ms, age_ms;

    if (!drop_has_provider(d))
        return;
    interval_ms = conf_int(&d->provider.settings, "poll") * SECOND_MS;
    if (submissions_await_recent_report(d, interval_ms, &age_ms)) {
        const int64_t early_ms = 3 * age_ms > FIRST_POLL_MS ? 3 * age_ms : FIRST_POLL_MS;

        interval_ms = early_ms < interval_ms ? early_ms : interval_ms;
    }
    d->client->poll_ms = clock_ms() + interval_ms;
    /* After progress the association stays open, so looking again for more mail costs no login. */
    if (d->has_more && d->reading.retry_ms < d->client->poll_ms)
        d->client->poll_ms = d->reading.retry_ms;
}

void incoming_turn(struct drop *d)
{
    const int64_t until_ms = clock_ms() + d->turn_ms;
    bool has_more, can_continue;
    size_t done = 0;
    json_t *page;
    int error;

    if (d->reading.is_complete && clock_ms() < d->client->poll_ms)
        return;
    if (d->reading.is_complete && clock_ms() >= d->reading.retry_ms)
        memset(&d->reading, 0, sizeof(d->reading));
    for (size_t i = 0; !d->reading.after && i < d->partner_count; i++)
        d->partners[i].large_entry = 0;
    if (!d->reading.after)
        faults_mark_stale(d, FAULT_FETCHING);
    if (d->station)
        fetch_distress_messages(d);
    error = d->client->backend->list(d->client, d->reading.after, &page, &has_more);
    if (!error && !d->reading.after)
        error = previously_fetched_update(d, page, has_more);
    if (error)
        x4_json_replace(&page, NULL);
    if (!error && !d->reading.after && !json_array_size(page))
        error = folder_each(d, path_of(ARRIVED), finish_orphan, NULL);
    if (error)
        fault_set(d, FAULT_READING, "", true);
    while (done < json_array_size(page) && d->client->is_online) {
        struct fetch batch[BACKEND_BATCH];
        const size_t count = begin_batch(d, page, done, batch);

        process_batch(d, batch, count);
        done += count;
        if (clock_ms() >= until_ms)
            break;
    }
    can_continue = page && d->client->is_online;
    d->reading.is_complete = can_continue && done == json_array_size(page) && !has_more;
    if (can_continue && !d->reading.is_complete)
        d->has_more = true;
    schedule_next_poll(d);
    if (!error && d->reading.is_complete) {
        fault_set(d, FAULT_READING, "", false);
        faults_clear_stale(d, FAULT_FETCHING);
    }
    if (d->reading.is_complete && !d->reading.retry_ms)
        fault_set(d, FAULT_LARGE_FETCH, "", false);
    json_decref(page);
}
