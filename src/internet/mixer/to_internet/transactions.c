/* SPDX-License-Identifier: Apache-2.0 */
/* Divides the recipients of a converted message among SMTP transactions, makes their SMTP
 * envelopes, and sends the mail once for each (RFC 2156 appendix A). Recipients share a transaction
 * unless their headers differ: only some are asked for a receipt (RFC 8098 2.1), and a Bcc field is
 * only for the recipient whom it names (RFC 5322 3.6.3). */
#include "internet/mixer/to_internet/draft.h"

#include "internet/mixer/addresses.h"
#include "internet/mixer/identifier.h"
#include "ipm/write/notification.h"

#include <stdlib.h>
#include <strings.h>

enum {
    /* Above either of these two limits, blind copies are not worth a transaction each, and go
     * without a Bcc field. */
    BLIND_COPIES_MAX = 20,
    BLIND_OCTETS_MAX = 32 * 1024 * 1024,
    ORCPT_MAX = 500 - 6, /* RFC 3461 4.2, less "ORCPT=" */
    MT_URGENT = 4,       /* RFC 6710 appendix B */
};

struct copy {
    size_t recipient; /* index in the envelope */
    struct smtp_recipient smtp;
    const char *named_as; /* in the heading: the address before any redirection */
    bool receipt;
    const char *bcc;
};

struct copies {
    struct copy *items;
    size_t count;
    const char *originator;
};

static const char *keep_value(struct draft *d)
{
    const char *kept = arena_str(d->m->arena, buf_view(&d->value));

    draft_ok(d, kept ? d->value.error : X4_ENOMEM);
    buf_reset(&d->value);
    return kept;
}

static bool fits_orcpt(struct draft *d, struct slice text)
{
    struct buf xtext;
    bool fits;

    buf_init(&xtext, ORCPT_MAX);
    smtp_xtext_encode(text, &xtext);
    fits = draft_decoded(d, xtext.error);
    buf_free(&xtext);
    return fits;
}

static void note_redirection(struct draft *d, const struct mts_recipient *r, struct copy *copy)
{
    const struct ber_list history = draft_history(d, &r->extensions, MTS_EXT_REDIRECTION_HISTORY);
    const struct mts_redirection *first = history.items;
    const char *intended;

    if (!history.count)
        return;
    intended = draft_address(d, &first->intended.name.address);
    if (!intended)
        return;
    copy->named_as = intended;
    /* Some servers refuse the recipient if ORCPT has any other type of address. */
    buf_printf(&d->value, "rfc822;%s", intended);
    if (text_is_ascii(slice_str(intended)) && fits_orcpt(d, buf_view(&d->value)))
        copy->smtp.orcpt = keep_value(d);
    buf_reset(&d->value);
}

static struct copy copy_for(struct draft *d, size_t i, const char *address)
{
    const struct mts_recipient *r = BER_ITEM(d->envelope->recipients, struct mts_recipient, i);
    const struct mts_report_rule *rule = mts_report_rule(&r->indicators);
    struct copy copy = {.recipient = i, .smtp.address = address, .named_as = address};

    if (rule->user_success)
        copy.smtp.notify = SMTP_NOTIFY_SUCCESS | SMTP_NOTIFY_FAILURE;
    else
        copy.smtp.notify = rule->user_failure ? SMTP_NOTIFY_FAILURE : SMTP_NOTIFY_NEVER;
    note_redirection(d, r, &copy);
    return copy;
}

static int by_place(const struct copy *a, const struct copy *b)
{
    return (a->recipient > b->recipient) - (a->recipient < b->recipient);
}

static int has_name(const void *address, const void *copy)
{
    return strcasecmp(address, ((const struct copy *)copy)->named_as);
}

static int by_name(const void *a, const void *b)
{
    const int order = has_name(((const struct copy *)a)->named_as, b);

    return order ? order : by_place(a, b);
}

/* Copies of one kind can share a transaction, but each blind copy has its own. */
enum kind { WITH_RECEIPT, PLAIN, BLIND };

static enum kind kind_of(const struct copy *copy)
{
    return copy->bcc ? BLIND : copy->receipt ? WITH_RECEIPT : PLAIN;
}

static int by_kind(const void *a, const void *b)
{
    const int order = (int)kind_of(a) - (int)kind_of(b);

    return order ? order : by_place(a, b);
}

/* Marks the copies that are blind or ask for a receipt. The people of the heading are matched with
 * the copies by Internet address, because many O/R addresses can map to the same one. The copies
 * must be sorted by that address. */
static void mark(struct draft *d, struct copies *copies, const struct ber_list *list, bool blind)
{
    BER_FOR(const struct ipm_recipient_specifier, r, *list) {
        const bool receipt = (ipm_requests_of(r) & IPM_REQUEST_RN) && copies->originator[0] &&
                             text_is_ascii(slice_str(copies->originator));
        const struct or_name *name = r->recipient.formal_name;
        const char *address = name && (receipt || blind) ? draft_address(d, &name->address) : NULL;
        struct copy *copy =
            address ? bsearch(address, copies->items, copies->count, sizeof(*copy), has_name)
                    : NULL;

        if (copy && receipt)
            copy->receipt = true;
        if (copy && blind) {
            draft_add_person(d, &r->recipient);
            copy->bcc = keep_value(d);
        }
    }
}

static void sort_into_kinds(struct draft *d, struct copies *copies, const struct ipm_heading *h)
{
    const size_t blind = h->blind_copy_recipients.count;

    qsort(copies->items, copies->count, sizeof(*copies->items), by_name);
    mark(d, copies, &h->primary_recipients, false);
    mark(d, copies, &h->copy_recipients, false);
    mark(d, copies, &h->blind_copy_recipients,
         blind <= BLIND_COPIES_MAX && blind * d->content.len <= BLIND_OCTETS_MAX);
    qsort(copies->items, copies->count, sizeof(*copies->items), by_kind);
}

