/* SPDX-License-Identifier: Apache-2.0 */
/* Checks a message or probe from the AMHS, and decides which recipients get a copy (S4.4). The
 * order of the checks decides which code a report has, and is that of convert_message(). */
#include "aviation/mtcu/swim/conversion.h"

#include "base/hash.h"
#include "base/limits.h"
#include "text/ascii_text.h"

enum { FORWARDINGS_SEARCHED = 8 };

/* ---- body ------------------------------------------------------------------------------------ */

/* Finds the text and the file, and reads the ATS fields. This happens before any check, because the
 * log and the notice need the priority of a refused message too. */
static void read_message(struct conversion *c, struct arena *scratch, struct ats_message *m)
{
    struct ipm_opened text_first = *m->ipm;

    for (size_t i = 0; i < m->ipm->part_count && i < 2; i++) {
        struct ipm_opened_part *part = &m->ipm->parts[i];

        if (part->about.kind == IPM_PART_FILE && part->type == IPM_EXT_FILE_TRANSFER)
            m->file = part;
        else if (!m->text)
            m->text = text_first.parts = part;
    }
    m->set = m->text ? mtcu_text_set(c, m->text) : CHARSET_NONE;
    text_first.part_count = m->text ? 1 : 0;
    mtcu_ok(c, ats_read(&text_first, c->arena, &m->ats));
    if (m->file)
        m->payload = m->file->data;
    else if (m->text)
        mtcu_ok(c, ats_text(&text_first, &m->ats, scratch, &m->payload));
}

static bool check_body(struct conversion *c, const struct ats_message *m)
{
    const bool has_text = m->set != CHARSET_NONE;

    if (m->ipm->part_count > 2)
        return mtcu_refuse_all(c, REFUSE_SEVERAL_PARTS);
    if (m->ipm->part_count == 2 && !(has_text && m->file))
        return mtcu_refuse_all(c, REFUSE_PART_COMBINATION);
    if (!has_text && !m->file)
        return mtcu_refuse_all(c, REFUSE_PART_TYPE);
    if (!m->ats.priority)
        return mtcu_refuse_all(c, REFUSE_HEADER);
    return true;
}

/* Beside a file, a text only provides the ATS header (S4.4.2.4). */
static bool drops_text(const struct ats_message *m)
{
    if (!m->file || !m->text)
        return false;
    if (m->text->data.len > m->ats.header_len + m->ats.opening.len)
        return true;
    return text_trim(m->ats.opening).len > 0;
}

static bool has_unreadable_text(const struct ats_message *m)
{
    return !m->file && m->text && text_is_doubtful(&m->text->reading);
}

/* Writing a text in UTF-8 keeps all its characters, so it does not count as a conversion. */
static bool check_losses(struct conversion *c, const struct ats_message *m)
{
    if (!drops_text(m) && !has_unreadable_text(m))
        return true;
    if (ber_bit(&c->envelope->indicators, MTS_IMPLICIT_CONVERSION_PROHIBITED))
        return mtcu_refuse_all(c, REFUSE_CONVERSION);
    if (mts_extension_enum(&c->envelope->extensions, MTS_EXT_CONVERSION_WITH_LOSS_PROHIBITED))
        return mtcu_refuse_all(c, REFUSE_LOSS);
    return true;
}

static bool check_limits(struct swim_conversion *s, uint64_t size)
{
    if (size > s->gateway->max_size)
        return mtcu_refuse_all(&s->common, REFUSE_CONTENT_SIZE);
    if (s->common.outcome_count > s->gateway->max_recipients)
        return mtcu_refuse_all(&s->common, REFUSE_RECIPIENT_COUNT);
    return true;
}

/* ---- addresses ------------------------------------------------------------------------------- */

struct destinations {
    struct destination *items;
    size_t count;
};

/* Returns the recipients that still need a copy. They are those of the envelope, never those of the
 * heading. */
static struct destinations map_addresses(struct swim_conversion *s)
{
    struct conversion *c = &s->common;
    struct destinations all = {mtcu_alloc(c, c->outcome_count, sizeof(*all.items)), 0};

