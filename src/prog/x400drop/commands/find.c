/* SPDX-License-Identifier: Apache-2.0 */
/* The command "find", and the search with which "resend" and "withdraw" begin. */
#include "prog/x400drop/commands/commands.h"

#include "base/quantity.h"
#include "base/words.h"
#include "cli/output/output.h"
#include "os/terminal/terminal.h"
#include "prog/x400drop/core/restored.h"
#include "prog/x400drop/records/records.h"
#include "ua/json_text.h"

#include <stdlib.h>
#include <unistd.h>

#define STATES                                                                                     \
    STATE_IN_OUT "|" STATE_IN_FAILED                                                               \
                 "|waiting|refused|uncertain|pending|sent|delivered|not-delivered|not-read|read|"  \
                 "member-failed|received|" PREVIOUSLY_FETCHED

const char program_name[] = "x400drop";

/* ---- options --------------------------------------------------------------------------------- */

bool query_has_criteria(const struct query *query)
{
    for (size_t i = 0; i < COLUMN_STANDARD; i++) {
        if (query->criteria.wanted[i])
            return true;
    }
    return query->since || query->until;
}

/* A day need not have 24 hours. */
static int64_t last_second_of_day(int64_t start_ms)
{
    const time_t start = start_ms / SECOND_MS;
    struct tm tm;

    if (!localtime_r(&start, &tm))
        return start_ms;
    tm.tm_mday++;
    tm.tm_isdst = -1;
    return ((int64_t)mktime(&tm) - 1) * SECOND_MS;
}

/* Turns the name of a weekday into its latest date, which may be today. Other texts are unchanged.
 */
static struct path resolve_weekday(const char *typed, time_t now)
{
    struct tm named = {.tm_wday = 0}, day;
    const char *end = strptime(typed, "%a", &named);
    struct path date;

    if (!end || *end || !localtime_r(&now, &day))
        return path_of("%s", typed);
    day.tm_mday -= (day.tm_wday - named.tm_wday + 7) % 7;
    timegm(&day); /* This normalises the date. */
    strftime(date.text, sizeof(date.text), "%F", &day);
    return date;
}

static bool read_time(const char *typed, int64_t now_ms, bool is_end, struct utc_text *out)
{
    struct instant instant;

    if (!typed)
        return true;
    instant = instant_read(resolve_weekday(typed, now_ms / SECOND_MS).text, now_ms, INSTANT_LOCAL);
    if (instant.is_valid)
        *out = utc_text(is_end && instant.is_day ? last_second_of_day(instant.ms) : instant.ms);
    if (!*out->text)
        complain(EXIT_USAGE, "invalid time '%s': expected a time such as " INSTANT_EXAMPLES, typed);
    return *out->text != '\0';
}

static bool check_word(const struct criteria *criteria, enum search_column column,
                       const char *words)
{
    if (!criteria->wanted[column] || words_index(words, criteria->wanted[column]) >= 0)
        return true;
    complain(EXIT_USAGE, "--%s: expected %s", search_column_names[column], words);
    return false;
}

static bool prepare_criteria(struct query *query)
{
    struct criteria *criteria = &query->criteria;
    const bool only_lists = query->command == QUERY_FIND;
    const int64_t now_ms = clock_wall_ms();

    if (!only_lists && !query_has_criteria(query)) {
        complain(EXIT_USAGE, "select the files, for example with --reference or --id");
        return false;
    }
    if (!check_word(criteria, COLUMN_DIRECTION, only_lists ? "in|out" : "out") ||
        !check_word(criteria, COLUMN_STATE, STATES))
        return false;
    if (!only_lists)
        criteria->wanted[COLUMN_DIRECTION] = "out";
    return read_time(query->since, now_ms, false, &criteria->since) &&
           read_time(query->until, now_ms, true, &criteria->until);
}

/* ---- output ---------------------------------------------------------------------------------- */

