/* SPDX-License-Identifier: Apache-2.0 */
/* A kind of connector with two operations, beside those of the product. It keeps the last message
 * in memory. Routes, the queue, pauses and the view of the API come from connector/common. */
#include "pair.h"

#include "base/error.h"
#include "connector/mailbox/mailbox.h"
#include "connector/x400/x400.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

/* ---- the kind -------------------------------------------------------------------------------- */

enum { RETRY_MS = 60 * 1000, ATTEMPTS = 10 };

struct memory {
    struct connector base;
    struct mta_out *out; /* the copy that is being read, or NULL */
    struct buf last;
};

static void fetched(void *ctx)
{
    connector_kick(ctx);
}

/* Returns false if nothing is ready. Then the connector is kicked when something is. */
static bool begin(struct memory *m)
{
    struct connector *c = &m->base;
    struct mta *mta = c->all->mta;
    const struct mta_peer peer = {.own = mta_identity(mta), .same_domain = true};
    struct mta_item *item;

    while (c->enabled && connector_sendable(c) &&
           (item = mta_out_take(mta, mta_out_next(mta, c->queue, connector_worst_rank(c))))) {
        if (mta_out_open(mta, item, &peer, &m->out) != MTA_OUT_READY)
            continue;
        mta_out_watch(m->out, fetched, c);
        buf_free(&m->last);
        buf_init(&m->last, mta_out_len(m->out) + 1);
        return true;
    }
    return false;
}

static void dispatch(struct connector *c)
{
    struct memory *m = (struct memory *)c;
    uint8_t octets[LIMIT_CHUNK];
    size_t got = 0;
    int error;

    if (!m->out && !begin(m))
        return;
    error = conf_bool(c->object, "full")
                ? X4_EFULL
                : mta_out_read(m->out, m->last.len, octets, sizeof(octets), &got);
    if (error == X4_EAGAIN) { /* fetched() follows, unless the store does not answer */
        c->all->io->ops->timer_set(c->timer, RETRY_MS);
        return;
    }
    buf_append(&m->last, octets, got);
    if (error) {
        mta_out_failed(&m->out, &(struct mta_failed){.what = MTA_FAIL_RETRY,
                                                     .delay_ms = RETRY_MS,
                                                     .max_attempts = ATTEMPTS,
                                                     .text = x4_strerror(error)});
    } else if (m->last.len == mta_out_len(m->out)) {
        mta_out_sent(&m->out);
        c->sent++;
    }
    connector_kick(c);
}

static void release(struct connector *c)
{
    struct memory *m = (struct memory *)c;

    if (m->out)
        mta_out_failed(&m->out, &(struct mta_failed){.what = MTA_FAIL_ABANDON});
    buf_free(&m->last);
}

static const struct connector_kind memory_kind = {
    .routing = {.class_name = "memory-connector"},
    .connector_size = sizeof(struct memory),
    .dispatch = dispatch,
    .release = release,
};

/* In place of the table of connector/kinds.c. */
const struct connector_kind *const connector_kinds[] = {&mailbox_kind, &x400_kind, &memory_kind,
                                                        NULL};

/* ---- the tests ------------------------------------------------------------------------------- */

#define MEMORY "/o=Net/ou=Site/cn=Configuration/cn=Memories/cn=m"
#define CARLA  "/S=Carla/PRMD=ROMA/ADMD= /C=IT/"

static int set_up(void **state)
{
    *state = pair_new(&(struct pair_options){
        .a_more = "  " MEMORY ": {address-spaces: ['C=IT'],\n"
                  "    server: ou=Site/cn=Configuration/cn=Servers/cn=S}\n"});
    return 0;
}

static int tear_down(void **state)
{
    struct pair *p = *state;

    pair_free(&p);
    return 0;
}

static struct memory *memory_of(const struct pair *p)
{
    struct connector *c = connector_find(p->a.connectors, MEMORY);

    assert_non_null(c);
    return (struct memory *)c;
}

static void send_to_italy(struct pair *p, size_t octets)
{
    site_send_to(&p->a, CARLA, &(struct parcel){.octets = octets});
    pair_settle(p);
}

static void change(struct pair *p, const char *json)
{
    site_change_object(&p->a, MEMORY, json);
    pair_settle(p);
}

