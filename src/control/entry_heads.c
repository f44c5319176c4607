/* SPDX-License-Identifier: Apache-2.0 */
/* The beginnings of several contents, from which a client takes the subjects for a list. It is one
 * request so that the audit can tell looking at a list from reading each of its messages. */
#include "control/mailbox.h"

#include "base/ascii.h"
#include "base/error.h"
#include "mta/damage.h"

#include <stdlib.h>

enum { HEAD_OCTETS = 8192 }; /* the subject follows the recipients: enough for about 70 */

struct heads {
    struct control *c;
    struct admin_reply *reply;
    char dn[CONF_DN_MAX + 1];
    int64_t ids[CONTROL_MAILBOX_PAGE];
    size_t count, at;
    bool any, fetching;
};

static void print_head(struct heads *h, int64_t id, struct buf *out)
{
    struct store *store = control_store(h->c);
    struct store_delivery d;
    uint8_t head[HEAD_OCTETS];
    struct arena arena;
    size_t got;
    int error = X4_ENOTFOUND;

    arena_init(&arena, CONTROL_ARENA);
    if (store_get_delivery(store, id, &arena, &d) == X4_OK &&
        slice_eq_nocase(d.mailbox, slice_str(h->dn)))
        error = store_read_content(store, d.object_id, 0, head, sizeof(head), &got);
    if (error == X4_EDAMAGED)
        mta_damage_found(control_mta(h->c), d.object_id, "it is not shown");
    if (!error) {
        buf_printf(out, "%s\"%lld\":\"", h->any ? "," : "", (long long)id);
        buf_hex(out, slice_make(head, got));
        buf_u8(out, '"');
        h->any = true;
    }
    arena_free(&arena);
}

static bool print_heads(void *ctx, struct buf *out)
{
    struct heads *h = ctx;
    struct store_prefetch batch = {.mailbox = slice_str(h->dn),
                                   .after = h->ids[h->at] - 1,
                                   .deliveries = 1,
                                   .content = true,
                                   .done = control_resume,
                                   .ctx = h->reply};

    h->fetching = !h->fetching && control_prefetch(h->c, &batch, NULL, 0);
    if (h->fetching)
        return true;
    buf_u8(out, h->at ? ' ' : '{');
    print_head(h, h->ids[h->at++], out);
    if (h->at < h->count)
        return true;
    buf_u8(out, '}');
    return false;
}

static bool read_ids(const char *text, struct heads *h)
{
    while (text && ascii_is_digit((uint8_t)*text) && h->count < CONTROL_MAILBOX_PAGE) {
        char *end;

        h->ids[h->count++] = strtoll(text, &end, 10);
        if (*end != ',')
            return !*end;
        text = end + 1;
    }
    return false;
}

void control_entry_heads(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const char *dn = control_mailbox_of(query, reply);
    struct heads asked = {.c = ctx, .reply = reply}, *h;
    struct mta *mta = control_mta(ctx);

    if (!dn)
        return;
    if (!read_ids(admin_query_text(query, "ids"), &asked)) {
        admin_reply_error(reply, X4_EINVAL, "ids: must be 1 to %d numbers, separated by commas",
                          CONTROL_MAILBOX_PAGE);
        return;
    }
    h = malloc(sizeof(*h));
    if (!h) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    *h = asked;
    snprintf(h->dn, sizeof(h->dn), "%s", dn);
    LOG_EVENT(mta_log(mta), mta_wall(mta), EVENT_HEADS_READ,
              EV_STR("user", admin_reply_user(reply)), EV_STR("mailbox", dn),
              EV_INT("count", (int64_t)h->count),
              EV_STR("entries", admin_query_text(query, "ids")));
    admin_reply_pieces(reply, &(struct admin_pieces){"application/json", print_heads, free, h});
}
