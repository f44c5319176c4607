/* SPDX-License-Identifier: Apache-2.0 */
/* Converts an interpersonal message into AFTN messages (D4.5.2), and answers a probe (D4.5.5). The
 * order of the checks decides which code a report has, and is that of convert_message(). */
#include "aviation/mtcu/conversion.h"

#include "ipm/write/notification.h"
#include "mts/amend.h"
#include "text/ascii_text.h"
#include "text/spelling.h"

#include <ctype.h>

enum { RECIPIENTS_MAX = 512, PARTS_MAX = 99 };

/* ---- text ------------------------------------------------------------------------------------ */

static size_t longest_text(const struct mtcu *m)
{
    return m->rules.text_max * (m->splits ? PARTS_MAX : 1);
}

/* Letters lose their accents, and any other character beyond IA-5 becomes a question mark. */
static struct slice to_ia5(struct conversion *c, struct slice utf8, unsigned *losses)
{
    enum { FIRST_LETTER = 0xc0, TIMES = 0xd7, DIVIDED_BY = 0xf7, LAST_LETTER = 0xff };
    struct buf text;

    if (text_is_ascii(utf8))
        return utf8;
    buf_init(&text, c->arena->max);
    while (utf8.len) {
        const struct slice from = utf8;
        const uint32_t code = utf8_next(&utf8);

        if (code < 0x80) {
            buf_u8(&text, code);
        } else if (code < FIRST_LETTER || code > LAST_LETTER || code == TIMES ||
                   code == DIVIDED_BY) {
            *losses |= AFTN_LOSS_SIGN;
            buf_u8(&text, '?');
        } else {
            *losses |= AFTN_LOSS_LETTER;
            (void)spelling_write(slice_sub(from, 0, from.len - utf8.len), CHARSET_ASCII, SIZE_MAX,
                                 &text);
        }
    }
    return mtcu_keep(c, &text);
}

/* If one of our gateways created the message, returns the label of its identifiers (mtcu_id()). */
static struct slice gateway_label(const struct conversion *c, const struct ipm_opened *ipm)
{
    const struct slice id = mtcu_id_within(&c->envelope->identifier);
    const bool is_ours = slice_has_prefix(slice_from(id, MTS_UTCTIME_LEN - 1), "Z.") &&
                         slice_eq(id, ipm->heading->this_ipm.user_relative_identifier);

    return is_ours ? slice_from(id, MTS_UTCTIME_LEN + 1) : SLICE_NONE;
}

/* Only x400swim uses labels of 12 hexadecimal digits. */
static bool is_from_swim(const struct conversion *c, const struct ipm_opened *ipm)
{
    enum { SWIM_LABEL_LEN = 12 };
    const struct slice label = gateway_label(c, ipm);

    for (size_t i = 0; i < label.len; i++) {
        if (!isxdigit(label.p[i]))
            return false;
    }
    return label.len == SWIM_LABEL_LEN;
}

/* The ending of an AFTN message begins with a line end, so the last line end of a user's text is
 * removed to avoid doubling it. If the message came from the AFTN through a gateway like this one,
 * that line end is already gone, and any remaining one is an empty line of the text. Such messages
 * are recognised by their MTS and IPM identifiers. */
static struct slice without_last_line_end(const struct conversion *c, const struct ipm_opened *ipm,
                                          struct slice text)
{
    const bool is_from_aftn = gateway_label(c, ipm).len && !is_from_swim(c, ipm);

    if (is_from_aftn || !text.len || text.p[text.len - 1] != '\n')
        return text;
    text.len--;
    while (text.len && text.p[text.len - 1] == '\r')
        text.len--;
    return text;
}

/* Prepends the security marking as the first line of the text. Parentheses are removed, because air
 * traffic systems treat them as message delimiters. An acknowledgement has a fixed format, so it
 * gets no marking. */
static struct slice with_marking(struct conversion *c, struct slice text)
{
    struct buf marked;

    if (!c->marking.rank || aftn_service_read(text).kind == AFTN_SVC_RECEIPT)
        return text;
    buf_init(&marked, c->arena->max);
    for (const char *p = c->marking.words; *p; p++) {
        if (*p != '(' && *p != ')')
            buf_u8(&marked, *p == ';' ? ',' : (uint8_t)*p);
    }
    buf_text(&marked, "\r\n");
    buf_slice(&marked, text);
    return mtcu_keep(c, &marked);
}

