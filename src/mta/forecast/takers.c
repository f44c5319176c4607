/* SPDX-License-Identifier: Apache-2.0 */
/* Searches a list, and then the lists in it, for a member who takes the message (takers.h). */
#include "mta/forecast/takers.h"

enum mta_taker mta_search_list_later(struct mta_taker_search *s, const struct conf_object *list)
{
    size_t at = 0;

    while (at < s->count && s->lists[at] != list)
        at++;
    if (list && at == s->count && s->count < MTA_MEMBERS_AT_ONCE)
        s->lists[s->count++] = list;
    return MTA_NO_TAKER;
}

/* After the first taker, as many more members are read as have come back so far. What the store
 * knows of these is then fetched together, so that a decision need not be repeated for each. */
enum mta_taker mta_find_taker(struct mta_taker_search *s, const struct conf_object *deputy_list,
                              enum mta_taker least)
{
    enum mta_taker taker = MTA_NO_TAKER;
    size_t read = 0, most = MTA_MEMBERS_AT_ONCE;

    mta_search_list_later(s, deputy_list);
    for (size_t i = 0; i < s->count && read < most; i++) {
        const size_t members = conf_count(s->lists[i], "members");

        for (size_t n = 0; n < members && read < most; n++) {
            const enum mta_taker member = s->judge(s, s->lists[i], n);

            read++;
            if (taker != MTA_NO_TAKER || member < least)
                continue;
            taker = member;
            if (read + s->returned < most)
                most = read + s->returned;
        }
    }
    return taker;
}
