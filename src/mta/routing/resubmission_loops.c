/* SPDX-License-Identifier: Apache-2.0 */
/* Ends loops through a neighbour that submits our mail anew, under a new identifier. The difficulty
 * is to tell a loop from a "bulletin": a content that its author repeats on purpose, as weather
 * services do. So each arrival of a content at a list or a redirection is either an "issue" by the
 * author, or a "return". Each issue permits a few returns, however long they take. This file also
 * limits our failure reports to a list that would send them out as new messages.
 *
 * A counter is a series of marks in the store's table of digests, one for each round of the loop,
 * so it outlasts a restart and holds for all nodes. Two transactions may set the same mark; a loop
 * then lasts one round longer. */
#include "mta/routing/resubmission_loops.h"

#include "mta/dedup/claim.h"
#include "mta/routing/fingerprint.h"

enum {
    DAY_MS = 24 * 3600 * 1000,
    LASTING_DAYS = 14,          /* the longest round of a loop that is still detected */
    PERIOD_MS = 10 * 60 * 1000, /* the issues within one period count as one */
    PERIODS_PER_DAY = DAY_MS / PERIOD_MS,
    RETURNS = 4,       /* limit for each originator after an issue */
    REFUSED_DAYS = 2,  /* a content that still arrives after these days is not looping */
    REPETITIONS = 100, /* limit in two periods for any content, even a bulletin */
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
    struct mark mark = {.memory_ms = DAY_MS};

    if (mta_digest_of(parts, sizeof(parts) / sizeof(parts[0]), mark.key))
        w->error = X4_ENOMEM;
    if (is_about_copy(w))
        mark.key[MTA_DIGEST - 1] ^= 1;
    return mark;
}

