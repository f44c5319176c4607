/* SPDX-License-Identifier: Apache-2.0 */
/* Converts an X.400 receipt or non-receipt notification into a read receipt for the Internet, a
 * message disposition notification (RFC 8098 8.1), with the words of RFC 2156 5.3.5. It sends that,
 * or drops a notification that cannot be passed on. Notifications that were forwarded as body parts
 * are converted here too. */
#include "ber/walk.h"
#include "internet/mime/write.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/notice/forwarded.h"
#include "internet/mixer/notice/notice.h"
#include "internet/mixer/notice/sent.h"
#include "internet/mixer/notice/writer.h"
#include "internet/mixer/to_internet/message.h"
#include "ipm/open/open.h"
#include "ipm/show/extract.h"

/* 2.6.1.19.0 and 2.6.1.19.1 */
#define ABSENCE_ADVICE           "\x56\x01\x13\x00"
#define CHANGE_OF_ADDRESS_ADVICE "\x56\x01\x13\x01"

enum { AUTO_FORWARDED = 1 };

struct mdn {
    const struct ipm_ipn *ipn;
    const struct ipm_source *returned;
    const struct mts_envelope *envelope; /* NULL: it is forwarded */
    const char *original_id;
    const char *subject; /* of the original; NULL: not known */
};

static bool may_be_from(struct notice_writer *w, const struct mdn *mdn, const struct or_name *name)
{
    bool may = notice_address(w, name, ADDRESS_ORIGINATOR) != NULL;
    bool is_foreign = false;

    if (may && mdn->envelope)
        notice_note_error(w, mixer_check_author(w->m, mdn->envelope, name, &may));
    if (may && mdn->envelope)
        notice_note_error(w, mixer_check_foreign(w->m, mdn->envelope, name, &is_foreign));
    return may && !is_foreign;
}

/* Like put_from(), for a receipt from the Internet that a mailbox or list passes on. */
static const char *put_forwarder(struct notice_writer *w, const struct mts_envelope *envelope,
                                 struct ipm_or_descriptor author)
{
    struct or_name originator = envelope->originator;
    const char *address;

    if (!author.formal_name)
        author.formal_name = &originator;
    notice_note_error(w, mixer_put_forwarder(w->m, envelope, &author, &w->header));
    address = notice_address(w, author.formal_name, ADDRESS_HEADING);
    return address ? address : "postmaster";
}

/* Writes From, and returns the address of the user whose receipt it is. */
static const char *put_from(struct notice_writer *w, const struct mdn *mdn)
{
    struct or_name fallback = {.address = *address_map_null_sender(w->m->settings->map)};
    struct ipm_or_descriptor from = {.formal_name = NULL};
    const char *address = NULL;

    if (mdn->ipn->originator)
        from = *mdn->ipn->originator;
    if (!may_be_from(w, mdn, from.formal_name)) {
        if (mdn->envelope && may_be_from(w, mdn, &mdn->envelope->originator))
            fallback = mdn->envelope->originator;
        else if (mdn->envelope && !w->m->is_export)
            return put_forwarder(w, mdn->envelope, from);
        from.formal_name = &fallback;
    }
    notice_note_error(w, mixer_add_descriptor(w->m, &from, &w->value, &address));
    mime_put_built(&w->header, "From", &w->value);
    return address ? address : "postmaster";
}

static void put_receipt(struct notice_writer *w, const struct ipm_receipt *receipt,
                        bool subject_is_told)
{
    const char *mode = receipt->acknowledgment_mode ? "automatically" : "manually";
    struct mixer_time t;

    buf_text(&w->words, "was received");
    if (mixer_utctime_read(receipt->receipt_time, w->m->now_ms, &t))
        buf_printf(&w->words, " at %s", mixer_date(t).text);
    buf_printf(&w->words, "\n\nThis notification was generated %s.\n", mode);
    if (!subject_is_told || !slice_has_prefix(receipt->suppl_receipt_info, "Subject: "))
        notice_quote(w, "The following extra information was given:\n ",
                     receipt->suppl_receipt_info);
    buf_printf(&w->fields, "Disposition: manual-action/MDN-sent-%s; displayed\r\n", mode);
}

