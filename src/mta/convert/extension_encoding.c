/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the encoding of extensions that a peer can read, from what it sends, accepts and refuses. A
 * refusal never says that extensions were its reason, and a temporary fault looks the same. So an
 * object is offered more than once in each encoding, first in those that lose nothing, and what is
 * concluded from refusals holds only for a while. This file also recognizes the MTA's own probes
 * for a peer's encoding, and the reports on them. */
#include "mta/convert/extension_encoding.h"

#include "mta/config/identifiers.h"
#include "mta/retain/sweep.h"
#include "mta/work/work.h"

/* Each denial of a copy, which is a refusal or a hang-up, adds strikes against its encoding. At
 * ENOUGH strikes the encoding is given up for that object. A crash or a broken connection also
 * looks like a hang-up. So a hang-up counts less than a refusal as long as the copy is in its
 * original encoding, or in the one that the peer is known to read. */
enum { HANG_UP = 1, REFUSAL = 2, ENOUGH = 4 };

/* Hang-ups in a row over different objects, after which new objects begin with another encoding. */
enum { SUSPICION = 4, SUSPICION_AGAIN = 2 };

enum { OFFER_AGAIN_MS = 10 * 1000 };
enum { EXPLICIT_HOLDS_MS = 24 * 3600 * 1000, CRITICAL_HOLDS_MS = 3600 * 1000 };

/* ---- the extensions of an object ------------------------------------------------------------- */

static unsigned describe(const struct mts_extension *extension, bool with_trace)
{
    const int64_t number = mts_extension_id(extension).standard;
    const bool is_trace = number == MTS_EXT_INTERNAL_TRACE_INFORMATION;
    unsigned carries;
    struct ber_tlv type;

    if ((is_trace && !with_trace) || ber_single(extension->type, &type) != X4_OK)
        return 0;
    carries = type.constructed ? MTA_CARRIES_EXPLICIT : MTA_CARRIES_STANDARD;
    if (number == MTS_EXT_MESSAGE_SECURITY_LABEL || number == MTS_EXT_MESSAGE_TOKEN)
        carries |= MTA_CARRIES_LABEL;
    if (!ber_bit(&extension->criticality, MTS_FOR_TRANSFER) &&
        !ber_bit(&extension->criticality, MTS_FOR_DELIVERY))
        carries |= MTA_CARRIES_OPTIONAL | (is_trace ? 0 : MTA_CARRIES_MEANING);
    return carries;
}

static unsigned describe_all(const struct ber_list *extensions, bool with_trace)
{
    unsigned carries = 0;

    for (size_t i = 0; i < extensions->count; i++)
        carries |= describe(BER_ITEM(*extensions, struct mts_extension, i), with_trace);
    return carries;
}

static unsigned describe_report(const struct mts_apdu *apdu, bool with_trace)
{
    const struct mts_report_content *content = &apdu->report.content;
    unsigned carries = describe_all(&apdu->report.envelope.extensions, with_trace) |
                       describe_all(&content->extensions, true);

    for (size_t i = 0; i < content->recipients.count; i++)
        carries |= describe_all(
            &BER_ITEM(content->recipients, struct mts_reported_recipient, i)->extensions, true);
    return carries;
}

/* Looks only at the recipients in `only`, or at all if that is NULL. */
static unsigned describe_object(const struct mts_apdu *apdu, const struct mta_recipients *only,
                                bool with_trace)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);
    unsigned carries;

    if (!env)
        return describe_report(apdu, with_trace);
    carries = describe_all(&env->extensions, with_trace);
    for (size_t i = 0; i < (only ? only->count : env->recipients.count); i++) {
        const size_t index = only ? only->index[i] : i;

        if (index < env->recipients.count)
            carries |= describe_all(
                &BER_ITEM(env->recipients, struct mts_recipient, index)->extensions, true);
    }
    return carries;
}

unsigned mta_encoding_carries(const struct mta_work *w, enum p1_internal_trace trace)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    const struct ber_list *extensions = mts_apdu_extensions(&w->apdu);
    const bool has_trace = mts_extension_find(extensions, MTS_EXT_INTERNAL_TRACE_INFORMATION);
    const bool writes_trace = trace == P1_INTERNAL_ALL && (has_trace || *w->source != '\0');

    return describe_object(&w->apdu, env && p1_hides_others(env) ? &w->recipients : NULL,
                           trace == P1_INTERNAL_ALL) |
           (writes_trace ? MTA_CARRIES_STANDARD : 0) |
           (writes_trace && !has_trace ? MTA_CARRIES_OPTIONAL : 0);
}

