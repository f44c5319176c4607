/* SPDX-License-Identifier: Apache-2.0 */
/* Loops that the trace does not show. If one MTA in a loop inside a domain speaks 1984 P1, or gets
 * no internal trace, the message has the same octets each time round. The next hop would drop it as
 * a duplicate, and nobody would get a report. So this MTA remembers what it has sent to such a
 * neighbour, and recognizes it when it comes back. */
#include "mta/claim.h"
#include "mta/lists.h"

#include "base/error.h"

/* The message may come back in its 1984 form or in the full one, so both are claimed. */
enum { FORM_BARE, FORM_FULL, FORMS };

static struct mta_claim passage_of(struct mta_work *w, uint32_t recipient,
                                   const struct mta_queue *queue, int form)
{
    struct mta_claim claim = mta_claim_for(w, recipient, MTA_FACT_FORWARDED);

    claim.passage = queue->dn;
    claim.bare = form == FORM_BARE;
    return claim;
}

static struct mta_claim passage_as_member(struct mta_work *w, uint32_t recipient,
                                          const struct mta_queue *queue)
{
    struct mta_claim claim = passage_of(w, recipient, queue, FORM_BARE);

    claim.fact = MTA_FACT_LISTED;
    return claim;
}

/* A 1984 MTA cannot tell what was redirected, here or elsewhere, from what it got before under that
 * name. It may drop the copy of a second list. But a member who went there as the recipient of this
 * number has led to the list himself. */
static bool was_sent_there(struct mta_work *w, uint32_t recipient, const struct mta_route *route)
{
    const struct mta_claim member = passage_as_member(w, recipient, route->queue);
    const bool bare = route->to_1984 && w->kind != STORE_REPORT &&
                      !(mta_work_is_expanded(w) && mta_claim_is_stored(w, &member));
    const struct mta_claim claim =
        passage_of(w, recipient, route->queue, bare ? FORM_BARE : FORM_FULL);

    return mta_claim_is_stored(w, &claim);
}

/* Includes the recipient's octets, because a next hop that gets the trace recognizes duplicates by
 * octets alone. */
static void make_recent_key(struct mta_work *w, uint32_t recipient, const struct mta_queue *queue,
                            uint8_t key[MTA_DIGEST])
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);
    struct buf text;

    buf_init(&text, LIMIT_ENVELOPE);
    buf_append(&text, queue->dn, strlen(queue->dn) + 1);
    buf_append(&text, &w->next_history.resend_count, sizeof(w->next_history.resend_count));
    buf_append(&text, mta_work_identity(w), MTA_DIGEST);
    if (env)
        buf_slice(&text, BER_ITEM(env->recipients, struct mts_recipient, recipient)->raw);
    else /* lists send one report to and fro, each time to another name */
        or_address_print(&w->apdu.report.envelope.destination.address, OR_TEXT_B, &text);
    if (mta_work_is_expanded(w))
        buf_append(&text, mta_work_lists(w), MTA_DIGEST);
    mta_work_hash(w, &text, key);
    buf_free(&text);
}

/* The ring may lead to another node, so memory is not enough. */
static bool any_node_has_just_sent(struct mta_work *w, uint8_t passage[MTA_DIGEST])
{
    const int64_t second = mta_wall(w->mta) / MTA_SECOND_MS;

    for (size_t i = 0; i < sizeof(second); i++)
        passage[i] ^= (uint8_t)(second >> 8 * i);
    return !mta_work_claim_briefly(w, passage, (second + 2) * MTA_SECOND_MS);
}

static bool was_just_sent_there(struct mta_work *w, uint32_t recipient,
                                const struct mta_queue *queue)
{
    uint8_t passage[MTA_DIGEST] = {0};
    int error;

    if (w->replaced) /* its copies have a different trace */
        return false;
    make_recent_key(w, recipient, queue, passage);
    if (w->mta->cluster)
        return any_node_has_just_sent(w, passage);
    error = mta_loop_cache_add(&w->mta->loop_cache, mta_wall(w->mta) / MTA_SECOND_MS, passage,
                               w->digest);
    if (error == X4_ENOMEM)
        w->error = error;
    return error == X4_EEXIST;
}

