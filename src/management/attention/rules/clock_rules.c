/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about this node's clock: it has jumped, or it differs from the database's. */
#include "base/duration.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "mta/active/active.h"
#include "mta/core/clock.h"

#include <stdlib.h>

/* Well below the difference at which a node stops, and above the delay of a slow poll. */
enum { DATABASE_TOLERANCE_MS = 2 * SECOND_MS };

/* All nodes of a cluster usually have the same finding, so they share one fault. */
#define CLOCK_FAULT "clock"

static bool describe_wait(const struct subject *s, struct finding *f)
{
    const struct clock_guard *clock = mta_clock(s->c->p.mta);
    const int64_t minutes_left = (clock->wait_left_ms + MINUTE_MS - 1) / MINUTE_MS;
    char jump[CLOCK_GUARD_TEXT];

    if (!clock_guard_is_waiting(clock))
        return false;
    f->fault = CLOCK_FAULT;
    f->since_ms = clock->last.wall_ms - (CLOCK_WAIT_MS - clock->wait_left_ms);
    f->text = TEXT("Queue timeouts and automatic deletion are suspended for another %d min, "
                   "because %s. If the time is wrong, correct it before they resume",
                   (int)minutes_left, clock_guard_describe(clock, jump));
    offer(f, "command", "timedatectl status");
    return true;
}

/* A smaller jump needs no alert after the wait. It is usually a downtime, and makes nothing expire
 * much too early. */
static bool describe_doubt(const struct subject *s, struct finding *f)
{
    const struct clock_guard *clock = mta_clock(s->c->p.mta);
    char error[DURATION_TEXT], left[DURATION_TEXT];

    if (clock->doubt.error_ms <= CLOCK_USUAL_DOWNTIME_MS)
        return false;
    f->fault = CLOCK_FAULT;
    f->headline = "The clock has jumped";
    f->since_ms = clock->last.wall_ms - (CLOCK_DOUBT_MS - clock->doubt.left_ms);
    f->text = TEXT(
        "The clock has jumped forward by %s. If the time is wrong, correct it within %s, "
        "or older mail will bounce and older records will be deleted",
        duration_text(clock->doubt.error_ms, error), duration_text(clock->doubt.left_ms, left));
    offer(f, "command", "timedatectl status");
    return true;
}

bool clock_has_jumped(const struct subject *s, struct finding *f)
{
    const struct clock_guard *clock = mta_clock(s->c->p.mta);
    /* A jump in the evening must still be a warning in the morning. */
    const bool is_first_day = clock->doubt.left_ms > CLOCK_DOUBT_MS - DAY_MS;

    f->headline = "The clock has jumped";
    if (is_first_day && describe_doubt(s, f))
        return true;
    return clock_guard_suspects_clock(clock) && describe_wait(s, f);
}

bool clock_shows_downtime(const struct subject *s, struct finding *f)
{
    f->headline = "The clock shows a long downtime";
    return describe_doubt(s, f) || describe_wait(s, f);
}

bool database_clock_differs(const struct subject *s, struct finding *f)
{
    const struct mta *mta = s->c->p.mta;
    char difference[DURATION_TEXT];
    int64_t skew_ms;

    /* The state wrong-clock has an alert of its own, and a frozen node cannot measure. */
    if (!s->c->cluster_view || mta_node_state(mta) >= MTA_NODE_WRONG_CLOCK)
        return false;
    skew_ms = mta_node_skew_ms(mta);
    if (llabs(skew_ms) <= DATABASE_TOLERANCE_MS)
        return false;
    f->causes[0] = CLOCK_FAULT;
    f->headline = "The database server's clock is out of sync";
    f->text = TEXT("The clock of the database server is %s %s this node's. Check the time service "
                   "on both hosts",
                   duration_text(llabs(skew_ms) + SECOND_MS / 2, difference),
                   skew_ms < 0 ? "ahead of" : "behind");
    offer(f, "command", "timedatectl status");
    return true;
}
