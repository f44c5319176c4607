/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the conversion of an Internet mail to X.400. It maps the recipients, has the content built,
 * makes one P1 message for all and one for each blind copy, and gives the reply for each RCPT. Read
 * this file first. */
#include "base/limits.h"
#include "base/scan.h"
#include "internet/mixer/addresses.h"
#include "internet/mixer/date.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/notice/sent.h"
#include "internet/mixer/to_x400/inbound.h"

#include <inttypes.h>

/* Blind copies are limited because each has the whole content. Further blind recipients get the
 * common copy, which names none of them. */
enum { BLIND_COPIES_MAX = MIXER_BLIND_COPIES };

struct addressee {
    struct slice key; /* or_address_key(); absent: it has its verdict already */
    unsigned copy;    /* 0: the common one */
};

struct posting {
    struct inbound in;
    const struct mixer_apdu_sink *sink;
    struct or_name originator;
    struct ipm_message ipm;
    struct ipm_person blind[BLIND_COPIES_MAX];
    unsigned blind_count;

    size_t count; /* of RCPTs, and so of the items in each of the four arrays below */
    struct addressee *addressees;
    struct or_name *names;
    struct smtp_reply *verdicts;
    size_t *covers;
};

/* ---- recipients ------------------------------------------------------------------------------ */

static void map_recipient(struct posting *p, size_t i)
{
    struct buf text = inbound_list();
    struct address_result to = {.refusal = NULL};

    if (p->in.mail->addressee)
        to.x400 = *p->in.mail->addressee;
    else if (!inbound_ok(&p->in,
                         mixer_address_to_x400(p->in.m, p->in.mail->envelope->recipients[i].address,
                                               ADDRESS_RECIPIENT, &to)))
        return;
    if (to.refusal) {
        p->verdicts[i] = mixer_address_reply(to.refusal);
    } else if (to.rule == ADDRESS_BY_NULL_SENDER) {
        p->verdicts[i] =
            smtp_reply_make(250, "2.0.0", "discarded: mail to this address is not delivered");
    } else {
        p->names[i] = to.x400;
        inbound_ok(&p->in, or_address_key(&to.x400.address, &text));
        p->addressees[i].key = inbound_text(&p->in, &text);
    }
}

/* Returns the RCPT that is this person of the heading, however the two addresses are spelled, or
 * NULL. */
static struct addressee *addressee_of(struct posting *p, const struct ipm_person *person)
{
    struct addressee *found = NULL;
    struct buf key = inbound_list();
    struct or_name name;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (slice_present(person->or_name) &&
        inbound_ok(&p->in,
                   ber_decode(&ber_type_or_name, person->or_name, &arena, &name, NULL, NULL)))
        inbound_ok(&p->in, or_address_key(&name.address, &key));
    for (size_t i = 0; key.len && !found && i < p->count; i++) {
        if (slice_eq(p->addressees[i].key, buf_view(&key)))
            found = &p->addressees[i];
    }
    arena_free(&arena);
    buf_free(&key);
    return found;
}

/* X.400 sends a receipt only to the originator of the envelope, so a request for any other address
 * is ignored (RFC 8098 8.3). So is one in bulk mail, since a mailing list must not get a receipt
 * from each reader, and one in a DSN or MDN, which is never answered. */
static bool asks_for_receipt(const struct inbound *in)
{
    const struct mime_mailbox *to =
        mime_find_mailbox(in->mail->message, "Disposition-Notification-To");

    return to && !inbound_is_bulk(in) && !mime_is(in->mail->message, "multipart/report") &&
           scan_is(slice_str(to->address), in->mail->envelope->reverse_path);
}

static void request_receipts(struct posting *p, struct ipm_people *people)
{
    struct ipm_person *items = inbound_keep(&p->in, people->items, people->count * sizeof(*items));

    for (size_t i = 0; items && i < people->count; i++) {
        if (addressee_of(p, &items[i]))
            items[i].requests = IPM_REQUEST_RN | IPM_REQUEST_NRN;
    }
    if (items)
        people->items = items;
}

/* RFC 5322 3.6.3 */
static void plan_blind_copies(struct posting *p)
{
    for (size_t i = 0; i < p->ipm.bcc.count && p->blind_count < BLIND_COPIES_MAX; i++) {
        struct addressee *to = addressee_of(p, &p->ipm.bcc.items[i]);

        if (to && to->copy == 0) {
            p->blind[p->blind_count++] = p->ipm.bcc.items[i];
            to->copy = p->blind_count;
        }
    }
}

/* ---- the message ----------------------------------------------------------------------------- */

static void convert(struct posting *p)
{
    struct inbound *in = &p->in;

    p->ipm = inbound_ipm(in, in->mail->message);
    if (!p->ipm.originator) {
        const struct mime_mailbox sender = {.address = in->mail->envelope->reverse_path};
        struct ipm_person person;

        inbound_ok(in, mixer_person_to_x400(in->m, &sender, true, &person));
        p->ipm.originator = inbound_keep(in, &person, sizeof(person));
    }
    if (asks_for_receipt(in)) {
        request_receipts(p, &p->ipm.to);
        request_receipts(p, &p->ipm.cc);
        request_receipts(p, &p->ipm.bcc);
    }
    plan_blind_copies(p);
}

