/* SPDX-License-Identifier: Apache-2.0 */
/* A list may be the deputy of its own members, so that their mail is redirected back to the list.
 * This search looks for a "taker": a member whose mail does not lead back. Real mail
 * (decide/list_deputy.c) and forecasts both use it. */
#pragma once

#include "mta/config/lists.h"

enum mta_taker { MTA_NO_TAKER, MTA_TAKER_ELSEWHERE, MTA_TAKER_HERE };

struct mta_taker_search {
    /* Judges member n of a list. If the member leads to a list, it calls mta_search_list_later().
     */
    enum mta_taker (*judge)(struct mta_taker_search *search, const struct conf_object *list,
                            size_t n);
    void *ctx;
    size_t returned; /* raised by judge() for each member whose copy is known to have come back */

    const struct conf_object *lists[MTA_MEMBERS_AT_ONCE]; /* the deputy, and the lists in it */
    size_t count;
};

/* Reads at most MTA_MEMBERS_AT_ONCE members. A taker below `least` is ignored. */
enum mta_taker mta_find_taker(struct mta_taker_search *search,
                              const struct conf_object *deputy_list, enum mta_taker least);
/* Adds the list's members to the search, unless it has them. Returns MTA_NO_TAKER. */
enum mta_taker mta_search_list_later(struct mta_taker_search *search,
                                     const struct conf_object *list);
