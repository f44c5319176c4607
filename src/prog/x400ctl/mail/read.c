/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl mailbox read": prints a message or report from a mailbox, either as a mail program would
 * or with its whole envelope, and marks it as read. */
#include "prog/x400ctl/mail/mail.h"

#include "base/error.h"
#include "clock/clock.h"
#include "ipm/show/internet_mail.h"
#include "ipm/show/show.h"
#include "mts/identifier_text.h"
#include "oraddr/oraddr.h"
#include "prog/x400ctl/output/answer.h"

#include <string.h>
#include <time.h>

enum { SHOWN_MAX = 64 * 1024 * 1024, ARENA_MAX = 256 * 1024 * 1024, LABEL_WIDTH = 14 };
enum { SLOW_MS = 60 * 1000 }; /* if delivery took longer, its time is shown too */

static bool is_report(const json_t *entry)
{
    return x4_json_text_is(entry, "kind", "report");
}

/* Writes the content as text. Of a content that a report has returned only the heading is shown,
 * which is enough to recognise the message. With for_program (--json), "From:" is always the
 * heading's originator, even if the message was Internet mail. */
static void describe(const json_t *entry, struct slice content, bool for_program, struct buf *out)
{
    const unsigned what = (is_report(entry) ? IPM_SHOW_HEADINGS : IPM_SHOW_ALL) |
                          (for_program ? 0 : IPM_SHOW_AS_MAIL);
    const char *type = x4_json_text(entry, "content-type-text");
    int result;

    if (type) /* Some other types, such as P772, are built like an interpersonal message. */
        buf_printf(out, "%-*s%s\n", LABEL_WIDTH, "Content:", type);
    result = ipm_show(content, what, clock_wall_ms(), out);
    if (result == X4_OK)
        return;
    buf_reset(out);
    if (type)
        buf_printf(out, "(%s, %zu octets; x400ctl mailbox export writes it)\n", type, content.len);
    else
        buf_printf(out, "(a content of %zu octets that is no interpersonal message: %s)\n",
                   content.len, x4_strerror(result));
}

static bool has_content(const json_t *entry)
{
    return (x4_json_text_is(entry, "kind", "message") || is_report(entry)) &&
           x4_json_int(entry, "content-length") > 0 &&
           x4_json_int(entry, "content-length") <= SHOWN_MAX;
}

/* Prints what a report says of one recipient: "Not delivered to X: why". */
static void show_result(const json_t *result)
{
    static const char *const why[] = {"reason-text", "diagnostic-text", "supplementary"};
    const char *behind = ": ";
    char when[32];
    struct buf line;

    buf_init(&line, PATH_MAX_LEN);
    buf_text(&line, x4_json_flag(result, "delivered") ? "Delivered to " : "Not delivered to ");
    buf_text(&line, x4_json_text_or(result, "address", "?"));
    if (x4_json_text(result, "intended")) /* the address that the sender wrote */
        buf_printf(&line, " in the place of %s", x4_json_text(result, "intended"));
    if (x4_json_int(result, "delivery-ms")) {
        zoned_time_text(x4_json_int(result, "delivery-ms"), when);
        buf_printf(&line, ", %s", when);
    }
    for (size_t i = 0; i < sizeof(why) / sizeof(why[0]); i++) {
        const char *text = x4_json_text(result, why[i]);

        if (!text || !*text)
            continue;
        if (strcmp(text, "?") == 0) /* a code that is newer than this program */
            buf_printf(&line, "%sreason %lld", behind, x4_json_int(result, "reason"));
        else
            buf_printf(&line, "%s%s", behind, text);
        behind = ", ";
    }
    print_wrapped(buf_cstr(&line) ? buf_cstr(&line) : "(too long)", 0);
    buf_free(&line);
}

static void show_line(const char *label, const char *text)
{
    if (!text || !*text)
        return;
    printf("%-*s", LABEL_WIDTH, label);
    print_wrapped(text, LABEL_WIDTH);
}

/* The same for people: the cause in plain words, and below it the details and what to do. */
static void tell_result(const json_t *result)
{
    const json_t *cause = json_object_get(result, "cause");
    const char *address = x4_json_text_or(result, "address", "?");
    char when[32];
    struct verdict v;

    zoned_time_text(x4_json_int(result, "delivery-ms"), when);
    verdict_set(&v, cause ? "bad" : "ok", "%s to %s", cause ? "Not delivered" : "Delivered",
                address);
    print_verdict(&v);
    show_line("Instead of:", x4_json_text(result, "intended"));
    show_line("At:", x4_json_int(result, "delivery-ms") ? when : NULL);
    show_line("Why:", x4_json_text(cause, "text"));
    show_line("Detail:", x4_json_text(result, "supplementary"));
    show_line("What to do:", x4_json_text(cause, "advice"));
}

