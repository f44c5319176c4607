/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a search for failed or pending mail skip a message that has reached all its recipients,
 * without parsing its tracking records. The result must agree with tracked_message.c and
 * shown_summary.c. */
#include "management/tracking/skimmed_outcomes.h"

#include "base/buf.h"
#include "base/compare.h"

#include <stdlib.h>

/* Sets of texts, as arrays of struct slice. They are sorted, because a list may have thousands of
 * members, and the records come in any order. */
struct skim {
    struct buf addressed, served;     /* addresses */
    struct buf expanded, distributed; /* DNs of lists */
    bool has_sent_a_copy, has_other_step;
};

/* ---- sets ------------------------------------------------------------------------------------ */

static int compare_texts(const void *first, const void *second)
{
    const struct slice *a = first, *b = second;

    return a->len == b->len ? memcmp(a->p, b->p, a->len) : COMPARE(a->len, b->len);
}

static bool is_subset(const struct buf *part, struct buf *whole)
{
    const struct slice *wanted = (const void *)part->p;
    const size_t count = whole->len / sizeof(*wanted);

    if (part->error || whole->error || (part->len > 0 && count == 0))
        return false;
    if (count > 1)
        qsort(whole->p, count, sizeof(*wanted), compare_texts);
    for (size_t i = 0; i < part->len / sizeof(*wanted); i++) {
        if (!bsearch(&wanted[i], whole->p, count, sizeof(*wanted), compare_texts))
            return false;
    }
    return true;
}

/* Adds the string, or each string of the array, that follows the label. Returns false if there is
 * none, or if only the JSON parser can read it. */
static bool add_member(struct buf *set, struct slice record, const char *label)
{
    const uint8_t *found = slice_find(record, slice_str(label));
    struct slice rest, opening;
    bool is_array;

    if (!found)
        return false;
    rest = slice_from(record, (size_t)(found - record.p) + strlen(label));
    opening = slice_take_until(&rest, '"');
    is_array = slice_eq(opening, SLICE_LIT("["));
    if (opening.len > 0 && !is_array)
        return false;
    do {
        const struct slice text = slice_take_until(&rest, '"');

        if (slice_find(text, SLICE_LIT("\\")))
            return false;
        buf_append(set, &text, sizeof(text));
    } while (is_array && slice_eq(slice_take_until(&rest, '"'), SLICE_LIT(",")));
    return true;
}

/* ---- records --------------------------------------------------------------------------------- */

#define ADDRESS    "\"address\":"
#define LIST       "\"list\":"
#define RECIPIENTS "\"recipients\":"

/* Returns true if the record has been understood, and is about a success. */
static bool add_record(struct skim *skim, struct slice record)
{
    const bool is_delivery = slice_has_prefix(record, "delivered{");

    if (is_delivery || slice_has_prefix(record, "transfer-out{")) {
        skim->has_sent_a_copy = true;
        return add_member(&skim->served, record, is_delivery ? ADDRESS : RECIPIENTS);
    }
    if (slice_has_prefix(record, "expanded{"))
        return add_member(&skim->served, record, ADDRESS) &&
               add_member(&skim->expanded, record, LIST);
    if (slice_has_prefix(record, "distributed{"))
        return add_member(&skim->addressed, record, RECIPIENTS) &&
               add_member(&skim->distributed, record, LIST);
    if (slice_has_prefix(record, "reported-delivered{")) /* "intended" shows a redirection. */
        return !slice_find(record, SLICE_LIT("\"intended\":"));
    return slice_has_prefix(record, "report-generated{");
}

/* A list that reaches nobody counts as not delivered. It has no members of its own, or all its
 * members are lists that lead back to it. */
static bool has_only_succeeded(struct skim *skim)
{
    return !skim->has_other_step && skim->has_sent_a_copy &&
           is_subset(&skim->expanded, &skim->distributed);
}

struct skimmed skim_outcomes(const struct store_arrival *arrival)
{
    struct skim skim = {.has_other_step = false};
    struct buf *const sets[] = {&skim.addressed, &skim.served, &skim.expanded, &skim.distributed};
    struct skimmed result = {.are_all_served = false};

    for (size_t i = 0; i < sizeof(sets) / sizeof(sets[0]); i++)
        buf_init(sets[i], SIZE_MAX); /* The store limits the records. */
    if (add_member(&skim.addressed, arrival->record.detail, RECIPIENTS)) {
        for (struct slice rest = arrival->others; rest.len > 0;)
            skim.has_other_step |= !add_record(&skim, slice_take_until(&rest, '\n'));
        result.are_all_served = is_subset(&skim.addressed, &skim.served);
        result.has_only_succeeded = result.are_all_served && has_only_succeeded(&skim);
    }
    for (size_t i = 0; i < sizeof(sets) / sizeof(sets[0]); i++)
        buf_free(sets[i]);
    return result;
}
