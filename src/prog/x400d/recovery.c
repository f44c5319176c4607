/* SPDX-License-Identifier: Apache-2.0 */
/* x400d --check, which reads a whole store, lists what is damaged and says how to remove it, and
 * x400d --restore, which makes a store from a backup and checks it in the same way. It also
 * prepares x400d --inquiry, a start on an existing store that moves no mail. */
#include "prog/x400d/recovery.h"

#include "base/compare.h"
#include "base/error.h"
#include "base/json_time.h"
#include "base/units.h"
#include "confine/confine.h"
#include "confine/privileges.h"
#include "management/storage/storage.h"
#include "mta/core/notes.h"
#include "mta/spool/damage.h"
#include "os/clock/clock.h"
#include "os/file/temporary.h"
#include "prog/x400d/revocations.h"
#include "store/backup/backup.h"
#include "store/backup/restore.h"
#include "store/batch.h"
#include "store/inspect.h"
#include "store/numbered.h"
#include "store/sqlite/wal_audit.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

int recovery_fail(int error, const char *subject, const char *text)
{
    fflush(stdout);
    fprintf(stderr, "x400d: %s: %s\n", subject, text);
    return error;
}

/* Root must not make files in the store, because the daemon's user could not open them. */
int recovery_become_user(struct daemon *d)
{
    const int error =
        geteuid() ? X4_OK : privileges_drop(conf_str(&d->node, "user"), d->why, sizeof(d->why));

    confine_memory(conf_bool(&d->node, "core-dumps"));
    return error ? recovery_fail(error, d->config, d->why) : X4_OK;
}

/* ---- checking -------------------------------------------------------------------------------- */

enum { ADVISED_MAX = 100000, OBJECTS_AT_ONCE = 64 };

/* What a scan has said of one object. Its content is read after the scan, because a long read
 * within it would keep the write-ahead log from shrinking. */
struct examined {
    int64_t object_id;
    uint64_t content_len;
    char name[DAEMON_TEXT];
    int error;      /* of reading its envelope */
    uint64_t sound; /* how much of its content was checked with the envelope */
};

struct portion {
    int64_t ids[OBJECTS_AT_ONCE];
    struct examined objects[OBJECTS_AT_ONCE];
    size_t count;
};

static bool take_object(void *portion, const struct store_object_summary *kept)
{
    struct portion *p = portion;
    struct examined *e = &p->objects[p->count];
    const bool one = slice_eq(kept->first_mailbox, kept->last_mailbox);

    e->object_id = kept->object_id;
    e->content_len = kept->content_len;
    snprintf(e->name, sizeof(e->name), "%.*s%s%s%.*s%s%.*s", SLICE_ARG(kept->mts_id),
             kept->queued ? ", in the queue" : "", kept->first_mailbox.len ? ", in " : "",
             SLICE_ARG(kept->first_mailbox), one ? "" : " ... ",
             one ? 0 : (int)kept->last_mailbox.len, one ? "" : (const char *)kept->last_mailbox.p);
    for (char *c = e->name; *c; c++) { /* A peer has chosen the identifier. */
        if ((unsigned char)*c < ' ' || *c == '\x7f')
            *c = '?';
    }
    p->ids[p->count++] = kept->object_id;
    return p->count < OBJECTS_AT_ONCE;
}

static bool take_row(void *portion, const struct store_row *row)
{
    struct examined *e = &((struct portion *)portion)->objects[row->index];

    e->error = row->error;
    e->sound = row->head.len;
    return true;
}

struct findings {
    const char *name;
    bool advises; /* whether to print advice on removing damaged messages */
    bool opened;
    const struct store_restore *restore; /* the restore that created the store, or NULL */
    bool unsound;                        /* The damage is not limited to individual messages. */
    size_t objects;
    size_t contents, envelopes, items; /* counts of damaged records */
    /* sorted IDs of objects with a damaged content or envelope */
    struct buf object_ids;
};

/* Returns an error that ends the check. A running MTA may have deleted the object meanwhile. */
static int tell_finding(int error, const char *part, const struct examined *e, size_t *count)
{
    if (error != X4_EDAMAGED && error != X4_EIO)
        return error == X4_ENOTFOUND ? X4_OK : error;
    printf("%s %s: %s\n", part, error == X4_EIO ? "unreadable" : "damaged or missing", e->name);
    ++*count;
    return X4_OK;
}

