/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl track ID": what has become of one message, its way step by step, and what to do if it
 * has not arrived. The sentences for the steps and for a failure are the daemon's. */
#include "prog/x400ctl/operate/track_message.h"

#include "base/words.h"
#include "conf/directory/index/typed_address.h"
#include "ipm/types/ats.h"
#include "mts/identifier_text.h"
#include "mts/report_match.h"
#include "prog/x400ctl/request/paging.h"

#include <string.h>

enum { RECIPIENTS_SHOWN = 5, STEPS_SHOWN = 40, REPORTS_FOLLOWED = 3 };

/* The functions below get a story, which is {records, message, steps}: the tracking records, the
 * TrackedMessage that they add up to, and the records together with those of its reports. If
 * the message was refused or not found, it also has the site's "gateways". "id" is the identifier
 * that was asked for. */

static const char *step_text(const json_t *record)
{
    return x4_json_text_or(record, "text", x4_json_text_or(record, "action", "?"));
}

/* ---- the listing ----------------------------------------------------------------------------- */

/* The record has positions in its list of recipients, which would be taken for a count. */
static void put_report_requests(const json_t *detail, const json_t *positions, struct buf *out)
{
    const json_t *recipients = json_object_get(detail, "recipients");

    if (json_array_size(positions) == json_array_size(recipients)) {
        buf_text(out, "all");
        return;
    }
    JSON_FOR_AT(i, position, positions) {
        buf_text(out, i ? ", " : "");
        value_text(json_array_get(recipients, (size_t)json_integer_value(position)), out);
    }
}

static void add_detail(struct table *table, const json_t *detail)
{
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    JSON_FOR_MEMBER(key, value, detail) {
        buf_printf(&text, "%s%s=", text.len ? " " : "", key);
        if (strcmp(key, "report-requests") == 0)
            put_report_requests(detail, value, &text);
        else
            value_text(value, &text);
    }
    table_add(table, buf_cstr(&text));
    buf_free(&text);
}

static bool is_of(const json_t *record, const char *mts_id)
{
    const char *own = x4_json_text(record, "mts-id");

    return !own || mts_is_same_message(slice_str(own), slice_str(mts_id));
}

static void show_records(const json_t *records, const char *mts_id)
{
    struct table table;

    table_begin(&table, "=TIME|=ACTION|+DETAIL");
    JSON_FOR(t, records) {
        if (!is_of(t, mts_id))
            continue;
        table_add_time(&table, t, "time-ms");
        table_add_member(&table, t, "action");
        add_detail(&table, json_object_get(t, "detail"));
    }
    table_end(&table, "nothing is known about this message");
}

/* The user may specify just the local part of an identifier, which can match messages from several
 * domains. Each message then gets its own table. */
static void show_track(const json_t *records)
{
    const char *first = x4_json_text(json_array_get(records, 0), "mts-id");
    size_t j;
    bool several = false;

    JSON_FOR(t, records) {
        if (!is_of(t, first ? first : ""))
            several = true;
    }
    if (!first || !several) {
        show_records(records, first ? first : "");
        return;
    }
    JSON_FOR_AT(i, t, records) {
        const char *mts_id = x4_json_text(t, "mts-id");

        for (j = 0; j < i; j++) {
            if (is_of(json_array_get(records, j), mts_id))
                break;
        }
        if (j < i)
            continue;
        print_line(stdout, "%s", mts_id);
        show_records(records, mts_id);
    }
}

static void list(const json_t *history)
{
    show_track(json_object_get(history, "records"));
}

/* ---- the verdict ----------------------------------------------------------------------------- */

