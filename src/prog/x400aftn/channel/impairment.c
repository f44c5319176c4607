/* SPDX-License-Identifier: Apache-2.0 */
/* Reports a circuit that is impaired: it may be connected, but mail should avoid it. x400d treats
 * every such circuit as being on probation. It prefers other routes, and raises an alert after the
 * grace period. */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/core/observations.h"

const char *channel_impairment(struct channel *c)
{
    const struct journal_head head = journal_head(c->journal);

    if (channel_status(c).is_looped)
        return CHANNEL_IS_LOOPED;
    if (channel_status(c).is_on_probation)
        return "on probation after repeated failures";
    if (c->stalled_since && c->is_congested)
        return "stalled, because line-speed is too low for the queued mail";
    if (c->stalled_since)
        return "stalled, because the centre is not accepting data";
    if (head.outage.is_overdue)
        return "the centre reports that messages are not arriving";
    if (head.outage.is_silent)
        return "no channel checks are being received";
    return NULL;
}

/* A stalled circuit is only slow. An overdue number does not count either, because only further
 * messages can show that the line has been repaired. With ACK, a message is kept until it arrives,
 * and only a message can end a probation. */
int channel_check_carrying(struct channel *c, struct why *why)
{
    const struct journal_head head = journal_head(c->journal);

    if (channel_check_up(c, why))
        return X4_ESTATE;
    if (c->is_plain && channel_status(c).is_on_probation)
        return why_set(why, X4_ESTATE, "the AFTN channel %s is on probation", c->name);
    if (head.outage.is_silent)
        return why_set(why, X4_ESTATE, "the centre is silent on the AFTN channel %s", c->name);
    return X4_OK;
}

/* A terminal server keeps its window closed for minutes while a slow line drains its buffer.
 * Closing the connection would lose or repeat the messages in that buffer. */
static void review_stall(struct channel *c)
{
    const struct tcp_progress progress = channel_progress(c);
    const bool has_output =
        c->is_plain && channel_status(c).is_up && progress.acknowledged < progress.written;
    const bool is_stuck = clock_ms() - progress.pending_since_ms >= c->patience_ms;

    if (!has_output || is_stuck)
        c->is_congested = false;
    if (!has_output || !(is_stuck || c->is_congested))
        c->stalled_since = 0;
    else if (!c->stalled_since)
        c->stalled_since = clock_ms();
}

static int describe(const struct channel *c, const char *impairment, struct why *why)
{
    why_set(why, X4_ENET, "AFTN channel %s: %s", c->name, impairment);
    return why_blame(why, X4_ENET, FAULT_CIRCUIT);
}

void channel_report_impairment(struct channel *c)
{
    const char *impairment;
    json_t *faults;
    struct why why;

    review_stall(c);
    impairment = channel_impairment(c);
    if (impairment == c->reported_impairment)
        return;
    c->reported_impairment = impairment;
    channel_log_proven_connection(c);
    faults = json_array();
    if (impairment) {
        describe(c, impairment, &why);
        gateway_faults_add(faults, gateway_fault(FAULT_CIRCUIT, why.text, 0));
        GATEWAY_EVENT(c->gateway, EVENT_AFTN_IMPAIRED, EV_STR("circuit", c->name),
                      EV_STR("detail", impairment));
    } else {
        GATEWAY_EVENT(c->gateway, EVENT_AFTN_UNIMPAIRED, EV_STR("circuit", c->name));
    }
    observe_links(c->gateway, faults, impairment != NULL);
    observe_check(c->gateway, CHECK_OTHER_SIDE, channel_check_up(c, &why), &why);
}

/* An x400d that does not know of the impairment also offers mail that has a working alternate. A
 * refused bind makes it divert that mail. */
int channel_check_impairment(struct channel *c, struct why *why)
{
    const char *impairment = channel_impairment(c);
    const bool holds_mail = c->is_plain && channel_status(c).is_on_probation;
    const bool is_new = holds_mail && clock_ms() < c->stability.probation_since + CHANNEL_SPREAD_MS;

    if (!impairment || !(holds_mail || c->stalled_since))
        return X4_OK;
    if (health_steers_routing(c->gateway) && !is_new)
        return X4_OK;
    return describe(c, impairment, why);
}
