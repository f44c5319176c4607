/* SPDX-License-Identifier: Apache-2.0 */
/* queue: its list, and orders. */
#include "prog/x400ctl/operate/operate.h"

#include "api/spec/columns.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* "to Paris cannot be opened, next try 15:31: connection refused" */
static void table_add_waiting(struct table *table, const json_t *item, const char *name)
{
    const char *what = text_member(item, name);
    const char *reason = text_member(item, "reason");
    const char *connector = text_member(item, "connector"); /* "deferred" is none */
    const int64_t until = int_member(item, "until-ms");
    char when[32];
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    buf_text(&text, what ? what : "");
    if (until) {
        near_time_text(until, when);
        buf_printf(&text, "%s %s", connector && *connector == '/' ? ", next try" : ",", when);
    }
    if (reason && *reason)
        buf_printf(&text, "%s%s", text.len ? ": " : "", reason);
    table_add(table, buf_cstr(&text));
    buf_free(&text);
}

static void show_queue(const json_t *json)
{
#define COLUMN(name, value, title, cell) {name, title, cell},
    static const struct column columns[] = {QUEUE_COLUMNS(COLUMN){NULL}};
#undef COLUMN
    const json_t *items = json_object_get(json, "items");
    const int64_t total = int_member(json, "total");

    show_list(items, columns, "the queue is empty");
    if (total > (int64_t)json_array_size(items))
        printf("(%zu of %" PRId64 "; more with --limit)\n", json_array_size(items), total);
}

static const struct {
    const char *name, *placeholder;
} filters[] = {
#define FILTER(name, placeholder, words, doc, fits) {name, placeholder},
    QUEUE_FILTERS(FILTER)
#undef FILTER
};

/* Appends the options that say which items are meant. */
static bool put_filters(struct ctl *ctl, struct buf *path, int *status)
{
    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++) {
        const char *value = args_option(&ctl->args, filters[i].name);
        struct buf dn;
        bool good = true;

        buf_init(&dn, PATH_MAX_LEN);
        if (value && strcmp(filters[i].placeholder, "CONNECTOR") == 0) {
            good = resolve_connector(ctl, value, &dn, status);
            value = buf_cstr(&dn);
        }
        if (good)
            api_add_parameter(path, filters[i].name, value);
        buf_free(&dn);
        if (!good)
            return false;
    }
    return true;
}

int cmd_queue_list(struct ctl *ctl)
{
    struct buf path;
    int status = EXIT_DONE;

    buf_init(&path, PATH_MAX_LEN);
    buf_text(&path, "/v1/queue");
    if (put_filters(ctl, &path, &status)) {
        api_add_parameter(&path, "sort", args_option(&ctl->args, "sort"));
        api_add_parameter(&path, "limit", args_option(&ctl->args, "limit"));
        status = get_and_show(ctl, buf_cstr(&path) ? buf_cstr(&path) : "/", show_queue);
    }
    buf_free(&path);
    return status;
}

static bool is_number(const char *text)
{
    if (value_is_id(text))
        return true;
    complain(0, "'%s' is not the number of an item or entry", text);
    return false;
}

static void show_item(const json_t *json)
{
    print_object(json, 0);
}

int cmd_queue_show(struct ctl *ctl)
{
    char path[128];

    if (!is_number(ctl->args.word[0]))
        return EXIT_USAGE;
    snprintf(path, sizeof(path), "/v1/queue/%s", ctl->args.word[0]);
    return get_and_show(ctl, path, show_item);
}

/* Does it to every item; goes on after a refusal and gives back the worst status. */
static int each_item(struct ctl *ctl, const char *method, const char *behind, const char *done)
{
    json_t *results = json_array();
    int worst = EXIT_DONE;

    for (size_t i = 0; i < ctl->args.word_count; i++)
        if (!is_number(ctl->args.word[i]))
            worst = EXIT_USAGE;
    for (size_t i = 0; worst != EXIT_USAGE && i < ctl->args.word_count; i++) {
        struct answer answer;
        char request[256];
        int status;

        snprintf(request, sizeof(request), "%s /v1/queue/%s%s", method, ctl->args.word[i], behind);
        status = api(ctl, request, NULL, &answer);
        if (status == EXIT_DONE && ctl->json)
            json_array_append(results, answer.json);
        else if (status == EXIT_DONE)
            printf("%s %s\n", ctl->args.word[i], done);
        worst = status > worst ? status : worst;
        answer_free(&answer);
    }
    if (ctl->json && worst != EXIT_USAGE)
        print_json(results);
    json_decref(results);
    return worst;
}

/* All items that the options name, in one order. */
static int some_items(struct ctl *ctl, const char *method, const char *behind, const char *done)
{
    struct answer answer = {.status = 0};
    int status = EXIT_DONE;
    struct buf request;

    buf_init(&request, PATH_MAX_LEN);
    buf_printf(&request, "%s /v1/queue%s", method, behind);
    if (args_option(&ctl->args, "all"))
        api_add_parameter(&request, "all", "1");
    if (put_filters(ctl, &request, &status)) {
        status = api(ctl, buf_cstr(&request) ? buf_cstr(&request) : "GET /", NULL, &answer);
        if (status == EXIT_DONE && ctl->json)
            print_json(answer.json);
        else if (status == EXIT_DONE)
            printf("%" PRId64 " %s, %" PRId64 " refused\n", int_member(answer.json, "done"), done,
                   int_member(answer.json, "refused"));
        if (status == EXIT_DONE && int_member(answer.json, "refused"))
            status = EXIT_REFUSED;
    }
    answer_free(&answer);
    buf_free(&request);
    return status;
}

/* method NULL: there is no other way than a job. */
static int order(struct ctl *ctl, const char *method, const char *behind, const char *done)
{
    bool some = args_option(&ctl->args, "all");

    for (size_t i = 0; i < QUEUE_FILTER_COUNT; i++)
        some |= args_option(&ctl->args, filters[i].name) != NULL;
    if (some == (ctl->args.word_count > 0))
        return complain(EXIT_USAGE, "give either items, or options that select some");
    if (!method || args_option(&ctl->args, "dry-run") || args_option(&ctl->args, "comment"))
        return order_as_job(ctl, done);
    return some ? some_items(ctl, method, behind, done) : each_item(ctl, method, behind, done);
}

int cmd_queue_hold(struct ctl *ctl)
{
    return order(ctl, "POST", "/hold", "held");
}

int cmd_queue_release(struct ctl *ctl)
{
    const char *behind = args_option(&ctl->args, "now") ? "/release?now=1" : "/release";

    return order(ctl, "POST", behind, "released");
}

int cmd_queue_delete(struct ctl *ctl)
{
    return order(ctl, "DELETE", "", "deleted");
}

int cmd_queue_reroute(struct ctl *ctl)
{
    return order(ctl, NULL, NULL, "rerouted");
}

int cmd_queue_priority(struct ctl *ctl)
{
    if (!args_option(&ctl->args, "priority"))
        return complain(EXIT_USAGE, "--priority is missing");
    return order(ctl, NULL, NULL, "moved");
}

int cmd_queue_return(struct ctl *ctl)
{
    struct buf behind;
    int status;

    buf_init(&behind, 256);
    buf_text(&behind, "/return");
    api_add_parameter(&behind, "reason", args_option(&ctl->args, "reason"));
    api_add_parameter(&behind, "diagnostic", args_option(&ctl->args, "diagnostic"));
    status = order(ctl, "POST", buf_cstr(&behind) ? buf_cstr(&behind) : "", "returned");
    buf_free(&behind);
    return status;
}