/* Worst first. A row is named after an outcome, or after a step that says more about it. */
static const struct outcome outcomes[] = {
    {"not-delivered", "bad", "not delivered", "Not delivered to"},
    {"refused", "bad", "not delivered (refused)", "Refused by a gateway, so not delivered to"},
    {"returned", "bad", "not delivered (returned)", "Returned by an operator, so not delivered to"},
    {"deleted", "bad", "not delivered (deleted)", "Deleted by an operator, so not delivered to"},
    {"dead-letter", "bad", "not delivered (dead letter)",
     "Not delivered, but kept as a dead letter in"},
    {"member-failed", "warn", "member failed", NULL},
    {"overdue", "warn", "sent (report overdue)", "Sent, but the report is overdue for"},
    {"cancelled", "off", "not delivered (cancelled)",
     "Cancelled by its originator, so not delivered to"},
    {"held", "off", "pending (held)", "Delivery is pending, and held in the queue, for"},
    {"pending", "busy", "pending", "Delivery is pending for"},
    {"sent", "idle", "sent", "Sent to the next MTA for"},
    {"delivered", "ok", "delivered", "Delivered to"},
    {"", "idle", "unknown", "No delivery status for"},
};
static_assert(sizeof(outcomes) / sizeof(outcomes[0]) == OUTCOMES, "one count for each");

static size_t index_of_name(const char *name)
{
    size_t i = 0;

    while (i + 1 < OUTCOMES && strcmp(outcomes[i].name, name) != 0)
        i++;
    return i;
}

static size_t outcome_index(const json_t *tracked)
{
    const char *step =
        x4_json_int(tracked, "overdue-ms") ? "overdue" : x4_json_text(tracked, "step");

    if (step && *outcomes[index_of_name(step)].name)
        return index_of_name(step);
    return index_of_name(x4_json_text_or(tracked, "outcome", ""));
}

const struct outcome *outcome_of(const json_t *tracked)
{
    return &outcomes[outcome_index(tracked)];
}

static bool is_passed_on(const json_t *recipient)
{
    return words_index("expanded|redirected", x4_json_text_or(recipient, "step", "")) >= 0;
}

static bool has_own_copy(const json_t *recipient)
{
    return !is_passed_on(recipient);
}

static bool is_as_sent(const json_t *recipient)
{
    return !x4_json_flag(recipient, "added");
}

static bool is_match(const json_t *recipient)
{
    return x4_json_flag(recipient, "matches");
}

static const json_t *worst_among(const json_t *message, bool (*counts)(const json_t *recipient))
{
    const json_t *worst = NULL;

    JSON_FOR(r, json_object_get(message, "recipients")) {
        if (counts(r) && (!worst || outcome_index(r) < outcome_index(worst)))
            worst = r;
    }
    return worst;
}

/* The copy that needs attention most, which may be that of a list member. */
static const json_t *worst_recipient(const json_t *message)
{
    return worst_among(message, has_own_copy);
}

const json_t *listed_recipient(const json_t *message)
{
    const json_t *match = worst_among(message, is_match);

    return match ? match : worst_among(message, is_as_sent);
}

const json_t *listed_outcome(const json_t *message)
{
    const json_t *recipient = listed_recipient(message);
    const char *outcome = x4_json_text_or(message, "outcome", "");
    const bool says_more = x4_json_text_is(recipient, "outcome", outcome);

    return is_match(recipient) || says_more ? recipient : message;
}

void tally_add(struct outcome_tally *t, const json_t *tracked)
{
    t->count[outcome_index(tracked)]++;
    t->all++;
}

void tally_summarize(const struct outcome_tally *t, const char *noun, struct verdict *v)
{
    const char *tone = NULL;
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    for (size_t i = 0; i < OUTCOMES; i++) {
        if (!t->count[i])
            continue;
        buf_printf(&text, "%s%zu %s", text.len ? ", " : "", t->count[i], outcomes[i].word);
        tone = tone ? tone : outcomes[i].tone;
    }
    verdict_set(v, tone ? tone : "idle", "%zu %s%s: %.*s", t->all, noun,
                plural_s((long long)t->all), SLICE_ARG(buf_view(&text)));
    buf_free(&text);
}

