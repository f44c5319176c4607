/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that list, export, delete and prune the archive, in which the MTA keeps copies of
 * the messages of its mailboxes. */
#include "base/json_time.h"
#include "prog/x400ctl/request/affected.h"
#include "prog/x400ctl/request/paging.h"

#include "conf/directory/directory.h"
#include "prog/x400ctl/mail/mail.h"

#include "cli/mail/mail.h"
#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

enum { LISTED = 100 };

static void say_archive_is_off(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/status");
    const char *server = x4_json_text(request_fetch(&r, NULL), "server");

    complain(
        0, "archiving is disabled; to enable it, run: x400ctl set --class server '%s' archive=true",
        server ? conf_dn_leaf(server) : "NAME");
}

/* Passes the entries that match --filter to each(), newest first. There may be millions, so only
 * one page is in memory at a time. */
static int each_entry(struct ctl *ctl, struct search *search, search_row_fn *each, void *ctx)
{
    int status;

    search->path = "/v1/archive";
    search->filter = args_option(&ctl->args, "filter");
    status = search_each(ctl, search, each, ctx);
    if (search->is_off)
        say_archive_is_off(ctl);
    return status;
}

static void add_correspondent(struct table *table, const json_t *entry, const char *name)
{
    char party[PERSON_MAX];
    const char *to =
        party_text(json_string_value(json_array_get(json_object_get(entry, name), 0)), party);
    const long long others = x4_json_int(entry, "recipients") - 1;

    if (x4_json_text_is(entry, "direction", "sent") && others > 0)
        table_add_format(table, "%s and %lld more", to ? to : "?", others);
    else if (x4_json_text_is(entry, "direction", "sent"))
        table_add(table, to);
    else
        table_add(table, party_text(x4_json_text(entry, "originator"), party));
}

static void add_subject(struct table *table, const json_t *entry, const char *name)
{
    const char *kind = x4_json_text(entry, "kind");
    const char *report = x4_json_text(entry, "subject-mts-id");
    const char *about = report ? report : x4_json_text(entry, "ipm");
    const char *type = x4_json_text(entry, "content-type-text");

    if (x4_json_flag(entry, "damaged"))
        table_add(table, "(damaged in the store)");
    else if (kind && about && strcmp(kind, "message") != 0)
        table_add_marked(table, entry, phrase_of("(%s on %s)", kind, about).text);
    else if (type && !x4_json_text(entry, name))
        table_add_marked(table, entry, phrase_of("(%s)", type).text);
    else
        table_add_marked(table, entry, x4_json_text(entry, name));
}

static void add_mailbox(struct table *table, const json_t *entry, const char *name)
{
    const char *dn = x4_json_text(entry, name);

    if (dn && x4_json_int(entry, "mailbox-removed"))
        table_add_format(table, "%s (removed)", conf_dn_leaf(dn));
    else
        table_add_leaf(table, entry, name);
}

static void show_entries(const json_t *entries)
{
    static const struct column columns[] = {
        {"id", ">NUMBER", table_add_member},
        {"time-ms", "=TIME", table_add_time},
        {"mailbox", "MAILBOX", add_mailbox},
        {"direction", "=DIRECTION", table_add_member},
        {"content-length", ">OCTETS", table_add_member},
        {"subject", "SUBJECT", add_subject},
        {"to", "+FROM/TO", add_correspondent},
        {.name = NULL},
    };

    show_list(entries, columns, "nothing matches");
}

int cmd_archive_list(struct ctl *ctl)
{
    json_t *entries = json_array();
    struct search search = {.limit = (size_t)args_int(&ctl->args, "limit", LISTED),
                            .detects_more = true};
    const int status = each_entry(ctl, &search, search_collect, entries);

    if (status == EXIT_DONE)
        print_result(ctl, entries, show_entries);
    if (search.has_more)
        report_truncation(0, "entries", "increase --limit, or narrow the search with --filter");
    json_decref(entries);
    return status;
}

/* ---- export ---------------------------------------------------------------------------------- */

struct export_run {
    const char *directory;
    FILE *index;
    json_int_t count;
};

static int cannot_write(const char *path)
{
    return complain(EXIT_REFUSED, "%s: %s", path, strerror(errno));
}

static int export_entry(struct ctl *ctl, json_t *entry, void *ctx)
{
    const char *number = x4_json_text(entry, "id");
    struct export_run *run = ctx;
    char path[PATH_MAX];
    struct request r;
    FILE *file;
    int status;

    if (!value_is_id(number))
        return complain(EXIT_REFUSED, "invalid response from x400d: an entry has no number");
    snprintf(path, sizeof(path), "%s/%s.ber", run->directory, number);
    file = fopen(path, "wbxe");
    if (!file)
        return cannot_write(path);
    r = request_begin(ctl, "GET", "/v1/archive/%s", number);
    status = request_download(&r, file);
    if (fclose(file) != 0 && status == EXIT_DONE)
        status = cannot_write(path);
    if (status != EXIT_DONE) {
        remove(path); /* a partial file could be mistaken for the message */
        return status;
    }
    run->count++;
    if (json_dumpf(entry, run->index, JSON_COMPACT) != 0 || fputc('\n', run->index) == EOF)
        return cannot_write(run->directory);
    return EXIT_DONE;
}

