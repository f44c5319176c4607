/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a verdict in a file that the users of the folders can read, and shows it to monitors. */
#include "prog/x400drop/submission.h"

#include "base/hash.h"
#include "ua/json_text.h"

#include <fcntl.h>
#include <stdio.h>

#define HEALTH ".health"

enum { RENEW_MS = 20 * SECOND_MS };
enum level { OK, WARNING, CRITICAL, UNKNOWN };

static struct path held_files(const struct drop *d)
{
    size_t count = 0;

    for (size_t i = 0; i < d->partner_count; i++)
        count += d->partners[i].held_count;
    return count ? path_of("; %zu %s held in out", count, count > 1 ? "files are" : "file is")
                 : (struct path){""};
}

/* The lock goes with the process, and so tells of its death at once. Without locks, as on some
 * network file systems, only the verdict's age does. */
void health_write(struct drop *d)
{
    const char *stuck = *d->unheard.text ? d->unheard.text : fault_that_stops(d);
    const char *look = fault_to_look_at(d);
    const char *unless_stuck = look ? look : "nothing has failed or is overdue";
    const bool is_locked =
        !d->once && !fcntl(d->root, F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK});
    const struct path more = path_of(" (and %d more in the log)", d->fault_count - 1);
    const struct path text = path_of("%s%s%s", stuck ? stuck : unless_stuck,
                                     d->fault_count > 1 ? more.text : "", held_files(d).text);
    const enum level level = stuck ? CRITICAL : look ? WARNING : OK;
    const uint64_t hash = hash_octets(level + 1, slice_str(text.text));
    json_t *verdict;

    if (hash == d->health.hash && clock_ms() < d->health.renew_ms)
        return;
    verdict = json_pack("{s:i, s:o*, s:b, s:I, s:I}", "level", level, "text",
                        ua_text(slice_str(text.text)), "locked", is_locked, "time-ms",
                        (json_int_t)clock_wall_ms(), "valid-s", (json_int_t)d->health.valid_s);
    if (file_save_json(d, path_of(HEALTH), verdict)) /* An old verdict must not hide a full disk. */
        file_remove(d, path_of(HEALTH));
    json_decref(verdict);
    d->health.hash = hash;
    d->health.renew_ms = clock_ms() + RENEW_MS;
}

static int judge(struct drop *d, json_t **verdict)
{
    struct flock lock = {.l_type = F_WRLCK};
    int64_t time_ms;
    int error;

    if (folders_find(d))
        return UNKNOWN;
    error = file_load_json(d, path_of(HEALTH), verdict);
    if (error == X4_ENOTFOUND)
        return drop_fail(d, CRITICAL,
                         "x400drop has not run, or cannot write to its folders, or they have been "
                         "replaced or unmounted");
    if (error)
        return UNKNOWN;
    if (x4_json_flag(*verdict, "locked") && !fcntl(d->root, F_OFD_GETLK, &lock) &&
        lock.l_type == F_UNLCK)
        return drop_fail(d, CRITICAL, "x400drop does not run, or its folders have been replaced");
    time_ms = x4_json_int(*verdict, "time-ms");
    if (time_ms / SECOND_MS < clock_wall_ms() / SECOND_MS - x4_json_int(*verdict, "valid-s"))
        return drop_fail(d, CRITICAL, "x400drop has been silent since %s", utc_text(time_ms).text);
    return drop_fail(d, (int)x4_json_int(*verdict, "level"), "%s",
                     x4_json_text_or(*verdict, "text", ""));
}

int health_show(struct drop *d, bool has_settings)
{
    static const char *const words[] = {"OK", "WARNING", "CRITICAL", "UNKNOWN"};
    json_t *verdict = NULL;
    int level =
        has_settings ? judge(d, &verdict) : drop_fail(d, UNKNOWN, "the settings cannot be read");

    level = level < OK || level > UNKNOWN ? UNKNOWN : level;
    printf("X400DROP %s - %s\n", words[level], d->why);
    json_decref(verdict);
    return level;
}
