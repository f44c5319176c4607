/* SPDX-License-Identifier: Apache-2.0 */
/* One MTA through the API of each of its nodes. */
#include "api/forwarding/merge.h"
#include "api/server/forwarded.h"
#include "base/json.h"
#include "management/common/context.h"
#include "management/gateways/releases.h"
#include "management/tracking/overdue_reports.h"
#include "mta/active/active.h"
#include "network.h"
#include "trio.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define ORDERS                             "POST /v1/queue/orders"
#define ANN                                "/S=Ann/PRMD=ACME/ADMD= /C=GB/"
#define assert_number(object, name, value) assert_int_equal(x4_json_int(object, name), value)
#define assert_text(object, name, value)                                                           \
    assert_string_equal(x4_json_text_or(object, name, ""), value)

static json_t *ask(int node, const char *request, const char *body, int status)
{
    return trio_finish(trio_begin(node, request, body), status);
}

static json_t *get(int node, const char *path)
{
    return ask(node, TEXT("GET /v1/%s", path), NULL, 200);
}

static const char *column(const json_t *list, const char *name)
{
    const char *all = "";

    for (size_t i = 0; i < json_array_size(list); i++)
        all = TEXT("%s%s ", all, x4_json_text_or(json_array_get(list, i), name, ""));
    return all;
}

static json_t *row_with(const json_t *list, const char *name, const char *value)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strcmp(x4_json_text_or(json_array_get(list, i), name, ""), value) == 0)
            return json_array_get(list, i);
    }
    return NULL;
}

static const char *submit(int node, const char *to)
{
    const json_t *answer =
        ask(node, "POST /v1/messages",
            TEXT("{'originator':'" ANN
                 "','content-type':'unidentified','recipients':[{'address':'%s'}]}\nabc",
                 to),
            200);

    trio_advance(10);
    return x4_json_text_or(answer, "mts-id", "");
}

/* Nine items, three in each queue; the first is of c0. Returns their MTS identifiers by age. */
static const char *fill(void)
{
    const char *all = "";

    for (int i = 0; i < 9; i++)
        all = TEXT("%s%s ", all, submit(2 - i / 3, TEXT("/S=Bob/PRMD=P%d/ADMD= /C=FR/", i % 3)));
    return all;
}

static const char *item(size_t n)
{
    return x4_json_text_or(json_array_get(json_object_get(get(0, "queue?sort=age"), "items"), n),
                           "id", "");
}

static void kill_node(int node)
{
    trio_fault(node, MEMORY_OFFLINE);
    trio_stop(node);
}

/* ---- the queue ------------------------------------------------------------------------------- */

static void test_pages_are_those_of_one_queue(void **state)
{
    const char *expected = fill();

    (void)state;
    for (int limit = 1; limit <= 10; limit++) {
        const char *seen = "", *next = "";
        int pages = 0;

        do {
            const json_t *page = get(limit % NODES, TEXT("queue?sort=age&limit=%d%s%s", limit,
                                                         *next ? "&cursor=" : "", next));

            assert_number(page, "total", 9);
            seen = TEXT("%s%s", seen, column(json_object_get(page, "items"), "mts-id"));
            next = x4_json_text_or(page, "next", "");
        } while (++pages < 20 && *next);
        assert_string_equal(seen, expected);
        assert_int_equal(pages, (9 + limit - 1) / limit);
    }
    assert_string_equal(column(json_object_get(get(0, "queue?filter=to:P2"), "items"), "node"),
                        "ex2 ex2 ex2 ");
    ask(0, "GET /v1/queue?limit=0", NULL, 400);
    ask(0, "GET /v1/queue?filter=%ff", NULL, 400);
}

static void test_a_short_page_of_one_node_hides_no_rows(void **state)
{
    json_t *answers = json_pack("{s:{s:[], s:s}, s:{s:[{s:s}, {s:s}], s:n}}", "a", "items", "next",
                                "-5_10", "b", "items", "cursor", "-5_9", "cursor", "-4_1", "next");
    json_t *page = merge_pages(answers, NULL);

    (void)state;
    assert_string_equal(column(json_object_get(page, "items"), "cursor"), "-5_9 ");
    assert_text(page, "next", "-5_10");
    json_decref(page);
    json_decref(answers);
}

static void test_a_page_ends_with_the_shortest_of_the_nodes(void **state)
{
    json_t *answers = json_pack("{s:{s:[{s:s}], s:s}, s:{s:[{s:s}], s:s}}", "a", "items", "cursor",
                                "7_1", "next", "7_1", "b", "items", "cursor", "3_2", "next", "3_2");
    json_t *page = merge_pages(answers, NULL);

    (void)state;
    assert_string_equal(column(json_object_get(page, "items"), "cursor"), "3_2 ");
    assert_text(page, "next", "3_2");
    json_decref(page);
    json_decref(answers);
}