/* Turns a limit that the mail has reached from an error into a refusal, because a retry would reach
 * it again. The reply has code 0 if no limit was reached. */
static struct smtp_reply refusal_at_limit(struct inbound *in)
{
    if (in->error != X4_ELIMIT && !(in->error == X4_ENOMEM && in->m->arena->full))
        return (struct smtp_reply){0};
    in->error = X4_OK;
    return smtp_reply_make(554, "5.6.0", "the message is too complex to be converted to X.400");
}

/* Converts the mail, and returns the refusal that holds for all its copies. Code 0 means that there
 * is none, but in->error may be set. */
static struct smtp_reply prepare(struct posting *p)
{
    struct inbound *in = &p->in;
    const bool lossless =
        inbound_prohibits(in, "Conversion") || inbound_prohibits(in, "Conversion-With-Loss");
    struct address_result from;

    if (inbound_count_conversions(in->mail->message) >= MIXER_CONVERSIONS_MAX)
        return smtp_reply_make(554, "5.4.6",
                               "mail loop: the message has been converted to X.400 %d times",
                               MIXER_CONVERSIONS_MAX);
    if (!inbound_ok(in, mixer_sender_to_x400(in->m, in->mail->envelope->reverse_path,
                                             ADDRESS_ORIGINATOR, &from)))
        return refusal_at_limit(in);
    if (from.refusal)
        return mixer_address_reply(from.refusal);
    p->originator = from.x400;
    in->strict = in->m->settings->strict || lossless;
    convert(p);
    if (lossless && in->lost)
        return smtp_reply_make(554, "5.6.2",
                               "an attachment would lose its name or type, but the message "
                               "prohibits conversion with loss");
    return refusal_at_limit(in);
}

static struct smtp_reply write_copy(struct posting *p, struct inbound *in,
                                    struct inbound_copy *copy)
{
    const uint64_t max = in->m->settings->max_content;
    struct mixer_apdu apdu = {.content = &copy->written.content,
                              .covers = copy->covers,
                              .cover_count = copy->cover_count};

    p->ipm.bcc =
        copy->number ? (struct ipm_people){&p->blind[copy->number - 1], 1} : (struct ipm_people){0};
    if (!inbound_ok(in, ipm_write(&p->ipm, in->m->arena, &copy->written)))
        return refusal_at_limit(in);
    if (max && apdu.content->len > max)
        return smtp_reply_make(552, "5.3.4",
                               "the message is %" PRIu64
                               " bytes in X.400 format, but the limit is %" PRIu64,
                               apdu.content->len, max);
    apdu.stored = inbound_envelope(in, copy);
    if (in->error)
        return refusal_at_limit(in);
    apdu.left_out = *in->left_out ? in->left_out : NULL;
    if (inbound_ok(in, mixer_note_mail(p->in.m, in->mail, &apdu)))
        inbound_ok(in, p->sink->take(p->sink->ctx, &apdu));
    return smtp_reply_make(250, "2.0.0", "passed to X.400%s%s", apdu.left_out ? "; left out: " : "",
                           in->left_out);
}

/* Each copy has an arena of its own. */
static void post_copy(struct posting *p, unsigned number)
{
    struct inbound_copy copy = {
        .number = number, .originator = &p->originator, .names = p->names, .covers = p->covers};
    struct mixer scratch = *p->in.m;
    struct inbound in = p->in;
    struct smtp_reply verdict;
    struct arena arena;

    for (size_t i = 0; i < p->count; i++) {
        if (!p->verdicts[i].code && p->addressees[i].copy == number)
            p->covers[copy.cover_count++] = i;
    }
    if (copy.cover_count == 0)
        return;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    scratch.arena = &arena;
    in.m = &scratch;
    verdict = write_copy(p, &in, &copy);
    arena_free(&arena);
    inbound_ok(&p->in, in.error);
    for (size_t i = 0; i < copy.cover_count; i++)
        p->verdicts[p->covers[i]] = verdict;
}

int mixer_message_to_x400(const struct mixer *m, const struct mixer_mail *mail,
                          const struct mixer_apdu_sink *sink, struct smtp_reply *verdicts)
{
    const size_t count = mail->envelope->recipient_count;
    struct smtp_reply refusal;
    struct posting p = {
        .in = {.m = m, .mail = mail, .arrival_ms = mixer_mail_arrival(m, mail->message).ms},
        .sink = sink,
        .count = count,
        .addressees = arena_array(m->arena, count, sizeof(*p.addressees)),
        .names = arena_array(m->arena, count, sizeof(*p.names)),
        .verdicts = verdicts,
        .covers = arena_array(m->arena, count, sizeof(*p.covers)),
    };

    if (!p.addressees || !p.names || !p.covers)
        return X4_ENOMEM;
    for (size_t i = 0; i < count; i++) {
        verdicts[i] = (struct smtp_reply){0};
        map_recipient(&p, i);
    }
    refusal = prepare(&p);
    for (size_t i = 0; i < count; i++) {
        if (!verdicts[i].code)
            verdicts[i] = refusal;
    }
    for (unsigned number = 0; number <= p.blind_count && !p.in.error; number++)
        post_copy(&p, number);
    return p.in.error;
}
