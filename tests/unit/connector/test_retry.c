/* SPDX-License-Identifier: Apache-2.0 */
/* The retry schedule of a P1 connector, as tables. Each row says what happens at a time, and which
 * attempt must follow. docs/internals/retries.md states the rules. */
#include "connector/x400/retry/retry.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <inttypes.h>

/* The times in the tables are in milliseconds after START. */
enum { START = 1000000, S = 1000 };

/* What can happen, besides an enum x400_retry_event. */
enum {
    LOOK = X400_RETRY_EVENTS, /* nothing */
    /* These return an enum x400_failure_effect. */
    FAILS,    /* The peer is unavailable. */
    SILENT,   /* The peer accepts the connection, but does not answer. */
    REJECTED, /* for a permanent reason */
    COLLIDES,
    COLLECTION_FAILS,
    FAILS_AFTER_RESTART, /* 100 s after the last failure that counted */
    FAILS_AT_FIRST_ADDRESS,
    EXTRA_FAILS,
    EXTRA_REJECTED,
    /* These return a bool. */
    PEER_CALLS,
    TAKE, /* an attempt of the row's kind */
    FROZEN_PEER_ALLOWS_DISTRESS,
    IS_AVOIDED,
    IS_REFUSED_MESSAGE_HELD,
    /* These change the situation. */
    HANGS,
    HAS_OPEN,
    HAS_NONE_OPEN,
    HAS_BLAMELESS_MAIL,
};

struct step {
    int64_t now;
    int what;
    int result;
    bool is_used;
    enum x400_attempt_kind kind;
    enum x400_attempt_reason reason;
    int64_t at; /* not compared for X400_NOT_DELAYED and X400_NOT_PLANNED */
    unsigned address;
};

#define AT_ONCE        true, X400_REGULAR, X400_NOT_DELAYED
#define RETRY(at)      true, X400_REGULAR, X400_AFTER_FAILURE, (at)
#define CALL_BACK(at)  true, X400_REGULAR, X400_PEER_CALLED, (at)
#define PAUSE(at)      true, X400_REGULAR, X400_AFTER_BREAK, (at)
#define DISTRESS(at)   true, X400_DISTRESS, X400_FOR_DISTRESS, (at)
#define EXTRA(at)      true, X400_EXTRA, X400_DURING_OUTAGE, (at)
#define NO_DISTRESS    true, X400_DISTRESS, X400_NOT_PLANNED
#define NO_EXTRA       true, X400_EXTRA, X400_NOT_PLANNED
#define ADDRESS(index) .address = (index)

enum { STEPS_MAX = 16 };

struct story {
    const char *name;
    /* open_interval_ms is 600 s, and the peer has one address, unless they are given. */
    struct x400_retry_input in;
    struct step steps[STEPS_MAX];
};

