/* SPDX-License-Identifier: Apache-2.0 */
/* Backup of the running MTA: the state of the store at one moment, sent while it is read. */

#include "base/error.h"
#include "management/common/fetch.h"
#include "management/common/handlers.h"

#include <stdlib.h>

struct backup {
    struct control *c;
    struct admin_reply *reply;
    struct store_backup *files;
};

/* The backup has its own files, and needs only the thread. */
static int read_backup(struct store *reader, void *ctx, uint64_t offset, uint8_t *to, size_t len)
{
    const struct backup *b = ctx;

    (void)reader;
    for (size_t at = 0, got; at < len; at += got) {
        const int error = store_backup_read(b->files, offset + at, to + at, len - at, &got);

        if (error || !got)
            return error ? error : X4_EIO;
    }
    return X4_OK;
}

static void end_backup(void *ctx, int error)
{
    struct backup *b = ctx;

    (void)error; /* the client sees that the archive is too short */
    store_backup_end(&b->files);
    free(b);
}

static void send_backup(void *ctx, int result)
{
    struct backup *b = ctx;
    const struct control_octets tar = {.content_type = "application/x-tar",
                                       .length = result ? 0 : store_backup_size(b->files),
                                       .read = read_backup,
                                       .end = end_backup,
                                       .ctx = b};

    if (result) {
        admin_reply_error(b->reply, result, "%s",
                          result == X4_EBUSY ? "another backup is being made"
                                             : x4_strerror(result));
        end_backup(b, result);
        return;
    }
    LOG_EVENT(mta_log(b->c->p.mta), mta_wall(b->c->p.mta), EVENT_BACKUP_READ,
              EV_STR("user", admin_reply_user(b->reply)), EV_INT("octets", (int64_t)tar.length));
    control_reply_octets(b->c, b->reply, &tar);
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

void control_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;

    (void)query;
    if (c->cluster_view)
        admin_reply_error(reply, X4_EUNSUPP,
                          "the store is a database: use pg_basebackup or pg_dump");
    else
        begin_backup(c, reply);
}
