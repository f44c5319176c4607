/* SPDX-License-Identifier: Apache-2.0 */
/* After a start it is learnt again from the first objects. Only items keep the traits by which
 * their copies are made. */
#include "mta/peer.h"

#include "base/error.h"
#include "mta/terms.h"

/* Evidence that a peer cannot read extensions. A crash or a broken line looks like a hang-up. */
enum { HANG_UP = 1, REFUSAL = 2, ENOUGH = 4 };

/* Stores have this layout. */
enum { TRAIT_READS = 3, TRAIT_ELSEWHERE = 4 };

/* Bits of a form; the rest are enum p1_extensions and enum p1_internal_trace. */
enum {
    FORM_TRACE_SHIFT = 2,
    FORM_CHOICE = 3,
    FORM_STRIPPED = 1 << 4,
    FORM_1984 = 1 << 5,
    FORM_P2 = 1 << 6,
    FORM_KNOWN = 1 << 7,
};

/* ---- all extensions of an object ------------------------------------------------------------- */

/* Calls fn for each extension until it returns true. */
typedef bool (*extension_fn)(void *ctx, const struct mts_extension *extension);

static bool each_of(const struct ber_list *extensions, extension_fn fn, void *ctx)
{
    for (size_t i = 0; i < extensions->count; i++) {
        if (fn(ctx, BER_ITEM(*extensions, struct mts_extension, i)))
            return true;
    }
    return false;
}

static bool each_extension(const struct mts_apdu *apdu, extension_fn fn, void *ctx)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);
    const struct mts_report_content *report = &apdu->report.content;

    for (size_t i = 0; env && i < env->recipients.count; i++) {
        if (each_of(&BER_ITEM(env->recipients, struct mts_recipient, i)->extensions, fn, ctx))
            return true;
    }
    if (env)
        return each_of(&env->extensions, fn, ctx);
    for (size_t i = 0; i < report->recipients.count; i++) {
        if (each_of(&BER_ITEM(report->recipients, struct mts_reported_recipient, i)->extensions, fn,
                    ctx))
            return true;
    }
    return each_of(&report->extensions, fn, ctx) ||
           each_of(&apdu->report.envelope.extensions, fn, ctx);
}

/* ---- from what it sends ---------------------------------------------------------------------- */

/* All extensions of one object have the same encoding, so one is enough. */
static bool look_at_type(void *ctx, const struct mts_extension *extension)
{
    struct mta_seen *seen = ctx;
    struct ber_tlv tlv;

    if (ber_single(extension->type, &tlv) != X4_OK)
        return false;
    seen->reads = tlv.constructed ? MTA_READS_EXPLICIT : MTA_READS_ALL;
    return true;
}

void mta_peer_seen(struct mta_queue *queue, const struct mts_apdu *apdu, const struct mts_gdi *own)
{
    const struct mts_envelope *env = mts_apdu_envelope(apdu);
    const struct ber_list *trace = env ? &env->trace : &apdu->report.envelope.trace;

    if (!queue)
        return;
    each_extension(apdu, look_at_type, &queue->seen);
    /* a neighbour in our domain sends a trace that ends with it (R2.5) */
    if (trace->count > 0)
        queue->seen.elsewhere = !mts_trace_ends_with(trace, own);
}

int64_t mta_peer_traits(const struct mta_seen *seen)
{
    return (int64_t)seen->reads | (seen->elsewhere ? TRAIT_ELSEWHERE : 0);
}

void mta_peer_learn(struct mta_seen *seen, int64_t traits)
{
    if (traits & TRAIT_READS)
        seen->reads = (enum mta_reads)(traits & TRAIT_READS);
    seen->elsewhere = traits & TRAIT_ELSEWHERE;
}

/* ---- for what it is sent --------------------------------------------------------------------- */

/* That the peer could not be reached afterwards explains its hang-ups better. */
static unsigned evidence(const struct mta_queue *q)
{
    return q->seen.open_failures == q->open_failures ? q->seen.evidence : 0;
}

/* Does the peer perhaps not read extensions? A single refusal can have a reason in that object. */
static bool is_suspect(const struct mta_item *item)
{
    return item->unreadable || evidence(item->queue) >= ENOUGH;
}

static enum p1_extensions readable_by(int64_t traits)
{
    switch (traits & TRAIT_READS) {
    case MTA_READS_EXPLICIT: return P1_EXTENSIONS_EXPLICIT;
    case MTA_READS_CRITICAL: return P1_EXTENSIONS_CRITICAL;
    default: return P1_EXTENSIONS_ALL;
    }
}

/* A copy that the peer may have keeps its traits, unless the peer cannot have read it. */
static int64_t traits_for(const struct mta_work *w)
{
    const struct mta_item *item = w->replaced;
    const int64_t stored = w->recipients.history.traits;
    int64_t today = mta_peer_traits(&item->queue->seen);

    if (item->queue->seen.reads == MTA_READS_UNKNOWN && is_suspect(item))
        today |= MTA_READS_CRITICAL;
    if (!mta_terms_are_binding(item))
        return today;
    if (readable_by(stored) == P1_EXTENSIONS_ALL)
        return (today & TRAIT_READS) | (stored & TRAIT_ELSEWHERE);
    return stored;
}

uint8_t mta_peer_form(const struct mta_peer *peer)
{
    return (uint8_t)(FORM_KNOWN | (unsigned)peer->extensions |
                     (unsigned)peer->internal_trace << FORM_TRACE_SHIFT |
                     (peer->strip_bilateral ? FORM_STRIPPED : 0) | (peer->to_1984 ? FORM_1984 : 0) |
                     (peer->to_p2 ? FORM_P2 : 0));
}