/* ---- the choice ------------------------------------------------------------------------------ */

/* The encodings to try for one object, in their order; at least one. */
struct ladder {
    enum p1_extensions step[MTA_ENCODINGS];
    size_t count;
};

static void add_step(struct ladder *ladder, enum p1_extensions encoding, bool if_so)
{
    if (if_so)
        ladder->step[ladder->count++] = encoding;
}

static struct ladder ladder_for(const struct mta_peer_profile *profile, enum mta_reads reads,
                                unsigned carries, bool confirms_unread)
{
    const bool may_drop = carries & MTA_CARRIES_OPTIONAL && !(carries & MTA_CARRIES_LABEL);
    struct ladder ladder = {.count = 0};

    if (reads == MTA_READS_EXPLICIT) {
        /* The peer may only have relayed the explicit tags that we saw, so we try standard ones
         * second. We do not if the peer may be PP, which would confirm such a copy and then lose
         * it. */
        add_step(&ladder, P1_EXTENSIONS_EXPLICIT, true);
        add_step(&ladder, P1_EXTENSIONS_STANDARD, carries && !(confirms_unread && profile->shown));
        return ladder;
    }
    add_step(&ladder, P1_EXTENSIONS_CRITICAL,
             reads == MTA_READS_CRITICAL && (may_drop || !carries));
    add_step(&ladder, P1_EXTENSIONS_ALL, true);
    add_step(&ladder, P1_EXTENSIONS_EXPLICIT,
             reads != MTA_READS_ALL && carries & MTA_CARRIES_STANDARD);
    add_step(&ladder, P1_EXTENSIONS_STANDARD, carries & MTA_CARRIES_EXPLICIT);
    add_step(&ladder, P1_EXTENSIONS_CRITICAL, reads == MTA_READS_UNKNOWN && may_drop);
    return ladder;
}

/* Returns the first step that has not been given up. If all have, it returns ladder->count, and
 * extensions are evidently not why the peer denies the object. */
static size_t next_step(const struct ladder *ladder, const struct mta_item *item)
{
    size_t i = 0;

    while (i < ladder->count && item->strikes[ladder->step[i]] >= ENOUGH)
        i++;
    return i;
}

static bool was_denied(const struct mta_item *item)
{
    for (size_t i = 0; i < MTA_ENCODINGS; i++) {
        if (item->strikes[i])
            return true;
    }
    return false;
}

/* Counts the hang-ups in a row over different objects. They do not count if the peer could not be
 * reached afterwards, because that explains them better. */
static unsigned evidence(const struct mta_queue *q)
{
    return q->profile.open_failures == q->open_failures ? q->profile.evidence : 0;
}

/* An object that was denied goes behind the others, and each hang-up lengthens the pause between
 * calls. So in a long queue no object would ever get to its second encoding. Instead, hang-ups over
 * different objects add up, and new objects begin at a later step. */
static size_t suspected_step(const struct ladder *ladder, const struct mta_queue *q)
{
    size_t step = evidence(q) / SUSPICION;

    if (q->profile.hint != MTA_READS_UNKNOWN && evidence(q) >= SUSPICION_AGAIN)
        step = q->profile.hint == MTA_READS_CRITICAL ? ladder->count
                                                     : (evidence(q) + SUSPICION_AGAIN) / SUSPICION;
    return step < ladder->count ? step : ladder->count - 1;
}

enum p1_extensions mta_encoding_choose(const struct mta_work *w, const struct mta_peer *peer)
{
    const struct mta_item *item = w->replaced;
    const struct mta_peer_profile *profile = &item->queue->profile;
    const enum mta_reads reads = mta_profile_reads(profile, mta_wall(w->mta));
    const struct ladder ladder = ladder_for(
        profile, reads, mta_encoding_carries(w, peer->internal_trace), peer->confirms_unread);
    const size_t step = reads == MTA_READS_UNKNOWN && !was_denied(item)
                            ? suspected_step(&ladder, item->queue)
                            : next_step(&ladder, item);

    return ladder.step[step < ladder.count ? step : 0];
}

