/* SPDX-License-Identifier: Apache-2.0 */
/* Ends loops through a neighbour that submits our mail anew, under a new identifier. This counts
 * how often a content comes back to a list or a redirection, and stops it at a limit. The
 * difficulty is to tell a loop from a "bulletin": a content that its sender repeats on purpose, as
 * weather services do. It also limits our failure reports to a list that would send them out as new
 * messages.
 *
 * A counter is a series of marks in the store's table of digests, one for each round of the loop,
 * so it outlasts a restart and holds for all nodes. Two transactions may set the same mark; a loop
 * then lasts one round longer. */
#include "mta/routing/resubmission_loops.h"

#include "mta/dedup/claim.h"
#include "mts/content_type.h"

enum {
    MEMORY_MS = 24 * 3600 * 1000,
    PERIOD_MS = 10 * 60 * 1000,      /* rounds count in their own period and in the next */
    ROUNDS = 4,                      /* limit if the originator is not the first one */
    SLOW_MEMORY_MS = 14 * MEMORY_MS, /* for a content with its own identifier */
    SLOW_ROUNDS = 6,                 /* limit in that time, over a connector by which it has left */
    REPETITIONS = 100,               /* limit for any content, even a bulletin */
    /* The limit of reports on one member to a list that submits anew. */
    REPORTS = 8,
    REPORTS_ON_OURS = 2, /* the limit if the message was made from something we had sent */
};

struct mark {
    uint8_t key[MTA_DIGEST];
    int64_t memory_ms;
};

/* The copies that mail rules make have their own marks, so that they cannot make an original
 * bounce. */
static bool is_about_copy(const struct mta_work *w)
{
    const struct mta_rule_history *history = w->next_history.mail_rules;

    return w->routing.is_counting_copies || (history && history->is_copy);
}

/* The words that callers pass go into stored digests, so they must not change. */
static struct mark mark_of(struct mta_work *w, const char *word, struct slice subject,
                           const char *first, const char *second)
{
    const struct slice parts[] = {slice_str(word), subject, slice_str(first), slice_str(second)};
    struct mark mark = {.memory_ms = MEMORY_MS};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), mark.key))
        w->error = X4_ENOMEM;
    if (is_about_copy(w))
        mark.key[MTA_DIGEST - 1] ^= 1;
    return mark;
}

static struct mark content_mark(struct mta_work *w, const char *word, const char *first,
                                const char *second)
{
    return mark_of(w, word, w->next_history.checksum, first, second);
}

static bool is_set(struct mta_work *w, struct mark mark)
{
    return mta_lookup_mark(mta_work_lookups(w), mark.key);
}

static void set(struct mta_work *w, struct mark mark)
{
    mta_lookups_use(mta_work_lookups(w), mark.key, MTA_DIGEST_PUT,
                    mta_wall(w->mta) + mark.memory_ms);
}

static struct mark nth(struct mark counter, unsigned n)
{
    counter.key[0] = (uint8_t)n;
    return counter;
}

/* The marks are set in order, so the first free one is found by a binary search. Most counters are
 * 0. For the others all marks are looked up first, so that one fetch gets them; otherwise the
 * decision would have to be repeated for each step of the search. */
static unsigned value_of(struct mta_work *w, struct mark counter, unsigned limit)
{
    unsigned low = 0, high = limit;

    for (unsigned n = limit && is_set(w, nth(counter, 0)) ? 1 : limit; n < limit; n++)
        (void)is_set(w, nth(counter, n));
    while (low < high) {
        const unsigned n = low ? (low + high) / 2 : 0;

        if (is_set(w, nth(counter, n)))
            low = n + 1;
        else
            high = n;
    }
    return low;
}

/* Sets the first free mark of a counter. False: there is none below the limit. */
static bool count(struct mta_work *w, struct mark counter, unsigned limit)
{
    const unsigned value = value_of(w, counter, limit);

    if (value < limit)
        set(w, nth(counter, value));
    return value < limit;
}

static struct mark in_period(struct mark counter, int64_t period)
{
    for (size_t i = 0; i < sizeof(period); i++)
        counter.key[1 + i] ^= (uint8_t)(period >> 8 * i);
    return counter;
}

