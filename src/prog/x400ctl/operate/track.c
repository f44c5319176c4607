/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl track": searches the tracking records for messages by sender, recipient and time, or by
 * a filter. The answer about one message is in track_message.c. */
#include "prog/x400ctl/operate/operate.h"

#include "base/json_time.h"
#include "base/units.h"
#include "base/words.h"
#include "cli/mail/mail.h"
#include "conf/schema/dn.h"
#include "mts/identifier_text.h"
#include "os/clock/clock.h"
#include "prog/x400ctl/operate/track_csv.h"
#include "prog/x400ctl/operate/track_message.h"
#include "prog/x400ctl/request/paging.h"

enum { LIMIT = 100 };

static void add_step_and_detail(struct table *table, const json_t *recipient)
{
    const char *step = x4_json_text(recipient, "step");
    const char *detail = x4_json_text_or(recipient, "detail", "");

    if (step)
        table_add_format(table, "%s%s%s", step, *detail ? ": " : "", conf_dn_leaf(detail));
    else
        table_add_leaf(table, recipient, "detail");
}

static void show_messages(const json_t *json)
{
    struct table table;
    bool has_subjects = has_security_labels(json_object_get(json, "messages"));

    JSON_FOR(m, json_object_get(json, "messages"))
        has_subjects |= x4_json_text(m, "subject") != NULL;
    table_begin(&table, has_subjects ? "=TIME|FROM|TO|=OUTCOME|+SUBJECT|+DETAIL|=MTS-ID"
                                     : "=TIME|FROM|TO|=OUTCOME|+DETAIL|=MTS-ID");
    JSON_FOR(m, json_object_get(json, "messages")) {
        JSON_FOR(r, json_object_get(m, "recipients")) {
            table_add_time(&table, m, "time-ms");
            table_add_member(&table, m, "originator");
            table_add_member(&table, r, "address");
            table_add_member(&table, r, "outcome");
            if (has_subjects)
                table_add_marked(&table, m, x4_json_text(m, "subject"));
            add_step_and_detail(&table, r);
            table_add_mts_id(&table, m, "mts-id");
        }
    }
    table_end(&table, "no such message was found");
}

/* Each message is counted under the outcome in its row. */
static void summarize(const json_t *found, struct verdict *v)
{
    const json_t *messages = json_object_get(found, "messages");
    struct outcome_tally tally = {.all = 0};
    size_t reports = 0;

    JSON_FOR(m, messages) {
        tally_add(&tally, listed_outcome(m));
        if (x4_json_text_is(m, "kind", "report"))
            reports++;
    }
    if (tally.all)
        tally_summarize(&tally, reports == tally.all ? "report" : "message", v);
    else
        verdict_set(v, "idle", "No matching messages found");
}

static void add_row(struct table *table, const json_t *m, bool has_subjects)
{
    const json_t *worst = listed_recipient(m);
    const json_t *outcome = listed_outcome(m);
    const long long others = x4_json_int(m, "recipient-count") - !x4_json_flag(worst, "added");
    const long long failures = x4_json_int(m, "failures");

    table_add_time(table, m, "time-ms");
    table_add(table, x4_json_text_is(m, "kind", "report")
                         ? "(report)"
                         : person_text(x4_json_text(m, "originator")).text);
    table_add_format(table, "%s%s", person_text(x4_json_text(worst, "address")).text,
                     others > 0 ? phrase_of(" +%lld", others).text : "");
    if (failures && !x4_json_flag(worst, "matches") &&
        x4_json_text_is(outcome, "outcome", "pending"))
        table_add_format(table, "%s, %lld failed", outcome_of(outcome)->word, failures);
    else
        table_add(table, outcome_of(outcome)->word);
    if (has_subjects)
        table_add_marked(table, m, x4_json_text(m, "subject"));
    table_add_mts_id(table, m, "mts-id");
}

/* Strangers choose the local identifier, so it might look like an option. */
static void suggest_tracking(const char *mts_id)
{
    char local[PATH_MAX_LEN];

    snprintf(local, sizeof(local), "%.*s", SLICE_ARG(mts_identifier_local_text(slice_str(mts_id))));
    suggest_command("see what went wrong", "track", *local && *local != '-' ? local : mts_id, NULL);
}

static void print_details(const json_t *found)
{
    const json_t *messages = json_object_get(found, "messages");
    const json_t *failed = NULL;
    bool has_subjects = has_security_labels(messages); /* Labels are shown in the subject column. */
    struct table table;

    if (json_array_size(messages) == 0)
        return;
    JSON_FOR(m, messages) {
        const char *tone = outcome_of(listed_outcome(m))->tone;

        if (x4_json_text(m, "subject"))
            has_subjects = true;
        if (words_index("bad|warn", tone) >= 0)
            failed = m;
    }
    printf("\n");
    table_begin(&table, has_subjects ? "=TIME|FROM|TO|=OUTCOME|SUBJECT|=MTS-ID"
                                     : "=TIME|FROM|TO|=OUTCOME|=MTS-ID");
    JSON_FOR(m, messages)
        add_row(&table, m, has_subjects);
    table_end(&table, "");
    if (failed)
        suggest_tracking(x4_json_text_or(failed, "mts-id", ""));
}

static void print_details_of_last_day(const json_t *found)
{
    print_details(found);
    if (json_array_size(json_object_get(found, "messages")) == 0)
        print_advice("Without --since or --filter only the last 24 hours are searched.");
}

/* Returns a time in UTC with milliseconds, because many messages can arrive within a second. */
static struct phrase exact_time_text(int64_t ms)
{
    const struct utc_text utc = utc_text(ms);

