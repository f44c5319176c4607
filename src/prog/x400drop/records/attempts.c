/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the list of attempts of each interchange. */
#include "prog/x400drop/records/attempts.h"

#include "base/hash.h"
#include "prog/x400drop/records/internal.h"

enum { ATTEMPTS_MAX = 16 };

struct path attempts_path(const char *address, const json_t *digest)
{
    return path_of(REPEATS "/%016llx-%s",
                   (unsigned long long)hash_caseless(HASH_START, slice_str(address)),
                   json_string_value(digest));
}

int attempts_load(struct drop *d, const char *address, const json_t *digest, json_t **attempts)
{
    const struct path path = attempts_path(address, digest);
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

/* A record has no results until a report or tracking has been weighed. */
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
        error =
            file_save_json_as(d->context, attempts_path(address, digest), attempts, SAVE_CACHED);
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
