/* SPDX-License-Identifier: Apache-2.0 */
/* Detects loops that the trace does not show. If one MTA in a loop inside a domain speaks 1984 P1,
 * or gets no internal trace, the message has the same octets each time round. The next hop would
 * drop it as a duplicate, and nobody would get a report. So this MTA stores a claim (a digest) for
 * each "passage" of a recipient to such a neighbour, and recognizes the message when it comes back.
 * Passages to other neighbours in the domain are remembered for one second. */
#include "mta/loops/hidden_loops.h"

#include "mta/dedup/claim.h"

#include "base/units.h"
#include "mta/loops/loop_cache.h"

#include <inttypes.h>
#include <stdio.h>

/* The message may come back in its 1984 form or in the full one, so both are claimed. */
enum { FORM_BARE, FORM_FULL, FORMS };

/* The way of one recipient to a next hop. */
struct passage {
    uint32_t recipient;
    const struct mta_queue *queue;
    const uint8_t *identity; /* of the object, or of its converted copy */
};

/* A list passes a report on to the sender and to its owner, under one identifier. They may be the
 * same person, and then only the reporting-DL-name tells the second copy from a loop. */
static const uint8_t *passing_identity(struct mta_work *w, uint8_t space[MTA_DIGEST])
{
    const struct mts_extension *list =
        w->kind == STORE_REPORT
            ? mts_extension_find(&w->apdu.report.envelope.extensions, MTS_EXT_REPORTING_DL_NAME)
            : NULL;

    if (!list)
        return mta_claim_identity(w);
    const struct slice both[] = {slice_make(mta_claim_identity(w), MTA_DIGEST), list->value};

    if (mta_digest_of(both, sizeof(both) / sizeof(both[0]), space))
        w->error = X4_ENOMEM;
    return space;
}

static struct mta_claim passage_of(struct mta_work *w, const struct passage *p, int form)
{
    struct mta_claim claim = mta_claim_for(w, p->recipient, MTA_FACT_FORWARDED);

    claim.identity = p->identity;
    claim.passage = p->queue->dn;
    claim.bare = form == FORM_BARE;
    return claim;
}

static struct mta_claim passage_as_member(struct mta_work *w, const struct passage *p)
{
    struct mta_claim claim = passage_of(w, p, FORM_BARE);

    claim.fact = MTA_FACT_LISTED;
    return claim;
}

static bool is_stored(struct mta_work *w, const struct passage *p, int form)
{
    return mta_claim_is_stored(w, passage_of(w, p, form));
}

/* A claim may exist already, because an APDU can name a recipient twice. */
static void claim_passage(struct mta_work *w, const struct passage *p)
{
    if (mta_work_is_expanded(w))
        mta_claim_add(w, passage_as_member(w, p));
    for (int form = 0; form < FORMS; form++)
        mta_claim_add(w, passage_of(w, p, form));
}

/* Has the object made this passage before? A next hop with 1984 P1 gets no histories, and would
 * drop a copy that differs only by a redirection or a list as a duplicate. So for such a next hop
 * the claim without histories counts. The exception is a list's copy for a member who has gone
 * there under the same recipient number before; that copy is compared with its histories. */
static bool was_sent_there(struct mta_work *w, const struct passage *p, bool to_1984)
{
    const struct mta_claim member = passage_as_member(w, p);
    const bool bare = to_1984 && w->kind != STORE_REPORT &&
                      !(mta_work_is_expanded(w) && mta_claim_is_stored(w, member));

    return is_stored(w, p, bare ? FORM_BARE : FORM_FULL);
}

/* An item that is routed anew may find the claim that it has made itself, or one from an earlier
 * trip round a loop. A further claim, which includes the id of the stored object, tells the two
 * apart. */
static struct mta_claim own_passage(struct mta_work *w, const struct passage *p,
                                    uint8_t space[MTA_DIGEST])
{
    char number[24];
    const int len = snprintf(number, sizeof(number), "%" PRId64, w->object_id);
    const struct slice both[] = {slice_make(p->identity, MTA_DIGEST),
                                 slice_make(number, (size_t)len)};

    if (mta_digest_of(both, sizeof(both) / sizeof(both[0]), space))
        w->error = X4_ENOMEM;
    return passage_of(w, &(struct passage){p->recipient, p->queue, space}, FORM_FULL);
}

