/* SPDX-License-Identifier: Apache-2.0 */
/* Counts how often each name occurs, and finds the commonest names in bounded memory however many
 * different ones there are.
 *
 * The counts are exact until there are more than TALLY_NAMES_MAX names. After that, each new name
 * replaces a rare one, so a count may lack earlier occurrences but is never too high. As in the
 * algorithm of Misra and Gries, a name is certain to remain if it makes up more than one in
 * TALLY_NAMES_MAX of all occurrences. */
#pragma once

#include "base/json.h"

#include <stdlib.h>

enum { TALLY_NAMES_MAX = 1000 };

/* Both objects must be created empty, and belong to the caller. */
struct tally {
    json_t *counts;  /* {name: count} */
    json_t *credits; /* {name: occurrences not yet used to avoid eviction}, in order of eviction */
    bool has_evicted;
};

/* The first name pays one credit and moves to the end, until a name has none left. */
static inline void tally_evict(struct tally *t)
{
    for (;;) {
        const char *name = json_object_iter_key(json_object_iter(t->credits));
        const json_int_t left = x4_json_int(t->credits, name) - 1;
        char *copy = left > 0 ? strdup(name) : NULL;

        if (!copy)
            json_object_del(t->counts, name);
        json_object_del(t->credits, name);
        if (!copy)
            break;
        json_object_set_new_nocheck(t->credits, copy, json_integer(left));
        free(copy);
    }
    t->has_evicted = true;
}

static inline int tally_increase(json_t *numbers, const char *name, json_int_t by)
{
    json_t *number = json_object_get(numbers, name);

    if (number)
        return json_integer_set(number, json_integer_value(number) + by);
    return json_object_set_new_nocheck(numbers, name, json_integer(by));
}

/* by may be 0, which only lists the name. Returns X4_OK or X4_ENOMEM. */
static inline int tally_count(struct tally *t, const char *name, json_int_t by)
{
    if (!json_object_get(t->credits, name) && json_object_size(t->credits) >= TALLY_NAMES_MAX)
        tally_evict(t);
    if (tally_increase(t->credits, name, by) || tally_increase(t->counts, name, by))
        return X4_ENOMEM;
    return X4_OK;
}
