/* SPDX-License-Identifier: Apache-2.0 */
/* A flow is one way by which mail comes in or goes out, such as the calls of a partner, or what a
 * gateway takes from its mail server. Whoever moves mail notes each success and each failure here,
 * at the one place that all of them pass. Health is judged from these notes, so it needs no list of
 * what can go wrong. Times are those of the wall clock, and 0 means never. */
#pragma once

#include "base/json.h"

enum {
    FLOW_FAILURES = 3,            /* So many in a row are no accident, */
    FLOW_PATIENCE_MS = 30 * 1000, /* and neither is one that no success follows for so long. */
    FLOW_WHY_SIZE = 400
};

struct flow {
    int64_t succeeded_ms, failed_ms; /* the last of each */
    int64_t failures;                /* since the last success */
    int64_t failing_since_ms;        /* the first of those */
    char why[FLOW_WHY_SIZE];         /* of the last failure */
};

/* Forgives the failures without claiming a success, as when a person has ended the alarm. */
static inline void flow_forgive(struct flow *flow)
{
    flow->failures = flow->failing_since_ms = 0;
}

static inline void flow_succeeded(struct flow *flow, int64_t now_ms)
{
    flow->succeeded_ms = now_ms;
    flow_forgive(flow);
}

/* why is UTF-8. If it is too long, it is cut between two characters. */
static inline void flow_failed(struct flow *flow, int64_t now_ms, const char *why)
{
    size_t len = strnlen(why, sizeof(flow->why) - 1);

    while (len && ((unsigned char)why[len] & 0xc0) == 0x80)
        len--;
    memmove(flow->why, why, len);
    flow->why[len] = '\0';
    flow->failed_ms = now_ms;
    if (!flow->failures++)
        flow->failing_since_ms = now_ms;
}

static inline bool flow_keeps_failing(const struct flow *flow, int64_t now_ms)
{
    return flow->failures >= FLOW_FAILURES ||
           (flow->failures && now_ms - flow->failing_since_ms >= FLOW_PATIENCE_MS);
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
