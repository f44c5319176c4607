/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the list of attempts of each interchange. */
#include "prog/x400drop/records/attempts.h"

#include "base/hash.h"
#include "prog/x400drop/core/interchanges.h"
#include "prog/x400drop/records/internal.h"
#include "prog/x400drop/settings/settings.h"

enum { ATTEMPTS_MAX = 16 };

/* A copy for another address is not a repetition. */
static struct path digest_path(const char *address, const json_t *digest)
{
    return path_of(REPEATS "/%016llx-%s",
                   (unsigned long long)hash_caseless(HASH_START, slice_str(address)),
                   json_string_value(digest));
}

int attempts_load(struct drop *d, const char *address, const json_t *digest, json_t **attempts)
{
    const struct path path = digest_path(address, digest);
    struct stat about;
    int error = file_load_json(d->context, path, attempts);

    if (error != X4_EDAMAGED)
        return error == X4_ENOTFOUND ? X4_OK : error;
    error = file_stat(d->context, path, &about);
    if (error)
        return error;
    *attempts = json_pack("[{s:o}]", "time", time_json((int64_t)about.st_mtime * SECOND_MS));
    return *attempts ? X4_OK : drop_fail(d, X4_ENOMEM, "out of memory");
}

/* A record without results was refused, or comes from release 0.7 or earlier. */
static bool has_certainly_failed(const json_t *submission)
{
    if (json_object_get(json_object_get(submission, "own"), "results"))
        return x4_json_flag(submission, "resend-safe");
    return submission_state(submission) != SUBMISSION_UNCERTAIN;
}

static json_t *attempt_of(const json_t *submission)
{
    const json_t *own = json_object_get(submission, "own");
    const char *id = member(submission, "id");
    const char *time = member(json_object_get(submission, "times"), "taken");
    const struct path file =
        path_of("%s/failed/%s", member(submission, "partner"), member(submission, "failed-file"));

    if (!submission_has_failed(submission))
        return json_pack("{s:s, s:s}", "id", id, "time", time);
    return json_pack("{s:s, s:s, s:s, s:o*, s:s, s:s*, s:s*}", "id", id, "time", time, "result",
                     has_certainly_failed(submission) ? "failed" : "uncertain", "file",
                     json_string(file.text), "version", member(own, "failed-version"), "identity",
                     x4_json_text(own, "failed-identity"), "folders",
                     x4_json_text(own, "failed-folders"));
}

/* Returns the index of the submission's attempt, or the size of the list. A single unknown
 * submission is this one, unless this one is a deliberate repetition. */
static size_t find_attempt(const json_t *attempts, const json_t *submission)
{
    const bool is_repetition = x4_json_flag(json_object_get(submission, "own"), "repetition") ||
                               x4_json_text(submission, "resend-of");
    const bool is_unknown =
        json_array_size(attempts) == 1 && !x4_json_text(json_array_get(attempts, 0), "id");

    if (is_unknown && !is_repetition)
        return 0;
    JSON_FOR_AT(i, attempt, attempts) {
        if (x4_json_text_is(attempt, "id", member(submission, "id")))
            return i;
    }
    return json_array_size(attempts);
}

/* A failed attempt matters only while it is the latest. */
static void make_room(json_t *attempts)
{
    for (size_t i = json_array_size(attempts); i-- > 0;) {
        if (x4_json_text_is(json_array_get(attempts, i), "result", "failed"))
            json_array_remove(attempts, i);
    }
    if (json_array_size(attempts) >= ATTEMPTS_MAX)
        json_array_remove(attempts, 0);
}

/* The file is not flushed. A journalling file system commits at least its name with the status
 * file, which is flushed next, and each report writes the file again if necessary. */
static int record_attempt(struct drop *d, const json_t *submission, const json_t *digest,
                          json_t *attempt)
{
    const char *address = member(submission, "to");
    json_t *attempts;
    size_t index;
    int error = attempts_load(d, address, digest, &attempts);

    if (error)
        return error;
    if (!attempts)
        attempts = json_array();
    index = find_attempt(attempts, submission);
    if (json_equal(attempt, json_array_get(attempts, index))) {
        json_decref(attempts);
        return X4_OK;
    }
    if (index < json_array_size(attempts)) {
        error = json_array_set(attempts, index, attempt);
    } else {
        make_room(attempts);
        error = json_array_append(attempts, attempt);
    }
    if (error)
        error = drop_fail(d, X4_ENOMEM, "out of memory");
    else
        error = file_save_json_as(d->context, digest_path(address, digest), attempts, SAVE_CACHED);
    json_decref(attempts);
    return error;
}

