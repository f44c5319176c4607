/* SPDX-License-Identifier: Apache-2.0 */
/* mailbox list and export. */
#include "prog/x400ctl/mail/mail.h"

#include "base/error.h"
#include "base/units.h"
#include "cli/mail/mail.h"
#include "ipm/show/extract.h"
#include "os/terminal/terminal.h"
#include "prog/x400ctl/request/paging.h"
#include "ua/reading.h"

#include <errno.h>
#include <string.h>

enum { ARENA_MAX = 256 * 1024 * 1024, PIECE = 64 * 1024 };

static void add_size(struct table *table, const json_t *mailbox, const char *name)
{
    table_add_format(table, "%.1f", (double)x4_json_int(mailbox, name) / MIB);
}

static void show_mailboxes(const json_t *json)
{
    const bool has_sizes = json_object_get(json_array_get(json, 0), "octets") != NULL;
    const struct column columns[] = {
        {"name", "NAME", table_add_member},
        {"entries", ">ENTRIES", table_add_member},
        {"unread", ">UNREAD", table_add_member},
        {"octets", has_sizes ? ">MiB" : NULL, add_size},
        {"size-quota", has_sizes ? ">QUOTA" : NULL, table_add_member},
        {"mailbox", output_is_for_people() ? NULL : "MAILBOX", table_add_member},
        {NULL}};

    show_list(json, columns, "no mailboxes");
}

/* A report is listed under the identifier of its subject. */
static void add_identifier(struct table *table, const json_t *entry, const char *name)
{
    table_add_mts_id(table, entry, x4_json_text(entry, name) ? name : "mts-id");
}

void show_mailbox_entries(const json_t *json)
{
    const struct column columns[] = {
        {"entry", ">ENTRY", table_add_member},
        {"kind", "=KIND", table_add_member},
        {"read", "=READ", table_add_member},
        {"delivered-ms", "=DELIVERED", table_add_time},
        {"content-length", ">OCTETS", table_add_member},
        {"originator", "FROM", table_add_member},
        {"subject-mts-id", "+MTS-ID", add_identifier},
        {"security-label", has_security_labels(json) ? "+LABEL" : NULL, table_add_member},
        {NULL}};

    show_list(json, columns, "the mailbox is empty");
}

/* Appends the number of the first or last entry to the path of a mailbox. */
static void append_entry_at_end(struct request *r, const char *mailbox, const char *which)
{
    struct request list =
        request_begin(r->ctl, "GET", "%s?%s", mailbox, *which == 'f' ? "limit=1" : "last=1");

    if (request_send(&list) && json_array_size(list.json) == 0)
        list.status = complain(EXIT_REFUSED, "the mailbox is empty");
    buf_printf(&r->target, "/%lld", x4_json_int(json_array_get(list.json, 0), "entry"));
    r->status = request_end(&list);
}

struct request mailbox_request(struct ctl *ctl, const char *method, const char *mailbox,
                               const char *entry)
{
    const bool is_end = entry && (strcmp(entry, "first") == 0 || strcmp(entry, "last") == 0);
    struct request r = request_begin(ctl, method, "/v1/mailboxes");
    const char *path;

    r.too_long = "the name is too long";
    if (entry && !is_end && (!*entry || entry[strspn(entry, "0123456789")]))
        r.status =
            complain(EXIT_USAGE, "invalid entry '%s': expected a number, first or last", entry);
    request_append_dn(&r, "mailbox", mailbox);
    path = request_target(&r);
    if (path && is_end)
        append_entry_at_end(&r, path, entry);
    else if (path && entry && is_short_entry_number(entry))
        append_entry_by_short_number(&r, path, entry);
    else if (entry)
        buf_printf(&r.target, "/%s", entry);
    return r;
}

struct request same_entry_request(const struct request *entry, const char *method,
                                  const char *behind)
{
    struct request r =
        request_begin(entry->ctl, method, "%.*s%s", SLICE_ARG(buf_view(&entry->target)), behind);

    r.status = entry->status;
    return r;
}

struct request numbered_request(struct ctl *ctl, const char *method, const char *collection,
                                const char *behind)
{
    const char *number = ctl->args.word[0];
    const char *route = strcmp(collection, "archive") == 0 ? "/v1/archive" : "/v1/remains";
    struct request r = request_begin(ctl, method, "%s/%s%s", route, number, behind);

    if (!value_is_id(number))
        r.status =
            complain(EXIT_USAGE, "invalid number '%s'; see x400ctl %s list", number, collection);
    return r;
}

static bool searches(const struct args *args)
{
    return args_any(args, "filter|sort|limit");
}

/* mailbox is the path of the mailbox whose entries the rows are, or NULL if they are mailboxes. */
static void print_rows(struct ctl *ctl, const char *mailbox, const json_t *rows)
{
    if (!ctl->json && searches(&ctl->args) && json_array_size(rows) == 0)
        printf("nothing matches\n");
    else if (!ctl->json && mailbox && output_is_for_people() && !args_option(&ctl->args, "all"))
        tell_mailbox_entries(ctl, mailbox, rows);
    else
        print_result(ctl, rows, mailbox ? show_mailbox_entries : show_mailboxes);
}

