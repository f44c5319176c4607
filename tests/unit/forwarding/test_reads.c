/* SPDX-License-Identifier: Apache-2.0 */
/* No request makes the event loop read the store. Every route of the API is asked, of a node with a
 * store of its own and of a cluster; a route that this test does not know fails it. */
#include "api/spec/spec.h"
#include "base/json.h"
#include "store/state.h"
#include "trio.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#define ANN     "/S=Ann/PRMD=ACME/ADMD= /C=GB/"
#define BOB     "/S=Bob/PRMD=P0/ADMD= /C=FR/"
#define EVE     "/S=Eve/PRMD=ACME/ADMD= /C=GB/"
#define ANNS    "/v1/mailboxes" MAILBOX
#define EVES    SITE "/cn=Recipients/cn=eve"
#define SERVER  SITE "/cn=Configuration/cn=Servers/cn=S"
#define ACCOUNT "/o=Net/cn=Administrators/cn=otto"
#define C0      "/v1/connectors" CONNECTOR "0"

enum { ROUTES_MAX = 256, MANY = 150 /* more than one portion of anything */ };

static bool asked[ROUTES_MAX];
static const char *last_request;
static unsigned direct_reads;

/* In the place of the store's assertion, so that one run names all requests that are at fault. */
struct engine *note_read(const struct store *store) __asm__("__wrap_engine_to_read");

struct engine *note_read(const struct store *store)
{
    if (store->fetcher.serving && !store->fetcher.reading) {
        print_error("the event loop reads the store during or after %s\n", last_request);
        direct_reads++;
    }
    return store->engine;
}

static int begin(const char *request, const char *body)
{
    const size_t method = strcspn(request, " ");
    const char *path = request + method + 1;
    struct route_match match;
    bool other;
    const struct api_route *route =
        api_route_find(TEXT("%.*s", (int)method, request),
                       TEXT("%.*s", (int)strcspn(path, "?"), path), &match, &other);

    assert_non_null(route);
    asked[route - api_routes] = true;
    last_request = request;
    return trio_begin(0, request, body);
}

static json_t *ask(const char *request, const char *body, int status)
{
    return trio_finish(begin(request, body), status);
}

static json_t *get(const char *path)
{
    return ask(TEXT("GET %s", path), NULL, 200);
}

static json_t *post(const char *path, const char *body)
{
    return ask(TEXT("POST %s", path), body, 200);
}

static json_t *delete_at(const char *path)
{
    return ask(TEXT("DELETE %s", path), NULL, 200);
}

static const char *letter_to(const char *to)
{
    return TEXT("{'originator':'" ANN "','content-type':'unidentified',"
                "'recipients':[{'address':'%s','report':'delivery'}]}\nabc",
                to);
}

static const char *submit(const char *to)
{
    return x4_json_text_or(post("/v1/messages", letter_to(to)), "mts-id", "");
}

/* Of a list, or of a page. */
static const char *first_id(const char *path)
{
    const json_t *list = get(path);

    if (json_is_object(list))
        list = json_object_get(list, "items");
    assert_true(json_array_size(list) > 0);
    return x4_json_text_or(json_array_get(list, 0), "id", "");
}

static bool is_cluster(void)
{
    return nodes[0].forwarding != NULL;
}

/* The MTA keeps what it has just committed in memory for a while. */
static void let_it_grow_old(void)
{
    trio_advance(31 * 1000);
}

static void fill(void)
{
    ask("PATCH /v1/objects" SERVER, "{'archive':true,'dead-letter-mailbox':'" MAILBOX "'}", 200);
    ask("PUT /v1/objects" EVES, "{'addresses':['" EVE "']}", 200);
    post(C0 "/pause", "{}");
    for (int i = 0; i < 3; i++) {
        submit(ANN);
        submit(EVE);
        submit(BOB);
        submit(BOB);
    }
    submit("/S=Bob/PRMD=P1/ADMD= /C=FR/"); /* which cannot be opened: a warning */
    let_it_grow_old();
}

/* ---- all routes ------------------------------------------------------------------------------ */

