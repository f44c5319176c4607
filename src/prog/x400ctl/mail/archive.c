/* SPDX-License-Identifier: Apache-2.0 */
/* archive list, export, delete, prune. */
#include "prog/x400ctl/request/paging.h"

#include "conf/directory.h"
#include "prog/x400ctl/mail/mail.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/stat.h>

enum { LISTED = 100 };

/* The entries that match --filter, newest first, a page at a time: there may be millions. */
static int each_entry(struct ctl *ctl, int64_t limit, search_row_fn *each, void *ctx)
{
    struct search search = {"/v1/archive", args_option(&ctl->args, "filter"),
                            .limit = (size_t)limit};
    const int status = search_each(ctl, &search, each, ctx);

    if (search.is_off)
        complain(0, "the archive is off; to turn it on: x400ctl set SERVER archive=true");
    return status;
}

static void add_correspondent(struct table *table, const json_t *entry, const char *name)
{
    const char *to = json_string_value(json_array_get(json_object_get(entry, name), 0));
    const long long others = int_member(entry, "recipients") - 1;
    char text[PATH_MAX_LEN];

    snprintf(text, sizeof(text), "%s and %lld more", to ? to : "?", others);
    if (slice_eq(slice_str(text_member(entry, "direction")), SLICE_LIT("sent")))
        table_add(table, others > 0 ? text : to ? to : "-");
    else
        table_add_member(table, entry, "originator");
}

static void add_subject(struct table *table, const json_t *entry, const char *name)
{
    const char *kind = text_member(entry, "kind"), *report = text_member(entry, "subject-mts-id");
    const char *about = report ? report : text_member(entry, "ipm");
    const char *type = text_member(entry, "content-type-text");
    char text[PATH_MAX_LEN];

    if (json_is_true(json_object_get(entry, "damaged"))) {
        table_add(table, "(damaged in the store)");
    } else if (kind && about && strcmp(kind, "message") != 0) {
        snprintf(text, sizeof(text), "(%s on %s)", kind, about);
        table_add(table, text);
    } else if (type && !text_member(entry, name)) {
        snprintf(text, sizeof(text), "(%s)", type);
        table_add(table, text);
    } else {
        table_add(table, text_member(entry, name));
    }
}

static void add_text(struct table *table, const json_t *entry, const char *name)
{
    table_add(table, text_member(entry, name));
}

static void add_mailbox(struct table *table, const json_t *entry, const char *name)
{
    const char *dn = text_member(entry, name);
    char text[PATH_MAX_LEN];

    if (!dn || !int_member(entry, "mailbox-removed")) {
        table_add_leaf(table, entry, name);
        return;
    }
    snprintf(text, sizeof(text), "%s (removed)", conf_dn_leaf(dn));
    table_add(table, text);
}

static void show_entries(const json_t *entries)
{
    static const struct column columns[] = {
        {"id", ">NUMBER", add_text},
        {"time-ms", "=TIME", table_add_time},
        {"mailbox", "MAILBOX", add_mailbox},
        {"direction", "=DIRECTION", add_text},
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
    int status = each_entry(ctl, args_int(&ctl->args, "limit", LISTED), search_collect, entries);

    if (status == EXIT_DONE)
        finish(ctl, entries, show_entries);
    json_decref(entries);
    return status;
}

/* ---- export ---------------------------------------------------------------------------------- */

struct export_run {
    const char *directory;
    FILE *index;
    json_int_t count;
};

static int download(struct ctl *ctl, const char *number, FILE *to)
{
    char path[PATH_MAX_LEN];

    snprintf(path, sizeof(path), "/v1/archive/%s", number);
    return api_download(ctl, path, to);
}

static int export_one(struct ctl *ctl, FILE *to)
{
    return download(ctl, ctl->args.word[0], to);
}

static int cannot_write(const char *path)
{
    return complain(EXIT_REFUSED, "%s: %s", path, strerror(errno));
}

static int export_entry(struct ctl *ctl, json_t *entry, void *ctx)
{
    const char *number = text_member(entry, "id");
    struct export_run *run = ctx;
    char path[PATH_MAX];
    FILE *file;
    int status;

    if (!value_is_id(number))
        return complain(EXIT_REFUSED, "the answer has an entry without a number");
    snprintf(path, sizeof(path), "%s/%s.ber", run->directory, number);
    file = fopen(path, "wbxe");
    if (!file)
        return cannot_write(path);
    status = download(ctl, number, file);
    if (fclose(file) != 0 && status == EXIT_DONE)
        status = cannot_write(path);
    if (status != EXIT_DONE) {
        remove(path); /* it would pass for the message */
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
        return complain(EXIT_USAGE, "--directory: %s cannot be made: %s", directory,
                        strerror(errno));
    status = each_entry(ctl, INT64_MAX, export_entry, &run);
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

int cmd_archive_export(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const char *directory = args_option(args, "directory");

    if (directory && args->word_count == 0 && !args_option(args, "output"))
        return export_all(ctl, directory);
    if (directory || args->word_count == 0 || args_option(args, "filter"))
        return complain(
            EXIT_USAGE,
            "give either NUMBER [--output FILE], or --directory PATH [--filter FILTER]");
    if (!value_is_id(args->word[0]))
        return complain(EXIT_USAGE, "'%s' is not a number of archive list", args->word[0]);
    return with_output(ctl, export_one);
}

/* ---- delete ---------------------------------------------------------------------------------- */

int cmd_archive_delete(struct ctl *ctl)
{
    const char *number = ctl->args.word[0];
    char request[PATH_MAX_LEN];
    struct answer answer;
    int status;

    if (!value_is_id(number))
        return complain(EXIT_USAGE, "'%s' is not a number of archive list", number);
    snprintf(request, sizeof(request), "DELETE /v1/archive/%s", number);
    status = api(ctl, request, NULL, &answer);
    if (status == EXIT_DONE && ctl->json)
        print_json(answer.json);
    else if (status == EXIT_DONE)
        printf("%s deleted\n", number);
    answer_free(&answer);
    return status;
}

/* ---- prune ----------------------------------------------------------------------------------- */

static int prune_all(struct ctl *ctl, long long *removed)
{
    struct answer page = {.status = 0};
    struct buf request;
    int status;

    buf_init(&request, PATH_MAX_LEN);
    do {
        buf_reset(&request);
        buf_text(&request, "POST /v1/archive/prune");
        api_add_parameter_int(&request, "before", args_time(&ctl->args, "before"));
        api_add_parameter(&request, "cursor", text_member(page.json, "next"));
        if (args_option(&ctl->args, "dry-run"))
            api_add_parameter(&request, "dry-run", "1");
        answer_free(&page);
        status = buf_cstr(&request) ? api(ctl, buf_cstr(&request), NULL, &page)
                                    : complain(EXIT_TEMPORARY, "out of memory");
        *removed += int_member(page.json, "removed");
    } while (status == EXIT_DONE && text_member(page.json, "next"));
    answer_free(&page);
    buf_free(&request);
    return status;
}

int cmd_archive_prune(struct ctl *ctl)
{
    long long removed = 0;
    int status;

    if (!args_option(&ctl->args, "before"))
        return complain(EXIT_USAGE, "give --before TIME");
    status = prune_all(ctl, &removed);
    if (status == EXIT_DONE && ctl->json)
        printf("{\"removed\": %lld}\n", removed);
    else if (status == EXIT_DONE)
        printf("%lld %s %s\n", removed, removed == 1 ? "entry" : "entries",
               args_option(&ctl->args, "dry-run") ? "would be removed" : "removed");
    return status;
}