/* SWIM applications often end all lines with LF alone. In a text that has any CR, a bare LF may be
 * intended. */
static struct slice with_carriage_returns(struct conversion *c, struct slice text)
{
    struct buf aligned;

    if (slice_find(text, SLICE_LIT("\r")) || !slice_find(text, SLICE_LIT("\n")))
        return text;
    buf_init(&aligned, c->arena->max);
    while (text.p) {
        buf_slice(&aligned, slice_take_until(&text, '\n'));
        if (text.p)
            buf_text(&aligned, "\r\n");
    }
    return mtcu_keep(c, &aligned);
}

/* D4.5.2.2.9. Folding makes a text longer, so it is measured afterwards. */
static bool convert_text(struct conversion *c, const struct ipm_opened *ipm, const struct ats *ats,
                         struct slice *text)
{
    struct ipm_source source;
    struct buf fitted;
    unsigned losses = 0;

    if (!mtcu_ok(c, ats_text(ipm, ats, c->arena, &source)))
        return false;
    if (source.len > c->mtcu->rules.text_max * PARTS_MAX * 2)
        return mtcu_refuse_all(c, REFUSE_TEXT_LENGTH);
    if (!mtcu_ok(c, ipm_source_load(&source, SIZE_MAX, c->arena, text)))
        return false;
    *text = to_ia5(c, without_last_line_end(c, ipm, *text), &losses);
    if (is_from_swim(c, ipm)) /* Any other text may be AFTN traffic in transit. */
        *text = with_carriage_returns(c, *text);
    buf_init(&fitted, c->arena->max);
    losses |= aftn_text_fit(with_marking(c, *text), &c->mtcu->rules, &fitted);
    *text = mtcu_keep(c, &fitted);
    return mtcu_check_losses(c, losses) &&
           (text->len <= longest_text(c->mtcu) || mtcu_refuse_all(c, REFUSE_TEXT_LENGTH));
}

/* Without a text the origin line is the last, and QTA QTA at its end would cancel the message. */
static struct slice without_cancellation(struct conversion *c, struct slice originator,
                                         struct slice data, struct slice text)
{
    if (slice_trim(text, " \r\n").len ||
        !aftn_is_cancelled(
            slice_str(mtcu_text(c, "%.*s %.*s", SLICE_ARG(originator), SLICE_ARG(data)))))
        return data;
    data.len--;
    return slice_str(mtcu_text(c, "%.*s?", SLICE_ARG(data)));
}

/* Computers check the references and sums in optional data, so a person hears of any change. */
static struct slice convert_optional_data(struct conversion *c, const struct ats *ats,
                                          struct slice originator, struct slice text)
{
    const struct slice given = slice_trim(ats->optional_data, " ");
    struct slice data;
    struct buf fitted;
    unsigned losses = 0;

    if (!given.len)
        return SLICE_LIT("");
    buf_init(&fitted, c->arena->max);
    aftn_optional_data_fit(to_ia5(c, given, &losses), &c->mtcu->rules, &fitted);
    data = slice_sub(mtcu_keep(c, &fitted), 0, ats_priorities[ats->priority].optional_data_max);
    data = without_cancellation(c, originator, slice_trim(data, " "), text);
    if (!slice_eq(data, given))
        mtcu_add_case(
            c, MTCU_OPTIONAL_DATA, NULL,
            "The optional data \"%.*s\" is not valid in the AFTN and was sent as \"%.*s\".",
            SLICE_ARG(given), SLICE_ARG(data));
    return data;
}

/* ---- addresses ------------------------------------------------------------------------------- */

/* D4.5.2.2.6. The recipients are those of the envelope, never those of the heading. */
static bool map_addresses(struct conversion *c, struct subject *s)
{
    struct subject_recipient *mapped;

    if (c->outcome_count > RECIPIENTS_MAX)
        return mtcu_refuse_all(c, REFUSE_RECIPIENT_COUNT);
    s->originator = slice_str(mtcu_letters_of(c, &c->envelope->originator));
    if (!s->originator.len)
        return mtcu_refuse_all(c, REFUSE_ORIGINATOR);
    s->recipients.items = mapped = mtcu_alloc(c, c->outcome_count, sizeof(*mapped));
    for (size_t i = 0; mapped && i < c->outcome_count; i++) {
        struct mts_outcome *outcome = &c->outcomes[i];
        const struct mts_recipient *r = mtcu_recipient(c->envelope, outcome->recipient);
        const char *letters =
            outcome->delivered && !r->unread ? mtcu_letters_of(c, &r->name) : NULL;

        if (letters)
            mapped[s->recipients.count++] = (struct subject_recipient){
                .index = (int64_t)outcome->recipient, .letters = slice_str(letters)};
        else
            mtcu_refuse(c, outcome, REFUSE_RECIPIENT);
    }
    return !c->error && s->recipients.count > 0;
}

