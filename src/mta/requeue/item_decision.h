/* SPDX-License-Identifier: Apache-2.0 */
/* Decides anew upon an item that is in a queue, and replaces it by the result. This declares the
 * common frame (item_decision.c) and the decisions that use it: returning an item to its
 * originator, rerouting it, and releasing it from quarantine. */
#pragma once

#include "mta/work/work.h"

/* What a decision upon an item is to do. Each function uses the members that concern it. */
struct mta_command {
    const char *user;           /* the operator who has given it, or NULL */
    const char *to;             /* DN of a connector to reroute to, or NULL */
    struct mta_failed why;      /* why the item is rerouted or returned */
    bool or_return;             /* return the item if it cannot be rerouted */
    struct ber_optint released; /* when a deferred item was released before its time */
    struct slice detail; /* a struct of the caller's; what that points to must outlive the work */
};

/* Makes one round (one attempt) of a decision upon an item. It may leave the rest to
 * work->requeue.step, which is then called until it returns true. Or it sets
 * work->requeue.resume_at to the next recipient, and is itself called again until it clears that.
 * False means that the item is to stay as it is. That answer must not rest on the guess that a
 * digest is absent from the store, because only a commit checks such a guess. */
typedef bool mta_decide_fn(struct mta_work *work, const struct mta_command *command);
/* Runs the first round on a work that has changed nothing yet. The command and its texts are copied
 * for further rounds. False: the item stays, and the work is as it was. Otherwise the caller
 * commits or abandons the work. */
bool mta_item_decide(struct mta_work *work, mta_decide_fn *decide, struct mta_command command);
/* Does the tasks and reports, commits, and frees the work. The item is deleted with that commit, or
 * tried again later if it fails. done gets the outcome of the last round, which is X4_EEXIST if the
 * item has stayed after all. If an error is returned, done is not called. */
int mta_item_commit(struct mta_work **work, struct mta_done done);
/* Takes the item, loads it, decides and commits. An item that cannot be loaded is set aside. */
int mta_item_carry_out(struct mta *mta, struct mta_item *item, mta_decide_fn *decide,
                       struct mta_command command, struct mta_done done);
/* Frees a work that has been decided upon, instead of committing it. */
void mta_item_abandon(struct mta_work **work);
/* A delivery does not read the content, and so would report success even if the content is damaged.
 * A stored content is therefore checked before its item is routed anew. False: this round is over,
 * because the check has yet to be fetched or has failed. A damaged item will be held. */
bool mta_item_check_content(struct mta_work *work);

/* Must batches wait for decisions upon items? These run the batch again when they are done. */
bool mta_item_decisions_are_busy(const struct mta *mta);
/* These complete at once, or free, the decisions that are being made in portions. */
void mta_item_decisions_finish(struct mta *mta);
void mta_item_decisions_free(struct mta *mta);

/* ---- item_return.c --------------------------------------------------------------------------- */

/* Returns a message to its originator, in any place of its queue. */
int mta_item_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                    struct mta_done done);
/* The decision by which all recipients of the item fail. */
bool mta_return_recipients(struct mta_work *work, const struct mta_command *command);

/* ---- reroute.c ------------------------------------------------------------------------------- */

/* Moves those recipients of an item that have a working route over another connector; the others
 * stay. The traces of the copies record the attempt (R2.14). why says what is wrong with the
 * present connector. Returns false if nothing was moved. An item in doubt is only moved as the last
 * resort. If only a later round finds that nothing can be moved, the item is put back, or, if
 * or_return is set, returned to its originator with why as the reason. */
bool mta_item_reroute(struct mta *mta, struct mta_item *item, bool last_resort,
                      const struct mta_failed *why, bool or_return);
/* The same for an item that its next hop keeps refusing. One in doubt stays for as many attempts as
 * it would if the next hop could not be reached. */
bool mta_item_reroute_refused(struct mta *mta, struct mta_item *item, const struct mta_failed *why);
/* Tries other routes for up to most items of a queue whose connector could not open an association.
 * Returns how many it has tried. */
size_t mta_queue_reroute(struct mta *mta, struct mta_queue *queue, size_t most);
/* Routes one item anew. is_early: it is a deferred one that is released before its time, which the
 * traces will show. */
int mta_item_redecide(struct mta *mta, struct mta_item *item, bool is_early, struct mta_done done);
/* Routes the ready items of a queue anew, at most so many. Returns how many. */
size_t mta_queue_redecide(struct mta *mta, struct mta_queue *queue, size_t most);
/* Recipients with cannot[i] can never use this connector, so they get another route or fail with
 * this error. The others stay. */
void mta_reroute_rejected(struct mta_work *work, const bool *cannot,
                          const struct mta_failed *failed);

/* ---- renamed_queue.c ------------------------------------------------------------------------- */

/* Moves ready and held items, at most so many, to the queue of the connector's new DN. Returns how
 * many it has tried. */
size_t mta_queue_follow_rename(struct mta *mta, struct mta_queue *queue, const char *dn,
                               size_t most);

/* ---- quarantine.c ---------------------------------------------------------------------------- */

/* The first function processes the APDU as if it had just arrived, and returns X4_ESYNTAX if it
 * still cannot be decoded. The second reports its recipients as failed, and returns X4_ESYNTAX if
 * originator or recipients cannot be read. */
int mta_quarantine_release(struct mta *mta, struct mta_item *item, struct mta_done done);
int mta_quarantine_return(struct mta *mta, struct mta_item *item, const struct mta_failed *why,
                          struct mta_done done);
