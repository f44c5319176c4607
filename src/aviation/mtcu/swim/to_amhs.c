/* SPDX-License-Identifier: Apache-2.0 */
/* Converts an AMQP message into an ATS message (S4.5). SWIM has no reports, so a message that
 * cannot be converted only causes a notice. payload.c converts the body. */
#include "aviation/mtcu/swim/conversion.h"

#include "base/units.h"
#include "text/ascii_text.h"

#define USE_COMMAS                                                                                 \
    "Ask the sender to separate the addresses in amhs_recipients with commas, not blanks."
#define CHECK_TABLES "Check that the address tables are up to date, and inform the sender."
/* 2100-01-01. Readers of an extended heading reject much later times as errors. */
#define CREATION_MS_MAX INT64_C(4102444800000)
/* 1971-01-01. Any time that was given in seconds instead of milliseconds is earlier. */
#define PLAUSIBLE_CREATION_MS INT64_C(31536000000)

enum { HIGHEST_PRIORITY = 9 };

bool mtcu_swim_refuse(struct swim_conversion *s, const char *fault, const char *advice)
{
    /* Earlier paragraphs describe changes to a message that is now not sent at all. */
    s->result.case_count = 0;
    s->result.is_refused = true;
    s->result.action = mtcu_text(&s->common, "refused (%s)", fault);
    s->headline = "Message from SWIM refused";
    MTCU_SWIM_TELL(s,
                   "A message from SWIM was refused, because %s. It was not sent to the AMHS, and "
                   "its sender has not been notified. %s",
                   fault,
                   advice ? advice : "Ask the sender to correct the message and send it again.");
    return false;
}

/* ---- mandatory fields and priority ----------------------------------------------------------- */

static bool check_fields(struct swim_conversion *s, const struct swim_message *m)
{
    const struct slice own_prefix = slice_str(s->gateway->own_id_prefix);

    if (!m->id.len)
        return mtcu_swim_refuse(s, "it has no message-id", NULL);
    if (own_prefix.len && slice_starts_with(m->id, own_prefix))
        return mtcu_swim_refuse(s, "it was sent by this gateway itself, which means a loop",
                                "Make sure that the broker does not route any target of the "
                                "gateway to one of its sources.");
    if (m->priority > HIGHEST_PRIORITY)
        return mtcu_swim_refuse(
            s, mtcu_text(&s->common, "its priority %u is higher than 9", m->priority), NULL);
    if (!m->creation_ms)
        return mtcu_swim_refuse(s, "it has no creation-time", NULL);
    if (m->creation_ms < 0 || m->creation_ms >= CREATION_MS_MAX)
        return mtcu_swim_refuse(s, "its creation-time is not between 1970 and 2099", NULL);
    return true;
}

/* S4.5.2.2. Returns ATS_NONE if the message has no valid priority. */
static enum ats_priority read_priority(struct swim_conversion *s, const struct swim_message *m)
{
    const struct slice stated = mtcu_swim_property(m, SWIM_ATS_PRIORITY);
    enum ats_priority priority = ats_priority_find(stated);

    if (priority || m->priority > HIGHEST_PRIORITY)
        return priority;
    priority = ATS_SS;
    while (priority > ATS_KK && m->priority < mtcu_swim_priorities[priority])
        priority--;
    if (stated.len)
        MTCU_SWIM_TELL(s,
                       "The message was sent as %s according to its AMQP priority, because its "
                       "amhs_ats_pri is \"%s\". Ask the sender to use SS, DD, FF, GG or KK.",
                       ats_priorities[priority].indicator, mtcu_swim_quote(&s->common, stated));
    return priority;
}

/* ---- addresses ------------------------------------------------------------------------------- */

/* Takes the next item from a list with commas, and skips empty ones. The result is empty at the end
 * of the list. */
static struct slice take_item(struct slice *list)
{
    struct slice item = SLICE_NONE;

    while (list->len && !item.len)
        item = text_trim(slice_take_until(list, ','));
    return item;
}

static void log_recipients(struct swim_conversion *s, struct slice list)
{
    for (struct slice item = take_item(&list); item.len; item = take_item(&list)) {
        if (!mtcu_swim_log_recipient(s, mtcu_swim_quote(&s->common, item)))
            return;
    }
}

static bool count_recipients(struct swim_conversion *s, struct slice list, size_t *count)
{
    const size_t max = s->gateway->max_recipients;

    for (*count = 0; take_item(&list).len;)
        ++*count;
    if (!*count)
        return mtcu_swim_refuse(s, "it has no amhs_recipients", NULL);
    if (*count > max)
        return mtcu_swim_refuse(
            s, mtcu_text(&s->common, "it has %zu recipients, and the limit is %zu", *count, max),
            "If such messages are expected, raise max-recipients.");
    return true;
}

