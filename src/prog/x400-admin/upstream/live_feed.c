/* SPDX-License-Identifier: Apache-2.0 */
/* The ring buffer of server-sent events from which all browsers follow the MTA. It keeps the MTA's
 * latest state, turns each new state into a JSON merge patch (RFC 7396), and gives a full snapshot
 * to a browser that is new or has fallen behind. */
#include "prog/x400-admin/upstream/live_feed.h"

#include "prog/x400-admin/common/common.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define FRAME "id: %" PRIu64 "\nevent: %s\ndata: %.*s\n\n"

enum { READ_ENOUGH = 16 * 1024 };

struct feed {
    pthread_mutex_t lock;
    pthread_cond_t appended;
    json_t *state;
    uint64_t dropped, last; /* The frames with dropped < id <= last are kept. */
    size_t octets;
    char *frames[FEED_FRAMES];
};

struct feed *feed_new(uint64_t first_id)
{
    struct feed *f = malloc(sizeof(*f));

    if (f)
        *f = (struct feed){PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, json_object(),
                           first_id, first_id};
    return f;
}

static void drop_frame(struct feed *f)
{
    char *frame = f->frames[++f->dropped % FEED_FRAMES];

    assert(f->dropped <= f->last);
    f->octets -= strlen(frame);
    free(frame);
}

static void drop_all(struct feed *f)
{
    while (f->dropped < f->last)
        drop_frame(f);
}

void feed_free(struct feed **feed)
{
    if (!*feed)
        return;
    drop_all(*feed);
    json_decref((*feed)->state);
    free(*feed);
    *feed = NULL;
}

static void add_frame(struct feed *f, const char *kind, struct slice data)
{
    char *frame;

    while (f->last - f->dropped == FEED_FRAMES || f->octets > FEED_OCTETS)
        drop_frame(f);
    if (data.p && asprintf(&frame, FRAME, f->last + 1, kind, SLICE_ARG(data)) >= 0) {
        f->frames[++f->last % FEED_FRAMES] = frame;
        f->octets += strlen(frame);
    } else { /* There is no memory, so all readers start again from a snapshot. */
        drop_all(f);
        f->dropped = ++f->last;
    }
    pthread_cond_broadcast(&f->appended);
}

static json_t *merge_patch(json_t *from, json_t *to)
{
    json_t *patch;

    if (!json_is_object(from) || !json_is_object(to))
        return json_incref(to);
    patch = json_object();
    JSON_FOR_MEMBER(key, value, from) {
        if (!json_object_get(to, key))
            json_object_set_new(patch, key, json_null());
    }
    JSON_FOR_MEMBER(key, value, to) {
        json_t *old = json_object_get(from, key);

        if (!json_equal(old, value))
            json_object_set_new(patch, key, merge_patch(old, value));
    }
    return patch;
}

/* An empty change is sent too: it tells the page that its values are fresh. */
void feed_set_state(struct feed *f, json_t *state)
{
    json_t *patch;
    char *text;

    pthread_mutex_lock(&f->lock);
    patch = merge_patch(f->state, state);
    text = json_dumps(patch, JSON_COMPACT);
    add_frame(f, "change", slice_str(text));
    x4_json_replace(&f->state, state);
    pthread_mutex_unlock(&f->lock);
    json_decref(patch);
    free(text);
}

json_t *feed_next_state(struct feed *f)
{
    return json_copy(f->state);
}

json_t *feed_copy(struct feed *f, const char *member)
{
    return copy_under_lock(&f->lock, &f->state, member);
}

void feed_add_event(struct feed *f, struct slice json)
{
    pthread_mutex_lock(&f->lock);
    add_frame(f, "event", json);
    pthread_mutex_unlock(&f->lock);
}

void feed_read(struct feed *f, uint64_t *id, struct buf *out, int wait_ms)
{
    pthread_mutex_lock(&f->lock);
    if (*id == f->last)
        clock_wait(&f->appended, &f->lock, clock_ms() + wait_ms);
    if (*id < f->dropped || *id > f->last) {
        char *text = json_dumps(f->state, JSON_COMPACT);

        if (text) {
            buf_printf(out, FRAME, f->last, "snapshot", (int)strlen(text), text);
            *id = f->last;
        }
        free(text);
    }
    while (*id >= f->dropped && *id < f->last && out->len < READ_ENOUGH)
        buf_text(out, f->frames[++*id % FEED_FRAMES]);
    pthread_mutex_unlock(&f->lock);
}