/* The directory must be new, so that it holds this export and nothing else. */
static int export_all(struct ctl *ctl, const char *directory)
{
    struct export_run run = {.directory = directory};
    char index[PATH_MAX];
    int status;

    snprintf(index, sizeof(index), "%s/index.jsonl", directory);
    if (mkdir(directory, S_IRWXU) == 0)
        run.index = fopen(index, "wxe");
    if (!run.index)
        return complain(EXIT_USAGE, "--directory: cannot create %s: %s", directory,
                        strerror(errno));
    status = each_entry(ctl, &(struct search){.limit = INT64_MAX, .is_for_action = true},
                        export_entry, &run);
    if (fclose(run.index) != 0 && status == EXIT_DONE)
        status = cannot_write(index);
    if (status != EXIT_DONE && run.count > 0)
        return complain(status, "%s is incomplete", directory);
    if (status != EXIT_DONE) {
        remove(index);
        remove(directory);
    } else if (ctl->json) {
        printf("{\"exported\": %lld}\n", run.count);
    } else {
        printf("%lld %s written to %s\n", run.count, run.count == 1 ? "entry" : "entries",
               directory);
    }
    return status;
}

/* An empty mbox would hide a mistake in the filter, and might replace an earlier export. */
static int require_match(struct ctl *ctl)
{
    json_t *found = keep(ctl, json_array());
    const int status = each_entry(ctl, &(struct search){.limit = 1}, search_collect, found);

    if (status != EXIT_DONE || json_array_size(found) > 0)
        return status;
    return complain(EXIT_REFUSED,
                    "no entries match, so nothing was written; in a filter, '=' matches the exact "
                    "name, and ':' matches a substring or the short name");
}

int cmd_archive_export(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const char *directory = args_option(args, "directory");
    struct request r;

    if (args_word(args, "format", 0)) {
        r = args->word_count ? numbered_request(ctl, "GET", "archive", "")
                             : request_begin(ctl, "GET", "/v1/archive");
        if (!args->word_count && !directory && strcmp(args_option(args, "format"), "mbox") == 0)
            r.status = require_match(ctl);
        return export_as_mail(&r, args->word_count > 0);
    }
    if (directory && args->word_count == 0 && !args_option(args, "output"))
        return export_all(ctl, directory);
    if (directory || args->word_count == 0 || args_option(args, "filter"))
        return complain(
            EXIT_USAGE,
            "specify either NUMBER [--output FILE] or --directory PATH [--filter FILTER]");
    r = numbered_request(ctl, "GET", "archive", "");
    return with_output(&r, request_download);
}

/* ---- delete ---------------------------------------------------------------------------------- */

int cmd_archive_delete(struct ctl *ctl)
{
    struct request r = numbered_request(ctl, "DELETE", "archive", "");

    if (request_print(&r, NULL) && !ctl->json)
        printf("%s deleted\n", ctl->args.word[0]);
    return request_end(&r);
}

/* ---- prune ----------------------------------------------------------------------------------- */

enum { PRUNED_EXAMINED = 10000 };

static int prune(struct ctl *ctl, int64_t before_ms, bool dry_run, long long *removed)
{
    struct request r = request_begin(ctl, "POST", "/v1/archive/prune");

    request_add_int(&r, "before", before_ms);
    request_add(&r, "dry-run", dry_run ? "1" : NULL);
    while (request_next_page(&r, "cursor"))
        *removed += x4_json_int(r.json, "removed");
    return request_end(&r);
}

static int count_archived(struct ctl *ctl, json_t *entry, void *affected)
{
    (void)ctl;
    affected_add_archived(affected, entry);
    ((struct affected *)affected)->unexamined--;
    return EXIT_DONE;
}

/* There may be millions of entries, so only the newest are examined. */
static void show_pruned_mail(struct ctl *ctl, int64_t before_ms, long long count)
{
    const struct phrase filter =
        phrase_of("until:%.19s.%03dZ", utc_text(before_ms).text, (int)(before_ms % SECOND_MS));
    struct search search = {"/v1/archive", filter.text, .limit = PRUNED_EXAMINED};
    struct affected affected = affected_begin(ctl, "archive");

    affected.unexamined = count;
    if (count > 0 && search_each(ctl, &search, count_archived, &affected) == EXIT_DONE)
        affected_show(affected_describe(&affected));
}

static int confirm_pruning(struct ctl *ctl, int64_t before_ms)
{
    long long count = 0;
    const int status = prune(ctl, before_ms, true, &count);

    if (status != EXIT_DONE)
        return status;
    show_pruned_mail(ctl, before_ms, count);
    return confirm_deletion(&ctl->args, count, "the archive");
}

int cmd_archive_prune(struct ctl *ctl)
{
    /* A relative time is evaluated once, so that it does not advance during the question. */
    const int64_t before_ms = args_int(&ctl->args, "before", 0);
    const bool dry_run = args_option(&ctl->args, "dry-run") != NULL;
    long long removed = 0;
    int status = EXIT_DONE;

    if (!args_option(&ctl->args, "before"))
        return complain(EXIT_USAGE, "--before TIME is required");
    if (value_time("WHEN", args_option(&ctl->args, "before")).may_mean_months)
        return complain(
            EXIT_USAGE,
            "--before: ambiguous unit; specify minutes as 6min, or months in days, as 180d");
    if (!dry_run && may_ask(&ctl->args))
        status = confirm_pruning(ctl, before_ms);
    if (status == EXIT_DONE)
        status = prune(ctl, before_ms, dry_run, &removed);
    if (status == EXIT_DONE && ctl->json)
        printf("{\"removed\": %lld}\n", removed);
    else if (status == EXIT_DONE)
        printf("%lld %s %s\n", removed, removed == 1 ? "entry" : "entries",
               dry_run ? "would be removed" : "removed");
    if (status == EXIT_DONE && dry_run && !ctl->json)
        show_pruned_mail(ctl, before_ms, removed);
    return status;
}