    if (ms % SECOND_MS <= 0)
        return phrase_of("%s", utc.text);
    return phrase_of("%.*s.%03dZ", (int)strcspn(utc.text, "Z"), utc.text, (int)(ms % SECOND_MS));
}

/* Explains how to see the older messages. --until cannot separate messages that arrived in the same
 * millisecond, so it is suggested only if it excludes at least one of the messages shown. */
static void suggest_more(const json_t *messages, int64_t first_omitted_ms)
{
    const json_t *newest = json_array_get(messages, json_array_size(messages) - 1);
    const int64_t until_ms = first_omitted_ms + 1;

    if (x4_json_int(newest, "time-ms") < until_ms)
        complain(0, "there are older messages: increase --limit");
    else
        complain(0, "there are older messages: continue with --until '%s', or increase --limit",
                 exact_time_text(until_ms).text);
}

/* The message that was not found may be older than the records. */
static void mention_retention(const struct ctl *ctl, long long days)
{
    if (output_is_for_people() && !ctl->json && !args_any(&ctl->args, "since|until"))
        print_advice(
            phrase_of("Tracking records are kept for %lld day%s.", days, days == 1 ? "" : "s")
                .text);
}

static bool is_csv(const struct ctl *ctl)
{
    return args_option(&ctl->args, "csv") && !ctl->json;
}

static int list_messages(struct ctl *ctl, struct search search)
{
    const bool is_of_last_day = !args_any(&ctl->args, "since|until|filter|connector");
    const struct answer_form form = {
        summarize, is_of_last_day ? print_details_of_last_day : print_details, show_messages};
    json_t *messages, *found;
    long long omitted_recipients = 0;
    int status;

    if (is_csv(ctl))
        return track_print_csv(ctl, search);
    search.limit = (size_t)args_int(&ctl->args, "limit", LIMIT);
    search.detects_more = true;
    status = search_all(ctl, &search, &messages);
    found = keep(ctl, json_pack("{s:o, s:b, s:O*}", "messages", messages, "more", search.has_more,
                                "notice", ctl->notice));
    if (status != EXIT_DONE)
        return status;
    if (!found)
        return EXIT_TEMPORARY;
    print_answer(ctl, found, &form);
    if (json_array_size(messages) == 0 && !is_of_last_day)
        mention_retention(ctl, search.retention_days);
    JSON_FOR(m, messages)
        omitted_recipients += x4_json_int(m, "more-recipients");
    if (omitted_recipients)
        report_truncation(omitted_recipients, "recipients", "run x400ctl track --all MTS-ID");
    if (search.has_more)
        suggest_more(messages, search.first_omitted_ms);
    return json_array_size(messages) ? EXIT_DONE : EXIT_REFUSED;
}

static int track_people(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const char *until = args_option(args, "until");
    struct request r = request_begin(ctl, "GET", "/v1/track");

    r.too_long = "the address is too long";
    request_add(&r, "originator", args_option(args, "from"));
    request_add(&r, "recipient", args_option(args, "to"));
    request_add_int(&r, "since-ms", args_int(args, "since", until ? 0 : clock_wall_ms() - DAY_MS));
    if (until)
        request_add_int(&r, "until-ms", args_int(args, "until", 0));
    if (request_target(&r))
        r.status = list_messages(ctl, (struct search){request_target(&r), .rows_name = "messages",
                                                      .cursor_name = "before"});
    return request_end(&r);
}

/* Searches by the text of --filter, and a further term for each of --connector, --from, --to,
 * --since and --until. */
static int track_filtered(struct ctl *ctl)
{
    static const char *const people[] = {"from", "to"};
    static const char *const times[] = {"since", "until"};
    const struct args *args = &ctl->args;
    struct search search = {is_csv(ctl) ? "/v1/track/search?all-recipients=true"
                                        : "/v1/track/search"};
    struct buf filter;
    int status = EXIT_DONE;
    const char *connector = resolve(ctl, "connector", args_option(args, "connector"), &status);

    if (status != EXIT_DONE)
        return status;
    buf_init(&filter, PATH_MAX_LEN);
    buf_slice(&filter, slice_str(args_option(args, "filter")));
    if (connector) {
        buf_text(&filter, " connector=\"");
        buf_escaped(&filter, slice_str(conf_dn_leaf(connector)), "\"\\");
        buf_u8(&filter, '"');
    }
    for (size_t i = 0; i < 2; i++) {
        const char *who = args_option(args, people[i]);

        if (who && *who)
            filter_put_term(people[i], slice_str(who), &filter);
        if (args_option(args, times[i]))
            filter_put_term(times[i], slice_str(exact_time_text(args_int(args, times[i], 0)).text),
                            &filter);
    }
    search.filter = arena_keep_str(&ctl->names, &filter);
    if (!search.filter)
        return complain(EXIT_USAGE, "the filter is too long");
    status = list_messages(ctl, search);
    if (status == EXIT_REFUSED && !ctl->json && strstr(search.filter, "reference"))
        complain(0, "only about 100 references are stored per message; use --filter "
                    "'reference=...' to list the messages that may have more");
    return status;
}

static int export_one_message(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/track/search?all-recipients=true");

    request_add(&r, "mts-id", ctl->args.word[0]);
    if (request_target(&r))
        r.status = track_print_csv(ctl, (struct search){request_target(&r)});
    return request_end(&r);
}

int cmd_track(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    const char *searching =
        args_any(args, "from|to|since|until|limit|subject|message-id|filter|connector");

    if (args->word_count == 0)
        return args_any(args, "filter|connector") ? track_filtered(ctl) : track_people(ctl);
    if (searching)
        return complain(EXIT_USAGE, "--%s cannot be used with an identifier", searching);
    return is_csv(ctl) ? export_one_message(ctl) : track_one_message(ctl);
}
