/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl track": shows what has happened to one message, or searches the tracking records for
 * messages by sender, recipient and time, or by a filter. */
#include "prog/x400ctl/operate/operate.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/units.h"
#include "clock/clock.h"
#include "oraddr/oraddr.h"
#include "prog/x400ctl/request/paging.h"

#include <string.h>
#include <time.h>

enum { LIMIT = 100 };

/* ---- one message ----------------------------------------------------------------------------- */

static void add_detail(struct table *table, const json_t *detail)
{
    const char *key;
    json_t *value;
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    json_object_foreach((json_t *)(uintptr_t)detail, key, value)
    {
        buf_printf(&text, "%s%s=", text.len ? " " : "", key);
        value_text(value, &text);
    }
    table_add(table, buf_cstr(&text));
    buf_free(&text);
}

static bool is_of(const json_t *record, const char *mts_id)
{
    const char *own = x4_json_text(record, "mts-id");

    return !own || strcmp(own, mts_id) == 0;
}

static void show_records(const json_t *records, const char *mts_id)
{
    struct table table;
    size_t i;
    json_t *t;

    table_begin(&table, "=TIME|=ACTION|+DETAIL");
    json_array_foreach(records, i, t)
    {
        if (!is_of(t, mts_id))
            continue;
        table_add_time(&table, t, "time-ms");
        table_add_member(&table, t, "action");
        add_detail(&table, json_object_get(t, "detail"));
    }
    table_end(&table, "nothing is known about this message");
}

/* The user may give only the last part of an identifier, which messages of several domains can
 * share. Each of them then gets a table of its own. */
static void show_track(const json_t *records)
{
    const char *first = x4_json_text(json_array_get(records, 0), "mts-id");
    size_t i, j;
    json_t *t;
    bool several = false;

    json_array_foreach(records, i, t) several |= !is_of(t, first ? first : "");
    if (!first || !several) {
        show_records(records, first ? first : "");
        return;
    }
    json_array_foreach(records, i, t)
    {
        const char *mts_id = x4_json_text(t, "mts-id");

        for (j = 0; j < i && !is_of(json_array_get(records, j), mts_id); j++)
            ;
        if (j < i)
            continue;
        print_line(stdout, "%s", mts_id);
        show_records(records, mts_id);
    }
}

static bool is_address(const char *text)
{
    struct or_address address;
    struct arena arena;
    bool is;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is = or_address_parse(slice_str(text), &arena, &address, NULL) == X4_OK;
    arena_free(&arena);
    return is;
}

static int tracked_message(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/track");

    request_add(&r, "mts-id", ctl->args.word[0]);
    if (request_print(&r, show_track) && json_array_size(r.json) == 0) {
        r.status = EXIT_REFUSED;
        if (is_address(ctl->args.word[0]))
            complain(0, "that is an O/R address: --from and --to find its messages");
    }
    return request_end(&r);
}

/* ---- who sent what --------------------------------------------------------------------------- */

/* Midnight, so many days ago. */
static int64_t midnight(int days_ago)
{
    const time_t now = time(NULL);
    struct tm tm;

    localtime_r(&now, &tm);
    tm.tm_mday -= days_ago;
    tm.tm_hour = tm.tm_min = tm.tm_sec = 0;
    tm.tm_isdst = -1;
    return (int64_t)mktime(&tm) * 1000;
}

/* Reads a time in the past: "today", "yesterday", "-2h", or what value_time() accepts. Returns
 * false after printing an error. */
static bool past_time(const char *option, const char *text, int64_t *ms)
{
    const int64_t now = clock_wall_ms();
    char day[32];

    if (strcmp(text, "today") == 0 || strcmp(text, "yesterday") == 0) {
        *ms = midnight(*text == 'y');
        return true;
    }
    if (*text == '-' && strlen(text) < sizeof(day)) {
        snprintf(day, sizeof(day), "+%s", text + 1);
        if (value_time(day, ms)) {
            *ms = now - (*ms - now);
            return true;
        }
    }
    if (value_time(text, ms))
        return true;
    complain(0, "--%s: '%s' is not a time: yesterday, -2h, 2026-11-22 or 2026-11-22T19:30", option,
             text);
    return false;
}