static void assert_shown(const struct pair *p, const char *state, int queued, int sent)
{
    json_t *shown = connectors_show(p->a.connectors, MEMORY);

    assert_string_equal(json_string_value(json_object_get(shown, "state")), state);
    assert_int_equal(json_integer_value(json_object_get(shown, "queued")), queued);
    assert_int_equal(json_integer_value(json_object_get(shown, "sent")), sent);
    json_decref(shown);
}

static void gets_the_mail_of_its_address_space(void **state)
{
    struct pair *p = *state;

    send_to_italy(p, 300000);
    site_send(&p->a, &(struct parcel){.octets = 100});
    pair_settle(p);
    assert_shown(p, "idle", 0, 1);
    assert_true(memory_of(p)->last.len > 300000);
    assert_non_null(memmem(memory_of(p)->last.p, memory_of(p)->last.len, "Carla", 5));
    assert_int_equal(site_messages(&p->b), 1);
}

static void follows_its_attributes(void **state)
{
    struct pair *p = *state;

    change(p, "{\"enabled\": false}");
    send_to_italy(p, 100);
    assert_shown(p, "disabled", 1, 0);
    change(p, "{\"enabled\": true, \"full\": true}");
    assert_shown(p, "idle", 1, 0);
    change(p, "{\"full\": false}");
    pair_advance(p, RETRY_MS);
    assert_shown(p, "idle", 0, 1);
}

static void stored(void *ctx, int result)
{
    (void)ctx;
    assert_int_equal(result, X4_OK);
}

static void is_paused_until_its_time(void **state)
{
    struct pair *p = *state;
    json_t *pause = json_pack("{s:I}", "until-ms", (json_int_t)mta_wall(p->a.mta) + 90 * 1000);

    assert_int_equal(
        connectors_pause(p->a.connectors, MEMORY, pause, (struct mta_done){.fn = stored}), X4_OK);
    json_decref(pause);
    pair_settle(p);
    send_to_italy(p, 100);
    pair_advance(p, 89 * 1000);
    assert_shown(p, "paused", 1, 0);
    pair_advance(p, 2 * 1000);
    assert_shown(p, "idle", 0, 1);
}

static void its_mail_is_returned_when_it_is_removed(void **state)
{
    struct pair *p = *state;

    change(p, "{\"enabled\": false}");
    send_to_italy(p, 100);
    change(p, "null");
    assert_null(connectors_show(p->a.connectors, MEMORY));
    assert_int_equal(site_queued(&p->a), 0);
    assert_int_equal(site_reports(&p->a), 1);
}

static void operations_that_it_lacks_have_defaults(void **state)
{
    struct connectors *all = ((struct pair *)*state)->a.connectors;
    json_t *params = json_pack("{s:s}", "connector", MEMORY);
    json_t *names = connectors_host_names(all, MEMORY);

    assert_int_equal(connectors_open(all, MEMORY), X4_OK);
    assert_int_equal(connectors_close(all, MEMORY), X4_OK);
    assert_int_equal(connectors_collect(all, MEMORY), X4_EUNSUPP);
    assert_int_equal(connectors_ping(all, &(struct connector_ping){.params = params}), X4_EUNSUPP);
    assert_true(json_is_array(names) && json_array_size(names) == 0);
    json_decref(names);
    json_decref(params);
}

static void a_class_without_its_kind_is_refused(void **state)
{
    const struct connector_kind *const others[] = {&mailbox_kind, &x400_kind, NULL};
    const struct pair *p = *state;
    char text[256] = "";

    assert_int_equal(
        mta_try_directory(connectors_routing(others), NULL, p->a.directory, text, sizeof(text)),
        X4_ECONFIG);
    assert_non_null(strstr(text, "memory-connector"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(gets_the_mail_of_its_address_space, set_up, tear_down),
        cmocka_unit_test_setup_teardown(follows_its_attributes, set_up, tear_down),
        cmocka_unit_test_setup_teardown(is_paused_until_its_time, set_up, tear_down),
        cmocka_unit_test_setup_teardown(its_mail_is_returned_when_it_is_removed, set_up, tear_down),
        cmocka_unit_test_setup_teardown(operations_that_it_lacks_have_defaults, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_class_without_its_kind_is_refused, set_up, tear_down),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