static void summarize_one(const json_t *message, const json_t *recipient, struct verdict *v)
{
    const struct outcome *o = outcome_of(recipient);
    const json_t *failed =
        x4_json_text_is(recipient, "outcome", "not-delivered") && is_passed_on(recipient)
            ? worst_recipient(message)
            : recipient;
    const char *cause = x4_json_text(json_object_get(failed, "cause"), "text");
    const char *address = x4_json_text_or(recipient, "address", "");

    if (x4_json_text_is(message, "kind", "probe") &&
        x4_json_text_is(recipient, "outcome", "delivered"))
        verdict_set(v, "ok", "A message could be delivered to %s", person_text(address).text);
    else if (x4_json_flag(recipient, "handover"))
        verdict_set(v, "ok", "%s the mail system of %s, which does not confirm deliveries",
                    o->sentence, person_text(address).text);
    else if (x4_json_text_is(recipient, "step", "dead-letter"))
        verdict_set(v, "bad", "%s “%s”", o->sentence,
                    conf_dn_leaf(x4_json_text_or(recipient, "detail", address)));
    else if (x4_json_text_is(recipient, "outcome", "member-failed"))
        verdict_set(v, o->tone, "Accepted by the list %s, but a member failed",
                    person_text(address).text);
    else
        verdict_set(v, o->tone, "%s %s%s%s", o->sentence, person_text(address).text,
                    cause ? ". " : "", cause ? cause : "");
}

static void summarize(const json_t *history, struct verdict *v)
{
    const json_t *message = json_object_get(history, "message"),
                 *steps = json_object_get(history, "steps");
    const json_t *last = json_array_get(steps, json_array_size(steps) - 1);
    struct outcome_tally tally = {.all = 0};

    JSON_FOR(r, json_object_get(message, "recipients")) {
        if (is_as_sent(r))
            tally_add(&tally, r);
    }
    if (tally.all > 1)
        tally_summarize(&tally, "recipient", v);
    else if (tally.all == 1)
        summarize_one(message, worst_among(message, is_as_sent), v);
    else if (last) /* Its arrival has expired, or a report has only passed this MTA. */
        verdict_set(v, x4_json_text_or(last, "tone", "idle"), "%s", step_text(last));
    else
        verdict_set(v, "warn", "No tracking records found for this message");
    if (tally.all < (size_t)x4_json_int(message, "recipient-count"))
        snprintf(v->text + strlen(v->text), sizeof(v->text) - strlen(v->text),
                 "; %lld more not counted",
                 x4_json_int(message, "recipient-count") - (long long)tally.all);
}

/* ---- the facts ------------------------------------------------------------------------------- */

static void print_recipients(const json_t *message)
{
    const json_t *recipients = json_object_get(message, "recipients");
    const size_t count = json_array_size(recipients);
    size_t shown = 0;

    for (size_t outcome = 0; outcome < OUTCOMES; outcome++) {
        JSON_FOR(r, recipients) {
            if (shown == RECIPIENTS_SHOWN || outcome_index(r) != outcome)
                continue;
            if (count == 1)
                print_member_fact("To", r, "address");
            else if (x4_json_text_is(r, "step", "redirected"))
                print_fact(shown ? "" : "To", "%s  (redirected to %s: %s)",
                           x4_json_text_or(r, "address", "?"),
                           person_text(x4_json_text(r, "detail")).text, outcomes[outcome].word);
            else
                print_fact(shown ? "" : "To", "%s  (%s)", x4_json_text_or(r, "address", "?"),
                           outcomes[outcome].word);
            shown++;
        }
    }
    if (shown < count)
        report_truncation((long long)(count - shown) + x4_json_int(message, "more-recipients"),
                          "recipients", "use --all");
}

static void print_steps(const json_t *steps)
{
    const size_t count = json_array_size(steps);

    begin_paragraph();
    for (size_t i = 0; i < count && i < STEPS_SHOWN; i++)
        print_fact(column_time_text(x4_json_int(json_array_get(steps, i), "time-ms"), false).text,
                   "%s", step_text(json_array_get(steps, i)));
    if (count > STEPS_SHOWN)
        report_truncation((long long)(count - STEPS_SHOWN), "steps", "use --all");
}

/* "wanted" is an originator or an identifier, or NULL to list the recent entries. */
static void suggest_swim_log(const char *advice, const char *wanted)
{
    print_advice(advice);
    if (wanted)
        suggest_shell("x400swim --log --find ", wanted, "");
    else
        suggest_shell("x400swim ", "--log", "");
}

