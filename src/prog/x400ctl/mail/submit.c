/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl send" and "probe": submits over the API what cli/mail has made of the options. */
#include "prog/x400ctl/mail/mail.h"

#include "cli/mail/mail.h"
#include "mts/identifier_text.h"
#include "ua/submission.h"

#include <string.h>

/* A script gets the identifier alone on standard output; those of blind copies are told
 * beside it. */
void show_submitted(const json_t *json)
{
    const char *mts_id = x4_json_text_or(json, "mts-id", "?");

    if (output_is_for_people())
        print_line(stdout, "Submitted. To see the delivery status, run: x400ctl track %.*s",
                   SLICE_ARG(mts_identifier_local_text(slice_str(mts_id))));
    else
        print_line(stdout, "%s", mts_id);
    show_sent_besides(json);
}

/* The envelope as the first line, then the content. */
static int post_message(struct ctl *ctl, json_t *envelope, const struct ipm_source *content,
                        json_t **answer)
{
    struct request r = request_begin(ctl, "POST", "/v1/messages");

    if ((ctl->label && json_object_set(envelope, "security-label-field", ctl->label)) ||
        ua_envelope_line(envelope, (int64_t)content->len, &r.json_body))
        r.status = complain(EXIT_TEMPORARY, "out of memory");
    r.upload = (struct upload){UA_SUBMISSION_TYPE, buf_view(&r.json_body), *content};
    request_submit(&r);
    *answer = json_incref(r.json);
    return request_end(&r);
}

/* "MAILBOX:ENTRY" */
static bool split_entry(const char *value, char *mailbox, size_t size, const char **entry)
{
    const char *colon = strrchr(value, ':');

    if (!colon || colon == value || (size_t)(colon - value) >= size) {
        complain(0, "--forward-entry: invalid value '%s': expected MAILBOX:ENTRY, such as ann:last",
                 value);
        return false;
    }
    snprintf(mailbox, size, "%.*s", (int)(colon - value), value);
    *entry = colon + 1;
    return true;
}

/* A message that forwards another gets the label of its envelope, which has room for only one. */
static void inherit_label(struct request *r)
{
    json_t *label = json_object_get(r->json, "security-label-field");

    if (!r->ctl->label)
        r->ctl->label = json_incref(label);
    else if (label && !json_equal(label, r->ctl->label))
        r->status = complain(EXIT_REFUSED, "--forward-entry: the messages have different security "
                                           "labels; forward them separately");
}

/* The stored content, and when it was delivered. */
static void fetch_entry(struct request *r, struct buf *content, char delivered[MTS_UTCTIME_LEN + 1])
{
    if (request_send(r) && !x4_json_text_is(r->json, "kind", "message"))
        r->status = complain(EXIT_REFUSED, "--forward-entry: the entry is a %s, not a message",
                             x4_json_text_or(r->json, "kind", "unknown object"));
    inherit_label(r);
    mts_utctime_print(x4_json_int(r->json, "delivered-ms"), delivered);
    buf_text(&r->target, "/content");
    request_send(r);
    buf_init(content, r->content.len + 1);
    buf_slice(content, buf_view(&r->content));
}

static int get_entry(struct ctl *ctl, const char *name, struct buf *content,
                     char delivered[MTS_UTCTIME_LEN + 1])
{
    char mailbox[PATH_MAX_LEN];
    const char *entry;
    struct request r;

    if (!split_entry(name, mailbox, sizeof(mailbox), &entry))
        return EXIT_USAGE;
    r = mailbox_request(ctl, "GET", mailbox, entry);
    fetch_entry(&r, content, delivered);
    return request_end(&r);
}

int cmd_send(struct ctl *ctl)
{
    const struct submitter submitter = {.ctl = ctl,
                                        .args = &ctl->args,
                                        .quoted_subject = ctl->quoted_subject,
                                        .answered = ctl->answered,
                                        .submit = post_message,
                                        .get_entry = get_entry};
    json_t *sent;
    const int status = send_message(&submitter, &sent);

    if (sent)
        print_result(ctl, sent, show_submitted);
    json_decref(sent);
    x4_json_replace(&ctl->label, NULL);
    return status;
}

int cmd_probe(struct ctl *ctl)
{
    json_t *envelope = probe_envelope(&ctl->args);
    struct request r;

    if (!envelope)
        return EXIT_USAGE;
    r = request_begin(ctl, "POST", "/v1/probes");
    request_set_json(&r, envelope);
    return request_show(&r, show_submitted);
}
