/* SPDX-License-Identifier: Apache-2.0 */
/* mailbox list, export, delete. */
#include "prog/x400ctl/mail/mail.h"

#include "base/error.h"
#include "ipm/show/extract.h"
#include "prog/x400ctl/request/paging.h"
#include "terminal/terminal.h"
#include "ua/reading.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { ARENA_MAX = 256 * 1024 * 1024, PIECE = 64 * 1024 };

static void show_mailboxes(const json_t *json)
{
    struct table table;
    size_t i;
    json_t *m;

    table_begin(&table, "NAME|>ENTRIES|>UNREAD|MAILBOX");
    json_array_foreach(json, i, m)
    {
        table_add_member(&table, m, "name");
        table_add_member(&table, m, "entries");
        table_add_member(&table, m, "unread");
        table_add_member(&table, m, "mailbox");
    }
    table_end(&table, "no mailboxes");
}

void show_mailbox_entries(const json_t *json)
{
    struct table table;
    size_t i;
    json_t *e;

    table_begin(&table, ">ENTRY|=KIND|=READ|=DELIVERED|>OCTETS|FROM|+MTS-ID");
    json_array_foreach(json, i, e)
    {
        const char *about = text_member(e, "subject-mts-id");

        table_add_member(&table, e, "entry");
        table_add_member(&table, e, "kind");
        table_add_member(&table, e, "read");
        table_add_time(&table, e, "delivered-ms");
        table_add_member(&table, e, "content-length");
        table_add_member(&table, e, "originator");
        table_add_mts_id(&table, e, about ? "subject-mts-id" : "mts-id");
    }
    table_end(&table, "the mailbox is empty");
}

/* The number of the first or last entry; 0 after a message. path: of the mailbox. */
static int64_t entry_at_end(struct ctl *ctl, const char *which, struct buf *path, int *status)
{
    struct answer answer;
    char request[PATH_MAX_LEN + 16];
    int64_t number = 0;

    snprintf(request, sizeof(request), "GET %s?%s", buf_cstr(path),
             *which == 'f' ? "limit=1" : "last=1");
    *status = api(ctl, request, NULL, &answer);
    if (*status == EXIT_DONE && json_array_size(answer.json) == 0)
        *status = complain(EXIT_REFUSED, "the mailbox is empty");
    else if (*status == EXIT_DONE)
        number = int_member(json_array_get(answer.json, 0), "entry");
    answer_free(&answer);
    return number;
}

/* Appends "/number" of an entry given by its number, or as "first" or "last". */
static bool put_entry(struct ctl *ctl, const char *entry, struct buf *path, int *status)
{
    int64_t number;

    if (strcmp(entry, "first") != 0 && strcmp(entry, "last") != 0) {
        buf_printf(path, "/%s", entry);
        return true;
    }
    number = entry_at_end(ctl, entry, path, status);
    buf_printf(path, "/%" PRId64, number);
    return number != 0;
}

static bool is_entry(const char *entry)
{
    if (*entry && strspn(entry, "0123456789") == strlen(entry))
        return true;
    return strcmp(entry, "first") == 0 || strcmp(entry, "last") == 0;
}

bool mailbox_path(struct ctl *ctl, const char *mailbox, const char *entry, struct buf *path,
                  int *status)
{
    struct buf dn;
    bool good;

    buf_init(&dn, PATH_MAX_LEN);
    buf_init(path, PATH_MAX_LEN);
    if (entry && !is_entry(entry)) {
        *status =
            complain(EXIT_USAGE, "'%s' is not an entry: must be a number, first or last", entry);
        return false;
    }
    good = resolve_mailbox(ctl, mailbox, &dn, status);
    if (good) {
        buf_text(path, "/v1/mailboxes");
        path_dn(path, buf_cstr(&dn));
        good = !entry || put_entry(ctl, entry, path, status);
    }
    buf_free(&dn);
    if (good && !buf_cstr(path)) {
        *status = complain(EXIT_USAGE, "the name is too long");
        good = false;
    }
    return good;
}

/* The path of the entry that the command's words name, with something behind it. */
static bool entry_request(struct ctl *ctl, const char *entry, const char *behind, struct buf *path,
                          int *status)
{
    bool good = mailbox_path(ctl, ctl->args.word[0], entry, path, status);

    buf_text(path, behind);
    return good && buf_cstr(path);
}

int on_entry(struct ctl *ctl, const char *method, const char *entry, const char *behind,
             struct answer *answer)
{
    struct buf path;
    char request[PATH_MAX_LEN + 32];
    int status;

    *answer = (struct answer){.status = 0};
    if (entry_request(ctl, entry, behind, &path, &status)) {
        snprintf(request, sizeof(request), "%s %s", method, buf_cstr(&path));
        status = api(ctl, request, NULL, answer);
    }
    buf_free(&path);
    return status;
}

