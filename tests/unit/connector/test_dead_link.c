/* SPDX-License-Identifier: Apache-2.0 */
/* Which messages leave a connector whose link or peer has silently stopped working, and when. */
#include "mta/requeue/diversion.h"
#include "pair.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>

#include <cmocka.h>

enum { SECOND = 1000, STUCK = 5 * SECOND };

#define ORDERED "keep-order: true"
#define GATEWAY ORDERED ", reroute-deferred: true"
#define SINGLE  "max-associations: 1, urgent-associations: 0"

static const struct parcel routine = {.octets = 100};

static void send_distress(struct pair *p)
{
    const struct parcel distress = distress_parcel();

    site_send(&p->a, &distress);
}

static void ignore_kick(void *ctx)
{
    (void)ctx;
}

static enum mta_activation always_active(void *ctx)
{
    (void)ctx;
    return MTA_ACTIVE;
}

/* Makes a connector count as working, and keep all that it gets. */
static struct mta_queue *freeze(const struct site *s, const char *name)
{
    static const struct mta_queue_ops ops = {.kick = ignore_kick, .activation = always_active};
    struct mta_queue *queue;
    char dn[160];

    snprintf(dn, sizeof(dn), "%.*s/cn=%s", (int)(strrchr(s->connector, '/') - s->connector),
             s->connector, name);
    queue = mta_find_queue(s->mta, dn);
    queue->ops = &ops;
    return queue;
}

/* The association with PARIS is open and idle. */
static struct pair *connected_pair(const char *settings, bool has_alternate)
{
    static const char alternate[] =
        "  ou=Site/cn=Configuration/cn=Connections/cn=spare:"
        " {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP, remote-mta-name: ROME,"
        " remote-hosts: 10.0.0.9, address-spaces: [{space: C=FR, cost: 50}]}\n";
    struct pair *p = pair_new(
        &(struct pair_options){.a_connector = settings, .a_more = has_alternate ? alternate : ""});

    site_send(&p->a, &routine);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 1);
    if (has_alternate)
        freeze(&p->a, "spare");
    return p;
}

static void distress_is_diverted_whatever_is_stuck_ahead(void **state)
{
    enum { BURST = 3 };
    static const char *const settings[] = {"", ORDERED, GATEWAY, SINGLE, GATEWAY ", " SINGLE};

    (void)state;
    for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++) {
        for (int variant = 0; variant < 4; variant++) {
            const bool is_frozen = variant & 1, is_behind_a_plan = variant & 2;
            struct pair *p = connected_pair(settings[i], true);

            print_message("variant %d with {%s}\n", variant, settings[i]);
            sim_host_pause(p->b.io, is_frozen);
            sim_sever(p->a.io, p->b.io, !is_frozen);
            if (is_behind_a_plan)
                site_send(&p->a, &routine);
            pair_advance(p, SECOND);
            for (int n = 0; n < BURST; n++)
                send_distress(p);
            pair_advance(p, STUCK + SECOND / 10);
            assert_int_equal(site_events(&p->a, EVENT_REROUTED), BURST);
            assert_int_equal(mta_find_queue(p->a.mta, p->a.connector)->count, is_behind_a_plan);
            pair_free(&p);
        }
    }
}

static void without_an_alternate_a_slow_gateway_keeps_it(void **state)
{
    struct pair *p = connected_pair(GATEWAY, false);

    (void)state;
    sim_host_pause(p->b.io, true);
    send_distress(p);
    pair_advance(p, 4 * STUCK);
    sim_host_pause(p->b.io, false);
    pair_advance(p, SECOND);
    assert_int_equal(site_messages(&p->b), 2);
    assert_int_equal(site_events(&p->a, EVENT_TRANSFER_FAILED), 0);
    pair_free(&p);
}

