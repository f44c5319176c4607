/* SPDX-License-Identifier: Apache-2.0 */
/* Contents and envelopes, octet for octet. Every request for them leaves an event. */
#include "control/mailbox.h"

#include "base/error.h"
#include "mta/archive.h"
#include "mta/damage.h"
#include "p1/p1_whole.h"
#include "store/shared.h"

#include <stdlib.h>

enum { CHECKED_AT_ONCE = 1024 * 1024 };

struct reading {
    struct control *c;
    struct admin_reply *reply;
    struct admin_stream stream;
    int64_t object_id;
    struct buf head; /* what comes before the content */

    /* The part of the content that is still to be checked, on the thread that reads ahead. */
    uint64_t from, end;
    bool checked; /* the last portion */
    int error;
};

enum part { ENVELOPE, CONTENT, WHOLE };

static int told(const struct reading *r, int error)
{
    if (error == X4_EDAMAGED)
        mta_damage_found(control_mta(r->c), r->object_id, "it is not shown");
    return error;
}

static int read_octets(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct reading *r = ctx;
    struct slice part;

    *got = 0;
    if (offset >= r->stream.length)
        return X4_OK;
    if (offset >= r->head.len)
        return told(r, store_read_content(control_store(r->c), r->object_id, offset - r->head.len,
                                          to, len, got));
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
    *r = (struct reading){.c = q->c, .reply = q->reply, .object_id = o->id};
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

/* Other errors may pass; if not, they break off the answer. */
static void answer(struct reading *r)
{
    const struct admin_stream stream = r->stream; /* the call may free r */

    if (told(r, r->error) != X4_EDAMAGED) {
        admin_reply_stream(r->reply, &stream);
        return;
    }
    admin_reply_error(r->reply, r->error, "its content is damaged or missing in the store");
    reading_free(r);
}

static void check_portion(struct store *store, void *ctx)
{
    struct reading *r = ctx;
    const uint64_t end = r->end - r->from < CHECKED_AT_ONCE ? r->end : r->from + CHECKED_AT_ONCE;

    r->error = store_check_content(store, r->object_id, r->from, end);
    r->from = end;
    r->checked = true;
}

/* An answer that has begun can only be broken off, without a reason. So what it will have is read
 * once before, which also brings it from the disk. Of a database that is one portion only. */
static void check_further(void *ctx)
{
    struct reading *r = ctx;
    struct store_prefetch batch = {
        .scan = check_portion, .scan_ctx = r, .done = check_further, .ctx = r};
    const bool more = r->checked && !r->error && r->from < r->end;

    r->checked = false;
    if (!more || !control_prefetch(r->c, &batch, NULL, 0))
        answer(r);
}

/* The beginning of the content has been read ahead already. */
static void check_and_answer(struct reading *r)
{
    struct store *store = control_store(r->c);
    uint64_t end;
    const uint64_t start = admin_reply_range(r->reply, r->stream.length, &end);
    const bool in_memory = start == 0 || store_is_recent(store, r->object_id);

    r->from = start > r->head.len ? start - r->head.len : 0;
    r->end = end > r->head.len ? end - r->head.len : 0;
    if (store_is_shared(store) && r->end - r->from > CHECKED_AT_ONCE)
        r->end = r->from + CHECKED_AT_ONCE;
    if (in_memory && r->end - r->from <= CHECKED_AT_ONCE)
        check_portion(store, r);
    r->checked = true;
    check_further(r);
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
        check_and_answer(r);
    } else if (error == X4_EDAMAGED) {
        mta_damage_found(mta, object_id, "its envelope is not shown, nor its content");
        admin_reply_error(q->reply, error, "its envelope is damaged or missing in the store");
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
