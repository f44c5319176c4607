/* SPDX-License-Identifier: Apache-2.0 */
/* The command "resend". Like any application, it only puts files into "out". */
#include "prog/x400drop/commands/commands.h"

#include "base/words.h"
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

/* A search also finds the earlier repetitions of a file, which must not multiply it. queued has a
 * key for each content that this command has dealt with. */
static int queue_once(struct drop *d, const struct match *match, const struct ipm_source *file,
                      json_t *queued)
{
    const char *name = match->interchanges ? "" : match->cell[COLUMN_FILE];
    const struct path target = target_of(match);
    struct path key;
    uint64_t hash;
    int error;

    if (file_hash(file, &hash))
        return drop_fail(d, X4_EIO, "%s cannot be read", match->cell[COLUMN_LOCATION]);
    if (*match->checksum && strcmp(match->checksum, file_hash_text(hash).text) != 0)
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
    usleep(1000); /* Distinct modification times keep the files in their order. */
    error = file_add(d->context, target, file);
    if (!error)
        print_outcome(stdout, match, "is queued to be sent again");
    return error;
}

/* A file in "failed" is left to the operator: its name may since have been used by another file. */
static int check_resendable(struct drop *d, const struct match *match)
{
    const char *partner = match->cell[COLUMN_PARTNER];
    const char *location = match->cell[COLUMN_LOCATION];

    if (d->station)
        return drop_fail(d, X4_EINVAL, "to repeat an ATS message, copy it to the out folder");
    if (!partner_named(d, partner)->address_count)
        return drop_fail(d, X4_EINVAL, "the partner is no longer configured");
    if (slice_has_prefix(slice_str(location), path_of("%s/failed/", partner).text))
        return drop_fail(d, X4_EINVAL, "its state is %s; to try again, move %s to the out folder",
                         match->cell[COLUMN_STATE], location);
    if (!*location)
        return drop_fail(d, X4_ENOTFOUND,
                         "its state is %s, and there is no copy in %s/" SENT
                         " (see the keep-sent setting)",
                         match->cell[COLUMN_STATE], partner);
    return X4_OK;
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
    file = descriptor_source(&fd, (uint64_t)match->size);
    if (fstat(fd, &about) || !S_ISREG(about.st_mode) || about.st_size != match->size)
        error = drop_fail(d, X4_EDAMAGED, "%s was modified after it was sent", location);
    else
        error = queue_once(d, match, &file, queued);
    close(fd);
    return error;
}

int resend_matches(struct drop *d, const struct matches *matches)
{
    json_t *queued = json_object();
    bool has_failed = false;

    for (const struct match *m = matches->items; m < matches->items + matches->count; m++) {
        if (m->number > 0)
            continue;
        if (words_index(STATE_IN_OUT "|waiting", m->cell[COLUMN_STATE]) >= 0) {
            print_outcome(stdout, m, "is skipped, because it is still waiting or held");
        } else if (strcmp(m->cell[COLUMN_STATE], STATE_IN_FAILED) == 0) {
            print_outcome(stdout, m, "is skipped, because it is in the failed folder");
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