static const struct story stories[] = {
    {"the early delays add up to open-interval",
     .steps = {{0, FAILS, X400_COUNTED, RETRY(2 * S)},
               {2 * S, FAILS, X400_UNCOUNTED, RETRY(6 * S)},
               {6 * S, FAILS, X400_UNCOUNTED, RETRY(14 * S)},
               {14 * S, FAILS, X400_UNCOUNTED, RETRY(30 * S)},
               {30 * S, FAILS, X400_UNCOUNTED, RETRY(60 * S)},
               {60 * S, FAILS, X400_UNCOUNTED, RETRY(120 * S)},
               {120 * S, FAILS, X400_UNCOUNTED, RETRY(240 * S)},
               {240 * S, FAILS, X400_UNCOUNTED, RETRY(600 * S)},
               {600 * S, FAILS, X400_COUNTED, RETRY(1200 * S)},
               {1200 * S - 1, TAKE, false, RETRY(1200 * S)},
               {1200 * S, TAKE, true, AT_ONCE},
               {1200 * S, X400_EV_OPENED, 0, AT_ONCE},
               {1300 * S, FAILS, X400_COUNTED, RETRY(1302 * S)}}},
    {"after a rejection they add up to twice the interval",
     .steps = {{0, REJECTED, X400_COUNTED, RETRY(5 * S)},
               {5 * S, REJECTED, X400_UNCOUNTED, RETRY(25 * S)},
               {25 * S, REJECTED, X400_UNCOUNTED, RETRY(100 * S)},
               {100 * S, REJECTED, X400_UNCOUNTED, RETRY(400 * S)},
               {400 * S, REJECTED, X400_UNCOUNTED, RETRY(1200 * S)},
               {1200 * S, REJECTED, X400_COUNTED, RETRY(2400 * S)}}},
    {"both series of early delays share their position",
     .steps = {{0, FAILS, X400_COUNTED, RETRY(2 * S)},
               {2 * S, FAILS, X400_UNCOUNTED, RETRY(6 * S)},
               {6 * S, REJECTED, X400_UNCOUNTED, RETRY(81 * S)},
               {81 * S, FAILS, X400_UNCOUNTED, RETRY(97 * S)}}},
    {"an interval that is set is obeyed",
     {.open_interval_ms = 60 * S, .is_interval_set = true},
     {{0, X400_EV_ATTEMPT_BEGAN, 0, NO_EXTRA},
      {0, FAILS, X400_COUNTED, RETRY(60 * S)},
      {0, LOOK, 0, NO_EXTRA},
      {60 * S, REJECTED, X400_COUNTED, RETRY(180 * S)}}},
    {"the addresses are tried in turn",
     {.addresses = 3},
     {{0, FAILS, X400_NEXT_ADDRESS, AT_ONCE, ADDRESS(1)},
      {0, FAILS, X400_NEXT_ADDRESS, AT_ONCE, ADDRESS(2)},
      {0, FAILS, X400_COUNTED, RETRY(2 * S), ADDRESS(0)},
      {2 * S, FAILS, X400_NEXT_ADDRESS, RETRY(2 * S), ADDRESS(1)},
      {2 * S, X400_EV_OPENED, 0, AT_ONCE, ADDRESS(1)},
      {9 * S, FAILS, X400_NEXT_ADDRESS, AT_ONCE, ADDRESS(2)},
      {9 * S, FAILS, X400_NEXT_ADDRESS, AT_ONCE, ADDRESS(0)}}},
    {"parallel failures skip no address",
     {.addresses = 3},
     {{0, FAILS_AT_FIRST_ADDRESS, X400_NEXT_ADDRESS, AT_ONCE, ADDRESS(1)},
      {0, FAILS_AT_FIRST_ADDRESS, X400_NEXT_ADDRESS, AT_ONCE, ADDRESS(1)}}},
    {"a collision adds a second", .steps = {{0, COLLIDES, X400_COUNTED, RETRY(3 * S)}}},
    {"a failed collection does not count",
     .steps = {{0, COLLECTION_FAILS, X400_UNCOUNTED, RETRY(2 * S)},
               {0, IS_AVOIDED, false, RETRY(2 * S)},
               {2 * S, FAILS, X400_COUNTED, RETRY(6 * S)}}},
    {"the interval outlasts a restart",
     .steps = {{0, FAILS_AFTER_RESTART, X400_UNCOUNTED, RETRY(2 * S)},
               {500 * S - 1, IS_AVOIDED, true, RETRY(2 * S)},
               {500 * S, IS_AVOIDED, false, RETRY(2 * S)},
               {500 * S, FAILS, X400_COUNTED, RETRY(504 * S)}}},
    {"a refused further association delays only while another is open",
     .steps = {{0, HAS_OPEN, 0, AT_ONCE},
               {0, FAILS, X400_STILL_OPEN, RETRY(2 * S)},
               {0, X400_EV_ENDED, 0, RETRY(2 * S)},
               {1 * S, HAS_NONE_OPEN, 0, RETRY(2 * S)},
               {1 * S, X400_EV_ENDED, 0, AT_ONCE},
               {1 * S, FAILS, X400_COUNTED, RETRY(5 * S)},
               {1 * S, X400_EV_ENDED, 0, RETRY(5 * S)}}},
    {"changes end the delays, but not their growth or the interval",
     .steps = {{0, FAILS, X400_COUNTED, RETRY(2 * S)},
               {0, X400_EV_BROKE, 0, RETRY(2 * S)},
               {0, X400_EV_FIRST_ADDRESS, 0, PAUSE(1 * S)},
               {0, IS_AVOIDED, true, PAUSE(1 * S)},
               {0, X400_EV_TRY_NOW, 0, AT_ONCE},
               {0, IS_AVOIDED, false, AT_ONCE},
               {0, FAILS, X400_UNCOUNTED, RETRY(4 * S)},
               {0, X400_EV_RECONFIGURED, 0, AT_ONCE},
               {0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)},
               {0, FAILS, X400_UNCOUNTED, RETRY(8 * S)},
               {0, X400_EV_QUEUE_LEFT, 0, AT_ONCE},
               {0, LOOK, 0, NO_EXTRA}}},

    {"the peer's connections cause attempts at a growing distance",
     {.is_interval_set = true},
     {{0, FAILS, X400_COUNTED, RETRY(600 * S)},
      {10 * S, PEER_CALLS, false, AT_ONCE},
      {10 * S, FAILS, X400_UNCOUNTED, RETRY(600 * S)},
      {11 * S, PEER_CALLS, false, CALL_BACK(25 * S)},
      {12 * S, PEER_CALLS, false, CALL_BACK(25 * S)},
      {25 * S, TAKE, true, AT_ONCE},
      {25 * S, FAILS, X400_UNCOUNTED, RETRY(600 * S)},
      {26 * S, PEER_CALLS, false, CALL_BACK(55 * S)},
      {55 * S, FAILS, X400_UNCOUNTED, RETRY(600 * S)},
      {56 * S, PEER_CALLS, false, CALL_BACK(115 * S)},
      {115 * S, FAILS, X400_UNCOUNTED, RETRY(600 * S)},
      {116 * S, PEER_CALLS, false, CALL_BACK(235 * S)},
      {235 * S, FAILS, X400_UNCOUNTED, RETRY(600 * S)},
      {236 * S, PEER_CALLS, false, CALL_BACK(355 * S)}}},
    {"after a regular attempt the peer ends the wait again",
     .steps = {{0, FAILS, X400_COUNTED, RETRY(2 * S)},
               {0, PEER_CALLS, false, AT_ONCE},
               {0, FAILS, X400_UNCOUNTED, RETRY(2 * S)},
               {0, PEER_CALLS, false, RETRY(2 * S)},
               {2 * S, TAKE, true, AT_ONCE},
               {2 * S, FAILS, X400_UNCOUNTED, RETRY(6 * S)},
               {3 * S, PEER_CALLS, false, AT_ONCE}}},
    {"the peer ends one pause for each confirmed transfer",
     .steps = {{0, X400_EV_BROKE, 0, PAUSE(1 * S)},
               {0, PEER_CALLS, false, AT_ONCE},
               {0, X400_EV_OPENED, 0, AT_ONCE},
               {0, X400_EV_BROKE, 0, PAUSE(2 * S)},
               {0, PEER_CALLS, false, PAUSE(2 * S)},
               {0, X400_EV_CONFIRMED, 0, PAUSE(2 * S)},
               {0, PEER_CALLS, false, AT_ONCE}}},
    {"the peer restarts a hanging attempt once", .steps = {{0, PEER_CALLS, false, AT_ONCE},
                                                           {0, HANGS, 0, AT_ONCE},
                                                           {1 * S, PEER_CALLS, true, AT_ONCE},
                                                           {2 * S, PEER_CALLS, false, AT_ONCE}}},

    {"the pause doubles up to open-interval",
     {.open_interval_ms = 6 * S},
     {{0, X400_EV_BROKE, 0, PAUSE(1 * S)},
      {500, X400_EV_BROKE, 0, PAUSE(1 * S)},
      {1 * S, X400_EV_BROKE, 0, PAUSE(3 * S)},
      {3 * S, X400_EV_BROKE, 0, PAUSE(7 * S)},
      {7 * S, X400_EV_BROKE, 0, PAUSE(13 * S)},
      {8 * S, X400_EV_OPENED, 0, PAUSE(13 * S)},
      {8 * S, X400_EV_PROGRESS, 0, PAUSE(13 * S)},
      {13 * S, LOOK, 0, AT_ONCE},
      {13 * S, X400_EV_BROKE, 0, PAUSE(14 * S)}}},
    {"blameless mail pauses for at most 4 s, unless no message was the cause",
     .steps = {{0, X400_EV_BROKE, 0, PAUSE(1 * S)},
               {1 * S, X400_EV_BROKE, 0, PAUSE(3 * S)},
               {3 * S, X400_EV_BROKE, 0, PAUSE(7 * S)},
               {7 * S, X400_EV_BROKE, 0, PAUSE(15 * S)},
               {7 * S, HAS_BLAMELESS_MAIL, 0, PAUSE(11 * S)},
               {15 * S, X400_EV_HUNG_UP, 0, PAUSE(31 * S)}}},
    {"a confirmation or a lapse shortens the pause",
     .steps = {{0, X400_EV_BROKE, 0, PAUSE(1 * S)},
               {1 * S, X400_EV_BROKE, 0, PAUSE(3 * S)},
               {3 * S, X400_EV_BROKE, 0, PAUSE(7 * S)},
               {7 * S, X400_EV_BROKE, 0, PAUSE(15 * S)},
               {8 * S, X400_EV_CONFIRMED, 0, PAUSE(11 * S)},
               {11 * S, X400_EV_BROKE, 0, PAUSE(12 * S)},
               {12 * S, X400_EV_PROBATION_LAPSED, 0, AT_ONCE},
               {12 * S, X400_EV_BROKE, 0, PAUSE(13 * S)}}},
    {"a refusal holds back only the message",
     .steps = {{0, X400_EV_REFUSED, 0, AT_ONCE},
               {1 * S - 1, IS_REFUSED_MESSAGE_HELD, true, AT_ONCE},
               {1 * S, IS_REFUSED_MESSAGE_HELD, false, AT_ONCE}}},

    {"distress attempts come every 2 s, and do not postpone the regular one",
     {.is_interval_set = true},
     {{0, FAILS, X400_COUNTED, NO_DISTRESS},
      {5 * S, X400_EV_DISTRESS_UNSERVED, 0, RETRY(600 * S)},
      {5 * S, TAKE, true, DISTRESS(7 * S)},
      {5 * S, X400_EV_DISTRESS_CALLS, 0, DISTRESS(7 * S)},
      {5 * S, X400_EV_ATTEMPT_BEGAN, 0, DISTRESS(7 * S)},
      {5 * S, FAILS, X400_UNCOUNTED, RETRY(600 * S)},
      {6 * S, X400_EV_DISTRESS_GONE, 0, NO_DISTRESS},
      {6 * S, X400_EV_DISTRESS_UNSERVED, 0, DISTRESS(7 * S)},
      {7 * S - 1, TAKE, false, DISTRESS(7 * S)},
      {7 * S, TAKE, true, DISTRESS(9 * S)},
      {7 * S, REJECTED, X400_UNCOUNTED, DISTRESS(9 * S)},
      {7 * S, X400_EV_DISTRESS_UNSERVED, 0, DISTRESS(37 * S)}}},
    {"a rejection does not delay a distress message that arrives later",
     .steps = {{0, REJECTED, X400_COUNTED, RETRY(5 * S)},
               {1 * S, X400_EV_DISTRESS_UNSERVED, 0, RETRY(5 * S)},
               {1 * S, TAKE, true, DISTRESS(3 * S)}}},
    {"distress goes on to the next address at once",
     {.addresses = 2},
     {{0, X400_EV_DISTRESS_UNSERVED, 0, AT_ONCE},
      {0, X400_EV_ATTEMPT_BEGAN, 0, DISTRESS(2 * S)},
      {100, FAILS, X400_NEXT_ADDRESS, DISTRESS(2 * S), ADDRESS(1)},
      {100, X400_EV_DISTRESS_UNSERVED, 0, DISTRESS(100), ADDRESS(1)}}},
    {"an association gets 2 s to take a distress message",
     .steps = {{0, X400_EV_ATTEMPT_BEGAN, 0, NO_DISTRESS},
               {1 * S, X400_EV_DISTRESS_SERVED, 0, DISTRESS(2 * S)},
               {1 * S, X400_EV_DISTRESS_GONE, 0, NO_DISTRESS},
               {9 * S, HAS_OPEN, 0, NO_DISTRESS},
               {9 * S, X400_EV_DISTRESS_SERVED, 0, DISTRESS(11 * S)},
               {10 * S, X400_EV_DISTRESS_SERVED, 0, DISTRESS(11 * S)}}},
    {"a frozen peer is not flooded",
     .steps = {{0, X400_EV_ATTEMPT_BEGAN, 0, AT_ONCE},
               {30 * S - 1, FROZEN_PEER_ALLOWS_DISTRESS, false, AT_ONCE},
               {30 * S, FROZEN_PEER_ALLOWS_DISTRESS, true, AT_ONCE}}},

    {"extra attempts follow the outage delay, also for a gateway with an interval",
     {.is_interval_set = true, .is_local_gateway = true},
     {{0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)},
      {0, FAILS, X400_COUNTED, EXTRA(1 * S)},
      {1 * S, TAKE, true, EXTRA(2 * S)},
      {160 * S, TAKE, true, EXTRA(170 * S)},
      {160 * S, X400_EV_EXTRA_CONNECTED, 0, EXTRA(161 * S)},
      {160 * S, EXTRA_FAILS, X400_IGNORED, EXTRA(170 * S)},
      {160 * S, LOOK, 0, RETRY(600 * S)},
      {161 * S, X400_EV_OTHER_ADDRESS, 0, EXTRA(161 * S + 500)},
      {161 * S + 100, X400_EV_OTHER_ADDRESS, 0, EXTRA(161 * S + 500)},
      {162 * S, X400_EV_OPENED, 0, NO_EXTRA}}},
    {"the addresses share the outage delay",
     {.addresses = 4},
     {{0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)},
      {0, HANGS, 0, EXTRA(1 * S)},
      {1 * S, TAKE, true, EXTRA(1500)},
      {1 * S, X400_EV_EXTRA_BEGAN, 0, EXTRA(1500), ADDRESS(1)},
      {160 * S, TAKE, true, EXTRA(162 * S + 500), ADDRESS(1)},
      {160 * S, LOOK, 0, AT_ONCE, ADDRESS(0)}}},
    {"many outages slow the extra attempts down",
     {.outages = 101},
     {{0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)},
      {0, FAILS, X400_COUNTED, EXTRA(1 * S)},
      {1 * S, TAKE, true, EXTRA(3400)}}},
    {"an extra attempt gives way to other attempts and to the pause",
     .steps = {{0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)},
               {0, FAILS, X400_COUNTED, RETRY(2 * S)},
               {1600, TAKE, false, EXTRA(2600)},
               {2500, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(2600)},
               {2600, TAKE, false, EXTRA(3600)},
               {3 * S, X400_EV_BROKE, 0, EXTRA(3600)},
               {3600, TAKE, false, EXTRA(4600)},
               {4600, TAKE, true, EXTRA(5600)},
               {5 * S, X400_EV_DISTRESS_UNSERVED, 0, EXTRA(5600)},
               {5600, TAKE, false, EXTRA(6600)},
               {6 * S, X400_EV_TRY_NOW, 0, EXTRA(6600)},
               {6600, TAKE, false, NO_EXTRA}}},
    {"a silent peer gets no extra attempts",
     .steps = {{0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)}, {0, SILENT, X400_COUNTED, NO_EXTRA}}},
    {"a rejection by any address stops the extra attempts",
     {.addresses = 2},
     {{0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)},
      {0, REJECTED, X400_NEXT_ADDRESS, NO_EXTRA},
      {0, FAILS, X400_COUNTED, RETRY(2 * S)},
      {1 * S, TAKE, false, EXTRA(1500)}}},
    {"a rejection stops the extra attempts until the connector is changed",
     {.is_interval_set = true, .is_local_gateway = true},
     {{0, X400_EV_ATTEMPT_BEGAN, 0, EXTRA(1 * S)},
      {0, FAILS, X400_COUNTED, EXTRA(1 * S)},
      {1 * S, EXTRA_REJECTED, X400_IGNORED, NO_EXTRA},
      {2 * S, FAILS, X400_UNCOUNTED, EXTRA(3 * S)},
      {3 * S, TAKE, false, EXTRA(4 * S)},
      {3 * S, X400_EV_RECONFIGURED, 0, EXTRA(4 * S)},
      {3 * S, FAILS, X400_UNCOUNTED, EXTRA(4 * S)},
      {4 * S, TAKE, true, EXTRA(5 * S)}}},
};