static void advise_on_refusal(const json_t *history)
{
    const json_t *message = json_object_get(history, "message");
    const json_t *gateway = find_item(json_object_get(history, "gateways"), "connector",
                                      x4_json_text_or(message, "from", ""));
    const char *originator = x4_json_text_or(message, "originator", "");

    if (x4_json_text(gateway, "default-originator"))
        suggest_swim_log("The message is in the traffic log on the SWIM gateway's host:",
                         conf_is_aftn_address(originator) ? originator : NULL);
    else
        suggest_command("check the address mapping", "gateway", "map",
                        x4_json_text_or(worst_recipient(message), "address", ""), NULL);
}

static bool has_swim_gateway(const json_t *history)
{
    JSON_FOR(gateway, json_object_get(history, "gateways")) {
        if (x4_json_text(gateway, "default-originator"))
            return true;
    }
    return false;
}

static void advise(const json_t *history)
{
    const json_t *message = json_object_get(history, "message");
    const json_t *worst = worst_recipient(message), *cause = json_object_get(worst, "cause");
    const char *outcome = outcome_of(worst)->name;
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    if (x4_json_text_is(message, "outcome", "member-failed"))
        print_advice("The other recipients have the message, or may have it. Resend it only to "
                     "those that failed.");
    if (strcmp(outcome, "not-delivered") == 0) {
        const bool is_ours = !x4_json_text(worst, "report") || x4_json_text(worst, "reply");

        print_advice(x4_json_text(cause, "advice"));
        if (!is_ours)
            print_advice("Another MTA reported this failure. Contact its operator for details.");
        else if (x4_json_text_is(cause, "place", "connectors"))
            suggest_command("find the failing connector", "connector", "list", NULL);
        else if (x4_json_text_is(cause, "place", "route"))
            suggest_command("check the routing", "route",
                            text_for_reader(x4_json_text_or(worst, "address", ""), &text), NULL);
    } else if (strcmp(outcome, "refused") == 0) {
        print_advice(x4_json_text(cause, "advice"));
        advise_on_refusal(history);
    } else if (strcmp(outcome, "pending") == 0 || strcmp(outcome, "held") == 0) {
        filter_put_term("id", mts_identifier_local_text(slice_str(x4_json_text(message, "mts-id"))),
                        &text);
        suggest_command("see why it is queued", "queue", "list", "--filter", buf_cstr(&text), NULL);
    } else if (strcmp(outcome, "overdue") == 0) {
        print_advice("Contact the operator of the next MTA, and quote this identifier:");
        print_advice(x4_json_text(message, "mts-id"));
    }
    buf_free(&text);
}

static void print_details(const json_t *history)
{
    const json_t *message = json_object_get(history, "message");
    const struct slice subject = slice_str(x4_json_text(message, "subject-mts-id"));

    if (json_array_size(json_object_get(history, "records")) == 0) {
        print_advice(
            "Check the identifier. Its records may also have expired (tracking-retention).");
        print_advice("To search for a message, use --from, --to, --subject or --filter.");
        suggest_command("list messages from the last 24 hours", "track", NULL);
        if (has_swim_gateway(history))
            suggest_swim_log("To find an AMQP message-id, search on the SWIM gateway's host:",
                             x4_json_text(history, "id"));
        return;
    }
    print_member_fact("Label", message, "security-label");
    if (x4_json_text(message, "ats"))
        print_fact("ATS", "%s, filed %s", x4_json_text(message, "ats"),
                   x4_json_text_or(message, "filed", ""));
    print_fact("Report on", "%.*s", SLICE_ARG(mts_identifier_local_text(subject)));
    print_member_fact("From", message, "originator");
    print_recipients(message);
    print_member_fact("Why", worst_recipient(message), "why");
    print_steps(json_object_get(history, "steps"));
    advise(history);
}

/* ---- asking ---------------------------------------------------------------------------------- */

static json_t *records_of(struct ctl *ctl, const char *mts_id, int *status)
{
    struct request r = request_begin(ctl, "GET", "/v1/track");

    request_add(&r, "mts-id", mts_id);
    return request_fetch(&r, status);
}

/* Merges the steps of a report into the message's steps, in time order. The report's arrival or
 * creation is skipped, because the message's own records include it. */
