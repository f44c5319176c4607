/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the digests of sent interchanges, and the notes about held files. */
#include "prog/x400drop/records/repeats.h"

#include "base/hash.h"
#include "prog/x400drop/core/expiry_clock.h"
#include "prog/x400drop/records/history.h"
#include "prog/x400drop/records/internal.h"

#include <fcntl.h>
#include <unistd.h>

#define NOTE_PREFIX "note "

struct out_name out_name_parse(const struct drop *d, const char *name)
{
    const char *suffix = strrchr(name, '.');
    struct out_name parsed = {path_of("%s", name)};

    if (!suffix || !slice_has_prefix(slice_str(suffix), RESEND_SUFFIX))
        return parsed;
    if (strcmp(suffix, RESEND_SUFFIX) == 0) {
        parsed.is_deliberate = conf_bool(&d->settings, "hold-repeats");
    } else if (suffix[strlen(RESEND_SUFFIX)] == '-' && is_id(suffix + strlen(RESEND_SUFFIX "-"))) {
        parsed.is_deliberate = true;
        parsed.resend_of = suffix + strlen(RESEND_SUFFIX "-");
    }
    if (parsed.is_deliberate)
        parsed.original = path_of("%.*s", (int)(suffix - name), name);
    return parsed;
}

/* A copy for another address is not a repetition. */
static struct path digest_path(const char *address, const json_t *digest)
{
    return path_of(REPEATS "/%016llx-%s",
                   (unsigned long long)hash_caseless(HASH_START, slice_str(address)),
                   json_string_value(digest));
}

static struct path note_name(const struct stat *about)
{
    return path_of(NOTE_PREFIX "%llu %s", (unsigned long long)about->st_ino,
                   file_version(about).text);
}

static struct path note_path(const struct stat *about)
{
    return path_of(REPEATS "/%s", note_name(about).text);
}

/* A new copy can get the inode number and modification time of a deleted file. A late report can
 * show that an uncertain file was delivered after all. */
static bool is_back_from_failed(struct drop *d, struct path file, const json_t *note)
{
    json_t *submission;
    bool is_still_failed;

    if (!x4_json_text(note, "id") ||
        x4_json_int(note, "created-ms") != file_created_ms(d->context, file))
        return false;
    submission_load(d, member(note, "id"), &submission);
    is_still_failed = !submission || submission_has_failed(submission);
    json_decref(submission);
    return is_still_failed;
}

/* Returns X4_ENOTFOUND if all interchanges are new. */
static int describe_repeats(struct drop *d, const char *address, const struct file_scan *scan,
                            struct path *text)
{
    size_t count = 0;

    JSON_FOR_AT(i, digest, scan->digests) {
        struct stat about;
        const int error = file_stat(d->context, digest_path(address, digest), &about);

        if (error == X4_ENOTFOUND)
            continue;
        if (error)
            return error;
        if (count == 0)
            *text =
                path_of("interchange %s was already submitted at %s",
                        safe_name(member(json_array_get(scan->interchanges, i), "reference")).text,
                        utc_text((int64_t)about.st_mtime * SECOND_MS).text);
        count++;
    }
    if (count == 0)
        return X4_ENOTFOUND;
    if (count < scan->count)
        *text = path_of("%s, but the file also has new interchanges; remove the repeated ones",
                        text->text);
    else
        *text = path_of("%s; delete the file", text->text);
    return X4_OK;
}

int repeats_check(struct drop *d, const struct partner *partner, const char *name,
                  const struct file_scan *scan)
{
    const struct path file = path_of("%s/out/%s", partner->name, name);
    struct path text;
    struct stat about;
    json_t *note;
    int error;

    if (!conf_bool(&d->settings, "hold-repeats") || !partner->address_count)
        return X4_OK;
    if (scan->count == 0 || out_name_parse(d, name).is_deliberate)
        return X4_OK;
    error = file_stat(d->context, file, &about);
    if (error)
        return error;
    file_load_json(d->context, note_path(&about), &note);
    if (is_back_from_failed(d, file, note)) {
        json_decref(note);
        return X4_OK;
    }
    if (!x4_json_text(note, "text")) {
        json_decref(note);
        error = describe_repeats(d, conf_item(&partner->settings, "addresses", 0), scan, &text);
        if (error)
            return error == X4_ENOTFOUND ? X4_OK : error;
        note = json_pack("{s:o*, s:s}", "file", json_string(file.text), "text", text.text);
        /* The file is held even if this fails. */
        file_save_json(d->context, note_path(&about), note);
    }
    drop_fail(d, X4_EINVAL, "%s, or add " RESEND_SUFFIX " to the file name to send it again",
              member(note, "text"));
    json_decref(note);
    return X4_EINVAL;
}

static const json_t *digests_of(const json_t *submission)
{
    return json_object_get(json_object_get(submission, "own"), "digests");
}

/* The files have no data, so a journalling file system commits them with the status file, which is
 * flushed next. They are created again when the delivery report arrives. */
int repeats_remember(struct drop *d, const json_t *submission)
{
    /* Truncating sets the modification time, which must be that of the latest submission. */
    const int renew = submission_state(submission) <= SUBMISSION_SENT ? O_TRUNC : 0;
    const int error =
        digests_of(submission) ? folder_make(d->context, path_of(REPEATS), 0700) : X4_OK;

    if (error)
        return error;
    JSON_FOR(digest, digests_of(submission)) {
        const int fd = file_open(d->context, digest_path(member(submission, "to"), digest),
                                 O_WRONLY | O_CREAT | renew);

        if (fd < 0)
            return fd;
        close(fd);
    }
    return X4_OK;
}

int repeats_allow_return(struct drop *d, const json_t *submission, struct path failed)
{
    const struct path taken = submission_path(submission, TAKEN);
    struct stat about;
    json_t *note;
    int error;

    if (!digests_of(submission))
        return X4_OK;
    error = file_stat(d->context, taken, &about);
    if (!error)
        error = folder_make(d->context, path_of(REPEATS), 0700);
    if (error)
        return error;
    note = json_pack("{s:o*, s:s, s:I}", "file", json_string(failed.text), "id",
                     member(submission, "id"), "created-ms",
                     (json_int_t)file_created_ms(d->context, taken));
    error = file_save_json(d->context, note_path(&about), note);
    json_decref(note);
    return error;
}

void repeats_remove_note(struct drop *d, const struct stat *about)
{
    if (conf_bool(&d->settings, "hold-repeats"))
        unlinkat(d->context->root, note_path(about).text, 0);
}

static bool is_file_still_there(struct drop *d, const char *name)
{
    struct stat about;
    json_t *note;
    int error = file_load_json(d->context, path_of(REPEATS "/%s", name), &note);

    if (!error)
        error = file_stat(d->context, path_of("%s", member(note, "file")), &about);
    json_decref(note);
    return !error && strcmp(note_name(&about).text, name) == 0;
}

static int expire(struct drop *d, int folder, const char *name, void *unused)
{
    struct stat about;

    (void)unused;
    if (fstatat(folder, name, &about, 0) ||
        !expiry_clock_is_older_than(d, about.st_mtime, history_days(d)))
        return X4_OK;
    if (slice_has_prefix(slice_str(name), NOTE_PREFIX) && is_file_still_there(d, name))
        return X4_OK;
    return file_remove(d->context, path_of(REPEATS "/%s", name));
}

int repeats_expire(struct drop *d)
{
    const int error = folder_each(d, path_of(REPEATS), expire, NULL);

    return error == X4_ENOTFOUND ? X4_OK : error;
}
