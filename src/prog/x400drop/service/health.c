/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the health status to a file that the users of the folders can read, and prints it for
 * monitoring systems. */
#include "prog/x400drop/service/service.h"

#include "base/hash.h"
#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/core/folders.h"
#include "prog/x400drop/mailbox/worker.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/vfs.h>

enum { RENEW_MS = 20 * SECOND_MS };
enum level { OK, WARNING, CRITICAL, UNKNOWN };

/* ---- the grace period ------------------------------------------------------------------------ */

/* These are the defaults of late-urgent, late-normal and late-non-urgent in x400d. */
static int64_t late_after_ms(const struct partner *partner)
{
    const char *priority = conf_enum_name(&partner->settings, "priority");

    if (strcmp(priority, "urgent") == 0)
        return INT64_C(5) * MINUTE_MS;
    return strcmp(priority, "normal") == 0 ? 30 * MINUTE_MS : 4 * HOUR_MS;
}

static bool has_late_file(struct drop *d, const struct partner *partner)
{
    const int64_t limit_ms = clock_wall_ms() - late_after_ms(partner);
    struct file_count out = {.count = 0};

    if (d->health.failing_since_ms > limit_ms)
        return false;
    if (fault_find(d, FAULT_SENDING, partner->name)) /* The file is no longer in "out". */
        return true;
    folder_count(d, path_of("%s/out", partner->name), &out);
    return out.count > partner->held_count && out.oldest_ms <= limit_ms;
}

/* Starts or ends the grace period of the transient faults, and returns whether it is over. */
static bool update_grace(struct drop *d)
{
    const int64_t now_ms = clock_wall_ms();
    const int64_t grace_ms = d->station ? 0 : conf_int(&d->settings, "alert-grace") * MINUTE_MS;
    int64_t *since_ms = &d->health.failing_since_ms;

    if (!faults_have_cause(d, FAULT_MAILBOX_BUSY)) {
        /* After a restart, a transfer in progress may still fail as it did before. */
        if (d->reading.is_complete && !d->sending->is_busy && !d->fetching->is_busy)
            *since_ms = 0;
        return false;
    }
    if (!*since_ms || *since_ms > now_ms)
        *since_ms = now_ms;
    if (alert_severity_after_grace(ALERT_CRITICAL, now_ms - *since_ms, grace_ms) != ALERT_NOTICE)
        return true;
    for (const struct partner *p = d->partners; p->address_count; p++) {
        if (has_late_file(d, p))
            return true;
    }
    return false;
}

void health_resume(struct drop *d)
{
    json_t *health;

    file_load_json(d->context, path_of(HEALTH), &health);
    d->health.failing_since_ms = x4_json_int(health, "failing-since-ms");
    d->health.previous_faults = json_incref(json_object_get(health, "faults"));
    json_decref(health);
}

/* ---- writing and showing --------------------------------------------------------------------- */

static struct path held_files(const struct drop *d)
{
    size_t count = 0;

    for (size_t i = 0; i < d->partner_count; i++)
        count += d->partners[i].held_count;
    if (count == 0)
        return (struct path){""};
    return path_of("; %zu %s held in out folders", count, count > 1 ? "files are" : "file is");
}

/* Names all faults, with the most severe first. */
static enum level describe_faults(const struct drop *d, struct buf *text)
{
    static const enum level levels[] = {
        [ALERT_NOTICE] = OK, [ALERT_WARNING] = WARNING, [ALERT_CRITICAL] = CRITICAL};
    json_t *faults = faults_list(d, FOR_STATUS);
    enum level level = OK;

    JSON_FOR(json, faults) {
        const struct service_fault fault = service_fault_from_json(json);

        if (text->len)
            buf_text(text, " - also: ");
        else
            level = levels[fault_severity(d, fault.cause)];
        if (fault_kinds[fault.cause].effect == EFFECT_MAY_CLEAR)
            buf_printf(text, "retrying since %s: ", utc_text(d->health.failing_since_ms).text);
        buf_text(text, fault.text);
    }
    if (!text->len)
        buf_text(text, "nothing has failed or is overdue");
    buf_text(text, held_files(d).text);
    json_decref(faults);
    return level;
}

/* The lock is released when the process dies, so "status" detects that at once. On network file
 * systems without locks, only the file's age shows it. The text may contain file names, because
 * only the users of the folders can read it. */