static void print_as_json(const struct matches *matches)
{
    terminal_expect_json();
    putchar('[');
    for (size_t row = 0; row < matches->count; row++) {
        const char *const *cell = matches->items[row].cell;
        json_t *object = json_object();

        for (size_t i = 0; i < COLUMN_COUNT; i++) {
            if (*cell[i])
                json_object_set_new(object, search_column_names[i], ua_text(slice_str(cell[i])));
        }
        fputs(row ? ",\n" : "\n", stdout);
        json_dumpf(object, stdout, 0);
        json_decref(object);
    }
    puts("\n]");
}

static void print_csv_row(const char *const cell[COLUMN_COUNT])
{
    for (size_t i = 0; i < COLUMN_COUNT; i++)
        csv_print_cell(cell[i], i + 1 == COLUMN_COUNT);
}

static void print_as_csv(const struct matches *matches)
{
    print_csv_row(search_column_names);
    for (size_t row = 0; row < matches->count; row++)
        print_csv_row(matches->items[row].cell);
}

static void add_time(struct table *table, const char *utc)
{
    const struct instant instant = instant_read(utc, 0, 0);
    json_t *value = json_pack("{s:I}", "ms", (json_int_t)(instant.is_valid ? instant.ms : 0));

    table_add_time(table, value, "ms");
    json_decref(value);
}

/* An interchange can have thousands of documents, so the table shows only the first. */
static void add_documents(struct table *table, const char *numbers)
{
    const int len = (int)strcspn(numbers, ",");

    table_add(table, path_of("%.*s%s", len, numbers, numbers[len] ? ",..." : "").text);
}

static void print_as_table(const struct matches *matches)
{
    struct table table;

    table_begin(&table, "=DIR|PARTNER|=REFERENCE|TYPE|DOCUMENT|=STATE|=SUBMITTED|=DELIVERED|+"
                        "SENDER|+RECIPIENT|+FILE");
    for (size_t row = 0; row < matches->count; row++) {
        const char *const *cell = matches->items[row].cell;

        table_add(&table, cell[COLUMN_DIRECTION]);
        table_add(&table, cell[COLUMN_PARTNER]);
        table_add(&table, cell[COLUMN_REFERENCE]);
        table_add(&table, cell[COLUMN_TYPE]);
        add_documents(&table, cell[COLUMN_DOCUMENT]);
        table_add(&table, cell[COLUMN_STATE]);
        add_time(&table, cell[COLUMN_SUBMITTED]);
        add_time(&table, cell[COLUMN_DELIVERED]);
        table_add(&table, cell[COLUMN_SENDER]);
        table_add(&table, cell[COLUMN_RECIPIENT]);
        table_add(&table, *cell[COLUMN_LOCATION] ? cell[COLUMN_LOCATION] : cell[COLUMN_FILE]);
    }
    table_end(&table, NULL);
}

void print_outcome(FILE *to, const struct match *match, const char *text)
{
    const char *const *cell = match->cell;

    if (*cell[COLUMN_ID])
        print_line(to, "%s: %s (%s) %s", cell[COLUMN_PARTNER], cell[COLUMN_FILE], cell[COLUMN_ID],
                   text);
    else
        print_line(to, "%s: %s %s", cell[COLUMN_PARTNER], cell[COLUMN_FILE], text);
    fflush(to); /* After an interruption, the output shows how far the command got. */
}

/* ---- the commands ---------------------------------------------------------------------------- */

static bool confirm_resending(const struct query *query, const struct matches *matches)
{
    char answer[ANSWER_SIZE];

    if (query->yes || !isatty(STDIN_FILENO))
        return true;
    print_as_table(matches);
    for (const struct match *m = matches->items; m < matches->items + matches->count; m++) {
        if (m->number == 0 && m->interchanges > 1)
            print_outcome(
                stdout, m,
                path_of("has %zu interchanges, and all of them will be sent", m->interchanges)
                    .text);
    }
    return ask("Send these files again? [y/N]", answer) && words_index("y|yes", answer) >= 0;
}

