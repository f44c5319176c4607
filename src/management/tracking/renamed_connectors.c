/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the connectors in tracking records through their renames (renamed_connectors.h). */
#include "management/tracking/renamed_connectors.h"

#include "base/error.h"
#include "base/json.h"
#include "management/storage/name_history.h"
#include "management/tracking/fields.h"

int renamed_connectors_read(struct tracking_search *t, struct store *reader)
{
    json_t *former;
    int error;

    if (t->connector_histories || !search_uses(&t->search, CONNECTOR))
        return X4_OK;
    former = json_object();
    t->connector_histories = json_object();
    error =
        former && t->connector_histories ? name_history_add_connectors(reader, former) : X4_ENOMEM;
    for (void *at = json_object_iter(former); at && !error;
         at = json_object_iter_next(former, at)) {
        const char *dn = json_string_value(json_object_iter_value(at));

        error = name_history_read(reader, &dn, 1, t->connector_histories);
    }
    json_decref(former);
    return error;
}

static bool name_matches(const struct filter_term *term, const char *dn)
{
    return search_name_matches(term, slice_str(conf_dn_leaf(dn)));
}

bool renamed_connectors_match(const struct tracking_search *t, const struct filter_term *term,
                              const char *dn, int64_t time_ms)
{
    if (!dn)
        return false;
    if (name_matches(term, dn))
        return true;
    return name_matches(
        term, name_history_follow(t->search.directory, t->connector_histories, dn, time_ms).dn);
}

struct clue *renamed_connectors_clues(struct tracking_search *t, const struct filter_term *term)
{
    struct clue **list = &t->term_clues[term->values->index];
    const json_t *history;
    const char *dn;

    if (*list)
        return *list;
    *list = clues_of_text(&t->search, term);
    json_object_foreach(t->connector_histories, dn, history)
    {
        JSON_FOR(change, history) {
            if (renamed_connectors_match(t, term, dn, x4_json_int(change, "time-ms")))
                clues_add(&t->search, list, slice_str(conf_dn_leaf(dn)));
        }
    }
    return *list;
}