/* S4.5.2.9 */
static bool map_recipients(struct swim_conversion *s, struct slice list, struct addressees *to)
{
    struct conversion *c = &s->common;
    struct address_list unknown = {.count = 0};
    const char *advice = CHECK_TABLES;
    size_t count;

    if (!count_recipients(s, list, &count))
        return false;
    *to = mtcu_new_addressees(c, count);
    for (size_t i = 0; i < count && !c->error; i++) {
        const struct slice address = take_item(&list);
        const struct amhs_mapped *mapped = mtcu_map_letters(c, address);

        if (mapped) {
            mtcu_add_addressee(c, to, &mapped->name, mapped->letters);
            continue;
        }
        mtcu_swim_list_add(&unknown, mtcu_swim_quote(c, address));
        if (slice_find(address, SLICE_LIT(" ")))
            advice = USE_COMMAS;
    }
    if (!to->count)
        return mtcu_swim_refuse(s,
                                mtcu_text(c, "none of its recipients has an AMHS address: %s",
                                          mtcu_swim_list_text(c, &unknown)),
                                advice);
    s->result.is_refused = unknown.count > 0;
    if (unknown.count)
        MTCU_SWIM_TELL(s,
                       "The message was not sent to the following recipients, because they have "
                       "no AMHS address: %s. It was sent to the others. %s",
                       mtcu_swim_list_text(c, &unknown), advice);
    return true;
}

/* S4.5.2.12. Returns NULL if the message was refused. */
static const struct or_name *map_originator(struct swim_conversion *s, struct slice stated)
{
    struct conversion *c = &s->common;
    const char *substitute = s->gateway->default_originator;
    const struct amhs_mapped *mapped = mtcu_map_letters(c, stated);
    const char *problem;

    if (mapped) {
        s->out->originator = mapped->letters;
        return &mapped->name;
    }
    problem = stated.len ? mtcu_text(c, "its originator %s has no AMHS address", s->out->originator)
                         : "it has no amhs_originator";
    mapped = mtcu_map_letters(c, slice_str(substitute));
    if (!mapped) {
        mtcu_swim_refuse(
            s, mtcu_text(c, "%s, and the default originator %s is unknown", problem, substitute),
            "Correct the gateway's default-originator, or the address tables.");
        return NULL;
    }
    s->out->originator = mapped->letters;
    MTCU_SWIM_TELL(s,
                   "The message was sent with the default originator %s, because %s. Ask the "
                   "sender to state an AFTN address that the address tables can map.",
                   substitute, problem);
    return &mapped->name;
}

/* ---- heading --------------------------------------------------------------------------------- */

static bool is_printable_ascii(uint32_t code)
{
    return code >= ' ' && code <= '~';
}

/* S4.5.2.11 */
static struct slice read_optional_data(struct swim_conversion *s, const struct swim_message *m,
                                       enum ats_priority priority)
{
    const struct slice stated = mtcu_swim_property(m, SWIM_ATS_OPTIONAL_DATA);
    struct slice data =
        mtcu_swim_first_characters(stated, ats_priorities[priority].optional_data_max);

    if (mtcu_swim_replace(&s->common, &data, is_printable_ascii))
        MTCU_SWIM_TELL(s,
                       "The optional data was sent as \"%.*s\", with question marks in place of "
                       "characters that are not allowed. Ask the sender to use printable ASCII.",
                       SLICE_ARG(data));
    return data;
}

static int64_t read_creation_time(struct swim_conversion *s, const struct swim_message *m)
{
    if (m->creation_ms >= PLAUSIBLE_CREATION_MS)
        return m->creation_ms;
    MTCU_SWIM_TELL(s,
                   "The time of arrival was used in place of the creation-time %lld, which is in "
                   "1970. Ask the sender to state it in milliseconds, not seconds.",
                   (long long)m->creation_ms);
    return s->common.now_ms;
}

/* S4.5.2.10 */
static void set_filing_time(const struct swim_message *m, int64_t creation_ms, struct ats *ats)
{
    const struct slice stated = mtcu_swim_property(m, SWIM_ATS_FILING_TIME);

    if (!ats_is_filing_time(stated)) {
        ats_file_at(ats, creation_ms);
        return;
    }
    ats_file_at(ats, ats_filing_moment(stated, creation_ms));
    /* The basic header can repeat the time 2400, which the extended heading cannot express. */
    memcpy(ats->filing_time, stated.p, ATS_TIME);
}

/* S4.5.2.3 */
static const char *read_subject(struct conversion *c, const struct swim_message *m)
{
    struct slice subject = mtcu_swim_property(m, SWIM_SUBJECT);

    if (!subject.len)
        subject = text_trim(m->subject);
    return subject.len ? mtcu_swim_line(c, subject, IPM_SUBJECT_MAX) : NULL;
}

/* S3.3.3 */
static bool is_extended(enum mtcu_swim_level level, bool is_file, const struct addressees *to)
{
    switch (level) {
    case MTCU_SWIM_CONTENT_BASED: return is_file;
    case MTCU_SWIM_EXTENDED: return true;
    case MTCU_SWIM_RECIPIENTS_BASED: return to->are_extended;
    default: return false;
    }
}

