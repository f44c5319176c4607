/* SPDX-License-Identifier: Apache-2.0 */
/* Opens the contents of X.435 in the shape of those of X.420, so that whatever lists, shows, saves
 * or confirms mail serves both. An EDI message gets a heading, a subject and body parts, of which
 * the interchange is the first, however often it was forwarded. A positive notification becomes a
 * receipt, and the others become non-receipts. */
#include "base/limits.h"
#include "ipm/open/interchange.h"
#include "ipm/open/internal.h"

#include <assert.h>

enum { PARTS_MAX = 256 };
enum { FACT_MAX = 256 }; /* ub-supplementary-info-length; no other field may be as long */

const char *edim_fact(const struct edim_opened *edi, const char *key)
{
    for (size_t i = 0; i < edi->fact_count; i++) {
        if (strcmp(edi->facts[i].key, key) == 0)
            return edi->facts[i].text;
    }
    return NULL;
}

/* The first recipient and the outermost heading that state a fact win. */
static void state(struct edim_opened *edi, const char *key, const char *label, const char *text)
{
    assert(edi->fact_count < EDIM_FACTS_MAX);
    if (text && *text && !edim_fact(edi, key))
        edi->facts[edi->fact_count++] = (struct edim_fact){key, label, text};
}

static const char *text_of(struct slice teletex, struct arena *arena)
{
    return ipm_string(ipm_text(slice_sub(teletex, 0, FACT_MAX), CHARSET_T61, arena), arena);
}

static const char *code_text(const struct edim_code *c, struct arena *arena)
{
    const char *both = c ? arena_printf(arena, "%.*s%s%.*s", SLICE_ARG(c->code),
                                        c->qualifier.len ? ":" : "", SLICE_ARG(c->qualifier))
                         : NULL;

    return text_of(slice_str(both), arena);
}

static const char *name_text(const struct or_name *name, struct arena *arena)
{
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    if (name)
        or_address_print(&name->address, OR_TEXT_A, &text);
    return arena_keep_str(arena, &text);
}

/* Returns word n, from 0, of words with bars between them. */
static struct slice word_at(const char *words, int64_t n, const char *otherwise)
{
    struct slice rest = slice_str(words);

    for (; n > 0 && rest.len; n--)
        slice_take_until(&rest, '|');
    return n == 0 && rest.len ? slice_take_until(&rest, '|') : slice_str(otherwise);
}

/* ---- the heading ----------------------------------------------------------------------------- */

static struct slice standard_of(struct slice type)
{
    static const char id_bp[] = "\x56\x07\x0b";
    const struct slice arcs = slice_from(type, strlen(id_bp));
    const int arc = arcs.len && slice_has_prefix(type, id_bp) ? arcs.p[0] : -1;

    return word_at(
        "EDIFACT|EDIFACT|EDIFACT|X12|X12|X12|X12 in EBCDIC|UNTDI|UNTDI|UNTDI|EDI|EDI|EDIFACT",
        type.len ? arc : 0, "EDI");
}

static void refuse(struct edim_opened *edi, int diagnostic, const char *why)
{
    edi->diagnostic = diagnostic;
    edi->refusal = why;
}

static void check_extensions(struct edim_opened *edi, struct ber_list extensions)
{
    for (size_t i = 0; i < extensions.count; i++) {
        if (BER_ITEM(extensions, struct edim_extension, i)->is_critical)
            refuse(edi, EDIN_UNSUPPORTED_EXTENSION,
                   "it needs an unsupported extension, such as compression");
    }
}