static int check_object(struct store *store, const struct examined *e, struct findings *found)
{
    const size_t known = found->envelopes + found->contents;
    int error = tell_finding(e->error, "envelope", e, &found->envelopes);

    if (!error)
        error = tell_finding(store_check_content(store, e->object_id, e->sound, e->content_len),
                             "content", e, &found->contents);
    if (found->envelopes + found->contents > known)
        buf_slice(&found->object_ids, slice_make(&e->object_id, sizeof(e->object_id)));
    found->objects++;
    return error;
}

static int check_objects(struct store *store, struct findings *found)
{
    struct portion p = {.count = 0};
    struct store_rows_wanted wanted = {STORE_OF_OBJECTS, p.ids, 0, STORE_PART_HEAD,
                                       .past_errors = true};
    int error;

    do {
        const int64_t after = p.count ? p.ids[p.count - 1] : 0;

        p.count = 0;
        error = store_scan_objects(store, after, take_object, &p);
        wanted.count = p.count;
        if (!error)
            error = store_get_rows(store, &wanted, take_row, &p);
        for (size_t i = 0; !error && i < p.count; i++)
            error = check_object(store, &p.objects[i], found);
    } while (!error && p.count == OBJECTS_AT_ONCE);
    return error;
}

static bool needs_advice(const struct findings *found, int64_t object_id)
{
    const struct slice ids = buf_view(&found->object_ids);

    return found->advises && ids.len &&
           bsearch(&object_id, ids.p, ids.len / sizeof(object_id), sizeof(object_id),
                   compare_int64);
}

static bool check_item(void *ctx, const struct store_queued *queued)
{
    struct findings *found = ctx;
    const long long id = queued->item.id;
    const bool is_damaged = mta_damage_in_recipients(queued->item.recipients);

    if (is_damaged)
        printf("recipients damaged: item %lld\n", id);
    found->items += is_damaged;
    if (is_damaged && found->advises)
        printf("to remove it: x400ctl queue delete %lld\n", id);
    else if (needs_advice(found, queued->item.object_id))
        printf(
            "to bounce it: x400ctl queue return %lld; if that fails: x400ctl queue delete %lld\n",
            id, id);
    return true;
}

static bool advise_on_entry(void *ctx, const struct store_delivery *row)
{
    if (needs_advice(ctx, row->object_id))
        control_advise_on_entry(row, stdout);
    return true;
}

static int check_mail(struct store *store, struct findings *found)
{
    int error;

    buf_init(&found->object_ids, ADVISED_MAX * sizeof(int64_t));
    error = check_objects(store, found);
    if (!error)
        error = store_scan_items(store, check_item, found);
    if (!error && found->advises && found->object_ids.len)
        error = store_scan_all_deliveries(store, advise_on_entry, found);
    buf_free(&found->object_ids);
    return error;
}

/* Closes the store. */
static int check(struct store **store, struct findings *found)
{
    char text[DAEMON_TEXT];
    int error = store_check(*store, text, sizeof(text));
    bool damaged;

    if (error == X4_EIO) {
        printf("%s: %s\n", found->name, text);
        found->unsound = true;
    }
    if (!error || error == X4_EIO)
        error = check_mail(*store, found);
    store_close(store);
    if (error)
        return recovery_fail(found->unsound ? X4_EDAMAGED : error, found->name, x4_strerror(error));
    damaged = found->unsound || found->contents || found->envelopes || found->items;
    printf("%s: %s; messages, reports and probes: %zu, with a damaged content: %zu,"
           " with a damaged envelope: %zu\n",
           found->name, damaged ? "DAMAGED" : "in order", found->objects, found->contents,
           found->envelopes);
    return damaged ? X4_EDAMAGED : X4_OK;
}

static void note_result(void *ctx, int result)
{
    *(int *)ctx = result;
}

static bool note_arrival(void *ctx, const struct store_queued *queued)
{
    int64_t *latest_ms = ctx;

    if (queued->object.arrival_ms > *latest_ms)
        *latest_ms = queued->object.arrival_ms;
    return true;
}

/* Returns the note that puts the queued items in doubt (mta/spool/restored.h). If some of them
 * cannot be read, it covers all that arrived before the restore. */
static json_t *describe_queued(struct store *store, int64_t now_ms)
{
    int64_t latest_ms = 0;

    if (store_scan_items(store, note_arrival, &latest_ms) && latest_ms < now_ms)
        latest_ms = now_ms;
    return json_pack("{s:I}", "arrival-ms", (json_int_t)latest_ms);
}