static void ask_about_mail(void)
{
    const char *entry = first_id(ANNS), *archived = first_id("/v1/archive");

    get(ANNS "?last");
    get(ANNS "/entries?total");
    get(TEXT(ANNS "/heads?ids=%s", entry));
    get(TEXT(ANNS "/%s", entry));
    assert_string_equal(json_string_value(get(TEXT(ANNS "/%s/content", entry))), "abc");
    post(TEXT(ANNS "/%s/read", entry), NULL);
    post(TEXT(ANNS "/%s/unread", entry), NULL);
    ask(TEXT("POST " ANNS "/%s/receipt", entry), NULL, 409);
    post("/v1/mailboxes/orders",
         TEXT("{'action':'read','entries':[{'mailbox':'" MAILBOX "','id':'%s'}]}", entry));
    delete_at(TEXT(ANNS "/%s", entry));
    get(TEXT("/v1/archive/%s", archived));
    get(TEXT("/v1/archive/%s/envelope", archived));
    get(TEXT("/v1/archive/%s/content", archived));
    get(TEXT("/v1/archive/%s/eml", archived));
    get(TEXT(ANNS "/%s/eml", first_id(ANNS)));
    get(ANNS "/mbox");
    get(TEXT(ANNS "/%s/record", first_id(ANNS)));
    ask("POST /v1/mailboxes/entries",
        "{'mailbox':'/o=None','id':'1','delivered-ms':1,'arrival-ms':1,'read':false,'recipient':0,"
        "'mts-id':'','source':'','envelope':'','content-length':0}\n",
        404);
    post(TEXT("/v1/archive/%s/resend", first_id("/v1/archive?filter=direction:sent")), "{}");
    post(TEXT(ANNS "/%s/resend", first_id(ANNS "/entries?filter=kind:message")), "{}");
    post("/v1/affected", "{'list':'archive','from':{'" ANN "':2,'" EVE "':1}}");
    ask("POST /v1/people/erase", "{'name':'nobody'}", 404);
    ask(TEXT("DELETE /v1/archive/%s", archived), NULL, 409);
    post("/v1/archive/prune?before=1795000020000", NULL);
    post("/v1/probes", "{'originator':'" ANN "','content-length':1,'content-type':'p22',"
                       "'recipients':[{'address':'" EVE "'}]}");
    for (int i = 0; i < 2; i++) {
        trio_key = "twice";
        submit(ANN);
    }
    ask("POST /v1/store/check", NULL, is_cluster() ? 501 : 200); /* not of a database in memory */
    ask("POST /v1/backup/prepare", NULL, is_cluster() ? 501 : 200);
    post("/v1/certificates/reload", NULL);
    ask("POST /v1/backup/failed?reason=test", NULL, 200);
    ask("POST /v1/backup/copy?alarm=900", NULL, 200);
    ask("POST /v1/backup/complete", NULL, is_cluster() ? 200 : 404);
    ask("GET /v1/backup", NULL, is_cluster() ? 501 : 200);
}

static void ask_about_the_queue(void)
{
    const char *item = first_id("/v1/queue?filter=to:P0"), *job;

    get(TEXT("/v1/queue/%s", item));
    get(TEXT("/v1/queue/%s/content", item));
    get(TEXT("/v1/queue/%s/eml", item));
    get(TEXT("/v1/queue/%s/envelope", item));
    ask("PATCH /v1/objects" CONNECTOR "0?dry-run", "{'address-spaces':['C=DE']}", 200);
    post(TEXT("/v1/queue/%s/hold", item), NULL);
    post(TEXT("/v1/queue/%s/release", item), NULL);
    post(TEXT("/v1/queue/%s/return", item), NULL);
    delete_at(TEXT("/v1/queue/%s", first_id("/v1/queue")));
    job = x4_json_text_or(
        ask("POST /v1/queue/orders", "{'action':'delete','filter':'to:Bob','delay-s':600}", 202),
        "job", "");
    let_it_grow_old();
    get(TEXT("/v1/jobs/%s", job));
    delete_at(TEXT("/v1/jobs/%s", job));
    post("/v1/queue/hold?all", NULL);
    post("/v1/queue/release?all", NULL);
    post("/v1/queue/return?filter=to:P0", NULL);
    delete_at("/v1/queue?all");
}

