/* SPDX-License-Identifier: Apache-2.0 */
/* Backup of the running MTA: the state of the store at one moment, sent while it is read. */
#include "control/internal.h"

#include "base/error.h"

#include <stdlib.h>

struct backup {
    struct control *c;
    struct admin_reply *reply;
    struct store_backup *files;
};

static int read_backup(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct backup *b = ctx;

    return store_backup_read(b->files, offset, to, len, got);
}

static void end_backup(void *ctx)
{
    struct backup *b = ctx;

    store_backup_end(&b->files);
    free(b);
}

static void send_backup(void *ctx, int result)
{
    struct backup *b = ctx;
    const struct admin_stream stream = {.content_type = "application/x-tar",
                                        .length = result ? 0 : store_backup_size(b->files),
                                        .read = read_backup,
                                        .done = end_backup,
                                        .ctx = b};

    if (result) {
        admin_reply_error(b->reply, result, "%s",
                          result == X4_EBUSY ? "another backup is being made"
                                             : x4_strerror(result));
        end_backup(b);
        return;
    }
    LOG_EVENT(mta_log(b->c->p.mta), mta_wall(b->c->p.mta), EVENT_BACKUP_READ,
              EV_STR("user", admin_reply_user(b->reply)), EV_INT("octets", (int64_t)stream.length));
    admin_reply_stream(b->reply, &stream);
}

static void begin_backup(struct control *c, struct admin_reply *reply)
{
    struct backup *b = calloc(1, sizeof(*b));
    struct store_txn *txn = store_begin(control_store(c));

    if (b)
        *b = (struct backup){.c = c, .reply = reply, .files = store_backup_new()};
    if (!b || !b->files || !txn) {
        store_abandon(&txn);
        if (b)
            store_backup_end(&b->files);
        free(b);
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    store_put_backup(txn, b->files);
    store_commit(&txn, send_backup, b);
}

void control_backup(void *ctx, struct admin_reply *reply)
{
    struct control *c = ctx;

    if (c->roster)
        admin_reply_error(reply, X4_EUNSUPP,
                          "the store is a database: use pg_basebackup or pg_dump");
    else
        begin_backup(c, reply);
}