/* Skips sequence numbers, because P7 users may have seen numbers assigned after the backup was
 * taken. Also stores notes that raise an alert at the next start, and give companion services the
 * time range that was lost. */
static int mark_as_restored(struct store *store, const struct store_restore *restore)
{
    const int64_t made_s = restore->made_s;
    const struct slice topic = SLICE_LIT(BACKUP_NOTES);
    const int64_t now = clock_wall_ms();
    const int64_t made_ms = made_s > 0 && made_s <= now / SECOND_MS ? made_s * SECOND_MS : now;
    struct store_txn *txn = store_begin(store);
    int result = X4_ENOMEM;

    if (txn) {
        store_skip_numbers(txn, now);
        mta_note_put(txn, topic, SLICE_LIT(BACKUP_LOST_SPAN), INT64_MAX,
                     json_pack("{s:o, s:o}", "from", time_json(made_ms), "until", time_json(now)));
        mta_note_put(
            txn, topic, SLICE_LIT(BACKUP_DUE_SINCE), INT64_MAX,
            json_pack("{s:I, s:b}", "time-ms", (json_int_t)made_ms, "restored", made_ms < now));
        mta_note_put(txn, topic, SLICE_LIT(BACKUP_ALARM), INT64_MAX, json_object());
        mta_note_put(txn, topic, SLICE_LIT(BACKUP_QUEUED), INT64_MAX, describe_queued(store, now));
        store_delete_note(txn, topic, SLICE_LIT(BACKUP_FAILED));
        revocations_carry_over(restore->directory, txn);
        store_commit(&txn, note_result, &result);
        store_flush(store);
    }
    return result;
}

static int open_and_check(struct daemon *d, const struct store_params *params,
                          struct findings *found)
{
    struct store *store;
    const int error = store_open(params, &store, d->why, sizeof(d->why));

    found->opened = !error;
    if (!error && found->restore && mark_as_restored(store, found->restore) != X4_OK) {
        printf("%s: cannot advance the sequence number counters\n", found->name);
        found->unsound = true;
    }
    return error ? recovery_fail(error == X4_EIO ? X4_EDAMAGED : error, found->name, d->why)
                 : check(&store, found);
}

/* Looks for damage in the write-ahead log. Returns false if the store must not be opened, because
 * that would replace the log's index, which the next start needs to find the damage. */
static bool check_log(const struct storage *s, int *error)
{
    const char *name = s->name, *path = s->file;
    struct log_audit audit = {.files = &files_system, .database = path};
    const int rc = log_audit_run(&audit);

    *error = audit.damaged || audit.has_copy ? X4_EDAMAGED : X4_OK;
    if (rc < 0) {
        *error = recovery_fail(x4_error_of_errno(-rc), name, strerror(-rc));
        return false;
    }
    if (audit.has_copy)
        printf("%s: commits were lost at an earlier start: see event 20104, then %s\n", name,
               log_audit_advice(audit.files, path));
    if (audit.lost && audit.is_empty)
        printf("%s-wal: missing or empty: starting x400d will lose %lld or more commits; if the "
               "log was moved, put it back first\n",
               path, (long long)audit.lost);
    else if (audit.lost)
        printf("%s-wal: damaged or truncated at byte %lld: starting x400d will lose %lld or more "
               "commits; a copy of the log will be saved%s\n",
               path, (long long)audit.damaged_at, (long long)audit.lost,
               audit.has_copy ? " only if the earlier copy is moved away first" : "");
    else if (audit.damaged)
        printf("%s-wal: damaged at byte %lld: starting x400d will repair it without data loss\n",
               path, (long long)audit.damaged_at);
    if (audit.damaged)
        printf("%s: DAMAGED; check the rest of the store after the next start\n", name);
    return !audit.damaged;
}

int recovery_check(struct daemon *d)
{
    char history[PATH_MAX];
    const struct database_params database = {.history = storage_history_path(history),
                                             .asks_other_servers = true};
    const struct store_params params = {.engine = d->storage.engine,
                                        .directory = conf_str(&d->node, "store"),
                                        .database = &database,
                                        .read_only = true};
    struct findings found = {.name = d->storage.name, .advises = true};
    int error = recovery_become_user(d);

    if (error || (params.engine == &engine_sqlite && !check_log(&d->storage, &error)))
        return error;
    found.unsound = error == X4_EDAMAGED;
    return open_and_check(d, &params, &found);
}

/* ---- restoring ------------------------------------------------------------------------------- */

