/* SPDX-License-Identifier: Apache-2.0 */
/* Prepares the recipients of a message for a row of search results: shortens a long list, and marks
 * the recipients that the filter names. */
#include "management/tracking/tracking.h"

#include "management/tracking/fields.h"
#include "ua/failure_cause.h"

static bool is_sought(struct search *s, const json_t *recipient)
{
    for (const struct filter_term *t = s->filter->terms; t; t = t->next) {
        if (!t->negated && (t->field == TO || t->field == FILTER_ANY_FIELD) &&
            search_address_matches(s, t, x4_json_text(recipient, "address")))
            return true;
    }
    return false;
}

static const char *status_of(const json_t *recipient)
{
    return x4_json_int(recipient, "overdue-ms") ? "overdue" : x4_json_text(recipient, "outcome");
}

/* Cuts a long list of recipients from its end, but keeps those that the filter names in up to half
 * of the places. So that no bounce or overdue report is hidden, the first recipient with each
 * status is kept too, both among the named recipients and among the others. */
static void cut_recipients(struct search *s, json_t *recipients, size_t most)
{
    json_t *first_named = json_object(), *first_other = json_object();
    size_t named = 0;

    for (size_t i = json_array_size(recipients); i-- > 0;) {
        json_t *recipient = json_array_get(recipients, i);

        json_object_set(is_sought(s, recipient) ? first_named : first_other, status_of(recipient),
                        recipient);
    }
    for (size_t i = json_array_size(recipients); json_array_size(recipients) > most && i-- > 0;) {
        const json_t *recipient = json_array_get(recipients, i);
        const bool is_named = is_sought(s, recipient);

        if (json_object_get(is_named ? first_named : first_other, status_of(recipient)) ==
            recipient)
            continue;
        if (is_named && named < most / 2)
            named++;
        else
            json_array_remove(recipients, i);
    }
    json_decref(first_named);
    json_decref(first_other);
}

/* A list with one line for each message can then show the recipient that the user asked about. With
 * a term about outcomes or a bare word, the user may be asking about the other recipients. */
static void mark_sought(struct search *s, json_t *recipients)
{
    if (json_array_size(recipients) < 2)
        return;
    for (const struct filter_term *t = s->filter->terms; t; t = t->next) {
        if (t->field == OUTCOME || t->field == OVERDUE || t->field == FILTER_ANY_FIELD)
            return;
    }
    JSON_FOR(r, recipients) {
        if (is_sought(s, r))
            json_object_set_new(r, "matches", json_true());
    }
}

static void add_causes(json_t *recipients)
{
    JSON_FOR(r, recipients) {
        if (x4_json_text(r, "reason") && !json_object_get(r, "cause"))
            json_object_set_new(r, "cause",
                                ua_failure_cause(x4_json_text(r, "reason"),
                                                 x4_json_text(r, "diagnostic"),
                                                 x4_json_text(r, "why")));
    }
}

void tracking_prepare_recipients(struct tracking_search *t, const struct tracked_message *m)
{
    const size_t most = t->recipients_limit;
    const size_t count = json_array_size(m->recipients);

    if (count > most) {
        json_object_set_new(m->json, "more-recipients", json_integer((json_int_t)(count - most)));
        cut_recipients(&t->search, m->recipients, most);
    }
    add_causes(m->recipients);
    mark_sought(&t->search, m->recipients);
}