static void test_orders_reach_the_home_through_any_node(void **state)
{
    const char *id;

    (void)state;
    fill();
    id = item(0);
    for (int n = 0; n < NODES; n++) {
        ask(n, TEXT("POST /v1/queue/%s/hold", id), NULL, 200);
        assert_text(get((n + 1) % NODES, TEXT("queue/%s", id)), "state", "held");
        ask(n, TEXT("POST /v1/queue/%s/release", id), NULL, 200);
    }
    trio_fault(0, MEMORY_LATE_NOTIFICATIONS); /* looks find orders too */
    trio_role = "operator";
    ask(1, TEXT("DELETE /v1/queue/%s", id), NULL, 200);
    ask(2, TEXT("DELETE /v1/queue/%s", id), NULL, 404);
    assert_number(ask(1, "POST /v1/queue/hold?all", NULL, 200), "done", 8);
    ask(1, "DELETE /v1/queue", NULL, 400);
    trio_advance(1000);
    assert_number(get(2, "status"), "held", 8);
    assert_number(get(2, "status"), "submitted", 9);
    assert_string_equal(
        column(json_object_get(get(2, "events/search?filter=user:otto+node:ex0"), "items"), "node"),
        "ex0 ");
}

static void test_a_job_is_counted_as_a_whole(void **state)
{
    const json_t *preview, *job;
    const char *id;

    (void)state;
    fill();
    ask(0, ORDERS, "{'action':'delete','filter':'','count':3}", 409);
    ask(0, ORDERS, "{'action':'delete','filter':'','count':'9'}", 400);
    ask(0, ORDERS, "[]", 400);
    preview = ask(0, ORDERS "?dry-run",
                  TEXT("{'action':'delete','ids':['%s','%s','7']}", item(1), item(2)), 200);
    assert_number(preview, "matched", 2);
    assert_number(json_object_get(preview, "skipped"), "not found in the queue", 1);
    id = x4_json_text_or(preview, "selection", "");
    ask(1, ORDERS, TEXT("{'action':'delete','selection':'%s','count':1}", id), 409);
    ask(1, ORDERS, TEXT("{'action':'hold','selection':'%s'}", id), 404);
    assert_number(get(0, "queue"), "total", 9);
    ask(1, ORDERS, TEXT("{'action':'delete','selection':'%s','count':2}", id), 202);
    assert_number(get(2, TEXT("jobs/%s", id)), "done", 2);

    job = ask(2, ORDERS, "{'action':'delete','filter':'','count':7,'delay-s':5}", 202);
    assert_number(get(0, "queue?state=held"), "total", 7);
    assert_number(ask(0, TEXT("DELETE /v1/jobs/%s", x4_json_text_or(job, "job", "")), NULL, 200),
                  "of", 7);
    trio_advance(6000);
    assert_string_equal(column(get(1, "jobs"), "state"), "done stopped ");
    assert_number(get(0, "queue?state=ready"), "total", 7);
}

static void test_no_node_acts_if_another_refuses_the_filter(void **state)
{
    (void)state;
    fill();
    submit(0, "/S=Bobby/PRMD=P2/ADMD= /C=FR/");
    for (int node = 0; node < NODES; node++) {
        ask(node, "DELETE /v1/queue?filter=to:bob", NULL, 400);
        ask(node, ORDERS, "{'action':'delete','filter':'to:bob'}", 400);
    }
    trio_advance(1000);
    assert_number(get(0, "queue"), "total", 10);
    assert_number(ask(0, "DELETE /v1/queue?filter=to:bobby", NULL, 200), "done", 1);
    assert_number(ask(0, "DELETE /v1/queue?filter=to:bob", NULL, 200), "done", 9);
}

static void test_a_preview_counts_the_addresses_of_all_nodes(void **state)
{
    const json_t *preview;

    (void)state;
    fill();
    preview = ask(0, ORDERS "?dry-run", "{'action':'hold','filter':''}", 200);
    assert_number(preview, "examined", 9);
    assert_number(json_object_get(json_object_get(preview, "by"), "sender"), ANN, 9);
    preview = ask(0, ORDERS "?dry-run", "{'action':'hold','filter':'to:bob AND'}", 200);
    assert_int_equal(json_array_size(json_object_get(preview, "hints")), 1);
    /* The other nodes find nothing, but the cluster does. */
    assert_null(json_object_get(get(0, "queue?filter=to:P1,a%7Cb"), "hints"));
}

