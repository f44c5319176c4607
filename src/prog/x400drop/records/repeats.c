/* SPDX-License-Identifier: Apache-2.0 */
/* Decides whether a file is a repetition, and keeps the notes about held files. */
#include "prog/x400drop/records/repeats.h"

#include "prog/x400drop/core/expiry_clock.h"
#include "prog/x400drop/records/attempts.h"
#include "prog/x400drop/records/history.h"
#include "prog/x400drop/records/internal.h"

#include <fcntl.h>
#include <unistd.h>

struct out_name out_name_parse(const char *name)
{
    const char *suffix = strrchr(name, '.');
    struct out_name parsed = {path_of("%s", name)};

    if (!suffix || !slice_has_prefix(slice_str(suffix), RESEND_SUFFIX))
        return parsed;
    if (strcmp(suffix, RESEND_SUFFIX) == 0) {
        parsed.is_deliberate = true;
    } else if (suffix[strlen(RESEND_SUFFIX)] == '-' && is_id(suffix + strlen(RESEND_SUFFIX "-"))) {
        parsed.is_deliberate = true;
        parsed.resend_of = suffix + strlen(RESEND_SUFFIX "-");
    }
    if (parsed.is_deliberate)
        parsed.original = path_of("%.*s", (int)(suffix - name), name);
    return parsed;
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

/* A file in "out" that is being checked. */
struct candidate {
    struct path path;
    struct stat about;
};

/* Restoring or copying the folders gives every file a new identity, which then proves nothing. */
static bool is_another_file(struct drop *d, const json_t *attempt, const struct candidate *file)
{
    if (!x4_json_text_is(attempt, "folders", file_identity(d->context, path_of(WORK)).text))
        return false;
    return !x4_json_text_is(attempt, "identity", file_identity(d->context, file->path).text);
}

/* Moving a file back is somebody's decision, whereas another copy may be an accident. A copy can
 * have the same modification time, and a hard link even the same identity. */
static bool is_moved_back(struct drop *d, const json_t *attempt, const struct candidate *file)
{
    struct stat in_failed;

    if (!x4_json_text_is(attempt, "version", file_version(&file->about).text))
        return false;
    if (is_another_file(d, attempt, file))
        return false;
    return file_stat(d->context, path_of("%s", member(attempt, "file")), &in_failed) != X4_OK ||
           !x4_json_text_is(attempt, "version", file_version(&in_failed).text);
}

/* Returns the latest attempt that makes this file a repetition, or NULL. */
static const json_t *find_original(struct drop *d, const json_t *attempts,
                                   const struct candidate *file)
{
    for (size_t i = json_array_size(attempts); i-- > 0;) {
        const json_t *attempt = json_array_get(attempts, i);

        if (is_moved_back(d, attempt, file))
            return NULL;
        if (!x4_json_text_is(attempt, "result", "failed"))
            return attempt;
    }
    return NULL;
}

struct repeats {
    size_t repeated; /* the number of interchanges */
    bool is_uncertain;
    struct path first; /* describes the first repeated interchange */
};

static int find_repeats(struct drop *d, const char *address, const struct file_scan *scan,
                        const struct candidate *file, struct repeats *found)
{
    JSON_FOR_AT(i, digest, scan->digests) {
        const char *reference = member(json_array_get(scan->interchanges, i), "reference");
        const json_t *original;
        json_t *attempts;
        const int error = attempts_load(d, address, digest, &attempts);

        if (error)
            return error;
        original = find_original(d, attempts, file);
        if (original && found->repeated++ == 0)
            found->first = path_of("interchange %s was already submitted at %s",
                                   safe_name(reference).text, member(original, "time"));
        if (x4_json_text_is(original, "result", "uncertain"))
            found->is_uncertain = true;
        json_decref(attempts);
    }
    return X4_OK;
}

static struct path describe_repeats(const struct repeats *found, const struct file_scan *scan)
{
    const char *doubt = found->is_uncertain ? " and may not have arrived" : "";
    const char *condition = found->is_uncertain ? " if the partner confirms the arrival" : "";

    if (found->repeated < scan->count)
        return path_of("%s%s, but the file also has new interchanges; remove the repeated ones%s",
                       found->first.text, doubt, condition);
    return path_of("%s%s; delete the file%s", found->first.text, doubt, condition);
}

/* The notes were lost with the other records, so any file that was in "out" by then may have been
 * held. Returns an empty text for a later file. */
static struct path describe_loss(struct drop *d, const struct candidate *file)
{
    const int64_t lost_ms = folders_records_lost_ms(d);

    if (!lost_ms || file_changed_ms(&file->about) > lost_ms)
        return (struct path){""};
    return path_of("the file may have been sent before, because the records in " WORK " were "
                   "missing at %s; delete the file if the partner has it",
                   utc_text(lost_ms).text);
}

int repeats_check(struct drop *d, const struct partner *partner, const char *name,
                  const struct file_scan *scan)
{
    struct candidate file = {path_of("%s/out/%s", partner->name, name)};
    struct repeats found = {.repeated = 0};
    struct path text;
    json_t *note;
    int error;

    if (!partner->address_count)
        return X4_OK;
    if (scan->count == 0 || out_name_parse(name).is_deliberate)
        return X4_OK;
    error = file_stat(d->context, file.path, &file.about);
    if (!error)
        error = find_repeats(d, conf_item(&partner->settings, "addresses", 0), scan, &file, &found);
    if (error)
        return error;
    text = found.repeated ? describe_repeats(&found, scan) : describe_loss(d, &file);
    file_load_json(d->context, note_path(&file.about), &note);
    if (!*text.text)
        text = path_of("%s", member(note, "text"));
    if (strcmp(text.text, member(note, "text")) != 0) {
        x4_json_replace(&note, json_pack("{s:o*, s:s}", "file", json_string(file.path.text), "text",
                                         text.text));
        /* The file is held even if this fails. */
        folder_make(d->context, path_of(REPEATS), 0700);
        file_save_json(d->context, note_path(&file.about), note);
    }
    json_decref(note);
    if (!*text.text)
        return X4_OK;
    return drop_fail(d, X4_EINVAL, "%s, or add " RESEND_SUFFIX " to the file name to send it again",
                     text.text);
}

void repeats_remove_note(struct drop *d, const struct stat *about)
{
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
