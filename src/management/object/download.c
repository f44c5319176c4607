/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the stored octets of a content, an envelope or a whole APDU to a client. They are checked
 * against their checksums first, so that damage gets an error status. Every download leaves an
 * event, because it shows somebody's mail. */
#include "base/error.h"
#include "management/common/handlers.h"
#include "management/common/octet_stream.h"
#include "management/object/lookup.h"
#include "management/object/object.h"
#include "mta/retain/archive.h"
#include "mta/spool/damage.h"
#include "p1/p1_unedited.h"
#include "store/inspect.h"

struct download {
    struct sending out;
    int64_t object_id;
    struct buf head; /* what comes before the content */
    uint64_t length; /* of head and content together */

    uint64_t from, end; /* the part of the content that is still to be checked */
    bool is_damaged;
};

static void clear(void *ctx)
{
    buf_free(&((struct download *)ctx)->head);
}

/* NULL after an error reply. */
static struct download *download_new(const struct lookup *q)
{
    const struct store_object *o = &q->object;
    /* A probe only states a length, and has no content. */
    const uint64_t content_len =
        q->part == LOOKUP_ENVELOPE || o->kind == STORE_PROBE ? 0 : o->content_len;
    struct download *r = task_new(q->c, q->reply, sizeof(*r), clear);

    if (!r)
        return NULL;
    r->object_id = o->id;
    buf_init(&r->head, CONTROL_ARENA);
    if (q->part == LOOKUP_ENVELOPE)
        buf_slice(&r->head, o->envelope);
    if (q->part == LOOKUP_WHOLE ? p1_unedited_prefix(o->envelope, content_len, &r->head)
                                : r->head.error) {
        task_finish(r, X4_ENOMEM);
        return NULL;
    }
    r->length = r->head.len + content_len;
    return r;
}

/* ---- sending --------------------------------------------------------------------------------- */

static int read_octets(struct store *reader, void *ctx, uint64_t offset, uint8_t *to, size_t len)
{
    const struct download *r = ctx;
    const struct slice head =
        offset < r->head.len ? slice_sub(buf_view(&r->head), (size_t)offset, len) : SLICE_LIT("");
    size_t got = 0;
    int error = X4_OK;

    if (head.len)
        memcpy(to, head.p, head.len);
    if (head.len < len)
        error = store_read_content(reader, r->object_id, offset + head.len - r->head.len,
                                   to + head.len, len - head.len, &got);
    return error || head.len + got == len ? error : X4_EDAMAGED;
}

static void report_damage(void *ctx)
{
    const struct download *r = ctx;

    mta_damage_found(control_mta(r->out.task.c), r->object_id, "the content cannot be displayed");
}

/* ---- checking first -------------------------------------------------------------------------- */

/* Only damage is recorded here, because another error may be temporary. If it persists, it breaks
 * off the answer later. */
static int check_portion(struct store *reader, void *ctx)
{
    struct download *r = ctx;
    const uint64_t end =
        r->end - r->from < CONTROL_OCTETS_AT_ONCE ? r->end : r->from + CONTROL_OCTETS_AT_ONCE;
    const int error = store_check_content(reader, r->object_id, r->from, end);

    r->is_damaged = error == X4_EDAMAGED;
    r->from = error ? r->end : end;
    return control_is_unanswered(error) ? error : X4_OK;
}

static void check_or_send(void *ctx)
{
    struct download *r = ctx;

    if (r->is_damaged) {
        report_damage(r);
        task_refuse(r, X4_EDAMAGED, "the message content is damaged or missing in the store");
    } else if (r->from < r->end) {
        task_read(r, check_portion, check_or_send);
    } else {
        task_send(&r->out, &(struct control_octets){"application/octet-stream", r->length, true,
                                                    read_octets, report_damage});
    }
}

/* Verifies the data before sending it, because an error during the response can only abort the
 * download without explanation. With a shared database, a full check would double the network
 * traffic, so only the first block is verified. */
static void check_and_send(struct download *r)
{
    uint64_t end;
    const uint64_t start = admin_reply_range(r->out.task.reply, r->length, &end);

    r->from = start > r->head.len ? start - r->head.len : 0;
    r->end = end > r->head.len ? end - r->head.len : 0;
    if (r->out.task.c->cluster_view && r->end - r->from > CONTROL_OCTETS_AT_ONCE)
        r->end = r->from + CONTROL_OCTETS_AT_ONCE;
    check_or_send(r);
}

/* ---- the requests ---------------------------------------------------------------------------- */

static void send_part(struct lookup *q)
{
    static const char *const names[] = {"content", "envelope", "envelope and content"};
    struct mta *mta = control_mta(q->c);
    struct download *r = q->object_error ? NULL : download_new(q);

    if (r) {
        CONTROL_EVENT(q->c, EVENT_CONTENT_READ, EV_SLICE("mts-id", q->object.mts_id),
                      EV_STR("user", admin_reply_user(q->reply)), EV_STR("part", names[q->part]),
                      EV_STR("where", lookup_place(q)));
        check_and_send(r);
    } else if (q->object_error == X4_EDAMAGED || q->object_error == X4_ENOTFOUND) {
        mta_damage_found(mta, q->object_id, "the envelope and content cannot be displayed");
        admin_reply_error(q->reply, X4_EDAMAGED, "the envelope is damaged or missing in the store");
    } else if (q->object_error) {
        admin_reply_error(q->reply, X4_EIO, "cannot read the stored message for %s %lld",
                          q->dn ? "entry" : "item", (long long)q->id);
    }
}

void control_download_entry(struct control *c, const char *dn, int64_t id,
                            struct admin_reply *reply)
{
    control_look_up(&(struct lookup){c, reply, send_part, id, dn, LOOKUP_OBJECT});
}

void control_mailbox_content(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_download_entry(ctx, query->object->dn, query->id, reply);
}

void control_item_content(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, send_part, query->id, NULL, LOOKUP_OBJECT});
}

void control_item_envelope(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, send_part, query->id, NULL, LOOKUP_OBJECT,
                                     .part = LOOKUP_ENVELOPE});
}

void control_archive_apdu(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    control_look_up(&(struct lookup){ctx, reply, send_part, query->id, MTA_ARCHIVE, LOOKUP_OBJECT,
                                     .part = LOOKUP_WHOLE});
}
