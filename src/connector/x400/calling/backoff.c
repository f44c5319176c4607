/* SPDX-License-Identifier: Apache-2.0 */
/* Computes how long a connector waits with its next call, after a call that has failed and after an
 * association that was lost during a transfer. */
#include "connector/x400/calling/calling.h"

#include "base/units.h"

enum {
    PERMANENT_FACTOR = 2,
    BREAKS_MAX = 20,               /* doublings of the delay after a lost association */
    BRIEF_MS = 4 * SECOND_MS,      /* the longest delay for messages that have caused no break */
    CALL_BACK_MS = 15 * SECOND_MS, /* between the first two attempts that the peer's calls cause */
    CALL_BACK_DOUBLINGS = 3,
};

/* ---- after a failed open --------------------------------------------------------------------- */

int64_t x400_open_interval(const struct x400_connector *c, bool permanent)
{
    return c->profile.open_interval_ms * (permanent ? PERMANENT_FACTOR : 1);
}

/* The first retries come sooner than open-interval. The delays in each row add up to the default
 * interval, so the attempts that count towards max-open-retries come at the same times as without
 * early retries. The second row is for a permanent refusal. Such a peer is called less often,
 * because it may block a caller that keeps trying. An attempt that the peer's call has caused is
 * an extra one, and does not put off the one that was planned. */
int64_t x400_retry_delay(struct x400_connector *c, bool permanent)
{
    static const int early_s[][X400_EARLY_OPENS] = {{2, 4, 8, 16, 30, 60, 120, 360},
                                                    {5, 20, 75, 300, 800}};
    const int early = c->early_opens < X400_EARLY_OPENS ? early_s[permanent][c->early_opens] : 0;
    const int64_t left = c->planned_at ? c->planned_at - x400_now(c->x) : 0;

    c->planned_at = 0;
    if (left >= SECOND_MS)
        return left;
    if (!c->profile.opens_early || !early)
        return x400_open_interval(c, permanent);
    c->early_opens++;
    return (int64_t)early * SECOND_MS;
}

/* What makes the peer refuse us may be corrected there at any time, so each of its calls is worth
 * an attempt. But it may also call all day and refuse us all day, so these attempts keep a growing
 * distance. A call that comes too soon is not forgotten, since it may be the last one. */
void x400_connector_call_back(struct x400_connector *c)
{
    const int64_t now = x400_now(c->x);
    const int64_t at = c->call_back_at > now ? c->call_back_at : now;
    const unsigned doublings =
        c->calls_back < CALL_BACK_DOUBLINGS ? c->calls_back : CALL_BACK_DOUBLINGS;

    if (c->retry_at <= at)
        return;
    c->planned_at = c->retry_at;
    c->retry_at = at;
    c->call_back_at = at + ((int64_t)CALL_BACK_MS << doublings);
    c->calls_back++;
}

/* ---- after a break --------------------------------------------------------------------------- */

/* The delay doubles with each break, up to open-interval. Associations lost during the delay do not
 * count again. */
void x400_connector_broke(struct x400_connector *c)
{
    const int64_t now = x400_now(c->x), longest = c->profile.open_interval_ms;
    const int64_t doubled = (int64_t)SECOND_MS << (c->breaks < BREAKS_MAX ? c->breaks : BREAKS_MAX);
    const int64_t delay = doubled < longest ? doubled : longest;

    if (now >= c->brief_until)
        c->brief_until = now + (delay < BRIEF_MS ? delay : BRIEF_MS);
    if (now < c->backoff_until)
        return;
    c->breaks++;
    c->backoff_until = now + delay;
}

void x400_connector_got_through(struct x400_connector *c)
{
    c->breaks = 0;
    if (c->backoff_until > c->brief_until)
        c->backoff_until = c->brief_until;
}

void x400_connector_hung_up(struct x400_connector *c)
{
    x400_connector_broke(c);
    c->brief_until = c->backoff_until;
}

/* ---- both ------------------------------------------------------------------------------------ */

/* One message may be the cause of the breaks, and must not make the others wait for long. */
int64_t x400_break_delay_end(const struct x400_connector *c)
{
    const bool is_brief =
        c->backoff_until > x400_now(c->x) && mta_out_should_reconnect(c->x->mta, c->base.queue);

    return is_brief ? c->brief_until : c->backoff_until;
}

int64_t x400_next_attempt(const struct x400_connector *c)
{
    const int64_t until = x400_break_delay_end(c);

    return c->retry_at > until ? c->retry_at : until;
}

void x400_connector_may_call(struct x400_connector *c)
{
    c->retry_at = 0;
    c->planned_at = 0;
    c->avoided_until = 0;
    c->backoff_until = 0;
    c->brief_until = 0;
}
