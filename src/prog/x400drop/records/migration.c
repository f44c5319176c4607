/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the records of release 0.8 and earlier, which have no version. Each step replaces one
 * file atomically and may be repeated, and the version is written last. After a crash, the
 * migration therefore simply starts again. */
#include "prog/x400drop/records/migration.h"

#include "base/hash.h"
#include "prog/x400drop/core/interchanges.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/records/attempts.h"
#include "prog/x400drop/records/internal.h"
#include "prog/x400drop/settings/settings.h"

#include <fcntl.h>
#include <sys/file.h>

#define VERSION_FILE WORK "/version"

enum { VERSION = 1 };

/* ---- entries that were fetched from a provider by release 0.4 or 0.5 ------------------------- */

/* Release 0.4 kept no record of them. The folders alone do not prove that it has used the mailbox,
 * because they are created even if the provider rejects the login or the listing. */
static bool has_used_provider_without_record(struct drop *d)
{
    static const char *const folders[] = {SEEN, ARRIVED, FOLLOWED, DUE};
    json_auto_t *identity = NULL;

    file_load_json(d->context, path_of(IDENTITY), &identity);
    if (!drop_has_provider(d) || x4_json_flag(identity, "records-first-listing"))
        return false;
    /* That release wrote this file only when it used x400d instead of a provider. */
    if (file_check_absent(d->context, path_of(WORK "/mailbox")) != X4_OK)
        return false;
    for (size_t i = 0; i < sizeof(folders) / sizeof(*folders); i++) {
        if (folder_check_empty(d, path_of("%s", folders[i])) == X4_EEXIST)
            return true;
    }
    return false;
}

/* Releases 0.6 to 0.8 passed that time on until they had listed the mailbox. Returns 0 if it is
 * unknown. */
static int64_t last_run_without_claims_ms(struct drop *d)
{
    json_auto_t *health = NULL;

    file_load_json(d->context, path_of(HEALTH), &health);
    if (json_object_get(health, "previous-run-ms"))
        return x4_json_int(health, "previous-run-ms");
    return x4_json_int(health, "time-ms");
}

/* These releases made no claims, but cannot have fetched mail that arrived after their last run.
 * The hour allows for the provider's clock. */
static int migrate_claims(struct drop *d)
{
    const int64_t last_run_ms = last_run_without_claims_ms(d);
    json_auto_t *record = NULL;
    const int error = file_load_json(d->context, path_of(FETCH_CLAIMS), &record);

    if (error == X4_ENOTFOUND && has_used_provider_without_record(d))
        record = json_pack("{s:s, s:{}}", "mailbox", d->provider.account.address, "entries");
    else if (error) /* The first round creates a missing record, and reports a damaged one. */
        return error == X4_ENOTFOUND || error == X4_EDAMAGED ? X4_OK : error;
    if (json_object_get(record, "claimed"))
        return X4_OK;
    json_object_set_new(record, "claimed", json_object());
    if (last_run_ms)
        json_object_set_new(record, "claimed-until-ms", json_integer(last_run_ms + HOUR_MS));
    return file_save_json(d->context, path_of(FETCH_CLAIMS), record);
}

/* ---- the notes of release 0.6 about the files in "failed", which become attempts ------------- */

static const json_t *digests_of(const json_t *submission)
{
    return json_object_get(json_object_get(submission, "own"), "digests");
}

