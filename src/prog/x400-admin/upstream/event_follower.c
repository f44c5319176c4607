/* SPDX-License-Identifier: Apache-2.0 */
/* A thread that follows the event stream of x400d and copies each event into the feed for the
 * browsers, so that x400d has one such connection however many browsers there are. */
#include "prog/x400-admin/upstream/upstream.h"

#include "prog/x400-admin/upstream/live_feed.h"

#include "base/json.h"

#include <stdlib.h>

enum {
    RETRY_MS = 250,
    SILENCE_S = 120,
    PER_SECOND = 250, /* More would flood the browsers, which can still list them all. */
};

struct follower {
    struct console *console;
    int64_t seq; /* of the last event; 0: none yet */
    int64_t second;
    unsigned passed; /* in that second */
};

static bool may_pass(struct follower *f)
{
    const int64_t second = clock_ms() / 1000;

    if (second != f->second)
        f->passed = 0;
    f->second = second;
    return f->passed++ < PER_SECOND;
}

static void pass_event(struct follower *f, const char *data)
{
    json_t *event = x4_json_parse(slice_str(data));
    char *text;

    json_object_set_new(event, "seq", json_integer(f->seq));
    text = json_dumps(event, JSON_COMPACT);
    if (text)
        feed_add_event(f->console->feed, slice_str(text));
    json_decref(event);
    free(text);
}

/* The stream is never resumed from the last sequence number, because x400d may have restarted with
 * a different store, in which that number is meaningless. */
static void follow(struct follower *f)
{
    const struct api_request request = {"GET", "/v1/events/stream", .patience_s = SILENCE_S};
    struct api_call *call = call_open(f->console, NULL, request);

    while (api_call_status(call) == 200 && !f->console->stopping) {
        const char *data = api_call_read_event(call, &f->seq);

        if (!data)
            break;
        if (may_pass(f))
            pass_event(f, data);
    }
    api_call_close(&call);
    f->console->mta_epoch++;
}

void *follow_events(void *console)
{
    struct follower f = {.console = console};

    do
        follow(&f);
    while (poller_sleep(f.console->poller, clock_ms() + RETRY_MS));
    return NULL;
}
