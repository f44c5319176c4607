/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl aftn find" searches a gateway's journal and the MTA's tracking at once, "aftn show"
 * follows one message through both, and "aftn export" writes the journal as text. */
#include "prog/x400ctl/position/position.h"

#include "os/file/durable.h"
#include "prog/x400ctl/operate/track_message.h"
#include "prog/x400ctl/request/paging.h"

#include <errno.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

enum { ADDRESSEE_SHOWN = 16 };

/* Each line of a message stands behind a bar, so that none can pass for our own words. */
void position_print_entry(const json_t *e)
{
    struct slice rest = slice_str(x4_json_text(e, "octets"));

    if (!e)
        return;
    begin_paragraph();
    print_fact("Entry", "%s, from the %s, %s", x4_json_text_or(e, "entry", ""),
               x4_json_text_is(e, "direction", "from-aftn") ? "AFTN" : "AMHS or the gateway",
               zoned_time_text(x4_json_int(e, "time-ms")).text);
    print_member_fact("Number", e, "number");
    print_member_fact("Priority", e, "priority");
    print_member_fact("Origin", e, "origin");
    print_member_fact("Addressees", e, "addressees");
    print_member_fact("MTS id", e, "mts-id");
    print_member_fact("This-IPM", e, "ipm-id");
    print_member_fact("Answers", e, "subject-origin");
    print_member_fact(x4_json_text(e, "subject-origin") ? "" : "Answers", e, "subject-mts-id");
    print_fact("Action", "%s%s", x4_json_text_or(e, "action", ""),
               x4_json_flag(e, "open") ? "; not yet accepted by the receiving side" : "");
    printf("%s", rest.len ? "\n" : "");
    while (rest.len) {
        const struct slice line = slice_take_until(&rest, '\n');

        printf("  | %.*s\n", SLICE_ARG(line));
    }
}

/* One message with 21 addressees would make every row of a list that wide. */
static void add_first_addressee(struct table *table, const json_t *entry, const char *name)
{
    struct slice rest = slice_str(x4_json_text_or(entry, name, ""));
    const struct slice first = slice_sub(slice_take_until(&rest, ' '), 0, ADDRESSEE_SHOWN);
    unsigned more = 0;

    for (; rest.len; more++)
        slice_take_until(&rest, ' ');
    table_add_format(table, "%.*s%s%.0u", SLICE_ARG(first), more ? "+" : "", more);
}

static void list_entries(const json_t *items)
{
    static const struct column columns[] = {
        {"gateway", "?=GATEWAY", table_add_member}, {"entry", ">ENTRY", table_add_member},
        {"time-ms", "=TIME", table_add_time},       {"direction", "=WAY", table_add_member},
        {"number", "=NUMBER", table_add_member},    {"priority", "=PR", table_add_member},
        {"origin", "=ORIGIN", table_add_member},    {"addressees", "=TO", add_first_addressee},
        {"action", "+ACTION", table_add_member},    {NULL}};

    show_list(items, columns, "Nothing in the journal matches.");
}

static void print_whole(struct ctl *ctl, const json_t *e)
{
    const json_t *related = json_object_get(e, "related");

    printf("At the gateway:\n");
    position_print_entry(e);
    begin_paragraph();
    JSON_FOR(c, json_object_get(e, "cases"))
        print_fact("Case", "%s, %s: %s", x4_json_text_or(c, "case", ""),
                   json_object_get(c, "closed") ? "closed" : "open",
                   x4_json_text_or(c, "title", ""));
    if (json_array_size(related)) {
        printf("\n%s:\n", caption("Entries that belong to it"));
        list_entries(related);
    }
    if (x4_json_text(e, "mts-id")) {
        printf("\nIn the AMHS: ");
        track_print_status(ctl, x4_json_text(e, "mts-id"));
    }
}

static int show_entry(struct ctl *ctl, const char *id, const char *gateway)
{
    struct request r = position_get(ctl, "journal", id, gateway);

    if (request_print(&r, NULL) && !ctl->json)
        print_whole(ctl, r.json);
    return request_end(&r);
}

int cmd_aftn_show(struct ctl *ctl)
{
    return show_entry(ctl, ctl->args.word[0], args_option(&ctl->args, "gateway"));
}

/* ---- aftn find ------------------------------------------------------------------------------- */

/* The words are terms of a filter. Returns NULL after a complaint. */
static const char *filter_of(struct ctl *ctl)
{
    const char *text;
    struct buf filter;

    buf_init(&filter, FILTER_TEXT_MAX);
    for (size_t i = 0; i < ctl->args.word_count; i++) {
        if (*ctl->args.word[i] == '[') /* A whole MTS identifier looks like several terms. */
            filter_put_term("id", slice_str(ctl->args.word[i]), &filter);
        else
            buf_printf(&filter, "%s%s", i ? " " : "", ctl->args.word[i]);
    }
    text = arena_keep_str(&ctl->names, &filter);
    if (!text)
        complain(0, "the search query is too long");
    return text;
}

static void add_outcome(struct table *table, const json_t *message, const char *name)
{
    (void)name;
    table_add(table, outcome_of(listed_outcome(message))->word);
}

