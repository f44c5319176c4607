/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the form of the copy that is sent to a peer: its P1 version, its internal trace and the
 * encoding of its extensions. Attributes that are "auto" follow the peer's profile, and this file
 * also detects from inbound mail whether the peer is in our domain. A copy that the peer may
 * already have keeps its form, so that the peer can detect the duplicate. */
#include "mta/convert/extension_encoding.h"
#include "mta/convert/rules.h"

enum {
    TRAITS_OF_DOMAIN = MTA_TRAIT_ELSEWHERE | MTA_TRAIT_HEARD,
    TRAITS_THAT_BIND = TRAITS_OF_DOMAIN | MTA_TRAIT_UNPROVED | MTA_TRAIT_UNCONFIGURED,
};

/* Bits of a form; the rest are enum p1_extensions and enum p1_internal_trace. */
enum {
    FORM_TRACE_SHIFT = 2,
    FORM_CHOICE = 3,
    FORM_TRACE_WITHHELD = 3, /* in the place of enum p1_internal_trace */
    FORM_STRIPPED = 1 << 4,
    FORM_1984 = 1 << 5,
    FORM_P2 = 1 << 6,
    FORM_KNOWN = 1 << 7,
};

void mta_peer_learn(const struct mta_work *w, struct mta_queue *queue, bool hides_encoding)
{
    if (!queue)
        return;
    if (!hides_encoding)
        mta_encoding_learn(w, queue);
    /* If a neighbour is in our domain, the trace that it sends ends with our domain (R2.5). */
    if (mts_apdu_trace(&w->apdu)->count > 0) {
        queue->profile.heard = true;
        queue->profile.elsewhere =
            !mts_trace_ends_with(mts_apdu_trace(&w->apdu), &mta_identity(w->mta)->gdi);
    }
    mta_profile_save(w->mta, queue);
    if (w->mta->node.ops->announce_profile)
        w->mta->node.ops->announce_profile(w->txn, queue);
}

void mta_peer_forget(struct mta *mta, struct mta_queue *queue)
{
    /* In a cluster another node may have stored the profile, so force a write. */
    queue->profile = (struct mta_peer_profile){
        .stored = mta->node.ops->shares_queues ? -1 : queue->profile.stored};
    mta_profile_save(mta, queue);
}

/* ---- traits ---------------------------------------------------------------------------------- */

static bool is_explicit(int64_t traits)
{
    return (traits & MTA_TRAIT_READS) == MTA_READS_EXPLICIT;
}

/* Returns true if neither the peer's traffic nor the configuration shows which extension encoding
 * the peer supports. Our own gateways support all encodings. */
static bool is_unproved(const struct mta_peer *peer, int64_t traits)
{
    const bool is_unconfigured = peer->adapt_extensions || traits & MTA_TRAIT_UNCONFIGURED;

    return is_unconfigured && !peer->is_gateway && traits & MTA_TRAIT_UNPROVED;
}

/* The internal trace is the only extension of a plain message, and without it every peer can read
 * that message. So a peer that has sent nothing yet gets no internal trace if it might be unable to
 * read it, or if it seems to be in another domain. */
static bool withholds_trace(const struct mta_peer *peer, int64_t traits)
{
    if (peer->adapt_trace && is_unproved(peer, traits))
        return true;
    if (!peer->adapt_domain)
        return false;
    /* The second condition is for items of earlier releases, which lack MTA_TRAIT_UNPROVED. */
    return peer->looks_foreign || (peer->confirms_unread && peer->adapt_extensions);
}

static struct mta_peer adapt_to_domain(const struct mta_peer *peer, const struct mta_work *w,
                                       int64_t traits)
{
    const bool unheard = !(traits & TRAITS_OF_DOMAIN) && !peer->to_1984;
    struct mta_peer adapted = *peer;

    if (peer->adapt_domain && traits & MTA_TRAIT_ELSEWHERE) {
        adapted.same_domain = false;
        adapted.internal_trace = P1_INTERNAL_FLAGGED;
    } else if (unheard && withholds_trace(peer, traits)) {
        adapted.same_domain = false;
        adapted.internal_trace = P1_INTERNAL_NONE;
        adapted.trace_withheld = true;
    } else if (unheard && peer->internal_trace == P1_INTERNAL_FLAGGED &&
               mta_trace_records_actions(w)) {
        adapted.internal_trace = P1_INTERNAL_NONE;
    }
    return adapted;
}

/* Returns the traits for the item's next copy. A copy that the peer may already have keeps its
 * traits, however many transfers have failed since. Only the extension encoding changes. It
 * switches to explicit tags immediately, because a peer that writes them cannot have read any other
 * encoding. It switches back only after a failed transfer; if the peer may have that copy,
 * item->form still takes precedence. */
static int64_t traits_for(const struct mta_peer *peer, const struct mta_work *w)
{
    const struct mta_item *item = w->replaced;
    const bool binding = mta_rules_are_binding(item);
    const int64_t stored = w->recipients.history.traits;
    const int64_t current = mta_profile_traits(&item->queue->profile, peer->adapt_extensions);
    const int64_t kept = binding || item->in_doubt ? stored : current;

    if (binding && !item->failures && is_explicit(stored))
        return stored;
    return (kept & TRAITS_THAT_BIND) | (current & MTA_TRAIT_READS);
}