/* ---- learning from what the peer refuses ----------------------------------------------------- */

static void add_evidence(struct mta_queue *q, const struct mta_encoding_offer *offer)
{
    if (q->profile.hang_ups !=
        offer->hang_ups) /* one crash ends all transfers that are under way */
        return;
    q->profile.hang_ups++;
    q->profile.evidence = evidence(q) + 1;
    q->profile.open_failures = q->open_failures;
}

static unsigned weight_of(const struct ladder *ladder, enum p1_extensions encoding, bool hung_up)
{
    if (encoding == P1_EXTENSIONS_CRITICAL)
        return ENOUGH;
    return hung_up && (encoding == P1_EXTENSIONS_ALL || encoding == ladder->step[0]) ? HANG_UP
                                                                                     : REFUSAL;
}

void mta_encoding_denied(struct mta *mta, struct mta_item *item,
                         const struct mta_encoding_offer *offer, struct mta_failed *failed)
{
    const bool hung_up = failed->dropped || failed->hung_up;
    struct mta_peer_profile *profile = &item->queue->profile;
    const struct ladder ladder = ladder_for(profile, mta_profile_reads(profile, mta_wall(mta)),
                                            offer->carries, offer->confirms_unread);
    uint8_t *strikes = &item->strikes[offer->encoding];
    const bool first = !was_denied(item);
    size_t next;

    if (!offer->carries || offer->encoding == P1_EXTENSIONS_CRITICAL)
        profile->evidence = 0; /* so extensions are not the reason */
    else if (first && hung_up)
        add_evidence(item->queue, offer);
    if (!offer->adapts || !offer->carries || *strikes >= ENOUGH ||
        (ladder.count == 1 && ladder.step[0] == offer->encoding))
        return;
    *strikes = (uint8_t)(*strikes + weight_of(&ladder, offer->encoding, hung_up));
    item->hung_up |= hung_up;
    next = next_step(&ladder, item);
    if (*strikes >= ENOUGH && offer->encoding != P1_EXTENSIONS_CRITICAL) {
        item->form = 0; /* a peer that had this copy would have recognized it by now */
        item->denials = MTA_CONCLUSIVE_DENIALS;
    }
    if (first || next == ladder.count)
        return;
    if (ladder.step[next] == P1_EXTENSIONS_CRITICAL) {
        failed->early = false; /* a temporary fault gets the whole retry interval to end */
        return;
    }
    failed->uncounted = true;
    if (failed->delay_ms > OFFER_AGAIN_MS)
        failed->delay_ms = OFFER_AGAIN_MS;
}

/* ---- learning from what the peer accepts ----------------------------------------------------- */

static void set_reads(struct mta_peer_profile *profile, enum mta_reads reads, bool shown,
                      int64_t until_ms)
{
    profile->reads = reads;
    profile->shown = shown;
    profile->until_ms = until_ms;
    profile->hint = until_ms ? reads : MTA_READS_UNKNOWN;
}

static bool has_standard_types(const struct mta_encoding_offer *offer)
{
    return offer->encoding == P1_EXTENSIONS_STANDARD
               ? offer->carries != 0
               : offer->encoding == P1_EXTENSIONS_ALL && offer->carries & MTA_CARRIES_STANDARD;
}

bool mta_encoding_may_go_unread(const struct mta_queue *queue,
                                const struct mta_encoding_offer *offer)
{
    return offer->adapts && offer->confirms_unread && has_standard_types(offer) &&
           !(queue->profile.shown && queue->profile.reads == MTA_READS_ALL);
}

static void took_standard(struct mta_peer_profile *profile, const struct mta_encoding_offer *offer)
{
    if (profile->reads != MTA_READS_ALL && !(offer->confirms_unread && profile->shown))
        set_reads(profile, MTA_READS_ALL, !offer->confirms_unread, 0);
}

/* The peer has accepted another encoding after denials, but it may just have recovered from a
 * fault. So the next object is offered as usual, unless this has happened before, or the signs are
 * strong and the other encoding loses nothing. */
