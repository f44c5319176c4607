/* SPDX-License-Identifier: Apache-2.0 */
/* Converts what the AFTN says about a message that came from the AMHS. An acknowledgement becomes a
 * receipt notification (D4.4.3), and "unknown addressee" a non-delivery report (D4.4.4). Whatever
 * cannot be said in these forms goes on as a text. */
#include "aviation/mtcu/conversion.h"

#include "base/limits.h"
#include "ipm/write/write.h"
#include "mts/amend.h"

#include <stdio.h>

/* A recipient, and the copy of the subject in which it came. */
struct match {
    const struct subject *copy;
    const struct subject_recipient *recipient;
};

static void pass_as_text(struct conversion *c, const char *why)
{
    const char *silent = c->out->missed_key ? c->mtcu->silent_sibling : NULL;

    mtcu_send_ipm(c, c->message->text);
    if (mtcu_is_for_operator_alone(c))
        return;
    if (silent)
        why =
            mtcu_text(c, "%s The gateway %s may have sent it, but is not responding.", why, silent);
    mtcu_add_case(c, silent ? MTCU_SIBLING_SILENT : MTCU_UNMATCHED_SERVICE, NULL,
                  "The %s %s refers to %s. %s%s",
                  c->out->is_acknowledgement ? "acknowledgement" : "service message",
                  c->out->origin,
                  *c->out->subject_origin ? c->out->subject_origin : "a transmission", why,
                  c->out->apdu_count ? " The reply was relayed as plain text." : "");
}

static struct match find_recipient(struct subjects copies, struct slice letters)
{
    for (size_t i = 0; i < copies.count; i++) {
        const struct subject_recipient *all = copies.items[i].recipients.items;

        for (size_t n = 0; n < copies.items[i].recipients.count; n++)
            if (slice_eq(all[n].letters, letters))
                return (struct match){&copies.items[i], &all[n]};
    }
    return (struct match){NULL, NULL};
}

/* Finds the message that a service message refers to. It may have several copies with different
 * recipients; `addressees` lists the recipients in question. A filing time has a resolution of one
 * minute, so different messages can have the same origin. Unless exactly one message matches,
 * relays the service message as plain text and returns false. */
static bool find_copies(struct conversion *c, enum direction went, struct slice addressees,
                        struct subjects *copies)
{
    const struct slice origin = slice_str(c->out->subject_origin);
    bool is_unique;

    *copies = mtcu_recall(c, went, origin);
    while (!c->out->missed_key) {
        const struct slice word = aftn_take_word(&addressees);

        if (!word.len)
            break;
        if (!find_recipient(*copies, word).recipient)
            mtcu_miss_subject(c, went, origin);
    }
    /* The subject may not have been stored as a distress message. */
    if (went == DISTRESS_TO_AFTN && copies->count == 0)
        *copies = mtcu_recall(c, TO_AFTN, origin);
    is_unique = copies->count > 0 && copies->count < MTCU_RECALL_MAX;
    for (size_t i = 1; is_unique && i < copies->count; i++)
        is_unique = slice_eq(copies->items[i].this_ipm, copies->items[0].this_ipm) &&
                    mts_identifier_equal(mts_apdu_identifier(&copies->items[i].apdu),
                                         mts_apdu_identifier(&copies->items[0].apdu));
    if (is_unique)
        mtcu_note_subject(c, copies->items);
    else
        pass_as_text(c, copies->count ? "Several messages have that origin."
                                      : "This gateway has no record of that message.");
    return is_unique;
}

/* ---- acknowledgements ------------------------------------------------------------------------ */

/* A station may acknowledge under its own address. We then know for whom it speaks only if the
 * message had a single recipient. */
static struct subject_recipient acknowledged_for(struct subjects copies, struct slice letters)
{
    const struct match named = find_recipient(copies, letters);
    struct subject_recipient anyone = {.wants_receipt = false};
    size_t count = 0;

    if (named.recipient)
        return *named.recipient;
    for (size_t i = 0; i < copies.count; i++) {
        const struct subject_recipient *all = copies.items[i].recipients.items;

        for (size_t n = 0; n < copies.items[i].recipients.count; n++) {
            anyone.wants_receipt |= all[n].wants_receipt;
            anyone.preferred = count++ ? SLICE_NONE : all[n].preferred;
        }
    }
    return anyone;
}

static bool is_another_name(struct conversion *c, struct slice tlv, const struct or_name *name)
{
    struct or_name other;

    return tlv.len &&
           mtcu_ok(c, ber_decode(&ber_type_or_name, tlv, c->arena, &other, NULL, NULL)) &&
           !or_address_equal(&other.address, &name->address);
}

static const struct mts_eits *changed_types(const struct mts_envelope *e)
{
    const struct mts_eits *now = mts_converted_eits(&e->trace);

    return now && e->original_eits && slice_eq(now->raw, e->original_eits->raw) ? NULL : now;
}