/* Like count(), for a counter that only covers this period and the last. A loop turns as fast as it
 * can and so reaches the limit in that time, which a bulletin does not. */
static bool count_recent(struct mta_work *w, struct mark counter, unsigned limit)
{
    const int64_t period = mta_wall(w->mta) / PERIOD_MS;

    return count(w, in_period(counter, period),
                 limit - value_of(w, in_period(counter, period - 1), limit));
}

static bool has_content(const struct mta_work *w)
{
    return w->kind == STORE_MESSAGE && slice_present(w->next_history.checksum);
}

/* ---- lists and deputies ---------------------------------------------------------------------- */

/* An IPM or EDIM has an identifier of its own in its content, so two people do not write the same
 * octets by chance. */
static bool names_itself(struct mta_work *w)
{
    const int64_t type = mts_content_type_number(&mta_work_envelope(w)->content_type);

    return type == MTS_CONTENT_P2 || type == MTS_CONTENT_P22 || type == MTS_CONTENT_EDI;
}

/* A mark that has to outlast all rounds of a slow loop. */
static struct mark lasting_mark(struct mta_work *w, const char *word, const char *first,
                                const char *second)
{
    struct mark mark = content_mark(w, word, first, second);

    if (names_itself(w))
        mark.memory_ms = SLOW_MEMORY_MS;
    return mark;
}

static void note_bulletin(struct mta_work *w)
{
    set(w, lasting_mark(w, "repeated", NULL, NULL));
}

void mta_resubmission_note_exit(struct mta_work *w, const struct mta_queue *queue)
{
    if (w == w->root || !has_content(w))
        return;
    set(w, lasting_mark(w, "left by", queue->dn, NULL));
    if (!is_set(w, content_mark(w, "left", NULL, NULL))) {
        set(w, lasting_mark(w, "left", NULL, NULL));
        set(w, lasting_mark(w, "first from", mta_work_originator(w), NULL));
        set(w, lasting_mark(w, "first by", w->root->source, NULL));
    } else if (!*w->root->source && !w->root->replaced &&
               is_set(w, content_mark(w, "first from", mta_work_originator(w), NULL))) {
        note_bulletin(w); /* submitted here once more */
    }
}

bool mta_resubmission_has_returned(struct mta_work *w)
{
    return *w->source && has_content(w) && is_set(w, content_mark(w, "left by", w->source, NULL));
}

/* In a loop the first originator has sent the content only once, whereas the originator of a
 * bulletin repeats it. Also, one refusal ends a loop, so a content that still arrives a day after
 * we have refused it is a bulletin too. */
static bool may_be_a_bulletin(struct mta_work *w)
{
    return !names_itself(w) || is_set(w, content_mark(w, "repeated", NULL, NULL)) ||
           (is_set(w, content_mark(w, "ended", NULL, NULL)) &&
            !is_set(w, content_mark(w, "ended today", NULL, NULL)));
}

static void note_end(struct mta_work *w)
{
    if (is_set(w, content_mark(w, "ended", NULL, NULL)))
        return;
    set(w, lasting_mark(w, "ended", NULL, NULL));
    set(w, content_mark(w, "ended today", NULL, NULL));
}

/* Counts one round. False: the limit is reached. A neighbour that calls only once an hour or once a
 * day makes a loop as slow as a bulletin, so there is also a counter for many days. */
static bool count_return(struct mta_work *w, const char *party, const char *originator)
{
    const struct mark rounds = content_mark(w, "round", party, originator);

    if (may_be_a_bulletin(w))
        return count_recent(w, rounds, ROUNDS);
    if (count(w, rounds, ROUNDS) &&
        (!mta_resubmission_has_returned(w) ||
         count(w, lasting_mark(w, "slow round", party, originator), SLOW_ROUNDS)))
        return true;
    note_end(w);
    return false;
}

/* A neighbour may keep the originator when it submits anew. Then the sign of a loop is that the
 * content does not come the way that it came first: it comes from where we have sent it, or from
 * outside although it was submitted here. */
