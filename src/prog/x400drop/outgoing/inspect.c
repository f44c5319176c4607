/* SPDX-License-Identifier: Apache-2.0 */
/* Raises faults for failed, uncollected and misplaced files, which need manual action. */
#include "prog/x400drop/outgoing/outgoing.h"

#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/outgoing/pick.h"
#include "prog/x400drop/settings/settings.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

enum { AGE_CHECK_EVERY_MS = 20 * SECOND_MS, DESCRIPTIONS_READ_MAX = 20 };

/* JSON description files are ignored, because an application does not have to remove them. */
static int fail_if_uncollected(struct drop *d, int folder, const char *name, void *path)
{
    const long long minutes = conf_int(&d->settings, "collect-alarm");
    struct stat about;

    if (!minutes || name_ends_in(name, ".json"))
        return X4_OK;
    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) || S_ISDIR(about.st_mode))
        return X4_OK;
    if (about.st_mtime > (clock_wall_ms() - minutes * MINUTE_MS) / SECOND_MS)
        return X4_OK;
    return drop_fail(d, X4_EEXIST, "a file has been waiting in %s for more than %lld min",
                     (const char *)path, minutes);
}

/* Checks a folder that belongs to no configured partner. A file that was sent to a removed partner
 * can still bounce, and then returns to the old folder. */
static int fail_if_without_partner(struct drop *d, int folder, const char *name, void *found)
{
    static const char *const watched[] = {"failed", WARNINGS, "out"};
    const struct partner *partner = partner_named(d, name);

    (void)folder;
    if (partner->address_count)
        return X4_OK;
    /* With edi-ids, the pseudo partner "unknown" has an "out" folder too. */
    if (d->edi_ids && strcmp(partner->name, name) == 0)
        return X4_OK;
    for (size_t i = 0; i < sizeof(watched) / sizeof(*watched); i++) {
        const struct path path = path_of("%s/%s", name, watched[i]);

        if (folder_check_empty(d, path) == X4_EEXIST) {
            *(struct path *)found = path;
            return drop_fail(d, X4_EEXIST,
                             "there are files in %s, which does not belong to a configured partner",
                             path.text);
        }
    }
    return X4_OK;
}

static bool has_misplaced_file(struct drop *d, const char *folder, struct path place)
{
    return folder_each(d, path_of("%s", folder), pick_fail_if_misplaced, place.text) == X4_EEXIST;
}

/* x400-backup lists its backups in the top folder, and a later restore depends on that list. */
static int fail_if_in_top_folder(struct drop *d, int folder, const char *name, void *ctx)
{
    char place[] = "in the top folder instead of PARTNER/out";

    (void)ctx;
    if (strcmp(name, "backups.txt") == 0)
        return X4_OK;
    return pick_fail_if_misplaced(d, folder, name, place);
}

static bool has_file_without_partner(struct drop *d, struct path *folder)
{
    return folder_each(d, path_of("."), fail_if_without_partner, folder) == X4_EEXIST ||
           folder_each(d, path_of("."), fail_if_in_top_folder, NULL) == X4_EEXIST ||
           has_misplaced_file(d, "out",
                              path_of("in the top-level out folder instead of PARTNER/out"));
}

static void set_folder_fault(struct drop *d, struct fault *fault, bool has_files,
                             const struct path *folder)
{
    fault_set(d, fault, has_files);
    fault->folder = *folder;
}

static void check_old_files(struct drop *d, struct partner *partner)
{
    struct path folder = path_of("%s/in", partner->name);
    const int interval_ms = partner->old_files_fault.is_active ? SECOND_MS : AGE_CHECK_EVERY_MS;
    bool has_old;

    if (llabs(clock_wall_ms() - partner->age_checked_ms) < interval_ms)
        return;
    partner->age_checked_ms = clock_wall_ms();
    has_old = folder_each(d, folder, fail_if_uncollected, folder.text) == X4_EEXIST;
    if (!has_old) {
        folder = (struct path){""};
        has_old = has_misplaced_file(
            d, partner->name, path_of("in the partner's folder instead of %s/out", partner->name));
    }
    if (!has_old && !partner->address_count)
        has_old = has_file_without_partner(d, &folder);
    set_folder_fault(d, &partner->old_files_fault, has_old, &folder);
}

/* Stops at the first file in unknown/in whose description says how to accept its sender. */
static int fail_with_advice(struct drop *d, int folder, const char *name, void *budget)
{
    const char *place = conf_bool(&d->settings, "descriptions-apart") ? "descriptions" : "in";
    int *files_left = budget;
    json_t *description;
    int result = X4_OK;

    (void)folder;
    if (name_ends_in(name, ".json"))
        return X4_OK;
    if (*files_left == 0)
        return X4_ELIMIT;
    (*files_left)--;
    file_load_json(d->context, path_of(UNKNOWN_PARTNER "/%s/%s.json", place, name), &description);
    if (x4_json_text(description, "advice"))
        result = drop_fail(d, X4_EEXIST, "there are files in " UNKNOWN_PARTNER "/in: %s",
                           x4_json_text(description, "advice"));
    json_decref(description);
    return result;
}

/* Adds the reason to the failure "there are files in FOLDER", where the folder's name is not
 * enough. */
static void explain_files_in(struct drop *d, struct path folder)
{
    const struct failure plain = d->context->failure;
    int files_left = DESCRIPTIONS_READ_MAX;

    if (name_ends_in(folder.text, "/" PREVIOUSLY_FETCHED))
        drop_fail(d, X4_EEXIST,
                  "there are files in %s, which another client may have processed already: delete "
                  "them, or move them to the 'in' folder",
                  folder.text);
    else if (strcmp(folder.text, UNKNOWN_PARTNER "/in") == 0 &&
             folder_each(d, folder, fail_with_advice, &files_left) != X4_EEXIST)
        d->context->failure = plain;
}

static void check_failed_files(struct drop *d, struct partner *partner)
{
    static const char *const optional[] = {WARNINGS, PREVIOUSLY_FETCHED, "restored-in",
                                           "restored-out"};
    struct path folder = path_of("%s/%s", partner->name, partner->address_count ? "failed" : "in");
    bool has_files = folder_check_empty(d, folder) != X4_OK;

    for (size_t i = 0; !has_files && i < sizeof(optional) / sizeof(*optional); i++) {
        folder = path_of("%s/%s", partner->name, optional[i]);
        has_files = folder_check_empty(d, folder) == X4_EEXIST;
    }
    if (has_files)
        explain_files_in(d, folder);
    set_folder_fault(d, &partner->review_fault, has_files, &folder);
}

void outgoing_inspect(struct drop *d, struct partner *partner)
{
    check_failed_files(d, partner);
    check_old_files(d, partner);
}
