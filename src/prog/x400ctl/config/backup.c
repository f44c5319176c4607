/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl backup": downloads a copy of the store from the running MTA. An existing file is
 * replaced only when the new one is complete and on the disk, and its database is sound. The
 * command also warns of damaged messages, and of data that the backup leaves out. */
#include "prog/x400ctl/config/config.h"

#include "base/quantity.h"
#include "cli/output/answer.h"
#include "os/file/durable.h"
#include "os/file/temporary.h"
#include "os/terminal/terminal.h"
#include "prog/x400ctl/request/paging.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* A backup contains passwords and messages, so only its owner may read it. The file must be new,
 * because in a shared directory somebody else could have created one of that name. */
static FILE *create_private(const char *path)
{
    int fd;

    unlink(path);
    fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return fd < 0 ? NULL : fdopen(fd, "wb");
}

static int download(struct ctl *ctl, FILE *to)
{
    struct request r = request_begin(ctl, "GET", "/v1/backup");

    request_add_option(&r, "partial");
    request_add_option(&r, "raw");
    return request_download(&r, to);
}

/* Raises the alert "backup-failed". */
static int report_failure(struct ctl *ctl, const char *reason, bool is_store_only)
{
    struct request r = request_begin(ctl, "POST", "/v1/backup/failed");

    request_add(&r, "reason", reason);
    request_add(&r, "store-only", is_store_only ? "1" : NULL);
    request_add_option(&r, "damaged");
    request_send(&r);
    return request_end(&r);
}

/* Asks what x400d found when it checked and compacted the backup, and returns the exit status. */
static int check_attempt(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/backup/state");
    const char *damage, *not_compacted;

    if (args_option(&ctl->args, "raw") || !request_send(&r))
        return request_end(&r);
    damage = x4_json_text_or(json_object_get(r.json, "attempt"), "damage", NULL);
    not_compacted = x4_json_text_or(json_object_get(r.json, "attempt"), "not-compacted", NULL);
    if (not_compacted)
        complain(0,
                 "warning: this backup includes free space, which may contain deleted mail: %s. To "
                 "compact the backup on another disk, use x400-backup save",
                 not_compacted);
    if (damage)
        r.status =
            complain(EXIT_REFUSED, "the store is damaged, and so is this backup: %s", damage);
    return request_end(&r);
}

/* A backup that fails the check must not replace a good one. It is kept under another name, because
 * it may be the only copy of recent mail. */
static int put_in_place(struct ctl *ctl, const char *part, const char *path)
{
    const int status = check_attempt(ctl);
    char name[PATH_MAX];

    snprintf(name, sizeof(name), "%s%s", path, status == EXIT_DONE ? "" : ".incomplete");
    if (!durable_rename(part, name))
        return complain(EXIT_REFUSED, "%s: %s", name, strerror(errno));
    if (status != EXIT_DONE)
        complain(0, "%s was not replaced; the copy is in %s. Run x400d --check", path, name);
    return status;
}

static int write_backup(struct ctl *ctl, const char *part, const char *path)
{
    FILE *file = create_private(part);
    struct temporary temporary;
    int status;

    if (!file)
        return complain(EXIT_USAGE, "%s: %s", part, strerror(errno));
    if (temporary_begin(&temporary, part))
        status = download(ctl, file);
    else
        status = complain(EXIT_REFUSED, "%s: %s", part, strerror(errno));
    if (status != EXIT_DONE) {
        fclose(file);
    } else if (durable_close(file)) {
        status = put_in_place(ctl, part, path);
    } else {
        status = complain(EXIT_REFUSED, "%s: %s", path, strerror(errno));
        report_failure(ctl, "the backup file could not be written", true);
    }
    temporary_end(&temporary);
    return status;
}

