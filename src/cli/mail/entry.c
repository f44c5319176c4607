/* SPDX-License-Identifier: Apache-2.0 */
/* Prints a message or report that has arrived: its date, sender and way from the envelope, what a
 * report says of each recipient, and then the text of the content. */
#include "cli/mail/mail.h"

#include "cli/output/answer.h"
#include "ipm/show/internet_mail.h"
#include "mts/identifier_text.h"
#include "oraddr/oraddr.h"

#include <string.h>

enum { ARENA_MAX = 256 * 1024 * 1024, LINE_MAX_LEN = 16 * 1024 };
enum { SLOW_MS = 60 * 1000 }; /* if delivery took longer, its time is shown too */

bool entry_is_report(const json_t *entry)
{
    return x4_json_text_is(entry, "kind", "report");
}

void table_add_marked(struct table *table, const json_t *entry, const char *subject)
{
    const char *words = x4_json_text_or(entry, "security-label", "");
    const struct slice highest = slice_trim(slice_make(words, strcspn(words, "(;")), " ");

    if (*words)
        table_add_format(table, "[%.*s] %s", SLICE_ARG(highest), subject ? subject : "");
    else
        table_add(table, subject);
}

/* Prints what a report says of one recipient: "Not delivered to X: why". */
static void show_result(const json_t *result)
{
    static const char *const why[] = {"reason-text", "diagnostic-text", "supplementary"};
    const char *behind = ": ";
    struct buf line;

    buf_init(&line, LINE_MAX_LEN);
    buf_text(&line, x4_json_flag(result, "delivered") ? "Delivered to " : "Not delivered to ");
    buf_text(&line, x4_json_text_or(result, "address", "?"));
    if (x4_json_text(result, "intended")) /* the address that the sender wrote */
        buf_printf(&line, " in the place of %s", x4_json_text(result, "intended"));
    if (x4_json_int(result, "delivery-ms"))
        buf_printf(&line, ", %s", zoned_time_text(x4_json_int(result, "delivery-ms")).text);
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
    printf("%-*s", ENTRY_LABEL_WIDTH, label);
    print_wrapped(text, ENTRY_LABEL_WIDTH);
}

/* Prints one recipient's result on a terminal: the cause in plain words, then details and
 * advice. */
static void explain_result(const json_t *result)
{
    const json_t *cause = json_object_get(result, "cause");
    const int64_t ms = x4_json_int(result, "delivery-ms");
    char party[PERSON_MAX];
    const char *address = party_text(x4_json_text_or(result, "address", "?"), party);

    print_verdict(cause ? "bad" : "ok", "%s to %s", cause ? "Not delivered" : "Delivered", address);
    show_line("Instead of:", x4_json_text(result, "intended"));
    show_line("At:", ms ? zoned_time_text(ms).text : NULL);
    show_line("Reason:", x4_json_text(cause, "text"));
    show_line("Detail:", x4_json_text(result, "supplementary"));
    show_line("What to do:", x4_json_text(cause, "advice"));
}

/* The envelope has the same reason for a forwarding recipient and for a mail rule. Piped output
 * keeps the released keyword. */
static const char *redirection_reason(const json_t *step)
{
    if (output_is_for_people() && x4_json_text_is(step, "reason", "deputy"))
        return "forwarding or mail rule";
    return x4_json_text(step, "reason");
}

static void show_redirections(const json_t *recipient)
{
    char text[LINE_MAX_LEN];

    JSON_FOR(step, json_object_get(recipient, "redirections")) {
        if (!x4_json_text(step, "intended") || !x4_json_text(step, "reason"))
            continue;
        snprintf(text, sizeof(text), "from %s (%s), %s", x4_json_text(step, "intended"),
                 redirection_reason(step), zoned_time_text(x4_json_int(step, "time-ms")).text);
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

    arena_init(&arena, ARENA_MAX);
    if (!entry_is_report(entry) && ipm_open_beginning(content, &arena, &read) == X4_OK)
        date = slice_sub(slice_str(ipm_mail_field(&read, "Date")), 0, DATE_MAX);
    if (date.len)
        show_line("Date:", arena_printf(&arena, "%.*s, delivered %s", SLICE_ARG(date),
                                        zoned_time_text(x4_json_int(entry, "delivered-ms")).text));
    arena_free(&arena);
    return date.len > 0;
}

/* Shows when the message was sent. A heading has no date, so it is taken from the envelope. */
static void show_date(const json_t *entry)
{
    const json_t *first = json_array_get(json_object_get(entry, "trace"), 0);
    const int64_t delivered = x4_json_int(entry, "delivered-ms");
    const int64_t stated =
        first ? x4_json_int(first, "arrival-ms") : x4_json_int(entry, "submitted-ms");
    const int64_t sent = first || stated ? stated : delivered;

    if (!sent && !delivered) /* A report that a user agent receives has no timestamp. */
        return;
    if (delivered - sent > SLOW_MS)
        show_line("Date:", phrase_of("%s, delivered %s", zoned_time_text(sent).text,
                                     zoned_time_text(delivered).text)
                               .text);
    else
        show_line("Date:", zoned_time_text(sent).text);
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

    if (x4_json_int(receipt, "sent-ms")) {
        const struct phrase sent =
            phrase_of("sent %s%s", zoned_time_text(x4_json_int(receipt, "sent-ms")).text,
                      automatic ? ", automatically by a mailbox rule" : "");

        show_line("Receipt:", sent.text);
    } else if (receipt) {
        show_line("Receipt:", automatic ? "requested; it will be sent when this message is read"
                                        : "requested; to send it, run x400ctl mailbox confirm");
    }
}

static void show_lists(const json_t *entry)
{
    JSON_FOR(list, json_object_get(entry, "expansion-history"))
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
    show_line("Signature:", x4_json_text(entry, "signature"));
    show_line("Converted to:", x4_json_text(entry, "converted"));
}

static const char *text_separator(const json_t *entry, bool envelope)
{
    if (entry_is_report(entry))
        return "\nreturned message:\n";
    return envelope ? "\n" : "";
}

void show_entry(const json_t *entry, struct slice beginning, bool envelope)
{
    const char *text = x4_json_text(entry, "text");

    show_line("Label:", x4_json_text(entry, "security-label"));
    show_line("Label within:", x4_json_text(entry, "content-security-label"));
    if (envelope)
        show_members_except(entry, "text");
    else
        show_for_reader(entry, beginning);
    if (entry_is_report(entry))
        printf("\n");
    JSON_FOR(result, json_object_get(entry, "results")) {
        if (output_is_for_people())
            explain_result(result);
        else
            show_result(result);
        show_redirections(result);
    }
    if (text)
        printf("%s%s", text_separator(entry, envelope), text);
}

bool has_security_labels(const json_t *rows)
{
    JSON_FOR(row, rows) {
        if (*x4_json_text_or(row, "security-label", ""))
            return true;
    }
    return false;
}
