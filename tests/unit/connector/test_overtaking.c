/* SPDX-License-Identifier: Apache-2.0 */
/* Long messages on slow lines and on lines that break: short ones pass, and the long ones arrive.
 */
#include "pair.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, KIB = 1024, MIB = KIB * KIB, DOZEN = 12 };

/* With a round trip of 400 ms an association carries 10 KiB in a second. */
#define SLOW "checkpoint-size: 4, window-size: 1"
enum { ONE_WAY = 200 };

/* Long messages ask for no report, so a report shows that a short one has arrived. */
static const struct parcel short_one = {.octets = 100, .report = true};

static void send_many(struct site *s, int count, struct parcel parcel)
{
    for (int i = 0; i < count; i++)
        site_send(s, &parcel);
}

static struct pair *slow_pair(const char *connector)
{
    struct pair *p = pair_of(connector, "");

    sim_distance(p->net, ONE_WAY);
    return p;
}

static void short_ones_pass_on_a_slow_line(void **state)
{
    static const int64_t later[] = {0, 10 * SECOND, 30 * SECOND};

    (void)state;
    for (size_t i = 0; i < sizeof(later) / sizeof(later[0]); i++) {
        struct pair *p = slow_pair(SLOW);

        send_many(&p->a, DOZEN, (struct parcel){.octets = 400 * KIB});
        pair_advance(p, later[i]);
        site_send(&p->a, &short_one);
        pair_advance(p, 9 * SECOND);
        assert_int_equal(site_reports(&p->a), 1);
        assert_in_range(site_associations(&p->a), 2, 9 + 1); /* and the report's */
        pair_advance(p, 2 * MINUTE);
        assert_int_equal(site_messages(&p->b), DOZEN + 1);
        pair_free(&p);
    }
}

static void on_a_single_association_they_pass_in_between(void **state)
{
    (void)state;
    for (size_t kib = 40; kib <= 80; kib += 40) {
        struct pair *p =
            slow_pair(kib == 40 ? SLOW ", max-associations: 1"
                                : "checkpoint-size: 4, window-size: 6, max-associations: 1");

        send_many(&p->a, DOZEN, (struct parcel){.octets = kib * KIB});
        site_send(&p->a, &short_one);
        pair_advance(p, 9 * SECOND);
        assert_int_equal(site_reports(&p->a), 1);
        pair_free(&p);
    }
}

static void a_stream_of_short_ones_starves_no_long_one(void **state)
{
    struct pair *p = slow_pair(SLOW ", max-associations: 1");

    (void)state;
    send_many(&p->a, 3, (struct parcel){.octets = 40 * KIB, .report = true});
    send_many(&p->a, 100, (struct parcel){.octets = 100});
    pair_advance(p, 25 * SECOND);
    assert_int_equal(site_reports(&p->a), 3);
    assert_in_range(site_queued(&p->a), 50, 90);
    pair_free(&p);
}

static void a_long_urgent_one_is_neither_passed_nor_kept_waiting(void **state)
{
    struct pair *p = slow_pair(SLOW ", max-associations: 2, urgent-associations: 0");

    (void)state;
    send_many(&p->a, 2, (struct parcel){.octets = 400 * KIB});
    pair_advance(p, 10 * SECOND);
    assert_int_equal(site_associations(&p->b), 1);
    site_send(&p->a, &(struct parcel){.octets = 100 * KIB, .priority = MTS_URGENT});
    site_send(&p->a, &short_one);
    pair_advance(p, 10 * SECOND);
    assert_int_equal(site_messages(&p->b), 0);
    pair_advance(p, 4 * SECOND);
    assert_int_equal(site_messages(&p->b), 2);
    pair_free(&p);
}

/* The association for urgent mail cannot take the long message that has waited for it. */
static void the_end_of_a_long_urgent_one_lets_the_next_go(void **state)
{
    struct pair *p = slow_pair(SLOW ", max-associations: 2, urgent-associations: 1");

    (void)state;
    send_many(&p->a, 2, (struct parcel){.octets = 400 * KIB});
    site_send(&p->a, &(struct parcel){.octets = 45 * KIB});
    pair_advance(p, 7 * SECOND);
    site_send(&p->a, &(struct parcel){.octets = 500 * KIB, .priority = MTS_URGENT});
    pair_advance(p, 40 * SECOND);
    assert_int_equal(site_associations(&p->b), 3);
    assert_int_equal(site_messages(&p->b), 2);
    pair_advance(p, MINUTE);
    assert_int_equal(site_messages(&p->b), 4);
    pair_free(&p);
}

static void count_tpkt(void *count, struct io *from, struct io *to, struct slice head)
{
    (void)from;
    (void)to;
    *(unsigned *)count += head.len > 0;
}

static unsigned tpkts_within(struct pair *p, int64_t ms)
{
    unsigned count = 0;

    sim_tap(p->net, count_tpkt, &count);
    pair_advance(p, ms);
    sim_tap(p->net, NULL, NULL);
    return count;
}