static void take_facts(struct edim_opened *edi, const struct edim_heading *h, struct arena *arena)
{
    state(edi, "standard", "Standard:", text_of(standard_of(h->body_type), arena));
    state(edi, "syntax", "Syntax:", code_text(h->syntax, arena));
    state(edi, "type", "Type:", ipm_string(ipm_joined(&h->message_types, ' ', arena), arena));
    state(edi, "sender", "EDI from:", code_text(h->sender, arena));
    for (size_t i = 0; i < h->recipients.count; i++) {
        const struct edim_recipient *r = BER_ITEM(h->recipients, struct edim_recipient, i);

        state(edi, "recipient", "EDI to:", code_text(r->party, arena));
        state(edi, "reference", "Reference:", text_of(r->reference, arena));
        state(edi, "test", "Test:", r->is_test ? "yes" : NULL);
    }
    state(edi, "incomplete", "Incomplete:", h->is_incomplete ? "yes" : NULL);
    check_extensions(edi, h->extensions);
}

static void take_recipient(struct edim_opened *edi, struct edim_recipient *r,
                           struct ipm_recipient_specifier *out)
{
    const struct edim_requests asked = r->requests ? *r->requests : (struct edim_requests){0};

    check_extensions(edi, r->extensions);
    for (unsigned bit = 0; bit < 2; bit++) { /* proof, and non-repudiation */
        if (ber_bit(&asked.notification_security, bit) || ber_bit(&asked.reception_security, bit))
            refuse(edi, EDIN_UNABLE_TO_SIGN, "it asks for a signed notification");
    }
    out->recipient.formal_name = &r->name;
    out->notification_requests = asked.notifications;
    if (ber_bit(&asked.notifications, 2)) /* PN and NN are RN and NRN, and FN is cut off. */
        out->notification_requests = (struct ber_bits){{asked.notifications.octets.p, 1}, 6};
}

int edim_open_heading(struct slice tlv, struct arena *arena, struct ipm_opened *out)
{
    struct edim_opened *edi = arena_alloc(arena, sizeof(*edi));
    struct ipm_heading *view = arena_alloc(arena, sizeof(*view));
    struct ipm_or_descriptor *from = arena_alloc(arena, sizeof(*from));
    struct ipm_recipient_specifier *to;
    struct edim_heading h;
    const char *type, *reference;
    const int error = ber_decode(&edim_type_heading, tlv, arena, &h, NULL, NULL);

    to = error ? NULL : arena_array(arena, h.recipients.count, sizeof(*to));
    if (!edi || !view || !from || !to)
        return error ? error : X4_ENOMEM;
    edi->heading = h;
    take_facts(edi, &h, arena);
    for (size_t i = 0; i < h.recipients.count; i++)
        take_recipient(edi, BER_ITEM(h.recipients, struct edim_recipient, i), &to[i]);
    from->formal_name = h.originator;
    *view = (struct ipm_heading){.this_ipm = h.this_edim,
                                 .originator = h.originator ? from : NULL,
                                 .primary_recipients = {to, h.recipients.count},
                                 .obsoleted_ipms = h.obsoleted,
                                 .expiry_time = h.expiry_time,
                                 .importance = IPM_IMPORTANCE_NORMAL};
    type = edim_fact(edi, "type");
    reference = edim_fact(edi, "reference");
    *out = (struct ipm_opened){.heading = view, .edi = edi};
    out->subject =
        arena_printf(arena, "%.*s %s%s%s", SLICE_ARG(standard_of(h.body_type)),
                     type ? type : "interchange", reference ? " " : "", reference ? reference : "");
    return out->subject ? X4_OK : X4_ENOMEM;
}

/* ---- the body -------------------------------------------------------------------------------- */

static int open_interchange(struct ipm_elements *e, const struct ipm_element *string,
                            struct ipm_opened *out)
{
    struct ipm_opened_part part = {{IPM_PART_FILE, "edi", .size = -1}, .type = IPM_EXT_UNKNOWN};
    struct ipm_interchange_head head = {.is_one = false};
    struct ipm_pieces octets;
    int error;

