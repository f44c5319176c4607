/* SPDX-License-Identifier: Apache-2.0 */
/* The commands for the event log: they list, search, follow and acknowledge events, and explain
 * what an event number means. */
#include "prog/x400ctl/request/paging.h"

#include "base/words.h"
#include "mts/identifier_text.h"
#include "prog/x400ctl/operate/operate.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LIMIT = 100, ACKNOWLEDGED_AT_ONCE = 100, CASES = 3 };
#define MORE_EVENTS "increase --limit, or select a period with --filter 'since:TIME until:TIME'"

/* The filter for each value of --severity. */
static const char *const at_least[] = {NULL, "severity:info,warning,error",
                                       "severity:warning,error", "severity:error"};

/* ---- lines ----------------------------------------------------------------------------------- */

struct watching {
    struct ctl *ctl;
    int least; /* the lowest severity that is shown */
    int64_t after;
};

static bool wants_summaries(const struct ctl *ctl)
{
    return !ctl->json && output_is_for_people() && !args_option(&ctl->args, "all");
}

/* A summary has names in place of DNs, but lacks the identifier with which a message is tracked. */
static void print_summary(const json_t *event, int indent)
{
    const char *mts_id = x4_json_text_or(json_object_get(event, "fields"), "mts-id", "");
    const bool is_first =
        *mts_id && strncmp(x4_json_text_or(event, "text", ""), mts_id, strlen(mts_id)) == 0;
    struct buf text;

    buf_init(&text, SIZE_MAX);
    if (is_first)
        buf_printf(&text, "%.*s: ", SLICE_ARG(mts_identifier_local_text(slice_str(mts_id))));
    buf_text(&text, x4_json_text(event, "summary"));
    print_wrapped(buf_cstr(&text) ? buf_cstr(&text) : "?", indent);
    buf_free(&text);
}

/* Prints one event as a line. Returns false if the output has been closed. */
static bool show_event(void *ctx, int64_t seq, const json_t *event)
{
    struct watching *w = ctx;
    const char *severity = x4_json_text_or(event, "severity", "");

    if (seq > w->after)
        w->after = seq;
    if (words_index("debug|info|warning|error", severity) < w->least)
        return true;
    if (w->ctl->json) {
        json_dumpf(event, stdout, JSON_COMPACT);
        printf("\n");
    } else {
        const char *utc = x4_json_text_or(event, "time", "-");
        const struct instant at = instant_read(utc, 0, 0);
        const bool uses_local_time = output_is_for_people() && at.is_valid;
        int before = printf("%s %-7s %5lld ", uses_local_time ? zoned_time_text(at.ms).text : utc,
                            severity, x4_json_int(event, "number"));

        if (x4_json_text(event, "node")) {
            print_safe(stdout, x4_json_text(event, "node"));
            before += (int)strlen(x4_json_text(event, "node")) + printf(" ");
        }
        if (wants_summaries(w->ctl) && x4_json_text(event, "summary"))
            print_summary(event, before);
        else
            print_wrapped(x4_json_text_or(event, "text", ""), before);
    }
    fflush(stdout);
    return !ferror(stdout);
}

/* --json prints the list as one array. Combined with --follow, it prints one object per line. */
static void show_events(struct watching *w, const json_t *events, int status)
{
    if (status == EXIT_DONE && w->ctl->json && !args_option(&w->ctl->args, "follow"))
        print_json(events);
    else
        JSON_FOR(event, events)
            show_event(w, x4_json_int(event, "seq"), event);
}

/* The plain list has no cursor, so this searches for one event beyond its end. With --after the
 * list omits newer events, and otherwise older events. */
static int check_for_more(const struct watching *w, const json_t *events)
{
    const bool is_forward = args_int(&w->ctl->args, "after", 0) > 0;
    struct search beyond = {"/v1/events/search", at_least[w->least], .detects_more = true};
    int status;

    if (is_forward)
        beyond.after = x4_json_int(json_array_get(events, json_array_size(events) - 1), "seq");
    else
        beyond.cursor = x4_json_int(json_array_get(events, 0), "seq");
    status = search_each(w->ctl, &beyond, search_collect, NULL);
    if (beyond.has_more)
        report_truncation(0, "events", MORE_EVENTS);
    return status;
}

static int show_stored(struct watching *w)
{
    struct request r = request_begin(w->ctl, "GET", "/v1/events");

    request_add_option(&r, "after");
    request_add_option(&r, "limit");
    request_add_option(&r, "severity");
    request_send(&r);
    show_events(w, r.json, r.status);
    if (r.status == EXIT_DONE && !args_option(&w->ctl->args, "follow") &&
        (int64_t)json_array_size(r.json) == args_int(&w->ctl->args, "limit", LIMIT))
        r.status = check_for_more(w, r.json);
    return request_end(&r);
}

