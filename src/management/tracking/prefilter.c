/* SPDX-License-Identifier: Apache-2.0 */
/* Rules out tracked messages by the clues of a filter (search/clues.h), before any of their records
 * is parsed. Negated terms rule out nothing here. */
#include "management/tracking/prefilter.h"

#include "api/spec/rights.h"
#include "management/search/clues.h"
#include "management/search/internet.h"
#include "management/tracking/fields.h"
#include "management/tracking/renamed_connectors.h"
#include "management/tracking/skimmed_outcomes.h"
#include "mta/retain/track.h"

#define ORIGINATOR_LABEL "\"originator\":\""

/* The default priority is not written in any record. */
static bool can_rule_out(const struct filter_term *term)
{
    struct filter_term whole = *term;

    whole.whole = true;
    if (term->negated)
        return false;
    if (term->field == PRIORITY || term->field == FILTER_ANY_FIELD)
        return !search_text_matches(&whole, "normal");
    return true;
}

static const struct term_traits *traits_of(struct tracking_search *t,
                                           const struct filter_term *term)
{
    struct term_traits *traits = &t->term_traits[term->values->index];

    if (!traits->is_known)
        *traits = (struct term_traits){
            .is_known = true,
            .can_rule_out = can_rule_out(term),
            .matches_pending = search_text_matches(term, "pending"),
            .matches_overdue = search_text_matches(term, "report-overdue"),
            .matches_success = search_text_matches(term, "delivered") ||
                               search_text_matches(term, "sent") ||
                               search_text_matches(term, "expanded"),
        };
    return traits;
}

/* Returns clues that are the actions which can lead to the term's outcomes. */
static struct clue *clues_of_outcome(struct tracking_search *t, const struct filter_term *term)
{
    struct clue **list = &t->term_clues[term->values->index];
    struct track_outcome meaning;

    if (*list)
        return *list;
    for (size_t i = 0; track_outcome_at(i, &meaning); i++) {
        if (search_text_matches(term, meaning.step) || search_text_matches(term, meaning.outcome))
            clues_add(&t->search, list, slice_str(meaning.action));
    }
    if (search_text_matches(term, "report-overdue")) /* in a further record of the submission */
        clues_add(&t->search, list, SLICE_LIT("report-requests"));
    if (search_text_matches(term, "redirected")) /* by another MTA, according to its report */
        clues_add(&t->search, list, SLICE_LIT("intended"));
    if (search_text_matches(term, "expanded")) /* by another MTA, according to members' reports */
        clues_add(&t->search, list, SLICE_LIT("reported-"));
    if (search_text_matches(term, "member-failed"))
        clues_add(&t->search, list, SLICE_LIT("reported-failed"));
    if (search_text_matches(term, "pending")) /* This action adds a recipient. */
        clues_add(&t->search, list, SLICE_LIT("copied"));
    clues_add(&t->search, list, SLICE_LIT("expanded")); /* A local list can have any outcome. */
    return *list;
}

/* Returns the text after the end of the JSON string in which it begins. */
static struct slice after_string(struct slice text)
{
    size_t at = 0;

    while (at < text.len && text.p[at] != '"')
        at += text.p[at] == '\\' ? 2 : 1;
    return slice_from(text, at + 1);
}

/* Returns the JSON string that the label opens, with its closing quotation mark, or nothing. */
static struct slice string_after(struct slice detail, const char *label)
{
    const uint8_t *found = slice_find(detail, slice_str(label));
    struct slice rest;

    if (!found)
        return SLICE_NONE;
    rest = slice_from(detail, (size_t)(found - detail.p) + strlen(label));
    return slice_sub(rest, 0, rest.len - after_string(rest).len);
}

/* The excerpt is skipped, because it is in base 64. A record with a clue takes longer, which shows
 * in the cursor, so the content identifier is also skipped for a user who may not read it. */
static bool may_be_in_arrival(const struct tracking_search *t, struct clue *clues,
                              struct slice detail)
{
    const struct slice label = SLICE_LIT("\"content-id\":\"");
    const uint8_t *found;
    size_t at;