static int report_failure(struct x400_retry *r, const struct x400_retry_input *in, int what)
{
    const bool is_permanent = what == REJECTED || what == EXTRA_REJECTED;
    const unsigned address = x400_retry_next(r, in, X400_REGULAR).address;
    const struct x400_retry_failure failure = {
        .is_extra = what == EXTRA_FAILS || what == EXTRA_REJECTED,
        .has_address = true,
        .address = what == FAILS_AT_FIRST_ADDRESS ? 0 : address,
        .is_permanent = is_permanent,
        .is_unavailable = !is_permanent && what != SILENT,
        .yields_to_peer = what == COLLIDES,
        .is_only_collecting = what == COLLECTION_FAILS,
        .inherited_age_ms = what == FAILS_AFTER_RESTART ? 100 * S : -1,
    };

    return (int)x400_retry_failed(r, in, &failure);
}

static int perform(struct x400_retry *r, struct x400_retry_input *in, const struct step *step)
{
    if (step->what < X400_RETRY_EVENTS) {
        x400_retry_note(r, in, (enum x400_retry_event)step->what);
        return 0;
    }
    switch (step->what) {
    case LOOK: return 0;
    case PEER_CALLS: return x400_retry_peer_called(r, in);
    case TAKE: return x400_retry_take(r, in, step->kind);
    case FROZEN_PEER_ALLOWS_DISTRESS: return x400_retry_allows_distress(r, in, in->addresses + 1);
    case IS_AVOIDED: return in->now < x400_retry_avoided_until(r);
    case IS_REFUSED_MESSAGE_HELD: return in->now < r->refused_until;
    case HANGS: in->is_connecting = true; return 0;
    case HAS_OPEN: in->has_open = true; return 0;
    case HAS_NONE_OPEN: in->has_open = false; return 0;
    case HAS_BLAMELESS_MAIL: in->has_blameless_mail = true; return 0;
    default: return report_failure(r, in, step->what);
    }
}