/* ---- distress -------------------------------------------------------------------------------- */

static const void *first_in_history(struct conversion *c, const struct ber_list *extensions,
                                    int number)
{
    struct ber_list history;
    const int error = mts_extension_get(extensions, number, c->arena, &history);

    if (error == X4_ENOMEM)
        mtcu_ok(c, error);
    return !error && history.count ? history.items : NULL;
}

/* The heading has the request under the name that the originator wrote, which a redirection or a
 * list may have replaced since. */
static void find_receipt_request(struct conversion *c, const struct ipm_heading *heading,
                                 const struct mts_dl_expansion *list, struct subject_recipient *r)
{
    const struct mts_recipient *actual = mtcu_recipient(c->envelope, (size_t)r->index);
    const struct mts_redirection *redirection =
        first_in_history(c, &actual->extensions, MTS_EXT_REDIRECTION_HISTORY);
    const struct or_name *meant = redirection ? &redirection->intended.name : &actual->name;
    const struct ipm_recipient_specifier *named = ipm_find_recipient(heading, &meant->address);

    if (!named && list)
        named = ipm_find_recipient(heading, &list->name.address);
    r->wants_receipt = ipm_requests_of(named) & IPM_REQUEST_RN;
    if (!list)
        r->preferred = meant->raw;
}

/* D4.5.2.3.3 */
static void note_distress(struct conversion *c, const struct ipm_heading *heading,
                          struct subject *s)
{
    const struct mts_dl_expansion *list =
        first_in_history(c, &c->envelope->extensions, MTS_EXT_DL_EXPANSION_HISTORY);
    struct subject_recipient *recipients = s->recipients.items;
    bool all_want_receipts = true;

    for (size_t i = 0; i < s->recipients.count; i++) {
        find_receipt_request(c, heading, list, &recipients[i]);
        all_want_receipts &= recipients[i].wants_receipt;
    }
    c->out->is_distress = true;
    mtcu_add_case(c, MTCU_DISTRESS, NULL,
                  "The distress message %s is being relayed to %.*s%s in the AFTN.", c->out->origin,
                  SLICE_ARG(recipients[0].letters), s->recipients.count > 1 ? " and others" : "");
    if (!all_want_receipts)
        mtcu_add_case(c, MTCU_IRREGULAR_DISTRESS, NULL,
                      "A distress message does not request a receipt from every recipient. It was "
                      "sent anyway.");
}

static void note_priority_ss(struct conversion *c, const struct ipm_heading *heading,
                             struct subject *s)
{
    c->out->is_acknowledgement = c->service.kind == AFTN_SVC_RECEIPT;
    if (c->out->is_acknowledgement)
        c->out->subject_origin = mtcu_origin(c, c->service.filing_time, c->service.originator);
    else
        note_distress(c, heading, s);
    if (c->envelope->priority != MTS_URGENT)
        mtcu_add_case(
            c, MTCU_IRREGULAR_DISTRESS, NULL,
            "A message with priority SS was not marked as urgent in the AMHS. It was sent anyway.");
}

/* ---- the message ----------------------------------------------------------------------------- */

static bool make_messages(struct conversion *c, const struct subject *s, const struct ats *ats,
                          struct slice text)
{
    struct slice *addressees = mtcu_alloc(c, s->recipients.count, sizeof(*addressees));
    const struct aftn_message whole = {.priority = s->priority,
                                       .addressees = addressees,
                                       .addressee_count = s->recipients.count,
                                       .filing_time = s->filing_time,
                                       .originator = s->originator,
                                       .optional_data =
                                           convert_optional_data(c, ats, s->originator, text),
                                       .text = text};
    int count;