    if (slice_has_prefix(detail, MTA_EXCERPT_OPENING)) {
        detail = slice_from(detail, strlen(MTA_EXCERPT_OPENING));
        (void)slice_take_until(&detail, '"');
    }
    found = t->rights & API_CONTENTS ? NULL : slice_find(detail, label);
    if (!found)
        return clues_may_be_in(clues, detail);
    at = (size_t)(found - detail.p);
    return clues_may_be_in(clues, slice_sub(detail, 0, at)) ||
           clues_may_be_in(clues, after_string(slice_from(detail, at + label.len)));
}

/* A message with a further arrival is never ruled out, because that has an excerpt of its own. */
static bool must_be_loaded(const struct store_arrival *arrival)
{
    return !arrival->has_all_others || slice_find(arrival->others, SLICE_LIT("\"kind\":"));
}

static bool may_be_in_any_record(const struct tracking_search *t, struct clue *clues,
                                 const struct store_arrival *arrival)
{
    if (must_be_loaded(arrival))
        return true;
    return may_be_in_arrival(t, clues, arrival->record.detail) ||
           clues_may_be_in(clues, arrival->others);
}

/* The clues of an address are words of its O/R form, which the record of a refusal does not have.
 * The label precedes the record's only originator or recipient. */
static bool may_be_in_refusal(struct search *s, struct clue *clues,
                              const struct store_track *record, const char *label)
{
    const uint8_t *found;
    struct slice rest, address;

    if (!slice_eq(record->action, SLICE_LIT("refused")))
        return false;
    found = slice_find(record->detail, slice_str(label));
    if (!found)
        return false;
    rest = slice_from(record->detail, (size_t)(found - record->detail.p) + strlen(label));
    address = slice_take_until(&rest, '"');
    if (slice_find(address, SLICE_LIT("\\"))) /* Only the JSON parser can read it. */
        return true;
    address = slice_str(search_mapped_address(s, address));
    return address.len > 0 && clues_may_be_in(clues, address);
}

static bool may_have_originator(struct tracking_search *t, const struct filter_term *term,
                                const struct store_arrival *arrival)
{
    struct clue *clues = clues_of_address(&t->search, term);

    return may_be_in_arrival(t, clues, arrival->record.detail) ||
           may_be_in_refusal(&t->search, clues, &arrival->record, ORIGINATOR_LABEL);
}

static bool may_have_recipient(struct tracking_search *t, const struct filter_term *term,
                               const struct store_arrival *arrival)
{
    struct clue *clues = clues_of_address(&t->search, term);

    return may_be_in_any_record(t, clues, arrival) ||
           may_be_in_refusal(&t->search, clues, &arrival->record, "\"recipients\":[\"");
}

/* A connector's name is often part of its partner's addresses too, so only these members count. */
static bool may_have_connector(struct tracking_search *t, const struct filter_term *term,
                               const struct store_arrival *arrival)
{
    const struct slice detail = arrival->record.detail;
    struct clue *clues = renamed_connectors_clues(t, term);

    return must_be_loaded(arrival) || clues_may_be_in(clues, arrival->others) ||
           clues_may_be_in(clues, string_after(detail, "\"from\":\"")) ||
           clues_may_be_in(clues, string_after(detail, "\"connector\":\""));
}

static bool may_have_outcome(struct tracking_search *t, const struct filter_term *term,
                             const struct store_arrival *arrival)
{
    const struct term_traits *traits = traits_of(t, term);
    struct clue *clues = clues_of_outcome(t, term);

    /* These clues are our own keywords, which are never escaped. */
    if (must_be_loaded(arrival) || clues_are_in(clues, arrival->record.action))
        return true;
    if (traits->matches_overdue && track_requests_report(&arrival->record))
        return true;
    /* No record says that a recipient is pending, so that outcome needs no clue. */
    if (!traits->matches_pending && !clues_are_in(clues, arrival->others))
        return false;
    const struct skimmed skimmed = skim_outcomes(arrival);

    /* Every local list is a clue, but most have reached all their members. */
    if (skimmed.has_only_succeeded && !traits->matches_success)
        return false;
    return !skimmed.are_all_served || clues_are_in(clues, arrival->others);
}

