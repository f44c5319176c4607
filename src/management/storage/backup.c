/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/backup with a tar archive of the running MTA's SQLite store. A transaction fixes the
 * moment that the backup shows, and the archive is then sent while it is read, without a copy on
 * disk. The last backup that was sent to its end is remembered in a note (a small value in the
 * store), so that an operator can see how old it is. */
#include "store/backup/backup.h"
#include "base/error.h"
#include "conf/directory/index/served.h"
#include "management/common/handlers.h"
#include "management/common/octet_stream.h"
#include "mta/core/notes.h"

#define RUNNING "running"
#define WHOLE   "whole"

static const char is_busy[] = "another backup is being made";
static const char is_database[] = "the store is a database: use x400-backup, which runs pg_dump";

struct backup {
    struct sending out;
    struct store_backup *files;
    json_t *record;  /* for the note */
    bool is_partial; /* The caller has more to save, and says when that is done. */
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

static json_t *record_of(const struct control *c, struct admin_reply *reply)
{
    return json_pack("{s:I, s:s, s:I}", "time-ms", (json_int_t)c->backup.begun_ms, "user",
                     admin_reply_user(reply), "octets", (json_int_t)c->backup.octets);
}

static void remember(struct control *c, json_t *record, bool is_of_site)
{
    struct store_txn *txn = store_begin(control_store(c));

    c->saved_ms = c->backup.begun_ms;
    c->backup.last_ms = is_of_site ? c->backup.begun_ms : c->backup.last_ms;
    if (!txn)
        return;
    mta_note_put(txn, SLICE_LIT(BACKUP_NOTES), SLICE_LIT(BACKUP_LAST), INT64_MAX,
                 json_incref(record));
    if (is_of_site)
        mta_note_put(txn, SLICE_LIT(BACKUP_NOTES), SLICE_LIT(BACKUP_DUE_SINCE), INT64_MAX,
                     json_incref(record));
    store_commit(&txn, NULL, NULL);
}

static void backup_ended(void *ctx, bool is_whole)
{
    const struct backup *b = ctx;
    struct control *c = b->out.task.c;

    c->backup.state = is_whole ? WHOLE : "broken";
    if (is_whole && !b->is_partial && c->admin)
        remember(c, b->record, !conf_next_served(mta_directory(control_mta(c)), NULL));
}

static void send_backup(void *ctx, int result)
{
    struct backup *b = ctx;
    struct control *c = b->out.task.c;
    const uint64_t length = result ? 0 : store_backup_size(b->files);

    if (result) {
        task_refuse(b, result, "%s", result == X4_EBUSY ? is_busy : x4_strerror(result));
        return;
    }
    CONTROL_EVENT(c, EVENT_BACKUP_READ, EV_STR("user", admin_reply_user(b->out.task.reply)),
                  EV_INT("octets", (int64_t)length));
    c->backup =
        (struct backup_attempt){mta_wall(control_mta(c)), RUNNING, length, c->backup.last_ms};
    b->record = task_keep(b, record_of(c, b->out.task.reply));
    task_send(&b->out, &(struct control_octets){"application/x-tar", length, .read = read_backup,
                                                .ended = backup_ended});
}

static void begin_backup(struct control *c, bool is_partial, struct admin_reply *reply)
{
    struct backup *b = task_new(c, reply, sizeof(*b), clear);
    struct store_txn *txn = b ? task_begin(b) : NULL;

    if (!txn)
        return;
    b->is_partial = is_partial;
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

    if (c->cluster_view)
        admin_reply_error(reply, X4_EUNSUPP, "%s", is_database);
    else
        begin_backup(c, admin_query_flag(query, "partial"), reply);
}

void control_complete_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    json_t *record;

    (void)query;
    if (c->cluster_view) /* The caller has had the store from the database. */
        c->backup = (struct backup_attempt){mta_wall(control_mta(c)), WHOLE};
    if (!c->backup.begun_ms || strcmp(c->backup.state, WHOLE) != 0) {
        admin_reply_error(reply, X4_ENOTFOUND, "the store has not been sent to its end");
        return;
    }
    record = record_of(c, reply);
    remember(c, record, true);
    admin_reply_json(reply, record);
}

/* A browser streams a download only from a link, and then the page cannot see a refusal. So it asks
 * here first, where the same rights and the same confirmation are demanded. */
void control_prepare_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;

    (void)query;
    if (c->cluster_view)
        admin_reply_error(reply, X4_EUNSUPP, "%s", is_database);
    else if (c->backup.begun_ms && strcmp(c->backup.state, RUNNING) == 0)
        admin_reply_error(reply, X4_EBUSY, "%s", is_busy);
    else
        admin_reply_json(reply,
                         json_pack("{s:I}", "time-ms", (json_int_t)mta_wall(control_mta(c))));
}

static int read_last(struct store *reader, void *ctx)
{
    return mta_notes_read(reader, BACKUP_NOTES, ((struct task *)ctx)->answer);
}

static void show_state(void *ctx)
{
    const struct task *t = ctx;
    const struct backup_attempt *latest = &t->c->backup;
    json_t *attempt = latest->begun_ms
                          ? json_pack("{s:I, s:s}", "time-ms", (json_int_t)latest->begun_ms,
                                      "state", latest->state)
                          : NULL;

    task_answer(ctx, json_pack("{s:b, s:O*, s:o*}", "possible", !t->c->cluster_view, "last",
                               json_object_get(t->answer, BACKUP_LAST), "attempt", attempt));
}

void control_backup_state(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct task *t = task_with_answer(ctx, reply, json_object());

    (void)query;
    if (t)
        task_read(t, read_last, show_state);
}