    ipm_pieces_init(&octets, e->source, e->arena);
    ipm_pieces_fail(&octets, ipm_gather(e, string, &octets));
    error = ipm_pieces_source(&octets, &part.undecoded);
    part.tlv = part.data = part.undecoded;
    if (!error && !e->skims && !out->edi->refusal)
        error = ipm_interchange_head(&part.undecoded, &head);
    if (!error && head.is_one) {
        const enum charset set = ipm_interchange_set(head.level);
        struct text_decoder decoder =
            text_decoder_for_set(set == CHARSET_NONE ? CHARSET_IA5 : set, NULL);

        part.about.kind = IPM_PART_INTERCHANGE;
        error = ipm_filter_decode(&decoder, &part.undecoded, e->arena, &part.data);
    }
    if (!error)
        out->parts[out->part_count++] = part;
    return error;
}

/* Moves *x to its member with this tag. */
static int descend(struct ipm_elements *e, struct ipm_element *x, uint32_t tag)
{
    const struct ipm_element parent = *x;
    int error;

    for (x->end = 0; (error = ipm_element_next(e, &parent, x)) == X4_OK && x->tag != tag;)
        continue;
    return error == X4_ENOTFOUND ? X4_EMISSING : error;
}

static int open_additional(struct ipm_elements *e, struct ipm_element list, struct ipm_opened *out)
{
    struct ipm_element item = {.end = 0};
    int error = descend(e, &list, BER_T_SEQUENCE);

    if (error == X4_EMISSING)
        return X4_OK;
    while (!error && (error = ipm_element_next(e, &list, &item)) == X4_OK) {
        struct ipm_element part = item;

        if (item.tag == BER_CONTEXT(1)) { /* It holds the place of a part that was removed. */
            state(out->edi, "incomplete", "Incomplete:", "yes");
            continue;
        }
        error = out->part_count < PARTS_MAX ? descend(e, &part, BER_CONTEXT(1)) : X4_ELIMIT;
        part.tag = BER_CONTEXT(15); /* This is the tag of an extended body part in X.420. */
        if (!error)
            error = ipm_open_part(e, &part, &out->parts[out->part_count++]);
    }
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* Takes the parameters and the heading of a forwarded message, and moves *x on to its body. */
static int enter_forwarded(struct ipm_elements *e, struct ipm_element *x, struct edim_opened *edi)
{
    struct ipm_element parameters = *x, data = *x, first;
    struct edim_heading h;
    struct slice tlv;
    int error = edi->forwarding_count < EDIM_FORWARDINGS_MAX ? descend(e, &data, BER_CONTEXT(1))
                                                             : X4_ELIMIT;

    if (!error && !descend(e, &parameters, BER_CONTEXT(0)))
        error = ipm_element_load(e, &parameters, IPM_PARAMETERS_MAX, e->arena,
                                 &edi->forwardings[edi->forwarding_count]);
    if (!error)
        error = ipm_locate_pair(e, &data, &first, x);
    if (!error)
        error = ipm_element_load(e, &first, LIMIT_ENVELOPE, e->arena, &tlv);
    if (!error)
        error = ber_decode(&edim_type_heading, tlv, e->arena, &h, NULL, NULL);
    if (error)
        return error;
    edi->forwarding_count++;
    state(edi, "forwarded-from", "Forwarded:", name_text(h.this_edim.user, e->arena));
    take_facts(edi, &h, e->arena);
    return X4_OK;
}

static int open_body(struct ipm_elements *e, struct ipm_element body, struct ipm_opened *out)
{
    struct ipm_element holder = body, primary = {.end = 0};
    int error = out->edi->forwarding_count ? descend(e, &holder, BER_CONTEXT(1)) : X4_OK;

    if (error == X4_EMISSING) {
        refuse(out->edi, 0, "it was forwarded without its interchange");
        return open_additional(e, body, out);
    }
    if (!error)
        error = ipm_element_next(e, &holder, &primary);
    if (!error && primary.tag != BER_CONTEXT(1))
        error = primary.tag == BER_CONTEXT(0) ? open_interchange(e, &primary, out) : X4_ESYNTAX;
    else if (!error && !(error = enter_forwarded(e, &primary, out->edi)))
        error = open_body(e, primary, out);
    return error ? error : open_additional(e, body, out);
}

/* A malformed body does not fail the whole, because the heading says who has to be told. */
int edim_open_body(struct ipm_elements *e, const struct ipm_element *body, struct ipm_opened *out)
{
    int error;

    out->parts = arena_array(e->arena, PARTS_MAX, sizeof(*out->parts));
    error = out->parts ? open_body(e, *body, out) : X4_ENOMEM;
    if (error != X4_ENOTFOUND && !ipm_is_malformed(error))
        return error;
    if (error == X4_ELIMIT)
        refuse(out->edi, 0, "it has too many parts, or was forwarded too often");
    else
        refuse(out->edi, EDIN_PROTOCOL_VIOLATION, "its body cannot be read");
    return X4_OK;
}

/* ---- notifications --------------------------------------------------------------------------- */

static const char *reason_text(const struct edin_reason *reason, struct arena *arena)
{
    static const char *const givers[] = {"user agent", "user", "physical delivery"};
    static const char *const basics[] = {
        "no reason given|cannot be passed to the user|not passed to the user in time|discarded|"
        "subscription ended|forwarding failed|security error",
        "no reason given|syntax error|unknown interchange sender|unknown interchange recipient|"
        "invalid heading field|invalid body part type|invalid message type|"
        "functional groups are not supported|subscription ended|no bilateral agreement",
        "no reason given|undeliverable|not printed"};
    const struct edin_codes *c = &reason->codes;
    const struct slice words = word_at(basics[reason->which - 1], c->basic, "another reason");

    return arena_printf(arena, "%.*s (%s, code %lld, diagnostic %lld)", SLICE_ARG(words),
                        givers[reason->which - 1], (long long)c->basic,
                        (long long)c->diagnostic.value);
}

int edim_open_notification(struct slice tlv, struct arena *arena, struct ipm_opened *out)
{
    static const char *const kinds[] = {"positive", "negative", "forwarded"};
    struct edim_opened *edi = arena_alloc(arena, sizeof(*edi));
    struct ipm_or_descriptor *people = arena_array(arena, 2, sizeof(*people));
    struct ipm_ipn *view = arena_alloc(arena, sizeof(*view));
    struct edin *n = edi && people && view ? arena_alloc(arena, sizeof(*n)) : NULL;
    int error = n ? ber_decode(&edim_type_notification, tlv, arena, n, NULL, NULL) : X4_ENOMEM;

    if (error)
        return error;
    people[0].formal_name = &n->fields.common.originator;
    people[1].formal_name = n->fields.common.first_recipient;
    *view = (struct ipm_ipn){.subject_ipm = n->fields.common.subject,
                             .originator = &people[0],
                             .intended_recipient = people[1].formal_name ? &people[1] : NULL,
                             .choice = {.which = IPM_NOTIFY_NON_RECEIPT,
                                        .non_receipt.reason = n->which == EDIN_FORWARDED}};
    state(edi, "notification", "Notification:", kinds[n->which - 1]);
    if (n->which == EDIN_POSITIVE)
        view->choice = (struct ipm_ipn_choice){.which = IPM_NOTIFY_RECEIPT,
                                               .receipt.receipt_time = n->fields.common.time};
    else if (n->which == EDIN_NEGATIVE)
        state(edi, "reason", "Reason:", reason_text(&n->fields.reason, arena));
    else
        state(edi, "forwarded-to", "Forwarded to:", name_text(&n->fields.forwarded_to, arena));
    state(edi, "supplementary", "Information:", text_of(n->fields.supplementary, arena));
    *out = (struct ipm_opened){.ipn = view, .edi = edi};
    return X4_OK;
}
