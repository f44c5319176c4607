/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out a command about many queued items, such as "queue hold" or "queue delete", as a job
 * that runs in the MTA's background. It first asks which items are selected, which is all that
 * --dry-run does. Then it starts the job for exactly those, waits for its end, and prints the
 * counts. */
#include "prog/x400ctl/operate/operate.h"

#include "api/spec/columns.h"
#include "api/spec/refusals.h"
#include "base/words.h"
#include "cli/output/answer.h"
#include "conf/schema/dn.h"
#include "prog/x400ctl/request/affected.h"
#include "prog/x400ctl/request/paging.h"

#include <unistd.h>

enum { POLL_US = 50 * 1000 };

static void put_connector(struct ctl *ctl, json_t *body, const char *name, int *status)
{
    const char *dn = resolve(ctl, "connector", args_option(&ctl->args, name), status);

    if (dn && json_object_set_new(body, name, json_string(dn)))
        *status = complain(EXIT_USAGE, "--%s: not UTF-8", name);
}

static bool is_blank(const char *text)
{
    return !text[strspn(text, " \t\r\n")];
}

static void put_selection(struct ctl *ctl, json_t *body, int *status)
{
    const char *filter = args_option(&ctl->args, "filter");
    const char *state = api_item_state(args_option(&ctl->args, "state"));

    if (filter && is_blank(filter))
        *status = complain(EXIT_USAGE, "--filter is empty; --all selects the whole queue");
    else if (ctl->args.word_count)
        json_object_set_new(body, "ids", json_array());
    else if (args_option(&ctl->args, "all"))
        json_object_set_new(body, "filter", json_string(""));
    for (size_t i = 0; i < ctl->args.word_count; i++)
        json_array_append_new(json_object_get(body, "ids"), json_string(ctl->args.word[i]));
    if (state)
        json_object_set_new(body, "state", json_string(state));
    if (!args_put(&ctl->args, "filter", body))
        *status = EXIT_REFUSED;
    put_connector(ctl, body, "connector", status);
}

static void show_counts(json_t *counts, const char *lead)
{
    JSON_FOR_MEMBER(name, count, counts) {
        const bool is_in_doubt = *lead && strcmp(name, API_REFUSAL_IN_DOUBT) == 0;

        print_line(stdout, "%8lld %s%s%s", json_integer_value(count), lead, name,
                   is_in_doubt ? "; use --in-doubt to reroute it anyway" : "");
    }
}

void show_skipped_items(const json_t *answer)
{
    show_counts(json_object_get(answer, "skipped"), "skipped: ");
}

void show_refused_items(json_t *counts_by_reason)
{
    show_counts(counts_by_reason, "refused: ");
}

/* Mail that a rule holds is not meant by a bulk release, so leaving it is no failure. */
static bool has_obstacles(const json_t *skipped)
{
    const size_t expected = json_object_get(skipped, API_REFUSAL_HELD_BY_RULE) ? 1 : 0;

    return json_object_size(skipped) > expected;
}

/* x400d has already counted the addresses. */
static struct affected affected_by(struct ctl *ctl, const json_t *preview)
{
    const json_t *by = json_object_get(preview, "by");

    return (struct affected){ctl,
                             "queue",
                             .from = {json_object_get(by, "sender")},
                             .to = {json_object_get(by, "recipient")},
                             .is_approximate = x4_json_flag(preview, "approximate"),
                             .unexamined = x4_json_int(preview, "matched") -
                                           x4_json_int(preview, "examined")};
}

static void show_preview(struct ctl *ctl, json_t *preview, const char *done)
{
    const struct affected counted = affected_by(ctl, preview);
    json_t *affected = affected_describe(&counted);

    if (ctl->json) {
        json_object_set(preview, "affected", affected);
        print_json(preview);
        return;
    }
    printf("%lld would be %s\n", x4_json_int(preview, "matched"), done);
    show_counts(json_object_get(json_object_get(preview, "by"), "connector"), "of ");
    show_counts(json_object_get(json_object_get(preview, "by"), "priority"), "");
    show_skipped_items(preview);
    affected_show(affected);
}

static bool has_ended(const json_t *job)
{
    return !x4_json_text(job, "state") || x4_json_text_is(job, "state", "done") ||
           x4_json_text_is(job, "state", "stopped");
}

static int run_job(struct ctl *ctl, json_t *body, const json_t *preview, const char *done)
{
    json_t *skipped = json_object_get(preview, "skipped");
    struct request job = request_begin(ctl, "POST", "/v1/queue/orders");

    json_object_set(body, "selection", json_object_get(preview, "selection"));
    request_set_json(&job, json_incref(body));
    while (request_send(&job) && !has_ended(job.json)) {
        const struct request poll =
            request_begin(ctl, "GET", "/v1/jobs/%s", x4_json_text_or(job.json, "job", ""));

        request_end(&job);
        usleep(POLL_US);
        job = poll;
    }
    if (job.status != EXIT_DONE)
        return request_end(&job);
    if (ctl->json) {
        json_object_set(job.json, "skipped", skipped);
        print_json(job.json);
    } else {
        printf("%lld %s\n", x4_json_int(job.json, "done"), done);
        show_skipped_items(preview);
        show_refused_items(json_object_get(job.json, "refused"));
    }
    if (has_obstacles(skipped) || x4_json_int(job.json, "done") < x4_json_int(preview, "matched"))
        job.status = EXIT_REFUSED;
    return request_end(&job);
}

bool queue_action_needs_confirmation(const struct args *args)
{
    return words_index("delete|return", args_verb(args)) >= 0 && args->word_count != 1 &&
           may_ask(args);
}

static int confirm_job(struct ctl *ctl, const json_t *preview)
{
    const struct args *args = &ctl->args;
    const long long count = x4_json_int(preview, "matched");
    const struct affected affected = affected_by(ctl, preview);

    if (count == 0 || !queue_action_needs_confirmation(args))
        return EXIT_DONE;
    JSON_FOR_MEMBER(queue, items, json_object_get(json_object_get(preview, "by"), "connector"))
        print_line(stdout, "Selected %lld item%s in the queue '%s'.", json_integer_value(items),
                   plural_s(json_integer_value(items)),
                   *queue == '/' ? conf_dn_leaf(queue) : queue);
    affected_show(affected_describe(&affected));
    if (strcmp(args_verb(args), "return") == 0)
        return confirm(args, "Bounce %lld queued item%s?", count, plural_s(count));
    return confirm(args, "Permanently delete %lld queued item%s without a bounce?", count,
                   plural_s(count));
}

int run_as_job(struct ctl *ctl, const char *done)
{
    json_t *body = json_pack("{s:s}", "action", args_verb(&ctl->args));
    struct request preview = request_begin(ctl, "POST", "/v1/queue/orders?dry-run");
    json_t *selecting = json_object();

    if (!args_put(&ctl->args, "comment|priority|reason|diagnostic|now|in-doubt", body))
        preview.status = EXIT_REFUSED;
    put_connector(ctl, body, "to", &preview.status);
    if (preview.status == EXIT_DONE)
        put_selection(ctl, selecting, &preview.status);
    json_object_update(selecting, body);
    request_set_json(&preview, selecting);
    if (args_option(&ctl->args, "dry-run")) {
        if (request_send(&preview))
            show_preview(ctl, preview.json, done);
    } else if (request_send(&preview)) {
        preview.status = confirm_job(ctl, preview.json);
        if (preview.status == EXIT_DONE)
            preview.status = run_job(ctl, body, preview.json, done);
    }
    note_hints(ctl, preview.json);
    json_decref(body);
    return request_end(&preview);
}
