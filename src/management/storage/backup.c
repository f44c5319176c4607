/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/backup with a tar archive of the running MTA's SQLite store. A transaction takes a
 * snapshot, a reader thread checks and compacts it, and the archive is then sent while it is read.
 * The last good backup, and any failure since, are recorded in notes (key-value records in the
 * store), from which attention/watch/backups.c raises its alerts. */
#include "store/backup/backup.h"
#include "base/error.h"
#include "base/units.h"
#include "conf/directory/index/served.h"
#include "management/common/handlers.h"
#include "management/common/octet_stream.h"
#include "management/storage/storage.h"
#include "mta/core/notes.h"

#define RUNNING "running"
#define WHOLE   "whole"
#define BROKEN  "broken"

/* Disk space to keep free in addition to minimum-free-disk, for mail that arrives during a
 * backup. */
enum { SPARE_MIB = 64 };

static const char busy_message[] = "another backup is in progress";
static const char postgresql_message[] =
    "the store is a PostgreSQL database: use x400-backup, which runs pg_dump";

struct backup {
    struct sending out;
    struct store_backup *files;
    json_t *record;  /* stored when the backup succeeds */
    bool is_partial; /* The client has more files to save, and reports completion separately. */
    bool is_raw;
    struct store *store;
    int64_t keep_free;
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

/* Each cluster node backs up its own files and gateways, so failures are recorded per node. */
const char *control_backup_failure_key(const struct control *c, char key[CONTROL_TEXT])
{
    if (!c->cluster_view)
        return BACKUP_FAILED;
    snprintf(key, CONTROL_TEXT, BACKUP_FAILED " %s", c->p.node);
    return key;
}

void control_copy_backup_reason(char to[CONTROL_TEXT], const char *text)
{
    snprintf(to, CONTROL_TEXT, "%s", text);
    for (; *to; to++) {
        if (*to == '\n')
            *to = ' ';
        else if (*to < ' ' || *to > '~')
            *to = '?';
    }
}

static json_t *failure_json(const struct backup_failure *failure)
{
    return json_pack("{s:s, s:b, s:s*}", "reason", failure->reason, "store-only",
                     failure->is_store_only, "damage", *failure->damage ? failure->damage : NULL);
}

/* The alert is raised from memory, because a damaged store may be unable to save the note. */
static void record_failure(struct control *c, const char *reason, bool is_store_only)
{
    struct backup_failure *failure = &c->backup_failure;
    const bool has_site_failed = *failure->reason && !failure->is_store_only;
    char key[CONTROL_TEXT];

    failure->is_known = true;
    failure->is_store_only = is_store_only && !has_site_failed;
    control_copy_backup_reason(failure->reason, *reason ? reason : "no reason was given");
    mta_note_save(control_mta(c), SLICE_LIT(BACKUP_NOTES),
                  slice_str(control_backup_failure_key(c, key)), INT64_MAX, failure_json(failure));
}

static void clear_failure(struct control *c, struct store_txn *txn)
{
    char key[CONTROL_TEXT];

    c->backup_failure = (struct backup_failure){.is_known = true};
    store_delete_note(txn, SLICE_LIT(BACKUP_NOTES), slice_str(control_backup_failure_key(c, key)));
}

static void record_success(struct control *c, json_t *record, bool is_site_backup)
{
    struct store_txn *txn = store_begin(control_store(c));

    c->saved_ms = c->backup.begun_ms;
    if (is_site_backup)
        c->backup.last_ms = c->backup.begun_ms;
    if (!txn)
        return;
    mta_note_put(txn, SLICE_LIT(BACKUP_NOTES), SLICE_LIT(BACKUP_LAST), INT64_MAX,
                 json_incref(record));
    if (is_site_backup)
        mta_note_put(txn, SLICE_LIT(BACKUP_NOTES), SLICE_LIT(BACKUP_DUE_SINCE), INT64_MAX,
                     json_incref(record));
    if (is_site_backup || c->backup_failure.is_store_only)
        clear_failure(c, txn);
    store_commit(&txn, NULL, NULL);
}

static void backup_ended(void *ctx, bool is_whole)
{
    const struct backup *b = ctx;
    struct control *c = b->out.task.c;
    const bool is_verified = !b->is_raw && !c->backup.is_damaged;

    c->backup.state = is_whole ? WHOLE : BROKEN;
    if (is_whole && is_verified && !b->is_partial && c->admin)
        record_success(c, b->record, !conf_next_served(mta_directory(control_mta(c)), NULL));
}

static void send_backup(struct backup *b)
{
    struct control *c = b->out.task.c;
    const uint64_t length = store_backup_size(b->files);

    CONTROL_EVENT(c, EVENT_BACKUP_READ, EV_STR("user", admin_reply_user(b->out.task.reply)),
                  EV_INT("octets", (int64_t)length));
    c->backup.octets = length;
    b->record = task_keep(b, record_of(c, b->out.task.reply));
    task_send(&b->out, &(struct control_octets){"application/x-tar", length, .read = read_backup,
                                                .ended = backup_ended});
}

static int compact(struct store *reader, void *ctx)
{
    const struct backup *b = ctx;

    return store_backup_compact(b->files, b->store, reader, b->keep_free);
}

/* If the store is damaged or its disk is nearly full, it is sent uncompacted, because that is when
 * a backup is most needed. */
static void compacted(void *ctx, int result)
{
    struct backup *b = ctx;
    struct control *c = b->out.task.c;
    const char *problem = store_backup_problem(b->files);

    if (!*problem)
        problem = x4_strerror(result);
    if (result == X4_ESTATE || control_is_unanswered(result)) {
        c->backup.state = BROKEN;
        task_refuse(b, result, "the backup was cancelled: %s", problem);
        return;
    }
    if (result)
        control_copy_backup_reason(c->backup.problem, problem);
    c->backup.is_damaged = result == X4_EDAMAGED;
    if (c->backup.is_damaged) {
        control_copy_backup_reason(c->backup_failure.damage, problem);
        record_failure(c, problem, true);
    }
    send_backup(b);
}

static void snapshot_taken(void *ctx, int result)
{
    struct backup *b = ctx;
    struct control *c = b->out.task.c;

    if (result) {
        task_refuse(b, result, "%s", result == X4_EBUSY ? busy_message : x4_strerror(result));
        return;
    }
    c->backup =
        (struct backup_attempt){mta_wall(control_mta(c)), RUNNING, .last_ms = c->backup.last_ms};
    if (b->is_raw) {
        send_backup(b);
        return;
    }
    b->store = control_store(c);
    b->keep_free = (conf_int(mta_server(control_mta(c)), "minimum-free-disk") + SPARE_MIB) * MIB;
    b->out.task.lane = STORE_FETCH_BACKUP;
    task_try_read(b, compact, compacted);
}

static void begin_backup(struct control *c, const struct admin_query *query,
                         struct admin_reply *reply)
{
    struct backup *b = task_new(c, reply, sizeof(*b), clear);
    struct store_txn *txn;