static int list_matching(struct ctl *ctl)
{
    const bool entries = ctl->args.word_count > 0;
    json_t *rows = json_array();
    struct buf path = {.p = NULL};
    int status = EXIT_USAGE;

    if (!entries || entry_request(ctl, NULL, "/entries", &path, &status)) {
        struct search search = {entries ? buf_cstr(&path) : "/v1/mailboxes/search",
                                args_option(&ctl->args, "filter"), args_option(&ctl->args, "sort"),
                                (size_t)args_int(&ctl->args, "limit", INT64_MAX)};

        status = search_each(ctl, &search, search_collect, rows);
    }
    if (status == EXIT_DONE && !ctl->json && json_array_size(rows) == 0)
        printf("nothing matches\n");
    else if (status == EXIT_DONE)
        finish(ctl, rows, entries ? show_mailbox_entries : show_mailboxes);
    buf_free(&path);
    json_decref(rows);
    return status;
}

int cmd_mailbox_list(struct ctl *ctl)
{
    struct answer answer;
    int status;

    if (args_option(&ctl->args, "filter") || args_option(&ctl->args, "sort") ||
        args_option(&ctl->args, "limit"))
        return list_matching(ctl);
    if (ctl->args.word_count == 0)
        return get_and_show(ctl, "/v1/mailboxes", show_mailboxes);
    status = on_entry(ctl, "GET", NULL, "", &answer);
    if (status == EXIT_DONE)
        finish(ctl, answer.json, show_mailbox_entries);
    answer_free(&answer);
    return status;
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
            return complain(EXIT_REFUSED, "the output cannot be written");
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
    const char *warning;
    int error = ipm_open_slice(content, arena, &message);

    if (error)
        return complain(EXIT_REFUSED,
                        "the content cannot be read as an interpersonal message, so it has no body "
                        "parts; without --part all of it is written");
    error = ua_find_part(content, number, arena, &found);
    if (!error)
        error = ipm_extract(found.part, how, arena, &octets);
    if (error)
        return complain(EXIT_REFUSED, "body part %s: %s", number, x4_strerror(error));
    warning = ipm_warning(found.part, arena);
    if (warning)
        complain(0, "body part %s is written as it was sent: %s", number, warning);
    else if (ipm_file_charset(found.part).len)
        complain(0, "body part %s is written as it was sent: its character set is %.*s", number,
                 SLICE_ARG(ipm_file_charset(found.part)));
    else if (found.part->about.kind == IPM_PART_MESSAGE)
        complain(0,
                 "body part %s is a message, and is written in BER; --part %s.1 is its first part",
                 number, number);
    return write_source(&octets, to);
}

static int export_part(struct ctl *ctl, FILE *to)
{
    struct answer content;
    struct arena arena;
    int status = on_entry(ctl, "GET", ctl->args.word[1], "/content", &content);

    arena_init(&arena, ARENA_MAX);
    if (status == EXIT_DONE)
        status = write_part(&ctl->args, buf_view(&content.body), &arena, to);
    arena_free(&arena);
    answer_free(&content);
    return status;
}

static int export_to(struct ctl *ctl, FILE *to)
{
    struct buf path;
    int status;

    if (args_option(&ctl->args, "part"))
        return export_part(ctl, to);
    if (entry_request(ctl, ctl->args.word[1], "/content", &path, &status))
        status = api_download(ctl, buf_cstr(&path), to);
    buf_free(&path);
    return status;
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

int with_output(struct ctl *ctl, int (*write)(struct ctl *ctl, FILE *to))
{
    struct output out = {.path = args_option(&ctl->args, "output")};
    FILE *to;
    int status;

    if (!out.path) {
        terminal_expect_data();
        return write(ctl, stdout);
    }
    to = fopencookie(&out, "w", (cookie_io_functions_t){.write = write_output});
    if (!to)
        return complain(EXIT_TEMPORARY, "out of memory");
    status = write(ctl, to);
    if (fclose(to) == 0 && status == EXIT_DONE)
        write_output(&out, "", 0); /* an empty part gives an empty file */
    if (!out.file)
        return out.error ? complain(EXIT_USAGE, "%s: %s", out.path, strerror(out.error)) : status;
    if (fclose(out.file) != 0)
        out.error = errno;
    return out.error ? complain(EXIT_REFUSED, "%s: %s", out.path, strerror(out.error)) : status;
}

int cmd_mailbox_export(struct ctl *ctl)
{
    return with_output(ctl, export_to);
}

int cmd_mailbox_delete(struct ctl *ctl)
{
    int worst = EXIT_DONE;

    for (size_t i = 1; i < ctl->args.word_count; i++) {
        struct answer answer = {.status = 0};
        struct buf path;
        char request[PATH_MAX_LEN + 32] = "";
        int status;

        if (entry_request(ctl, ctl->args.word[i], "", &path, &status)) {
            snprintf(request, sizeof(request), "DELETE %s", buf_cstr(&path));
            status = api(ctl, request, NULL, &answer);
        }
        buf_free(&path);
        if (status == EXIT_DONE && !ctl->json)
            printf("%s deleted\n", strrchr(request, '/') + 1); /* the number of "last", too */
        else if (status == EXIT_DONE)
            print_json(answer.json);
        worst = status > worst ? status : worst;
        answer_free(&answer);
    }
    return worst;
}
