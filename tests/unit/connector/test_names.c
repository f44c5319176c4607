/* SPDX-License-Identifier: Apache-2.0 */
/* Peers that are known by name, and name servers that are slow, silent, or know better by now. */
#include "pair.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE };
enum { NOT_KNOWN = 20013, NO_CONNECTOR = 9301, NOT_OPENED = 289 };

static const struct parcel letter = {.octets = 200};

static void a_peer_is_called_when_its_name_is_known(void **state)
{
    struct pair *p = pair_of("remote-hosts: [paris.example], open-interval: 3600", "");

    (void)state;
    site_send(&p->a, &letter);
    pair_advance(p, SECOND);
    assert_int_equal(sim_calls(p->net), 0);
    sim_name(p->net, "paris.example", "10.0.0.2");
    pair_advance(p, MINUTE); /* much less than the open-interval */
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

/* The machine was up before its name server, and PARIS never has anything to send. */
static void a_caller_is_known_when_its_name_is(void **state)
{
    struct pair *p = pair_of("open-interval: 30", "remote-hosts: [london.example]");

    (void)state;
    pair_advance(p, HOUR);
    sim_name(p->net, "london.example", "10.0.0.1");
    pair_advance(p, 2 * MINUTE);
    site_send(&p->a, &letter);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    assert_int_equal(site_events(&p->b, NO_CONNECTOR), 0);
    pair_free(&p);
}

/* Its first call is refused, and makes PARIS ask the name server. */
static void a_caller_that_has_moved_is_known_soon(void **state)
{
    struct pair *p = pair_of("open-interval: 10", "remote-hosts: [london.example]");

    (void)state;
    sim_name(p->net, "london.example", "10.0.0.7");
    pair_advance(p, MINUTE);
    sim_name(p->net, "london.example", "10.0.0.1");
    sim_resolve_delay(p->net, SECOND);
    site_send(&p->a, &letter);
    pair_settle(p);
    assert_int_equal(site_events(&p->b, NO_CONNECTOR), 1);
    pair_advance(p, 30 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void an_answer_does_not_hold_for_ever(void **state)
{
    struct pair *p = pair_of("", "remote-hosts: [london.example]");
    unsigned asked;

    (void)state;
    sim_name(p->net, "london.example", "10.0.0.1");
    pair_advance(p, HOUR);
    asked = sim_lookups(p->net);
    pair_advance(p, HOUR);
    assert_in_range(sim_lookups(p->net) - asked, 11, 13);
    pair_free(&p);
}

static void strangers_do_not_wear_the_name_server_out(void **state)
{
    struct pair *p = pair_of("open-interval: 1", "remote-hosts: [x.example]");
    unsigned asked;

    (void)state;
    sim_name(p->net, "x.example", "10.0.0.7");
    pair_advance(p, MINUTE);
    asked = sim_lookups(p->net);
    site_send(&p->a, &letter);
    pair_advance(p, MINUTE);
    assert_true(site_events(&p->a, NOT_OPENED) > 20);
    assert_in_range(sim_lookups(p->net) - asked, 1, 7);
    pair_free(&p);
}

/* While names are looked up again, callers are known by what they were. */
static void what_was_known_holds_meanwhile(void **state)
{
    struct pair *p = pair_of("", "remote-hosts: [london.example]");

    (void)state;
    sim_name(p->net, "london.example", "10.0.0.1");
    pair_advance(p, MINUTE);
    sim_name(p->net, "london.example", NULL);
    pair_advance(p, HOUR);
    assert_int_equal(site_events(&p->b, NOT_KNOWN), 2); /* at the start, and now: each once */
    site_send(&p->a, &letter);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void a_change_asks_for_new_names_only(void **state)
{
    struct pair *p = pair_of("remote-hosts: [paris.example, x.example]", "");
    unsigned asked;

    (void)state;
    sim_name(p->net, "paris.example", "10.0.0.2");
    pair_advance(p, MINUTE);
    asked = sim_lookups(p->net);
    site_change(&p->a, "{\"threshold\": 7}");
    assert_int_equal(sim_lookups(p->net), asked);
    site_change(&p->a, "{\"remote-hosts\": [\"x.example\", \"y.example\", \"paris.example\"]}");
    assert_int_equal(sim_lookups(p->net), asked + 1);
    site_send(&p->a, &letter); /* to the address that is known */
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

/* A name that is new is looked up at once, whatever the name server still thinks about. */
static void a_slow_name_holds_no_other_up(void **state)
{
    struct pair *p = pair_of("remote-hosts: [10.0.0.7, slow.example], open-interval: 30", "");
    unsigned asked;

    (void)state;
    pair_advance(p, SECOND);
    sim_resolve_delay(p->net, HOUR);
    site_send(&p->a, &letter);
    pair_advance(p, 2 * MINUTE);
    asked = sim_lookups(p->net);
    pair_advance(p, 7 * MINUTE);
    assert_true(site_events(&p->a, NOT_OPENED) > 4);
    assert_int_equal(sim_lookups(p->net), asked); /* nor is it asked again meanwhile */
    sim_resolve_delay(p->net, 0);
    sim_name(p->net, "paris.example", "10.0.0.2");
    site_change(&p->a, "{\"remote-hosts\": [\"paris.example\"]}");
    pair_advance(p, 2 * MINUTE); /* the call that is under way */
    assert_int_equal(site_queued(&p->a), 0);
    pair_free(&p);
}

/* A connector goes and comes back while its names are looked up; and so does everything. */
static void connectors_go_while_names_are_asked(void **state)
{
    struct pair *p = pair_of("remote-hosts: [paris.example, x.example], open-interval: 60", "");

    (void)state;
    sim_resolve_delay(p->net, 5 * SECOND);
    sim_name(p->net, "paris.example", "10.0.0.2");
    site_change(&p->a, "{\"remote-hosts\": [\"paris.example\", \"z.example\"]}");
    site_change(&p->a, "null");
    pair_advance(p, 10 * SECOND);
    pair_free(&p);

    p = pair_of("remote-hosts: [paris.example]", "");
    sim_resolve_delay(p->net, 5 * SECOND);
    site_change(&p->a, "{\"remote-hosts\": [\"z.example\"]}");
    pair_free(&p); /* looked up still */
}

static const char *other_source(struct pair *p)
{
    struct connector_figures figures;

    for (int look = 0; look < 2; look++) { /* The first has the name looked up. */
        pair_advance(p, MINUTE);
        assert_true(connector_figures(mta_find_queue(p->a.mta, p->a.connector), &figures));
    }
    return figures.other_source;
}

static void a_call_is_compared_with_our_public_name(void **state)
{
    struct pair *p = pair_new(
        &(struct pair_options){.a_stack = "public-hosts: london.example", .a_addresses = ""});

    (void)state;
    site_send(&p->a, &letter);
    assert_null(other_source(p));
    sim_name(p->net, "london.example", "10.0.0.9");
    assert_string_equal(other_source(p), "10.0.0.1");
    sim_name(p->net, "london.example", "10.0.0.1");
    assert_null(other_source(p));
    sim_name(p->net, "london.example", "127.0.1.1");
    assert_null(other_source(p));
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_peer_is_called_when_its_name_is_known),
        cmocka_unit_test(a_caller_is_known_when_its_name_is),
        cmocka_unit_test(a_caller_that_has_moved_is_known_soon),
        cmocka_unit_test(an_answer_does_not_hold_for_ever),
        cmocka_unit_test(strangers_do_not_wear_the_name_server_out),
        cmocka_unit_test(what_was_known_holds_meanwhile),
        cmocka_unit_test(a_change_asks_for_new_names_only),
        cmocka_unit_test(a_slow_name_holds_no_other_up),
        cmocka_unit_test(connectors_go_while_names_are_asked),
        cmocka_unit_test(a_call_is_compared_with_our_public_name),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