    if (!mtcu_letters_of(c, &c->envelope->originator)) {
        mtcu_refuse_all(c, REFUSE_ORIGINATOR);
        return all;
    }
    for (size_t i = 0; i < c->outcome_count && !c->error; i++) {
        struct mts_outcome *outcome = &c->outcomes[i];
        const struct mts_recipient *r = mtcu_recipient(c->envelope, outcome->recipient);
        struct destination d = {.recipient = outcome->recipient};

        if (outcome->delivered && !r->unread)
            d.letters = mtcu_letters_of(c, &r->name);
        if (d.letters)
            d.target = s->gateway->target_of(c->mtcu->ctx, d.letters);
        if (!d.target)
            mtcu_refuse(c, outcome, d.letters ? REFUSE_NO_TARGET : REFUSE_RECIPIENT);
        else if (!c->states[d.recipient].has_passed)
            all.items[all.count++] = d;
    }
    return all;
}

static bool has_accepted_recipient(const struct conversion *c)
{
    for (size_t i = 0; i < c->outcome_count; i++) {
        if (c->outcomes[i].delivered)
            return true;
    }
    return false;
}

static const char *recipient_at(struct conversion *c, size_t outcome)
{
    return mtcu_swim_address(c, &mtcu_recipient(c->envelope, c->outcomes[outcome].recipient)->name);
}

static void log_recipients(struct swim_conversion *s)
{
    for (size_t i = 0; i < s->common.outcome_count; i++) {
        if (!mtcu_swim_log_recipient(s, recipient_at(&s->common, i)))
            return;
    }
}

/* ---- distress -------------------------------------------------------------------------------- */

static bool is_sent(const struct swim_conversion *s, const struct mts_outcome *outcome)
{
    if (s->is_deferred)
        return s->common.states[outcome->recipient].has_passed;
    return outcome->delivered;
}

/* A recipient that passed in an earlier attempt may have lost its target since. */
static const char *with_target(struct swim_conversion *s, const char *recipient)
{
    struct conversion *c = &s->common;
    const char *target = s->gateway->target_of(c->mtcu->ctx, recipient);

    if (!target)
        return recipient;
    return mtcu_text(c, "%s (target %s)", recipient, mtcu_swim_quote(c, slice_str(target)));
}

static void list_recipient(struct swim_conversion *s, size_t outcome, struct address_list *list)
{
    const bool is_shown = address_list_has_room(list);

    mtcu_swim_list_add(list, is_shown ? with_target(s, recipient_at(&s->common, outcome)) : NULL);
}

static bool is_aftn_address(const char *text)
{
    enum { LETTERS = 8 };

    return strlen(text) == LETTERS && strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == LETTERS;
}

/* An operator will paste the commands into a shell, so they must not contain an O/R address. */
static void tell_how_to_acknowledge(struct swim_conversion *s, const struct ats *ats)
{
    struct conversion *c = &s->common;
    const char *originator = s->out->originator;
    size_t shown = 0, remaining = 0;

    if (!*ats->filing_time || !is_aftn_address(originator)) {
        MTCU_SWIM_TELL(s, "Then acknowledge the message to its originator.");
        return;
    }
    MTCU_SWIM_TELL(s, "Then acknowledge the message on behalf of each recipient, unless that has "
                      "already been done, as follows:");
    for (size_t i = 0; i < c->outcome_count; i++) {
        if (!is_sent(s, &c->outcomes[i]))
            continue;
        if (shown == ADDRESSES_SHOWN || !is_aftn_address(recipient_at(c, i))) {
            remaining++;
            continue;
        }
        MTCU_SWIM_TELL(s, "x400ctl send --from %s --to %s --ats SS --text 'R %s %s'",
                       recipient_at(c, i), originator, ats->filing_time, originator);
        shown++;
    }
    if (remaining)
        MTCU_SWIM_TELL(s, "Send an acknowledgement for the %zu remaining recipient%s too.",
                       remaining, remaining == 1 ? "" : "s");
}

static void tell_of_distress(struct swim_conversion *s, const struct ats *ats)
{
    struct conversion *c = &s->common;
    struct address_list recipients = {.count = 0};

    for (size_t i = 0; i < c->outcome_count; i++) {
        if (is_sent(s, &c->outcomes[i]))
            list_recipient(s, i, &recipients);
    }
    MTCU_SWIM_TELL(s,
                   "A distress message (SS) from %s was sent to SWIM for %s. SWIM has no receipts, "
                   "so make sure that the recipients have seen the message.",
                   s->out->originator, mtcu_swim_list_text(c, &recipients));
    if (!ats->is_acknowledgement)
        tell_how_to_acknowledge(s, ats);
}