static const json_t *digests_of(const json_t *submission)
{
    return json_object_get(json_object_get(submission, "own"), "digests");
}

int attempts_record(struct drop *d, const json_t *submission)
{
    const json_t *digests = digests_of(submission);
    json_t *attempt;
    int error;

    if (!digests)
        return X4_OK;
    attempt = attempt_of(submission);
    error = folder_make(d->context, path_of(REPEATS), 0700);
    for (size_t i = 0; !error && i < json_array_size(digests); i++)
        error = record_attempt(d, submission, json_array_get(digests, i), attempt);
    json_decref(attempt);
    return error;
}

/* ---- upgrading from release 0.6 -------------------------------------------------------------- */

/* A file may stay in "failed" for longer than its record is kept. Its result is then unknown. */
static json_t *rebuild_record(struct drop *d, const json_t *note, const struct stat *about_note)
{
    const char *failed = member(note, "file");
    const char *slash = strrchr(failed, '/');
    const struct partner *partner =
        partner_named(d, path_of("%.*s", (int)strcspn(failed, "/"), failed).text);
    struct file_scan scan = {.count = 0};
    struct path file = path_of("%s", failed);
    json_t *record = NULL;
    struct stat about;

    if (!slash || !partner->address_count)
        return NULL;
    if (!file_exists(d->context, file))
        file = path_of("%s/out%s", partner->name, slash);
    if (file_stat(d->context, file, &about) == X4_OK && file_scan_path(d, file, &about, &scan))
        record = json_pack("{s:s, s:s, s:s, s:s, s:s, s:{s:o}, s:{s:O*, s:s}}", "id",
                           member(note, "id"), "state", submission_state_name(SUBMISSION_UNCERTAIN),
                           "partner", partner->name, "failed-file", slash + 1, "to",
                           conf_item(&partner->settings, "addresses", 0), "times", "taken",
                           time_json((int64_t)about_note->st_mtime * SECOND_MS), "own", "digests",
                           scan.digests, "failed-version", member(note, "version"));
    file_scan_clear(&scan);
    return record;
}

static bool is_newer(const struct stat *a, const struct stat *b)
{
    if (a->st_mtim.tv_sec != b->st_mtim.tv_sec)
        return a->st_mtim.tv_sec > b->st_mtim.tv_sec;
    return a->st_mtim.tv_nsec > b->st_mtim.tv_nsec;
}

/* Each submission renewed the modification time of its interchanges. */
static bool was_submitted_again(struct drop *d, const json_t *submission, const struct stat *note)
{
    JSON_FOR(digest, digests_of(submission)) {
        const struct path path = digest_path(member(submission, "to"), digest);
        struct stat about;

        if (file_stat(d->context, path, &about) == X4_OK && is_newer(&about, note))
            return true;
    }
    return false;
}

static int convert_note(struct drop *d, struct path path, const json_t *note)
{
    json_t *submission;
    struct stat about;
    int error = file_stat(d->context, path, &about);

    if (error)
        return error;
    submission_load(d, member(note, "id"), &submission);
    if (!submission)
        submission = rebuild_record(d, note, &about);
    if (was_submitted_again(d, submission, &about))
        json_object_set_new(json_object_get(submission, "own"), "repetition", json_true());
    error = attempts_record(d, submission);
    json_decref(submission);
    return error ? error : file_remove(d->context, path);
}

/* A note is named "note INODE VERSION". Only the notes about failed files have an id. */
static int upgrade_if_note(struct drop *d, int folder, const char *name, void *unused)
{
    const struct path path = path_of(REPEATS "/%s", name);
    const char *space;
    json_t *note;
    int error = X4_OK;

    (void)folder, (void)unused;
    if (!slice_has_prefix(slice_str(name), NOTE_PREFIX) || file_load_json(d->context, path, &note))
        return X4_OK;
    space = strchr(name + strlen(NOTE_PREFIX), ' ');
    if (space && x4_json_text(note, "id")) {
        json_object_set_new(note, "version", json_string(space + 1));
        error = convert_note(d, path, note);
    }
    json_decref(note);
    return error;
}

int attempts_upgrade(struct drop *d)
{
    return folder_each(d, path_of(REPEATS), upgrade_if_note, NULL);
}
