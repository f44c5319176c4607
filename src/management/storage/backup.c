/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/backup with a tar archive of the running MTA's SQLite store. A transaction fixes the
 * moment that the backup shows, and the archive is then sent while it is read, without a copy on
 * disk. */
#include "store/backup/backup.h"
#include "base/error.h"
#include "management/common/handlers.h"
#include "management/common/octet_stream.h"

struct backup {
    struct task task;
    struct store_backup *files;
};

/* A backup reads the store's files directly. It uses the reading thread, but not that thread's
 * connection to the store. */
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

static void clear(void *ctx)
{
    store_backup_end(&((struct backup *)ctx)->files);
}

static void send_backup(void *ctx, int result)
{
    struct backup *b = ctx;
    const uint64_t length = result ? 0 : store_backup_size(b->files);

    if (result) {
        task_refuse(b, result, "%s",
                    result == X4_EBUSY ? "another backup is being made" : x4_strerror(result));
        return;
    }
    CONTROL_EVENT(b->task.c, EVENT_BACKUP_READ, EV_STR("user", admin_reply_user(b->task.reply)),
                  EV_INT("octets", (int64_t)length));
    task_send(b, &(struct control_octets){"application/x-tar", length, .read = read_backup});
}

static void begin_backup(struct control *c, struct admin_reply *reply)
{
    struct backup *b = task_new(c, reply, sizeof(*b), clear);
    struct store_txn *txn = b ? task_begin(b) : NULL;

    if (!txn)
        return;
    b->files = store_backup_new();
    if (b->files)
        store_put_backup(txn, b->files);
    else
        store_fail(txn, X4_ENOMEM);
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
