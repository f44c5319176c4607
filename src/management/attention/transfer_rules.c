/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about a peer that answers our calls, but does not take its mail or may not read it. */
#include "base/units.h"
#include "management/attention/rules.h"

enum { FAILURE_PATIENCE_MS = 20 * SECOND_MS };

/* Either some messages have failed again and again, or several have failed for a while, and none
 * has passed since. Only the second stops the connector's mail. A gateway defers single messages
 * for the other side's reasons, which is everyday life until they are late. */
bool transfers_fail(const struct subject *s, struct finding *f)
{
    const struct mta_trouble *t = &s->queue->trouble;
    const bool all_fail = t->in_a_row >= MTA_FAILURES_TO_TELL && !t->object_id &&
                          t->last_ms - t->since_ms >= FAILURE_PATIENCE_MS;

    if (!f->count || !(all_fail || s->queue->census.failing) ||
        connector_is_stopped(s, s->queue->dn) || gateway_explains_queue(s) ||
        ((t->is_deferral || !t->last_ms) && gateway_of_queue(s)))
        return false;
    if (all_fail) {
        f->level = ATTENTION_STOPPED;
        f->alarm = true;
        f->since_ms = t->since_ms;
    } else {
        f->count = s->queue->census.failing;
    }
    f->headline = mail_is(s, "Mail", all_fail ? "is stopped" : "is not taken");
    f->text =
        TEXT("%zu message%s, because transfers keep failing%s%s%s", f->count,
             f->count == 1 ? " waits" : "s wait", *t->why ? ": " : "", t->why,
             t->may_be_encoding ? ". If the peer is PP or ISODE, set extensions to explicit" : "");
    offer_items(s, f, "-state:held", "reroute");
    if (t->may_be_encoding)
        offer(f, "edit", "extensions");
    return true;
}

bool perhaps_discarded(const struct subject *s, struct finding *f)
{
    if (!s->queue->profile.may_have_discarded || s->queue->profile.reads != MTA_READS_UNKNOWN)
        return false;
    f->count = 1;
    f->headline = mail_is(s, "Mail", "may have been discarded");
    f->text = "In X.410 mode PP confirms what it cannot read; events 20123 name the messages. Set "
              "extensions to explicit for PP, and to all for any other MTA";
    offer(f, "edit", "extensions");
    return true;
}
