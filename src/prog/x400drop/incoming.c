/* SPDX-License-Identifier: Apache-2.0 */
/* Empties the mailbox, so that each file appears exactly once.
 *
 * A program may take a file from "in" the moment it appears, so "in" cannot tell what has been
 * delivered. Instead all files of an entry are written to a folder that one rename puts into
 * ARRIVED. From then on the entry is never unpacked again, and a file that is no longer in that
 * folder has been delivered. The folder is removed only after the entry. */
#include "prog/x400drop/calls.h"
#include "prog/x400drop/repetition.h"
#include "prog/x400drop/submission.h"
#include "prog/x400drop/unpack.h"

#include <fcntl.h>
#include <unistd.h>

enum { PAGE = 200 };

/* The time is part of the key because a new store uses the same numbers again. */
static struct path key_at(int64_t ms, long long number)
{
    const time_t seconds = ms / SECOND_MS;
    char text[sizeof("20301224T180000Z")] = "0";
    struct tm tm;

    if (gmtime_r(&seconds, &tm))
        strftime(text, sizeof(text), "%Y%m%dT%H%M%SZ", &tm);
    return path_of("%s-%019lld", text, number);
}

static struct path key_of(const json_t *entry)
{
    return key_at(x4_json_int(entry, "delivered-ms"), x4_json_int(entry, "entry"));
}

/* ---- from the mailbox to ARRIVED ------------------------------------------------------------- */

static int unpack_and_commit(struct drop *d, const struct arrival *a)
{
    const struct path folder = {UNPACKING};
    int error = folder_remove(d, folder);

    if (!error)
        error = folder_make(d, folder, 0700);
    if (error)
        return error;
    error = unpack(d, a);
    if (!error)
        return file_move(d, folder, path_of(ARRIVED "/%s", a->key.text));
    folder_remove(d, folder); /* Half a message must not keep the disk full. */
    return error;
}

static int unpack_unless_repeated(struct drop *d, struct arrival *a)
{
    bool is_repeated = false;
    const int error =
        x4_json_text_is(a->entry, "kind", "message") ? repetition_check(d, a, &is_repeated) : X4_OK;

    if (!is_repeated)
        return error ? error : unpack_and_commit(d, a);
    LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_REPEATED,
              EV_STR("partner", partner_at(d, x4_json_text(a->entry, "originator"))->name),
              EV_STR("mts-id", x4_json_text(a->entry, "mts-id")));
    return X4_OK;
}

static int take_content(struct drop *d, struct arrival *a)
{
    bool is_ours = false;
    int error = X4_OK;

    if (x4_json_text_is(a->entry, "kind", "message") &&
        !x4_json_text(a->entry, "content-type-text"))
        error = ipm_open(&a->content, &d->scratch, &a->opened);
    if (error == X4_EIO || (error == X4_ENOMEM && !d->scratch.full))
        return drop_fail(d, error, "%s", x4_strerror(error));
    if (error) {
        a->opened = (struct ipm_opened){.heading = NULL};
        arena_reset(&d->scratch);
    }
    error =
        a->opened.ipn ? submission_take_notification(d, a->entry, a->opened.ipn, &is_ours) : X4_OK;
    return error || is_ours ? error : unpack_unless_repeated(d, a);
}

/* The content goes into a file without a name, which takes no room once it is closed. */
static int download(struct drop *d, const json_t *entry)
{
    const struct path path = {WORK "/content"};
    int fd = file_open(d, path, O_RDWR | O_CREAT | O_TRUNC), error;
    struct arrival arrival = {entry, key_of(entry), descriptor_source(&fd, 0)};

    if (fd < 0)
        return fd;
    error = file_remove(d, path);
    if (!error &&
        (!x4_json_text_is(entry, "kind", "report") || x4_json_int(entry, "content-length")))
        error = call_download(d, x4_json_int(entry, "entry"), fd, &arrival.content.len);
    if (!error)
        error = take_content(d, &arrival);
    close(fd);
    return error;
}

/* X4_EAGAIN: it is a report that may be about a submission whose MTS identifier is not known yet.
 */
static int fetch(struct drop *d, long long id)
{
    bool is_ours = false;
    json_t *entry;
    int error = call_mailbox(d, "GET", path_of("/%lld", id), &entry);

    if (!error && !x4_json_text(entry, "kind"))
        error = drop_fail(d, X4_EDAMAGED, "x400d cannot read it");
    if (!error && x4_json_text_is(entry, "kind", "report")) {
        error = submission_take_report(d, entry, &is_ours);
        if (!error && !is_ours && folder_check_empty(d, path_of(DUE)))
            error = X4_EAGAIN;
    }
    if (!error && !is_ours)
        error = download(d, entry);
    json_decref(entry);
    return error;
}

/* ---- from ARRIVED to "in" -------------------------------------------------------------------- */

/* The description goes first, so that it is there for whoever sees the file. What was delivered
 * before the folders were restored, or was queued at their backup, may have been in "in" already,
 * so a person must decide. */
