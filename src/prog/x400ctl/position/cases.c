/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl aftn cases" lists what needs a person, and "aftn case" shows one of them with its
 * message and, as commands to paste, its actions. */
#include "prog/x400ctl/position/position.h"

enum { ROWS_IN_VIEW = 20 }; /* The top of a longer list may have left the screen. */

static void add_of_message(struct table *table, const json_t *c, const char *name)
{
    const json_t *message = json_object_get(c, "message");
    const bool is_answer = strcmp(name, "origin") == 0 && !x4_json_text(message, name);

    table_add_member(table, message, is_answer ? "subject-origin" : name);
}

static void add_title(struct table *table, const json_t *c, const char *name)
{
    const bool rings = x4_json_flag(c, "alarm") && !json_object_get(c, "closed");

    table_add_format(table, "%s%s", rings ? "ALARM: " : "", x4_json_text_or(c, name, ""));
}

static void list_cases(const json_t *items)
{
    static const struct column columns[] = {{"gateway", "?=GATEWAY", table_add_member},
                                            {"case", ">CASE", table_add_member},
                                            {"time-ms", "=TIME", table_add_time},
                                            {"number", "=NUMBER", add_of_message},
                                            {"origin", "=ORIGIN", add_of_message},
                                            {"closed.by", "?CLOSED BY", table_add_member},
                                            {"title", "~WHAT", add_title},
                                            {NULL}};
    const json_t *first = json_array_get(items, 0);

    show_list(items, columns, "No cases.");
    if (json_array_size(items) > ROWS_IN_VIEW && x4_json_flag(first, "alarm") &&
        !json_object_get(first, "closed") && output_is_for_people()) {
        printf("\n");
        print_line(stdout, "The first case in the list is an ALARM: %s.",
                   x4_json_text_or(first, "title", ""));
    }
    if (first && output_is_for_people())
        position_suggest("show the first case and its actions", "case", x4_json_text(first, "case"),
                         NULL, x4_json_text(first, "gateway"));
}

int cmd_aftn_cases(struct ctl *ctl)
{
    int status;
    json_t *found = position_gather(
        ctl, args_option(&ctl->args, "closed") ? "/v1/aftn/cases?closed=1" : "/v1/aftn/cases",
        args_option(&ctl->args, "filter"), &status);

    if (!status || json_array_size(json_object_get(found, "items")))
        print_result(ctl, json_object_get(found, "items"), list_cases);
    return status;
}

/* Nobody should have to send a text before having seen it. */
static void suggest_action(const json_t *action, const char *id, const char *gateway)
{
    const json_t *draft = json_object_get(action, "draft");
    const char *text = x4_json_text(draft, "text"), *to = x4_json_text(draft, "addressees");
    struct buf why;

    buf_init(&why, PATH_MAX_LEN);
    buf_text(&why, x4_json_text_or(action, "label", ""));
    if (x4_json_text_is(action, "action", "add-user"))
        buf_text(&why, "; specify --address");
    else if (x4_json_text_is(action, "action", "correct"))
        buf_text(&why, "; specify --to, --from or --text");
    else if (text)
        buf_printf(&why, *text ? ": %s" : "; specify --text%s", text);
    else if (to)
        buf_printf(&why, " to %s", to);
    for (size_t i = 0; i < why.len; i++)
        why.p[i] = why.p[i] == '\n' ? ' ' : why.p[i];
    position_suggest(why.error ? "" : buf_cstr(&why), "act", id, x4_json_text(action, "action"),
                     gateway);
    buf_free(&why);
}

static void print_listed(const json_t *listed)
{
    static const struct column columns[] = {
        {"entry", ">ENTRY", table_add_member},       {"number", "=NUMBER", table_add_member},
        {"priority", "=PRIORITY", table_add_member}, {"origin", "=ORIGIN", table_add_member},
        {"addressees", "~TO", table_add_member},     {NULL}};
    const json_t *messages = json_object_get(listed, "messages");
    const long long total = x4_json_int(listed, "total");

    printf("\n");
    print_line(stdout, "%lld message%s in doubt:", total, plural_s(total));
    show_list(messages, columns, NULL);
    if (total > (long long)json_array_size(messages))
        print_line(stdout, "Only the first %zu are shown.", json_array_size(messages));
}

static void print_case(const json_t *c, const char *gateway)
{
    const json_t *closed = json_object_get(c, "closed"), *subject = json_object_get(c, "subject");
    const json_t *message = json_object_get(c, "message"), *listed = json_object_get(c, "listed");
    const char *id = x4_json_text_or(c, "case", ""), *address = x4_json_text(c, "address");
    const bool rings = x4_json_flag(c, "alarm") && !closed;
    const char *tone = rings ? "bad" : "warn";

    print_verdict(closed ? "idle" : tone, "%s %s: %s", rings ? "ALARM, case" : "Case", id,
                  x4_json_text_or(c, "title", ""));
    if (listed)
        print_member_fact("What", listed, "cause");
    else
        print_member_fact("What", c, "text");
    print_time_fact("Opened", x4_json_int(c, "time-ms"));
    print_time_fact("Closed", x4_json_int(closed, "time-ms"));
    if (closed)
        print_fact("", "%s has %s", x4_json_text_or(closed, "by", ""),
                   x4_json_text_or(closed, "how", ""));
    if (x4_json_int(c, "alike") > (closed ? 0 : 1))
        print_fact("Like it", "%lld open", x4_json_int(c, "alike"));
    JSON_FOR(action, json_object_get(c, "unavailable"))
        print_fact("Not now", "%s: %s", x4_json_text_or(action, "action", ""),
                   x4_json_text_or(action, "reason", ""));
    position_print_entry(message);
    if (listed)
        print_listed(listed);
    if (subject) {
        printf("\n%s:\n", caption("The message that it is about"));
        position_print_entry(subject);
    }
    JSON_FOR(action, json_object_get(c, "actions"))
        suggest_action(action, id, gateway);
    if (address)
        suggest_command("Show the mapping in both directions", "aftn", "map", address, NULL);
    if (message)
        position_suggest("Trace the message across AFTN and AMHS", "show",
                         x4_json_text(message, "entry"), NULL, gateway);
}

int cmd_aftn_case(struct ctl *ctl)
{
    const char *gateway = args_option(&ctl->args, "gateway");
    struct request r = position_get(ctl, "cases", ctl->args.word[0], gateway);

    if (request_print(&r, NULL) && !ctl->json)
        print_case(r.json, gateway);
    return request_end(&r);
}
