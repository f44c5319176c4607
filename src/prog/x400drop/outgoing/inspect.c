/* SPDX-License-Identifier: Apache-2.0 */
/* Raises faults for failed, uncollected and misplaced files, which need manual action. */
#include "prog/x400drop/outgoing/outgoing.h"

#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/outgoing/pick.h"
#include "prog/x400drop/settings/settings.h"

#include <stdlib.h>
#include <string.h>

enum {
    AGE_CHECK_EVERY_MS = 20 * SECOND_MS,
    DESCRIPTIONS_READ_MAX = 20,
    COUNTED_PER_MS = 10, /* limits the time that is spent on recounting a large folder */
};

/* These folders of a partner are created on demand, and any file in them needs a review. The first
 * two have only those notices of release 0.8 that the migration could not move. */
static const char *const review_folders[] = {"warnings",    "bounces",      PREVIOUSLY_FETCHED,
                                             "restored-in", "restored-out", NULL};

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
        result =
            drop_fail(d, X4_EEXIST, "there are files in " UNKNOWN_PARTNER "/in, for example: %s",
                      x4_json_text(description, "advice"));
    json_decref(description);
    return result;
}

static void describe_folder(struct drop *d, enum fault_cause check, struct path folder)
{
    const char *remark = "";
    int files_left = DESCRIPTIONS_READ_MAX;

    if (check == FAULT_UNCOLLECTED) {
        drop_fail(d, X4_EEXIST, "a file has been waiting in %s for more than %lld min", folder.text,
                  (long long)conf_int(&d->settings, "collect-alarm"));
        return;
    }
    if (check == FAULT_UNKNOWN_SENDER &&
        folder_each(d, folder, fail_with_advice, &files_left) == X4_EEXIST)
        return;
    if (check == FAULT_NO_PARTNER)
        remark = ", which does not belong to a configured partner";
    else if (name_ends_in(folder.text, "/" PREVIOUSLY_FETCHED))
        remark = ", which another client may have processed already: delete them, or move them to "
                 "the 'in' folder";
    else if (name_ends_in(folder.text, "/warnings") || name_ends_in(folder.text, "/bounces"))
        remark = ", which describe failures: read them, and then delete them";
    drop_fail(d, X4_EEXIST, "there are files in %s%s", folder.text, remark);
}

static bool is_uncollected(const struct drop *d, const struct stat *about)
{
    const int64_t limit_ms = conf_int(&d->settings, "collect-alarm") * MINUTE_MS;
    const int64_t now_ms = clock_wall_ms();

    if (about->st_mtime > (now_ms - limit_ms) / SECOND_MS)
        return false;
    if (about->st_mtime <= 0) /* An application can set any time. */
        return true;
    return now_ms >=
           working_days_deadline(d->working_days, (int64_t)about->st_mtime * SECOND_MS, limit_ms);
}

/* Raises the fault while the folder has files. Every partner must have a readable folder "failed",
 * or "in" in the case of "unknown". */
static void check_folder(struct drop *d, enum fault_cause check, const char *partner,
                         const char *name)
{
    const struct path folder = path_of("%s/%s", partner, name);
    const bool is_required = check == FAULT_FAILED_FILES || check == FAULT_UNKNOWN_SENDER;
    struct file_count files = {.filter = check == FAULT_UNCOLLECTED ? is_uncollected : NULL};
    struct fault *fault = fault_find(d, check, folder.text);
    int error;

    if (fault && clock_ms() < fault->recount_ms) {
        fault->is_stale = false;
        return;
    }
    error = folder_count(d, folder, &files);
    if (error == X4_ENOTFOUND && is_required)
        error = folders_make_for(d, partner, check == FAULT_FAILED_FILES);
    if (files.count)
        describe_folder(d, check, folder);
    if (check != FAULT_UNCOLLECTED) /* More files are no news while the application is down. */
        d->context->failure.newest_ms = files.newest_ms;
    fault = fault_set(d, check, folder.text, files.count || (error && is_required));
    if (!fault || !files.count)
        return;
    fault->files = path_of("; %zu %s %s", files.count,
                           files.count > 1 ? "files, the oldest is" : "file:", files.oldest.text);
    fault->recount_ms = clock_ms() + (int64_t)files.count / COUNTED_PER_MS;
}