static void ask_about_the_directory(void)
{
    const json_int_t removal = x4_json_int(delete_at("/v1/objects" EVES), "revision");
    const char *left = first_id("/v1/remains");

    get(TEXT("/v1/remains/%s", left));
    get(TEXT("/v1/remains/%s/content", left));
    get(TEXT("/v1/remains/%s/eml", left));
    get(TEXT("/v1/remains/%s/mbox", left));
    get(TEXT("/v1/revisions/%lld", removal));
    get("/v1/revisions/compare?from=1");
    post(TEXT("/v1/revisions/%lld/revert", removal), NULL);
    delete_at("/v1/objects" EVES);
    post(TEXT("/v1/remains/%s/give?to=" MAILBOX, left), NULL);
    post("/v1/apply", "objects: {" EVES ": {addresses: ['" EVE "']}}");
    post("/v1/sources?source=corp&alarm=60", "");
    post("/v1/sheet?dry-run=1", "name\nnewcomer\n");
    submit(EVE);
    delete_at("/v1/objects" EVES);
    delete_at(TEXT("/v1/remains/%s", first_id("/v1/remains")));
    post("/v1/apply", "objects: {" EVES ": {addresses: ['" EVE "']}}");
    get("/v1/people" EVES);
    ask("POST /v1/people" EVES "/password", "{'password':'secret'}", 200);
    ask("POST /v1/people" EVES "/leave", "{'give-mail-to':'" MAILBOX "'}", 200);
    post("/v1/objects", "{'class':'mailbox','name':'Zoe'}");
    post("/v1/rename", "{'object':'" SITE "/cn=Recipients/cn=Zoe','name':'Zara'}");
    get("/v1/objects" MAILBOX);
    ask("PUT /v1/objects" ACCOUNT, "{'role':'viewer'}", 200);
}

static void ask_about_connectors(void)
{
    static const char *const orders[] = {"resume", "open", "close", "disable", "enable"};

    get(C0);
    get(C0 "/names");
    for (size_t i = 0; i < sizeof(orders) / sizeof(*orders); i++)
        post(TEXT(C0 "/%s", orders[i]), NULL);
    ask("POST " C0 "/collect", NULL, 409);
    post("/v1/ping", "{'connector':'" CONNECTOR "0'}");
    post("/v1/traces", "{'name':'first','connector':'" CONNECTOR "0'}");
    post("/v1/traces/stop?name=first", NULL);
    get("/v1/traces/data?name=first");
    delete_at("/v1/traces?name=first");
    post("/v1/resolve?name=peer.example", NULL);
    get("/v1/route?address=/S=Bob/C=FR/");
    get("/v1/address?text=ann");
    get("/v1/aftn/map?address=BAAAFTAA");
    ask("GET /v1/aftn/rows?version=0", NULL, 404);
    get("/v1/expansion?address=/S=Bob/C=FR/");
    ask("GET /v1/gateway/map?address=a@b.example", NULL, 404);
    get("/v1/series?connector=" CONNECTOR "0");
}

static void ask_about_events(void)
{
    const json_t *warnings = get("/v1/events?severity=warning");
    const json_int_t seq = x4_json_int(json_array_get(warnings, 0), "seq");
    const int stream = begin("GET /v1/events/stream", NULL);

    trio_advance(10);
    get(TEXT("/v1/events/%lld", seq));
    post("/v1/events/take", TEXT("{'events':[%lld],'take':true}", seq));
    post("/v1/events/ack", TEXT("{'events':[%lld]}", seq));
    post("/v1/attention", TEXT("{'id':'%s','take':true}", first_id("/v1/attention")));
    get(TEXT("/v1/track?mts-id=%s", strchr(submit(ANN), ';') + 1));
    get("/v1/track?recipient=Bob");
    trio_advance(1000);
    close(stream);
}

static void ask_as_the_console(void)
{
    trio_role = "console";
    ask("PATCH /v1/accounts" ACCOUNT, "{'totp-step':7}", 200);
    trio_role = "console";
    assert_int_equal(x4_json_int(json_array_get(get("/v1/accounts"), 0), "totp-step"), 7);
    trio_role = "console";
    post("/v1/audit", TEXT("{'events':[{'number':%d,'user':'otto'}]}", EVENT_SIGNED_IN));
    trio_role = "console";
    post("/v1/observations", "{'certificate':'x','ends-ms':1,'peers':[]}");
}