static void put_non_receipt(struct notice_writer *w, const struct ipm_non_receipt *non_receipt)
{
    static const char *const reasons[] = {"it had expired", "another message has replaced it",
                                          "the recipient's subscription has ended",
                                          "it was deleted"};
    const struct ber_optint why = non_receipt->discard_reason;

    if (non_receipt->reason == AUTO_FORWARDED)
        buf_text(&w->words, "was automatically forwarded.\n");
    else if (why.present && (uint64_t)why.value < sizeof(reasons) / sizeof(reasons[0]))
        buf_printf(&w->words, "was discarded unread: %s.\n", reasons[why.value]);
    else
        buf_text(&w->words, "was discarded unread.\n");
    notice_quote(w, "The following comment was made: ", non_receipt->auto_forward_comment);
    notice_field(w, "Disposition", "automatic-action/MDN-sent-automatically; ",
                 non_receipt->reason == AUTO_FORWARDED ? "dispatched" : "deleted");
}

/* Writes one member of an AbsenceAdvice or a ChangeOfAddressAdvice. A value that cannot be decoded
 * is shown as BER. */
static void put_advice(struct notice_writer *w, bool is_absence, const struct ber_tlv *member)
{
    struct mixer_time t;
    struct ipm_opened_part part;
    struct slice text;
    struct ber_tlv formal;
    struct or_name name;
    const char *address = NULL;
    int error = X4_OK;

    if (mixer_utctime_read(member->value, w->m->now_ms, &t)) {
        buf_printf(&w->words, "%s %s\n", is_absence ? "until" : "from", mixer_date(t).text);
    } else if (is_absence) {
        error = ipm_open_body_part(member->raw, w->m->arena, &part);
        if (!error && part.about.kind == IPM_PART_TEXT &&
            (error = ipm_readable_text(&part, SIZE_MAX, w->m->arena, &text)) == X4_OK)
            utf8_put_safe(text, 0, &w->words);
        else
            ber_dump(NULL, member->raw, 1, NULL, &w->words);
        buf_u8(&w->words, '\n');
    } else if (ber_find(member->value, ber_type_or_name.tag, &formal) == X4_OK) {
        error = ber_decode(&ber_type_or_name, formal.raw, w->m->arena, &name, NULL, NULL);
        address = error ? NULL : notice_address(w, &name, ADDRESS_HEADING);
    } else {
        ber_dump(NULL, member->raw, 1, NULL, &w->words);
    }
    if (address)
        buf_printf(&w->words, " %s\n", address);
    if (error == X4_ENOMEM)
        notice_note_error(w, error);
}

/* Other kinds of notification have no disposition in an MDN, so they become a mail with a text
 * only. */
static void put_others(struct notice_writer *w, const struct ber_list *others)
{
    w->type = NULL;
    buf_text(&w->words, "was answered automatically.\n\n");
    BER_FOR(const struct ipm_extension, e, *others) {
        const bool is_absence = slice_eq(e->type, SLICE_LIT(ABSENCE_ADVICE));
        struct ber_tlv advice, member;

        if ((!is_absence && !slice_eq(e->type, SLICE_LIT(CHANGE_OF_ADDRESS_ADVICE))) ||
            ber_single(e->value, &advice)) {
            buf_text(&w->words, "The notification is of a kind that the gateway does not know:\n");
            ber_dump(NULL, e->raw, 1, NULL, &w->words);
            continue;
        }
        buf_printf(&w->words, "The recipient %s:\n", is_absence ? "is away" : "has a new address");
        while (ber_next(&advice.value, &member) == X4_OK)
            put_advice(w, is_absence, &member);
    }
}

static void compose(struct notice_writer *w, const struct mdn *mdn)
{
    const struct ipm_ipn_choice *choice = &mdn->ipn->choice;
    const struct ipm_or_descriptor *preferred = mdn->ipn->intended_recipient;
    const char *intended =
        preferred ? notice_address(w, preferred->formal_name, ADDRESS_HEADING) : NULL;
    const char *from = put_from(w, mdn);

    if (!intended)
        intended = from;
    buf_printf(&w->header, "Subject: X.400 Inter-Personal Notification%s\r\n",
               choice->which == IPM_NOTIFY_NON_RECEIPT ? " (failure)" : "");
    mime_put_field(&w->header, "References", slice_str(mdn->original_id));
    mime_put_field(&w->header, "In-Reply-To", slice_str(mdn->original_id));

    buf_printf(&w->words, "Your message to: %s\n", intended);
    if (mdn->subject && *mdn->subject)
        buf_printf(&w->words, "with the subject: %s\n", mdn->subject);

    notice_field(w, "Reporting-UA", "", "x400gw");
    notice_field(w, "MDN-Gateway", "dns; ", w->m->settings->domain);
    notice_field(w, "Original-Recipient", "rfc822;", intended);
    notice_field(w, "Final-Recipient", "rfc822;", from);
    notice_field(w, "Original-Message-ID", "", mdn->original_id);
    switch (choice->which) {
    case IPM_NOTIFY_RECEIPT: put_receipt(w, &choice->receipt, mdn->subject && *mdn->subject); break;
    case IPM_NOTIFY_NON_RECEIPT: put_non_receipt(w, &choice->non_receipt); break;
    default: put_others(w, &choice->other); break;
    }
    if (mdn->ipn->conversion_eits)
        buf_text(&w->words, "The message was converted on its way.\n");
    notice_return_content(w, mdn->returned);
}