static struct mark content_mark(struct mta_work *w, const char *word, const char *first,
                                const char *second)
{
    return mark_of(w, word, mta_fingerprint_of(w)->content, first, second);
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

static bool names_itself(struct mta_work *w)
{
    return mta_fingerprint_of(w)->names_itself;
}

/* Makes a mark outlast a round of a slow loop. */
static struct mark lasting(struct mta_work *w, struct mark mark)
{
    if (names_itself(w))
        mark.memory_ms = (int64_t)LASTING_DAYS * DAY_MS;
    return mark;
}

static struct mark lasting_mark(struct mta_work *w, const char *word, const char *first,
                                const char *second)
{
    return lasting(w, content_mark(w, word, first, second));
}

/* A mark about what the originator has sent under this IPM identifier. It also matches a copy whose
 * text has been converted. */
static struct mark origin_mark(struct mta_work *w, const char *word, const char *connector)
{
    return lasting(w, mark_of(w, word, mta_fingerprint_of(w)->identifier,
                              mta_work_originator(w->root), connector));
}

static struct mark exit_mark(struct mta_work *w, const char *connector)
{
    return lasting(w, mark_of(w, "left by", w->next_history.checksum, connector, NULL));
}

/* Like count(), but the counter is remembered from its last use instead of its first. */
static bool count_slowly(struct mta_work *w, struct mark counter, unsigned limit)
{
    for (unsigned n = value_of(w, counter, limit); n > 0; n--)
        set(w, nth(counter, n - 1));
    return count(w, counter, limit);
}

static bool has_left(struct mta_work *w)
{
    return is_set(w, content_mark(w, "left", NULL, NULL));
}

static bool has_left_by_source(struct mta_work *w)
{
    return is_set(w, content_mark(w, "content left by", w->root->source, NULL));
}

static bool is_from_first_originator(struct mta_work *w)
{
    return !has_left(w) ||
           is_set(w, content_mark(w, "first from", mta_work_originator(w->root), NULL));
}

/* Returns true if somebody other than the author has submitted the message: a neighbour's list, or
 * a program that sends on the author's behalf. Our own users submit their mail here, even if they
 * address a neighbour's list. */
static bool is_second_hand(struct mta_work *w)
{
    const struct mts_envelope *env = mta_work_envelope(w->root);

    if (mta_fingerprint_of(w)->authorship == MTA_AUTHOR_IS_ANOTHER)
        return true;
    return names_itself(w) &&
           !mts_trace_begins_with(&env->trace, &w->mta->settings->identity.gdi) &&
           mta_work_mailbox(w, &env->originator.address);
}

/* The mark that an issue was submitted in this message's domain, and arrived by its connector. */
static struct mark path_mark(struct mta_work *w)
{
    struct mark mark;
    struct buf path;

    buf_init(&path, LIMIT_ENVELOPE);
    buf_printf(&path, "%s ", w->root->source);
    mts_gdi_print(&mta_work_envelope(w->root)->identifier.gdi, &path);
    mark = origin_mark(w, "sent by", buf_cstr(&path));
    buf_free(&path);
    return mark;
}

/* The second mark is that of releases up to 0.7.0. */
static bool is_known_bulletin(struct mta_work *w)
{
    return is_set(w, content_mark(w, "sent again", mta_work_originator(w->root), NULL)) ||
           is_set(w, mark_of(w, "repeated", w->next_history.checksum, NULL, NULL));
}

/* A neighbour may keep the originator when it submits anew. The message then comes from where we
 * have sent it, or from outside although it was submitted here, and not by the path of an issue.
 * Once the author has repeated the message, it is a bulletin, and may take any path. */
static bool is_back_in_same_name(struct mta_work *w)
{
    const bool may_be_back = is_set(w, origin_mark(w, "sent to", w->root->source)) ||
                             is_set(w, origin_mark(w, "submitted here", NULL));

    return may_be_back && !is_set(w, path_mark(w)) && !is_known_bulletin(w);
}

static bool is_issue(struct mta_work *w)
{
    const bool names_author = mta_fingerprint_of(w)->authorship == MTA_AUTHOR_IS_ORIGINATOR;

    /* A queued item without a source may also be a copy that a list has made of a return. */
    if (!*w->root->source)
        return !w->root->replaced || !has_left(w);
    if (!names_author && !is_from_first_originator(w))
        return false;
    if (is_second_hand(w) && has_left_by_source(w))
        return false;
    return !names_itself(w) || !is_back_in_same_name(w);
}

/* The copies of one message may arrive separately, and are no repetition. */
static void note_repetition(struct mta_work *w)
{
    const int64_t now = mta_wall(w->mta);
    const struct mark this_message = lasting_mark(w, "issued as", w->root->mts_id, NULL);

    if (has_left(w) && !is_set(w, this_message)) {
        set(w, in_period(lasting_mark(w, "issued on", NULL, NULL), now / DAY_MS));
        set(w, in_period(lasting_mark(w, "issued at", NULL, NULL), now / PERIOD_MS));
        if (*w->root->source)
            set(w, lasting_mark(w, "sent again", mta_work_originator(w->root), NULL));
    }
    set(w, this_message);
}

static void note_issue(struct mta_work *w, const struct mta_queue *queue)
{
    if (mta_fingerprint_of(w)->authorship != MTA_AUTHOR_IS_ORIGINATOR)
        set(w, lasting_mark(w, "first from", mta_work_originator(w->root), NULL));
    if (!names_itself(w))
        return;
    set(w, *w->root->source ? path_mark(w) : origin_mark(w, "submitted here", NULL));
    set(w, origin_mark(w, "sent to", queue->dn));
    note_repetition(w);
}

/* Returns the latest of the `span` periods up to `last` in which the mark was set, or 0. All are
 * looked up, so that one fetch gets them. */
static int64_t latest_period(struct mta_work *w, struct mark mark, int64_t last, int64_t span)
{
    int64_t latest = 0;

    for (int64_t period = last - span + 1; period <= last; period++) {
        if (is_set(w, in_period(mark, period)))
            latest = period;
    }
    return latest;
}

/* Returns the period in which the author last repeated the content, or 0. */
static int64_t last_repetition(struct mta_work *w)
{
    const int64_t today = mta_wall(w->mta) / DAY_MS;
    const int64_t day =
        latest_period(w, content_mark(w, "issued on", NULL, NULL), today, LASTING_DAYS);

    if (!day)
        return 0;
    return latest_period(w, content_mark(w, "issued at", NULL, NULL),
                         (day + 1) * PERIODS_PER_DAY - 1, PERIODS_PER_DAY);
}

void mta_resubmission_note_exit(struct mta_work *w, const struct mta_queue *queue)
{
    if (w == w->root || !has_content(w))
        return;
    if (is_issue(w))
        note_issue(w, queue);
    else if (names_itself(w) && *w->root->source && is_back_in_same_name(w))
        set(w, origin_mark(w, "sent to", w->root->source)); /* renews the mark for the next round */
    if (names_itself(w))
        set(w, lasting_mark(w, "content left by", queue->dn, NULL));
    set(w, lasting_mark(w, "left", NULL, NULL));
    set(w, exit_mark(w, queue->dn));
}

bool mta_resubmission_has_returned(struct mta_work *w)
{
    return *w->source && has_content(w) && is_set(w, exit_mark(w, w->source));
}

/* A bulletin that reaches us only through a neighbour's list looks exactly like a loop. But a loop
 * ends when its copies are refused, whereas the bulletin keeps arriving. */
static bool has_outlived_refusals(struct mta_work *w, const char *party, int64_t issue)
{
    const char *originator = mta_work_originator(w);
    const struct mark today = content_mark(w, "refused today", party, originator);
    const struct mark days = in_period(lasting_mark(w, "refused", party, originator), issue);

    if (is_set(w, today))
        return false;
    if (!count_slowly(w, days, REFUSED_DAYS))
        return true;
    set(w, today);
    return false;
}

/* Counts one return, and returns false if it exceeds the limit. Each originator has a counter,
 * because several may send the same content. If the content has no identifier, or has turned out to
 * be a bulletin, only the pace of the returns can show a loop. */
static bool count_return(struct mta_work *w, const char *party)
{
    const char *originator = mta_work_originator(w);

    if (names_itself(w)) {
        const int64_t issue = last_repetition(w);
        const struct mark returns = in_period(lasting_mark(w, "return", party, originator), issue);

        if (count_slowly(w, returns, RETURNS))
            return true;
        if (!has_outlived_refusals(w, party, issue))
            return false;
    }
    return count_recent(w, content_mark(w, "round", party, originator), RETURNS);
}

/* These issues look exactly like a loop that began at a neighbour's list: one that passes a third
 * site, or one whose heading names no author. */
static bool is_doubtful_issue(struct mta_work *w)
{
    if (is_second_hand(w))
        return true;
    return names_itself(w) && mta_fingerprint_of(w)->authorship == MTA_AUTHOR_UNKNOWN &&
           has_left_by_source(w);
}

/* A refusal could hit a bulletin, so the operator has to decide. */
static void warn_of_doubtful_issues(struct mta_work *w, uint32_t recipient, const char *party)
{
    const char *originator = mta_work_originator(w);
    const struct mark warned = lasting_mark(w, "warned", party, originator);

    if (is_set(w, warned) ||
        count_slowly(w, lasting_mark(w, "doubtful", party, originator), RETURNS))
        return;
    set(w, warned);
    MTA_WORK_EVENT(w, EVENT_CIRCLE_SUSPECTED, EV_STR("mts-id", w->mts_id),
                   EV_STR("connector", w->source), EV_STR("originator", originator),
                   EV_STR("to", mta_work_recipient(w, recipient)));
}

static bool count_round(struct mta_work *w, uint32_t recipient, const char *party)
{
    if (!is_issue(w)) {
        if (!count_return(w, party))
            return false;
    } else if (is_doubtful_issue(w)) {
        warn_of_doubtful_issues(w, recipient, party);
    }
    return count_recent(w, content_mark(w, "repetition", party, NULL), REPETITIONS);
}

/* A content that has never left this MTA cannot be in a loop. Several copies of one message count
 * as one round. */
bool mta_resubmission_ends_loop(struct mta_work *w, uint32_t recipient)
{
    const struct mts_recipient *r = mta_work_fields(w, recipient);
    struct mark counted;
    const char *party;

    if (!*w->source || !has_content(w) || !has_left(w))
        return false;
    party = mta_work_party(w, &r->name).key;
    counted = mark_of(w, "counted", slice_make(mta_claim_identity(w), MTA_DIGEST), party, NULL);
    if (is_set(w, counted))
        return false;
    if (count_round(w, recipient, party)) {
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
