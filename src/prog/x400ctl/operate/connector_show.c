/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl connector show": how one connector is doing, what waits for it, and what would get its
 * mail moving. */
#include "prog/x400ctl/operate/operate.h"

#include "base/size_text.h"

static void summarize(const json_t *c, struct verdict *v)
{
    const json_t *condition = json_object_get(c, "condition");

    verdict_set(v, x4_json_text_or(condition, "tone", "idle"), "%s",
                x4_json_text_or(condition, "text", ""));
}

static void print_queue(const json_t *c)
{
    const long long queued = x4_json_int(c, "queued"), held = x4_json_int(c, "held");
    const long long urgent =
        x4_json_int(json_object_get(json_object_get(c, "priorities"), "urgent"), "count");
    struct buf text;

    if (!queued) {
        print_fact("Queue", "empty");
        return;
    }
    buf_init(&text, PATH_MAX_LEN);
    buf_printf(&text, "%lld item%s, ", queued, plural_s(queued));
    size_print(x4_json_int(c, "queued-octets"), &text);
    if (urgent)
        buf_printf(&text, "; %lld urgent", urgent);
    if (held)
        buf_printf(&text, "; %lld held", held);
    print_fact("Queue", "%.*s", SLICE_ARG(buf_view(&text)));
    print_time_fact("Oldest", x4_json_int(c, "oldest-ms"));
    buf_free(&text);
}

static void advise(const json_t *c)
{
    const char *name = x4_json_text_or(c, "name", "");
    const bool fails = json_object_get(c, "failure") != NULL;

    if (x4_json_text_is(c, "state", "disabled"))
        suggest_command("enable the connector", "connector", "enable", name, NULL);
    else if (json_object_get(c, "pause"))
        suggest_command("resume outbound mail", "connector", "resume", name, NULL);
    else if (json_is_null(json_object_get(c, "home")))
        suggest_command("see which nodes are ready", "node", "list", NULL);
    else if (fails)
        suggest_command("test the connection now", "ping", name, NULL);
    else if (x4_json_text_is(c, "schedule", "never") && x4_json_int(c, "ready"))
        suggest_command("send queued messages now", "connector", "open", name, NULL);
    if (x4_json_int(c, "held") || (fails && x4_json_int(c, "queued")))
        suggest_command("list queued messages", "queue", "list", "--connector", name, NULL);
}

/* Shows where x400d treats the peer differently from what the attributes suggest. */
static void print_learned(const json_t *c)
{
    const json_t *refused = json_object_get(c, "two-way-refused");

    if (refused) {
        print_fact("Dialogue", "monologue, because the remote MTA rejected two-way alternate");
        print_time_fact("Rejected", x4_json_int(refused, "since-ms"));
        print_time_fact("Retry after", x4_json_int(refused, "retry-ms"));
    }
    if (x4_json_text_is(json_object_get(c, "learned"), "extensions", "explicit"))
        print_fact("Extensions", "the remote MTA uses explicit tags, like the PP mail system");
}

static void print_details(const json_t *c)
{
    const json_t *pause = json_object_get(c, "pause");
    const json_t *failure = json_object_get(c, "failure");
    const json_t *collecting = json_object_get(c, "collecting");
    const json_t *flows = json_object_get(c, "flows");
    const long long open = x4_json_int(c, "associations");

    print_member_fact("Paused by", pause, "user");
    print_time_fact("Until", x4_json_int(pause, "until-ms"));
    print_time_fact("Pauses", x4_json_int(json_object_get(c, "planned-pause"), "from-ms"));
    print_time_fact("Resumes", x4_json_int(json_object_get(c, "planned-pause"), "until-ms"));
    if (failure) {
        begin_paragraph();
        /* In other states the summary line already includes the error. */
        if (x4_json_text_is(json_object_get(c, "condition"), "tone", "off"))
            print_member_fact("Last error", failure, "summary");
        tell_refusal(failure);
        print_time_fact("Since", x4_json_int(c, "failing-since-ms"));
    } else if (x4_json_text_is(c, "state", "retrying")) {
        print_member_fact("Detail", c, "last-error");
    }
    if (!pause)
        print_time_fact(x4_json_text_is(c, "state", "scheduled") ? "Opens" : "Next try",
                        x4_json_int(c, "next-open-ms"));
    begin_paragraph();
    if (*x4_json_text_or(c, "remote-mta-name", ""))
        print_fact("Remote MTA", "%s, %s; %lld association%s open",
                   x4_json_text(c, "remote-mta-name"), x4_json_text_or(c, "conformance", "?"), open,
                   plural_s(open));
    print_learned(c);
    print_member_fact("Node", c, "home");
    print_queue(c);
    print_fact("Mail", "%lld sent, %lld received, %lld rejected since the last restart or rename",
               x4_json_int(c, "sent"), x4_json_int(c, "received"), x4_json_int(c, "refused"));
    print_time_fact("Last in", x4_json_int(json_object_get(flows, "in"), "succeeded-ms"));
    print_time_fact("Last out", x4_json_int(json_object_get(flows, "out"), "succeeded-ms"));
    print_time_fact("Collected", x4_json_int(collecting, "last-ms"));
    if (x4_json_text(collecting, "failure"))
        print_fact("Collecting", "failing: %s", x4_json_text(collecting, "failure"));
    advise(c);
}

static void list(const json_t *c)
{
    show_members_except(c, "condition");
}

int cmd_connector_show(struct ctl *ctl)
{
    static const struct answer_form form = {summarize, print_details, list,
                                            .value_column = VALUE_COLUMN};
    struct request r = request_begin(ctl, "GET", "/v1/connectors");

    request_append_dn(&r, "connector", ctl->args.word[0]);
    request_answer(&r, &form);
    return request_end(&r);
}