static bool has_claimed_it_itself(struct mta_work *w, const struct passage *p)
{
    const int64_t passage = w->recipients.history.passage;
    uint8_t space[MTA_DIGEST] = {0};

    if (passage == MTA_PASSAGE_OPEN)
        return false;
    if (passage == MTA_PASSAGE_CLAIMED && w->replaced && w->replaced->queue == p->queue)
        return true;
    return mta_claim_is_stored(w, own_passage(w, p, space));
}

/* Our domain's element is added only once, so an object that enters the domain here has a shorter
 * trace on its first arrival than after a loop, but leaves with the same trace both times. */
static size_t outgoing_trace_length(const struct mta_work *w)
{
    const struct ber_list *trace = mts_apdu_trace(&w->apdu);

    return trace->count + (mts_trace_ends_with(trace, &mta_identity(w->mta)->gdi) ? 0 : 1);
}

/* The key includes the encoded recipient, because a next hop that gets the trace detects duplicates
 * only by their octets. For the same reason it includes the length of the external trace, which has
 * grown if the object has since passed through other domains. */
static void make_recent_key(struct mta_work *w, const struct passage *p, uint8_t key[MTA_DIGEST])
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    const size_t trace_length = outgoing_trace_length(w);
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    buf_append(&text, p->queue->dn, strlen(p->queue->dn) + 1);
    buf_append(&text, &w->next_history.resend_count, sizeof(w->next_history.resend_count));
    buf_append(&text, p->identity, MTA_DIGEST);
    buf_append(&text, &trace_length, sizeof(trace_length));
    if (env)
        buf_slice(&text, BER_ITEM(env->recipients, struct mts_recipient, p->recipient)->raw);
    else /* Lists may relay the same report repeatedly, to different destinations. */
        or_address_print(&w->apdu.report.envelope.destination.address, OR_TEXT_B, &text);
    if (mta_work_is_expanded(w))
        buf_append(&text, mta_claim_lists(w), MTA_DIGEST);
    mta_work_hash(w, &text, key);
    buf_free(&text);
}

static int64_t this_second(const struct mta_work *w)
{
    return mta_wall(w->mta) / SECOND_MS;
}

static void forget_passages(struct mta_decision *d)
{
    mta_loop_cache_remove(d->lookups.mta->loop_cache, d->sender);
}

/* Notes the passage for one second, and returns true if it was noted already. On a single node only
 * a note by another APDU counts. In a cluster the loop may come back to another node, so there the
 * note is a claim in the store. */
static bool was_just_sent_there(struct mta_work *w, const struct passage *p, int64_t second,
                                const uint8_t sender[MTA_DIGEST])
{
    struct mta_decision *d = w->root->decision;
    uint8_t key[MTA_DIGEST] = {0};
    int error;

    make_recent_key(w, p, key);
    if (w->mta->node.ops->settles_in_store) {
        for (size_t i = 0; i < sizeof(second); i++)
            key[i] ^= (uint8_t)(second >> 8 * i);
        return !mta_claim_briefly(w, key, (second + 2) * SECOND_MS);
    }
    /* An entry that exists already is that of the original, and must stay if this round is given
     * up. */
    if (!mta_loop_cache_has(w->mta->loop_cache, second, key) && !d->undo) {
        d->undo = forget_passages;
        memcpy(d->sender, sender, MTA_DIGEST);
    }
    error = mta_loop_cache_add(w->mta->loop_cache, second, key, sender);
    if (error == X4_ENOMEM)
        w->error = error;
    return error == X4_EEXIST;
}

/* Two mechanisms are needed. A next hop that does not get our trace sees the same octets however
 * long the loop takes, so the passage is claimed on disk. A next hop that gets our trace sees the
 * same octets only if another MTA removes the trace and the message is back within the second.
 * Memory is enough for that case; a claim would cost a write for each relayed recipient, and would
 * reject later, distinct copies. */