static void took_instead(struct mta *mta, const struct mta_item *item, enum mta_reads reads)
{
    struct mta_peer_profile *profile = &item->queue->profile;
    const bool suspected = evidence(item->queue) >= SUSPICION_AGAIN;
    const bool lossless = reads == MTA_READS_EXPLICIT;
    const int64_t now = mta_wall(mta);

    if (mta_profile_reads(profile, now) != MTA_READS_UNKNOWN || !(suspected || was_denied(item)))
        return;
    if (profile->hint == reads || (lossless && (suspected || item->hung_up)))
        set_reads(profile, reads, false, now + (lossless ? EXPLICIT_HOLDS_MS : CRITICAL_HOLDS_MS));
    profile->hint = reads;
}

/* An event is logged for each object that has lost extensions. If it has lost only the internal
 * trace, that is logged only until we have concluded that the peer reads no optional extensions. */
static void log_left_out(struct mta *mta, struct mta_queue *queue,
                         const struct mta_encoding_offer *offer, const char *mts_id)
{
    const int64_t now = mta_wall(mta);

    queue->profile.left_out++;
    queue->profile.left_out_ms = now;
    if (offer->carries & MTA_CARRIES_MEANING ||
        mta_profile_reads(&queue->profile, now) != MTA_READS_CRITICAL)
        LOG_EVENT(mta->log, now, EVENT_EXTENSIONS_LEFT_OUT, EV_STR("connector", queue->dn),
                  EV_STR("mts-id", mts_id));
}

void mta_encoding_taken(struct mta *mta, const struct mta_item *item,
                        const struct mta_encoding_offer *offer, const char *mts_id)
{
    struct mta_queue *queue = item->queue;

    if (!offer->adapts || !offer->carries)
        return;
    if (offer->encoding == P1_EXTENSIONS_EXPLICIT) {
        took_instead(mta, item, MTA_READS_EXPLICIT);
    } else if (offer->encoding == P1_EXTENSIONS_CRITICAL) {
        if (!(offer->carries & MTA_CARRIES_OPTIONAL))
            return;
        log_left_out(mta, queue, offer, mts_id);
        took_instead(mta, item, MTA_READS_CRITICAL);
    } else if (has_standard_types(offer)) {
        took_standard(&queue->profile, offer);
    }
    queue->profile.evidence = 0;
    mta_profile_save(mta, queue);
}

/* ---- learning from what the peer sends ------------------------------------------------------- */

void mta_encoding_learn(const struct mta_work *w, struct mta_queue *queue)
{
    const struct ber_list *trace = mts_apdu_trace(&w->apdu);
    const struct ber_list *extensions = mts_apdu_extensions(&w->apdu);
    const unsigned carries = describe_object(&w->apdu, NULL, true);
    struct mta_peer_profile *profile = &queue->profile;
    const bool was_shown = profile->shown, was_trusted = profile->reads == MTA_READS_ALL;
    /* An object that the peer relays from another domain may still have that domain's encoding, and
     * so says little about the peer. But an internal trace is written anew by whoever passes it on.
     */
    const bool may_be_foreign =
        trace->count > 1 &&
        (was_shown || !mts_extension_find(extensions, MTS_EXT_INTERNAL_TRACE_INFORMATION));

    if (carries & MTA_CARRIES_STANDARD)
        set_reads(profile, MTA_READS_ALL, true, 0);
    else if (carries && !(was_trusted && may_be_foreign))
        set_reads(profile, MTA_READS_EXPLICIT, true, 0);
    if (was_shown || !profile->shown)
        return;
    mta_sweep_expect(w->mta->discard_review);
    if (was_trusted && profile->reads == MTA_READS_EXPLICIT)
        LOG_EVENT(w->mta->log, mta_wall(w->mta), EVENT_PERHAPS_UNREAD,
                  EV_STR("connector", queue->dn));
}

/* ---- our own probes -------------------------------------------------------------------------- */

static bool is_probe_identifier(const struct mta *mta, const struct mts_identifier *id)
{
    const struct slice suffix = SLICE_LIT(MTA_ENCODING_PROBE_SUFFIX);

    return id->local.len > suffix.len &&
           slice_eq(slice_from(id->local, id->local.len - suffix.len), suffix) &&
           mta_is_own_identifier(mta, id);
}

bool mta_is_encoding_probe(const struct mta_work *w)
{
    return w->kind == STORE_PROBE && is_probe_identifier(w->mta, &w->apdu.probe.identifier);
}

bool mta_is_encoding_probe_report(const struct mta_work *w)
{
    return w->kind == STORE_REPORT && is_probe_identifier(w->mta, &w->apdu.report.content.subject);
}
