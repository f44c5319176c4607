/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl mailbox confirm" sends a receipt for a message, and "mailbox reply" answers it. A
 * reply works out recipients, subject and references from the message, adds them as options, and
 * then runs the command send. */
#include "prog/x400ctl/mail/mail.h"

#include "base/limits.h"
#include "conf/schema/values.h"
#include "ipm/open/ats.h"
#include "ipm/open/part.h"
#include "mts/identifier_text.h"
#include "ua/envelope_json.h"
#include "ua/reply_check.h"
#include "ua/submission.h"

#include <strings.h>

static void show_confirmed(const json_t *receipt)
{
    const char *mts_id = x4_json_text_or(receipt, "mts-id", "?");

    if (output_is_for_people())
        print_line(stdout, "Receipt submitted. To see its delivery status, run: x400ctl track %.*s",
                   SLICE_ARG(mts_identifier_local_text(slice_str(mts_id))));
    else
        print_line(stdout, "receipt sent as %s", mts_id);
}

int cmd_mailbox_confirm(struct ctl *ctl)
{
    struct request r = mailbox_request(ctl, "POST", ctl->args.word[0], ctl->args.word[1]);

    buf_text(&r.target, "/receipt");
    return request_show(&r, show_confirmed);
}

struct reply {
    struct args *args;
    struct arena arena;
    json_t *named; /* keys of the addresses that are already among the recipients */
    bool overflow;
};

static void add_option(struct reply *r, const char *name, const char *value)
{
    struct option_spec *spec = arena_alloc(&r->arena, sizeof(*spec));

    r->overflow |= !spec || !value || r->args->option_count == ARGS_MAX;
    if (r->overflow)
        return;
    *spec = (struct option_spec){name, "TEXT"};
    r->args->option[r->args->option_count].spec = spec;
    r->args->option[r->args->option_count++].value = value;
}

/* Returns the O/R address of a name as text, or NULL if it has none. */
static const char *address_of(struct reply *r, const struct or_name *name)
{
    if (!name || or_address_absent(&name->address))
        return NULL;
    return or_address_text(&name->address, OR_TEXT_B, &r->arena);
}

/* Records an address. Returns false if an equivalent address was recorded before. */
static bool note_address(struct reply *r, const char *text)
{
    char *key = conf_oraddr_key(text);
    const bool is_new = !json_object_get(r->named, key);

    json_object_set_new_nocheck(r->named, key, json_true());
    free(key);
    return is_new;
}

/* name is the free-form name in the original heading, and may be absent. */
static void add_recipient(struct reply *r, const char *option, const char *address,
                          struct slice name)
{
    if (!address || !note_address(r, address))
        return;
    add_option(r, option, address);
    if (name.len)
        add_option(r, "display-name", arena_str(&r->arena, ipm_text(name, CHARSET_T61, &r->arena)));
}

static void add_person(struct reply *r, const char *option, const struct ipm_or_descriptor *person)
{
    add_recipient(r, option, address_of(r, person->formal_name), person->free_form_name);
}

static void add_copies(struct reply *r, struct ber_list field)
{
    for (size_t i = 0; i < field.count; i++)
        add_person(r, "cc", &BER_ITEM(field, struct ipm_recipient_specifier, i)->recipient);
}

static void add_addressees(struct reply *r, struct ber_list field)
{
    for (size_t i = 0; i < field.count; i++)
        add_person(r, "to", BER_ITEM(field, struct ipm_or_descriptor, i));
}

/* A reply goes to the message's reply recipients (X.420 7.2.13), or else to its authorizing users,
 * or else to its originator. The second case arises with Internet mail that has a Sender field,
 * such as mail from a list server: its From field becomes the authorizing users (RFC 2156
 * 5.1.3). */