static void the_free_association_does_not_pass_the_turn_to_and_fro(void **state)
{
    struct pair *p = pair_of("two-way-alternate: true, max-associations: 2, " SLOW,
                             "two-way-alternate: true, schedule: remote-initiated, "
                             "max-associations: 2");
    unsigned alone;

    (void)state;
    sim_distance(p->net, ONE_WAY);
    send_many(&p->a, 2, (struct parcel){.octets = 40 * KIB});
    site_send(&p->a, &(struct parcel){.octets = 100});
    pair_advance(p, 15 * SECOND);
    assert_int_equal(site_associations(&p->b), 2);
    site_send(&p->b, &(struct parcel){.octets = 400 * KIB});
    pair_advance(p, 5 * SECOND);
    alone = tpkts_within(p, 10 * SECOND);
    site_send(&p->b, &(struct parcel){.octets = 400 * KIB});
    assert_in_range(tpkts_within(p, 10 * SECOND), alone - 4, alone + 4);
    pair_advance(p, 2 * MINUTE);
    assert_int_equal(site_messages(&p->a), 2);
    pair_free(&p);
}

/* ---- lines that break ------------------------------------------------------------------------ */

/* A connection is cut after every so many octets, until the site has that many messages. */
static void cut_until(struct pair *p, uint64_t every, const struct site *to, size_t messages,
                      int64_t within_ms)
{
    const int64_t until = sim_time(p->net) + within_ms;
    uint64_t cut_at = 0;

    while (site_events(to, EVENT_MESSAGE_RECEIVED) < messages) {
        assert_true(sim_time(p->net) < until);
        if (sim_octets(p->net) >= cut_at) {
            cut_at = sim_octets(p->net) + every;
            sim_cut_after(p->net, every);
        }
        pair_advance(p, 1);
    }
}

static void a_fast_line_that_keeps_breaking_makes_progress(void **state)
{
    static const size_t cuts[] = {500 * 1000, 80 * 1000};

    (void)state;
    for (size_t i = 0; i < sizeof(cuts) / sizeof(cuts[0]); i++) {
        struct pair *p = pair_of("", "");

        sim_distance(p->net, 1);
        site_send(&p->a, &(struct parcel){.octets = 6 * cuts[i]});
        cut_until(p, cuts[i], &p->b, 1, (i ? 100 : 10) * SECOND);
        assert_true(site_events(&p->b, EVENT_RECEPTION_RESUMED) >= 5);
        pair_free(&p);
    }
}

static void also_when_the_caller_collects(void **state)
{
    struct pair *p = pair_of("two-way-alternate: true, collect: always, collect-interval: 60",
                             "two-way-alternate: true, schedule: remote-initiated");

    (void)state;
    sim_distance(p->net, 1);
    site_send(&p->b, &(struct parcel){.octets = 3 * MIB});
    cut_until(p, 500 * 1000, &p->a, 1, 3 * MINUTE);
    pair_free(&p);
}

static void one_break_narrows_no_window(void **state)
{
    struct pair *p = pair_of("", "");

    (void)state;
    sim_cut_after(p->net, 500 * 1000);
    site_send(&p->a, &(struct parcel){.octets = MIB});
    pair_advance(p, 2 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    assert_true(site_event_says(&p->a, 20020, "window 64"));
    pair_free(&p);
}

static void a_short_one_passes_long_ones_that_break(void **state)
{
    static const char *const connectors[] = {"", "resume-transfers: false", "window-size: 2"};

    (void)state;
    for (size_t i = 0; i < sizeof(connectors) / sizeof(connectors[0]); i++) {
        struct pair *p = pair_of(connectors[i], "");

        sim_distance(p->net, 1);
        send_many(&p->a, DOZEN, (struct parcel){.octets = MIB});
        site_send(&p->a, &short_one);
        cut_until(p, 200 * KIB, &p->b, 1, 3 * SECOND);
        assert_true(site_event_says(&p->b, EVENT_MESSAGE_RECEIVED, "\"content-length\":100}"));
        pair_free(&p);
    }
}

/* ---- the size limit -------------------------------------------------------------------------- */

/* pair_free() finds whatever is left in the store. */
static void what_exceeds_the_size_limit_is_reported_and_holds_up_nobody(void **state)
{
    struct pair *p =
        pair_new(&(struct pair_options){.a_connector = SLOW, .b_server = "message-size-limit: 10"});

    (void)state;
    sim_distance(p->net, ONE_WAY);
    site_send(&p->a, &(struct parcel){.octets = 200 * KIB});
    site_send(&p->a, &(struct parcel){.octets = 100});
    pair_advance(p, 7 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_advance(p, 20 * SECOND);
    assert_int_equal(site_reports(&p->a), 1);
    assert_int_equal(site_messages(&p->b), 1);
    assert_int_equal(site_queued(&p->a) + site_queued(&p->b), 0);
    assert_int_equal(site_events(&p->a, EVENT_TRANSFER_FAILED), 0);
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(short_ones_pass_on_a_slow_line),
        cmocka_unit_test(on_a_single_association_they_pass_in_between),
        cmocka_unit_test(a_stream_of_short_ones_starves_no_long_one),
        cmocka_unit_test(a_long_urgent_one_is_neither_passed_nor_kept_waiting),
        cmocka_unit_test(the_end_of_a_long_urgent_one_lets_the_next_go),
        cmocka_unit_test(the_free_association_does_not_pass_the_turn_to_and_fro),
        cmocka_unit_test(a_fast_line_that_keeps_breaking_makes_progress),
        cmocka_unit_test(also_when_the_caller_collects),
        cmocka_unit_test(one_break_narrows_no_window),
        cmocka_unit_test(a_short_one_passes_long_ones_that_break),
        cmocka_unit_test(what_exceeds_the_size_limit_is_reported_and_holds_up_nobody),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