static void ask_for_applications(void)
{
    const json_t *token =
        post("/v1/tokens", TEXT("{'name':'erp','mailboxes':['%s']}", strstr(ANNS, "/o=")));
    const char *local;
    int stream;

    trio_role = "console";
    stream = begin("GET /v1/mailboxes/stream", NULL);
    trio_role = "console";
    post("/v1/tokens/check",
         TEXT("{'token':'%s','from':'::1'}", x4_json_text_or(token, "token", "")));
    local = strchr(submit(ANN), ';') + 1;
    get(TEXT("/v1/track/status?id=%.*s", (int)strcspn(local, "]"), local));
    get(ANNS "/new");
    delete_at(TEXT("/v1/tokens/%s", x4_json_text_or(token, "id", "")));
    close(stream);
}

/* These are passed on to a gateway, and this MTA has none. */
static void ask_the_control_position(void)
{
    static const char *const paths[] = {"cases", "cases/1", "journal", "journal/1", "export"};

    for (size_t i = 0; i < sizeof(paths) / sizeof(*paths); i++)
        ask(TEXT("GET /v1/aftn/%s", paths[i]), NULL, 404);
    get("/v1/aftn/last-relayed?circuit=BIA");
    ask("POST /v1/aftn/preview", "{'action':'write'}", 404);
    ask("POST /v1/aftn/orders", "{'action':'open-channel'}", 404);
    trio_role = "console";
    ask("POST /v1/aftn/poll", "{'channel':{}}", 403);
    ask("POST /v1/aftn/recall", NULL, 400);
    trio_role = "console";
    ask("POST /v1/aftn/recall?key=a", NULL, 403);
}

static void ask_about_nodes(void)
{
    ask("DELETE /v1/node?node=ex7", NULL, 404);
    ask("POST /v1/notifications/test", NULL, 409);
    post("/v1/node/claim?address=192.0.2.11&owner=ex0", NULL);
    post("/v1/node/missing", "{\"hosts\": []}");
    post("/v1/node/drain", NULL);
    post("/v1/node/resume", NULL);
}

static bool needs_nothing(const struct api_route *route)
{
    return strcmp(route->method, "GET") == 0 && !strchr(route->path, '{');
}

static void test_every_route(void **state)
{
    const size_t count = API_ROUTE_COUNT;
    const struct api_route *routes = api_routes;

    (void)state;
    assert_true(count <= ROUTES_MAX);
    fill();
    get("/v1/queue?filter=to:Bob");
    ask_about_events();
    ask_about_mail();
    ask_for_applications();
    ask_about_the_queue();
    ask_about_the_directory();
    ask_about_connectors();
    ask_as_the_console();
    ask_the_control_position();
    ask_about_nodes();
    for (size_t i = 0; i < count; i++) {
        if (routes[i].is_for_applications) /* x400-admin serves these. */
            continue;
        if (!asked[i] && needs_nothing(&routes[i]))
            get(routes[i].path);
        if (!asked[i])
            fail_msg("add %s %s to this test", routes[i].method, routes[i].path);
    }
    let_it_grow_old();
}

/* ---- between the read and the answer --------------------------------------------------------- */

static const char *const reading_requests[] = {
    "/v1/revisions", "/v1/revisions/2",     "/v1/revisions/compare?from=1",
    "/v1/remains",   "/v1/remains/1",       "/v1/events/1",
    ANNS "/1",       ANNS "/1/content",     "/v1/queue/1",
    "/v1/archive/1", "/v1/queue/1/content",
};
enum { READING_REQUESTS = sizeof(reading_requests) / sizeof(*reading_requests) };