static void show_messages(const json_t *json)
{
    struct table table;
    size_t i, j;
    json_t *m, *r;
    bool has_subjects = false;

    json_array_foreach(json_object_get(json, "messages"), i, m) has_subjects |=
        x4_json_text(m, "subject") != NULL;
    table_begin(&table, has_subjects ? "=TIME|FROM|TO|=OUTCOME|+SUBJECT|+DETAIL|=MTS-ID"
                                     : "=TIME|FROM|TO|=OUTCOME|+DETAIL|=MTS-ID");
    json_array_foreach(json_object_get(json, "messages"), i, m)
    {
        json_array_foreach(json_object_get(m, "recipients"), j, r)
        {
            table_add_time(&table, m, "time-ms");
            table_add_member(&table, m, "originator");
            table_add_member(&table, r, "address");
            table_add_member(&table, r, "outcome");
            if (has_subjects)
                table_add_member(&table, m, "subject");
            table_add_leaf(&table, r, "detail");
            table_add_mts_id(&table, m, "mts-id");
        }
    }
    table_end(&table, "no such message was found");
}

/* Tells how to see the older messages. One second is added because some of them may be from the
 * same second as the oldest one shown. */
static void suggest_more(const json_t *found)
{
    const json_t *oldest = json_array_get(json_object_get(found, "messages"), 0);
    char text[32];

    time_text(x4_json_int(oldest, "time-ms") + SECOND_MS, text);
    complain(0, "there are older messages: continue with --until '%s', or raise --limit", text);
}

/* One more than the limit is asked for, to know whether there are more. */
static int list_messages(struct ctl *ctl, struct search search)
{
    json_t *messages, *found;
    bool more;
    int status;

    search.limit = (size_t)args_int(&ctl->args, "limit", LIMIT) + 1;
    status = search_all(ctl, &search, &messages);
    more = json_array_size(messages) == search.limit && json_array_remove(messages, 0) == 0;
    found = json_pack("{s:O, s:b}", "messages", messages, "more", more);
    if (status == EXIT_DONE) {
        print_result(ctl, found, show_messages);
        if (more && !ctl->json)
            suggest_more(found);
        status = json_array_size(messages) ? EXIT_DONE : EXIT_REFUSED;
    }
    json_decref(messages);
    json_decref(found);
    return status;
}

static int track_people(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const char *since = args_option(args, "since"), *until = args_option(args, "until");
    int64_t since_ms = until ? 0 : ((int64_t)time(NULL) - DAY_S) * 1000, until_ms = 0;
    struct request r;

    if ((since && !past_time("since", since, &since_ms)) ||
        (until && !past_time("until", until, &until_ms)))
        return EXIT_USAGE;
    r = request_begin(ctl, "GET", "/v1/track");
    r.too_long = "the address is too long";
    request_add(&r, "originator", args_option(args, "from"));
    request_add(&r, "recipient", args_option(args, "to"));
    request_add_int(&r, "since-ms", since_ms);
    if (until)
        request_add_int(&r, "until-ms", until_ms);
    if (request_target(&r))
        r.status = list_messages(ctl, (struct search){request_target(&r), .rows_name = "messages",
                                                      .cursor_name = "before"});
    return request_end(&r);
}

/* Writes the filter for the search: the text of --filter, and a further term for each of --from,
 * --to, --since and --until. Returns false after printing an error. */
static bool put_terms(const struct args *args, struct buf *filter)
{
    static const char *const people[] = {"from", "to"}, *const times[] = {"since", "until"};

    buf_text(filter, args_option(args, "filter"));
    for (size_t i = 0; i < 2; i++) {
        const char *who = args_option(args, people[i]), *when = args_option(args, times[i]);
        char text[32];
        struct tm tm;
        int64_t ms;

        if (who && *who)
            filter_put_term(people[i], slice_str(who), filter);
        if (!when)
            continue;
        if (!past_time(times[i], when, &ms))
            return false;
        strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", gmtime_r(&(time_t){ms / SECOND_MS}, &tm));
        filter_put_term(times[i], slice_str(text), filter);
    }
    return buf_cstr(filter) || complain(0, "the filter is too long");
}

static int track_filtered(struct ctl *ctl)
{
    struct buf filter;
    int status;

    buf_init(&filter, PATH_MAX_LEN);
    status = put_terms(&ctl->args, &filter)
                 ? list_messages(ctl, (struct search){"/v1/track/search", buf_cstr(&filter)})
                 : EXIT_USAGE;
    buf_free(&filter);
    return status;
}

int cmd_track(struct ctl *ctl)
{
    static const char *const searching[] = {"from",  "to",      "since",      "until",
                                            "limit", "subject", "message-id", "filter"};
    const struct args *args = &ctl->args;

    if (args->word_count == 0)
        return args_option(args, "filter") ? track_filtered(ctl) : track_people(ctl);
    for (size_t i = 0; i < sizeof(searching) / sizeof(searching[0]); i++) {
        if (args_option(args, searching[i]))
            return complain(EXIT_USAGE, "--%s cannot be used with an identifier", searching[i]);
    }
    return tracked_message(ctl);
}
