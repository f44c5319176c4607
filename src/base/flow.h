/* SPDX-License-Identifier: Apache-2.0 */
/* A flow is the health record of one inbound or outbound mail path, such as the connections from a
 * remote MTA, or the mail that a gateway receives from its mail server. Every success and failure
 * is recorded at a single point that all mail on the path passes. The health status is derived from
 * these records, so no list of possible faults is needed. Times are wall-clock times; 0 means
 * never. */
#pragma once

#include "base/json.h"

enum {
    /* A flow counts as failing after this many consecutive failures. */
    FLOW_FAILURES = 3,
    /* A flow also counts as failing if no success follows a failure within this time. */
    FLOW_PATIENCE_MS = 30 * 1000,
    FLOW_WHY_SIZE = 400
};

struct flow {
    int64_t succeeded_ms, failed_ms; /* times of the last success and the last failure */
    int64_t failures;                /* number of failures since the last success */
    int64_t failing_since_ms;        /* time of the first failure since the last success */
    char why[FLOW_WHY_SIZE];         /* reason for the last failure */
};

/* Resets the failure count without recording a success, for example when an operator dismisses the
 * alert. */
static inline void flow_clear_failures(struct flow *flow)
{
    flow->failures = flow->failing_since_ms = 0;
}

static inline void flow_succeeded(struct flow *flow, int64_t now_ms)
{
    flow->succeeded_ms = now_ms;
    flow_clear_failures(flow);
}

/* Records a failure. The reason is UTF-8; if too long, it is truncated at a character boundary. */
static inline void flow_failed(struct flow *flow, int64_t now_ms, const char *why)
{
    size_t len = strnlen(why, sizeof(flow->why) - 1);

    while (len && ((unsigned char)why[len] & 0xc0) == 0x80)
        len--;
    memmove(flow->why, why, len);
    flow->why[len] = '\0';
    flow->failed_ms = now_ms;
    if (flow->failures == 0 || flow->failing_since_ms > now_ms) /* The clock may have been ahead. */
        flow->failing_since_ms = now_ms;
    flow->failures++;
}

static inline bool flow_keeps_failing(const struct flow *flow, int64_t now_ms)
{
    if (flow->failures >= FLOW_FAILURES)
        return true;
    return flow->failures && now_ms - flow->failing_since_ms >= FLOW_PATIENCE_MS;
}

/* These convert to and from the API's type Flow. */
static inline json_t *flow_json(const struct flow *flow)
{
    return json_pack(
        "{s:I, s:I, s:I, s:I, s:o*}", "succeeded-ms", (json_int_t)flow->succeeded_ms, "failed-ms",
        (json_int_t)flow->failed_ms, "failures", (json_int_t)flow->failures, "failing-since-ms",
        (json_int_t)flow->failing_since_ms, "why", *flow->why ? json_string(flow->why) : NULL);
}

static inline struct flow flow_from_json(const json_t *json)
{
    struct flow flow = {.succeeded_ms = x4_json_int(json, "succeeded-ms")};

    flow_failed(&flow, x4_json_int(json, "failed-ms"), x4_json_text_or(json, "why", ""));
    flow.failures = x4_json_int(json, "failures");
    flow.failing_since_ms = x4_json_int(json, "failing-since-ms");
    return flow;
}
