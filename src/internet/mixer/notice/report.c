/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the X.400 reports that the gateway itself originates: for recipients that it cannot pass
 * on or that the mail server refuses, as the answer to a probe, and for the results that a DSN has
 * brought. A report that is made again has the same octets, so that the MTA recognises the
 * duplicate. An SMTP refusal is turned into a recipient's outcome here too. */
#include "base/ascii.h"
#include "base/limits.h"
#include "internet/mixer/date.h"
#include "internet/mixer/identifier.h"
#include "internet/mixer/notice/codes.h"
#include "internet/mixer/notice/notice.h"
#include "internet/mixer/outcome.h"
#include "internet/mixer/to_internet/message.h"

/* A report that is too large is split in halves. All recipients and their texts fit after this many
 * splits. If a part still does not, the subject has fields of megabytes that each report repeats,
 * and no report is made. */
enum { HALVINGS_MAX = 3 };

/* Finds the latest time in the traces of the subject. It stands in for the present, because the
 * clock would give other octets when the report is made again. */
static int last_seen(const struct mixer *m, const struct mts_envelope *subject, int64_t *ms)
{
    int error = X4_OK;
    const struct ber_list internal = mts_internal_trace(&subject->extensions, m->arena, &error);
    struct mixer_time outer = mixer_trace_time(m, &subject->trace), inner = {.ms = MTS_NO_TIME};

    BER_FOR(const struct mts_trace_element, e, subject->trace) {
        if (!mixer_utctime_read(e->info.deferred_time, m->now_ms, &outer))
            mixer_utctime_read(e->info.arrival_time, m->now_ms, &outer);
    }
    for (size_t i = 0; i < internal.count; i++)
        mixer_utctime_read(BER_ITEM(internal, struct mts_trace_element, i)->info.arrival_time,
                           m->now_ms, &inner);
    *ms = inner.ms > outer.ms ? inner.ms : outer.ms;
    return error;
}

/* Makes a PrintableString of a text, in such a way that addresses in it stay readable and words
 * stay apart. */
static int make_printable(const struct mixer *m, const char **text)
{
    char out[MIXER_TEXT + 2];
    size_t len = 0;

    for (const char *c = *text; c && *c && len < MTS_UB_SUPPLEMENTARY_INFO; c++) {
        if (*c == '@' || *c == '_') {
            out[len++] = '(';
            out[len++] = *c == '@' ? 'a' : 'u';
            out[len++] = ')';
        } else {
            out[len++] = (char)(ascii_is_printablestring((uint8_t)*c) ? *c : ' ');
        }
    }
    out[len] = '\0';
    *text = arena_str(m->arena, slice_str(out));
    return *text ? X4_OK : X4_ENOMEM;
}

/* The identifier is a digest of all else in the report, so the report is built twice. */
static int build(const struct mixer *m, struct mts_report_params p, enum mts_report_class class,
                 struct buf *out)
{
    struct arena scratch;
    int error;

    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    p.identifier = (struct mts_identifier){.gdi = p.own->gdi, .local = SLICE_LIT("-")};
    error = mts_report_build(&p, class, &scratch, out);
    if (!error)
        error = mixer_derive_mts_id(m, buf_view(out), 0, &p.identifier);
    if (!error) {
        arena_reset(&scratch);
        buf_reset(out);
        error = mts_report_build(&p, class, &scratch, out);
    }
    if (error == X4_ENOMEM)
        error = arena_error(&scratch);
    arena_free(&scratch);
    return error;
}

static int report_class(const struct mixer *m, struct mixer_findings *findings,
                        struct mts_report_params p, enum mts_report_class class, unsigned halvings)
{
    static const size_t only_recipient = 0;
    const struct ipm_source *content = findings->subject.content;
    struct mixer_apdu apdu = {.covers = &only_recipient,
                              .cover_count = findings->of_dsn,
                              .left_out = findings->of_dsn ? NOTICE_LEFT_OUT : NULL};
    struct mts_report_params rest = p;
    struct buf stored;
    bool fits;
    int error;

