/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the traffic log. Entries are printed as they are read, because a month may have
 * millions. */
#include "prog/x400swim/traffic/listing.h"

#include "base/quantity.h"
#include "cli/output/output.h"
#include "daemon/daemon.h"
#include "gateway/core/node.h"
#include "gateway/state/backup.h"
#include "os/terminal/terminal.h"
#include "prog/x400swim/traffic/traffic.h"

#include <stdlib.h>

enum { ENTRY_MEMORY = 1024 * MIB };

const char program_name[] = "x400swim";

static const char *const direction_names[] = {
    [TRAFFIC_TO_SWIM] = "to-swim", [TRAFFIC_TO_AMHS] = "to-amhs"};

/* ---- the options ----------------------------------------------------------------------------- */

struct request {
    struct traffic_search search;
    int64_t number; /* of the entry to show, or 0 for a list */
};

bool listing_is_requested(const struct listing_options *o)
{
    const bool has_command = o->list || o->entry;
    const bool has_filter = o->since || o->until || o->find;
    const bool has_format = o->json || o->octets;

    return has_command || has_filter || has_format;
}

/* Returns the reason why the options do not fit together, or NULL. */
static const char *find_conflict(const struct listing_options *o)
{
    if (o->list == (o->entry != NULL))
        return "specify either --log or --log-entry NUMBER";
    if (o->entry && (o->since || o->until || o->find))
        return "--since, --until and --find apply only to --log";
    if (!o->octets)
        return NULL;
    if (o->list || o->json)
        return "--octets requires --log-entry, and cannot be combined with --json";
    if (strcmp(o->octets, "amqp") != 0 && strcmp(o->octets, "amhs") != 0)
        return "--octets must be amqp or amhs";
    return NULL;
}

static int read_time(const char *option, const char *text, struct instant *out)
{
    *out = instant_read(text, clock_wall_ms(), INSTANT_LOCAL);
    if (out->is_valid)
        return EXIT_DONE;
    return complain(EXIT_USAGE, "%s: invalid time '%s'; examples: " INSTANT_EXAMPLES, option, text);
}

static int read_span(const struct listing_options *o, struct time_span *span)
{
    struct instant since, until;

    *span = (struct time_span){0, INT64_MAX};
    if (o->until) {
        if (read_time("--until", o->until, &until))
            return EXIT_USAGE;
        span->until_ms = until.ms;
    }
    if (o->since) {
        if (read_time("--since", o->since, &since))
            return EXIT_USAGE;
        span->from_ms = since.ms;
    } else if (!o->find) {
        span->from_ms = (o->until ? span->until_ms : clock_wall_ms()) - DAY_MS;
    }
    if (span->from_ms > span->until_ms)
        return complain(EXIT_USAGE, "--since is later than --until");
    return EXIT_DONE;
}

static int read_request(const struct listing_options *o, struct request *out)
{
    const char *conflict = find_conflict(o);
    char *end;

    if (conflict)
        return complain(EXIT_USAGE, "%s", conflict);
    *out = (struct request){.search.text = o->find};
    if (o->list)
        return read_span(o, &out->search.span);
    out->number = strtoll(o->entry, &end, 10);
    if (*end || out->number <= 0)
        return complain(EXIT_USAGE, "--log-entry: '%s' is not an entry number", o->entry);
    return EXIT_DONE;
}

/* ---- output ---------------------------------------------------------------------------------- */

static void print_as_json(const struct traffic_entry *e)
{
    char time[sizeof("2026-11-22T19:30:05Z")] = "";
    struct tm utc;
    json_t *json;

    if (gmtime_r(&(time_t){e->time_ms / SECOND_MS}, &utc))
        strftime(time, sizeof(time), "%FT%TZ", &utc);
    json = json_pack(
        "{s:I, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:I}", "entry",
        (json_int_t)e->number, "time", time, "direction", direction_names[e->direction], "address",
        e->address, "message-id", e->message_id, "mts-id", e->mts_id, "ipm-id", e->ipm_id,
        "originator", e->originator, "recipients", e->recipients, "priority", e->priority, "action",
        e->action, "notice", e->notice, "missing-bytes", (json_int_t)e->missing_octets);
    json_dumpf(json, stdout, 0);
    putchar('\n');
    json_decref(json);
}

static const char *or_dash(const char *text)
{
    return *text ? text : "-";
}

/* A row has room for two AFTN addresses. */
static struct phrase first_recipients(const char *recipients)
{
    const int width = (int)strlen("AAAAAAAA,BBBBBBBB");
    const bool is_cut = strlen(recipients) > (size_t)width;

    return phrase_of("%.*s%s", width, or_dash(recipients), is_cut ? "..." : "");
}

#define ROW_FORMAT "%8s  %-19s  %-9s  %-3s  %-10s  %-20s  %-20s  %s"

static void print_as_row(const struct traffic_entry *e, bool is_first)
{
    if (is_first)
        print_line(stdout, ROW_FORMAT, "ENTRY",
                   phrase_of("TIME (%s)", time_zone(e->time_ms).text).text, "DIRECTION", "PRI",
                   "ORIGINATOR", "RECIPIENTS", "ADDRESS", "ACTION");
    print_line(stdout, ROW_FORMAT "%s", phrase_of("%lld", (long long)e->number).text,
               time_text(e->time_ms).text, direction_names[e->direction], or_dash(e->priority),
               or_dash(e->originator), first_recipients(e->recipients).text, or_dash(e->address),
               e->action, *e->notice ? " [notice]" : "");
}

