/* SPDX-License-Identifier: Apache-2.0 */
/* The source address of outbound connections. LONDON's first address is 10.0.0.1, but PARIS accepts
 * only its public address. Real interfaces and routes are tested in test_source_address.py. */
#include "base/json.h"
#include "pair.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define PUBLIC     "10.0.0.9"
#define NAME       "london.example"
#define BY_ADDRESS "public-hosts: " PUBLIC
#define BY_NAME    "public-hosts: " NAME

enum { SECOND = 1000, MINUTE = 60 * SECOND, HOUR = 60 * MINUTE, UNKNOWN_CALLER = 9301 };

static const struct parcel letter = {.octets = 200};

static struct pair *pair_with(const char *stack, bool has_address)
{
    struct pair *p = pair_new(&(struct pair_options){.a_stack = stack,
                                                     .a_addresses = "",
                                                     .a_connector = "open-interval: 3600",
                                                     .b_connector = "remote-hosts: [" PUBLIC "]"});

    if (has_address)
        sim_host_address(p->a.io, PUBLIC);
    pair_advance(p, SECOND);
    return p;
}

/* Returns how many messages PARIS has afterwards. */
static size_t send_and_wait(struct pair *p, int64_t ms)
{
    site_send(&p->a, &letter);
    pair_advance(p, ms);
    return site_messages(&p->b);
}

static void assert_failure_has(struct pair *p, const char *member, const char *part)
{
    struct connector_figures figures;
    const char *text;

    assert_true(connector_figures(mta_find_queue(p->a.mta, p->a.connector), &figures));
    text = x4_json_text_or(figures.failure, member, "(absent)");
    if (!strstr(text, part))
        fail_msg("'%s' is not in '%s'", part, text);
}

static void the_first_connection_waits_for_our_name(void **state)
{
    struct pair *p = pair_with(BY_NAME, true);

    (void)state;
    sim_name(p->net, NAME, PUBLIC);
    sim_resolve_delay(p->net, 2 * SECOND);
    site_restart(&p->a);
    assert_int_equal(send_and_wait(p, 3 * SECOND), 1);

    sim_name(p->net, NAME, NULL); /* a DNS outage changes nothing */
    pair_advance(p, 2 * HOUR);
    assert_int_equal(site_associations(&p->a), 0);
    assert_int_equal(send_and_wait(p, 4 * SECOND), 2);
    assert_int_equal(site_events(&p->b, UNKNOWN_CALLER), 0);
    pair_free(&p);
}

static void a_silent_name_server_delays_mail_only_briefly(void **state)
{
    struct pair *p = pair_with(BY_NAME, false);

    (void)state;
    site_change(&p->b, "{\"remote-hosts\": [\"10.0.0.1\"]}");
    sim_resolve_delay(p->net, HOUR);
    site_restart(&p->a);
    assert_int_equal(send_and_wait(p, 4 * SECOND), 1);
    pair_free(&p);
}

static void a_name_that_resolves_later_ends_the_retry_delay(void **state)
{
    struct pair *p = pair_with(BY_NAME, true);

    (void)state;
    assert_int_equal(send_and_wait(p, MINUTE), 0);
    sim_name(p->net, NAME, PUBLIC);
    pair_advance(p, 20 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    pair_free(&p);
}

static void a_virtual_address_arrives_and_leaves(void **state)
{
    struct pair *p = pair_with(BY_ADDRESS, false);
    struct io *other_node = sim_host(p->net, "10.0.0.3");

    (void)state;
    assert_int_equal(send_and_wait(p, MINUTE), 0);
    assert_failure_has(p, "fix", "This host does not have " PUBLIC);
    sim_host_address(p->a.io, PUBLIC);
    pair_advance(p, 2 * SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    assert_int_equal(site_associations(&p->a), 1);

    sim_host_move(p->a.io, other_node, PUBLIC);
    pair_advance(p, 20 * SECOND);
    assert_int_equal(site_associations(&p->a), 0);
    assert_int_equal(send_and_wait(p, MINUTE), 1);
    sim_host_move(other_node, p->a.io, PUBLIC);
    pair_advance(p, 2 * SECOND);
    assert_int_equal(site_messages(&p->b), 2);
    pair_free(&p);
}

static void a_refusal_of_the_public_address_is_not_retried_early(void **state)
{
    struct pair *p = pair_with(BY_ADDRESS, true);

    (void)state;
    site_change(&p->b, "{\"remote-mta-password\": \"other\"}");
    assert_int_equal(send_and_wait(p, MINUTE), 0);
    assert_int_equal(sim_calls(p->net), 1);
    assert_failure_has(p, "summary", "rejected our name or password");
    assert_failure_has(p, "fix", "(absent)");
    pair_free(&p);
}

static void a_rejected_first_bind_mentions_the_source_address(void **state)
{
    static const struct {
        const char *stack, *connector, *summary;
    } cases[] = {
        {NULL, "{}", "name or password; the cause may also be our source address 10.0.0.1"},
        {NULL, "{\"conformance\": \"1984\"}", "our source address 10.0.0.1"},
        {"behind-nat: true", "{}", "our source address after NAT"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct pair *p = pair_with(cases[i].stack, false);

        site_change(&p->a, cases[i].connector);
        assert_int_equal(send_and_wait(p, SECOND), 0);
        assert_failure_has(p, "summary", cases[i].summary);
        assert_failure_has(p, "fix", "(absent)");
        pair_free(&p);
    }
}

static void an_accepted_source_address_is_not_suspected(void **state)
{
    struct pair *p = pair_with(BY_ADDRESS, true);
    struct connector_figures figures;

    (void)state;
    assert_int_equal(send_and_wait(p, HOUR), 1);
    site_change(&p->b, "{\"remote-mta-password\": \"other\"}");
    assert_int_equal(send_and_wait(p, SECOND), 1);
    assert_true(connector_figures(mta_find_queue(p->a.mta, p->a.connector), &figures));
    assert_string_equal(x4_json_text(figures.failure, "summary"),
                        "PARIS rejected our name or password");
    pair_free(&p);
}

static void each_mismatch_has_its_fix(void **state)
{
    static const struct {
        const char *stack, *connector, *fix;
    } cases[] = {
        {BY_ADDRESS ", connect-from: system", "{}", "Set connect-from=public-address"},
        {BY_ADDRESS ", connect-from: system", "{\"conformance\": \"1984\"}", "Set connect-from"},
        {BY_ADDRESS, "{\"local-address\": \"10.0.0.1\"}", "Set local-address=" PUBLIC},
        {"public-hosts: '2001:db8::9'", "{}", "only the partner's IPv6 addresses"},
        {BY_ADDRESS ", behind-nat: true", "{}", "(absent)"},
        {"public-hosts: 10.0.0.0/24", "{}", "(absent)"},
    };

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        struct pair *p = pair_with(cases[i].stack, true);

        site_change(&p->a, cases[i].connector);
        assert_int_equal(send_and_wait(p, SECOND), 0);
        assert_failure_has(p, "fix", cases[i].fix);
        pair_free(&p);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_first_connection_waits_for_our_name),
        cmocka_unit_test(a_silent_name_server_delays_mail_only_briefly),
        cmocka_unit_test(a_name_that_resolves_later_ends_the_retry_delay),
        cmocka_unit_test(a_virtual_address_arrives_and_leaves),
        cmocka_unit_test(a_refusal_of_the_public_address_is_not_retried_early),
        cmocka_unit_test(a_rejected_first_bind_mentions_the_source_address),
        cmocka_unit_test(an_accepted_source_address_is_not_suspected),
        cmocka_unit_test(each_mismatch_has_its_fix),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