static void test_a_preview_is_approximate_if_that_of_one_node_is(void **state)
{
    json_t *answers = json_pack("{s:{s:i, s:i, s:{s:{s:i}}}, s:{s:i, s:i, s:b, s:{s:{s:i}}}}", "a",
                                "matched", 3, "examined", 3, "by", "sender", ANN, 3, "b", "matched",
                                4, "examined", 2, "approximate", true, "by", "sender", ANN, 2);
    json_t *preview = merge_previews(answers, NULL);

    (void)state;
    assert_number(preview, "matched", 7);
    assert_number(preview, "examined", 5);
    assert_true(x4_json_flag(preview, "approximate"));
    assert_number(json_object_get(json_object_get(preview, "by"), "sender"), ANN, 5);
    json_decref(preview);
    json_decref(answers);
}

static void test_a_listing_is_whole_while_a_queue_moves(void **state)
{
    int listing, order;
    const char *job;

    (void)state;
    fill();
    job = x4_json_text_or(ask(0, ORDERS, "{'action':'release','filter':''}", 202), "job", "");
    sim_host_address(nodes[1].io, "10.0.0.12");
    trio_advance(1500);
    trio_fault(1, MEMORY_LATE_POLLS); /* it does not learn what it is given */
    assert_int_equal(mta_give_queue(nodes[2].mta, CONNECTOR "2", store_epoch(nodes[1].store)), 0);
    trio_advance(300);
    listing = trio_begin(0, "GET /v1/queue", NULL);
    order = trio_begin(0, ORDERS, "{'action':'hold','filter':''}");
    trio_advance(4000);
    trio_fault(1, 0);
    assert_number(trio_finish(listing, 200), "total", 9);
    assert_number(trio_finish(order, 202), "of", 9);
    assert_number(get(0, TEXT("jobs/%s", job)), "of", 9); /* the attempts have not pushed it out */
}

static void test_a_dead_node_is_told_and_its_queue_stays_in_reach(void **state)
{
    const char *hold;

    (void)state;
    fill();
    hold = TEXT("POST /v1/queue/%s/hold", item(2));
    trio_advance(1500);
    kill_node(2);
    assert_text(ask(0, hold, NULL, 503), "message",
                "node ex2 did not respond; it may or may not have executed the command");
    assert_number(get(0, "queue"), "total", 9);
    assert_number(get(1, "status"), "queued", 9);
    assert_string_equal(column(get(1, "nodes"), "state"), "ready ready gone ");
    assert_non_null(row_with(get(1, "attention"), "id", "node-gone:ex2"));
    ask(0, hold, NULL, 200);
}

static void test_items_that_cannot_be_read_are_not_left_out(void **state)
{
    int order;

    (void)state;
    fill();
    trio_fault(0, MEMORY_OFFLINE);
    order = trio_begin(0, ORDERS "?dry-run", "{'action':'hold','filter':'to:bob'}");
    trio_advance(100);
    trio_fault(0, 0);
    trio_finish(order, 503);
}

static void test_without_the_database_a_node_says_so(void **state)
{
    int64_t began;
    int waiting;

    (void)state;
    trio_fault(0, MEMORY_OFFLINE);
    trio_advance(1500);
    began = trio_time();
    assert_text(get(0, "node"), "state", "frozen");
    assert_string_equal(column(get(0, "nodes"), "state"), "frozen unknown unknown ");
    assert_text(row_with(get(0, "attention"), "rule", "node-not-ready"), "level", "stopped");
    get(0, "associations");
    assert_true(trio_incomplete);
    ask(0, "DELETE /v1/objects" MAILBOX, NULL, 503);
    ask(0, "GET /v1/backup", NULL, 501);
    ask(0, "GET /v1/events/1", NULL, 503);
    assert_int_equal(trio_time(), began);
    ask(0, "GET /v1/queue", NULL, 503);
    ask(0, "GET /v1/mailboxes" MAILBOX, NULL, 503);
    ask(0, "GET /v1/track/search", NULL, 503);
    waiting = trio_begin(0, "GET /v1/jobs/1", NULL);
    trio_advance(100);
    trio_stop(0);
    trio_finish(waiting, 503);
}

/* ---- connectors, nodes ----------------------------------------------------------------------- */

