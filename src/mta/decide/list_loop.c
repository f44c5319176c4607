/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a message that comes back to a list from the very connector behind which all its members
 * are, and fails it as a loop. 1984 P1 drops the history of expansions, so such a message looks
 * like a second copy, and would otherwise be dropped although perhaps nobody has got it. */
#include "mta/decide/list_loop.h"
#include "mta/decide/decide.h"
#include "mta/dedup/claim.h"
#include "mta/routing/routes.h"

#include <string.h>

/* Returns the route of all members, if they have the same one and a copy can lose its history on
 * it. Otherwise the result has no queue. */
static struct mta_route only_route(struct mta_work *w, const struct conf_object *list)
{
    const size_t count = conf_count(list, "members");
    struct mta_route way = {.queue = NULL};
    struct arena arena;
    struct mta_choices choices = {.arena = &arena};

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t n = 0; n < count && count <= MTA_MEMBERS_AT_ONCE && (way.queue || n == 0); n++) {
        struct mta_party member;
        const struct mta_route_query query = {
            .to = &member.name.address, .from = "", .exclude = "", .choices = &choices};
        struct mta_route route = {.queue = NULL};

        if (mta_party_read(mta_directory(w->mta), list, conf_item(list, "members", n), &arena,
                           &member))
            w->error = X4_ENOMEM;
        else if (!member.object)
            route = mta_find_route(w->mta, &query);
        if ((route.trace == MTA_TRACE_EXTERNAL && !route.to_1984) ||
            (n > 0 && route.queue != way.queue))
            route.queue = NULL;
        way = route;
    }
    arena_free(&arena);
    return way;
}

/* This claim holds for any form of the content, because 1984 P1 may have changed that. */
static struct mta_claim route_claim(struct mta_work *w, uint32_t recipient,
                                    const struct conf_object *list, const char *connector)
{
    return (struct mta_claim){.fact = MTA_FACT_BY_LIST,
                              .party = list->dn,
                              .passage = connector,
                              .number = mta_work_recipient_number(w, recipient)};
}

/* The same claim for a route on which only the trace can tell a loop from a duplicate. */
static struct mta_claim if_revisited(struct mta_claim claim)
{
    claim.fact = MTA_FACT_LED_BACK;
    return claim;
}

/* A second copy from another domain, or from the connector that the message came from, may be a
 * duplicate. */
void mta_list_claim_route(struct mta_work *w, uint32_t recipient, const struct conf_object *list)
{
    const struct mta_route way = only_route(w, list);
    struct mta_claim claim;

    if (!way.queue)
        return;
    claim = route_claim(w, recipient, list, way.queue->dn);
    if (way.trace != MTA_TRACE_EXTERNAL && strcmp(way.queue->dn, w->root->source) != 0)
        mta_claim_add(w, claim);
    else if (way.to_1984)
        mta_claim_add(w, if_revisited(claim));
}

bool mta_list_end_hidden_loop(struct mta_work *w, uint32_t recipient,
                              const struct conf_object *list)
{
    const struct mta_claim way = route_claim(w, recipient, list, w->source);
    const struct mta_claim looped = mta_claim_for(w, recipient, MTA_FACT_LOOPED);
    const bool is_revisit = w->decide.excused != NULL;
    bool is_back;

    if (w->kind != STORE_MESSAGE || !*w->source || mta_work_is_expanded(w))
        return false;
    is_back =
        mta_claim_is_stored(w, way) || (is_revisit && mta_claim_is_stored(w, if_revisited(way)));
    if (!is_back || !mta_claim_add(w, looped))
        return false;
    w->root->counters->loops++;
    mta_fail_finally(w, recipient, MTS_LOOP_DETECTED, MTA_MEMBERS_LEAD_BACK);
    return true;
}
