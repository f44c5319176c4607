/* SPDX-License-Identifier: Apache-2.0 */
/* Kept in memory only: after a start it is learnt again from the first objects. */
#include "mta/peer.h"

#include "base/error.h"
#include "mta/terms.h"

enum { REFUSALS_THAT_TELL = 2 };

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

/* ---- for what it is sent --------------------------------------------------------------------- */

/* Does the peer perhaps not read extensions? A single refusal can have a reason in that object. */
static bool is_suspect(const struct mta_seen *seen, const struct mta_item *item)
{
    return seen->refused_object == item->object_id || seen->refusals >= REFUSALS_THAT_TELL;
}

static enum p1_extensions readable_by(const struct mta_seen *seen, const struct mta_item *item)
{
    switch (seen->reads) {
    case MTA_READS_ALL: return P1_EXTENSIONS_ALL;
    case MTA_READS_EXPLICIT: return P1_EXTENSIONS_EXPLICIT;
    case MTA_READS_CRITICAL: return P1_EXTENSIONS_CRITICAL;
    case MTA_READS_UNKNOWN: break;
    }
    return is_suspect(seen, item) ? P1_EXTENSIONS_CRITICAL : P1_EXTENSIONS_ALL;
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
    const struct mta_seen *seen = &item->queue->seen;
    struct mta_peer fit = *peer;

    /* 1984 P1 can be sent to 1988 systems, but not the reverse. */
    if (item->form && (!peer->to_1984 || item->form & FORM_1984))
        return in_form(peer, item->form);
    if (mta_terms_are_old(w))
        fit.to_p2 = mta_downgrades(mta_terms_unpack(mta_terms_of(w)).downgrade, peer->to_1984);
    if (peer->adapt_extensions)
        fit.extensions = readable_by(seen, item);
    if (peer->adapt_domain && seen->elsewhere) {
        fit.same_domain = false;
        fit.internal_trace = P1_INTERNAL_FLAGGED;
    }
    if (fit.extensions == P1_EXTENSIONS_CRITICAL)
        fit.internal_trace = P1_INTERNAL_NONE; /* it is an extension */
    return fit;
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
    if (sent != MTA_SENT_CRITICAL || seen->refusals < REFUSALS_THAT_TELL)
        return;
    seen->reads = MTA_READS_CRITICAL;
    LOG_EVENT(mta->log, mta_wall(mta), EVENT_EXTENSIONS_LEFT_OUT,
              EV_STR("connector", item->queue->dn));
}

void mta_peer_refused(const struct mta_item *item, enum mta_sent sent, unsigned before)
{
    struct mta_seen *seen = &item->queue->seen;

    if (seen->reads != MTA_READS_UNKNOWN)
        return;
    seen->refused_object = sent == MTA_SENT_ALL ? item->object_id : 0;
    /* One crash ends all transfers that are under way: they count once. */
    seen->refusals = sent == MTA_SENT_ALL ? seen->refusals + (seen->refusals == before) : 0;
}