/* ---- messages and probes --------------------------------------------------------------------- */

static void note_conversion(struct swim_conversion *s, const struct ats_message *m)
{
    struct conversion *c = &s->common;

    mtcu_note_success(c, "converted");
    s->headline = "Message from the AMHS sent to SWIM";
    if (c->marking.rank)
        s->result.action = mtcu_text(c, "%s, its security label was dropped: %s", s->result.action,
                                     c->marking.words);
    if (m->ats.priority == ATS_SS)
        tell_of_distress(s, &m->ats);
    if (drops_text(m))
        MTCU_SWIM_TELL(s, "The message has a text beside its file, and only the file was sent to "
                          "SWIM. Read the text in the original, and pass it on if necessary.");
    if (has_unreadable_text(m))
        MTCU_SWIM_TELL(s, "The text is not valid in its declared character set, so some characters "
                          "may have reached SWIM incorrectly. Check the text in the original.");
}

static void convert_message(struct swim_conversion *s, const struct ats_message *m)
{
    struct conversion *c = &s->common;
    struct destinations destinations = {.count = 0};

    if (mtcu_check_content_type(c) && mtcu_check_information_types(c) && check_body(c, m) &&
        check_limits(s, m->payload.len) && mtcu_check_envelope(c) && check_losses(c, m))
        destinations = map_addresses(s);
    if (destinations.count && !s->is_deferred)
        mtcu_swim_make_copies(s, m, destinations.items, destinations.count);
    /* Recipients may have passed in an earlier attempt, even if a check has failed now. */
    if (has_accepted_recipient(c))
        note_conversion(s, m);
}

/* A mailbox may forward a notice automatically to an address that is routed to the gateway. */
static bool forwards_notice(struct conversion *c, const struct ipm_opened *ipm,
                            struct arena *scratch)
{
    struct ipm_opened inner = *ipm;

    for (int depth = 0; depth < FORWARDINGS_SEARCHED && inner.heading->auto_forwarded; depth++) {
        const struct ipm_opened_part *last =
            inner.part_count ? &inner.parts[inner.part_count - 1] : NULL;
        int error;

        if (!last || last->about.kind != IPM_PART_MESSAGE)
            return false;
        error = ipm_open_interpersonal(&last->data, scratch, &inner);
        if (error == X4_ENOMEM)
            mtcu_ok(c, error);
        if (error || !inner.heading)
            return false;
        if (mtcu_swim_is_notice(inner.heading->this_ipm.user_relative_identifier))
            return true;
    }
    return false;
}

static const char *convert_opened(struct swim_conversion *s, const struct ipm_opened *ipm,
                                  struct arena *scratch)
{
    struct conversion *c = &s->common;
    const struct ipm_identifier *id = ipm->ipn ? &ipm->ipn->subject_ipm : &ipm->heading->this_ipm;
    struct ats_message m = {.ipm = ipm};

    s->result.ipm_id = mtcu_swim_quote(c, id->user_relative_identifier);
    s->concerns_notice |= mtcu_swim_is_notice(id->user_relative_identifier);
    c->marking = ipm->marking;
    if (ipm->ipn) {
        if (mtcu_check_envelope(c))
            mtcu_swim_take_notification(s, ipm->ipn);
        return "notification";
    }
    read_message(c, scratch, &m);
    s->result.priority =
        ats_priorities[m.ats.is_malformed_distress ? ATS_SS : m.ats.priority].indicator;
    if (!c->error)
        convert_message(s, &m);
    s->concerns_notice |= forwards_notice(c, ipm, scratch);
    return "message";
}

static void refuse_unread(struct swim_conversion *s, enum refusal why)
{
    struct conversion *c = &s->common;
    /* The ATS priority is unknown, but in the AMHS only SS messages are urgent. */
    const struct ats_message m = {.ats.priority =
                                      c->envelope->priority == MTS_URGENT ? ATS_SS : ATS_NONE};

    s->result.priority = ats_priorities[m.ats.priority].indicator;
    if (mtcu_check_content_type(c) && mtcu_check_information_types(c))
        mtcu_refuse_all(c, why);
    if (has_accepted_recipient(c))
        note_conversion(s, &m);
}