/* Two mechanisms are needed. A next hop that does not get our trace sees the same octets however
 * long the loop takes, so that takes a claim on disk. One that gets it sees the same octets only if
 * another MTA removes the trace and the message is back within the second. Memory is enough for
 * that; a claim would cost a write for each relayed recipient, and reject later, distinct copies.
 * An item that is routed again may have been sent itself, so it is not checked. */
bool mta_work_is_looping(struct mta_work *w, uint32_t recipient, const struct mta_route *route)
{
    if (route->trace == MTA_TRACE_EXTERNAL || w->recipients.history.passage != MTA_PASSAGE_OPEN)
        return false;
    return route->trace == MTA_TRACE_HIDDEN ? was_sent_there(w, recipient, route)
                                            : was_just_sent_there(w, recipient, route->queue);
}

void mta_work_claim_passage(struct mta_work *w, uint32_t recipient, const struct mta_queue *queue)
{
    const struct mta_claim member = passage_as_member(w, recipient, queue);

    if (mta_work_is_expanded(w))
        mta_claim_add(w, &member);
    for (int form = 0; form < FORMS; form++) {
        const struct mta_claim claim = passage_of(w, recipient, queue, form);

        mta_claim_add(w, &claim); /* may exist: an APDU can name a recipient twice */
    }
}

/* ---- a list whose members may all lead back to it -------------------------------------------- */

/* The connector within our domain behind which all members are, or NULL. */
static const struct mta_queue *only_way(struct mta_work *w, const struct conf_object *list)
{
    const size_t count = conf_count(list, "members");
    const struct mta_queue *way = NULL;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t n = 0; n < count && count <= MTA_MEMBERS_AT_ONCE && (way || n == 0); n++) {
        struct mta_party member;
        const struct mta_route_query query = {
            .to = &member.name.address, .from = "", .exclude = ""};
        struct mta_route route = {.queue = NULL};

        if (mta_party_read(mta_directory(w->mta), list, conf_item(list, "members", n), &arena,
                           &member))
            w->error = X4_ENOMEM;
        else if (!member.object)
            route = mta_find_route(w->mta, &query);
        way = route.trace != MTA_TRACE_EXTERNAL && (n == 0 || route.queue == way) ? route.queue
                                                                                  : NULL;
    }
    arena_free(&arena);
    return way;
}

/* It holds for any form of the content, which 1984 P1 may have changed. */
static struct mta_claim way_of_list(struct mta_work *w, uint32_t recipient,
                                    const struct conf_object *list, const char *connector)
{
    return (struct mta_claim){.fact = MTA_FACT_BY_LIST,
                              .party = list->dn,
                              .passage = connector,
                              .number = mta_work_recipient_number(w, recipient)};
}

/* From where the message came, a second copy is a duplicate; that MTA has to find the loop. */
void mta_list_claim_way(struct mta_work *w, uint32_t recipient, const struct conf_object *list)
{
    const struct mta_queue *way = only_way(w, list);

    if (way && strcmp(way->dn, w->root->source) != 0) {
        const struct mta_claim claim = way_of_list(w, recipient, list, way->dn);

        mta_claim_add(w, &claim);
    }
}

bool mta_list_end_hidden_loop(struct mta_work *w, uint32_t recipient,
                              const struct conf_object *list)
{
    const struct mta_claim way = way_of_list(w, recipient, list, w->source);
    const struct mta_claim looped = mta_claim_for(w, recipient, MTA_FACT_LOOPED);

    if (w->kind != STORE_MESSAGE || !*w->source || mta_work_is_expanded(w) ||
        !mta_claim_is_stored(w, &way) || !mta_claim_add(w, &looped))
        return false;
    w->root->counters->loops++;
    mta_work_give_up(
        w,
        &(struct mts_outcome){
            .recipient = recipient,
            .reason = MTS_UNABLE_TO_TRANSFER,
            .diagnostic = MTS_LOOP_DETECTED,
            .supplementary = "the list's members lead back to it, perhaps nobody has the message",
        });
    return true;
}
