/* SPDX-License-Identifier: Apache-2.0 */
/* Contents and envelopes, octet for octet. Every request for them leaves an event. */
#include "control/mailbox.h"

#include "base/error.h"
#include "mta/archive.h"
#include "p1/p1_whole.h"

#include <stdlib.h>

struct reading {
    struct store *store;
    struct admin_reply *reply;
    struct admin_stream stream;
    int64_t object_id;
    struct buf head; /* what comes before the content */
};

enum part { ENVELOPE, CONTENT, WHOLE };

static int read_octets(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct reading *r = ctx;
    struct slice part;

    *got = 0;
    if (offset >= r->stream.length)
        return X4_OK;
    if (offset >= r->head.len)
        return store_read_content(r->store, r->object_id, offset - r->head.len, to, len, got);
    part = slice_sub(buf_view(&r->head), (size_t)offset, len);
    memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

static void reading_free(void *ctx)
{
    struct reading *r = ctx;

    buf_free(&r->head);
    free(r);
}

static struct reading *reading_new(const struct control_request *q, const struct store_object *o,
                                   enum part part)
{
    /* a probe only states a length */
    const uint64_t content_len = part == ENVELOPE || o->kind == STORE_PROBE ? 0 : o->content_len;
    struct reading *r = malloc(sizeof(*r));

    if (!r)
        return NULL;
    *r = (struct reading){.store = control_store(q->c), .reply = q->reply, .object_id = o->id};
    buf_init(&r->head, CONTROL_ARENA);
    if (part == ENVELOPE)
        buf_slice(&r->head, o->envelope);
    if (part == WHOLE ? p1_whole_prefix(o->envelope, content_len, &r->head) : r->head.error) {
        reading_free(r);
        return NULL;
    }
    r->stream = (struct admin_stream){.content_type = "application/octet-stream",
                                      .length = r->head.len + content_len,
                                      .read = read_octets,
                                      .done = reading_free,
                                      .ctx = r,
                                      .ranges = true};
    return r;
}

static void begin_stream(void *ctx)
{
    const struct reading *r = ctx;
    const struct admin_stream stream = r->stream; /* the call may free r */

    admin_reply_stream(r->reply, &stream);
}

/* Only the beginning of the content has been read ahead so far. */
static bool waits_for_range(struct reading *r)
{
    const struct store_prefetch batch = {.pairs = {{0, r->object_id}},
                                         .count = 1,
                                         .content = true,
                                         .offset =
                                             admin_reply_range_start(r->reply, r->stream.length),
                                         .done = begin_stream,
                                         .ctx = r};

    return batch.offset > 0 && !store_is_recent(r->store, r->object_id) &&
           store_prefetch(r->store, &batch);
}

static void send_object(const struct control_request *q, int64_t object_id, enum part part)
{
    static const char *const names[] = {"envelope", "content", "envelope and content"};
    struct mta *mta = control_mta(q->c);
    struct store_object object;
    struct reading *r;
    struct arena arena;
    int error;

    arena_init(&arena, CONTROL_ARENA);
    error = store_get_object(control_store(q->c), object_id, &arena, &object);
    r = error ? NULL : reading_new(q, &object, part);
    if (r) {
        LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_CONTENT_READ,
                  EV_STR("mts-id", arena_str(&arena, object.mts_id)),
                  EV_STR("user", admin_reply_user(q->reply)), EV_STR("part", names[part]),
                  EV_STR("where", control_place_of(q)));
        if (!q->content || !waits_for_range(r))
            begin_stream(r);
    } else {
        admin_reply_error(q->reply, error ? X4_EIO : X4_ENOMEM,
                          "the object of %s %lld cannot be read", q->dn ? "entry" : "item",
                          (long long)q->id);
    }
    arena_free(&arena);
}

static void send_entry(const struct control_request *q)
{
    struct store_delivery d;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (control_find_entry(q, &arena, &d) == X4_OK)
        send_object(q, d.object_id, strcmp(q->dn, MTA_ARCHIVE) == 0 ? WHOLE : CONTENT);
    arena_free(&arena);
}

static void send_item(const struct control_request *q)
{
    const struct mta_item *item = mta_find_item(control_mta(q->c), q->id);
    struct store_item row = {.object_id = item ? item->object_id : 0};
    int error = item ? X4_OK : X4_ENOTFOUND;
    struct arena arena;

    arena_init(&arena, CONTROL_ARENA);
    if (!item && q->c->roster) /* its home may be another node */
        error = store_get_item(control_store(q->c), q->id, &arena, &row);
    arena_free(&arena);
    if (!error)
        send_object(q, row.object_id, q->content ? CONTENT : ENVELOPE);
    else if (error == X4_ENOTFOUND)
        admin_reply_error(q->reply, error, "no item %lld in the queue", (long long)q->id);
    else
        admin_reply_error(q->reply, error, "the store cannot be read");
}

void control_mailbox_content(void *ctx, const char *dn, int64_t id, struct admin_reply *reply)
{
    control_when_read(&(struct control_request){ctx, reply, send_entry, id, dn, .content = true});
}

void control_item_content(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_when_read(&(struct control_request){ctx, reply, send_item, query->id, .content = true});
}

void control_item_envelope(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_when_read(&(struct control_request){ctx, reply, send_item, .id = query->id});
}

void control_archive_apdu(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_when_read(
        &(struct control_request){ctx, reply, send_entry, query->id, MTA_ARCHIVE, .content = true});
}
