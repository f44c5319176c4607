/* SPDX-License-Identifier: Apache-2.0 */
/* queue: its list, and orders. */
#include "prog/x400ctl/operate/operate.h"

#include "api/spec/columns.h"
#include "base/words.h"
#include "prog/x400ctl/request/paging.h"

#include <assert.h>
#include <string.h>

enum { LISTED = 100, PAGE_ROWS = 10000 };

static void show_matching(const json_t *json)
{
    if (output_is_for_people() && !x4_json_int(json, "total"))
        printf("nothing in the queue matches\n");
    else
        show_queue(json);
}

/* Postfix calls all mail that it could not send "deferred", so its users look for it there. */
static void show_deferred(const json_t *json)
{
    const bool has_queued = x4_json_int(json_object_get(json, "counts"), "ready") > 0;

    show_matching(json);
    if (output_is_for_people() && has_queued && !x4_json_int(json, "total"))
        printf("To list mail that is waiting for a connection, use --state queued.\n");
}

static const struct {
    const char *name, *placeholder;
} filters[] = {
#define FILTER(name, placeholder, words, doc, fits) {name, placeholder},
    QUEUE_FILTERS(FILTER)
#undef FILTER
};

/* Appends the options that say which items are meant. */
static void put_filters(struct request *r)
{
    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++) {
        const char *value = args_option(&r->ctl->args, filters[i].name);

        if (value && strcmp(filters[i].placeholder, "CONNECTOR") == 0)
            value = resolve(r->ctl, "connector", value, &r->status);
        if (i == QUEUE_BY_STATE)
            value = api_item_state(value);
        request_add(r, filters[i].name, value);
    }
}

int cmd_queue_list(struct ctl *ctl)
{
    struct request r = request_begin(ctl, "GET", "/v1/queue");
    const size_t unfiltered = r.target.len;
    show_fn *show;
    long long omitted;

    put_filters(&r);
    show = r.target.len > unfiltered ? show_matching : show_queue;
    if (words_index("deferred", args_option(&ctl->args, "state")) == 0)
        show = show_deferred;
    request_add_option(&r, "sort");
    if (!request_pages(&r, args_int(&ctl->args, "limit", LISTED), PAGE_ROWS))
        return request_end(&r);
    print_result(ctl, r.json, show);
    omitted =
        x4_json_int(r.json, "total") - (long long)json_array_size(json_object_get(r.json, "items"));
    if (omitted > 0 && x4_json_text(r.json, "next"))
        report_truncation(omitted, "items", "increase --limit, or narrow the list with --filter");
    if (r.is_incomplete)
        complain_of_missing_nodes();
    return request_end(&r);
}

bool check_item_number(const char *text)
{
    if (value_is_id(text))
        return true;
    complain(0, "'%s' is not a valid item or entry number", text);
    return false;
}

static const struct action {
    const char *verb, *done;
    const char *method, *behind; /* NULL: there is no other way than a job */
} actions[] = {
    {"hold", "held", "POST", "/hold"},
    {"release", "released", "POST", "/release"},
    {"delete", "deleted", "DELETE", ""},
    {"return", "returned", "POST", "/return"},
    {"reroute", "rerouted"},
    {"priority", "moved"},
};

/* Begins the request for an order about one item, or without an id about those that parameters will
 * select. The options of release and return go with it; other commands do not have them. */
static struct request action_request(struct ctl *ctl, const struct action *a, const char *id)
{
    struct request r =
        request_begin(ctl, a->method, "/v1/queue%s%s%s", *id ? "/" : "", id, a->behind);

    request_add_option(&r, "now");
    request_add_option(&r, "reason");
    request_add_option(&r, "diagnostic");
    return r;
}

/* Does it to every item; goes on after a refusal and gives back the worst status. */
static int each_item(struct ctl *ctl, const struct action *a)
{
    json_t *results = json_array();
    int worst = EXIT_DONE;

    for (size_t i = 0; i < ctl->args.word_count; i++)
        if (!check_item_number(ctl->args.word[i]))
            worst = EXIT_USAGE;
    for (size_t i = 0; worst != EXIT_USAGE && i < ctl->args.word_count; i++) {
        struct request r = action_request(ctl, a, ctl->args.word[i]);

        if (request_send(&r) && ctl->json)
            json_array_append(results, r.json);
        else if (r.status == EXIT_DONE)
            printf("%s %s\n", ctl->args.word[i], a->done);
        worst = r.status > worst ? r.status : worst;
        request_end(&r);
    }
    if (ctl->json && worst != EXIT_USAGE)
        print_json(results);
    json_decref(results);
    return worst;
}

/* All items that the options name, in one order. */
static int some_items(struct ctl *ctl, const struct action *a)
{
    struct request r = action_request(ctl, a, "");

    request_add_option(&r, "all");
    put_filters(&r);
    if (request_print(&r, NULL) && !ctl->json) {
        printf("%lld %s, %lld refused\n", x4_json_int(r.json, "done"), a->done,
               x4_json_int(r.json, "refused"));
        show_skipped_items(r.json);
        show_refused_items(json_object_get(r.json, "refusals"));
    }
    note_hints(ctl, r.json);
    if (r.status == EXIT_DONE && x4_json_int(r.json, "refused"))
        r.status = EXIT_REFUSED;
    return request_end(&r);
}

int cmd_queue_action(struct ctl *ctl)
{
    const struct action *a = actions;
    bool some = args_option(&ctl->args, "all");

    for (; strcmp(a->verb, args_verb(&ctl->args)) != 0; a++)
        assert(a + 1 < actions + sizeof(actions) / sizeof(actions[0]));
    if (strcmp(a->verb, "priority") == 0 && !args_option(&ctl->args, "priority"))
        return complain(EXIT_USAGE, "--priority is required");
    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++)
        some |= args_option(&ctl->args, filters[i].name) != NULL;
    if (some == (ctl->args.word_count > 0))
        return complain(
            EXIT_USAGE,
            "specify either item numbers or selection options such as --filter or --all");
    if (!a->method || args_any(&ctl->args, "dry-run|comment") ||
        queue_action_needs_confirmation(&ctl->args))
        return run_as_job(ctl, a->done);
    return some ? some_items(ctl, a) : each_item(ctl, a);
}