static void add_people(struct reply *r, const json_t *entry, const struct ipm_heading *h)
{
    const char *own = x4_json_text(json_object_get(entry, "this-recipient"), "address");

    add_addressees(r, h->reply_recipients);
    if (!args_option(r->args, "to"))
        add_addressees(r, h->authorizing_users);
    if (!args_option(r->args, "to") && h->originator)
        add_person(r, "to", h->originator);
    if (!args_option(r->args, "to"))
        add_recipient(r, "to", x4_json_text(entry, "originator"), SLICE_NONE);
    add_option(r, "from", own);
    if (!args_option(r->args, "all"))
        return;
    note_address(r, own);
    for (size_t n = 0; args_each(r->args, "cc", n); n++)
        note_address(r, args_each(r->args, "cc", n));
    add_copies(r, h->primary_recipients);
    add_copies(r, h->copy_recipients);
}

static void add_references(struct reply *r, const struct ipm_opened *message)
{
    const struct ipm_identifier *id = &message->heading->this_ipm;
    const char *local = arena_str(&r->arena, id->user_relative_identifier);
    const char *user = address_of(r, id->user), *subject = message->subject;

    if (local && *local && ua_is_identifier(local))
        add_option(r, "in-reply-to",
                   user ? arena_printf(&r->arena, "%s of %s", local, user) : local);
    if (subject && !args_option(r->args, "subject"))
        add_option(r, "subject",
                   strncasecmp(subject, "Re:", 3) == 0
                       ? subject
                       : arena_printf(&r->arena, "Re: %s", subject));
}

static int send_reply(struct ctl *ctl, struct reply *r, json_t *entry,
                      const struct ipm_opened *message)
{
    const struct ua_reply_check answering = ua_reply_check(message, &r->arena);

    if (answering.reaches_nobody)
        return complain(EXIT_REFUSED, "%s; run mailbox read to see the address", answering.problem);
    add_people(r, entry, message->heading);
    if (!args_option(&ctl->args, "subject"))
        ctl->quoted_subject = message->heading->subject;
    add_references(r, message);
    if (r->overflow)
        return complain(EXIT_REFUSED, "the reply has too many recipients");
    if (answering.problem)
        complain(0, "%s", answering.problem);
    if (message->marking.rank > x4_json_int(entry, "security-label-rank") &&
        ua_put_label(entry, message->marking, &(struct ber_list){0}, &r->arena))
        return complain(EXIT_TEMPORARY, "out of memory");
    ctl->label = json_incref(json_object_get(entry, "security-label-field"));
    return cmd_send(ctl);
}

static int reply_to(struct ctl *ctl, json_t *entry, struct slice content)
{
    const size_t given = ctl->args.option_count;
    const struct ats ats = ats_peek(content);
    struct reply r = {.args = &ctl->args, .named = json_object()};
    struct ipm_opened message;
    int status;

    arena_init(&r.arena, LIMIT_ENVELOPE_ARENA);
    if (!json_object_get(entry, "this-recipient") ||
        ipm_open_beginning(content, &r.arena, &message) || !message.heading || message.edi) {
        status = complain(EXIT_REFUSED, "you can reply only to an interpersonal message, not to a "
                                        "report, a notification or another content type");
    } else {
        ctl->answered = &ats;
        status = send_reply(ctl, &r, entry, &message);
    }
    ctl->args.option_count = given;
    ctl->quoted_subject = SLICE_NONE;
    ctl->answered = NULL;
    json_decref(r.named);
    arena_free(&r.arena);
    return status;
}

int cmd_mailbox_reply(struct ctl *ctl)
{
    const struct args *args = &ctl->args;
    struct request entry, content;

    if (!args_any(args, "text|text-file|attach"))
        return complain(EXIT_USAGE, "--text, --text-file or --attach is required");
    entry = mailbox_request(ctl, "GET", args->word[0], args->word[1]);
    request_send(&entry);
    content = same_entry_request(&entry, "GET", "/content");
    if (request_send(&content))
        content.status = reply_to(ctl, entry.json, buf_view(&content.content));
    request_end(&entry);
    return request_end(&content);
}