static struct mta_peer in_form(const struct mta_peer *peer, uint8_t form)
{
    struct mta_peer same = *peer;

    same.extensions = (enum p1_extensions)(form & FORM_CHOICE);
    same.internal_trace = (enum p1_internal_trace)(form >> FORM_TRACE_SHIFT & FORM_CHOICE);
    same.strip_bilateral = form & FORM_STRIPPED;
    same.to_1984 = form & FORM_1984;
    same.to_p2 = form & FORM_P2;
    return same;
}

bool mta_peer_may_have_1988(const struct mta_item *item)
{
    return item->in_doubt && !(item->form & FORM_1984);
}

/* A peer that had the message would have recognized it the second time. */
void mta_peer_failed(struct mta_item *item, uint8_t form, const struct mta_failed *f, bool whole)
{
    const bool denied = f->refused || f->dropped;

    if (!item->form && whole && !f->refused) {
        item->form = form;
        item->denials = 0;
    }
    if (denied && item->denials < MTA_DENIALS_THAT_TELL && ++item->denials == MTA_DENIALS_THAT_TELL)
        item->form = 0;
}

struct mta_peer mta_peer_for(const struct mta_peer *peer, const struct mta_work *w)
{
    const struct mta_item *item = w->replaced;
    const int64_t traits = w->recipients.history.traits;
    struct mta_peer fit = *peer;

    /* 1984 P1 can be sent to 1988 systems, but not the reverse. */
    if (item->form && (!peer->to_1984 || item->form & FORM_1984))
        return in_form(peer, item->form);
    if (mta_terms_are_old(w))
        fit.to_p2 = mta_downgrades(mta_terms_unpack(mta_terms_of(w)).downgrade, peer->to_1984);
    if (peer->adapt_extensions)
        fit.extensions = readable_by(traits);
    if (peer->adapt_domain && traits & TRAIT_ELSEWHERE) {
        fit.same_domain = false;
        fit.internal_trace = P1_INTERNAL_FLAGGED;
    }
    if (fit.extensions == P1_EXTENSIONS_CRITICAL)
        fit.internal_trace = P1_INTERNAL_NONE; /* it is an extension */
    return fit;
}

bool mta_peer_adapt(const struct mta_peer *peer, struct mta_work *w)
{
    const int64_t stored = w->recipients.history.traits;
    const struct mta_peer before = mta_peer_for(peer, w);
    struct mta_peer after;

    w->recipients.history.traits = traits_for(w);
    after = mta_peer_for(peer, w);
    if (mta_peer_form(&before) != mta_peer_form(&after) || before.same_domain != after.same_domain)
        return true;
    w->recipients.history.traits = stored;
    return false;
}

static bool is_no_trace(void *ctx, const struct mts_extension *extension)
{
    (void)ctx;
    return mts_extension_id(extension).standard != MTS_EXT_INTERNAL_TRACE_INFORMATION;
}

enum mta_sent mta_peer_sent(const struct mta_work *w, const struct mta_peer *peer)
{
    const bool adds_trace = peer->internal_trace == P1_INTERNAL_ALL && *w->source != '\0';

    if (peer->extensions == P1_EXTENSIONS_CRITICAL)
        return MTA_SENT_CRITICAL;
    return peer->extensions == P1_EXTENSIONS_ALL && !peer->to_1984 &&
                   (adds_trace || each_extension(&w->apdu, is_no_trace, NULL))
               ? MTA_SENT_ALL
               : MTA_SENT_NOTHING;
}

void mta_peer_took(struct mta *mta, const struct mta_item *item, enum mta_sent sent)
{
    struct mta_seen *seen = &item->queue->seen;

    if (seen->reads != MTA_READS_UNKNOWN)
        return;
    if (sent == MTA_SENT_ALL)
        seen->reads = MTA_READS_ALL;
    /* After one refusal the next object has all extensions again, because the peer may have
     * crashed. */
    if (sent != MTA_SENT_CRITICAL || (evidence(item->queue) < ENOUGH && item->hang_ups < ENOUGH))
        return;
    seen->reads = MTA_READS_CRITICAL;
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_EXTENSIONS_LEFT_OUT,
              EV_STR("connector", item->queue->dn));
}

static void add_evidence(struct mta_queue *q, unsigned weight, unsigned before)
{
    if (q->seen.refusals != before) /* one crash ends all transfers that are under way */
        return;
    q->seen.refusals++;
    q->seen.evidence = evidence(q) + weight;
    q->seen.open_failures = q->open_failures;
}

bool mta_peer_refused(struct mta_item *item, enum mta_sent sent, bool hung_up, unsigned before)
{
    if (item->queue->seen.reads != MTA_READS_UNKNOWN)
        return false;
    if (sent != MTA_SENT_ALL) { /* so extensions are not the reason */
        item->queue->seen.evidence = 0;
        item->unreadable = false;
        return false;
    }
    add_evidence(item->queue, hung_up ? HANG_UP : REFUSAL, before);
    if (!hung_up) {
        item->unreadable = !item->in_doubt || item->denials == MTA_DENIALS_THAT_TELL;
        return false;
    }
    if (item->hang_ups < ENOUGH && ++item->hang_ups < ENOUGH)
        return item->hang_ups > 1;
    item->unreadable = true;
    item->form = 0;
    return false;
}