/* The stream of events cannot be filtered, so --follow repeats the search every second. */
static int show_matching(struct ctl *ctl, struct search *search, const char *advice)
{
    const bool follow = args_option(&ctl->args, "follow") != NULL;
    struct watching w = {.ctl = ctl};

    /* Like tail -f, --follow is expected to omit old events, unless a starting point is given. */
    search->detects_more = !follow || search->after;
    for (;;) {
        json_t *events;
        const int status = search_all(ctl, search, &events);

        show_events(&w, events, status);
        json_decref(events);
        if (search->has_more)
            report_truncation(0, "events", advice);
        if (ctl->follows_events)
            forget_hints(ctl);
        if (status != EXIT_DONE || !follow || ferror(stdout))
            return ferror(stdout) ? EXIT_REFUSED : status;
        if (!ctl->follows_events)
            show_hints(ctl);
        search->limit = SEARCH_ALL;
        ctl->follows_events = true;
        sleep(1);
    }
}

/* ---- groups ---------------------------------------------------------------------------------- */

static void add_to(json_t *sum, const json_t *part, const char *name)
{
    json_integer_set(json_object_get(sum, name), x4_json_int(sum, name) + x4_json_int(part, name));
}

/* The MTA groups the events of each page separately, and each distress message is a group of its
 * own. This adds up those parts by number and connector, for display. */
static json_t *merge_groups(struct ctl *ctl, const json_t *parts)
{
    json_t *groups = keep(ctl, json_array());
    json_t *by_key = json_object();

    JSON_FOR(part, parts) {
        const json_t *last = json_object_get(part, "last");
        const json_t *older;
        char key[PATH_MAX_LEN];

        snprintf(key, sizeof(key), "%lld %s", x4_json_int(last, "number"),
                 x4_json_text_or(json_object_get(last, "fields"), "connector", ""));
        older = json_object_get(by_key, key);
        add_to(part, older, "count");
        add_to(part, older, "unacknowledged");
        json_object_set(part, "first-ms", json_object_get(older ? older : part, "first-ms"));
        json_object_del(by_key, key);
        json_object_set(by_key, key, part);
    }
    JSON_FOR_MEMBER(name, part, by_key)
        json_array_append(groups, part);
    json_decref(by_key);
    return groups;
}

static void add_text(struct table *table, const json_t *event, const char *name)
{
    table_add_member(table, event,
                     output_is_for_people() && x4_json_text(event, name) ? name : "text");
}

static void add_connector(struct table *table, const json_t *event, const char *name)
{
    table_add_leaf(table, json_object_get(event, name), "connector");
}

static void show_groups(const json_t *groups)
{
    static const struct column columns[] = {{"last.time-ms", "=LAST", table_add_time},
                                            {"last.seq", ">SEQ", table_add_member},
                                            {"last.severity", "=SEVERITY", table_add_member},
                                            {"last.number", ">NUMBER", table_add_member},
                                            {"count", ">COUNT", table_add_member},
                                            {"last.fields", "CONNECTOR", add_connector},
                                            {"last.summary", "+TEXT", add_text},
                                            {NULL}};

    show_list(groups, columns, "no event matches");
}

static int search_events(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const int64_t limit = args_int(args, "limit", LIMIT);
    struct search search = {.filter = args_option(args, "filter"),
                            .limit = SEARCH_ALL,
                            .after = args_int(args, "after", 0)};
    json_t *groups;
    int status;

    if (args_option(args, "severity"))
        return complain(
            EXIT_USAGE,
            "--severity cannot be used here; use a filter such as --filter severity:warning,error");
    if (!args_option(args, "groups")) {
        search.path = "/v1/events/search";
        search.limit = limit ? (size_t)limit : SEARCH_ALL;
        return show_matching(ctl, &search, MORE_EVENTS);
    }
    if (args_option(args, "follow") || args_option(args, "limit"))
        return complain(EXIT_USAGE, "--groups cannot be used with --follow or --limit");
    search.path = "/v1/events/groups";
    status = search_all(ctl, &search, &groups);
    if (status == EXIT_DONE)
        print_result(ctl, merge_groups(ctl, groups), show_groups);
    json_decref(groups);
    return status;
}

/* Only the search gives summaries. */
static int show_newest(struct ctl *ctl, int least_severity)
{
    const int64_t limit = args_int(&ctl->args, "limit", LIMIT);
    struct search search = {"/v1/events/search", at_least[least_severity],
                            .limit = limit ? (size_t)limit : SEARCH_ALL};

    return show_matching(ctl, &search, MORE_EVENTS);
}