static bool refuse_basic_file(struct swim_conversion *s)
{
    if (s->gateway->level == MTCU_SWIM_BASIC)
        return mtcu_swim_refuse(s, "it is a file, which the basic service level cannot carry",
                                "To accept files, change the gateway's service-level.");
    return mtcu_swim_refuse(s,
                            "it is a file, and not all its recipients support the extended service",
                            "If they do, add them to the gateway's extended-recipients.");
}

/* ---- the message ----------------------------------------------------------------------------- */

/* S4.5.3, S4.5.4 */
static int submit(struct conversion *c, const struct or_name *from, const struct addressees *to,
                  struct ipm_message message)
{
    struct mts_submission submission = mtcu_ats_submission(from, to, message.ats->priority);
    struct mts_eits eits = {.raw = SLICE_NONE};
    struct ipm_written written;
    struct submitted submitted;
    const int error = mtcu_write_ats(c, from, to, message, &written);

    if (error)
        return error;
    eits.raw = ipm_types_encode(&written.types, false, c->arena);
    if (!slice_present(eits.raw))
        return X4_ENOMEM;
    submission.eits = &eits;
    return mtcu_add_message(c, submission, &written.content, &submitted);
}

static bool convert(struct swim_conversion *s, const struct swim_message *m,
                    enum ats_priority priority)
{
    struct conversion *c = &s->common;
    struct ats ats = {.priority = priority};
    struct ipm_new_part part;
    struct ipm_message message = {.ats = &ats, .parts = &part, .part_count = 1};
    const struct or_name *from;
    struct addressees to;

    if (!check_fields(s, m) || !map_recipients(s, m->properties[SWIM_RECIPIENTS], &to) ||
        !mtcu_swim_read_payload(s, m, &part))
        return false;
    ats.is_extended = is_extended(s->gateway->level, part.kind == IPM_PART_FILE, &to);
    if (part.kind == IPM_PART_FILE && !ats.is_extended)
        return refuse_basic_file(s);
    from = map_originator(s, mtcu_swim_property(m, SWIM_ORIGINATOR));
    if (!from)
        return false;
    set_filing_time(m, read_creation_time(s, m), &ats);
    ats.optional_data = read_optional_data(s, m, priority);
    message.subject = read_subject(c, m);
    return !c->error && mtcu_ok(c, submit(c, from, &to, message));
}

static void refuse_oversized(struct swim_conversion *s, uint64_t size)
{
    mtcu_swim_refuse(
        s,
        mtcu_text(&s->common, "its size of %llu KiB exceeds max-size, which is %zu KiB",
                  (unsigned long long)((size + KIB - 1) / KIB), s->gateway->max_size / KIB),
        RAISE_MAX_SIZE);
}

/* Other SWIM services have their own priorities. For example, a weather feed sends a SIGMET with
 * priority 7, and its refusal must not raise the distress alarm. */
static bool may_be_meant_for_amhs(const struct mtcu_swim_input *input)
{
    if (input->fault && !input->original_size) /* The properties may be unreadable. */
        return true;
    for (enum swim_property property = 0; property < SWIM_PROPERTY_COUNT; property++) {
        if (property != SWIM_COMPRESSION && input->message->properties[property].len)
            return true;
    }
    return false;
}

static int take_input(struct swim_conversion *s, const struct mtcu_swim_input *input)
{
    const struct swim_message *m = input->message;
    struct conversion *c = &s->common;
    enum ats_priority priority;

    c->id = mtcu_id(c, input->arrival.label);
    s->source = mtcu_swim_quote(c, slice_str(input->source));
    s->message_id = mtcu_swim_quote(c, m->id);
    s->out->originator = mtcu_swim_quote(c, mtcu_swim_property(m, SWIM_ORIGINATOR));
    if (!s->failure) /* The list may have caused the failure. */
        log_recipients(s, m->properties[SWIM_RECIPIENTS]);
    priority = may_be_meant_for_amhs(input) ? read_priority(s, m) : ATS_NONE;
    s->result.priority = ats_priorities[priority].indicator;
    s->result.is_distress = priority == ATS_SS;
    if (input->original_size) {
        refuse_oversized(s, input->original_size);
    } else if (input->fault) {
        mtcu_swim_refuse(s, mtcu_text(c, "%s", input->fault), NULL);
    } else if (s->failure) {
        mtcu_swim_refuse(s, mtcu_text(c, "its conversion failed: %s", x4_strerror(s->failure)),
                         REPORT_FAILURE);
    } else if (convert(s, m, priority)) {
        s->result.ipm_id = c->id;
        s->result.action =
            s->result.is_refused ? "converted for the known recipients only" : "converted";
        s->headline = "Message from SWIM sent to the AMHS with changes";
    }
    if (mtcu_swim_needs_notice(s))
        mtcu_swim_send_notice(s, (struct attachment){.octets = input->original,
                                                     .whole_size = input->original_size,
                                                     .name = "message.amqp",
                                                     .is_truncated = input->original_size > 0});
    return mtcu_swim_end(s);
}

int mtcu_swim_to_amhs(const struct mtcu_swim *gateway, const struct mtcu_swim_input *input,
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