static void test_connectors_are_shown_and_tested_at_home(void **state)
{
    (void)state;
    submit(0, "/S=Bob/PRMD=P1/ADMD= /C=FR/");
    ask(0, "POST /v1/connectors" CONNECTOR "2/pause", "{}", 200);
    assert_string_equal(column(get(0, "connectors"), "home"), "ex0 ex1 ex2 ");
    assert_string_equal(column(get(0, "connectors"), "state"), "idle retrying paused ");
    assert_false(trio_incomplete);
    ask(2, "POST /v1/connectors" CONNECTOR "1/open", NULL, 200);
    assert_number(get(0, "connectors" CONNECTOR "1"), "open-attempts", 2);
    ask(0, "GET /v1/connectors" CONNECTOR "7", NULL, 404);
    trio_role = "operator";
    ask(0, "POST /v1/ping", "{'connector':'" CONNECTOR "1','draft':{}}", 403);
    ask(0, "POST /v1/ping", "{'connector':'" CONNECTOR "1','draft':{}}", 200);
}

static void test_a_matter_keeps_its_owner_when_its_node_is_drained(void **state)
{
    const char *id = "cannot-open:" CONNECTOR "1";

    (void)state;
    submit(0, "/S=Bob/PRMD=P1/ADMD= /C=FR/");
    get(0, "attention");
    trio_role = "operator";
    ask(0, "POST /v1/attention", TEXT("{'id':'%s','take':true}", id), 200);
    ask(0, "POST /v1/node/drain?node=ex7", NULL, 404);
    ask(0, "POST /v1/node/drain?node=ex1", NULL, 200);
    sim_host_move(nodes[1].io, nodes[2].io, "10.0.0.11");
    trio_advance(3000);
    assert_string_equal(column(get(2, "nodes"), "state"), "ready drained ready ");
    assert_text(row_with(get(1, "attention"), "id", id), "owner", "otto");
    assert_text(row_with(get(1, "attention"), "id", id), "state", "never-connected");
    assert_text(row_with(get(0, "attention"), "rule", "node-not-ready"), "level", "look");
    ask(0, "POST /v1/node/drain", NULL, 200);
    ask(2, "POST /v1/node/drain", NULL, 200);
    trio_advance(1000);
    assert_text(row_with(get(0, "attention"), "headline", "No node is ready"), "level", "stopped");
    assert_text(ask(2, "POST /v1/node/resume?node=ex1", NULL, 200), "state", "ready");
}

static void test_a_stopping_node_stays_out_of_service(void **state)
{
    (void)state;
    connectors_drain(nodes[1].connectors, NULL, NULL);
    ask(0, "POST /v1/node/resume?node=ex1", NULL, 409);
    trio_advance(3000);
    assert_text(get(1, "node"), "why", "connections are refused: x400d is stopping");
    assert_text(row_with(get(0, "attention"), "headline", "A node is stopping"), "severity",
                "notice");
}

static void report_console(int node, const char *has_address)
{
    trio_role = "console";
    ask(node, "POST /v1/observations",
        TEXT("{'certificate':'','peers':[],'listen-addresses':{'10.0.0.99':%s}}", has_address),
        200);
    trio_advance(3000);
}

static void test_a_virtual_address_needs_a_console_on_only_one_node(void **state)
{
    (void)state;
    report_console(1, "true");
    report_console(0, "false");
    assert_null(row_with(get(2, "attention"), "rule", "listen-address"));
    report_console(1, "false");
    assert_text(row_with(get(2, "attention"), "rule", "listen-address"), "headline",
                "The web console cannot be reached at 10.0.0.99");
}

/* ---- configuration --------------------------------------------------------------------------- */

static void test_only_a_running_older_gateway_prevents_a_new_attribute(void **state)
{
    static const struct new_attribute added = {"0.10", "gateway", "made-up"};
    static const struct {
        const char *class_name, *version, *state;
        bool prevents;
    } cases[] = {{"gateway", "0.9.0", "running", true},
                 {"gateway", "0.10.0~dev", "running", false},
                 {"gateway", "0.9.0", "stopped", false},
                 {"swim-gateway", "0.9.0", "running", false}};

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        json_t *row = json_pack("{s:s, s:s}", "version", cases[i].version, "state", cases[i].state);

        assert_int_equal(gateway_cannot_read(row, cases[i].class_name, &added), cases[i].prevents);
        json_decref(row);
    }
}

#define PATCH "PATCH /v1/objects" CONNECTOR "0"

static const struct conf_object *connector(int node, const char *dn)
{
    return directory_find(mta_directory(nodes[node].mta), dn);
}

static void test_a_change_is_answered_when_all_have_it(void **state)
{
    const struct conf_object *untouched = connector(2, CONNECTOR "1");
    const int64_t began = trio_time();

    (void)state;
    trio_fault(2, MEMORY_LATE_NOTIFICATIONS);
    assert_number(ask(0, PATCH, "{'window-size':7}", 200), "revision", 2);
    assert_in_range(trio_time() - began, 0, 1000);
    assert_int_equal(conf_int(connector(2, CONNECTOR "0"), "window-size"), 7);
    assert_ptr_equal(connector(2, CONNECTOR "1"), untouched);
    ask(1, "DELETE /v1/objects" MAILBOX, NULL, 200);
    ask(2, "GET /v1/objects" MAILBOX, NULL, 404);
    ask(2, "POST /v1/revisions/2/revert", NULL, 200);
    assert_int_not_equal(conf_int(connector(0, CONNECTOR "0"), "window-size"), 7);
}