int cmd_events(struct ctl *ctl)
{
    struct watching w = {.ctl = ctl};
    int status;

    if (args_option(&ctl->args, "filter") || args_option(&ctl->args, "groups"))
        return search_events(ctl);
    w.least = args_word(&ctl->args, "severity", 0);
    if (wants_summaries(ctl) && !args_option(&ctl->args, "after"))
        return show_newest(ctl, w.least);
    status = show_stored(&w);
    while (status == EXIT_DONE && args_option(&ctl->args, "follow")) {
        struct request r = request_begin(ctl, "GET", "/v1/events/stream?after=%" PRId64, w.after);

        ctl->follows_events = true;
        status = request_follow(&r, show_event, &w);
        if (ferror(stdout))
            return EXIT_REFUSED;
        if (status == EXIT_DONE)
            sleep(1); /* the daemon ended the stream: it may come back */
    }
    return status;
}

/* ---- ack ------------------------------------------------------------------------------------- */

static int acknowledge_some(struct ctl *ctl, const json_t *groups, size_t from)
{
    json_t *body = json_pack("{s:[], s:s}", "events", "comment", "");
    struct request r = request_begin(ctl, "POST", "/v1/events/ack");

    if (!args_put(&ctl->args, "comment|quiet=quiet-s", body))
        r.status = EXIT_USAGE;
    for (size_t i = from; i < json_array_size(groups) && i < from + ACKNOWLEDGED_AT_ONCE; i++)
        json_array_append(
            json_object_get(body, "events"),
            json_object_get(json_object_get(json_array_get(groups, i), "last"), "seq"));
    request_set_json(&r, body);
    request_send(&r);
    return request_end(&r);
}

static int acknowledge(struct ctl *ctl, const char *filter)
{
    struct search search = {.path = "/v1/events/groups", .filter = filter, .limit = SEARCH_ALL};
    const int64_t up_to = args_int(&ctl->args, "up-to", INT64_MAX);
    json_t *groups;
    int status;

    search.cursor = up_to < INT64_MAX ? up_to + 1 : 0;
    status = search_all(ctl, &search, &groups);
    for (size_t i = 0; status == EXIT_DONE && i < json_array_size(groups);
         i += ACKNOWLEDGED_AT_ONCE)
        status = acknowledge_some(ctl, groups, i);
    if (status == EXIT_DONE && json_array_size(groups) == 0)
        status = complain(EXIT_REFUSED, "no unacknowledged warning or error matches");
    if (status == EXIT_DONE)
        print_result(ctl, merge_groups(ctl, groups), show_groups);
    json_decref(groups);
    return status;
}

int cmd_events_ack(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const char *given = args_option(args, "filter");
    struct buf filter;
    int status;

    if (!given && args->word_count == 0)
        return complain(EXIT_USAGE, "events ack: specify event numbers or --filter");
    if (!value_check_numbers("NUMBER", args))
        return EXIT_USAGE;
    buf_init(&filter, PATH_MAX_LEN);
    buf_printf(&filter, "%s %s", given ? given : "",
               args_option(args, "quiet") ? "severity:warning,error" : "acked:no");
    for (size_t i = 0; i < args->word_count; i++)
        buf_printf(&filter, "%s%s", i ? "," : " number:", args->word[i]);
    status = buf_cstr(&filter) ? acknowledge(ctl, buf_cstr(&filter))
                               : complain(EXIT_USAGE, "the filter is too long");
    buf_free(&filter);
    return status;
}

/* ---- explain --------------------------------------------------------------------------------- */

int cmd_events_explain(struct ctl *ctl)
{
    const char *number = ctl->args.word[0];
    int status = value_check_numbers("NUMBER", &ctl->args) ? EXIT_DONE : EXIT_USAGE;
    const json_t *catalogue = fetch(ctl, "/v1/events/catalogue", NULL, &status);
    struct search cases = {"/v1/events/search", arena_printf(&ctl->names, "number:%s", number),
                           .limit = CASES};

    JSON_FOR(entry, catalogue) {
        if (x4_json_int(entry, "number") != strtoll(number, NULL, 10))
            continue;
        print_result(ctl, entry, show_members);
        if (ctl->json)
            return EXIT_DONE;
        printf("\n");
        return show_matching(ctl, &cases,
                             phrase_of("run x400ctl events --filter number:%s", number).text);
    }
    if (status != EXIT_DONE)
        return status;
    return complain(EXIT_REFUSED, "unknown event number %s", number);
}