static void save_status(struct drop *d, enum level level, const char *text)
{
    const int64_t since_ms = d->health.failing_since_ms;
    const bool is_locked =
        !d->once && !fcntl(d->context->root, F_OFD_SETLK, &(struct flock){.l_type = F_RDLCK});
    const uint64_t hash = hash_octets((uint64_t)since_ms + level + 1, slice_str(text));
    json_t *health;

    if (hash == d->health.hash && clock_ms() < d->health.renew_ms)
        return;
    health = json_pack("{s:i, s:s*, s:b, s:I, s:I, s:I}", "level", level, "text", text, "locked",
                       is_locked, "time-ms", (json_int_t)clock_wall_ms(), "valid-s",
                       (json_int_t)d->health.valid_s, "failing-since-ms", (json_int_t)since_ms);
    if (d->health.is_known)
        json_object_set_new(health, "faults", faults_list(d, FOR_STATUS));
    else
        json_object_set(health, "faults", d->health.previous_faults);
    /* If the write fails, remove the old status, so that it does not hide a full disk. */
    if (file_save_json(d->context, path_of(HEALTH), health))
        file_remove(d->context, path_of(HEALTH));
    json_decref(health);
    d->health.hash = hash;
    d->health.renew_ms = clock_ms() + RENEW_MS;
}

void health_write(struct drop *d)
{
    const bool was_grace_over = d->health.is_grace_over;
    struct buf text;
    enum level level;

    d->health.is_known = true;
    d->health.is_grace_over = update_grace(d);
    if (d->health.is_grace_over != was_grace_over)
        d->faults_changed = true;
    buf_init(&text, MIB);
    level = describe_faults(d, &text);
    save_status(d, level, buf_cstr(&text));
    buf_free(&text);
}

/* Until the first round has ended, the status of the previous run still applies. */
void health_renew(struct drop *d)
{
    const struct failure failure = d->context->failure;
    json_t *previous;

    if (d->health.is_known) {
        health_write(d);
    } else {
        file_load_json(d->context, path_of(HEALTH), &previous);
        save_status(d, (enum level)x4_json_int(previous, "level"),
                    x4_json_text_or(previous, "text", "x400drop is starting"));
        json_decref(previous);
    }
    d->context->failure = failure;
}

/* Removing the health file has freed a little space, so the disk need not be entirely full. */
static bool is_disk_full(const struct drop *d)
{
    enum { FEW = 16 };
    struct statfs disk;

    if (fstatfs(d->context->root, &disk))
        return false;
    return (disk.f_blocks && disk.f_bavail < FEW) || (disk.f_files && disk.f_ffree < FEW);
}

/* Returns OK if the health file is current. Otherwise the failure describes the status. */
static int read_health(struct drop *d, json_t **health)
{
    int64_t time_ms;
    int error;

    if (folders_open_top(d))
        return UNKNOWN;
    if (folders_lack_records(d))
        return drop_fail(d, CRITICAL,
                         "the records in %s/" WORK " are missing; restore the folders, or restart "
                         "x400drop to continue without the records",
                         conf_str(&d->settings, "folders"));
    error = file_load_json(d->context, path_of(HEALTH), health);
    if (error == X4_ENOTFOUND && is_disk_full(d))
        return drop_fail(d, CRITICAL, "the disk that holds %s is full",
                         conf_str(&d->settings, "folders"));
    if (error == X4_ENOTFOUND)
        return drop_fail(d, CRITICAL,
                         "no status is available: x400drop has never run, or its folders are not "
                         "writable or over quota, or they have been replaced or unmounted");
    if (error)
        return UNKNOWN;
    if (x4_json_flag(*health, "locked") && !folders_are_served(d))
        return drop_fail(d, CRITICAL, "x400drop is not running, or its folders have been replaced");
    time_ms = x4_json_int(*health, "time-ms");
    if (time_ms / SECOND_MS < clock_wall_ms() / SECOND_MS - x4_json_int(*health, "valid-s"))
        return drop_fail(d, CRITICAL, "x400drop has not updated its status since %s",
                         utc_text(time_ms).text);
    return OK;
}

int health_show(struct drop *d, bool has_settings)
{
    static const char *const words[] = {"OK", "WARNING", "CRITICAL", "UNKNOWN"};
    json_t *health = NULL;
    int level = has_settings ? read_health(d, &health)
                             : drop_fail(d, UNKNOWN, "the settings cannot be read");
    const struct failure_text failure = failure_text(&d->context->failure);
    const char *text = failure.text;

    if (level == OK) {
        level = (int)x4_json_int(health, "level");
        text = x4_json_text_or(health, "text", "");
    }
    if (level < OK || level > UNKNOWN)
        level = UNKNOWN;
    printf("X400DROP %s - ", words[level]);
    /* Monitoring systems would treat the text after a '|' in a file name as performance data. */
    for (; *text; text++)
        putchar(*text == '|' || (unsigned char)*text < ' ' ? '?' : *text);
    putchar('\n');
    json_decref(health);
    return level;
}