static void test_a_node_that_lags_is_named_and_cannot_overwrite(void **state)
{
    const json_t *answer;
    int outdated;

    (void)state;
    trio_fault(1, MEMORY_LATE_NOTIFICATIONS | MEMORY_LATE_POLLS);
    answer = ask(0, PATCH, "{'window-size':7}", 200);
    assert_string_equal(json_string_value(json_array_get(json_object_get(answer, "warnings"), 0)),
                        "node ex1: the change has not taken effect yet");
    outdated = trio_begin(1, PATCH, "{'window-size':8}"); /* it waits in vain to catch up */
    ask(0, PATCH, "{'window-size':null}", 200);
    assert_text(trio_finish(outdated, 409), "error", "changed-meanwhile");
    trio_fault(1, 0);
    trio_advance(500);
    assert_int_equal(connector(1, CONNECTOR "0")->revision, 3); /* its ETag */
    submit(1, "/S=Bob/PRMD=P0/ADMD= /C=FR/");
    ask(1, PATCH, "{'window-size':8}", 200);
}

static void test_values_that_are_added_at_all_nodes_at_once_all_arrive(void **state)
{
    int begun[NODES];

    (void)state;
    for (int n = 0; n < NODES; n++)
        begun[n] = trio_begin(n, PATCH, TEXT("{'reject-from+':'C=FR; P=SPAM%d'}", n));
    for (int n = 0; n < NODES; n++)
        trio_finish(begun[n], 200);
    for (int n = 0; n < NODES; n++)
        assert_int_equal(conf_count(connector(n, CONNECTOR "0"), "reject-from"), NODES);
}

static void test_a_directory_of_a_later_version_is_a_problem(void **state)
{
    struct store_txn *txn = store_begin(nodes[0].store);

    (void)state;
    store_expect(txn, 0);
    store_put_entry(txn, &(struct store_entry){SLICE_LIT("/o=Net"), SLICE_LIT("organization"),
                                               SLICE_LIT("{\"colour\":1}")});
    store_commit(&txn, NULL, NULL);
    trio_advance(2000);
    assert_string_equal(column(json_object_get(get(1, "status"), "problems"), "kind"), "node ");
    assert_int_equal(
        json_array_size(json_object_get(get(1, "events/search?filter=number:20651"), "items")),
        NODES);
}

/* ---- what is in the store -------------------------------------------------------------------- */

static void test_a_mailbox_is_in_the_order_of_delivery(void **state)
{
    const char *expected = "";

    (void)state;
    for (int i = 5; i >= 0; i--)
        expected = TEXT("%s%s ", expected, submit(i % NODES, ANN));
    assert_string_equal(column(get(1, "mailboxes" MAILBOX), "mts-id"), expected);
}

static void test_an_acknowledgement_counts_at_all_nodes(void **state)
{
    const json_t *event;

    (void)state;
    LOG_EVENT(nodes[0].log, mta_wall(nodes[0].mta), EVENT_CONFIG_NOT_FOLLOWED,
              EV_STR("node", "ex0"), EV_STR("detail", "a test"));
    trio_advance(1000);
    assert_number(json_object_get(get(2, "status"), "unacknowledged"), "errors", 1);
    event = json_array_get(get(1, "events?severity=error"), 0);
    ask(1, "POST /v1/events/ack", TEXT("{'events':[%lld]}", (long long)x4_json_int(event, "seq")),
        200);
    assert_number(json_object_get(get(2, "status"), "unacknowledged"), "errors", 0);
}

static void test_series_count_each_message_once(void **state)
{
    json_t *submitted, *queued;
    json_int_t sum = 0;

    (void)state;
    fill();
    trio_advance(50000);
    assert_int_equal(
        json_unpack(get(1, TEXT("series?from=%lld", (long long)mta_wall(nodes[0].mta) - 300000)),
                    "{s:{s:o}, s:{s:{s:o}}}", "counts", "submitted", &submitted, "levels", "queued",
                    "mean", &queued),
        0);
    for (size_t i = 0; i < json_array_size(submitted); i++)
        sum += json_integer_value(json_array_get(submitted, i));
    assert_int_equal(sum, 9);
    assert_int_equal(json_integer_value(json_array_get(queued, json_array_size(queued) - 1)), 9);
}

/* ---- trouble on the way ---------------------------------------------------------------------- */

