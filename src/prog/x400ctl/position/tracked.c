/* SPDX-License-Identifier: Apache-2.0 */
/* The half of "x400ctl aftn find" that asks the MTA, because a message is in no journal while it
 * waits for its channel. Tracking has no index, and a month of it takes minutes to read. So beyond
 * its first page only messages that still wait are sought, back to the oldest of them. */
#include "prog/x400ctl/position/position.h"

#include "base/json_time.h"
#include "base/units.h"
#include "prog/x400ctl/request/paging.h"

/* What waits for the AFTN channels. */
struct backlog {
    int64_t oldest_ms; /* in the MTA; 0 if nothing waits there */
    long long in_gateways;
};

/* Uses the connector list, because in a cluster only that list covers the queues of all nodes. */
static int fetch_backlog(struct ctl *ctl, struct backlog *out)
{
    int status = EXIT_DONE;
    const json_t *gateways = fetch(ctl, "/v1/aftn/channels", NULL, &status);
    const json_t *connectors = fetch(ctl, "/v1/connectors", NULL, &status);

    *out = (struct backlog){0};
    JSON_FOR(g, gateways) {
        out->in_gateways += x4_json_int(json_object_get(g, "channel"), "own-waiting");
        JSON_FOR(c, connectors) {
            const int64_t ms = x4_json_int(c, "oldest-ms");

            if (!ms ||
                !json_equal(json_object_get(c, "connector"), json_object_get(g, "connector")))
                continue;
            if (!out->oldest_ms || ms < out->oldest_ms)
                out->oldest_ms = ms;
        }
    }
    return status;
}

static int keep_if_new(struct ctl *ctl, json_t *message, void *found)
{
    json_t *tracked = json_object_get(found, "tracked");
    const char *id = x4_json_text(message, "mts-id");

    if (find_item(json_object_get(found, "items"), "mts-id", id) ||
        find_item(tracked, "mts-id", id))
        return EXIT_DONE;
    return search_collect(ctl, message, tracked);
}

/* The search starts a minute early, to allow for clock skew between nodes. */
static int add_waiting(struct ctl *ctl, json_t *found, int64_t oldest_ms)
{
    struct search search = {"/v1/track/search",
                            .limit = (size_t)args_int(&ctl->args, "limit", POSITION_ROWS)};
    json_t *waiting = json_array();
    int status;

    search.filter =
        arena_printf(&ctl->names, "outcome:pending since:%s %s",
                     utc_text(oldest_ms - MINUTE_MS).text, x4_json_text(found, "tracking"));
    if (search.filter)
        status = search_each(ctl, &search, search_collect, waiting);
    else
        status = complain(EXIT_TEMPORARY, "out of memory");
    for (size_t i = 0; !status && i < json_array_size(waiting); i++)
        status = keep_if_new(ctl, json_array_get(waiting, i), found);
    if (json_array_size(waiting) == search.limit)
        complain(0, "more messages may be queued in the MTA; increase --limit");
    json_decref(waiting);
    return status;
}

static int search_tracking(struct ctl *ctl, json_t *found, int64_t oldest_ms)
{
    enum { NEWEST_SHOWN = 20 };
    struct request r = request_begin(ctl, "GET", "/v1/track/search");
    const json_t *rows;
    bool has_more;

    request_add(&r, "filter", x4_json_text(found, "tracking"));
    request_add_int(&r, "limit", NEWEST_SHOWN);
    rows = request_send(&r) ? json_object_get(r.json, "items") : NULL;
    for (size_t i = 0; !r.status && i < json_array_size(rows); i++)
        r.status = keep_if_new(ctl, json_array_get(rows, i), found);
    has_more = !r.status && x4_json_int(r.json, "next");
    if (has_more && oldest_ms)
        r.status = add_waiting(ctl, found, oldest_ms);
    if (json_array_size(rows) > 0)
        forget_hints(ctl);
    if (has_more && !r.status)
        complain(0,
                 "in the MTA, only the newest messages and those queued for a channel were "
                 "searched; for a full search, run: x400ctl track --filter '%s'",
                 x4_json_text(found, "tracking"));
    return request_end(&r);
}

int position_add_tracked(struct ctl *ctl, json_t *found)
{
    struct backlog backlog;
    const int status = fetch_backlog(ctl, &backlog);

    if (status)
        return status;
    if (backlog.in_gateways)
        complain(0, "not searched: %lld message%s queued in a gateway, such as replies",
                 backlog.in_gateways, plural_s(backlog.in_gateways));
    if (x4_json_text(found, "tracking"))
        return search_tracking(ctl, found, backlog.oldest_ms);
    if (backlog.oldest_ms)
        complain(0, "not searched: messages queued in the MTA; to include them, search only by "
                    "filing time, address, priority or MTS identifier");
    return EXIT_DONE;
}