static void show_redirections(const json_t *recipient)
{
    char text[PATH_MAX_LEN], when[32];
    json_t *step;
    size_t i;

    json_array_foreach(json_object_get(recipient, "redirections"), i, step)
    {
        if (!x4_json_text(step, "intended") || !x4_json_text(step, "reason"))
            continue;
        zoned_time_text(x4_json_int(step, "time-ms"), when);
        snprintf(text, sizeof(text), "from %s (%s), %s", x4_json_text(step, "intended"),
                 x4_json_text(step, "reason"), when);
        show_line("Redirected:", text);
    }
}

/* A gateway passes on the Date field of Internet mail if the trace cannot express it. Shows that
 * field; returns false if there is none. */
static bool show_mail_date(const json_t *entry, struct slice content)
{
    enum { DATE_MAX = 80 };
    struct slice date = SLICE_NONE;
    struct ipm_opened read;
    struct arena arena;
    char when[32];

    arena_init(&arena, ARENA_MAX);
    if (!is_report(entry) && ipm_open_beginning(content, &arena, &read) == X4_OK)
        date = slice_sub(slice_str(ipm_mail_field(&read, "Date")), 0, DATE_MAX);
    zoned_time_text(x4_json_int(entry, "delivered-ms"), when);
    if (date.len)
        show_line("Date:", arena_printf(&arena, "%.*s, delivered %s", SLICE_ARG(date), when));
    arena_free(&arena);
    return date.len > 0;
}

/* Shows when the message was sent. A heading has no date, so it is taken from the envelope. */
static void show_date(const json_t *entry)
{
    const json_t *first = json_array_get(json_object_get(entry, "trace"), 0);
    const int64_t delivered = x4_json_int(entry, "delivered-ms");
    const int64_t sent = first ? x4_json_int(first, "arrival-ms") : delivered;
    char text[96], when[32];

    zoned_time_text(sent, when);
    snprintf(text, sizeof(text), "%s", when);
    if (delivered - sent > SLOW_MS) {
        zoned_time_text(delivered, when);
        snprintf(text + strlen(text), sizeof(text) - strlen(text), ", delivered %s", when);
    }
    show_line("Date:", text);
}

/* A heading can claim any originator, so the one in the envelope is shown too if it differs.
 * Returns the label for that line, or NULL if both name the same address. */
static const char *sender_label(struct slice content, const char *sender)
{
    const struct ipm_or_descriptor *named = NULL;
    struct or_address address;
    struct ipm_opened read;
    const char *label = "From:";
    struct arena arena;

    arena_init(&arena, ARENA_MAX);
    if (ipm_open_beginning(content, &arena, &read) == X4_OK) {
        named = read.heading ? read.heading->originator : read.ipn->originator;
        if (named)
            label = "Sent by:";
        if (named && named->formal_name &&
            or_address_parse(slice_str(sender), &arena, &address, NULL) == X4_OK &&
            or_address_equal(&named->formal_name->address, &address))
            label = NULL;
    }
    arena_free(&arena);
    return label;
}

static void show_receipt(const json_t *receipt)
{
    const bool automatic = x4_json_flag(receipt, "automatic");
    char text[96], when[32];

    if (x4_json_int(receipt, "sent-ms")) {
        zoned_time_text(x4_json_int(receipt, "sent-ms"), when);
        snprintf(text, sizeof(text), "sent %s%s", when,
                 automatic ? ", by a rule of the mailbox" : "");
        show_line("Receipt:", text);
    } else if (receipt) {
        show_line("Receipt:", automatic ? "requested; the mailbox sends it when this is read"
                                        : "requested; x400ctl mailbox confirm sends it");
    }
}

static void show_lists(const json_t *entry)
{
    const json_t *list;
    size_t i;

    json_array_foreach(json_object_get(entry, "expansion-history"), i, list)
        show_line("Via list:", x4_json_text(list, "address"));
    show_line("Your list:", x4_json_text(entry, "reporting-list"));
}