static int list_matching(struct ctl *ctl, const char *path, const char *mailbox)
{
    struct search search = {path, args_option(&ctl->args, "filter"),
                            args_option(&ctl->args, "sort"),
                            (size_t)args_int(&ctl->args, "limit", INT64_MAX), .detects_more = true};
    json_t *rows = keep(ctl, json_array());
    const int status = search_each(ctl, &search, search_collect, rows);

    if (status == EXIT_DONE)
        print_rows(ctl, mailbox, rows);
    if (search.has_more)
        report_truncation(0, mailbox ? "entries" : "mailboxes", "increase or omit --limit");
    return status;
}

int cmd_mailbox_list(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    struct request r, entries;

    if (args->word_count == 0)
        return searches(args) ? list_matching(ctl, "/v1/mailboxes/search", NULL)
                              : get_and_show(ctl, "/v1/mailboxes", show_mailboxes);
    r = mailbox_request(ctl, "GET", args->word[0], NULL);
    entries = same_entry_request(&r, "GET", "/entries");
    if (!searches(args) && request_send(&r))
        print_rows(ctl, request_target(&r), r.json);
    else if (searches(args))
        r.status = request_target(&entries)
                       ? list_matching(ctl, request_target(&entries), request_target(&r))
                       : entries.status;
    request_end(&entries);
    return request_end(&r);
}

static int write_source(const struct ipm_source *source, FILE *to)
{
    uint8_t piece[PIECE];

    for (uint64_t at = 0; at < source->len; at += PIECE) {
        const size_t len = source->len - at < PIECE ? (size_t)(source->len - at) : PIECE;
        const int error = ipm_source_read(source, at, piece, len);

        if (error)
            return complain(EXIT_TEMPORARY, "%s", x4_strerror(error));
        if (fwrite(piece, 1, len, to) != len)
            return complain(EXIT_REFUSED, "cannot write the output");
    }
    return EXIT_DONE;
}

static int write_part(const struct args *args, struct slice content, struct arena *arena, FILE *to)
{
    const char *number = args_option(args, "part");
    const enum ipm_extraction how =
        args_option(args, "original") ? IPM_EXTRACT_ORIGINAL : IPM_EXTRACT_USUAL;
    struct ua_part found = {0};
    struct ipm_source octets;
    struct ipm_opened message;
    const char *warning, *recoding;
    int error = ipm_open_slice(content, arena, &message);

    if (error)
        return complain(EXIT_REFUSED,
                        "cannot extract a body part: the content is not a valid interpersonal "
                        "message; omit --part to export the whole content");
    error = ua_find_part(content, number, arena, &found);
    if (!error)
        error = ipm_extract(found.part, how, arena, &octets);
    if (error)
        return complain(EXIT_REFUSED, "body part %s: %s", number, x4_strerror(error));
    warning = ipm_warning(found.part, arena);
    recoding = how == IPM_EXTRACT_USUAL ? ipm_recoding_warning(found.part, arena) : NULL;
    if (warning)
        complain(0, "body part %s is exported without conversion: %s", number, warning);
    else if (recoding)
        complain(0, "warning: body part %s: %s", number, recoding);
    else if (ipm_file_charset(found.part).len)
        complain(0, "body part %s is exported without conversion: its character set is %.*s",
                 number, SLICE_ARG(ipm_file_charset(found.part)));
    else if (found.part->about.kind == IPM_PART_MESSAGE)
        complain(0,
                 "body part %s is a forwarded message and is exported as BER; use --part %s.1 for "
                 "its first part",
                 number, number);
    return write_source(&octets, to);
}

static int export_part(struct request *r, FILE *to)
{
    struct arena arena;

    arena_init(&arena, ARENA_MAX);
    if (request_send(r))
        r->status = write_part(&r->ctl->args, buf_view(&r->content), &arena, to);
    arena_free(&arena);
    return request_end(r);
}

/* Opened at the first write, so that a refused export leaves the file as it was. Renaming a
 * temporary file would not do for pipes, devices and links. */
struct output {
    const char *path;
    FILE *file;
    int error; /* errno */
};

static ssize_t write_output(void *ctx, const char *data, size_t len)
{
    struct output *out = ctx;

    if (!out->file)
        out->file = terminal_open_output(out->path);
    if (out->file && fwrite(data, 1, len, out->file) == len)
        return (ssize_t)len;
    out->error = errno;
    return 0;
}