static void list_found(const json_t *found)
{
    static const struct column columns[] = {{"time-ms", "=TIME", table_add_time},
                                            {"mts-id", "=MTS-ID", table_add_mts_id},
                                            {"ats", "?=PR", table_add_member},
                                            {"filed", "?=FILED", table_add_member},
                                            {"originator", "FROM", table_add_person},
                                            {"recipients", "=OUTCOME", add_outcome},
                                            {NULL}};
    const json_t *first = json_array_get(json_object_get(found, "items"), 0);
    const json_t *tracked = json_object_get(found, "tracked");

    if (first || !json_array_size(tracked))
        list_entries(json_object_get(found, "items"));
    if (json_array_size(tracked)) {
        puts(first ? "\nThe MTA's tracking also has:" : "In the MTA's tracking:");
        show_list(tracked, columns, NULL);
    }
    if (first && output_is_for_people())
        position_suggest("trace the first entry across AFTN and AMHS", "show",
                         x4_json_text(first, "entry"), NULL, x4_json_text(first, "gateway"));
}

static bool is_single_bare_word(const struct ctl *ctl, const char *filter)
{
    return ctl->args.word_count == 1 && !strpbrk(filter, ":=");
}

int cmd_aftn_find(struct ctl *ctl)
{
    const char *filter = filter_of(ctl);
    int status = EXIT_USAGE;
    json_t *found = filter ? position_gather(ctl, "/v1/aftn/journal", filter, &status) : NULL;
    const json_t *items = json_object_get(found, "items"), *first = json_array_get(items, 0);
    size_t count;

    json_object_set_new(found, "tracked", json_array());
    /* One gateway that answers is enough to put the search into the words of tracking. */
    if (status ? x4_json_text(found, "tracking") != NULL : ctl->args.word_count > 0) {
        const int result = position_add_tracked(ctl, found);

        status = status ? status : result;
    }
    count = json_array_size(items) + json_array_size(json_object_get(found, "tracked"));
    if (!status && first && count == 1 && !ctl->json && output_is_for_people())
        status = show_entry(ctl, x4_json_text_or(first, "entry", ""),
                            x4_json_text_or(first, "gateway", args_option(&ctl->args, "gateway")));
    else if (!status || count)
        print_result(ctl, found, list_found);
    if (!status && !count && !ctl->json && is_single_bare_word(ctl, filter))
        complain(0, "texts were not searched; to find a call sign, run: x400ctl aftn find text:%s",
                 filter);
    return status || count ? status : EXIT_REFUSED;
}

/* ---- aftn export ----------------------------------------------------------------------------- */

struct day_files {
    const char *directory; /* NULL: all goes to standard output */
    char path[PATH_MAX];
    FILE *file;
    size_t entries;
};

static int end_file(struct day_files *d)
{
    const bool has_failed = d->file && !durable_close(d->file);

    d->file = NULL;
    return has_failed ? complain(EXIT_REFUSED, "%s: %s", d->path, strerror(errno)) : EXIT_DONE;
}

/* A file is appended to, because a day comes again if the clock has been set back. */
static int write_entry(struct ctl *ctl, json_t *item, void *ctx)
{
    const char *day = x4_json_text_or(item, "day", "");
    struct day_files *d = ctx;
    char path[PATH_MAX];

    (void)ctl;
    if (d->directory && !d->entries && mkdir(d->directory, 0700))
        return complain(EXIT_REFUSED, "%s: %s", d->directory, strerror(errno));
    d->entries++;
    if (!d->directory)
        return fputs(x4_json_text_or(item, "text", ""), stdout) < 0 ? EXIT_REFUSED : EXIT_DONE;
    snprintf(path, sizeof(path), "%s/%.*s.txt", d->directory, (int)strspn(day, "0123456789-"), day);
    if (strcmp(path, d->path) != 0) {
        if (end_file(d))
            return EXIT_REFUSED;
        memcpy(d->path, path, sizeof(path));
        umask(0077); /* The texts stay private when a file leaves its folder. */
        d->file = fopen(path, "a");
    }
    if (!d->file || fputs(x4_json_text_or(item, "text", ""), d->file) < 0)
        return complain(EXIT_REFUSED, "%s: %s", path, strerror(errno));
    return EXIT_DONE;
}

int cmd_aftn_export(struct ctl *ctl)
{
    struct day_files d = {.directory = args_option(&ctl->args, "directory")};
    struct request r = request_begin(ctl, "GET", "/v1/aftn/export");
    const char *filter = filter_of(ctl);

    request_add_option(&r, "gateway");
    if (!filter)
        r.status = EXIT_USAGE;
    else if (ctl->json && !d.directory)
        r.status =
            complain(EXIT_USAGE, "--json requires --directory, because the export is plain text");
    else if (request_target(&r))
        r.status =
            search_each(ctl, &(struct search){request_target(&r), filter, .limit = SEARCH_ALL},
                        write_entry, &d);
    if (end_file(&d))
        r.status = EXIT_REFUSED;
    if (r.status && d.entries)
        complain(0, "the export is NOT complete");
    else if (!r.status && !d.entries)
        r.status = complain(EXIT_REFUSED, "nothing in the journal matches");
    else if (!r.status && ctl->json)
        print_json(keep(ctl, json_pack("{s:I}", "entries", (json_int_t)d.entries)));
    else if (!r.status && d.directory)
        print_line(stdout, "Wrote %zu %s to %s, one file per day (UTC).", d.entries,
                   d.entries == 1 ? "entry" : "entries", d.directory);
    return request_end(&r);
}