static bool may_have_subject(struct search *s, const struct filter_term *term,
                             const struct store_track *record)
{
    uint8_t excerpt[IPM_EXCERPT_MAX];
    const size_t len = mta_track_excerpt(record->detail, excerpt);
    struct ipm_excerpt_fields fields;

    return !ipm_excerpt_skim(slice_make(excerpt, len), &fields) ||
           clues_may_be_in(clues_of_text(s, term), fields.subject);
}

static bool is_in_heading(struct tracking_search *t, const struct filter_term *term,
                          const struct store_track *record)
{
    const struct heading heading = heading_tracked(&t->search, record, &t->texts);

    return heading_subject_matches(term, &heading) ||
           heading_id_matches(&t->search, term, &heading) ||
           heading_reference_matches(term, &heading);
}

static bool may_be_in_heading(struct tracking_search *t, const struct filter_term *term,
                              const struct store_track *record)
{
    uint8_t excerpt[IPM_EXCERPT_MAX];
    const size_t len = mta_track_excerpt(record->detail, excerpt);
    struct ipm_excerpt_fields fields;

    arena_reset(&t->texts);
    if (!ipm_excerpt_skim(slice_make(excerpt, len), &fields) || fields.references.len > 0 ||
        clues_may_be_in(clues_of_text(&t->search, term), fields.subject))
        return is_in_heading(t, term, record);
    /* A Message-ID is computed from the identifier, so clues cannot rule it out. */
    return heading_encoded_id_matches(&t->search, term, fields.identifier, &t->texts);
}

static bool may_have_bare_word(struct tracking_search *t, const struct filter_term *term,
                               const struct store_arrival *arrival)
{
    const struct slice id = arrival->record.mts_id;

    if (clues_may_be_in(clues_of_text(&t->search, term), id) && filter_text(term, id))
        return true;
    if (may_have_recipient(t, term, arrival) ||
        may_be_in_refusal(&t->search, clues_of_address(&t->search, term), &arrival->record,
                          ORIGINATOR_LABEL))
        return true;
    return t->search.sees_contents && may_be_in_heading(t, term, &arrival->record);
}

static bool may_match(struct tracking_search *t, const struct filter_term *term,
                      const struct store_arrival *arrival)
{
    struct search *s = &t->search;

    switch (term->field) {
    case KIND:
    case PRIORITY:
    case CONTENT_ID:
    case ATS:
    case FILED: return may_be_in_arrival(t, clues_of_text(s, term), arrival->record.detail);
    case FROM: return may_have_originator(t, term, arrival);
    case TO: return may_have_recipient(t, term, arrival);
    case CONNECTOR: return may_have_connector(t, term, arrival);
    case OUTCOME: return may_have_outcome(t, term, arrival);
    case SUBJECT: return may_have_subject(s, term, &arrival->record);
    case FILTER_ANY_FIELD: return may_have_bare_word(t, term, arrival);
    default: return true;
    }
}

bool prefilter_rules_out(struct tracking_search *t, const struct store_arrival *arrival)
{
    if (!track_is_arrival(&arrival->record)) /* A report that was made here has other members. */
        return false;
    for (const struct filter_term *term = t->search.filter->terms; term; term = term->next) {
        if (traits_of(t, term)->can_rule_out && !may_match(t, term, arrival))
            return true;
    }
    return false;
}

bool prefilter_needs_others(const struct filter *filter)
{
    for (const struct filter_term *term = filter->terms; term; term = term->next) {
        const size_t field = term->field;
        const bool spans_records =
            field == TO || field == CONNECTOR || field == OUTCOME || field == FILTER_ANY_FIELD;

        if (spans_records && can_rule_out(term))
            return true;
    }
    return false;
}
