/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl mailbox resend" and "archive resend": sends stored messages again. */
#include "prog/x400ctl/mail/mail.h"

#include "prog/x400ctl/request/bulk.h"

/* Completes a request whose path names an entry. */
static void add_resending(struct request *r)
{
    const struct args *args = &r->ctl->args;
    json_t *to = args_option(args, "to") ? json_array() : NULL;

    for (size_t i = 0; args_each(args, "to", i); i++)
        json_array_append_new(
            to, json_pack("{s:o?}", "address", json_string(args_each(args, "to", i))));
    buf_text(&r->target, "/resend");
    request_set_json(
        r, json_pack("{s:s*, s:o*}", "originator", args_option(args, "from"), "recipients", to));
}

static int resend_one(struct request r)
{
    add_resending(&r);
    if (request_submit(&r))
        print_result(r.ctl, r.json, show_submitted);
    return request_end(&r);
}

int cmd_mailbox_resend(struct ctl *ctl)
{
    return resend_one(mailbox_request(ctl, "POST", ctl->args.word[0], ctl->args.word[1]));
}

static struct request resend_item(const struct bulk *b, const json_t *item)
{
    const char *id = x4_json_text_or(item, "id", "");
    const struct phrase key = phrase_of("resend-%lld-%s", (long long)b->run_ms, id);
    struct request r = request_begin(b->ctl, "POST", "/v1/archive/%s", id);

    add_resending(&r);
    r.idempotency_key = key.text;
    bulk_send(&r);
    r.idempotency_key = NULL;
    return r;
}

static bool was_sent(const json_t *row)
{
    return x4_json_text_is(row, "direction", "sent");
}

/* The size is included, because some remote MTAs reuse their identifiers. */
static struct phrase message_key(const json_t *row)
{
    return phrase_of("%lld %s", x4_json_int(row, "content-length"),
                     x4_json_text_or(row, "mts-id", ""));
}

static struct phrase delivery_key(const json_t *row, const json_t *address)
{
    return phrase_of("%s %s", message_key(row).text,
                     json_is_string(address) ? json_string_value(address) : "");
}

/* A mailbox with deliver-to-both forwards the resent message by itself. */
static bool is_forwarded_by(const json_t *deliveries, const json_t *row)
{
    JSON_FOR(address, json_object_get(row, "redirected-from")) {
        const json_t *forwarder = json_object_get(deliveries, delivery_key(row, address).text);

        if (forwarder && forwarder != row)
            return true;
    }
    return false;
}

static void select_message(struct bulk *b, const json_t *row, const char *group)
{
    bulk_add(b, x4_json_text(row, "id"), x4_json_int(row, "time-ms"), group);
    affected_add_archived(&b->affected, row);
}

/* A message has an entry for its local sender and for each local recipient. One of them stands for
 * all others if it is the sender's, or if --to replaces the recipients. */
static void select_messages(struct bulk *b, const json_t *rows)
{
    const bool is_readdressed = args_option(&b->ctl->args, "to") != NULL;
    json_t *representatives = keep(b->ctl, json_object());
    json_t *deliveries = keep(b->ctl, json_object());

    JSON_FOR(row, rows) {
        const struct phrase delivery =
            delivery_key(row, json_array_get(json_object_get(row, "to"), 0));

        json_object_set(deliveries, delivery.text, row);
        if ((was_sent(row) || is_readdressed) &&
            !json_object_get(representatives, message_key(row).text))
            json_object_set(representatives, message_key(row).text, row);
    }
    JSON_FOR(row, rows) {
        const json_t *representative = json_object_get(representatives, message_key(row).text);
        const char *group =
            was_sent(row) ? "to all original recipients" : "to the local recipient only";

        if (x4_json_text_is(row, "kind", "report"))
            bulk_skip(b, "a report");
        else if (representative && representative != row)
            bulk_skip(b, "a copy of a selected message");
        else if (!representative && is_forwarded_by(deliveries, row))
            bulk_skip(b, "a forwarded copy of a selected message");
        else
            select_message(b, row, is_readdressed ? NULL : group);
    }
}

int cmd_archive_resend(struct ctl *ctl)
{
    struct bulk b = {
        ctl, "message", "messages", "Resend", "resent", .apply = resend_item, .is_resumable = true};

    if (ctl->args.word_count && !args_any(&ctl->args, "filter|dry-run|resume"))
        return resend_one(numbered_request(ctl, "POST", "archive", ""));
    if (ctl->args.word_count || !args_option(&ctl->args, "filter"))
        return complain(EXIT_USAGE, "specify either NUMBER or --filter FILTER [--dry-run]");
    bulk_begin(&b, "archive");
    select_messages(&b, bulk_find(&b, ctl, "/v1/archive"));
    return bulk_run(&b);
}