static void test_a_long_answer_comes_in_slices(void **state)
{
    enum { MANY = 1200 };
    const json_t *items;

    (void)state;
    for (int i = 0; i < MANY; i++)
        submit(1, "/S=Bob/PRMD=P1/ADMD= /C=FR/");
    items = json_object_get(get(0, "queue?limit=2000"), "items");
    assert_int_equal(json_array_size(items), MANY);
    assert_true(json_equal(items, json_object_get(get(1, "queue?limit=2000"), "items")));
    assert_in_range(trio_longest_answer, 1, json_dumpb(items, NULL, 0, JSON_COMPACT) / 2);
    assert_number(
        json_object_get(ask(0, "DELETE /v1/objects" CONNECTOR "1?dry-run", NULL, 200), "queued"),
        "count", MANY);
}

static void test_an_order_is_told_as_done_however_late_that_can_be_stored(void **state)
{
    int order;

    (void)state;
    fill();
    order = trio_begin(1, TEXT("DELETE /v1/queue/%s", item(0)), NULL);
    trio_answers_fail = true;
    trio_advance(40000);
    trio_fault(1, MEMORY_OFFLINE); /* nor does it matter that the lease lapses for a moment */
    trio_fault(0, MEMORY_OFFLINE);
    trio_fault(2, MEMORY_OFFLINE);
    trio_advance(2000);
    trio_answers_fail = false;
    for (int n = 0; n < NODES; n++)
        trio_fault(n, 0);
    trio_finish(order, 200);
}

static void test_a_wrong_clock_makes_no_order_late(void **state)
{
    (void)state;
    sim_host_clock(nodes[1].io, 60000);
    sim_host_clock(nodes[2].io, -60000);
    trio_advance(1000);
    ask(2, "POST /v1/node/drain?node=ex1", NULL, 200);
}

static void test_the_refusal_of_one_node_is_told(void **state)
{
    const char *selection;

    (void)state;
    fill();
    selection = x4_json_text_or(ask(0, ORDERS "?dry-run", "{'action':'reroute','filter':''}", 200),
                                "selection", "");
    mta_find_queue(nodes[2].mta, CONNECTOR "0")->ops = NULL; /* as with an old configuration */
    assert_text(
        ask(0, ORDERS,
            TEXT("{'action':'reroute','to':'" CONNECTOR "0','selection':'%s'}", selection), 400),
        "message",
        "node ex2: to: no such connector on this server; the command succeeded on other nodes");
}

static bool next_answer_is_cut;
static admin_answer_fn *take_answer;

bool real_perform(struct admin *admin, json_t *request, admin_answer_fn *done,
                  void *ctx) __asm__("__real_admin_perform");
bool watch_perform(struct admin *admin, json_t *request, admin_answer_fn *done,
                   void *ctx) __asm__("__wrap_admin_perform");

static void cut_answer(void *ctx, unsigned status, struct slice json)
{
    take_answer(ctx, status, slice_sub(json, 0, 1));
}

bool watch_perform(struct admin *admin, json_t *request, admin_answer_fn *done, void *ctx)
{
    const bool cut = next_answer_is_cut;

    next_answer_is_cut = false;
    if (cut)
        take_answer = done;
    return real_perform(admin, request, cut ? cut_answer : done, ctx);
}

static void test_a_view_without_any_answer_is_asked_for_again(void **state)
{
    (void)state;
    trio_fault(0, MEMORY_OFFLINE);
    trio_advance(1500);
    next_answer_is_cut = true;
    get(0, "associations");
    assert_false(next_answer_is_cut);
}

static void test_an_order_that_is_answered_during_a_fetch_is_carried_out_once(void **state)
{
    int request;

    (void)state;
    nodes[1].is_slow = true;
    request = trio_begin(0, "POST /v1/node/drain?node=ex1", NULL);
    trio_advance(10);
    assert_int_equal(mta_node_state(nodes[1].mta), MTA_NODE_DRAINING);
    mta_node_drain(nodes[1].mta, false);
    store_complete(nodes[1].store); /* the poll for that still shows the order as open */
    trio_run_timers();
    nodes[1].is_slow = false;
    trio_finish(request, 200);
    assert_int_equal(mta_node_state(nodes[1].mta), MTA_NODE_READY);
}

static void test_changes_are_refused_while_commits_hang(void **state)
{
    (void)state;
    for (int n = 0; n < NODES; n++)
        nodes[n].is_slow = true;
    trio_advance(22000);
    ask(0, PATCH, "{'window-size':7}", 503);
    get(0, "mailboxes" MAILBOX);
    for (int n = 0; n < NODES; n++)
        nodes[n].is_slow = false;
    trio_advance(2000);
    assert_number(ask(0, PATCH, "{'window-size':8}", 200), "revision", 2);
}