static void print_field(const char *label, const char *value)
{
    enum { LABEL_WIDTH = 12 };

    if (!*value)
        return;
    printf("%-*s", LABEL_WIDTH, label);
    print_wrapped(value, LABEL_WIDTH);
}

static void print_size(const char *label, const char *side, const struct traffic_entry *e,
                       struct slice octets)
{
    if (octets.len)
        print_field(label,
                    phrase_of("%zu bytes; to extract them: x400swim --log-entry %lld --octets %s",
                              octets.len, (long long)e->number, side)
                        .text);
}

static struct phrase describe_truncation(const struct traffic_entry *e)
{
    const struct slice input = e->direction == TRAFFIC_TO_AMHS ? e->amqp : e->amhs;

    return phrase_of("the copy is incomplete: only the first %zu of %lld bytes were kept",
                     input.len, (long long)input.len + e->missing_octets);
}

static void print_in_full(const struct traffic_entry *e)
{
    print_field("entry", phrase_of("%lld", (long long)e->number).text);
    print_field("time", zoned_time_text(e->time_ms).text);
    print_field("direction", direction_names[e->direction]);
    print_field("address", e->address);
    print_field("message-id", e->message_id);
    print_field("mts-id", e->mts_id);
    print_field("ipm-id", e->ipm_id);
    print_field("originator", e->originator);
    print_field("recipients", e->recipients);
    print_field("priority", e->priority);
    print_field("action", e->action);
    print_size("AMQP", "amqp", e, e->amqp);
    print_size("AMHS", "amhs", e, e->amhs);
    if (e->missing_octets)
        print_field("warning", describe_truncation(e).text);
    if (*e->notice)
        printf("\n%s\n", e->notice);
}

static int write_octets(const struct traffic_entry *e, const char *side, struct why *why)
{
    const struct slice octets = strcmp(side, "amqp") == 0 ? e->amqp : e->amhs;

    if (!octets.len)
        return why_set(why, X4_ENOTFOUND, "entry %lld has no %s message", (long long)e->number,
                       side);
    if (e->missing_octets) /* Such an input is never converted, so the entry has no other side. */
        complain(EXIT_DONE, "warning: %s", describe_truncation(e).text);
    terminal_expect_data();
    fwrite(octets.p, 1, octets.len, stdout);
    return X4_OK;
}

/* ---- the commands ---------------------------------------------------------------------------- */

static int why_unreadable(struct why *why)
{
    return why_set(why, X4_EIO, "cannot read the traffic log; check it with --check-state");
}

static int show_entry(struct state *state, int64_t number, const struct listing_options *o,
                      struct arena *arena, struct why *why)
{
    struct traffic_entry entry;
    const int error = traffic_get(state, number, arena, &entry);

    if (error == X4_ENOTFOUND)
        return why_set(why, error, "there is no entry %lld; x400swim --log lists the entries",
                       (long long)number);
    if (error)
        return why_unreadable(why);
    if (o->octets)
        return write_octets(&entry, o->octets, why);
    if (o->json)
        print_as_json(&entry);
    else
        print_in_full(&entry);
    return X4_OK;
}

static int list_entries(struct state *state, struct traffic_search search,
                        const struct listing_options *o, struct arena *arena, struct why *why)
{
    struct traffic_entry entry;
    bool is_first = true;
    int error;

    while ((error = traffic_next(state, &search, arena, &entry)) == X4_OK && !ferror(stdout)) {
        if (o->json)
            print_as_json(&entry);
        else
            print_as_row(&entry, is_first);
        is_first = false;
        arena_reset(arena);
    }
    if (error && error != X4_ENOTFOUND)
        return why_unreadable(why);
    if (is_first && !o->json)
        puts(o->since || o->find
                 ? "No entries match."
                 : "No entries in these 24 hours. Use --since for earlier entries.");
    return X4_OK;
}

static int show(const struct gateway *g, const struct request *request,
                const struct listing_options *o, struct why *why)
{
    struct arena arena;
    int error;

    if (o->json)
        terminal_expect_json();
    arena_init(&arena, ENTRY_MEMORY);
    if (request->number)
        error = show_entry(g->state, request->number, o, &arena, why);
    else
        error = list_entries(g->state, request->search, o, &arena, why);
    arena_free(&arena);
    if (!error && (fflush(stdout) || ferror(stdout)))
        return why_errno(why, "standard output");
    return error;
}

int listing_run(struct gateway *g, const struct listing_options *options, const char *config)
{
    struct request request = {.number = 0};
    struct why why = {""};
    const int status = read_request(options, &request);
    int error;

    if (status)
        return status;
    error = node_load(g, config, &why);
    if (!error)
        error = state_inspect(g, &why);
    if (!error)
        error = show(g, &request, options, &why);
    if (error)
        complain(EXIT_REFUSED, "%s", why.text);
    return daemon_exit_status(error);
}
