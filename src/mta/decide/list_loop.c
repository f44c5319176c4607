/* SPDX-License-Identifier: Apache-2.0 */
/* Detects a message that comes back to a list through its members, and fails it as a loop. 1984 P1
 * drops the history of expansions, so such a message looks like a second copy, and would otherwise
 * be dropped although perhaps nobody has got it. */
#include "mta/decide/list_loop.h"
#include "mta/decide/decide.h"
#include "mta/decide/trace_loop.h"
#include "mta/dedup/claim.h"
#include "mta/routing/routes.h"

#include <string.h>

/* Returns the route of all members, if they have the same one and it stays within our domain.
 * Otherwise the result has no queue. */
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
        if (route.trace == MTA_TRACE_EXTERNAL || (n > 0 && route.queue != way.queue))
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

/* A second copy from the connector that the message came from may be a duplicate. */
void mta_list_claim_route(struct mta_work *w, uint32_t recipient, const struct conf_object *list)
{
    const struct mta_route way = only_route(w, list);

    if (way.queue && strcmp(way.queue->dn, w->root->source) != 0)
        mta_claim_add(w, route_claim(w, recipient, list, way.queue->dn));
}

/* Returns false if the loop has been reported before. */
static bool fail_as_loop(struct mta_work *w, uint32_t recipient)
{
    if (!mta_claim_add(w, mta_claim_for(w, recipient, MTA_FACT_LOOPED)))
        return false;
    w->root->counters->loops++;
    mta_fail_finally(w, recipient, MTS_LOOP_DETECTED, MTA_MEMBERS_LEAD_BACK);
    return true;
}

static bool is_back_from_only_route(struct mta_work *w, uint32_t recipient,
                                    const struct conf_object *list)
{
    return *w->source && !mta_work_is_expanded(w) &&
           mta_claim_is_stored(w, route_claim(w, recipient, list, w->source));
}

bool mta_list_end_hidden_loop(struct mta_work *w, uint32_t recipient,
                              const struct conf_object *list)
{
    if (w->kind != STORE_MESSAGE)
        return false;
    if (is_back_from_only_route(w, recipient, list))
        return fail_as_loop(w, recipient);
    return mta_revisit_is_assumed(w->root) && mta_list_was_expanded(w, recipient, list) &&
           mta_list_end_fruitless_revisit(w, recipient, list);
}

bool mta_list_end_fruitless_revisit(struct mta_work *w, uint32_t recipient,
                                    const struct conf_object *list)
{
    /* A courtesy copy comes from a mailbox that has kept the message. */
    if (w->next_history.is_courtesy_copy || !mta_revisit_is_assumed(w->root))
        return false;
    /* The copy may be that of any remote member, so only a local member is sure to have the
     * message. */
    if (mta_list_has_local_taker(w, list))
        return false;
    fail_as_loop(w, recipient);
    return true;
}
