/* SPDX-License-Identifier: Apache-2.0 */
/* Pauses while the folders are being backed up, checks their state, and finds the files that a
 * restored x400d has lost. */
#include "prog/x400drop/service/backup.h"

#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/records/migration.h"
#include "prog/x400drop/records/records.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

/* x400-backup uses two locks. It locks the file WORK/backup to prevent our next round, and then
 * WORK itself to wait for the end of the current round. With a single lock, a busy x400drop would
 * starve it. */
bool backup_allows_round(struct drop *d)
{
    struct stat about;
    bool is_backup_running, is_overdue;
    int fd;

    flock(d->work, LOCK_SH | LOCK_NB);
    fd = openat(d->work, "backup", O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    is_backup_running = fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) && errno == EWOULDBLOCK;
    is_overdue = is_backup_running && !fstat(fd, &about) &&
                 about.st_mtime < (clock_wall_ms() - HOUR_MS) / SECOND_MS;
    if (is_overdue)
        drop_fail(d, X4_EBUSY, "a backup has been running for over an hour");
    fault_set(d, FAULT_LONG_BACKUP, "", is_overdue);
    if (fd >= 0)
        close(fd);
    return !is_backup_running;
}

void backup_end_round(struct drop *d)
{
    flock(d->work, LOCK_UN);
}

static int return_if_lost(struct drop *d, int folder, const char *id, void *span)
{
    json_t *record;
    int error = file_load_json(d->context, path_of(FOLLOWED "/%s", id), &record);
    const char *sent = x4_json_text_or(json_object_get(record, "times"), "sent", "");
    const bool is_in_span = strcmp(sent, x4_json_text_or(span, "from", "")) >= 0 &&
                            strcmp(sent, x4_json_text_or(span, "until", "")) <= 0;

    (void)folder;
    if (!error && submission_is_under_way(record) && is_in_span) {
        json_object_del(record, "state"); /* This allows the state to move backwards. */
        submission_advance(record, SUBMISSION_UNCERTAIN,
                           "x400d was restored from a backup taken before the file was sent; check "
                           "with the partner before resending the file");
        error = submission_settle(d, record);
    }
    json_decref(record);
    return error;
}

int backup_return_lost_files(struct drop *d)
{
    const struct path path = {WORK "/lost-span"};
    json_t *span = json_object_get(d->client->mailbox, "lost-span");
    json_t *done;
    int error = X4_OK;

    if (!span)
        return X4_OK;
    file_load_json(d->context, path, &done);
    if (!json_equal(span, done)) {
        error = folder_each(d, path_of(FOLLOWED), return_if_lost, span);
        if (!error)
            error = file_save_json(d->context, path, span);
    }
    json_decref(done);
    return error;
}

static int check_json(struct drop *d, struct path path)
{
    json_t *value;
    const int error = file_load_json(d->context, path, &value);

    json_decref(value);
    return error;
}

static int check_record(struct drop *d, int folder, const char *id, void *parent)
{
    (void)folder;
    return check_json(d, path_of("%s/%s", ((struct path *)parent)->text, id));
}

/* A file without a record would never be sent or returned. */
static int check_taken_file(struct drop *d, int folder, const char *id, void *unused)
{
    struct stat about;

    (void)folder, (void)unused;
    if (file_stat(d->context, path_of(DUE "/%s", id), &about) == X4_OK ||
        file_stat(d->context, path_of(FOLLOWED "/%s", id), &about) == X4_OK)
        return X4_OK;
    return drop_fail(d, X4_EDAMAGED, TAKEN "/%s: the record of this file is missing", id);
}

int backup_check_state(struct drop *d, const char *directory)
{
    static const char *const others[] = {SUBMITTED, ARRIVED, SEEN};
    struct stat about;
    int error;

    d->context->root = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (d->context->root < 0)
        return drop_fail(d, X4_EIO, "%s: %s", directory, strerror(errno));
    error = check_json(d, path_of(IDENTITY));
    if (error == X4_ENOTFOUND && file_stat(d->context, path_of(DUE), &about) == X4_ENOTFOUND)
        return X4_OK; /* x400drop has never run here. */
    if (!error)
        error = migration_check_version(d);
    if (!error)
        error = folder_each(d, path_of(DUE), check_record, &(struct path){DUE});
    if (!error)
        error = folder_each(d, path_of(FOLLOWED), check_record, &(struct path){FOLLOWED});
    if (!error)
        error = folder_each(d, path_of(TAKEN), check_taken_file, NULL);
    for (size_t i = 0; !error && i < sizeof(others) / sizeof(*others); i++)
        error = file_stat(d->context, path_of("%s", others[i]), &about);
    return error;
}
