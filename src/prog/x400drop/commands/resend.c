/* SPDX-License-Identifier: Apache-2.0 */
/* The command "resend". Like any application, it only puts files into "out". */
#include "prog/x400drop/commands/commands.h"

#include "base/words.h"
#include "prog/x400drop/records/records.h"
#include "prog/x400drop/records/repeats.h"
#include "prog/x400drop/settings/settings.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

static struct path target_of(const struct match *match)
{
    const char *file = match->cell[COLUMN_FILE];
    const bool fits = strlen(file) + strlen(RESEND_SUFFIX "-") + ID_LENGTH <= NAME_MAX;
    const bool is_plain = *file && *file != '.' && !strchr(file, '/');
    const struct path name = fits && is_plain ? path_of("%s", file) : safe_name(file);

    return path_of("%s/out/%s" RESEND_SUFFIX "-%s", match->cell[COLUMN_PARTNER], name.text,
                   match->cell[COLUMN_ID]);
}

/* The file is moved, which ends its alert. One without an ID cannot have the name that needs no
 * marker, and the name of an ATS file decides its order and its kind. */
static int move_back(struct drop *d, const struct match *match)
{
    const char *marker = conf_str(&d->settings, "out-marker");
    const char *location = match->cell[COLUMN_LOCATION];
    const bool uses_id = *match->cell[COLUMN_ID] && !d->station;
    const struct path target =
        uses_id ? target_of(match)
                : path_of("%s/out/%s%s", match->cell[COLUMN_PARTNER],
                          out_name_parse(strrchr(location, '/') + 1).original.text,
                          d->station ? "" : RESEND_SUFFIX);
    int error = file_check_absent(d->context, target);

    if (!error)
        error = file_move(d->context, path_of("%s", location), target);
    if (!error && marker && !uses_id)
        error = file_add(d->context, path_of("%s%s", target.text, marker),
                         &(struct ipm_source){.len = 0});
    if (error)
        return error;
    print_outcome(stdout, match, "is queued to be sent again");
    return X4_OK;
}

/* A search also finds the earlier repetitions of a file, which must not multiply it. queued has a
 * key for each content that this command has dealt with. */
static int queue_once(struct drop *d, const struct match *match, const struct ipm_source *file,
                      json_t *queued)
{
    const char *name = match->interchanges ? "" : match->cell[COLUMN_FILE];
    const bool is_in_failed = match_is_in_failed(match);
    const struct path target = target_of(match);
    struct path key;
    uint64_t hash;
    int error;

    if (file_hash(file, &hash))
        return drop_fail(d, X4_EIO, "%s cannot be read", match->cell[COLUMN_LOCATION]);
    if (!is_in_failed && *match->checksum &&
        strcmp(match->checksum, file_hash_text(hash).text) != 0)
        return drop_fail(d, X4_EDAMAGED, "%s was modified after it was sent",
                         match->cell[COLUMN_LOCATION]);
    key = path_of("%s %llx %s", match->cell[COLUMN_PARTNER], (unsigned long long)hash, name);
    if (json_object_get(queued, key.text)) {
        print_outcome(stdout, match, "is skipped, because an identical file is queued");
        return X4_OK;
    }
    json_object_set_new_nocheck(queued, key.text, json_true());
    if (match->is_being_resent || file_exists(d->context, target)) {
        print_outcome(stdout, match, "is already queued");
        return X4_OK;
    }
    if (is_in_failed)
        return move_back(d, match);
    usleep(1000); /* Distinct modification times keep the files in their order. */
    error = file_add(d->context, target, file);
    if (!error)
        print_outcome(stdout, match, "is queued to be sent again");
    return error;
}

static int check_resendable(struct drop *d, const struct match *match)
{
    const char *partner = match->cell[COLUMN_PARTNER];

    if (d->station && !match_is_in_failed(match))
        return drop_fail(d, X4_EINVAL, "to repeat an ATS message, copy it to the out folder");
    if (!partner_named(d, partner)->address_count)
        return drop_fail(d, X4_EINVAL, "the partner is no longer configured");
    if (!*match->cell[COLUMN_LOCATION])
        return drop_fail(d, X4_ENOTFOUND,
                         "its state is %s, and there is no copy in %s/" SENT
                         " (see the keep-sent setting)",
                         match->cell[COLUMN_STATE], partner);
    return X4_OK;
}

static int remove_notice(struct drop *d, const struct match *match)
{
    json_auto_t *identity =
        json_pack("{s:s, s:s, s:s}", "partner", match->cell[COLUMN_PARTNER], "id",
                  match->cell[COLUMN_ID], "file", match->cell[COLUMN_FILE]);

    return file_remove(d->context, submission_notice_path(identity));
}

static int resend(struct drop *d, const struct match *match, json_t *queued)
{
    const char *location = match->cell[COLUMN_LOCATION];
    int error = check_resendable(d, match);
    struct ipm_source file;
    struct stat about;
    int fd;

    if (error)
        return error;
    fd = file_open(d->context, path_of("%s", location), O_RDONLY);
    if (fd < 0)
        return fd;
    /* A file that was completed after it was sent is in "failed" so that it can be sent whole. */
    if (fstat(fd, &about) || !S_ISREG(about.st_mode) ||
        (about.st_size != match->size && !match_is_in_failed(match))) {
        error = drop_fail(d, X4_EDAMAGED, "%s was modified after it was sent", location);
    } else {
        file = descriptor_source(&fd, (uint64_t)about.st_size);
        error = queue_once(d, match, &file, queued);
    }
    close(fd);
    return error ? error : remove_notice(d, match);
}

static bool selects_files_by_name(const struct criteria *criteria)
{
    return criteria->wanted[COLUMN_FILE] || criteria->wanted[COLUMN_ID] ||
           criteria->wanted[COLUMN_REFERENCE] || criteria->wanted[COLUMN_DOCUMENT];
}

/* A file in "failed" that has no record has usually been withdrawn from "out". */
static const char *reason_to_skip(const struct criteria *criteria, const struct match *match)
{
    const char *state = match->cell[COLUMN_STATE];

    if (words_index(STATE_IN_OUT "|waiting", state) >= 0)
        return "is skipped, because it is still waiting or held";
    if (match->has_later_attempt)
        return "is skipped, because a later attempt has its file";
    if (match_is_in_failed(match) && name_is_notice(match->cell[COLUMN_LOCATION]))
        return "is skipped, because it has only a notice in the failed folder, and may have "
               "arrived";
    if ((match->is_withdrawn || strcmp(state, STATE_IN_FAILED) == 0) &&
        !selects_files_by_name(criteria))
        return "is skipped, because it was withdrawn or has no record; to send it, select it with "
               "--file";
    return NULL;
}

int resend_matches(struct drop *d, const struct criteria *criteria, const struct matches *matches)
{
    json_t *queued = json_object();
    bool has_failed = false;

    for (const struct match *m = matches->items; m < matches->items + matches->count; m++) {
        const char *reason = reason_to_skip(criteria, m);

        if (m->number > 0)
            continue;
        if (reason) {
            print_outcome(stdout, m, reason);
        } else if (resend(d, m, queued) != X4_OK) {
            failure_add_prefix(&d->context->failure, "was not sent again");
            print_outcome(stderr, m, failure_text(&d->context->failure).text);
            has_failed = true;
        }
    }
    if (json_object_size(queued) == 0)
        has_failed = true;
    json_decref(queued);
    return has_failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