bool mta_loop_is_found(struct mta_work *w, uint32_t recipient, const struct mta_route *route)
{
    struct passage p = {.recipient = recipient, .queue = route->queue};
    uint8_t space[MTA_DIGEST] = {0};

    if (route->trace == MTA_TRACE_EXTERNAL)
        return false;
    p.identity = passing_identity(w, space);
    if (route->trace == MTA_TRACE_HIDDEN)
        return !has_claimed_it_itself(w, &p) && was_sent_there(w, &p, route->to_1984);
    /* The copies of an item that is replaced have a different trace. */
    return !w->replaced && was_just_sent_there(w, &p, this_second(w), w->digest);
}

void mta_loop_claim_passage(struct mta_work *w, uint32_t recipient, const struct mta_queue *queue)
{
    uint8_t space[MTA_DIGEST] = {0}, own_space[MTA_DIGEST] = {0};
    const struct passage p = {recipient, queue, passing_identity(w, space)};
    const struct mta_claim own = own_passage(w, &p, own_space);

    claim_passage(w, &p);
    mta_claim_add(w, own);
}

const char *mta_loop_log(struct mta_work *w)
{
    static const char why[] = "mail loop not shown in the trace: the message came back and would "
                              "be relayed over the same connector again";

    w->root->counters->loops++;
    MTA_WORK_EVENT(w, EVENT_LOOP_DETECTED, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", w->source), EV_STR("detail", why));
    return why;
}

/* ---- converted copies ------------------------------------------------------------------------ */

/* A copy that comes back has the content that was sent, so a converted copy is also claimed under
 * its own checksum (sent). A further claim under both checksums (made) records from which content
 * it was converted. An item that is merely sent again finds this second claim, and so does not
 * mistake the first for a loop. */
struct converted_passage {
    struct passage sent, made;
};

static enum mta_copy_passage pass_hidden(struct mta_work *w, const struct converted_passage *p,
                                         bool to_1984)
{
    if (is_stored(w, &p->made, FORM_FULL))
        return MTA_COPY_MAY_GO;
    if (!is_stored(w, &p->made, FORM_BARE) && was_sent_there(w, &p->sent, to_1984))
        return MTA_COPY_LOOPS;
    claim_passage(w, &p->sent);
    claim_passage(w, &p->made);
    return MTA_COPY_CLAIMED;
}

/* This is for a next hop that gets our trace. The trace has the time of arrival, so only an object
 * that comes back within the same second would have the same octets. */
static enum mta_copy_passage pass_shown(struct mta_work *w, const struct converted_passage *p)
{
    const int64_t second = this_second(w);

    if (w->arrival_ms / SECOND_MS != second ||
        (w->mta->node.ops->settles_in_store &&
         was_just_sent_there(w, &p->made, second, p->made.identity)))
        return MTA_COPY_MAY_GO;
    if (was_just_sent_there(w, &p->sent, second, p->made.identity))
        return MTA_COPY_LOOPS;
    return w->mta->node.ops->settles_in_store ? MTA_COPY_CLAIMED : MTA_COPY_MAY_GO;
}

enum mta_copy_passage mta_loop_pass_converted(struct mta_work *w, uint32_t recipient,
                                              const struct mta_route *route, struct slice checksum)
{
    const struct slice both[] = {checksum, w->next_history.checksum};
    uint8_t pair[MTA_DIGEST] = {0}, sent[MTA_DIGEST] = {0}, made[MTA_DIGEST] = {0};
    const struct converted_passage p = {.sent = {recipient, route->queue, sent},
                                        .made = {recipient, route->queue, made}};

    if (!slice_present(checksum) || slice_eq(checksum, w->next_history.checksum))
        return MTA_COPY_MAY_GO;
    if (mta_digest_of(both, sizeof(both) / sizeof(both[0]), pair))
        w->error = X4_ENOMEM;
    mta_claim_identity_with(w, checksum, sent);
    mta_claim_identity_with(w, slice_make(pair, sizeof(pair)), made);
    return route->trace == MTA_TRACE_HIDDEN ? pass_hidden(w, &p, route->to_1984)
                                            : pass_shown(w, &p);
}