/* ---- the form of a copy ---------------------------------------------------------------------- */

uint8_t mta_peer_form(const struct mta_peer *peer)
{
    const unsigned trace =
        peer->trace_withheld ? FORM_TRACE_WITHHELD : (unsigned)peer->internal_trace;

    return (uint8_t)(FORM_KNOWN | (unsigned)peer->extensions | trace << FORM_TRACE_SHIFT |
                     (peer->strip_bilateral ? FORM_STRIPPED : 0) | (peer->to_1984 ? FORM_1984 : 0) |
                     (peer->to_p2 ? FORM_P2 : 0));
}

static struct mta_peer in_form(const struct mta_peer *peer, uint8_t form)
{
    const unsigned trace = form >> FORM_TRACE_SHIFT & FORM_CHOICE;
    struct mta_peer same = *peer;

    same.extensions = (enum p1_extensions)(form & FORM_CHOICE);
    same.trace_withheld = trace == FORM_TRACE_WITHHELD;
    same.same_domain = peer->same_domain && !same.trace_withheld;
    same.internal_trace = same.trace_withheld ? P1_INTERNAL_NONE : (enum p1_internal_trace)trace;
    same.strip_bilateral = form & FORM_STRIPPED;
    same.to_1984 = form & FORM_1984;
    same.to_p2 = form & FORM_P2;
    return same;
}

bool mta_peer_may_have_1988(const struct mta_item *item)
{
    return item->in_doubt && !(item->form & FORM_1984);
}

/* After the peer has repeatedly rejected the copy or disconnected, the item's form is reset, so
 * that a setting changed by the operator to fix the problem applies to the item. Without a new
 * setting the copy remains the same. */
void mta_peer_failed(struct mta_item *item, uint8_t form, const struct mta_failed *f, bool whole)
{
    const bool hung_up_on_explicit = f->hung_up && (form & FORM_CHOICE) == P1_EXTENSIONS_EXPLICIT;
    const bool denied = f->refused || f->dropped || hung_up_on_explicit;

    if (!item->form && whole && !f->refused) {
        item->form = form;
        item->denials = 0;
    }
    if (!denied || item->denials >= MTA_CONCLUSIVE_DENIALS)
        return;
    item->denials++;
    if (item->denials == MTA_CONCLUSIVE_DENIALS)
        item->form = 0;
}

struct mta_peer mta_peer_for(const struct mta_peer *peer, const struct mta_work *w)
{
    const struct mta_item *item = w->replaced;
    const int64_t traits = w->recipients.history.traits;
    /* 1984 P1 can be sent to 1988 systems, but not the reverse. */
    const bool is_form_usable = !peer->to_1984 || (item->form & FORM_1984);
    struct mta_peer adapted = adapt_to_domain(peer, w, traits);

    if (peer->adapt_extensions && is_explicit(traits))
        adapted.extensions = P1_EXTENSIONS_EXPLICIT;
    if (item->form && is_form_usable) {
        struct mta_peer same = in_form(peer, item->form);

        /* The PP MTA cannot have decoded the earlier copy, and in X.410 mode it would discard an
         * identical copy too. */
        if (adapted.extensions == P1_EXTENSIONS_EXPLICIT &&
            same.extensions != P1_EXTENSIONS_CRITICAL &&
            mta_encoding_carries(w, same.internal_trace))
            same.extensions = P1_EXTENSIONS_EXPLICIT;
        return same;
    }
    if (mta_rules_are_outdated(w))
        adapted.to_p2 = mta_downgrades(mta_rules_unpack(mta_rules_of(w)).downgrade, peer->to_1984);
    if (w->kind == STORE_REPORT && is_unproved(peer, traits) &&
        mta_is_own_plain_report(w, &adapted))
        adapted.extensions = P1_EXTENSIONS_CRITICAL; /* This leaves out the reporting MTA's name. */
    if (mta_is_encoding_test(w))
        adapted.extensions = P1_EXTENSIONS_CRITICAL; /* It has none that are critical. */
    if (adapted.extensions == P1_EXTENSIONS_ALL && mta_has_explicit_tags(w, adapted.internal_trace))
        /* PP's non-standard explicit tags are not relayed. */
        adapted.extensions = P1_EXTENSIONS_STANDARD;
    if (adapted.extensions == P1_EXTENSIONS_CRITICAL)
        adapted.internal_trace = P1_INTERNAL_NONE; /* the internal trace is an extension too */
    return adapted;
}

bool mta_peer_adapt(const struct mta_peer *peer, struct mta_work *w)
{
    const int64_t stored = w->recipients.history.traits;
    const struct mta_peer before = mta_peer_for(peer, w);
    struct mta_peer after;

    w->recipients.history.traits = traits_for(peer, w);
    after = mta_peer_for(peer, w);
    if (mta_peer_form(&before) != mta_peer_form(&after) || before.same_domain != after.same_domain)
        return true;
    w->recipients.history.traits = stored;
    return false;
}