static void send_receipt(struct conversion *c, const struct subject *s, const struct or_name *from,
                         struct slice preferred)
{
    const struct mts_envelope *envelope = &s->apdu.message.envelope;
    const struct mts_submit_recipient to = {.name = &envelope->originator, .report = MTS_NO_REPORT};
    const struct mts_submission submission = {.originator = from,
                                              .recipients = &to,
                                              .recipient_count = 1,
                                              .priority = MTS_URGENT,
                                              .indicators =
                                                  0x80 >> MTS_IMPLICIT_CONVERSION_PROHIBITED};
    const struct ipm_person intended = {.or_name = preferred};
    struct ipm_person originator = {.or_name = SLICE_NONE};
    char time[MTS_UTCTIME_LEN + 1], minute[MTS_UTCTIME_LEN + 1];
    const struct ipm_notification receipt = {
        .kind = IPM_NOTIFY_RECEIPT,
        .subject_ipm = {.tlv = s->this_ipm},
        .originator = &originator,
        .intended = is_another_name(c, preferred, from) ? &intended : NULL,
        .receipt_time = minute,
        .converted = changed_types(envelope),
    };
    struct slice octets;
    struct buf content;

    mts_utctime_print(ats_filing_moment(c->message->filing_time, c->now_ms), time);
    snprintf(minute, sizeof(minute), "%.10sZ", time);
    if (!mtcu_ok(c, mts_encode(&ber_type_or_name, from, c->arena, &originator.or_name)))
        return;
    buf_init(&content, LIMIT_ENVELOPE);
    buf_fail(&content, ipm_compose_notification(&receipt, &content));
    octets = mtcu_keep(c, &content);
    mtcu_submit(c, submission, ipm_source_of(&octets), (struct ber_list){NULL, 0});
    c->out->action = "converted to a receipt";
}

void mtcu_convert_acknowledgement(struct conversion *c)
{
    const struct aftn_message *m = c->message;
    const struct or_name *from = mtcu_name_of(c, m->originator);
    struct subject_recipient recipient;
    struct subjects copies;

    /* D4.4.3.1.1 counts only the distress messages with that origin. */
    if (!find_copies(c, DISTRESS_TO_AFTN, m->originator, &copies))
        return;
    recipient = acknowledged_for(copies, m->originator);
    if (recipient.letters.len)
        c->out->acknowledged_for = mtcu_text(c, "%.*s", SLICE_ARG(recipient.letters));
    if (!from)
        mtcu_send_ipm(c, m->text); /* which stores it for its unknown originator */
    else if (!recipient.wants_receipt)
        pass_as_text(c, "That message was not a distress message, or did not request a receipt.");
    else if (m->addressee_count != 1 || !slice_eq(m->addressees[0], copies.items->originator))
        pass_as_text(c, "A receipt would not reach all of its addressees.");
    else
        send_receipt(c, copies.items, from, recipient.preferred);
}

/* ---- unknown addressees ---------------------------------------------------------------------- */

/* No non-delivery report may follow a delivery report. */
static bool can_be_reported(struct match m)
{
    const struct mts_recipient *r =
        m.recipient ? mtcu_recipient(&m.copy->apdu.message.envelope, (size_t)m.recipient->index)
                    : NULL;

    return r && !mts_report_rule(&r->indicators)->on_success;
}

static bool has_word(struct slice words, struct slice wanted)
{
    struct slice word;

    do
        word = aftn_take_word(&words);
    while (word.len && !slice_eq(word, wanted));
    return word.len > 0;
}

/* Each part of a split message gets its own answer, but a recipient is reported once. */
static void report_unknown(struct conversion *c, struct subject *copy)
{
    struct mts_outcome *outcomes = mtcu_alloc(c, copy->recipients.count, sizeof(*outcomes));
    size_t count = 0;

    for (size_t i = 0; outcomes && i < copy->recipients.count; i++) {
        struct subject_recipient *r = BER_ITEM(copy->recipients, struct subject_recipient, i);

        if (!has_word(c->service.addresses, r->letters) ||
            !can_be_reported((struct match){copy, r}) || !mtcu_claim_report(c, r))
            continue;
        outcomes[count++] = (struct mts_outcome){.recipient = (size_t)r->index,
                                                 .reason = MTS_UNABLE_TO_TRANSFER,
                                                 .diagnostic = MTS_UNRECOGNISED_OR_NAME};
    }
    if (!count)
        return;
    mtcu_ok(c, mtcu_report(c, &copy->apdu, outcomes, count));
    mtcu_remember(c, TO_AFTN, copy);
    c->out->action = "converted to a non-delivery report";
}

void mtcu_convert_unknown(struct conversion *c)
{
    struct slice words = c->service.addresses, word;
    struct aftn_service rest = c->service;
    struct subjects copies;
    struct buf others, text;
    bool any_reportable = false;

    if (!find_copies(c, TO_AFTN, words, &copies))
        return;
    c->out->action = "dropped: already reported";
    for (size_t i = 0; i < copies.count; i++)
        report_unknown(c, &copies.items[i]);
    buf_init(&others, LIMIT_ENVELOPE);
    while ((word = aftn_take_word(&words)).len) {
        if (can_be_reported(find_recipient(copies, word)))
            any_reportable = true;
        else
            buf_printf(&others, "%.*s ", SLICE_ARG(word));
    }
    rest.addresses = mtcu_keep(c, &others);
    if (!any_reportable) {
        mtcu_send_ipm(c, c->message->text);
    } else if (rest.addresses.len) {
        /* The journal must name the report too (D4.3.1), but the text takes its place there. */
        const char *report = c->out->mts_id;

        buf_init(&text, LIMIT_ENVELOPE);
        aftn_service_write(&rest, &text);
        mtcu_send_ipm(c, mtcu_keep(c, &text));
        if (*report)
            c->out->action = mtcu_text(c, "converted to the non-delivery report %s; the rest %s",
                                       report, c->out->action);
    }
}