int mixer_forwarded_ipn(const struct mixer *m, const struct ipm_ipn *ipn, struct buf *out)
{
    struct mdn mdn = {.ipn = ipn};
    const int error = mixer_id_to_internet(m, &ipn->subject_ipm, &mdn.original_id);
    struct notice_writer w;

    if (error)
        return error;
    notice_init(&w, m, "disposition-notification");
    compose(&w, &mdn);
    return notice_forward(&w, out);
}

static bool is_refused_address(const struct mixer_outcome *checked)
{
    return checked->fate == MIXER_FAILED && (checked->diagnostic == MTS_UNRECOGNISED_OR_NAME ||
                                             checked->diagnostic == MTS_NO_BILATERAL_AGREEMENT);
}

/* Sends the MDN to one recipient, or drops it. On entry, outcome has the result of
 * mixer_check_envelope(). */
static int notify(const struct mixer *m, struct mdn *mdn, struct notice_addressee to,
                  const struct mixer_mail_sink *sink, struct mixer_outcome *outcome)
{
    const struct mts_envelope *e = &to.apdu->message.envelope;
    const struct or_name *name = &BER_ITEM(e->recipients, struct mts_recipient, to.index)->name;
    const struct mixer_outcome checked = *outcome;
    struct mixer_sent_request request;
    struct notice_writer w;

    notice_init(&w, m, "disposition-notification");
    notice_note_error(&w, mixer_find_request(m, mdn->original_id, name, &request));
    mdn->subject = request.subject;
    if (checked.fate != MIXER_PASSED)
        to.address = NULL;
    /* A user who may not write to the Internet may still give a receipt that was asked for. */
    if (mdn->subject && checked.diagnostic == MTS_NO_BILATERAL_AGREEMENT)
        to.address = notice_address(&w, name, ADDRESS_RECIPIENT);
    /* An alias or a mapping may have changed since the mail came. */
    if (request.reverse_path && (to.address || is_refused_address(&checked)))
        to.address = request.reverse_path;
    if (!to.address)
        return notice_drop(&w, checked.text, outcome);
    notice_trace(&w, &e->trace, &e->extensions);
    compose(&w, mdn);
    return notice_send(&w, &to, sink, outcome);
}

/* A notification is never answered with a report, so one that cannot be passed on is dropped. */
int mixer_ipn_to_internet(const struct mixer *m, const struct mixer_object *object,
                          const struct mixer_mail_sink *sink, struct mixer_outcome *outcomes)
{
    const struct mts_envelope *e = &object->apdu->message.envelope;
    const char **addresses = arena_array(m->arena, e->recipients.count, sizeof(*addresses));
    struct ipm_opened content;
    struct mdn mdn = {.returned = &content.returned, .envelope = e};
    int error = addresses ? ipm_open_interpersonal(object->content, m->arena, &content) : X4_ENOMEM;

    if (error == X4_ENOMEM || error == X4_EIO)
        return error;
    if (error || !content.ipn) /* it is reported as any malformed content is */
        return mixer_message_to_internet(m, object, sink, outcomes);
    mdn.ipn = content.ipn;
    error = mixer_check_envelope(m, e, object->content->len, outcomes, addresses);
    if (!error)
        error = mixer_id_to_internet(m, &mdn.ipn->subject_ipm, &mdn.original_id);
    for (size_t i = 0; i < e->recipients.count && !error; i++) {
        const struct notice_addressee to = {object->apdu, i, addresses[i]};

        if (outcomes[i].fate == MIXER_NOT_OURS)
            continue;
        error = notify(m, &mdn, to, sink, &outcomes[i]);
        mdn.returned = NULL; /* once, however many recipients there are */
    }
    return error;
}