static void a_long_burst_on_a_distant_link_is_not_diverted(void **state)
{
    enum { BURST = 30 };
    struct pair *p = connected_pair(ORDERED, true);

    (void)state;
    sim_distance(p->net, 300);
    for (int n = 0; n < BURST; n++)
        send_distress(p);
    pair_advance(p, BURST * SECOND);
    assert_int_equal(site_messages(&p->b), 1 + BURST);
    assert_int_equal(site_events(&p->a, EVENT_REROUTED), 0);
    pair_free(&p);
}

static void a_message_filed_after_the_failure_is_diverted_with_the_others(void **state)
{
    struct pair *p = connected_pair(ORDERED, true);

    (void)state;
    sim_sever(p->a.io, p->b.io, true);
    site_send(&p->a, &routine);
    site_send(&p->a, &routine);
    pair_advance(p, SIM_KEEPALIVE_MS + SECOND);
    assert_int_equal(site_events(&p->a, EVENT_REROUTED), 2);
    assert_int_equal(site_events(&p->a, EVENT_IN_DOUBT_OVERTAKEN), 0);
    pair_free(&p);
}

static void a_message_in_doubt_is_named_once_if_it_is_overtaken(void **state)
{
    (void)state;
    for (int has_alternate = 0; has_alternate < 2; has_alternate++) {
        struct pair *p = connected_pair(ORDERED, has_alternate);

        sim_distance(p->net, 300);
        site_send(&p->a, &routine);
        site_send(&p->a, &routine);
        pair_advance(p, SECOND / 10);
        sim_sever(p->a.io, p->b.io, true);
        pair_advance(p, SIM_KEEPALIVE_MS + SECOND);
        assert_int_equal(site_events(&p->a, EVENT_REROUTED), has_alternate);
        assert_int_equal(site_events(&p->a, EVENT_IN_DOUBT_OVERTAKEN), has_alternate);
        pair_advance(p, 5 * SIM_KEEPALIVE_MS);
        assert_int_equal(site_events(&p->a, EVENT_IN_DOUBT_OVERTAKEN), has_alternate);
        pair_free(&p);
    }
}

static void distress_passes_two_silent_routes(void **state)
{
    static const char alternates[] =
        "  ou=Site/cn=Configuration/cn=Connections/cn=second:"
        " {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP, remote-mta-name: ROME,"
        " remote-hosts: 10.0.0.9, address-spaces: [{space: C=FR, cost: 50}]}\n"
        "  ou=Site/cn=Configuration/cn=Connections/cn=third:"
        " {stack: ou=Site/cn=Configuration/cn=Servers/cn=S/cn=TCP, remote-mta-name: OSLO,"
        " remote-hosts: 10.0.0.8, address-spaces: [{space: C=FR, cost: 60}]}\n";
    struct pair *p = pair_new(&(struct pair_options){.a_connector = "", .a_more = alternates});
    struct mta_queue *routes[3];

    (void)state;
    pair_advance(p, SECOND);
    routes[0] = freeze(&p->a, "other");
    routes[1] = freeze(&p->a, "second");
    routes[2] = freeze(&p->a, "third");
    send_distress(p);
    pair_settle(p);
    for (int i = 0; i < 2; i++) {
        struct mta_item *item = mta_queue_first(routes[i], MTA_RANK_NON_URGENT);

        assert_non_null(item);
        assert_true(mta_distress_has_alternate(p->a.mta, item));
        mta_distress_divert(p->a.mta, item, "stuck");
        pair_settle(p);
        assert_int_equal(routes[i + 1]->count, 1);
    }
    pair_free(&p);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(distress_is_diverted_whatever_is_stuck_ahead),
        cmocka_unit_test(without_an_alternate_a_slow_gateway_keeps_it),
        cmocka_unit_test(a_long_burst_on_a_distant_link_is_not_diverted),
        cmocka_unit_test(a_message_filed_after_the_failure_is_diverted_with_the_others),
        cmocka_unit_test(a_message_in_doubt_is_named_once_if_it_is_overtaken),
        cmocka_unit_test(distress_passes_two_silent_routes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