/* The user of the daemon cannot make its own directory in /var/lib. */
int recovery_make_directory(struct daemon *d)
{
    const char *user = conf_str(&d->node, "user");

    if (geteuid() != 0 || !user || mkdir(d->storage.name, S_IRWXU) != 0 ||
        lchown(d->storage.name, privileges_user(user), privileges_group(user)) == 0)
        return X4_OK;
    return recovery_fail(X4_EDENIED, d->storage.name, strerror(errno));
}

/* The unpacked store is opened for writing, because that upgrades one of an older release, and
 * marks the contents that a truncated backup lacks. */
static int unpack_and_check(struct daemon *d, struct store_restore *r, FILE *backup,
                            const char *path, bool force)
{
    const struct store_params params = {
        .engine = &engine_sqlite, .directory = r->unpacked, .owner = d->name};
    int error = store_restore_unpack(r, backup);
    struct findings found = {.name = path, .restore = r, .unsound = r->is_altered};
    bool usable = error == X4_EDAMAGED;

    if (error)
        error = recovery_fail(error == X4_ESYNTAX ? X4_EDAMAGED : error, path, r->text);
    if (!error || r->is_altered || (usable && force)) {
        error = open_and_check(d, &params, &found);
        usable = found.opened;
    }
    if (error == X4_EDAMAGED && usable && force)
        return X4_OK;
    if (error == X4_EDAMAGED && found.opened && !found.unsound)
        recovery_fail(error, "nothing was restored",
                      "the backup is complete, but the messages listed above are damaged (possibly "
                      "before the backup was taken); use --force to restore everything else; "
                      "damaged messages are never sent or shown");
    else if (error == X4_EDAMAGED)
        recovery_fail(error, "nothing was restored",
                      usable ? "use a different backup, or specify --force to restore the "
                               "undamaged parts of this one"
                             : "use a different backup");
    return error;
}

int recovery_check_unpacked(struct daemon *d, struct store_restore *restore, const char *name)
{
    const struct store_params params = {
        .engine = &engine_sqlite, .directory = restore->unpacked, .owner = d->name};

    return open_and_check(d, &params, &(struct findings){.name = name, .restore = restore});
}

static int restore_from(struct daemon *d, FILE *backup, const char *path, bool force)
{
    struct temporary unpacked = {0};
    struct store_restore r;
    int error = store_restore_begin(&r, d->storage.name, d->name);

    if (error)
        recovery_fail(error, "nothing was restored", r.text);
    else if (!temporary_begin(&unpacked, r.unpacked))
        error = recovery_fail(X4_EIO, "nothing was restored", strerror(errno));
    else
        error = unpack_and_check(d, &r, backup, path, force);
    if (!error && (error = store_restore_take(&r)))
        recovery_fail(error, "nothing was restored", r.text);
    temporary_end(&unpacked);
    store_restore_end(&r);
    if (!error)
        printf("%s: restored from %s\n", d->storage.name, path);
    fflush(stdout);
    return error;
}

/* The backup is opened before we give up root's rights, because perhaps only root may read it. */
int recovery_restore(struct daemon *d, const char *path, bool force)
{
    const bool piped = strcmp(path, "-") == 0;
    FILE *backup;
    int error;

    if (d->storage.engine != &engine_sqlite)
        return recovery_fail(X4_ECONFIG, d->storage.name,
                             "the store is in PostgreSQL: use pg_restore");
    backup = piped ? stdin : fopen(path, "rbe");
    if (!backup)
        return recovery_fail(X4_ENOTFOUND, path, strerror(errno));
    error = recovery_make_directory(d);
    if (!error)
        error = recovery_become_user(d);
    if (!error)
        error = restore_from(d, backup, piped ? "standard input" : path, force);
    if (!piped)
        fclose(backup);
    return error;
}

/* ---- an inquiry ------------------------------------------------------------------------------ */

int recovery_check_exists(const struct storage *s)
{
    return access(s->file, F_OK) == 0 ? X4_OK : recovery_fail(X4_ECONFIG, s->file, strerror(errno));
}

/* The store must exist, because a start would make an empty one, and every query would find
 * nothing. For a database this is tested later, when it is opened as the user of the daemon. */
int recovery_prepare_inquiry(struct daemon *d)
{
    int error, damage;

    d->inquiry = true;
    if (d->storage.engine != &engine_sqlite)
        return X4_OK;
    error = recovery_check_exists(&d->storage);
    /* An inquiry cannot repair the log, so the operator must know that it may show less. */
    if (!error && !check_log(&d->storage, &damage))
        fflush(stdout);
    return error;
}