static size_t overdue_after_a_round(unsigned faults)
{
    for (int n = 0; n < NODES; n++)
        trio_fault(n, faults);
    trio_advance(31000);
    overdue_reports(nodes[0].control->reports);
    trio_advance(100);
    return overdue_reports(nodes[0].control->reports).count;
}

static void test_a_report_stays_overdue_through_an_outage(void **state)
{
    struct store_txn *txn = store_begin(nodes[0].store);
    struct store_track record = {
        .time_ms = mta_wall(nodes[0].mta) - 3600000,
        .mts_id = SLICE_LIT("[/PRMD=ACME/ADMD= /C=GB/;1]"),
        .action = SLICE_LIT("submitted"),
        .detail = SLICE_LIT("{\"recipients\":[\"bob\"],\"report-requests\":[0]}")};

    (void)state;
    store_put_track(txn, &record);
    record.action = slice_str("transfer-out");
    store_put_track(txn, &record);
    store_commit(&txn, NULL, NULL);
    assert_int_equal(overdue_after_a_round(0), 1);
    assert_int_equal(overdue_after_a_round(MEMORY_OFFLINE), 1);
    assert_int_equal(overdue_after_a_round(0), 1);
}

static const char *delete_all_soon(void)
{
    fill();
    return TEXT("jobs/%s",
                x4_json_text_or(ask(0, ORDERS, "{'action':'delete','filter':'','delay-s':5}", 202),
                                "job", ""));
}

static void test_a_job_outlasts_an_outage(void **state)
{
    const char *job = delete_all_soon();

    (void)state;
    for (int n = 0; n < NODES; n++)
        trio_fault(n, MEMORY_OFFLINE);
    trio_advance(7000);
    for (int n = 0; n < NODES; n++)
        trio_fault(n, 0);
    trio_advance(2000);
    assert_number(get(1, job), "done", 9);
}

static void test_a_job_tells_what_it_has_lost(void **state)
{
    const char *job = delete_all_soon();
    const json_t *refused;

    (void)state;
    ask(0, "POST /v1/node/drain?node=ex1", NULL, 200);
    kill_node(2);
    trio_advance(7000);
    assert_number(get(0, job), "of", 9);
    assert_number(get(0, job), "done", 3);
    refused = json_object_get(get(0, job), "refused");
    assert_number(refused, "the queue has moved to another node; repeat the command", 3);
    assert_number(refused, "the node no longer reports the status of this job; check the queue", 3);
    assert_number(get(0, "queue?state=held"), "total", 0);
    assert_number(get(0, "queue"), "total", 6);
}

static void test_a_stopped_job_leaves_nothing_held(void **state)
{
    const char *job = delete_all_soon();

    (void)state;
    ask(0, "POST /v1/node/drain?node=ex1", NULL, 200);
    trio_advance(3000);
    ask(0, TEXT("DELETE /v1/%s", job), NULL, 200);
    trio_advance(100);
    assert_number(get(0, "queue?state=held"), "total", 0);
    assert_number(get(0, "queue"), "total", 9);
}

static bool fail_at_order(void *ctx, const struct store_request *order)
{
    fail_msg("left behind: %.*s", SLICE_ARG(order->what));
    return ctx != NULL;
}

static void test_a_draft_with_a_password_is_not_kept(void **state)
{
    const char *draft = "{'connector':'" CONNECTOR "1','draft':{'remote-mta-password':'sesame'}}";
    char *events;

    (void)state;
    ask(0, "POST /v1/ping", draft, 200);
    trio_advance(1000);
    for (int n = 0; n < NODES; n++)
        assert_int_equal(store_scan_requests(nodes[n].store, fail_at_order, NULL), 0);
    events = json_dumps(get(2, "events?limit=1000"), 0);
    assert_null(strstr(events, "sesame"));
    conf_json_text_free(events);
}

/* ---- metrics --------------------------------------------------------------------------------- */

/* The sum of those that begin so, over the nodes that run. */
static int metric(const char *name)
{
    const char *line = TEXT("\nx400d_%s", name);
    int sum = 0, found = 0;

    for (int n = 0; n < NODES; n++) {
        const char *at = nodes[n].mta ? json_string_value(ask(n, "GET /metrics", NULL, 200)) : "";

        for (; (at = strstr(at, line)) != NULL; at++, found++)
            sum += (int)strtol(at + strcspn(at, " "), NULL, 10);
    }
    assert_true(found);
    return sum;
}

