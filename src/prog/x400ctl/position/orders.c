/* SPDX-License-Identifier: Apache-2.0 */
/* The commands of "x400ctl aftn" that give an order to a gateway. The gateway recognises a command
 * that is repeated, so after a failure the same line can be given again. */
#include "prog/x400ctl/position/position.h"

#include "base/units.h"
#include "base/words.h"
#include "ua/submission.h"

enum { TEXT_MAX = 64 * KIB };

/* The value may be NULL. */
static void put_text(struct request *r, json_t *object, const char *name, const char *value)
{
    if (value && json_object_set_new(object, name, json_string(value)))
        r->status = complain(EXIT_USAGE, "%s: not UTF-8", name);
}

/* Returns an AftnDraft with what the options say. */
static json_t *draft_of(struct request *r)
{
    const struct args *args = &r->ctl->args;
    const char *file = args_option(args, "text-file"), *to;
    json_t *draft = json_object();
    struct buf text;

    if (!args_put(args, "into|priority|filing-time|optional-data|text|from=originator", draft))
        r->status = EXIT_USAGE;
    buf_init(&text, TEXT_MAX);
    for (size_t i = 0; (to = args_each(args, "to", i)) != NULL; i++)
        buf_printf(&text, "%s ", to);
    if (text.error)
        r->status = complain(EXIT_USAGE, "--to: too many addressees");
    put_text(r, draft, "addressees", text.len ? buf_cstr(&text) : NULL);
    buf_reset(&text);
    if (file && args_option(args, "text"))
        r->status = complain(EXIT_USAGE, "specify --text or --text-file, not both");
    else if (file && (!read_text_file(file, &text) || !buf_cstr(&text)))
        r->status = EXIT_USAGE;
    else if (file)
        put_text(r, draft, "text", buf_cstr(&text));
    buf_free(&text);
    return draft;
}

static void show_done(const json_t *answer)
{
    const int64_t already_ms = x4_json_int(answer, "already-ms");

    if (already_ms)
        print_verdict("warn", "Duplicate command ignored: at %s you had already %s",
                      short_time_text(already_ms).text, x4_json_text_or(answer, "done", ""));
    else
        print_verdict("ok", "You have %s", x4_json_text_or(answer, "done", ""));
}

/* Returns an AftnOrder with what the options say. */
static json_t *order_of(struct request *r, const char *action)
{
    json_t *body = keep(r->ctl, json_pack("{s:o}", "draft", draft_of(r)));

    put_text(r, body, "action", action);
    if (!args_put(&r->ctl->args, "comment|next-in|next-out", body))
        r->status = EXIT_USAGE;
    return body;
}

static int order_matching(struct ctl *ctl, const char *action,
                          int (*run)(struct ctl *ctl, json_t *order))
{
    struct request options = {.ctl = ctl};
    json_t *body = order_of(&options, action);

    return options.status ? options.status : run(ctl, body);
}

/* about is "case" or "entry" if the command's first word is the number of one, and else NULL. */
static int order(struct ctl *ctl, const char *action, const char *about)
{
    struct request r = request_begin(ctl, "POST", "/v1/aftn/orders");
    json_t *body = order_of(&r, action);
    char key[UA_IDENTIFIER_MAX + 1];

    if (about && !value_check(about, "N", ctl->args.word[0]))
        r.status = EXIT_USAGE;
    else if (about)
        put_text(&r, body, about, ctl->args.word[0]);
    ua_new_identifier(key);
    put_text(&r, body, "key", args_option(&ctl->args, "force") ? key : NULL);
    request_add_option(&r, "gateway");
    request_set_json(&r, json_incref(body));
    if (request_print(&r, show_done) && !ctl->json && x4_json_int(r.json, "already-ms") &&
        !x4_json_text(body, "case"))
        print_advice("Add --force to send it again.");
    return request_end(&r);
}

/* The row is a change of the configuration, which the gateway cannot make. */
static int add_user(struct ctl *ctl, const char *address)
{
    struct request c =
        position_get(ctl, "cases", ctl->args.word[0], args_option(&ctl->args, "gateway"));
    struct request row = request_begin(ctl, "PUT", "/v1/objects");
    const char *dn = request_send(&c) ? x4_json_text(c.json, "user-row") : NULL;

    if (dn) {
        request_append_dn(&row, NULL, dn);
        request_set_json(&row,
                         json_pack("{s:s, s:s}", "class", "aftn-user", "or-address", address));
        request_send(&row);
        c.status = row.status;
    } else if (!c.status && !json_object_get(c.json, "closed")) {
        c.status = complain(
            EXIT_REFUSED, "this case does not concern an address that is missing from the tables");
    }
    request_end(&row);
    return request_end(&c);
}

/* Abandoned messages cannot be recovered, and the command line does not show how many there are. */
static int confirm_abandoning(struct ctl *ctl)
{
    struct request c =
        position_get(ctl, "cases", ctl->args.word[0], args_option(&ctl->args, "gateway"));
    const long long count = request_send(&c) ? x4_json_int(c.json, "alike") : 0;

    if (count)
        c.status = confirm(&ctl->args, "Abandon %lld message%s with the case \"%s\"?", count,
                           plural_s(count), x4_json_text_or(c.json, "title", ""));
    return request_end(&c);
}

static int act_on_one(struct ctl *ctl)
{
    const char *address = args_option(&ctl->args, "address"), *action = ctl->args.word[1];
    int status = EXIT_DONE;

    if ((strcmp(action, "add-user") == 0) != (address != NULL))
        status = complain(EXIT_USAGE, "add-user and --address must be used together: specify the "
                                      "O/R address to map the AFTN address to");
    else if (address)
        status = add_user(ctl, address);
    else if (strcmp(action, "give-up-alike") == 0 && may_ask(&ctl->args))
        status = confirm_abandoning(ctl);
    return status ? status : order(ctl, action, "case");
}

int cmd_aftn_act(struct ctl *ctl)
{
    const struct args *args = &ctl->args;

    if (args->word_count == 2 && !args_any(args, "filter|dry-run"))
        return act_on_one(ctl);
    if (args->word_count == 2 || !args_option(args, "filter"))
        return complain(EXIT_USAGE,
                        "specify either CASE ACTION or ACTION --filter FILTER [--dry-run]");
    if (args_option(args, "address"))
        return complain(EXIT_USAGE, "--address applies to a single case");
    if (strcmp(args->word[0], "correct") == 0 && args_any(args, "text|text-file"))
        return complain(EXIT_USAGE,
                        "correct the text of each message separately, without --filter");
    return order_matching(ctl, args->word[0], position_act_on_matching);
}

int cmd_aftn_again(struct ctl *ctl)
{
    const struct args *args = &ctl->args;

    if (args->word_count && !args_any(args, "filter|dry-run|resume"))
        return order(ctl, "again", "entry");
    if (args->word_count || !args_option(args, "filter"))
        return complain(EXIT_USAGE, "specify either ENTRY or --filter FILTER [--dry-run]");
    return order_matching(ctl, "again", position_resend_matching);
}

int cmd_aftn_order(struct ctl *ctl)
{
    const char *verb = args_verb(&ctl->args);

    if (strcmp(verb, "open") == 0)
        return order(ctl, "open-channel", NULL);
    if (strcmp(verb, "close") == 0)
        return order(ctl, "close-channel", NULL);
    return order(ctl, verb, ctl->args.word_count ? "entry" : NULL);
}
