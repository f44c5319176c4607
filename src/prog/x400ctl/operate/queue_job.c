/* SPDX-License-Identifier: Apache-2.0 */
/* Orders about queued items that the MTA carries out as a job: preview, start, wait. */
#include "prog/x400ctl/operate/operate.h"

#include "api/spec/refusals.h"

#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { POLL_US = 50 * 1000 };

static void put_text(struct ctl *ctl, json_t *order, const char *name)
{
    const char *value = args_option(&ctl->args, name);
    json_t *text = value ? json_string(value) : NULL;

    if (value) /* null makes the MTA refuse what is not UTF-8 */
        json_object_set_new(order, name, text ? text : json_null());
}

static bool put_connector(struct ctl *ctl, json_t *order, const char *name, int *status)
{
    const char *value = args_option(&ctl->args, name);
    struct buf dn;

    buf_init(&dn, PATH_MAX_LEN);
    if (value && resolve_connector(ctl, value, &dn, status) &&
        json_object_set_new(order, name, json_string(buf_cstr(&dn))))
        *status = complain(EXIT_USAGE, "--%s: not UTF-8", name);
    buf_free(&dn);
    return *status == EXIT_DONE;
}

/* Options have the names of the members. */
static void put_how(struct ctl *ctl, json_t *order)
{
    static const char *const numbers[] = {"reason", "diagnostic"}, *const switches[] = {"now",
                                                                                        "in-doubt"};

    put_text(ctl, order, "comment");
    put_text(ctl, order, "priority");
    for (size_t i = 0; i < 2; i++) {
        if (args_option(&ctl->args, numbers[i]))
            json_object_set_new(order, numbers[i],
                                json_integer(args_int(&ctl->args, numbers[i], 0)));
        if (args_option(&ctl->args, switches[i]))
            json_object_set_new(order, switches[i], json_true());
    }
}

static bool put_which(struct ctl *ctl, json_t *order, int *status)
{
    const char *filter = args_option(&ctl->args, "filter");

    if (filter && !filter[strspn(filter, " \t\r\n")])
        *status = complain(EXIT_USAGE, "--filter is empty; --all selects the whole queue");
    else if (ctl->args.word_count)
        json_object_set_new(order, "ids", json_array());
    else if (args_option(&ctl->args, "all"))
        json_object_set_new(order, "filter", json_string(""));
    for (size_t i = 0; i < ctl->args.word_count; i++)
        json_array_append_new(json_object_get(order, "ids"), json_string(ctl->args.word[i]));
    put_text(ctl, order, "filter");
    put_text(ctl, order, "state");
    return *status == EXIT_DONE && put_connector(ctl, order, "connector", status);
}

static int post_order(struct ctl *ctl, const char *request, const json_t *order,
                      struct answer *answer)
{
    char *text = json_dumps(order, JSON_COMPACT);
    const struct upload upload = {.content_type = "application/json", .body = slice_str(text)};
    const int status = api(ctl, request, &upload, answer);

    free(text);
    return status;
}

static void show_counts(json_t *counts, const char *lead)
{
    const char *name;
    json_t *count;

    json_object_foreach(counts, name, count)
    {
        printf("%8" PRId64 " %s", (int64_t)json_integer_value(count), lead);
        print_safe(stdout, name);
        if (*lead && strcmp(name, API_REFUSAL_IN_DOUBT) == 0)
            printf("; --in-doubt reroutes it nevertheless");
        printf("\n");
    }
}

static void show_preview(const json_t *preview, const char *done)
{
    printf("%" PRId64 " would be %s\n", int_member(preview, "matched"), done);
    show_counts(json_object_get(json_object_get(preview, "by"), "connector"), "of ");
    show_counts(json_object_get(json_object_get(preview, "by"), "priority"), "");
    show_counts(json_object_get(preview, "skipped"), "skipped: ");
}

static bool has_ended(const json_t *job)
{
    const char *state = text_member(job, "state");

    return !state || strcmp(state, "done") == 0 || strcmp(state, "stopped") == 0;
}

static int run_job(struct ctl *ctl, json_t *order, const json_t *preview, const char *done)
{
    json_t *skipped = json_object_get(preview, "skipped");
    struct answer job;
    char request[64];
    int status;

    json_object_set(order, "selection", json_object_get(preview, "selection"));
    status = post_order(ctl, "POST /v1/queue/orders", order, &job);
    while (status == EXIT_DONE && !has_ended(job.json)) {
        snprintf(request, sizeof(request), "GET /v1/jobs/%s", text_member(job.json, "job"));
        answer_free(&job);
        usleep(POLL_US);
        status = api(ctl, request, NULL, &job);
    }
    if (status == EXIT_DONE && ctl->json) {
        json_object_set(job.json, "skipped", skipped);
        print_json(job.json);
    } else if (status == EXIT_DONE) {
        printf("%" PRId64 " %s\n", int_member(job.json, "done"), done);
        show_counts(skipped, "skipped: ");
        show_counts(json_object_get(job.json, "refused"), "refused: ");
    }
    if (status == EXIT_DONE && (json_object_size(skipped) ||
                                int_member(job.json, "done") < int_member(preview, "matched")))
        status = EXIT_REFUSED;
    answer_free(&job);
    return status;
}

int order_as_job(struct ctl *ctl, const char *done)
{
    json_t *order = json_pack("{s:s}", "action", ctl->args.command->name + strlen("queue "));
    json_t *selecting = json_object();
    struct answer preview = {.status = 0};
    int status = EXIT_DONE;

    put_how(ctl, order);
    if (put_connector(ctl, order, "to", &status) && put_which(ctl, selecting, &status)) {
        json_object_update(selecting, order);
        status = post_order(ctl, "POST /v1/queue/orders?dry-run", selecting, &preview);
    }
    if (status == EXIT_DONE && !args_option(&ctl->args, "dry-run"))
        status = run_job(ctl, order, preview.json, done);
    else if (status == EXIT_DONE && ctl->json)
        print_json(preview.json);
    else if (status == EXIT_DONE)
        show_preview(preview.json, done);
    answer_free(&preview);
    json_decref(selecting);
    json_decref(order);
    return status;
}