static void test_a_store_that_does_not_answer_is_not_empty(void **state)
{
    const json_t *status;

    (void)state;
    fill();
    status = get("/v1/status");
    assert_true(x4_json_int(status, "dead-letters") > 0);
    trio_fault(0, MEMORY_NO_READS);
    for (size_t i = 0; i < READING_REQUESTS; i++)
        ask(TEXT("GET %s", reading_requests[i]), NULL, 503);
    ask("DELETE /v1/objects" EVES, NULL, 503);
    ask("POST /v1/revisions/2/revert", NULL, 503);
    ask("POST /v1/events/ack", "{'events':[1]}", 503);
    trio_key = "unknown";
    ask("POST /v1/messages", letter_to(ANN), 503);
    let_it_grow_old();
    assert_int_equal(x4_json_int(get("/v1/status"), "dead-letters"),
                     x4_json_int(status, "dead-letters"));
    get("/metrics");
    get("/v1/attention");
    trio_fault(0, 0);
}

static void test_the_status_waits_for_no_read(void **state)
{
    (void)state;
    fill();
    nodes[0].holds_fetches = true;
    get("/v1/status");
    get("/metrics");
    get("/v1/node");
    get("/v1/cluster");
    nodes[0].holds_fetches = false;
}

static void test_the_first_verdict_waits_for_the_alarms(void **state)
{
    int client;

    (void)state;
    LOG_EVENT(nodes[0].log, mta_wall(nodes[0].mta), EVENT_STORE_RESTORED, EV_STR("from", "dusk"),
              EV_STR("until", "dawn"));
    trio_restart(0);
    nodes[0].holds_fetches = true;
    client = begin("GET /v1/status", NULL);
    trio_advance(2000);
    assert_true(
        x4_json_text_is(json_object_get(trio_finish(client, 200), "verdict"), "level", "warning"));
    client = begin("GET /v1/status", NULL);
    assert_non_null(strstr(json_string_value(get("/metrics")), "\nx400d_attention_level 1\n"));
    nodes[0].holds_fetches = false;
    assert_true(
        x4_json_text_is(json_object_get(trio_finish(client, 200), "verdict"), "level", "critical"));
}

static void test_all_nodes_soon_know_of_a_success(void **state)
{
    struct mta_flow *in = mta_flow_of(nodes[1].mta, CONNECTOR "0", MTA_WAY_IN);

    (void)state;
    for (int round = 0; round < 2; round++) {
        mta_flow_succeeded(nodes[1].mta, in, MTA_STAGE_TRANSFER);
        trio_advance(15000);
        assert_int_equal(mta_flow_of(nodes[0].mta, CONNECTOR "0", MTA_WAY_IN)->flow.succeeded_ms,
                         in->flow.succeeded_ms);
    }
}

/* Every second client goes away. The others are told that the MTA stops. */
static void test_a_stop_ends_the_requests_that_wait(void **state)
{
    int clients[READING_REQUESTS];

    (void)state;
    fill();
    nodes[0].holds_fetches = true;
    for (size_t i = 0; i < READING_REQUESTS; i++)
        clients[i] = begin(TEXT("GET %s", reading_requests[i]), NULL);
    trio_advance(10);
    for (size_t i = 1; i < READING_REQUESTS; i += 2)
        close(clients[i]);
    trio_advance(10);
    trio_stop(0);
    for (size_t i = 0; i < READING_REQUESTS; i += 2)
        assert_string_equal(x4_json_text_or(trio_finish(clients[i], 503), "message", ""),
                            "the MTA is stopping");
}

static void test_mail_that_comes_while_its_mailbox_is_removed_remains(void **state)
{
    int removal;

    (void)state;
    fill();
    nodes[0].holds_fetches = true;
    removal = begin("DELETE /v1/objects" EVES, NULL);
    trio_advance(10);
    store_run_fetches(nodes[0].store); /* the entries are counted, but the loop does not know yet */
    trio_finish(trio_begin(1, "POST /v1/messages", letter_to(EVE)), 200);
    nodes[0].holds_fetches = false;
    assert_non_null(strstr(json_string_value(json_array_get(
                               json_object_get(trio_finish(removal, 200), "left-behind"), 0)),
                           "3 entries will be left behind"));
    assert_int_equal(x4_json_int(json_array_get(get("/v1/remains"), 0), "entries"), 4);
}

