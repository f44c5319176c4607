/* SPDX-License-Identifier: Apache-2.0 */
/* Converts a read receipt from the Internet, a message disposition notification (MDN), into an
 * X.400 interpersonal notification (RFC 8098 8.2). It also finds the Message-ID that a receipt or
 * bounce answers. */
#include "base/limits.h"
#include "base/words.h"
#include "internet/mixer/addresses.h"
#include "internet/mixer/date.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/notice/notice.h"
#include "internet/mixer/notice/sent.h"
#include "internet/mixer/to_x400/message.h"
#include "ipm/write/write.h"
#include "mts/submit.h"

#include <strings.h>

/* The types of disposition that X.420 can express. The first two are receipts. */
#define DISPOSITIONS "displayed|processed|deleted|dispatched"
enum disposition { UNKNOWN = -1, DISPLAYED, PROCESSED, DELETED, DISPATCHED };

/* Returns the value of a field of the form "type; value", or "". */
static const char *second_half(const struct mime_entity *fields, const char *name)
{
    const char *value = mime_find_raw(fields, name);
    const char *semicolon = value ? strchr(value, ';') : NULL;

    return semicolon ? semicolon + strspn(semicolon, "; \t") : "";
}

/* Returns false if X.420 cannot express the disposition. That includes any with a modifier (after a
 * "/"), which tells of an error. */
static bool read_disposition(const struct mime_entity *fields, struct ipm_notification *out)
{
    const char *rest = second_half(fields, "Disposition");
    const enum disposition type = words_find(DISPOSITIONS, slice_make(rest, strcspn(rest, " \t(")));

    if (type == UNKNOWN || strchr(rest, '/'))
        return false;
    out->kind = type <= PROCESSED ? IPM_NOTIFY_RECEIPT : IPM_NOTIFY_NON_RECEIPT;
    out->non_receipt_reason = type == DISPATCHED; /* 0 is discarded, 1 is auto-forwarded */
    out->automatic = strcasestr(mime_find_raw(fields, "Disposition"), "-automatically");
    return true;
}

/* In-Reply-To is the last resort, because Exchange names the original message only there. */
struct slice mixer_answered_id(const struct mixer_notice *notice)
{
    struct slice id =
        notice->group_count ? mime_find_id(notice->groups, "Original-Message-ID") : SLICE_NONE;

    if (!id.len)
        id = mime_find_id(notice->original, "Message-ID");
    return id.len ? id : mime_find_id(notice->mail->message, "In-Reply-To");
}

/* An X.400 notification begins with a new trace, so a loop of them would go unnoticed. An MDN that
 * has already been in X.400 and was forwarded on its way therefore goes on as an ordinary message,
 * whose conversions are counted. */
static bool may_be_looping(const struct mixer *m, const struct mixer_notice *notice)
{
    const struct mime_entity *message = notice->mail->message;

    for (const struct mime_header_field *f = NULL;
         (f = mime_find_next(message, "X400-Received", f));) {
        if (strcasestr(f->raw, "Redirected") || strcasestr(f->raw, "Expanded"))
            return true;
    }
    return strcasecmp(second_half(notice->groups, "MDN-Gateway"), m->settings->domain) == 0;
}

/* A receipt is attributed to its intended recipient. If the MDN is unauthenticated, its
 * Original-Recipient is therefore trusted only if this gateway sent the original message to that
 * address. */
static int check_intended(const struct mixer *m, const struct mixer_notice *notice,
                          bool *is_trusted)
{
    const char *sender = notice->mail->envelope->recipients->address;
    struct mixer_sent_recipient sent = {.place_count = 0};
    struct slice envid;
    int error = mixer_find_envid(m, mixer_answered_id(notice), sender, &envid);

    if (!error)
        error = mixer_find_recipient(m, envid, sender,
                                     mime_find_raw(notice->groups, "Original-Recipient"), &sent);
    *is_trusted = m->is_sender_trusted || sent.place_count > 0;
    return error;
}

/* Sets the intended recipient from Original-Recipient, if that is not the sender of the MDN.
 * Returns X4_EDENIED for an O/R address that is not trusted. */
