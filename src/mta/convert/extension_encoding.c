/* SPDX-License-Identifier: Apache-2.0 */
/* Detects which encoding of extensions a peer supports, from the extensions that it has generated
 * or has demonstrably decoded (extension_encoding.h). */
#include "mta/convert/extension_encoding.h"

#include "mta/config/identifiers.h"
#include "mta/work/work.h"

/* ---- the extensions of an object ------------------------------------------------------------- */

static unsigned encoding_of(const struct mts_extension *extension, bool with_trace)
{
    const bool is_trace =
        mts_extension_id(extension).standard == MTS_EXT_INTERNAL_TRACE_INFORMATION;
    struct ber_tlv type;

    if (is_trace && !with_trace)
        return 0;
    if (ber_single(extension->type, &type) != X4_OK)
        return 0;
    return type.constructed ? MTA_CARRIES_EXPLICIT : MTA_CARRIES_STANDARD;
}

static unsigned encodings_of_list(const struct ber_list *extensions, bool with_trace)
{
    unsigned carries = 0;

    for (size_t i = 0; i < extensions->count; i++)
        carries |= encoding_of(BER_ITEM(*extensions, struct mts_extension, i), with_trace);
    return carries;
}

static unsigned encodings_of_report_content(const struct mts_report_content *content)
{
    unsigned carries = encodings_of_list(&content->extensions, true);

    for (size_t i = 0; i < content->recipients.count; i++)
        carries |= encodings_of_list(
            &BER_ITEM(content->recipients, struct mts_reported_recipient, i)->extensions, true);
    return carries;
}

/* Looks only at the recipients in `only`, or at all if that is NULL. */
static unsigned encodings_of_object(const struct mts_apdu *apdu, const struct mta_recipients *only,
                                    bool with_trace)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);
    unsigned carries;

    if (!env)
        return encodings_of_list(&apdu->report.envelope.extensions, with_trace) |
               encodings_of_report_content(&apdu->report.content);
    carries = encodings_of_list(&env->extensions, with_trace);
    for (size_t i = 0; i < (only ? only->count : env->recipients.count); i++) {
        const size_t index = only ? only->index[i] : i;

        if (index < env->recipients.count)
            carries |= encodings_of_list(
                &BER_ITEM(env->recipients, struct mts_recipient, index)->extensions, true);
    }
    return carries;
}

static unsigned encodings_of_copy(const struct mta_work *w, bool with_trace)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    return encodings_of_object(&w->apdu, env && p1_hides_others(env) ? &w->recipients : NULL,
                               with_trace);
}

bool mta_trace_records_actions(const struct mta_work *w)
{
    const struct ber_list *trace = mts_apdu_trace(&w->apdu);

    for (size_t i = 0; i < trace->count; i++) {
        if (mts_has_actions(&BER_ITEM(*trace, struct mts_trace_element, i)->info.other_actions))
            return true;
    }
    return false;
}

/* Returns true if the outbound copy includes any element of the object's internal trace. */
static bool passes_trace(const struct mta_work *w, enum p1_internal_trace trace)
{
    if (trace == P1_INTERNAL_FLAGGED)
        return mta_trace_records_actions(w);
    return trace == P1_INTERNAL_ALL;
}

static bool is_relayed_or_has_internal_trace(const struct mta_work *w)
{
    if (*w->source != '\0')
        return true;
    return mts_extension_find(mts_apdu_extensions(&w->apdu), MTS_EXT_INTERNAL_TRACE_INFORMATION);
}

unsigned mta_encoding_carries(const struct mta_work *w, enum p1_internal_trace trace)
{
    const bool writes_trace = trace == P1_INTERNAL_ALL && is_relayed_or_has_internal_trace(w);

    return encodings_of_copy(w, passes_trace(w, trace)) | (writes_trace ? MTA_CARRIES_STANDARD : 0);
}

/* A complete internal trace does not count, because p1/p1_trace.c always rewrites its type. */
bool mta_has_explicit_tags(const struct mta_work *w, enum p1_internal_trace trace)
{
    return encodings_of_copy(w, trace == P1_INTERNAL_FLAGGED) & MTA_CARRIES_EXPLICIT;
}

static bool stayed_in(const struct ber_list *trace, const struct mts_gdi *domain)
{
    for (size_t i = 0; i < trace->count; i++) {
        if (!mts_gdi_equal(&BER_ITEM(*trace, struct mts_trace_element, i)->gdi, domain))
            return false;
    }
    return true;
}

bool mta_is_own_plain_report(const struct mta_work *w, const struct mta_peer *peer)
{
    const struct mts_report_envelope *envelope = &w->apdu.report.envelope;

    if (passes_trace(w, peer->internal_trace) ||
        encodings_of_report_content(&w->apdu.report.content))
        return false;
    BER_FOR(const struct mts_extension, extension, envelope->extensions) {
        const int64_t type = mts_extension_id(extension).standard;

        if (type != MTS_EXT_REPORTING_MTA_NAME && type != MTS_EXT_INTERNAL_TRACE_INFORMATION)
            return false;
    }
    return stayed_in(&envelope->trace, &mta_identity(w->mta)->gdi);
}

/* ---- what the peer confirms ------------------------------------------------------------------ */

enum mta_encoding_risk mta_encoding_risk(const struct mta_work *w, const struct mta_peer *peer)
{
    const bool is_explicit = peer->extensions == P1_EXTENSIONS_EXPLICIT;
    const bool may_be_pp =
        peer->adapt_extensions && w->replaced->queue->profile.reads != MTA_READS_ALL;