    if (halvings > HALVINGS_MAX || !mts_report_due(&p, class))
        return X4_OK;
    if (content && mts_report_returns_content(&p, class, content->len, LIMIT_MIXER_RETURNED))
        apdu.content = content;
    buf_init(&stored, LIMIT_ENVELOPE - LIMIT_CHUNK); /* MTAs add their trace */
    error = build(m, p, class, &stored);
    fits = error != X4_ELIMIT;
    apdu.stored = buf_view(&stored);
    if (!error)
        error = findings->sink->take(findings->sink->ctx, &apdu);
    buf_free(&stored);
    findings->reports += fits;
    if (fits)
        return error;
    p.outcome_count /= 2;
    rest.outcomes += p.outcome_count;
    rest.outcome_count -= p.outcome_count;
    error = report_class(m, findings, p, class, halvings + 1);
    return error ? error : report_class(m, findings, rest, class, halvings + 1);
}

int mixer_report_findings(const struct mixer *m, struct mixer_findings *findings)
{
    struct mts_report_params p = {.own = &m->settings->own,
                                  .now_ms = findings->time_ms,
                                  .subject = findings->subject.apdu,
                                  .outcomes = findings->outcomes,
                                  .outcome_count = findings->count};
    int error = last_seen(m, mts_apdu_envelope(p.subject), &p.subject_arrival_ms);

    for (size_t i = 0; i < findings->count && !error; i++)
        error = make_printable(m, &findings->outcomes[i].supplementary);
    if (!error)
        error = report_class(m, findings, p, MTS_REPORT_PLAIN, 0);
    return error ? error : report_class(m, findings, p, MTS_REPORT_AUDITED, 0);
}

int mixer_report(const struct mixer *m, const struct mixer_object *object,
                 const struct mixer_outcome *outcomes, const struct mixer_apdu_sink *sink)
{
    const struct mts_envelope *subject = mts_apdu_envelope(object->apdu);
    struct mixer_findings f = {.sink = sink, .subject = *object};

    if (!subject)
        return X4_OK;
    f.outcomes = arena_array(m->arena, subject->recipients.count, sizeof(*f.outcomes));
    if (!f.outcomes || last_seen(m, subject, &f.time_ms))
        return X4_ENOMEM;
    for (size_t i = 0; i < subject->recipients.count; i++) {
        const struct mixer_outcome *o = &outcomes[i];

        if (o->fate == MIXER_FAILED || o->fate == MIXER_DELIVERABLE)
            f.outcomes[f.count++] = (struct mts_outcome){.recipient = i,
                                                         .delivered = o->fate == MIXER_DELIVERABLE,
                                                         .delivery_ms = f.time_ms,
                                                         .type_of_user = MTS_USER_OTHER,
                                                         .reason = o->reason,
                                                         .diagnostic = o->diagnostic,
                                                         .supplementary = o->text};
    }
    return mixer_report_findings(m, &f);
}

void mixer_outcome_of_reply(const struct smtp_reply *reply, struct mixer_outcome *out)
{
    const struct smtp_status s = reply->status;
    const struct mixer_code code = mixer_code_of_status(s, reply->text);

    mixer_outcome_fail(out, (int)code.reason, (int)code.diagnostic, "%u %u.%u.%u %s", reply->code,
                       s.class, s.subject, s.detail, reply->text);
}

/* A probe is answered from its envelope alone (RFC 2156 5.3.9). Its encoded information types need
 * no check, because any body part can cross, if need be as application/x400-bp. */
int mixer_answer_probe(const struct mixer *m, const struct mts_envelope *probe,
                       struct mixer_outcome *outcomes)
{
    const char **addresses = arena_array(m->arena, probe->recipients.count, sizeof(*addresses));
    const int64_t len = probe->content_length.present ? probe->content_length.value : 0;
    int error;

    if (!addresses)
        return X4_ENOMEM;
    error = mixer_check_envelope(m, probe, len > 0 ? (uint64_t)len : 0, outcomes, addresses);
    for (size_t i = 0; i < probe->recipients.count; i++) {
        if (outcomes[i].fate == MIXER_PASSED)
            mixer_outcome_set(&outcomes[i], MIXER_DELIVERABLE, "probe answered by gateway");
    }
    return error;
}