int with_output(struct request *r, int (*write)(struct request *r, FILE *to))
{
    struct output out = {.path = args_option(&r->ctl->args, "output")};
    FILE *to;
    int status;

    if (!out.path) {
        terminal_expect_data();
        return write(r, stdout);
    }
    to = fopencookie(&out, "w", (cookie_io_functions_t){.write = write_output});
    if (!to) {
        request_end(r);
        return complain(EXIT_TEMPORARY, "out of memory");
    }
    status = write(r, to);
    if (fclose(to) == 0 && status == EXIT_DONE)
        write_output(&out, "", 0); /* an empty part gives an empty file */
    if (!out.file)
        return out.error ? complain(EXIT_USAGE, "%s: %s", out.path, strerror(out.error)) : status;
    if (fclose(out.file) != 0)
        out.error = errno;
    return out.error ? complain(EXIT_REFUSED, "%s: %s", out.path, strerror(out.error)) : status;
}

/* Counts the mails that stand for entries which x400d has left out of an mbox. Lines of a text that
 * begin with "From " are quoted, so no message can pass for one. */
struct gaps {
    FILE *to;
    size_t matched, count;
};

static ssize_t count_gaps(void *ctx, const char *data, size_t len)
{
    static const char mark[] = "\nFrom left-out@";
    struct gaps *g = ctx;

    for (size_t i = 0; i < len; i++) {
        const bool continues_mark = g->matched < strlen(mark) && data[i] == mark[g->matched];

        g->matched = continues_mark ? g->matched + 1 : data[i] == '\n';
        g->count += g->matched == strlen(mark);
    }
    return (ssize_t)fwrite(data, 1, len, g->to);
}

static int download_mbox(struct request *r, FILE *to)
{
    struct gaps gaps = {to, .matched = 1};
    FILE *counted = fopencookie(&gaps, "w", (cookie_io_functions_t){.write = count_gaps});
    const int status = counted ? request_download(r, counted) : request_end(r);

    if (!counted || fclose(counted) != 0)
        return complain(EXIT_REFUSED, "cannot write the output");
    return gaps.count ? complain(EXIT_REFUSED,
                                 "entries not exported: %zu; for the reasons, see the placeholder "
                                 "messages from 'left-out' in the mbox",
                                 gaps.count)
                      : status;
}

int export_as_mail(struct request *r, bool is_one)
{
    const char *format = is_one ? "eml" : "mbox", *given = args_option(&r->ctl->args, "format");

    if (!given || strcmp(given, format) != 0 ||
        args_any(&r->ctl->args, is_one ? "part|directory|filter" : "part|directory"))
        r->status =
            complain(EXIT_USAGE,
                     "specify either one entry [--format eml] or --format mbox [--filter FILTER]");
    buf_printf(&r->target, "/%s", format);
    request_add_option(r, "filter");
    return with_output(r, is_one ? request_download : download_mbox);
}

/* The name of the output file does not select the format, although users may expect it to. */
static void warn_of_eml_name(const struct ctl *ctl)
{
    const char *output = args_option(&ctl->args, "output");
    const char *suffix = output ? strrchr(output, '.') : NULL;

    if (suffix && strcmp(suffix, ".eml") == 0 && !args_option(&ctl->args, "format"))
        complain(0,
                 "warning: the output is BER; to convert it for a mail client, add --format eml");
}

/* An mbox has no room for hints, so a search tells whether the filter matches anything. */
static int warn_if_nothing_matches(struct request *mailbox)
{
    struct request r = same_entry_request(mailbox, "GET", "/entries");

    request_add_option(&r, "filter");
    if (request_pages(&r, 1, 1) && json_array_size(json_object_get(r.json, "items")) == 0)
        complain(0, "warning: no entries match the filter");
    return request_end(&r);
}

int cmd_mailbox_export(struct ctl *ctl)
{
    const char *entry = ctl->args.word_count > 1 ? ctl->args.word[1] : NULL;
    struct request r = mailbox_request(ctl, "GET", ctl->args.word[0], entry);

    if (!entry && args_option(&ctl->args, "filter"))
        r.status = warn_if_nothing_matches(&r);
    if (!entry || args_word(&ctl->args, "format", 0) || args_option(&ctl->args, "filter"))
        return export_as_mail(&r, entry != NULL);
    if (!args_option(&ctl->args, "part"))
        warn_of_eml_name(ctl);
    buf_text(&r.target, "/content");
    return with_output(&r, args_option(&ctl->args, "part") ? export_part : request_download);
}

int cmd_queue_export(struct ctl *ctl)
{
    const char *item = ctl->args.word[0];
    const bool is_eml = args_word(&ctl->args, "format", 0) != 0;
    struct request r;

    if (!is_eml && args_option(&ctl->args, "complete"))
        return complain(EXIT_USAGE, "--complete requires --format eml");
    if (!value_is_id(item))
        return complain(EXIT_USAGE, "invalid item number '%s'; see x400ctl queue list", item);
    warn_of_eml_name(ctl);
    r = request_begin(ctl, "GET", is_eml ? "/v1/queue/%s/eml" : "/v1/queue/%s/content", item);
    request_add_option(&r, "complete");
    return with_output(&r, request_download);
}