    if (peer->to_1984 || peer->extensions == P1_EXTENSIONS_CRITICAL)
        return MTA_RISKS_NOTHING;
    if (!is_explicit && !may_be_pp)
        return MTA_RISKS_NOTHING;
    if (!mta_encoding_carries(w, peer->internal_trace))
        return MTA_RISKS_NOTHING;
    if (is_explicit)
        return MTA_RISKS_REFUSAL;
    return peer->confirms_unread ? MTA_RISKS_DISCARD : MTA_RISKS_ABORT;
}

void mta_encoding_taken(struct mta *mta, struct mta_queue *queue, enum mta_encoding_risk risk)
{
    if (risk == MTA_RISKS_ABORT && queue->profile.reads == MTA_READS_UNKNOWN) {
        queue->profile.reads = MTA_READS_ALL;
        mta_profile_save(mta, queue);
    }
}

/* ---- what the peer writes -------------------------------------------------------------------- */

/* Returns true if the whole internal trace was written in the peer's domain, in which case the peer
 * encoded it last. Several MTA names may mean several MTAs, or a single PP, which uses several
 * names for its own mail. is_strict requires a single name. */
static bool is_written_in(const struct ber_list trace, const struct mts_gdi *domain, bool is_strict)
{
    const struct mts_trace_element *steps = trace.items;

    for (size_t i = 0; i < trace.count; i++) {
        if (!mts_gdi_equal(&steps[i].gdi, domain))
            return false;
        if (is_strict && !slice_eq_nocase(steps[i].mta_name, steps[0].mta_name))
            return false;
    }
    return true;
}

static unsigned expected_encoding(enum mta_reads reads)
{
    if (reads == MTA_READS_ALL)
        return MTA_CARRIES_STANDARD;
    if (reads == MTA_READS_EXPLICIT)
        return MTA_CARRIES_EXPLICIT;
    return 0;
}

/* Returns the encodings of the extensions that the peer generated itself. Other extensions prove
 * nothing: a relay may copy their types unchanged, and a report may copy them from its subject. */
static unsigned written_by_peer(const struct mta_work *w, enum mta_reads known)
{
    const struct ber_list *trace = mts_apdu_trace(&w->apdu);
    const struct ber_list *extensions = mts_apdu_extensions(&w->apdu);
    const struct mts_extension *internal =
        mts_extension_find(extensions, MTS_EXT_INTERNAL_TRACE_INFORMATION);
    const struct mts_gdi *domain;
    struct ber_list steps;

    if (!trace->count)
        return 0;
    if (internal && encoding_of(internal, true) == expected_encoding(known))
        return 0; /* the usual case, in which the trace need not be decoded */
    domain = &BER_ITEM(*trace, struct mts_trace_element, trace->count - 1)->gdi;
    steps = mts_internal_trace(extensions, w->arena, NULL);
    /* PP can be configured to leave its internal trace empty, which counts as none. */
    if (steps.count)
        return is_written_in(steps, domain, known != MTA_READS_UNKNOWN)
                   ? encoding_of(internal, true)
                   : 0;
    /* Without an internal trace, the object may have come from another MTA in the peer's domain.
     * Such weak evidence must not override proof that the peer supports the X.411 encoding. */
    if (known == MTA_READS_ALL || !stayed_in(trace, domain))
        return 0;
    return w->kind == STORE_REPORT ? encodings_of_list(extensions, true)
                                   : encodings_of_object(&w->apdu, NULL, true);
}

/* PP adds its internal trace, with its tag, to every object that it sends over 1988 P1. */
static bool cannot_come_from_pp(const struct mta_work *w)
{
    return mts_apdu_trace(&w->apdu)->count &&
           !(encodings_of_object(&w->apdu, NULL, true) & MTA_CARRIES_EXPLICIT);
}

void mta_encoding_learn(const struct mta_work *w, struct mta_queue *queue)
{
    struct mta_peer_profile *profile = &queue->profile;
    const enum mta_reads before = profile->reads;
    const unsigned written = written_by_peer(w, before);

    if (written)
        profile->reads = written & MTA_CARRIES_STANDARD ? MTA_READS_ALL : MTA_READS_EXPLICIT;
    else if (before == MTA_READS_UNKNOWN && cannot_come_from_pp(w))
        profile->reads = MTA_READS_ALL;
    mta_profile_follow_encoding(queue, before);
}

/* ---- test messages --------------------------------------------------------------------------- */

static bool is_test_identifier(const struct mta *mta, const struct mts_identifier *id)
{
    /* Unambiguous, because users cannot choose MTS identifiers. */
    const struct slice suffix = SLICE_LIT(MTA_ENCODING_TEST_SUFFIX);

    return id->local.len > suffix.len &&
           slice_eq(slice_from(id->local, id->local.len - suffix.len), suffix) &&
           mta_is_own_identifier(mta, id);
}

bool mta_is_encoding_test(const struct mta_work *w)
{
    return w->kind != STORE_REPORT && is_test_identifier(w->mta, mts_apdu_identifier(&w->apdu));
}

bool mta_is_encoding_test_report(const struct mta_work *w)
{
    return w->kind == STORE_REPORT && is_test_identifier(w->mta, &w->apdu.report.content.subject);
}
