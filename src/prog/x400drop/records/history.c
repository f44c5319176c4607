/* SPDX-License-Identifier: Apache-2.0 */
/* Fills and expires the folders "sent" and "received".
 *
 * Keeping a file needs no flush. Its data was flushed before it was sent, so a power failure can
 * only undo the move or damage the copy of the status file. Both are repaired from the record. */
#include "prog/x400drop/records/history.h"

#include "prog/x400drop/core/expiry_clock.h"
#include "prog/x400drop/core/interchanges.h"
#include "prog/x400drop/records/internal.h"

#include <fcntl.h>
#include <fnmatch.h>

enum { FOLDER_MODE = 0750 };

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

int history_keep_file(struct drop *d, const json_t *submission, struct path from)
{
    int error = file_check_absent(d->context, from);

    if (error != X4_EEXIST)
        return error;
    error =
        folder_make(d->context, path_of("%s/" SENT, member(submission, "partner")), FOLDER_MODE);
    return error ? error : file_rename(d->context, from, history_sent_path(submission), FLUSH_NONE);
}

static int write_status_copy(struct drop *d, json_t *submission, enum save how)
{
    if (!file_exists(d->context, history_sent_path(submission)))
        return X4_OK;
    return submission_write_status(d, submission, status_copy_path(submission), how);
}

int history_keep_status(struct drop *d, json_t *submission)
{
    if (submission_state(submission) <= SUBMISSION_SENT)
        return X4_OK;
    return write_status_copy(d, submission, SAVE_CACHED);
}

/* A file is still in TAKEN if no delivery report was requested. */
int history_finish(struct drop *d, json_t *submission)
{
    const struct path taken = submission_path(submission, TAKEN);
    json_t *copy;
    int error = X4_OK;

    if (conf_int(&d->settings, "keep-sent") <= conf_int(&d->settings, "keep"))
        return X4_OK;
    if (file_exists(d->context, taken))
        error = folders_make_for(d, member(submission, "partner"), true);
    if (!error)
        error = history_keep_file(d, submission, taken);
    if (error)
        return error;
    file_load_json(d->context, status_copy_path(submission), &copy);
    if (!x4_json_text_is(copy, "state", member(submission, "state")))
        error = write_status_copy(d, submission, SAVE_DURABLE);
    json_decref(copy);
    return error;
}

int history_add_received(struct drop *d, struct path arrived_file)
{
    const struct path from = path_of("%s" RECEIVED_SUFFIX, arrived_file.text);
    struct path folder;
    json_t *record;
    int error = file_load_json(d->context, from, &record);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    folder = path_of("%s/" RECEIVED, member(record, "partner"));
    error = folder_make(d->context, folder, FOLDER_MODE);
    if (!error)
        error = file_rename(d->context, from,
                            path_of("%s/%s.json", folder.text, member(record, "id")), FLUSH_TARGET);
    /* Earlier releases could work in a partner's folder that they could not write to. */
    if (error == X4_EDENIED) {
        failure_add_prefix(&d->context->failure, "an inbound file is not recorded");
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_TROUBLE,
                  EV_STR("detail", failure_text(&d->context->failure).text));
        error = X4_OK;
    }
    if (!error)
        interchanges_log(d, record);
    json_decref(record);
    return error;
}

/* ---- expiry ---------------------------------------------------------------------------------- */

static int repair_status_copy(struct drop *d, const char *id)
{
    json_t *submission;
    int error = submission_load(d, id, &submission);

    if (submission)
        error = write_status_copy(d, submission, SAVE_DURABLE);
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

    if (!is_id(id.text))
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

/* A site may have had its own folder with this name, so only names of our form are removed. */
static int expire_received(struct drop *d, int folder, const char *name, void *place)
{
    struct stat about;

    if (fnmatch("????????T??????Z-*-???.json", name, 0) != 0)
        return X4_OK;
    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) ||
        !expiry_clock_is_older_than(d, about.st_mtime, history_days(d)))
        return X4_OK;
    return file_remove(d->context, path_of("%s/%s", (const char *)place, name));
}

static int expire_partner(struct drop *d, int top, const char *partner, void *unused)
{
    struct path sent = path_of("%s/" SENT, partner);
    struct path received = path_of("%s/" RECEIVED, partner);
    int error = X4_OK;

    (void)top, (void)unused;
    if (file_exists(d->context, received))
        error = folder_each(d, received, expire_received, received.text);
    /* Switching keep-sent off must not delete the files that have been kept. */
    if (error || !conf_int(&d->settings, "keep-sent") || !file_exists(d->context, sent))
        return error;
    error = folder_each(d, sent, expire_sent_file, sent.text);
    return error ? error : folder_each(d, sent, expire_status_copy, sent.text);
}

int history_expire(struct drop *d)
{
    return folder_each(d, path_of("."), expire_partner, NULL);
}
