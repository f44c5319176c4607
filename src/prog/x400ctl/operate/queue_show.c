/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl queue show": why one item of the queue waits, whose it is, and what would move it. */
#include "prog/x400ctl/operate/operate.h"

#include "base/size_text.h"
#include "conf/directory/directory.h"
#include "mts/identifier_text.h"

static bool is_in(const json_t *item, const char *queue)
{
    return x4_json_text_is(item, "connector", queue);
}

static void summarize(const json_t *item, struct verdict *v)
{
    const char *kind = x4_json_text_or(item, "kind", "item");
    const bool has_failed = x4_json_int(item, "until-ms") || x4_json_int(item, "attempts");

    if (is_in(item, "(quarantine)"))
        verdict_set(v, "bad", "The item cannot be processed and is in quarantine");
    else if (x4_json_text_is(item, "state", "held"))
        verdict_set(v, "off", "The %s is held until it is released", kind);
    else if (x4_json_text_is(item, "state", "sending"))
        verdict_set(v, "ok", "The %s is being sent", kind);
    else if (is_in(item, "(deferred)"))
        verdict_set(v, "off", "The %s is deferred until its scheduled time", kind);
    else if (x4_json_text_is(item, "state", "deferred"))
        verdict_set(v, "warn", "The %s is deferred: %s", kind,
                    x4_json_text_or(item, "waits-for", "?"));
    else
        verdict_set(v, has_failed ? "warn" : "busy", "The %s is queued: %s", kind,
                    x4_json_text_or(item, "waits-for", "?"));
}

static void print_envelope(const json_t *item)
{
    const json_t *to = json_object_get(item, "to");
    const size_t all = json_array_size(json_object_get(item, "recipients"));
    const struct slice id = slice_str(x4_json_text(item, "mts-id"));
    const struct slice subject = slice_str(x4_json_text(item, "subject-mts-id"));
    struct buf text;

    print_member_fact("From", item, "originator");
    for (size_t i = 0; i < json_array_size(to); i++)
        print_fact(i ? "" : "To", "%s", json_string_value(json_array_get(to, i)));
    if (all > json_array_size(to))
        print_fact("", "(its envelope has %zu recipients)", all);
    print_fact("Report on", "%.*s", SLICE_ARG(mts_identifier_local_text(subject)));
    buf_init(&text, PATH_MAX_LEN);
    buf_slice(&text, mts_identifier_local_text(id));
    if (x4_json_int(item, "content-length")) {
        buf_text(&text, text.len ? ", " : "");
        size_print(x4_json_int(item, "content-length"), &text);
    }
    if (!x4_json_text_is(item, "rank", "normal") && x4_json_text_is(item, "kind", "message"))
        buf_printf(&text, ", %s", x4_json_text_or(item, "rank", ""));
    print_fact(id.len ? "Identifier" : "Size", "%.*s", SLICE_ARG(buf_view(&text)));
    buf_free(&text);
}

static void advise(const json_t *item)
{
    const char *dn = x4_json_text_or(item, "connector", "");
    char number[32];

    snprintf(number, sizeof(number), "%lld", x4_json_int(item, "item"));
    if (is_in(item, "(quarantine)")) {
        suggest_command("retry processing", "queue", "release", number, NULL);
        if (x4_json_text(item, "originator"))
            suggest_command("or bounce it", "queue", "return", number, NULL);
        suggest_command("or delete it without a bounce", "queue", "delete", number, NULL);
    } else if (x4_json_text_is(item, "state", "held")) {
        suggest_command("release the item", "queue", "release", number, NULL);
    } else if (is_in(item, "(deferred)")) {
        suggest_command("send it ahead of schedule", "queue", "release", "--now", number, NULL);
    } else if (x4_json_text_is(item, "state", "deferred")) {
        suggest_command("try again now", "queue", "release", number, NULL);
    } else if (x4_json_text_is(item, "state", "ready")) {
        suggest_command("show the connector's status", "connector", "show", conf_dn_leaf(dn), NULL);
    }
    if (x4_json_flag(item, "in-doubt") && !x4_json_text_is(item, "state", "held"))
        suggest_command("reroute it (may cause a duplicate)", "queue", "reroute", "--in-doubt",
                        number, NULL);
}

static void print_details(const json_t *item)
{
    const char *dn = x4_json_text_or(item, "connector", "");

    print_member_fact("Label", item, "security-label");
    print_member_fact("Signature", item, "signature");
    print_member_fact("Reason", item, "reason");
    if (!*x4_json_text_or(item, "reason", ""))
        print_member_fact("Reason", item, "problem");
    if (x4_json_flag(item, "in-doubt"))
        print_fact("In doubt",
                   "the remote MTA may already have received it, so it is not rerouted");
    print_fact("Connector", "%s", *dn == '/' ? conf_dn_leaf(dn) : "");
    print_time_fact("Arrived", x4_json_int(item, "arrival-ms"));
    print_time_fact(*dn == '/' ? "Next try" : "Due", x4_json_int(item, "until-ms"));
    print_time_fact("Expires", x4_json_int(item, "expires-ms"));
    begin_paragraph();
    print_envelope(item);
    advise(item);
}

static void list(const json_t *item)
{
    json_t *shown = json_pack("{s:s*}", "security-label", x4_json_text(item, "security-label"));

    json_object_update_new(shown, json_deep_copy(item));
    show_members_except(shown, "");
    json_decref(shown);
}

/* Appends the number of the item that has an MTS identifier, or the local part of one. A message
 * has several items if it goes several ways. */
static void append_item_of(struct request *r, const char *id)
{
    struct request queue = request_begin(r->ctl, "GET", "/v1/queue");
    size_t count = 0;
    struct buf text;

    buf_init(&text, PATH_MAX_LEN);
    filter_put_term("id", slice_str(id), &text);
    request_add(&queue, "filter", buf_cstr(&text));
    request_send(&queue);
    buf_reset(&text);
    JSON_FOR(item, json_object_get(queue.json, "items")) {
        const struct slice has = slice_str(x4_json_text(item, "mts-id"));

        if (slice_eq(has, slice_str(id)) || slice_eq(mts_identifier_local_text(has), slice_str(id)))
            buf_printf(&text, "%s%lld", count++ ? ", " : "", x4_json_int(item, "item"));
    }
    if (queue.is_incomplete)
        complain_of_missing_nodes();
    r->status = request_end(&queue);
    if (r->status == EXIT_DONE && count == 0)
        r->status =
            complain(EXIT_REFUSED,
                     "%s is not in the queue; use x400ctl track to see its delivery status", id);
    else if (count > 1)
        r->status = complain(EXIT_REFUSED, "%s has several queue items; specify one of %.*s", id,
                             SLICE_ARG(buf_view(&text)));
    buf_slice(&r->target, buf_view(&text));
    buf_free(&text);
}

int cmd_queue_show(struct ctl *ctl)
{
    static const struct answer_form form = {summarize, print_details, list,
                                            .value_column = VALUE_COLUMN};
    struct request r = request_begin(ctl, "GET", "/v1/queue/");
    const char *word = ctl->args.word[0];

    if (word[strspn(word, "-.0123456789")] && strpbrk(word, ".;-"))
        append_item_of(&r, word);
    else if (check_item_number(word))
        buf_text(&r.target, word);
    else
        r.status = EXIT_USAGE;
    request_answer(&r, &form);
    if (r.is_incomplete)
        complain_of_missing_nodes();
    return request_end(&r);
}