static int explain_no_match(struct drop *d, const struct query *query,
                            const struct matches *matches)
{
    const char *partner = query->criteria.wanted[COLUMN_PARTNER];
    bool is_partner_known = false;

    for (size_t i = 0; i < d->partner_count; i++) {
        if (criteria_accept(&query->criteria, COLUMN_PARTNER, d->partners[i].name))
            is_partner_known = true;
    }
    if (partner && !is_partner_known)
        return complain(EXIT_NO_MATCH, "nothing matches, and no partner '%s' is configured",
                        partner);
    if (matches->abridged)
        return complain(EXIT_NO_MATCH, "nothing matches, but some files are unreadable, or have "
                                       "more interchanges or documents than are recorded");
    return complain(EXIT_NO_MATCH, "no interchange or file matches");
}

static bool overlaps_search(const struct criteria *criteria, const char *from, const char *until)
{
    return strcmp(criteria->since.text, until) <= 0 &&
           (!*criteria->until.text || strcmp(criteria->until.text, from) >= 0);
}

/* An operator who finds no record would send the file again. */
static void mention_gaps(struct drop *d, const struct criteria *criteria)
{
    json_t *gaps;

    restored_load(d);
    gaps = restored_gaps(d);
    JSON_FOR(gap, gaps) {
        const struct utc_text from = utc_text(x4_json_int(gap, "from-ms"));
        const struct utc_text until = utc_text(x4_json_int(gap, "until-ms") + SECOND_MS);
        const struct path advice =
            drop_has_provider(d)
                ? path_of("ask the provider or the partner")
                : path_of("run: x400ctl track --since %s --until %s", from.text, until.text);

        if (overlaps_search(criteria, from.text, until.text))
            complain(EXIT_NO_MATCH,
                     "these folders were restored, and have no records from %s to %s; before you "
                     "send a file of that period again, %s",
                     x4_json_int(gap, "from-ms") ? from.text : "their backup", until.text,
                     advice.text);
    }
    json_decref(gaps);
}

/* Each partner has its own control references and file names, so criteria that were meant for one
 * partner can also select another partner's files. Returns false after printing the error. */
static bool check_partner_is_clear(const struct query *query, const struct matches *matches)
{
    const char *first = matches->items[0].cell[COLUMN_PARTNER];

    if (query->criteria.wanted[COLUMN_PARTNER])
        return true;
    for (const struct match *m = matches->items; m < matches->items + matches->count; m++) {
        if (strcmp(m->cell[COLUMN_PARTNER], first) == 0)
            continue;
        complain(EXIT_FAILURE,
                 "nothing was done, because files of several partners match, such as %s and %s; "
                 "add --partner NAME, or --partner '*' for all partners",
                 first, m->cell[COLUMN_PARTNER]);
        return false;
    }
    return true;
}

static int act_on(struct drop *d, const struct query *query, const struct matches *matches)
{
    if (query->json)
        print_as_json(matches);
    else if (query->csv)
        print_as_csv(matches);
    else if (query->command == QUERY_FIND)
        print_as_table(matches);
    if (matches->count == 0)
        return explain_no_match(d, query, matches);
    if (query->command == QUERY_FIND)
        return EXIT_SUCCESS;
    if (!check_partner_is_clear(query, matches))
        return EXIT_FAILURE;
    if (query->command == QUERY_WITHDRAW)
        return withdraw_matches(d, matches);
    /* The command will fail if the search was incomplete, and a script may then repeat it. */
    if (matches->is_incomplete || !confirm_resending(query, matches))
        return complain(EXIT_FAILURE, "nothing was sent");
    return resend_matches(d, &query->criteria, matches);
}

int query_run(struct drop *d, struct query *query)
{
    struct matches matches = {.count = 0};
    int status;

    if (!prepare_criteria(query))
        return EXIT_USAGE;
    if (folders_open_for_command(d) || search_run(d, &query->criteria, &matches))
        status = complain(EXIT_FAILURE, "%s", failure_text(&d->context->failure).text);
    else
        status = act_on(d, query, &matches);
    if (status == EXIT_NO_MATCH)
        mention_gaps(d, &query->criteria);
    free(matches.items);
    if (fflush(stdout) || ferror(stdout))
        return complain(EXIT_FAILURE, "cannot write the output");
    if (matches.is_incomplete)
        return complain(EXIT_FAILURE, "the search was incomplete, so there may be more matches");
    return status;
}
