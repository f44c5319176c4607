/* SPDX-License-Identifier: Apache-2.0 */
/* Fills and expires the folders "sent" and "received".
 *
 * Keeping a file needs no flush. Its data was flushed before it was sent, so a power failure can
 * only undo the move or damage the copy of the status file. Both are repaired from the record. */
#include "prog/x400drop/records/history.h"

#include "base/ascii.h"
#include "prog/x400drop/core/expiry_clock.h"
#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/core/interchanges.h"
#include "prog/x400drop/records/internal.h"
#include "prog/x400drop/records/repeats.h"

#include <fcntl.h>
#include <stdlib.h>

enum { FOLDER_MODE = 0750, LARGE_HISTORY = 10000 };

int64_t history_days(const struct drop *d)
{
    const int64_t keep = conf_int(&d->settings, "keep");
    const int64_t keep_sent = conf_int(&d->settings, "keep-sent");

    return keep_sent > keep ? keep_sent : keep;
}

struct path history_sent_path(const json_t *submission)
{
    return path_of("%s/" SENT "/%s-%s", member(submission, "partner"), member(submission, "id"),
                   safe_name(member(submission, "file")).text);
}

static struct path status_copy_path(const json_t *submission)
{
    return path_of("%s/" SENT "/%s.json", member(submission, "partner"), member(submission, "id"));
}

static struct path folder_of(const json_t *record, const char *name)
{
    return path_of("%s/%s", member(record, "partner"), name);
}

/* Raises or clears the warning about the folder. Returns true if there was no error. */
static bool note_result(struct drop *d, struct path folder, int error)
{
    if (error)
        failure_add_prefix(&d->context->failure,
                           path_of("a file is not recorded in %s", folder.text).text);
    fault_set(d, FAULT_CLEANUP, folder.text, error);
    return !error;
}

/* The folder almost always exists, so it is created only after a failure. */
static bool move_into(struct drop *d, struct path folder, struct path from, struct path to,
                      enum flush flush)
{
    int error = file_rename(d->context, from, to, flush);

    if (error && folder_make(d->context, folder, FOLDER_MODE) == X4_OK)
        error = file_rename(d->context, from, to, flush);
    return note_result(d, folder, error);
}

bool history_keep_file(struct drop *d, const json_t *submission)
{
    const struct path taken = submission_path(submission, TAKEN);

    if (file_check_absent(d->context, taken) == X4_OK)
        return true;
    return move_into(d, folder_of(submission, SENT), taken, history_sent_path(submission),
                     FLUSH_NONE);
}

static bool write_status_copy(struct drop *d, json_t *submission, enum save how)
{
    int error;

    if (!file_exists(d->context, history_sent_path(submission)))
        return true;
    error = submission_write_status(d, submission, status_copy_path(submission), how);
    return note_result(d, folder_of(submission, SENT), error);
}

void history_keep_status(struct drop *d, json_t *submission)
{
    if (submission_state(submission) > SUBMISSION_SENT)
        write_status_copy(d, submission, SAVE_CACHED);
}

int history_forget_status(struct drop *d, const json_t *submission)
{
    return file_remove(d->context, status_copy_path(submission));
}

/* A file is also still in TAKEN if no delivery report was requested. */
bool history_finish(struct drop *d, json_t *submission)
{
    json_t *copy;
    bool is_current;

    if (conf_int(&d->settings, "keep-sent") <= conf_int(&d->settings, "keep"))
        return true;
    /* The partner's folders may have been removed. If this fails, so does the next step. */
    if (file_exists(d->context, submission_path(submission, TAKEN)))
        folders_make_for(d, member(submission, "partner"), true);
    if (!history_keep_file(d, submission))
        return false;
    file_load_json(d->context, status_copy_path(submission), &copy);
    is_current = x4_json_text_is(copy, "state", member(submission, "state"));
    json_decref(copy);
    return is_current || write_status_copy(d, submission, SAVE_DURABLE);
}