    if (!addressees)
        return false;
    for (size_t i = 0; i < s->recipients.count; i++)
        addressees[i] = BER_ITEM(s->recipients, struct subject_recipient, i)->letters;
    count = aftn_split(&whole, &c->mtcu->rules, c->arena, &c->out->messages);
    if (count == X4_ELIMIT ||
        (!c->mtcu->splits && text.len > aftn_text_room(&whole, &c->mtcu->rules)))
        return mtcu_refuse_all(c, REFUSE_TEXT_LENGTH);
    if (!mtcu_ok(c, count))
        return false;
    if (mtcu_is_looping(c, &whole, text))
        return mtcu_refuse_all(c, REFUSE_LOOP);
    c->out->message_count = (size_t)count;
    return true;
}

/* D4.5.2.1.5, with the lengths of D3.3.3.3.4.2. */
static bool has_valid_header(struct conversion *c, const struct ats *ats)
{
    unsigned losses = 0;

    return ats->priority && (c->mtcu->cuts_optional_data ||
                             to_ia5(c, slice_trim(ats->optional_data, " "), &losses).len <=
                                 ats_priorities[ats->priority].optional_data_max);
}

static void convert_message(struct conversion *c, const struct ipm_opened *ipm,
                            const struct ats *ats)
{
    const struct mts_apdu stored = {.which = c->apdu->which, .message.envelope = *c->envelope};
    struct subject s = {.id = slice_str(c->id),
                        .priority = slice_str(c->out->priority),
                        .filing_time = slice_str(mtcu_text(c, "%s", ats->filing_time)),
                        .this_ipm = ipm->heading->this_ipm.raw};
    struct slice text = SLICE_NONE;

    if (!mtcu_check_information_types(c) || !mtcu_check_body(c, ipm) ||
        !(has_valid_header(c, ats) || mtcu_refuse_all(c, REFUSE_HEADER)) ||
        !convert_text(c, ipm, ats, &text) || !map_addresses(c, &s) ||
        !make_messages(c, &s, ats, text))
        return;
    c->service = aftn_service_read(text);
    if (ats->priority == ATS_SS)
        note_priority_ss(c, ipm->heading, &s);
    mtcu_ok(c, mts_encode(&ber_type_mts_apdu, &stored, c->arena, &s.stored));
    mtcu_remember(c, TO_AFTN, &s);
    if (c->out->is_distress)
        mtcu_remember(c, DISTRESS_TO_AFTN, &s);
    mtcu_note_success(c, c->out->message_count == 1
                             ? "converted"
                             : mtcu_text(c, "split into %zu", c->out->message_count));
}

/* The journal must find a message by its origin even if it is refused. */
static void describe(struct conversion *c, const struct ipm_opened *ipm, const struct ats *ats)
{
    const struct ipm_identifier *id = ipm->ipn ? &ipm->ipn->subject_ipm : &ipm->heading->this_ipm;
    struct amhs_mapped from;

    c->out->ipm_id = mtcu_text(c, "%.*s", SLICE_ARG(id->user_relative_identifier));
    c->out->priority = ats_priorities[ats->priority].indicator;
    if (!ats->priority)
        return;
    if (amhs_to_letters(c->mtcu->tables, &c->envelope->originator.address, &from) == X4_ENOMEM)
        mtcu_ok(c, X4_ENOMEM);
    if (from.letters[0])
        c->out->origin = mtcu_origin(c, slice_str(ats->filing_time), slice_str(from.letters));
}

static void convert_content(struct conversion *c, struct slice content)
{
    struct ats ats = {.priority = ATS_NONE};
    struct ipm_opened ipm;
    const struct ipm_source source = ipm_source_of(&content);
    const int error =
        slice_present(content) ? ipm_open_interpersonal(&source, c->arena, &ipm) : X4_ELIMIT;

    if (error == X4_ENOMEM)
        mtcu_ok(c, error);
    if (!error && mtcu_ok(c, ats_read(&ipm, c->arena, &ats)))
        describe(c, &ipm, &ats);
    if (!error)
        c->marking = ipm.marking;
    if (!c->error && mtcu_check_envelope(c)) {
        if (error)
            mtcu_refuse_all(c, error == X4_ELIMIT ? REFUSE_TEXT_LENGTH : REFUSE_MALFORMED);
        else if (ipm.ipn)
            mtcu_convert_notification(c, ipm.ipn);
        else
            convert_message(c, &ipm, &ats);
    }
    if (c->marking.rank && c->out->message_count)
        c->out->action = mtcu_text(
            c, "%s, its security label %s: %s", c->out->action,
            c->out->is_acknowledgement ? "was dropped" : "was sent only as text", c->marking.words);
    if (ats_is_distress(&ats) && c->out->is_refused)
        mtcu_add_case(c, MTCU_IRREGULAR_DISTRESS, NULL,
                      "A distress message from %s was %s. A report has been sent.",
                      mtcu_name_text(c, &c->envelope->originator), c->out->action);
}