/* Checks a folder that belongs to no configured partner. A file that was sent to a removed partner
 * can still bounce, and then returns to the old folder. */
static int check_if_without_partner(struct drop *d, int folder, const char *name, void *ctx)
{
    const bool is_unknown = strcmp(name, UNKNOWN_PARTNER) == 0;

    (void)folder, (void)ctx;
    if (partner_named(d, name)->address_count)
        return X4_OK;
    check_folder(d, FAULT_NO_PARTNER, name, "failed");
    if (!is_unknown || !d->edi_ids) /* With edi-ids, unknown/out is in use. */
        check_folder(d, FAULT_NO_PARTNER, name, "out");
    if (is_unknown)
        return X4_OK;
    check_folder(d, FAULT_NO_PARTNER, name, "in");
    check_folder(d, FAULT_NO_PARTNER, name, "failed-distress");
    for (const char *const *review = review_folders; *review; review++)
        check_folder(d, FAULT_NO_PARTNER, name, *review);
    return X4_OK;
}

/* x400-backup lists its backups in the top folder, and a later restore depends on that list. */
static int fail_if_in_top_folder(struct drop *d, int folder, const char *name, void *place)
{
    return strcmp(name, "backups.txt") == 0 ? X4_OK
                                            : pick_fail_if_misplaced(d, folder, name, place);
}

/* The name of the top folder is empty. */
static void check_misplaced(struct drop *d, const char *folder, struct path place)
{
    folder_visit_fn *visit = *folder ? pick_fail_if_misplaced : fail_if_in_top_folder;

    fault_set(d, FAULT_MISPLACED, folder,
              folder_each(d, path_of("%s", *folder ? folder : "."), visit, place.text) ==
                  X4_EEXIST);
}

static bool has_old_files(const struct drop *d, const struct partner *partner)
{
    if (!partner->address_count)
        return faults_have_cause(d, FAULT_NO_PARTNER) || faults_have_cause(d, FAULT_MISPLACED);
    return fault_find(d, FAULT_UNCOLLECTED, path_of("%s/in", partner->name).text) ||
           fault_find(d, FAULT_MISPLACED, partner->name);
}

static void check_old_files(struct drop *d, struct partner *partner)
{
    const int interval_ms = has_old_files(d, partner) ? SECOND_MS : AGE_CHECK_EVERY_MS;

    if (llabs(clock_wall_ms() - partner->age_checked_ms) < interval_ms)
        return;
    partner->age_checked_ms = clock_wall_ms();
    check_misplaced(d, partner->name,
                    path_of("in the partner's folder instead of %s/out", partner->name));
    if (partner->address_count) {
        if (conf_int(&d->settings, "collect-alarm"))
            check_folder(d, FAULT_UNCOLLECTED, partner->name, "in");
        return;
    }
    check_misplaced(d, "", path_of("in the top folder instead of PARTNER/out"));
    if (!partner_named(d, "out")->address_count)
        check_misplaced(d, "out", path_of("in the top-level out folder instead of PARTNER/out"));
    faults_mark_stale(d, FAULT_NO_PARTNER);
    if (folder_each(d, path_of("."), check_if_without_partner, NULL) == X4_OK)
        faults_clear_stale(d, FAULT_NO_PARTNER);
}

void outgoing_inspect(struct drop *d, struct partner *partner)
{
    if (partner == d->station)
        check_folder(d, FAULT_DISTRESS_FILE, partner->name, "failed-distress");
    if (partner->address_count)
        check_folder(d, FAULT_FAILED_FILES, partner->name, "failed");
    else
        check_folder(d, FAULT_UNKNOWN_SENDER, partner->name, "in");
    for (const char *const *review = review_folders; *review; review++)
        check_folder(d, FAULT_REVIEW_FILES, partner->name, *review);
    check_old_files(d, partner);
}