int history_add_received(struct drop *d, struct path arrived_file)
{
    const struct path from = path_of("%s" RECEIVED_SUFFIX, arrived_file.text);
    struct path folder;
    json_t *record;
    int error = file_load_json(d->context, from, &record);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    folder = folder_of(record, RECEIVED);
    move_into(d, folder, from, path_of("%s/%s.json", folder.text, member(record, "id")),
              FLUSH_TARGET);
    interchanges_log(d, record);
    json_decref(record);
    return X4_OK;
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static int note_if_latest(struct drop *d, int folder, const char *name, void *unused)
{
    const struct path id = path_of("%.*s", ID_LENGTH, name);

    (void)folder, (void)unused;
    if (is_id(id.text) && strcmp(id.text, d->last_unlimited_id.text) > 0)
        d->last_unlimited_id = id;
    return X4_OK;
}

/* Other names in the top folder have no SENT, and a folder that cannot be listed cannot expire. */
static int find_latest_sent(struct drop *d, int top, const char *partner, void *unused)
{
    (void)top, (void)unused;
    folder_each(d, path_of("%s/" SENT, partner), note_if_latest, NULL);
    return X4_OK;
}

static bool load_last_unlimited_id(struct drop *d, struct path path)
{
    json_auto_t *note = NULL;
    const char *id;

    file_load_json(d->context, path, &note);
    id = x4_json_text(note, "last-id");
    if (!id || (*id && !is_id(id)))
        return false;
    d->last_unlimited_id = path_of("%s", id);
    return true;
}

/* If the note is damaged or cannot be saved, a start finds a later ID, and so only keeps more. */
void history_open(struct drop *d)
{
    const struct path path = {WORK "/kept-without-limit"};
    const struct path after_all_ids = {"~"};
    const bool is_default = !json_object_get(d->settings.json, "keep-sent");
    json_auto_t *note = NULL;

    if (load_last_unlimited_id(d, path)) {
        if (!is_default)
            d->last_unlimited_id = (struct path){""};
        return;
    }
    if (is_default && folder_each(d, path_of("."), find_latest_sent, NULL)) {
        d->last_unlimited_id = after_all_ids;
        return;
    }
    note = json_pack("{s:s}", "last-id", d->last_unlimited_id.text);
    file_save_json(d->context, path, note);
}

static int repair_status_copy(struct drop *d, const char *id)
{
    json_t *submission;
    int error = submission_load(d, id, &submission);

    if (submission)
        write_status_copy(d, submission, SAVE_DURABLE);
    json_decref(submission);
    return error;
}

/* The age of a sent file is that of its status copy, because the application chose the file's own
 * modification time. Names that we have not created are left alone. */
static int expire_sent(struct drop *d, int folder, const char *name, void *place)
{
    const struct path id = path_of("%.*s", ID_LENGTH, name);
    const struct path status = path_of("%s.json", id.text);
    struct stat about;
    bool has_status;

    if (!is_id(id.text) || strcmp(id.text, d->last_unlimited_id.text) <= 0)
        return X4_OK;
    has_status = !fstatat(folder, status.text, &about, AT_SYMLINK_NOFOLLOW) && about.st_size > 0;
    if (!has_status && fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW))
        return X4_OK;
    if (expiry_clock_is_older_than(d, has_status ? about.st_mtime : about.st_ctime,
                                   conf_int(&d->settings, "keep-sent")))
        return file_remove(d->context, path_of("%s/%s", (const char *)place, name));
    return has_status ? X4_OK : repair_status_copy(d, id.text);
}

static bool has_after_id(const char *name, const char *text)
{
    return strlen(name) > ID_LENGTH && slice_has_prefix(slice_str(name + ID_LENGTH), text);
}

static int expire_sent_file(struct drop *d, int folder, const char *name, void *place)
{
    return has_after_id(name, "-") ? expire_sent(d, folder, name, place) : X4_OK;
}

static int expire_status_copy(struct drop *d, int folder, const char *name, void *place)
{
    return has_after_id(name, ".json") ? expire_sent(d, folder, name, place) : X4_OK;
}

static bool is_received_record(const char *name)
{
    struct path shape = path_of("%s", name);

    for (char *c = shape.text; *c; c++) {
        if (ascii_is_digit((uint8_t)*c))
            *c = '0';
    }
    return strcmp(shape.text, "00000000T000000Z-0000000000000000000-000.json") == 0;
}

/* A site may have had its own folder with this name, so only names of our form are removed. */
static int expire_received(struct drop *d, int folder, const char *name, void *place)
{
    struct stat about;

    if (!is_received_record(name))
        return X4_OK;
    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) ||
        !expiry_clock_is_older_than(d, about.st_mtime, history_days(d)))
        return X4_OK;
    return file_remove(d->context, path_of("%s/%s", (const char *)place, name));
}

struct pass {
    struct path folder;
    folder_visit_fn *visit;
    size_t count; /* the names visited so far */
    struct failure failure;
};

static int visit_and_count(struct drop *d, int folder, const char *name, void *ctx)
{
    struct pass *pass = ctx;

    pass->count++;
    return pass->visit(d, folder, name, pass->folder.text);
}

/* An error must not end the expiry for the other folders. */
static void expire_folder(struct drop *d, struct path folder, folder_visit_fn *visit,
                          struct pass *pass)
{
    struct stat about;

    if (file_stat(d->context, folder, &about) || !S_ISDIR(about.st_mode))
        return;
    pass->folder = folder;
    pass->visit = visit;
    if (folder_each(d, folder, visit_and_count, pass))
        pass->failure = d->context->failure;
}

static int expire_partner(struct drop *d, int top, const char *partner, void *pass)
{
    (void)top;
    expire_folder(d, path_of("%s/" RECEIVED, partner), expire_received, pass);
    /* Switching keep-sent off must not delete the files that have been kept. */
    if (!conf_int(&d->settings, "keep-sent"))
        return X4_OK;
    expire_folder(d, path_of("%s/" SENT, partner), expire_sent_file, pass);
    expire_folder(d, path_of("%s/" SENT, partner), expire_status_copy, pass);
    return X4_OK;
}

/* Mail waits during a pass, so a large history is expired only once a day.
 * The time of that pass is kept in a file, for the sake of --once. */
int history_expire(struct drop *d)
{
    const struct path stamp = {WORK "/history-expired"};
    struct pass pass = {.count = 0};
    struct stat about;
    int error;

    if (file_stat(d->context, stamp, &about) == X4_OK &&
        llabs(clock_wall_ms() - (int64_t)about.st_mtime * SECOND_MS) < DAY_MS)
        return X4_OK;
    error = folder_each(d, path_of("."), expire_partner, &pass);
    if (!error)
        error = repeats_expire(d);
    if (failure_is_set(&pass.failure))
        return context_fail_with(d->context, X4_EIO, pass.failure);
    if (error || pass.count < LARGE_HISTORY)
        return error;
    return file_save(d->context, stamp, &(struct ipm_source){.len = 0});
}