static int make_backup(struct ctl *ctl, const char *path)
{
    struct stat st;
    char *part;
    int status;

    if (strcmp(path, "-") == 0) {
        terminal_expect_data();
        status = download(ctl, stdout);
        return status == EXIT_DONE ? check_attempt(ctl) : status;
    }
    if (stat(path, &st) == 0 && !S_ISREG(st.st_mode))
        return complain(EXIT_USAGE, "%s: not a regular file", path);
    if (asprintf(&part, "%s.part", path) < 0)
        return complain(EXIT_TEMPORARY, "out of memory");
    status = write_backup(ctl, part, path);
    free(part);
    return status;
}

/* A backup copies files, including any damage in them. It is kept nevertheless, because no better
 * one can be had, but the operator must know. */
static void warn_of_damage(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "POST", "/v1/store/check");
    long long damaged = 0;

    while (request_next_page(&r, "cursor"))
        damaged += x4_json_int(r.json, "damaged");
    if (damaged)
        complain(
            0,
            "warning: %lld %s damaged in the store and in this backup, so x400d --restore will "
            "require --force. Run x400d --check for instructions on removing damaged messages",
            damaged, damaged == 1 ? "message is" : "messages are");
    else if (r.status != EXIT_DONE)
        complain(0, "warning: the backup was written, but the store could not be checked");
    if (damaged)
        report_failure(ctl, "the backup contains damaged messages; run x400d --check to list them",
                       true);
    request_end(&r);
}

/* The state of x400gw is left out as well, but no mail and no legal record is lost with that. */
static void warn_of_journals(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/gateways");
    size_t count;

    count = request_send(&r) ? json_array_size(r.json) : 0;
    for (size_t i = 0; i < count; i++) {
        const json_t *gateway = json_array_get(r.json, i);

        if (json_object_get(gateway, "aftn-address"))
            complain(0,
                     "warning: the journal of the AFTN gateway %s is not in this backup; save it"
                     " with x400aftn --backup FILE, or the whole site with x400-backup save",
                     x4_json_text_or(gateway, "name", ""));
        if (json_object_get(gateway, "default-originator"))
            complain(0,
                     "warning: the traffic log of the SWIM gateway %s is not in this backup; save"
                     " it with x400swim --backup FILE, or the whole site with x400-backup save",
                     x4_json_text_or(gateway, "name", ""));
    }
    request_end(&r);
}

static int back_up(struct ctl *ctl)
{
    const int status = make_backup(ctl, ctl->args.word[0]);
    const bool is_to_stdout = strcmp(ctl->args.word[0], "-") == 0;
    const bool wants_summary = output_is_for_people() && !ctl->json && !is_to_stdout;

    if (status == EXIT_DONE && wants_summary) {
        print_verdict("ok",
                      "Backup written to %s. It contains the store, including mail and passwords. "
                      "To also back up keys, the web console and gateways, use x400-backup",
                      ctl->args.word[0]);
    }
    if (status == EXIT_DONE && !args_option(&ctl->args, "store-only"))
        warn_of_journals(ctl);
    if (status == EXIT_DONE && !args_option(&ctl->args, "raw"))
        warn_of_damage(ctl);
    return status;
}

static int report_copy(struct ctl *ctl, const char *alarm, const char *failure)
{
    struct request r = request_begin(ctl, "POST", "/v1/backup/copy");
    int64_t seconds = 0;

    quantity_read(alarm, "s", &seconds); /* The option has been validated. */
    request_add_int(&r, "alarm", seconds);
    request_add(&r, "failure", failure);
    request_send(&r);
    return request_end(&r);
}

int cmd_backup(struct ctl *ctl)
{
    const char *failure = args_option(&ctl->args, "failed");
    const char *copy_alarm = args_option(&ctl->args, "copy-alarm");
    struct request r;

    if (copy_alarm)
        return report_copy(ctl, copy_alarm, failure);
    if (failure)
        return report_failure(ctl, failure, false);
    if (!args_option(&ctl->args, "complete"))
        return back_up(ctl);
    r = request_begin(ctl, "POST", "/v1/backup/complete");
    request_send(&r);
    return request_end(&r);
}