static void answer_probe(struct conversion *c)
{
    const struct ber_optint length = c->envelope->content_length;
    struct subject unsent = {.raw = SLICE_NONE};

    if (!mtcu_check_envelope(c) || !mtcu_check_information_types(c))
        return;
    if (length.present && length.value > (int64_t)longest_text(c->mtcu))
        mtcu_refuse_all(c, REFUSE_PROBE_LENGTH);
    else if (map_addresses(c, &unsent))
        mtcu_note_success(c, "probe passed");
}

int mtcu_to_aftn(const struct mtcu *mtcu, const struct mts_apdu *apdu, struct mtcu_arrival arrival,
                 struct arena *arena, struct mtcu_result *out)
{
    struct conversion c = mtcu_begin(mtcu, arrival.time_ms, arena, out);

    c.apdu = apdu;
    c.envelope = mts_apdu_envelope(apdu);
    out->mts_id = mtcu_identifier_text(&c, mts_apdu_identifier(apdu));
    if (!c.envelope) {
        mtcu_convert_report(&c);
        return mtcu_end(&c);
    }
    mtcu_take_responsibility(&c);
    c.id = mtcu_id_of_hash(&c, mtcu_hash_copy(&c));
    if (mts_apdu_kind(apdu) == MTS_PROBE)
        answer_probe(&c);
    else
        convert_content(&c, apdu->message.content);
    mtcu_ok(&c, mtcu_report(&c, apdu, c.outcomes, c.outcome_count));
    if (out->apdu_count && !out->is_refused)
        out->action = mtcu_text(&c, "%s, with a delivery report", out->action);
    return mtcu_end(&c);
}

/* The centre may also answer such a message with "unknown addressee", sooner or later. Whichever
 * comes first gives a recipient's only report. */
static void report_once(struct conversion *c, struct subject *copy)
{
    struct subject_recipient *all = copy->recipients.items;
    size_t kept = 0;

    for (size_t i = 0; i < c->outcome_count; i++) {
        bool is_due = true;

        for (size_t n = 0; !c->outcomes[i].delivered && n < copy->recipients.count; n++) {
            if ((size_t)all[n].index == c->outcomes[i].recipient)
                is_due = mtcu_claim_report(c, &all[n]);
        }
        if (is_due)
            c->outcomes[kept++] = c->outcomes[i];
    }
    c->outcome_count = kept;
    mtcu_remember(c, TO_AFTN, copy);
}

/* The tables may have changed since the conversion. Naming those who have the message, and not
 * those who lack it, keeps that from giving a false delivery report. */
int mtcu_report_rejection(const struct mtcu *mtcu, const struct mts_apdu *apdu,
                          struct mtcu_rejection rejection, struct arena *arena,
                          struct mtcu_result *out)
{
    struct conversion c = mtcu_begin(mtcu, rejection.arrival_ms, arena, out);
    struct subject s = {.raw = SLICE_NONE};
    struct subjects copies;

    c.apdu = apdu;
    c.envelope = mts_apdu_envelope(apdu);
    if (!c.envelope) /* Nobody reports on a report. */
        return X4_OK;
    out->mts_id = mtcu_identifier_text(&c, mts_apdu_identifier(apdu));
    mtcu_take_responsibility(&c);
    c.id = mtcu_id_of_hash(&c, mtcu_hash_copy(&c));
    if (mtcu_check_envelope(&c) && map_addresses(&c, &s)) {
        const struct subject_recipient *mapped = s.recipients.items;

        /* Each outcome that is still good has its recipient, in the same order. */
        for (size_t i = 0; i < c.outcome_count; i++) {
            if (c.outcomes[i].delivered && !slice_find(rejection.taken, (mapped++)->letters))
                mtcu_refuse(&c, &c.outcomes[i], REFUSE_NOT_TAKEN);
        }
    }
    copies = mtcu_recall(&c, TO_AFTN, rejection.origin);
    for (size_t i = 0; i < copies.count; i++) {
        if (slice_eq(copies.items[i].id, slice_str(c.id)))
            report_once(&c, &copies.items[i]);
    }
    mtcu_ok(&c, mtcu_report(&c, apdu, c.outcomes, c.outcome_count));
    return mtcu_end(&c);
}
