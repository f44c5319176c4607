/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a message that comes back to a list from the very connector behind which all its members
 * are, and fails it as a loop. 1984 P1 drops the history of expansions, so such a message looks
 * like a second copy, and would otherwise be dropped although perhaps nobody has got it. */
#include "mta/decide/list_loop.h"
#include "mta/decide/decide.h"
#include "mta/dedup/claim.h"
#include "mta/routing/routes.h"

#include <string.h>

/* The connector within our domain behind which all members are, or NULL. */
static const struct mta_queue *only_queue(struct mta_work *w, const struct conf_object *list)
{
    const size_t count = conf_count(list, "members");
    const struct mta_queue *way = NULL;
    struct arena arena;
    struct mta_choices choices = {.arena = &arena};

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    for (size_t n = 0; n < count && count <= MTA_MEMBERS_AT_ONCE && (way || n == 0); n++) {
        struct mta_party member;
        const struct mta_route_query query = {
            .to = &member.name.address, .from = "", .exclude = "", .choices = &choices};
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

/* This claim holds for any form of the content, because 1984 P1 may have changed that. */
static struct mta_claim route_claim(struct mta_work *w, uint32_t recipient,
                                    const struct conf_object *list, const char *connector)
{
    return (struct mta_claim){.fact = MTA_FACT_BY_LIST,
                              .party = list->dn,
                              .passage = connector,
                              .number = mta_work_recipient_number(w, recipient)};
}

/* A second copy from the connector that the message came from is a duplicate, so that connector is
 * not claimed. The MTA behind it has to find the loop. */
void mta_list_claim_route(struct mta_work *w, uint32_t recipient, const struct conf_object *list)
{
    const struct mta_queue *way = only_queue(w, list);

    if (way && strcmp(way->dn, w->root->source) != 0)
        mta_claim_add(w, route_claim(w, recipient, list, way->dn));
}

bool mta_list_end_hidden_loop(struct mta_work *w, uint32_t recipient,
                              const struct conf_object *list)
{
    const struct mta_claim way = route_claim(w, recipient, list, w->source);
    const struct mta_claim looped = mta_claim_for(w, recipient, MTA_FACT_LOOPED);

    if (w->kind != STORE_MESSAGE || !*w->source || mta_work_is_expanded(w) ||
        !mta_claim_is_stored(w, way) || !mta_claim_add(w, looped))
        return false;
    w->root->counters->loops++;
    mta_fail_finally(w, recipient, MTS_LOOP_DETECTED, MTA_MEMBERS_LEAD_BACK);
    return true;
}