/* A report does not carry the subject. People get the identifier as "x400ctl track" takes it. */
static void show_reported(const json_t *entry)
{
    const char *id = x4_json_text(entry, "subject-mts-id");
    char local[256];

    if (id && output_is_for_people()) {
        snprintf(local, sizeof(local), "%.*s", SLICE_ARG(mts_identifier_local_text(slice_str(id))));
        show_line("Report on:", local);
        show_line("Content:", x4_json_text(entry, "content-identifier"));
    } else {
        show_line("Report on:", id);
    }
}

static void show_for_reader(const json_t *entry, struct slice content)
{
    const char *priority = x4_json_text(entry, "priority");
    const char *sender = x4_json_text(entry, "originator");
    const char *label = sender ? sender_label(content, sender) : NULL;

    if (!show_mail_date(entry, content))
        show_date(entry);
    show_redirections(json_object_get(entry, "this-recipient"));
    if (label)
        show_line(label, sender);
    show_lists(entry);
    show_reported(entry);
    if (priority && strcmp(priority, "normal") != 0)
        show_line("Priority:", priority);
    show_receipt(json_object_get(entry, "receipt"));
    show_line("Converted to:", x4_json_text(entry, "converted"));
}

/* The cause of a result is told below the envelope. */
static void show_envelope(const json_t *entry)
{
    json_t *rest = json_deep_copy(entry), *result;
    size_t i;

    json_array_foreach(json_object_get(rest, "results"), i, result)
        json_object_del(result, "cause");
    print_object(rest, 0);
    json_decref(rest);
}

static void show_entry(const json_t *entry, struct slice content, bool envelope)
{
    const char *text = x4_json_text(entry, "text");
    json_t *rest = json_copy((json_t *)(uintptr_t)entry);
    size_t i;
    json_t *result;

    json_object_del(rest, "text");
    if (envelope)
        show_envelope(rest);
    else
        show_for_reader(entry, content);
    if (is_report(entry))
        printf("\n");
    json_array_foreach(json_object_get(entry, "results"), i, result)
    {
        /* An MTA of release 0.2.0 gives no cause. */
        if (output_is_for_people() &&
            (x4_json_flag(result, "delivered") || json_object_get(result, "cause")))
            tell_result(result);
        else
            show_result(result);
        show_redirections(result);
    }
    if (text)
        printf("%s%s", is_report(entry) ? "\nreturned message:\n" : envelope ? "\n" : "", text);
    json_decref(rest);
}

/* Whoever reads at a terminal is often not the owner of the mailbox, and a receipt cannot be called
 * back. So a person is told of the mark, and is asked if it would send one. */
static void mark_as_read(struct request *mark, const json_t *entry)
{
    const json_t *receipt = json_object_get(entry, "receipt");
    const bool tells = may_ask(mark->ctl) && !x4_json_flag(entry, "read");
    const bool sends = x4_json_flag(receipt, "automatic") && !x4_json_int(receipt, "sent-ms");

    if (tells && sends &&
        !ask_yes("\nMark it as read? That sends a receipt in the name of the mailbox's owner."))
        printf("It stays unread.\n");
    else if (request_send(mark) && tells && !sends)
        printf("\n(It is now marked as read; --peek only looks.)\n");
}

int cmd_mailbox_read(struct ctl *ctl)
{
    struct request entry = mailbox_request(ctl, "GET", ctl->args.word[0], ctl->args.word[1]);
    struct request content = same_entry_request(&entry, "GET", "/content");
    struct request mark = same_entry_request(&entry, "POST", "/read");
    struct buf text;

    buf_init(&text, 4 * (size_t)SHOWN_MAX);
    if (request_send(&entry) && has_content(entry.json) && request_send(&content)) {
        describe(entry.json, buf_view(&content.content), ctl->json, &text);
        json_object_set_new(entry.json, "text", json_string(buf_cstr(&text)));
    }
    buf_free(&text);
    mark.status = entry.status != EXIT_DONE ? entry.status : content.status;
    if (mark.status == EXIT_DONE && ctl->json)
        print_json(entry.json);
    else if (mark.status == EXIT_DONE)
        show_entry(entry.json, buf_view(&content.content), args_option(&ctl->args, "envelope"));
    if (mark.status == EXIT_DONE && !args_option(&ctl->args, "peek"))
        mark_as_read(&mark, entry.json);
    request_end(&content);
    request_end(&entry);
    return request_end(&mark);
}