/* Returns what the content is, for the notice. It is opened in an arena of its own, so that a
 * content with an excessive structure cannot use up the memory that its report needs. */
static const char *convert_content(struct swim_conversion *s, struct slice content)
{
    /* The rest of the scratch arena is kept for the sources that read_message() derives. */
    enum { OPENED_MAX = LIMIT_ENVELOPE_ARENA, RESERVE = 64 * 1024 };
    const struct ipm_source source = ipm_source_of(&content);
    const char *object = "message";
    struct ipm_opened ipm;
    struct arena scratch;
    int error = X4_ELIMIT;

    arena_init(&scratch, OPENED_MAX);
    if (slice_present(content))
        error = ipm_open_interpersonal(&source, &scratch, &ipm);
    scratch.max += RESERVE;
    if (!error)
        object = convert_opened(s, &ipm, &scratch);
    else if (error == X4_ENOMEM)
        mtcu_ok(&s->common, error);
    else
        refuse_unread(s, error == X4_ELIMIT ? REFUSE_CONTENT_SIZE : REFUSE_MALFORMED);
    if (scratch.full && s->common.error == X4_ENOMEM)
        s->common.error = X4_ELIMIT;
    arena_free(&scratch);
    return object;
}

static void answer_probe(struct swim_conversion *s)
{
    struct conversion *c = &s->common;
    const struct ber_optint length = c->envelope->content_length;
    const uint64_t size = length.present && length.value > 0 ? (uint64_t)length.value : 0;

    if (mtcu_check_content_type(c) && mtcu_check_information_types(c) && check_limits(s, size) &&
        mtcu_check_envelope(c))
        map_addresses(s);
    if (has_accepted_recipient(c))
        mtcu_note_success(c, "probe passed");
    s->headline = "Probe from the AMHS answered";
}

/* Applies what earlier attempts have settled, and sets the conversion's id. Reports with different
 * contents need different identifiers, so the failures are part of that id. */
static void apply_outcomes(struct conversion *c, const enum mtcu_swim_outcome *outcomes)
{
    static const enum refusal refusals[] = {[MTCU_SWIM_TOO_LARGE] = REFUSE_BROKER_LIMIT,
                                            [MTCU_SWIM_EXPIRED] = REFUSE_GIVEN_UP,
                                            [MTCU_SWIM_REJECTED] = REFUSE_BROKER_REJECTION,
                                            [MTCU_SWIM_LOOPING] = REFUSE_LOOP};
    uint64_t hash = mtcu_hash_copy(c);

    for (size_t i = 0; outcomes && i < c->outcome_count; i++) {
        const size_t recipient = c->outcomes[i].recipient;
        const enum mtcu_swim_outcome outcome = outcomes[recipient];

        c->states[recipient].has_passed = outcome == MTCU_SWIM_PASSED;
        if (outcome == MTCU_SWIM_OPEN || outcome == MTCU_SWIM_PASSED)
            continue;
        mtcu_refuse(c, &c->outcomes[i], refusals[outcome]);
        hash = hash_unit(hash_unit(hash, recipient), outcome);
    }
    c->id = mtcu_id_of_hash(c, hash);
}

static void send_report(struct swim_conversion *s)
{
    struct conversion *c = &s->common;
    const int error = mtcu_report(c, c->apdu, c->outcomes, c->outcome_count);

    if (error == X4_ENOMEM)
        mtcu_ok(c, error);
    else if (error)
        MTCU_SWIM_TELL(s,
                       "The report for the originator cannot be built (%s), and was NOT sent. "
                       "Inform the originator by other means.",
                       x4_strerror(error));
}