static void add_steps_of_report(struct ctl *ctl, const char *mts_id, json_t *steps)
{
    json_t *records = records_of(ctl, mts_id, NULL);

    JSON_FOR(step, records) {
        size_t at = json_array_size(steps);

        while (at > 0 &&
               x4_json_int(json_array_get(steps, at - 1), "time-ms") > x4_json_int(step, "time-ms"))
            at--;
        if (!x4_json_text_is(step, "action", "transfer-in") &&
            !x4_json_text_is(step, "action", "report-made"))
            json_array_insert(steps, at, step);
    }
}

static json_t *steps_of(struct ctl *ctl, const json_t *records, const char *mts_id)
{
    json_t *steps = json_array();
    json_t *reports = json_object();

    JSON_FOR(record, records) {
        const char *report = x4_json_text(json_object_get(record, "detail"), "report");

        if (!is_of(record, mts_id))
            continue;
        json_array_append(steps, record);
        if (report && json_object_size(reports) < REPORTS_FOLLOWED)
            json_object_set_new(reports, report, json_true());
    }
    JSON_FOR_MEMBER(report, record, reports)
        add_steps_of_report(ctl, report, steps);
    json_decref(reports);
    return steps;
}

static int keep_message(struct ctl *ctl, json_t *message, void *history)
{
    (void)ctl;
    json_object_set(history, "message", message);
    return EXIT_DONE;
}

/* Builds the history of a message. If messages from several domains share the local part of the
 * identifier, the newest message is used. */
static json_t *history_of(struct ctl *ctl, const char *id, json_t *records)
{
    const json_t *first = json_array_get(records, 0);
    const char *mts_id =
        x4_json_text(json_array_get(records, json_array_size(records) - 1), "mts-id");
    const bool is_report = x4_json_text_is(first, "action", "report-made") ||
                           x4_json_text_is(json_object_get(first, "detail"), "kind", "report");
    struct request r = request_begin(ctl, "GET", "/v1/track/search");
    json_t *history = keep(ctl, json_pack("{s:O}", "records", records));
    size_t others = 0;

    request_add(&r, "mts-id", mts_id);
    request_add(&r, "filter", is_report ? "kind:report" : NULL);
    if (mts_id && request_target(&r))
        search_each(ctl, &(struct search){request_target(&r), .limit = 1}, keep_message, history);
    request_end(&r);
    json_object_set_new(history, "id", json_string(id));
    if (output_is_for_people() && (!first || x4_json_text_is(first, "action", "refused")))
        json_object_set(history, "gateways", fetch(ctl, "/v1/gateways", NULL, NULL));
    if (output_is_for_people())
        json_object_set_new(history, "steps", steps_of(ctl, records, mts_id ? mts_id : ""));
    else
        json_object_set(history, "steps", records);
    JSON_FOR(record, records) {
        if (mts_id && !is_of(record, mts_id))
            others++;
    }
    if (others && output_is_for_people())
        complain(0,
                 "several messages have this identifier; showing %s (use --all to list them all)",
                 mts_id);
    return history;
}

/* Is it eight letters, a filing time, or both as in "181030 AAAAMHAA"? */
static bool is_ats_origin(const char *text)
{
    return conf_is_aftn_address(text) || ats_is_filing_time(slice_make(text, strcspn(text, " ")));
}

void track_print_status(struct ctl *ctl, const char *mts_id)
{
    json_t *records = records_of(ctl, mts_id, NULL);
    const json_t *history = records ? history_of(ctl, mts_id, records) : NULL;
    struct verdict v;

    if (!history)
        return;
    summarize(history, &v);
    print_verdict(v.tone, "%s", v.text);
    print_details(history);
}

int track_one_message(struct ctl *ctl)
{
    static const struct answer_form form = {summarize, print_details, list};
    const char *id = ctl->args.word[0];
    int status = EXIT_DONE;
    json_t *records = records_of(ctl, id, &status);

    if (status == EXIT_DONE)
        print_answer(ctl, ctl->json ? records : history_of(ctl, id, records), &form);
    if (status != EXIT_DONE || json_array_size(records))
        return status;
    if (value_is_address(id) || strchr(id, '@'))
        complain(0, "the argument is an %saddress; to search by address, use --from or --to",
                 value_is_address(id) ? "O/R " : "");
    else if (is_ats_origin(id))
        complain(0, "to search by AFTN address or filing time, run: x400ctl track --filter '%s'",
                 id);
    return EXIT_REFUSED;
}