static bool is_expected(struct x400_attempt next, const struct x400_retry_input *in,
                        const struct step *step)
{
    if (next.reason != step->reason)
        return false;
    if (next.reason == X400_NOT_PLANNED)
        return next.at == INT64_MAX;
    if (next.address % in->addresses != step->address)
        return false;
    return next.reason == X400_NOT_DELAYED ? next.at <= in->now : next.at == START + step->at;
}

static void follow_story(void **state)
{
    const struct story *story = *state;
    struct x400_retry_input in = story->in;
    struct x400_retry r = {0};

    if (!in.open_interval_ms)
        in.open_interval_ms = 600 * S;
    if (!in.addresses)
        in.addresses = 1;
    for (int i = 0; i < STEPS_MAX && story->steps[i].is_used; i++) {
        const struct step *step = &story->steps[i];
        struct x400_attempt next;
        int result;

        in.now = START + step->now;
        result = perform(&r, &in, step);
        next = x400_retry_next(&r, &in, step->kind);
        if (result != step->result || !is_expected(next, &in, step))
            fail_msg("row %d: result %d; next at %" PRId64 " to address %u for reason %d", i + 1,
                     result, next.at - START, next.address % in.addresses, (int)next.reason);
    }
}

int main(void)
{
    enum { COUNT = sizeof(stories) / sizeof(stories[0]) };
    struct CMUnitTest tests[COUNT];

    for (size_t i = 0; i < COUNT; i++)
        tests[i] = (struct CMUnitTest){.name = stories[i].name,
                                       .test_func = follow_story,
                                       .initial_state = (void *)(uintptr_t)&stories[i]};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