    if (!b)
        return;
    txn = task_begin(b);
    if (!txn)
        return;
    b->is_partial = admin_query_flag(query, "partial");
    b->is_raw = admin_query_flag(query, "raw");
    b->files = store_backup_new();
    if (b->files)
        store_put_backup(txn, b->files);
    else
        store_fail(txn, X4_ENOMEM);
    store_commit(&txn, snapshot_taken, b);
}

void control_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;

    if (c->cluster_view)
        admin_reply_error(reply, X4_EUNSUPP, "%s", postgresql_message);
    else
        begin_backup(c, query, reply);
}

void control_complete_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    const bool lacks_services = admin_query_flag(query, "store-only") &&
                                conf_next_served(mta_directory(control_mta(c)), NULL);
    json_t *record;

    if (c->cluster_view) /* In a cluster, the client dumps the database directly. */
        c->backup = (struct backup_attempt){mta_wall(control_mta(c)), WHOLE};
    if (!c->backup.begun_ms || strcmp(c->backup.state, WHOLE) != 0) {
        admin_reply_error(reply, X4_ENOTFOUND, "the backup has not been downloaded completely");
        return;
    }
    if (c->backup.is_damaged) {
        admin_reply_error(reply, X4_EDAMAGED, "the backup is damaged: %s", c->backup.problem);
        return;
    }
    record = record_of(c, reply);
    record_success(c, record, !lacks_services);
    admin_reply_json(reply, record);
}

void control_fail_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;

    if (admin_query_flag(query, "damaged"))
        control_copy_backup_reason(c->backup_failure.damage, "x400d --check failed");
    record_failure(c, admin_query_text(query, "reason"), admin_query_flag(query, "store-only"));
    admin_reply_json(reply, failure_json(&c->backup_failure));
}

/* A browser streams a download only from a link, and then the page cannot see a refusal. So it asks
 * here first, where the same rights and the same confirmation are demanded. */
void control_prepare_backup(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const struct control *c = ctx;

    (void)query;
    if (c->cluster_view)
        admin_reply_error(reply, X4_EUNSUPP, "%s", postgresql_message);
    else if (c->backup.begun_ms && strcmp(c->backup.state, RUNNING) == 0)
        admin_reply_error(reply, X4_EBUSY, "%s", busy_message);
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
    json_t *attempt = NULL;

    if (latest->begun_ms)
        attempt = json_pack("{s:I, s:s}", "time-ms", (json_int_t)latest->begun_ms, "state",
                            latest->state);
    if (*latest->problem)
        json_object_set_new(attempt, latest->is_damaged ? "damage" : "not-compacted",
                            json_string(latest->problem));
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