static void tell_of_unsent_recipients(struct swim_conversion *s)
{
    struct conversion *c = &s->common;
    struct address_list queued = {.count = 0}, refused = {.count = 0};

    for (size_t i = 0; i < c->outcome_count; i++) {
        if (!is_sent(s, &c->outcomes[i]))
            list_recipient(s, i, c->outcomes[i].delivered ? &queued : &refused);
    }
    if (queued.count)
        MTCU_SWIM_TELL(s,
                       "The broker has NOT accepted the message for %s. x400d will retry or use a "
                       "backup route. Meanwhile, inform these recipients by other means.",
                       mtcu_swim_list_text(c, &queued));
    if (refused.count)
        MTCU_SWIM_TELL(s,
                       "The gateway CANNOT send the message to %s, and the originator has no "
                       "report yet. Inform these recipients by other means.",
                       mtcu_swim_list_text(c, &refused));
}

/* The notice needs an identifier of its own, because the next one may follow within a second. */
static void note_deferral(struct swim_conversion *s)
{
    struct conversion *c = &s->common;
    uint64_t hash = hash_octets(HASH_START, slice_str(c->id));

    for (size_t i = 0; i < c->outcome_count; i++)
        hash = hash_unit(hash, is_sent(s, &c->outcomes[i]));
    c->id = mtcu_id_of_hash(c, hash);
    s->headline = "Message from the AMHS sent to only some SWIM targets";
    s->result.action = "deferred for some recipients";
    tell_of_unsent_recipients(s);
}

static void convert_envelope(struct swim_conversion *s, const enum mtcu_swim_outcome *outcomes)
{
    struct conversion *c = &s->common;
    const bool is_probe = mts_apdu_kind(c->apdu) == MTS_PROBE;
    const char *object = is_probe ? "probe" : "message";

    s->out->originator = mtcu_swim_address(c, &c->envelope->originator);
    mtcu_take_responsibility(c);
    log_recipients(s);
    apply_outcomes(c, outcomes);
    if (!c->outcome_count) {
        s->result.action = "ignored, because the gateway is not responsible for any recipient";
        return;
    }
    if (s->failure)
        refuse_unread(s, REFUSE_FAILED);
    else if (is_probe)
        answer_probe(s);
    else
        object = convert_content(s, c->apdu->message.content);
    if (s->is_deferred) {
        note_deferral(s);
        return;
    }
    mtcu_swim_explain_refusals(s, object);
    send_report(s);
    if (s->result.is_refused)
        s->headline =
            mtcu_text(c, "AMHS %s %s", object,
                      has_accepted_recipient(c) ? "refused for some recipients" : "refused");
}

static int take_input(struct swim_conversion *s, const struct mtcu_amhs_input *input)
{
    const struct mts_apdu *apdu = input->apdu;
    const bool is_report = mts_apdu_kind(apdu) == MTS_REPORT;
    const struct mts_identifier *id =
        is_report ? &apdu->report.content.subject : mts_apdu_identifier(apdu);
    struct conversion *c = &s->common;

    c->apdu = apdu;
    c->envelope = mts_apdu_envelope(apdu);
    s->is_deferred = input->is_deferred;
    s->result.mts_id = mtcu_identifier_text(c, id);
    s->concerns_notice |= mtcu_swim_is_notice(id->local);
    if (is_report) {
        const char *report_id = mtcu_identifier_text(c, mts_apdu_identifier(apdu));

        c->id = mtcu_id_of_hash(c, hash_octets(HASH_START, slice_str(report_id)));
        s->out->originator = mtcu_swim_address(c, &apdu->report.envelope.destination);
        mtcu_swim_take_report(s);
    } else {
        convert_envelope(s, input->outcomes);
    }
    if (!mtcu_swim_needs_notice(s))
        return mtcu_swim_end(s);
    /* If notices are routed back to the gateway, each one would otherwise cause the next. */
    if (s->concerns_notice)
        s->result.action = mtcu_text(
            c, "%s; no notice was sent, because it concerns an earlier notice", s->result.action);
    else
        mtcu_swim_send_notice(s, mtcu_swim_attachment(c, input->original));
    return mtcu_swim_end(s);
}

int mtcu_amhs_to_swim(const struct mtcu_swim *gateway, const struct mtcu_amhs_input *input,
                      struct arena *arena, struct mtcu_swim_result *out)
{
    struct swim_conversion s;
    int error;

    mtcu_swim_begin(&s, gateway, input->arrival.time_ms, arena, out);
    error = take_input(&s, input);
    if (mtcu_swim_begin_refusal(&s, error))
        error = take_input(&s, input);
    return error;
}
