/* SPDX-License-Identifier: Apache-2.0 */
/* Bounce statistics for the recent mail of one mailbox, or of one partner in one direction. The
 * bounce rate is counted in recipients, so that one outdated address on a long list has little
 * effect. Times are wall-clock times. A history must be initialized to zero. */
#pragma once

#include "base/buf.h"
#include "mta/work/bounces.h"

enum { BOUNCE_PERIODS = 32, BOUNCE_CAUSES = 10 };

struct bounce_totals {
    int64_t recipients, bounced; /* all recipients, and those of them that bounced */
    int64_t messages;            /* messages with at least one bounced recipient */
};

struct bounce_history {
    /* Totals for the most recent one-minute periods that had any mail, newest first. */
    struct bounce_period {
        int64_t start_ms;
        struct bounce_totals totals;
    } periods[BOUNCE_PERIODS];
    /* The reasons for the most recent bounced messages, newest first. */
    struct bounce_cause {
        uint64_t message;
        int64_t reason, diagnostic;
        char detail[120], address[120];
    } causes[BOUNCE_CAUSES];
    int64_t mail_ms;    /* time of the last mail */
    int64_t bounced_ms; /* time of the last bounce */
    /* How long a message must go without a report to count as delivered. It is 0 if the bounces are
     * our own, because then the result is known at once. */
    int64_t report_wait_ms;
    int64_t passed;    /* recipients since the last bounce */
    int64_t passed_ms; /* when `passed` reached the threshold for a recovery, or 0 */
    bool is_mailbox;
    bool is_rule; /* The mail is the copies of a rule. is_mailbox is then set too. */
};

/* Counts recipients. Call this for every recipient, even if it is then also added as a bounce. */
void bounce_history_add_mail(struct bounce_history *history, int64_t now_ms, int64_t recipients);
/* Takes recipients that have just been counted out of the bounce rate. */
void bounce_history_remove_mail(struct bounce_history *history, int64_t recipients);
void bounce_history_add_bounce(struct bounce_history *history, int64_t now_ms,
                               const struct mta_bounce *bounce);
/* Records a bounce that occurred on another node or before a restart. Only its time is known. */
void bounce_history_adopt(struct bounce_history *history, int64_t bounced_ms, bool is_remote);

/* Returns true if the message with this hash is among the most recent bounces. */
bool bounce_history_has_message(const struct bounce_history *history, uint64_t message);
/* Returns true if most recent mail has bounced. Stores the totals in *recent. */
bool bounce_history_is_failing(const struct bounce_history *history, int64_t now_ms,
                               struct bounce_totals *recent);
/* Returns true if later deliveries show that the bounces have ended. Without new mail, a history
 * never recovers. */
bool bounce_history_has_recovered(const struct bounce_history *history, int64_t now_ms);
/* Prints the figures of a failing history, the most common reason and an example. */
void bounce_history_describe(const struct bounce_history *history,
                             const struct bounce_totals *recent, struct buf *out);