static int read_intended(const struct mixer *m, const struct mixer_notice *notice, const char *from,
                         struct ipm_notification *ipn)
{
    const struct mime_entity *fields = notice->groups;
    const struct mime_mailbox mailbox = {.address = second_half(fields, "Original-Recipient")};
    struct ipm_person *person = arena_alloc(m->arena, sizeof(*person));
    struct address_result mapped;
    struct or_address address;
    bool is_trusted;
    int error;

    if (!person)
        return X4_ENOMEM;
    if (!*mailbox.address)
        return X4_OK;
    error = check_intended(m, notice, &is_trusted);
    if (error)
        return error;
    if (!mime_name_in(mime_find_raw(fields, "Original-Recipient"), "x400*")) {
        error = mixer_person_to_x400(m, &mailbox, !is_trusted, person);
        if (!slice_eq_nocase(person->or_name, ipn->originator->or_name))
            ipn->intended = person;
        return error;
    }
    error = or_address_check(slice_str(mailbox.address), m->arena, &address, NULL);
    if (error)
        return error == X4_ENOMEM ? error : X4_OK;
    person->address = mailbox.address;
    error = mixer_sender_to_x400(m, from, ADDRESS_HEADING, &mapped);
    if (!error && !or_address_equal(&address, &mapped.x400.address))
        ipn->intended = person;
    return ipn->intended && !is_trusted ? X4_EDENIED : error;
}

static int submit(const struct mixer *m, const struct mixer_notice *notice,
                  const struct or_name *originator, struct slice content,
                  const struct mixer_apdu_sink *sink)
{
    static const size_t only_recipient = 0;
    const struct mts_submit_recipient recipient = {&notice->recipient, MTS_NO_REPORT};
    const struct ipm_source source = ipm_source_of(&content);
    struct mts_submission s = {
        .kind = MTS_MESSAGE,
        .own = &m->settings->own,
        .now_ms = mixer_mail_time(m, notice->mail->message).ms,
        .originator = originator,
        .recipients = &recipient,
        .recipient_count = 1,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22},
        .deferred_ms = MTS_NO_TIME,
        .latest_ms = MTS_NO_TIME,
    };
    struct buf stored;
    int error =
        mixer_derive_mts_id(m, slice_make(notice->mail->digest, MIXER_DIGEST), 0, &s.identifier);

    buf_init(&stored, LIMIT_ENVELOPE);
    if (!error)
        error = mts_submit(&s, &stored);
    if (!error)
        error = sink->take(sink->ctx, &(struct mixer_apdu){buf_view(&stored), &source,
                                                           &only_recipient, 1, NOTICE_LEFT_OUT});
    buf_free(&stored);
    return error;
}

int mixer_mdn_to_x400(const struct mixer *m, const struct mixer_notice *notice,
                      const struct mixer_apdu_sink *sink, struct smtp_reply *verdict)
{
    const struct mime_mailbox *from = mime_find_mailbox(notice->mail->message, "From");
    const struct mixer_time_text time = mixer_utctime(mixer_mail_time(m, notice->mail->message));
    const struct slice id = mixer_answered_id(notice);
    struct ipm_person originator;
    struct ipm_notification ipn = {
        .originator = &originator, .receipt_time = time.text, .discard_reason = -1};
    struct address_result sender;
    struct buf content;
    int error;

    if (!from || id.len == 0 || !read_disposition(notice->groups, &ipn) ||
        may_be_looping(m, notice))
        return X4_OK;
    error = mixer_sender_to_x400(m, from->address, ADDRESS_ORIGINATOR, &sender);
    if (error || sender.refusal)
        return error;
    error = mixer_id_to_x400(m, id, &ipn.subject_ipm);
    if (!error)
        error = mixer_person_to_x400(m, from, true, &originator);
    if (!error)
        error = read_intended(m, notice, from->address, &ipn);
    if (error)
        return error == X4_EDENIED ? X4_OK : error;
    buf_init(&content, LIMIT_ENVELOPE);
    error = ipm_compose_notification(&ipn, &content);
    if (!error) {
        *verdict = smtp_reply_make(250, "2.0.0",
                                   "converted to a notification; left out: " NOTICE_LEFT_OUT);
        error = submit(m, notice, &sender.x400, buf_view(&content), sink);
    } else if (error != X4_ENOMEM) {
        error = X4_OK;
    }
    buf_free(&content);
    return error;
}