static bool has_come_another_way(struct mta_work *w)
{
    return !is_set(w, content_mark(w, "first by", w->source, NULL)) && !may_be_a_bulletin(w) &&
           (mta_resubmission_has_returned(w) || is_set(w, content_mark(w, "first by", "", NULL)));
}

/* Rounds are counted for each originator, because several may have sent the same octets. The
 * connector alone is no sign of a loop, since a sender may be behind the same one as a member. */
static bool count_round(struct mta_work *w, const char *party)
{
    const char *originator = mta_work_originator(w);

    if (is_set(w, content_mark(w, "first from", originator, NULL)) && !has_come_another_way(w))
        note_bulletin(w);
    else if (!count_return(w, party, originator))
        return false;
    return count_recent(w, content_mark(w, "repetition", party, NULL), REPETITIONS);
}

/* A content that has never left this MTA cannot be in a loop. Several copies of one message count
 * as one round. */
bool mta_resubmission_ends_loop(struct mta_work *w, uint32_t recipient)
{
    const struct mts_recipient *r = mta_work_fields(w, recipient);
    struct mark counted;
    const char *party;

    if (!*w->source || !has_content(w) || !is_set(w, content_mark(w, "left", NULL, NULL)))
        return false;
    party = mta_work_party(w, &r->name).key;
    counted = mark_of(w, "counted", slice_make(mta_claim_identity(w), MTA_DIGEST), party, NULL);
    if (is_set(w, counted))
        return false;
    if (count_round(w, party)) {
        set(w, counted);
        return false;
    }
    w->root->counters->loops++;
    MTA_WORK_EVENT(w, EVENT_CIRCLE_ENDED, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", w->source), EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, recipient)));
    return true;
}

bool mta_resubmission_ends_copy_loop(struct mta_work *w, uint32_t recipient)
{
    bool ends;

    w->routing.is_counting_copies = true;
    ends = mta_resubmission_ends_loop(w, recipient);
    w->routing.is_counting_copies = false;
    return ends;
}

/* ---- reports --------------------------------------------------------------------------------- */

/* Returns the list that has submitted this message anew, or NULL. A list that expands within the
 * MTS marks the trace, and passes reports back (R4.7c). One that submits anew is a user of the MTS,
 * and may mistake our report for a message to its members. */
static const struct or_name *submitting_list(struct mta_work *root)
{
    const struct ber_list *trace = &mta_work_envelope(root)->trace;
    const struct ber_list lists = mta_work_expansions(root);

    for (size_t i = 0; lists.count > 0 && i < trace->count; i++) {
        if (ber_bit(&BER_ITEM(*trace, struct mts_trace_element, i)->info.other_actions, 1))
            return NULL;
    }
    return lists.count ? &BER_ITEM(lists, struct mts_dl_expansion, lists.count - 1)->name : NULL;
}

/* When the MTA PP turns a report of ours into a message, that message has a new identifier but
 * keeps the trace of the report. */
static bool is_made_of_ours(const struct mta_work *root)
{
    const struct mts_envelope *env = mta_work_envelope(root);
    const struct mts_gdi *own = &root->mta->settings->identity.gdi;

    return mts_trace_begins_with(&env->trace, own) && !mts_gdi_equal(&env->identifier.gdi, own);
}

/* Each round of such a loop has a new content, so we count reports with the same list, originator
 * and failed recipient instead. Failures of queued items are not counted: after an outage there are
 * many, and they are no loop. */
bool mta_resubmission_withholds_report(struct mta_work *w, uint32_t recipient)
{
    struct mta_work *root = w->root;
    const struct or_name *list = root->kind == STORE_MESSAGE && *root->source && !root->replaced
                                     ? submitting_list(root)
                                     : NULL;
    struct mark counter;

    if (!list)
        return false;
    counter = mark_of(w, "reported", slice_str(mta_work_party(w, list).key), mta_work_originator(w),
                      mta_work_recipient(w, recipient));
    if (count(w, counter, is_made_of_ours(root) ? REPORTS_ON_OURS : REPORTS))
        return false;
    MTA_WORK_EVENT(w, EVENT_REPORT_WITHHELD, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", root->source), EV_STR("originator", mta_work_originator(w)),
                   EV_STR("to", mta_work_recipient(w, recipient)));
    return true;
}