static int publish_file(struct drop *d, const char *key, const json_t *manifest, const char *name)
{
    static const char *const endings[] = {".json", ""};
    const char *partner = x4_json_text_or(manifest, "partner", "");
    const int64_t submitted_ms = x4_json_int(manifest, "submitted-ms");
    const bool is_old = strcmp(key, key_at(d->restored_ms, 0).text) < 0 ||
                        (submitted_ms > 0 && submitted_ms < d->queued_ms);
    const struct path to = path_of("%s/%s", partner, is_old ? "restored-in" : "in");

    for (size_t i = 0; i < sizeof(endings) / sizeof(*endings); i++) {
        const struct path from = path_of(ARRIVED "/%s/%s%s", key, name, endings[i]);
        struct stat about;
        int error = file_stat(d, from, &about);

        if (error == X4_ENOTFOUND)
            continue;
        if (!error && is_old)
            error = folder_make(d, to, 0770);
        if (!error)
            error = file_move(d, from, path_of("%s/%s%s", to.text, name, endings[i]));
        if (error)
            return error;
        if (!*endings[i])
            LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_ARRIVED, EV_STR("partner", partner),
                      EV_STR("file", name), EV_STR("mts-id", x4_json_text(manifest, "mts-id")));
    }
    return X4_OK;
}

static int publish(struct drop *d, const char *key)
{
    json_t *manifest;
    int error = file_load_json(d, path_of(ARRIVED "/%s/" MANIFEST, key), &manifest);
    const json_t *files = json_object_get(manifest, "files");

    if (error) /* Without a manifest there are no files, or no more. */
        return error == X4_ENOTFOUND ? X4_OK : error;
    error = folders_make_for(d, x4_json_text_or(manifest, "partner", ""), false);
    for (size_t i = 0; !error && i < json_array_size(files); i++)
        error = publish_file(d, key, manifest, json_string_value(json_array_get(files, i)));
    if (!error)
        error = repetition_remember(d, x4_json_text_or(manifest, "fingerprint", ""));
    json_decref(manifest);
    return error;
}

/* ---- the mailbox ----------------------------------------------------------------------------- */

/* Marking a message as read sends its receipt if the mailbox is set to, and keeps its deletion from
 * causing a non-receipt. */
static int take_entry(struct drop *d, const json_t *listed)
{
    const long long id = x4_json_int(listed, "entry");
    const struct path key = key_of(listed), folder = path_of(ARRIVED "/%s", key.text);
    struct stat about;
    int error = file_stat(d, folder, &about);

    arena_reset(&d->scratch);
    if (error == X4_ENOTFOUND)
        error = fetch(d, id);
    if (!error)
        error = publish(d, key.text);
    if (!error && x4_json_text_is(listed, "kind", "message"))
        error = call_mailbox(d, "POST", path_of("/%lld/read", id), NULL);
    if (!error)
        error = call_mailbox(d, "DELETE", path_of("/%lld", id), NULL);
    if (error)
        return drop_fail(d, error, "entry %lld stays in the mailbox: %s", id, d->why);
    d->has_more = true;
    flow_succeeded(&d->out, clock_wall_ms());
    return folder_remove(d, folder);
}

/* Finishes an arrival whose entry is gone, because we died after deleting it or somebody else has.
 */
static int finish_orphan(struct drop *d, int folder, const char *key, void *ctx)
{
    const int error = publish(d, key);

    (void)folder;
    (void)ctx;
    return error ? error : folder_remove(d, path_of(ARRIVED "/%s", key));
}

/* An entry that fails must not hold up the others, so it is passed over until the next pass. */
static void pass_over(struct drop *d, int error)
{
    d->reading.retry_ms = d->reading.retry_ms ? d->reading.retry_ms : clock_ms() + DROP_RETRY_MS;
    if (error != X4_EAGAIN && !d->reading.has_failed) {
        fault_set(d, &d->unread, true);
        flow_failed(&d->out, clock_wall_ms(), d->unread.told);
        d->reading.has_failed = true;
    }
}

void incoming_turn(struct drop *d)
{
    const int64_t until_ms = clock_ms() + DROP_TURN_MS;
    size_t done = 0;
    json_t *page;
    int error;

    if (d->reading.is_at_end && clock_ms() >= d->reading.retry_ms)
        memset(&d->reading, 0, sizeof(d->reading));
    error = call_mailbox(d, "GET",
                         path_of("?after=%lld&limit=%d", (long long)d->reading.after, PAGE), &page);
    if (!error && !d->reading.after && !json_array_size(page))
        error = folder_each(d, path_of(ARRIVED), finish_orphan, NULL);
    if (error)
        fault_set(d, &d->unread, true);
    while (done < json_array_size(page) && d->is_admitted && (!done || clock_ms() < until_ms)) {
        const json_t *listed = json_array_get(page, done++);
        const int result = take_entry(d, listed);

        if (result)
            pass_over(d, result);
        /* If x400d has gone, this entry is the first when it is back, which keeps the order. */
        if (d->is_admitted)
            d->reading.after = x4_json_int(listed, "entry");
    }
    d->reading.is_at_end = page && d->is_admitted && done == json_array_size(page) && done < PAGE;
    d->has_more |= page && d->is_admitted && !d->reading.is_at_end;
    if (!error && d->reading.is_at_end && !d->reading.has_failed)
        fault_set(d, &d->unread, false);
    json_decref(page);
}