static const char *path_of(struct draft *d, const struct or_name *name, const char *otherwise)
{
    struct address_result result;

    if (!draft_ok(d,
                  mixer_address_to_internet(d->m, &name->address, ADDRESS_ORIGINATOR, &result)) ||
        result.refusal)
        return otherwise;
    return result.internet.len ? (const char *)result.internet.p : "";
}

static bool is_automatic_reply(const struct draft_message *message, const char *originator)
{
    return message->ipm.extensions.auto_submitted == IPM_AUTO_REPLIED ||
           slice_starts_with_nocase(slice_str(originator), SLICE_LIT("Mailer-Daemon@"));
}

/* The postmaster's own mail may be forwarded too, so this looks at the heading, which shows the
 * original recipient even after a list. An answer to the reverse path names nobody else. */
static bool is_only_for_postmaster(struct draft *d, const struct ipm_heading *heading)
{
    const struct ipm_recipient_specifier *to = heading->primary_recipients.items;
    struct address_result postmaster;

    if (heading->primary_recipients.count != 1 || heading->copy_recipients.count > 0 ||
        !to->recipient.formal_name)
        return false;
    if (!draft_ok(d, mixer_address_to_x400(d->m, "postmaster", ADDRESS_RECIPIENT, &postmaster)) ||
        postmaster.refusal)
        return false;
    return or_address_equal(&to->recipient.formal_name->address, &postmaster.x400.address);
}

/* Machines answer to the reverse path. The address of a list or forwarding mailbox would pass the
 * answer on to the same recipients, so such mail leaves with the postmaster's (RFC 5321 3.9.2). A
 * message that may itself be such an answer gets none, or the exchange could go on for ever. */
static const char *reverse_path_of(struct draft *d, const struct draft_message *message,
                                   const char *originator)
{
    if (!originator[0])
        return originator;
    if (!draft_last_list(d) && !draft_is_foreign(d, &d->envelope->originator))
        return originator;
    if (is_automatic_reply(message, originator) || is_only_for_postmaster(d, message->ipm.heading))
        return "";
    d->is_from_postmaster = true;
    return draft_postmaster(d);
}

static struct smtp_envelope envelope_of(struct draft *d, const char *reverse_path)
{
    const struct mts_envelope *e = d->envelope;
    struct smtp_envelope made = {
        .reverse_path = reverse_path,
        .ret = ber_bit(&e->indicators, MTS_CONTENT_RETURN_REQUEST) ? SMTP_RET_FULL : SMTP_RET_HDRS,
        .has_priority = e->priority == MTS_URGENT || e->priority == MTS_NON_URGENT,
    };

    if (made.has_priority)
        made.priority = e->priority == MTS_URGENT ? MT_URGENT : -MT_URGENT;
    draft_ok(d, mixer_envelope_id(d->m, &e->identifier, &made.envid));
    return made;
}

/* Sends one transaction, and takes its copies off the front of the list. */
static void send_next(struct draft *d, struct copies *copies, struct smtp_envelope envelope,
                      const struct mixer_mail_sink *sink)
{
    const struct copy *first = copies->items;
    const size_t max = first->bcc ? 1 : LIMIT_SMTP_RECIPIENTS;
    struct smtp_recipient recipients[LIMIT_SMTP_RECIPIENTS];
    size_t covers[LIMIT_SMTP_RECIPIENTS], n = 0;
    const struct mixer_transaction transaction = {.envelope = &envelope,
                                                  .covers = covers,
                                                  .message_id = d->message_id,
                                                  .is_from_postmaster = d->is_from_postmaster};
    struct buf fields;

    envelope.smtputf8 = !text_is_ascii(slice_str(envelope.reverse_path));
    for (; n < copies->count && n < max && kind_of(&first[n]) == kind_of(first); n++) {
        recipients[n] = first[n].smtp;
        covers[n] = first[n].recipient;
        envelope.smtputf8 |= !text_is_ascii(slice_str(recipients[n].address));
    }
    envelope.recipients = recipients;
    envelope.recipient_count = n;
    copies->items += n;
    copies->count -= n;

    buf_init(&fields, LIMIT_MIME_HEADER);
    if (first->bcc)
        mime_put_field(&fields, "Bcc", slice_str(first->bcc));
    if (first->receipt)
        mime_put_field(&fields, "Disposition-Notification-To", slice_str(copies->originator));
    d->error = fields.error;
    if (!d->error)
        d->error = sink->begin(sink->ctx, &transaction);
    if (!draft_write(d, buf_view(&fields), sink))
        d->error = sink->end(sink->ctx, true);
    buf_free(&fields);
}

void draft_send(struct draft *d, const struct draft_message *message, const char *const *addresses,
                const struct mixer_mail_sink *sink)
{
    const size_t count = d->envelope->recipients.count;
    struct copies copies = {.originator = path_of(d, &d->envelope->originator, "")};
    const struct smtp_envelope envelope =
        envelope_of(d, reverse_path_of(d, message, copies.originator));

    copies.items = draft_array(d, count, sizeof(*copies.items));
    if (!copies.items)
        return;
    for (size_t i = 0; i < count; i++) {
        if (addresses[i])
            copies.items[copies.count++] = copy_for(d, i, addresses[i]);
    }
    sort_into_kinds(d, &copies, message->ipm.heading);
    d->sending = true;
    while (copies.count && !d->error)
        send_next(d, &copies, envelope, sink);
}