static void test_one_key_at_two_nodes_at_once_sends_once(void **state)
{
    const char *first;
    int late;

    (void)state;
    nodes[0].holds_fetches = true;
    trio_key = "both";
    late = begin("POST /v1/messages", letter_to(ANN));
    trio_advance(10);
    store_run_fetches(nodes[0].store); /* the key is new */
    trio_key = "both";
    first = x4_json_text_or(trio_finish(trio_begin(1, "POST /v1/messages", letter_to(ANN)), 200),
                            "mts-id", "");
    nodes[0].holds_fetches = false;
    assert_string_equal(x4_json_text_or(trio_finish(late, 200), "mts-id", ""), first);
    assert_int_equal(
        json_array_size(json_object_get(get(ANNS "/entries?filter=kind:message"), "items")), 1);
}

/* ---- more than one portion ------------------------------------------------------------------- */

static void test_many_mailboxes_and_revisions(void **state)
{
    const json_t *page;
    json_int_t removal;

    (void)state;
    for (int i = 0; i < MANY; i++) {
        const char *address = TEXT("/S=U%d/PRMD=ACME/ADMD= /C=GB/", i);

        ask(TEXT("PUT /v1/objects" EVES "%d", i), TEXT("{'addresses':['%s']}", address), 200);
        submit(address);
    }
    page = get("/v1/revisions?limit=500");
    assert_int_equal(json_array_size(json_object_get(page, "items")), MANY);
    for (size_t i = 0; i < MANY; i++) {
        const json_t *revision = json_array_get(json_object_get(page, "items"), i);

        assert_string_equal(
            x4_json_text_or(json_array_get(json_object_get(revision, "changes"), 0), "object", ""),
            TEXT(EVES "%zu", MANY - 1 - i));
    }
    page = get("/v1/revisions/compare?from=1");
    assert_int_equal(json_array_size(json_object_get(page, "changes")), MANY);
    page = post("/v1/apply?replace", trio_site);
    removal = x4_json_int(page, "revision");
    /* The mailboxes lose their mail, and were added after the file. Of each kind, three harms name
     * a mailbox, and one counts the others. */
    assert_int_equal(x4_json_int(json_array_get(json_object_get(page, "harms"), 7), "count"),
                     MANY - 3);
    assert_int_equal(json_array_size(json_object_get(page, "warnings")), 8 + MANY);
    assert_int_equal(json_array_size(get("/v1/remains")), MANY);
    post(TEXT("/v1/revisions/%lld/revert", removal), NULL);
    assert_int_equal(json_array_size(get("/v1/remains")), 0);
}

/* ---- the whole ------------------------------------------------------------------------------- */

static int serve(void)
{
    memset(asked, 0, sizeof(asked));
    last_request = "the start";
    direct_reads = 0;
    for (struct node *n = nodes; n < nodes + NODES && n->store; n++)
        store_set_serving(n->store, true);
    return 0;
}

static int start_one(void **state)
{
    return trio_start_alone(state) || serve();
}

static int start_three(void **state)
{
    return trio_start(state) || serve();
}

static int end(void **state)
{
    return trio_end(state) || direct_reads ? -1 : 0;
}

int main(void)
{
#define ONE(fn)                                                                                    \
    {                                                                                              \
#fn " (one node)", fn, start_one, end, NULL                                                \
    }
#define THREE(fn)                                                                                  \
    {                                                                                              \
#fn " (three nodes)", fn, start_three, end, NULL                                           \
    }
    const struct CMUnitTest tests[] = {
        ONE(test_every_route),
        THREE(test_every_route),
        THREE(test_a_store_that_does_not_answer_is_not_empty),
        ONE(test_the_status_waits_for_no_read),
        ONE(test_the_first_verdict_waits_for_the_alarms),
        ONE(test_a_stop_ends_the_requests_that_wait),
        THREE(test_a_stop_ends_the_requests_that_wait),
        THREE(test_mail_that_comes_while_its_mailbox_is_removed_remains),
        THREE(test_one_key_at_two_nodes_at_once_sends_once),
        THREE(test_all_nodes_soon_know_of_a_success),
        ONE(test_many_mailboxes_and_revisions),
    };

    setenv("X400_STRICT_READS", "1", 1);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
