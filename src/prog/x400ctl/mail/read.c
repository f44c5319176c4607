/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl mailbox read": prints a message or report from a mailbox, either as a mail program would
 * or with its whole envelope. For a script it also marks it as read. */
#include "prog/x400ctl/mail/mail.h"

#include "api/spec/spec.h"
#include "base/error.h"
#include "base/limits.h"
#include "cli/mail/mail.h"
#include "ipm/show/internet_mail.h"
#include "ipm/show/show.h"
#include "os/clock/clock.h"
#include "ua/envelope_json.h"
#include "ua/inbox.h"
#include "ua/reading.h"

#include <time.h>
#include <unistd.h>

enum { SHOWN_MAX = 64 * 1024 * 1024 };

/* Writes the content as text. Of a content that a report has returned only the heading is shown,
 * which is enough to recognise the message. With --json, "From:" is always the
 * heading's originator, even if the message was Internet mail. */
static void describe(json_t *entry, struct slice content, const struct ctl *ctl, struct buf *out)
{
    const bool is_short =
        !ctl->json && output_is_for_people() && !args_option(&ctl->args, "envelope");
    const unsigned what = (entry_is_report(entry) ? IPM_SHOW_HEADINGS : IPM_SHOW_ALL) |
                          (ctl->json ? 0 : IPM_SHOW_AS_MAIL | IPM_SHOW_BELOW_MARKING) |
                          (is_short ? IPM_SHOW_INTERNET : 0);
    const char *type = x4_json_text(entry, "content-type-text");
    const struct ipm_source source = ipm_source_of(&content);
    struct ipm_opened opened;
    struct arena arena;
    int result;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (ctl->json && ipm_open_for_reader(&source, &arena, &opened) == X4_OK)
        ua_put_military(entry, &opened, clock_wall_ms(), &arena);
    arena_free(&arena);
    json_object_set_new(entry, "content-security-label", ua_marking(ipm_content_marking(&source)));
    if (type) /* Some other types, such as P772, are built like an interpersonal message. */
        buf_printf(out, "%-*s%s\n", ENTRY_LABEL_WIDTH, "Content:", type);
    result = ipm_show(content, what, clock_wall_ms(), out);
    if (result == X4_OK)
        return;
    buf_reset(out);
    if (type)
        buf_printf(out, "(%s, %zu bytes; use x400ctl mailbox export to save it)\n", type,
                   content.len);
    else
        buf_printf(out, "(the content, %zu bytes, is not a valid interpersonal message: %s)\n",
                   content.len, x4_strerror(result));
}

static bool has_content(const json_t *entry)
{
    return (x4_json_text_is(entry, "kind", "message") || entry_is_report(entry)) &&
           x4_json_int(entry, "content-length") > 0 &&
           x4_json_int(entry, "content-length") <= SHOWN_MAX;
}

/* Returns true if the entry has been marked. An inquiry marks nothing, which is a failure only if
 * the user has asked for the mark. */
static bool send_mark(struct request *mark, bool is_ordered)
{
    mark->harmless_error = is_ordered ? NULL : API_ERROR_INQUIRY;
    return request_send(mark) && !x4_json_text(mark->json, "error");
}

/* A person who reads is often not the owner of the mailbox, and a receipt cannot be called back, so
 * a person only looks. Scripts rely on the mark. A pipe to a pager cannot be told from a script
 * that was started at a terminal, so it marks too, and whoever sits there is told. */
static void mark_if_wanted(struct request *mark, const json_t *entry)
{
    const struct ctl *ctl = mark->ctl;
    const json_t *receipt = json_object_get(entry, "receipt");
    const bool is_ordered = args_option(&ctl->args, "mark") != NULL;
    const bool tells = !ctl->json && !x4_json_flag(entry, "read");
    const bool sends = x4_json_flag(receipt, "automatic") && !x4_json_int(receipt, "sent-ms");

    if (!is_ordered && !ctl->json && output_is_for_people()) {
        if (tells)
            printf("\n(Still unread. Use --mark to mark it as read%s.)\n",
                   sends ? " and send the receipt" : "");
    } else if (send_mark(mark, is_ordered) && tells && !is_ordered && isatty(STDERR_FILENO)) {
        fflush(stdout);
        complain(
            0, "marked as read%s; to leave mail unread when output is piped, add --brief or --peek",
            sends ? ", which sends a receipt on the owner's behalf" : "");
    }
}

static int read_entry(struct ctl *ctl)
{
    struct request entry = mailbox_request(ctl, "GET", ctl->args.word[0], ctl->args.word[1]);
    struct request content = same_entry_request(&entry, "GET", "/content");
    struct request mark = same_entry_request(&entry, "POST", "/read");
    struct buf text;

    buf_init(&text, 4 * (size_t)SHOWN_MAX);
    if (request_send(&entry) && has_content(entry.json) && request_send(&content)) {
        describe(entry.json, buf_view(&content.content), ctl, &text);
        json_object_set_new(entry.json, "text", json_string(buf_cstr(&text)));
        if (ctl->json && ua_inbox_add_content(
                             entry.json, ua_reading(buf_view(&content.content), clock_wall_ms())))
            content.status = complain(EXIT_TEMPORARY, "out of memory");
    }
    buf_free(&text);
    mark.status = entry.status != EXIT_DONE ? entry.status : content.status;
    if (mark.status == EXIT_DONE && ctl->json)
        print_json(entry.json);
    else if (mark.status == EXIT_DONE)
        show_entry(entry.json, buf_view(&content.content), args_option(&ctl->args, "envelope"));
    if (mark.status == EXIT_DONE && !args_option(&ctl->args, "peek"))
        mark_if_wanted(&mark, entry.json);
    request_end(&content);
    request_end(&entry);
    return request_end(&mark);
}

int cmd_mailbox_read(struct ctl *ctl)
{
    if (args_option(&ctl->args, "mark") && args_option(&ctl->args, "peek"))
        return complain(EXIT_USAGE, "--mark cannot be used with --peek");
    return read_entry(ctl);
}
