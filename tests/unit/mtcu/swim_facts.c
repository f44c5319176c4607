/* SPDX-License-Identifier: Apache-2.0 */
/* See swim_facts.h. */
#include "swim_facts.h"

#include "aviation/amhs/address/address.h"
#include "ipm/convert/convert.h"
#include "ipm/open/ats.h"
#include "mts/report.h"
#include "mts/time.h"

#include <stdio.h>

/* Facts may contain line ends, so they are separated by NUL. */
static struct buf facts;

static void fact(const char *key, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void fact(const char *key, const char *format, ...)
{
    static char value[64 * 1024];

    FORMAT_ARGUMENTS(value, sizeof(value), format);
    buf_printf(&facts, "%s=%s", key, value);
    buf_u8(&facts, 0);
}

static void optional_fact(const char *key, struct slice value)
{
    if (value.len)
        fact(key, "%.*s", SLICE_ARG(value));
}

static struct slice loaded(struct ipm_source source)
{
    struct slice octets;

    MUST(!ipm_source_load(&source, SIZE_MAX, &arena, &octets));
    return octets;
}

static const char *letters_of(const struct or_name *name)
{
    static const struct amhs_tables *tables;
    struct amhs_mapped mapped;

    if (!tables)
        tables = swim_gateway().common.tables;
    MUST(name);
    (void)amhs_to_letters(tables, &name->address, &mapped);
    return arena_str(&arena, slice_str(mapped.letters));
}

static void describe_copy(const struct mtcu_swim_copy *copy)
{
    const struct swim_message *m = &copy->message;

    MUST(slice_eq(m->to, slice_str(copy->target)) && m->creation_ms == NOW_MS);
    for (size_t i = 0; i < copy->recipient_count; i++)
        fact("position", "%zu %s", copy->recipients[i], copy->target);
    fact("copy", "%s %.*s", copy->target, SLICE_ARG(m->properties[SWIM_RECIPIENTS]));
    fact("amqp-priority", "%u", m->priority);
    optional_fact("content-type", m->content_type);
    fact(m->body_kind == SWIM_TEXT_BODY ? "text" : "data", "%.*s", SLICE_ARG(m->body));
    for (enum swim_property p = 0; p < SWIM_PROPERTY_COUNT; p++)
        optional_fact(swim_property_name(p), m->properties[p]);
}

static void describe_report(const struct mts_report_content *report)
{
    fact("reported", "%zu", report->recipients.count);
    BER_FOR(const struct mts_reported_recipient, r, report->recipients) {
        const struct mts_non_delivery_report *failure = &r->last_trace.report_type.non_delivery;

        if (r->last_trace.report_type.which == MTS_REPORT_DELIVERY)
            fact("delivered", "%d", (int)r->number);
        else
            fact("failed", "%d %d/%d", (int)r->number, (int)failure->reason,
                 (int)failure->diagnostic.value);
        optional_fact("supplementary", r->supplementary);
    }
}

static void describe_notice(const struct mts_message *m, const struct ipm_opened *ipm,
                            struct slice original)
{
    const struct mts_recipient *to = m->envelope.recipients.items;
    const struct ats ats = ats_peek(m->content);
    struct or_address position;

    MUST(!or_address_parse(SLICE_LIT(CONTROL_POSITION), &arena, &position, NULL));
    MUST(m->envelope.recipients.count == 1 && or_address_equal(&to->name.address, &position));
    MUST(or_address_equal(&m->envelope.originator.address, &position));
    MUST(mts_report_rule(&to->indicators)->user_failure);
    MUST(ats_is_distress(&ats) == (m->envelope.priority == MTS_URGENT));
    fact("notice-subject", "%s", ipm->subject);
    fact("notice-priority", "%s", ats_is_distress(&ats) ? "SS" : "none");
    optional_fact("notice-text", loaded(ipm->parts[0].data));
    if (ipm->part_count < 2)
        return;
    MUST(slice_starts_with(original, loaded(ipm->parts[1].data)));
    if (ipm->parts[1].data.len == original.len)
        fact("attached", "whole");
    else
        fact("attached", "%zu", (size_t)ipm->parts[1].data.len);
}

static void describe_envelope(const struct mts_envelope *e)
{
    const struct ipm_types types = ipm_types_of(e->original_eits);

    fact("from", "%s", letters_of(&e->originator));
    fact("recipients", "%zu", e->recipients.count);
    BER_FOR(const struct mts_recipient, r, e->recipients) {
        const struct mts_report_rule *rule = mts_report_rule(&r->indicators);

        MUST(rule->user_failure && !rule->on_success && mts_responsible(r));
        fact("to", "%s", letters_of(&r->name));
    }
    MUST(e->content_type.built_in == MTS_CONTENT_P22);
    MUST(ber_bit(&e->indicators, MTS_ALTERNATE_RECIPIENT_ALLOWED));
    fact("mts-priority", "%s", (const char *[]){"normal", "non-urgent", "urgent"}[e->priority]);
    if (types.built_in)
        fact("eit", "%s", types.built_in == 1u << MTS_EIT_IA5_TEXT ? "ia5" : "other");
    if (types.file)
        fact("eit", "file");
    for (unsigned i = 0; i < types.set_count; i++)
        fact("eit", "set %u", types.sets[i]);
}

static void describe_file(const struct ipm_opened_part *part)
{
    optional_fact("file", loaded(part->data));
    optional_fact("file-name", part->about.is_named_by_description ? SLICE_NONE : part->about.name);
    optional_fact("file-date", part->about.modified);
    optional_fact("application", part->about.application);
    optional_fact("description", part->about.description);
    if (part->about.size >= 0)
        fact("file-size", "%d", (int)part->about.size);
}

static void describe_message(const struct ipm_opened *ipm)
{
    const struct ipm_heading *h = ipm->heading;
    struct ipm_source text;
    struct ats ats;
    char time[24];

    MUST(!ats_read(ipm, &arena, &ats) && ipm->part_count == 1);
    MUST(ats.is_extended == !ats.header_len);
    fact("heading-from", "%s", letters_of(h->originator->formal_name));
    fact("this-ipm", "%s %.*s", letters_of(h->this_ipm.user),
         SLICE_ARG(h->this_ipm.user_relative_identifier));
    BER_FOR(const struct ipm_recipient_specifier, r, h->primary_recipients)
        fact("requests", "%s%s", ber_bit(&r->notification_requests, 0) ? "rn" : "",
             ber_bit(&r->notification_requests, 1) ? " nrn" : "");
    fact("service", "%s", ats.is_extended ? "extended" : "basic");
    if (slice_find(h->raw, ats_precedence_policy))
        fact("policy", "1.3.27.8.0.0");
    fact("pri", "%s", ats_priorities[ats.priority].indicator);
    fact("ft", "%s", ats.filing_time);
    mts_time_print_iso(ats.filed_ms, time);
    if (ats.is_extended)
        fact("filed", "%s", time);
    optional_fact("ohi", ats.optional_data);
    optional_fact("subject", slice_str(ipm->subject));
    fact("part", "%s", ipm->parts[0].about.type);
    if (ipm->parts[0].about.kind == IPM_PART_FILE) {
        describe_file(&ipm->parts[0]);
        return;
    }
    MUST(!ats_text(ipm, &ats, &arena, &text));
    optional_fact("text", loaded(text));
}

static void describe(const struct mtcu_swim_result *r, struct slice original)
{
    fact("action", "%s", r->action);
    fact("refused", "%s", r->is_refused ? "yes" : "no");
    fact("copies", "%zu", r->copy_count);
    optional_fact("priority", slice_str(r->priority));
    optional_fact("originator", slice_str(r->originator));
    optional_fact("logged-to", slice_str(r->recipients));
    optional_fact("subject-id", slice_str(r->subject_id));
    optional_fact("mts-id", slice_str(r->mts_id));
    optional_fact("ipm-id", slice_str(r->ipm_id));
    optional_fact("notice", slice_str(r->notice));
    for (size_t i = 0; i < r->copy_count; i++)
        describe_copy(&r->copies[i]);
    for (size_t i = 0; i < r->apdu_count; i++) {
        struct ipm_opened ipm;
        struct mts_apdu apdu;

        MUST(!mts_apdu_decode(r->apdus[i], &arena, &apdu, NULL));
        if (mts_apdu_kind(&apdu) == MTS_REPORT) {
            describe_report(&apdu.report.content);
            continue;
        }
        MUST(!ipm_open_slice(apdu.message.content, &arena, &ipm));
        if (r->notice && i + 1 == r->apdu_count) {
            describe_notice(&apdu.message, &ipm, original);
        } else {
            describe_envelope(&apdu.message.envelope);
            describe_message(&ipm);
        }
    }
}

static bool is_fact(struct slice item)
{
    const size_t key_len = strcspn(arena_str(&arena, item), "=~");
    const struct slice key = slice_sub(item, 0, key_len), wanted = slice_from(item, key_len + 1);

    for (struct slice rest = buf_view(&facts); rest.len;) {
        struct slice value = slice_take_until(&rest, '\0');

        if (!slice_eq(slice_take_until(&value, '='), key))
            continue;
        if (key_len == item.len)
            return true;
        if (item.p[key_len] == '=' ? slice_eq(value, wanted) : slice_find(value, wanted) != NULL)
            return true;
    }
    return false;
}

bool has_facts(const struct mtcu_swim_result *result, struct slice original, const char *expected)
{
    bool holds = true;

    buf_init(&facts, SIZE_MAX);
    describe(result, original);
    for (struct slice rest = slice_str(expected); rest.len;) {
        const struct slice item = slice_take_until(&rest, '|');
        const bool is_negated = slice_has_prefix(item, "!");

        if (is_fact(slice_from(item, is_negated)) != is_negated)
            continue;
        fprintf(stderr, "not true: %.*s\n", SLICE_ARG(item));
        holds = false;
    }
    if (!holds)
        fprintf(stderr, "in the row: %s\n", expected);
    for (struct slice rest = slice_sub(buf_view(&facts), 0, 4096); !holds && rest.len;) {
        const struct slice line = slice_take_until(&rest, '\0');

        fprintf(stderr, "    %.*s\n", SLICE_ARG(line));
    }
    buf_free(&facts);
    return holds;
}

const char *repeated(const char *text, size_t count, const char *separator)
{
    struct buf all;

    buf_init(&all, SIZE_MAX);
    for (size_t i = 0; i < count; i++) {
        buf_text(&all, i ? separator : "");
        buf_text(&all, text);
    }
    return arena_keep_str(&arena, &all);
}

const char *many_addresses(const char *location, size_t count)
{
    struct buf all;

    buf_init(&all, SIZE_MAX);
    for (size_t i = 0; i < count; i++) {
        buf_printf(&all, "%s%s", i ? "," : "", location);
        for (size_t unit = (size_t)26 * 26 * 26; unit; unit /= 26)
            buf_u8(&all, 'A' + (unsigned)(i / unit % 26));
    }
    return arena_keep_str(&arena, &all);
}