static void test_metrics_add_up_and_show_a_dead_node_until_it_is_forgotten(void **state)
{
    enum { QUEUES = 6 };

    (void)state;
    fill();
    trio_advance(1500);
    assert_int_equal(metric("submitted_total"), 9);
    assert_int_equal(metric("queue_length"), 9);
    assert_int_equal(metric("node_ready"), 3 * 3);
    assert_int_equal(metric("node_queues"), 3 * QUEUES);
    ask(0, "DELETE /v1/node?node=ex2", NULL, 409);
    kill_node(2);
    sim_host_clock(nodes[1].io, 3500);
    trio_advance(4000);
    assert_int_equal(metric("queue_length"), 9);
    assert_int_equal(metric("node_ready{node=\"ex2\"}"), 0);
    assert_int_equal(metric("node_queues"), 2 * QUEUES);
    assert_int_equal(metric("queues_without_home"), 0);
    assert_int_equal(metric("clock_ahead_seconds"), 3);

    assert_text(row_with(get(1, "attention"), "id", "node-gone:ex2"), "level", "look");
    ask(0, "DELETE /v1/node?node=ex2", NULL, 200);
    trio_advance(500);
    assert_string_equal(column(get(1, "nodes"), "node"), "ex0 ex1 ");
    assert_text(row_with(get(1, "attention"), "id", "node-gone:ex2"), "level", "solved");
    assert_text(row_with(get(1, "attention"), "id", "node-gone:ex2"), "headline",
                "Node ex2 is down");
    ask(1, "DELETE /v1/node?node=ex2", NULL, 404);

    ask(1, "POST /v1/node/drain?node=ex1", NULL, 200);
    trio_advance(1000);
    kill_node(0);
    trio_advance(5000);
    assert_int_equal(metric("queues_without_home"), QUEUES);
}

static void test_a_failed_second_start_hides_no_running_node(void **state)
{
    (void)state;
    trio_fail_to_start(1);
    trio_advance(1000);
    assert_string_equal(column(get(0, "nodes"), "state"), "ready ready ready ");
}

#define CASE(test) cmocka_unit_test_setup_teardown(test, trio_start, trio_end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(test_pages_are_those_of_one_queue),
        CASE(test_a_short_page_of_one_node_hides_no_rows),
        CASE(test_orders_reach_the_home_through_any_node),
        CASE(test_a_job_is_counted_as_a_whole),
        CASE(test_no_node_acts_if_another_refuses_the_filter),
        CASE(test_a_preview_counts_the_addresses_of_all_nodes),
        CASE(test_a_preview_is_approximate_if_that_of_one_node_is),
        CASE(test_a_listing_is_whole_while_a_queue_moves),
        CASE(test_a_dead_node_is_told_and_its_queue_stays_in_reach),
        CASE(test_items_that_cannot_be_read_are_not_left_out),
        CASE(test_without_the_database_a_node_says_so),
        CASE(test_connectors_are_shown_and_tested_at_home),
        CASE(test_a_matter_keeps_its_owner_when_its_node_is_drained),
        CASE(test_a_change_is_answered_when_all_have_it),
        CASE(test_a_node_that_lags_is_named_and_cannot_overwrite),
        CASE(test_values_that_are_added_at_all_nodes_at_once_all_arrive),
        CASE(test_a_directory_of_a_later_version_is_a_problem),
        CASE(test_a_mailbox_is_in_the_order_of_delivery),
        CASE(test_an_acknowledgement_counts_at_all_nodes),
        CASE(test_series_count_each_message_once),
        CASE(test_a_long_answer_comes_in_slices),
        CASE(test_an_order_is_told_as_done_however_late_that_can_be_stored),
        CASE(test_a_wrong_clock_makes_no_order_late),
        CASE(test_the_refusal_of_one_node_is_told),
        CASE(test_a_view_without_any_answer_is_asked_for_again),
        CASE(test_an_order_that_is_answered_during_a_fetch_is_carried_out_once),
        CASE(test_changes_are_refused_while_commits_hang),
        CASE(test_a_stopping_node_stays_out_of_service),
        CASE(test_a_virtual_address_needs_a_console_on_only_one_node),
        CASE(test_only_a_running_older_gateway_prevents_a_new_attribute),
        CASE(test_a_report_stays_overdue_through_an_outage),
        CASE(test_a_job_outlasts_an_outage),
        CASE(test_a_failed_second_start_hides_no_running_node),
        CASE(test_a_job_tells_what_it_has_lost),
        CASE(test_a_stopped_job_leaves_nothing_held),
        CASE(test_a_draft_with_a_password_is_not_kept),
        CASE(test_metrics_add_up_and_show_a_dead_node_until_it_is_forgotten),
        CASE(test_a_page_ends_with_the_shortest_of_the_nodes),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