/* A file may stay in "failed" for longer than its record is kept. Its result is then unknown. If
 * the partner's address is a name that x400d has yet to resolve, the file is held when it is moved
 * back. */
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
        const struct path path = attempts_path(member(submission, "to"), digest);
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
static int migrate_if_note(struct drop *d, int folder, const char *name, void *unused)
{
    const struct path path = path_of(REPEATS "/%s", name);
    const char *space;
    json_t *note;
    int error = X4_OK;

    (void)folder, (void)unused;
    if (!client_keeps_waiting(d->client))
        return X4_EBUSY;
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

/* ---- the records of submissions -------------------------------------------------------------- */

/* Up to release 0.6, the name of the index file depended on how the domain was spelled. Releases
 * 0.7 and 0.8 wrote both files. */
static struct path old_index_path(const char *mts_id)
{
    return path_of(SUBMITTED "/%016llx",
                   (unsigned long long)hash_caseless(HASH_START, slice_str(mts_id)));
}

static int migrate_index(struct drop *d, const char *mts_id)
{
    const struct path old_path = old_index_path(mts_id);
    const struct path path = submission_index_path(mts_id);
    struct stat about;
    const int error = file_stat(d->context, old_path, &about);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    if (strcmp(old_path.text, path.text) == 0)
        return X4_OK;
    if (file_exists(d->context, path))
        return file_remove(d->context, old_path);
    return file_rename(d->context, old_path, path, FLUSH_TARGET);
}

/* Up to release 0.7, a record had no results, but only the reported addresses of each row. */
static void add_results_of_row(json_t *results, const json_t *row, json_int_t number)
{
    const bool is_list = submission_state(row) == SUBMISSION_MEMBER_FAILED;

    JSON_FOR_MEMBER(address, time, json_object_get(row, "delivered-to"))
        json_array_append_new(results, json_pack("{s:s, s:I, s:b}", "address", address, "number",
                                                 number, "delivered", true));
    JSON_FOR_MEMBER(address, text, json_object_get(row, "not-delivered-to")) {
        json_t *result = json_pack("{s:s, s:I, s:b, s:O}", "address", address, "number", number,
                                   "member", is_list, "text", text);

        json_object_set(result, "reason", json_object_get(row, "reason-code"));
        json_object_set(result, "diagnostic", json_object_get(row, "diagnostic-code"));
        json_object_set(result, "supplementary", json_object_get(row, "supplementary"));
        json_array_append_new(results, result);
    }
}

static int migrate_results(struct drop *d, struct path path, json_t *submission)
{
    json_t *own = json_object_get(submission, "own");
    json_auto_t *results = json_array();
    json_int_t number = 0;

    if (json_object_get(own, "results"))
        return X4_OK;
    add_results_of_row(results, submission, 1);
    JSON_FOR_MEMBER(name, row, json_object_get(submission, "addressees")) {
        if (x4_json_text(row, "address"))
            add_results_of_row(results, row, ++number);
    }
    if (json_array_size(results) == 0)
        return X4_OK;
    json_object_set(own, "results", results);
    return file_save_json(d->context, path, submission);
}

static int migrate_submission(struct drop *d, int folder, const char *id, void *folder_path)
{
    const struct path path = path_of("%s/%s", ((struct path *)folder_path)->text, id);
    json_auto_t *submission = NULL;
    int error;

    (void)folder;
    if (!client_keeps_waiting(d->client))
        return X4_EBUSY;
    error = file_load_json(d->context, path, &submission);
    if (error) /* A damaged record is reported when it is needed, and must not stop other files. */
        return error == X4_EDAMAGED ? X4_OK : error;
    error = migrate_index(d, member(submission, "mts-id"));
    return error ? error : migrate_results(d, path, submission);
}

/* ---- notices --------------------------------------------------------------------------------- */

/* Release 0.8 kept notices in folders of their own, under names without NOTICE. */
struct old_notices {
    const char *partner, *folder;
};

static int move_old_notice(struct drop *d, int folder, const char *name, void *ctx)
{
    const struct old_notices *old = ctx;
    const bool is_json = name_ends_in(name, ".json");
    const int stem = (int)(strlen(name) - (is_json ? strlen(".json") : 0));
    struct stat about;

    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) || !S_ISREG(about.st_mode))
        return X4_OK;
    if (folder_make(d->context, path_of("%s/failed", old->partner), 0770) == X4_OK)
        file_move_new(
            d->context, path_of("%s/%s/%s", old->partner, old->folder, name),
            path_of("%s/failed/%.*s%s", old->partner, stem, name, is_json ? JSON_NOTICE : NOTICE));
    return X4_OK;
}

/* A file that cannot be moved does not prevent the start. outgoing_inspect() reports it. */
static int move_old_notices(struct drop *d, int top, const char *partner, void *ctx)
{
    static const char *const folders[] = {"warnings", "bounces", NULL};

    (void)top, (void)ctx;
    for (const char *const *folder = folders; *folder; folder++) {
        const struct path path = path_of("%s/%s", partner, *folder);
        struct old_notices old = {partner, *folder};

        if (file_exists(d->context, path) && folder_each(d, path, move_old_notice, &old) == X4_OK)
            folder_remove_empty(d->context, path);
    }
    return X4_OK;
}

/* ---- the version ----------------------------------------------------------------------------- */

/* An unreadable version counts as none, because repeating the migration does no harm. */
static int64_t stored_version(struct drop *d)
{
    json_auto_t *stored = NULL;

    file_load_json(d->context, path_of(VERSION_FILE), &stored);
    return x4_json_int(stored, "version");
}

int migration_check_version(struct drop *d)
{
    const int64_t version = stored_version(d);

    if (version <= VERSION)
        return X4_OK;
    return drop_fail(d, X4_ECONFIG,
                     "the records in " WORK " have version %lld, but this release supports version "
                     "%d; run the newer x400drop that wrote them, or restore a backup from before "
                     "the upgrade",
                     (long long)version, VERSION);
}

/* The notes come before the submissions, because a failure without results counts as certain. */
static int migrate(struct drop *d)
{
    json_auto_t *version = json_pack("{s:i}", "version", VERSION);
    int error = migrate_claims(d);

    if (!error && file_check_absent(d->context, path_of(REPEATS)) != X4_OK)
        error = folder_each(d, path_of(REPEATS), migrate_if_note, NULL);
    if (!error)
        error = folder_each(d, path_of(DUE), migrate_submission, &(struct path){DUE});
    if (!error)
        error = folder_each(d, path_of(FOLLOWED), migrate_submission, &(struct path){FOLLOWED});
    if (!error)
        error = folder_each(d, path_of("."), move_old_notices, NULL);
    return error ? error : file_save_json(d->context, path_of(VERSION_FILE), version);
}

int migration_run(struct drop *d)
{
    int error = X4_OK;

    if (stored_version(d) < VERSION) {
        /* Otherwise a backup could contain the new version together with old records. */
        flock(d->work, LOCK_SH);
        error = migrate(d);
        flock(d->work, LOCK_UN);
    }
    return drop_is_stopping(d) ? X4_OK : error;
}
