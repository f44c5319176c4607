/* SPDX-License-Identifier: Apache-2.0 */
/* Counts how often a content comes back to a list or a forwarding address after it has left this
 * MTA. A sender may also repeat a content on purpose, as weather services do. A repetition differs
 * from a return only in who has submitted it, so it has a generous limit on its pace, which a loop
 * reaches and a sender does not. */
#include "mta/loops/loops.h"

#include "base/units.h"
#include "mta/dedup/claim.h"
#include "mta/loops/fingerprint.h"
#include "mta/loops/marks.h"

enum {
    MEMORY_DAYS = 14,      /* the longest round of a loop that is still detected */
    RETURNS = 4,           /* so many pass, however long they take */
    ARRIVALS_RECENT = 100, /* the limit of mta_mark_count_recent() for any arrival */
};

/* The content of the message that has arrived or was submitted. The copies that mail rules make of
 * it have their own marks, so that they cannot get an original held. */
struct content {
    struct mta_work *work;
    const struct mta_fingerprint *fingerprint;
    bool is_rule_copy;
};

static bool has_content(const struct mta_work *w)
{
    return w->kind == STORE_MESSAGE && slice_present(w->next_history.checksum);
}

static struct content content_of(struct mta_work *w, bool is_for_rule_copy)
{
    const struct mta_rule_history *history = w->next_history.mail_rules;

    return (struct content){w, mta_fingerprint_of(w),
                            is_for_rule_copy || (history && history->is_copy)};
}

/* ---- marks ----------------------------------------------------------------------------------- */

/* A content without an identifier may be written again by chance, so it is forgotten sooner. */
static struct mta_mark mark_of(const struct content *c, const char *word, struct slice subject,
                               const char *first, const char *second)
{
    struct mta_mark mark = mta_mark_of(c->work, word, subject, first, second);

    if (c->fingerprint->names_itself)
        mark.memory_ms = (int64_t)MEMORY_DAYS * DAY_MS;
    if (c->is_rule_copy)
        mark.key[MTA_DIGEST - 1] ^= 1;
    return mark;
}

/* The content has left by this connector, or by any if that is NULL. */
static struct mta_mark exit_mark(const struct content *c, const char *connector)
{
    return mark_of(c, "exit", c->fingerprint->content, connector, NULL);
}

/* Somebody who may be the author has sent the message. */
static struct mta_mark any_sender_mark(const struct content *c)
{
    return mark_of(c, "any sender", c->fingerprint->message, NULL, NULL);
}

/* The first such sender was this originator, in the domain where this message was submitted. */
static struct mta_mark first_sender_mark(const struct content *c)
{
    struct mta_work *root = c->work->root;
    struct mta_mark mark;
    struct buf domain;

    buf_init(&domain, LIMIT_ENVELOPE);
    if (*root->source)
        mts_gdi_print(&mta_work_envelope(root)->identifier.gdi, &domain);
    mark = mark_of(c, "first sender", c->fingerprint->message, mta_work_originator(root),
                   buf_cstr(&domain));
    buf_free(&domain);
    return mark;
}

/* The first sender has sent the content again, so it is one that senders repeat. */
static struct mta_mark routine_mark(const struct content *c)
{
    return mark_of(c, "routine", c->fingerprint->content, NULL, NULL);
}

static bool is_from_later_sender(const struct content *c)
{
    return mta_mark_is_set(c->work, any_sender_mark(c)) &&
           !mta_mark_is_set(c->work, first_sender_mark(c));
}

static bool has_left_by_source(const struct content *c)
{
    return mta_mark_is_set(c->work, exit_mark(c, c->work->root->source));
}

void mta_circle_note_exit(struct mta_work *w, const struct mta_queue *queue)
{
    struct content c;

    if (w == w->root || !has_content(w))
        return;
    c = content_of(w, false);
    mta_mark_set(w, exit_mark(&c, NULL));
    mta_mark_set(w, exit_mark(&c, queue->dn));
    if (c.fingerprint->authorship == MTA_AUTHOR_IS_ANOTHER)
        return;
    if (!c.fingerprint->names_itself && mta_mark_is_set(w, first_sender_mark(&c)))
        mta_mark_set(w, routine_mark(&c));
    if (!is_from_later_sender(&c))
        mta_mark_set(w, first_sender_mark(&c));
    mta_mark_set(w, any_sender_mark(&c));
}

bool mta_circle_has_left_by_source(struct mta_work *w)
{
    struct content c;

    if (!*w->source || !has_content(w))
        return false;
    c = content_of(w, false);
    return has_left_by_source(&c);
}

/* ---- counting -------------------------------------------------------------------------------- */

/* Returns true if the content has been submitted anew, and false if its sender has repeated it. */
static bool is_return(const struct content *c)
{
    const struct or_name *originator = &mta_work_envelope(c->work)->originator;

    if (c->fingerprint->authorship == MTA_AUTHOR_IS_ANOTHER)
        return true;
    /* Several stations may send the same status text. */
    if (!c->fingerprint->names_itself)
        return is_from_later_sender(c) && has_left_by_source(c) &&
               !mta_mark_is_set(c->work, routine_mark(c));
    /* A neighbour may keep the originator, but it submits the message in its own domain. */
    if (is_from_later_sender(c))
        return true;
    /* The loop may have begun at the neighbour, which is then the first sender that we know. */
    if (c->fingerprint->authorship == MTA_AUTHOR_UNKNOWN ||
        mta_work_mailbox(c->work, &originator->address))
        return has_left_by_source(c);
    return false;
}

static bool count_return(const struct content *c, const char *party)
{
    /* Several senders may each write the same content once, if it has no identifier. */
    const char *sender = c->fingerprint->names_itself ? NULL : mta_work_originator(c->work);

    return mta_mark_count_slowly(
        c->work, mark_of(c, "returns", c->fingerprint->content, party, sender), RETURNS);
}

static bool count_arrival(const struct content *c, const char *party)
{
    struct mta_mark counter = mark_of(c, "arrivals", c->fingerprint->content, party, NULL);

    counter.memory_ms = DAY_MS;
    return mta_mark_count_recent(c->work, counter, ARRIVALS_RECENT);
}

/* A message that was submitted here is in no loop, and neither is a content that has never left.
 * Several copies of one message count as one round. */
bool mta_circle_count(struct mta_work *w, struct mta_round round)
{
    struct mta_mark counted;
    struct content c;
    const char *party;

    if (!*w->source || !has_content(w))
        return true;
    c = content_of(w, round.is_for_rule_copy);
    if (!mta_mark_is_set(w, exit_mark(&c, NULL)))
        return true;
    party = mta_work_party(w, &mta_work_fields(w, round.recipient)->name).key;
    counted = mark_of(&c, "counted", slice_make(mta_claim_identity(w), MTA_DIGEST), party, NULL);
    counted.memory_ms = DAY_MS;
    if (mta_mark_is_set(w, counted))
        return true;
    if (!round.is_limited_by_pace_only && is_return(&c) && !count_return(&c, party))
        return false;
    if (!count_arrival(&c, party))
        return false;
    mta_mark_set(w, counted);
    return true;
}
