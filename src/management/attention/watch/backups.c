/* SPDX-License-Identifier: Apache-2.0 */
/* Alerts for overdue or failed backups, for overdue copies to a standby host and for restores, and
 * the backup age metric (backups.h). */
#include "management/attention/watch/backups.h"

#include "base/quantity.h"
#include "base/units.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/storage/storage.h"
#include "mta/core/notes.h"
#include "mta/spool/restored.h"
#include "store/backup/backup.h"
#include "store/database.h"

#include <stdio.h>

/* Events may expire after a day, so the restore event is repeated until it is acknowledged. */
enum { REPEAT_MS = 12 * HOUR_MS };

/* A site that has never been backed up gets no alert for this long, to allow for its setup. */
enum { SETTING_UP_DAYS = 7 };

/* The note about "x400-backup copy": {reported-ms, due-ms, failure}. It has no due-ms if the copies
 * are no longer monitored. There is one for the whole site, so that the alert also appears if the
 * copies are not resumed after a takeover. */
#define COPY_NOTE "copy"

/* After x400d has been down, the timer gets this long to make a copy. */
enum { FIRST_COPY_MS = 15 * MINUTE_MS };

struct backup_watch {
    struct task task;
    json_t *notes;
    json_t *fetched; /* owned by the reader thread during a read */
    int64_t read_at; /* monotonic time of the next read; 0 until the first has succeeded */
    int64_t losses;  /* the last result of control_count_losses() */
    int64_t started_at;
};

/* A member of the notes that is computed when they are read. It has the API type LastLoss. */
#define LAST_LOSS "last-loss"

static int64_t time_of(const char *text)
{
    return instant_read(text, 0, 0).ms;
}

static void add_loss(json_t *notes, int64_t until_ms, bool is_certain)
{
    const int64_t known_ms = x4_json_int(json_object_get(notes, LAST_LOSS), "until-ms");

    if (until_ms > known_ms || (until_ms == known_ms && is_certain))
        json_object_set_new(
            notes, LAST_LOSS,
            json_pack("{s:I, s:b}", "until-ms", (json_int_t)until_ms, "certain", is_certain));
}

/* Widens BACKUP_LOST_SPAN so that it covers all unacknowledged losses of commits. LAST_LOSS also
 * counts the acknowledged ones. */
static bool add_lost_commits(void *notes, const struct store_note *note)
{
    const json_t *span = json_object_get(notes, BACKUP_LOST_SPAN);
    const bool is_unacknowledged = note->until_ms > INT64_MAX / 2;
    struct mta_loss loss;
    const char *first = x4_json_text_or(span, "from", loss.from);
    const char *last = x4_json_text_or(span, "until", loss.until);

    if (!mta_loss_read(note, &loss))
        return true;
    add_loss(notes, loss.until_ms, !slice_has_prefix(note->key, DATABASE_LOSS_POSSIBLE));
    if (!is_unacknowledged)
        return true;
    if (strcmp(loss.from, first) < 0)
        first = loss.from;
    if (strcmp(loss.until, last) > 0)
        last = loss.until;
    json_object_set_new(notes, BACKUP_LOST_SPAN,
                        json_pack("{s:s, s:s}", "from", first, "until", last));
    return true;
}

static int read_notes(struct store *reader, void *watch)
{
    json_t *notes = ((struct backup_watch *)watch)->fetched;
    const int error = mta_notes_read(reader, BACKUP_NOTES, notes);
    const char *restored = x4_json_text(json_object_get(notes, BACKUP_LOST_SPAN), "until");

    if (restored)
        add_loss(notes, time_of(restored), true);
    return error;
}

/* Reads the backup notes in a cluster, where any node may have made a backup. Notes about a restore
 * are ignored, because they can only have been copied from an earlier SQLite store. */
static int read_shared_notes(struct store *reader, void *watch)
{
    const struct store_note_range losses = {.topic = SLICE_LIT(DATABASE_LOSSES)};
    json_t *notes = ((struct backup_watch *)watch)->fetched;
    const int error = read_notes(reader, watch);

    json_object_del(notes, BACKUP_ALARM);
    json_object_del(notes, BACKUP_LOST_SPAN);
    json_object_del(notes, LAST_LOSS);
    if (error)
        return error;
    return store_scan_notes(reader, &losses, add_lost_commits, notes);
}

/* Loads the last backup failure once. After that, storage/backup.c updates it in memory. */
static void load_failure(struct control *c, const json_t *notes)
{
    struct backup_failure *failure = &c->backup_failure;
    char key[CONTROL_TEXT];
    const json_t *note = json_object_get(notes, control_backup_failure_key(c, key));

    if (failure->is_known)
        return;
    failure->is_known = true;
    snprintf(failure->damage, sizeof(failure->damage), "%s", x4_json_text_or(note, "damage", ""));
    failure->is_store_only = json_is_true(json_object_get(note, "store-only"));
    snprintf(failure->reason, sizeof(failure->reason), "%s", x4_json_text_or(note, "reason", ""));
}

static int64_t copy_reported_ms(const json_t *notes)
{
    return x4_json_int(json_object_get(notes, COPY_NOTE), "reported-ms");
}

static void notes_fetched(void *ctx, int result)
{
    struct backup_watch *w = ctx;
    struct control *c = w->task.c;

    if (result)
        return;
    w->read_at = control_now(c) + REPEAT_MS;
    /* The read may have begun before the latest report was stored. */
    if (copy_reported_ms(w->fetched) < copy_reported_ms(w->notes))
        json_object_del(w->fetched, COPY_NOTE);
    json_object_update(w->notes, w->fetched);
    load_failure(c, w->fetched);
    c->lost_span = json_object_get(w->notes, BACKUP_LOST_SPAN);
    c->last_loss = json_object_get(w->notes, LAST_LOSS);
    if (json_object_get(w->fetched, BACKUP_ALARM))
        CONTROL_EVENT(c, EVENT_STORE_RESTORED,
                      EV_STR("from", x4_json_text_or(c->lost_span, "from", "")),
                      EV_STR("until", x4_json_text_or(c->lost_span, "until", "")));
}

/* Returns the time since which the store has not been backed up, or 0 if unknown. For a restored
 * store this is the time of the restored backup, which contains no record of itself. */
static int64_t unsaved_since(const struct control *c)
{
    const json_t *notes = c->backup_watch ? c->backup_watch->notes : NULL;
    const int64_t due_ms = x4_json_int(json_object_get(notes, BACKUP_DUE_SINCE), "time-ms");

    return due_ms > c->backup.last_ms ? due_ms : c->backup.last_ms;
}

/* A time that was recorded while the clock was ahead would suppress the alert until that date. The
 * tolerance is for the clocks of other nodes. */
static bool is_in_future(const struct control *c, int64_t time_ms)
{
    return time_ms > mta_wall(c->p.mta) + HOUR_MS;
}

static void reset_backup_age(struct backup_watch *w)
{
    struct store_txn *txn = store_begin(control_store(w->task.c));
    json_t *note;

    if (!txn)
        return;
    note = json_pack("{s:I}", "time-ms", (json_int_t)mta_wall(control_mta(w->task.c)));
    json_object_set(w->notes, BACKUP_DUE_SINCE, note);
    mta_note_put(txn, SLICE_LIT(BACKUP_NOTES), SLICE_LIT(BACKUP_DUE_SINCE), INT64_MAX, note);
    store_commit(&txn, NULL, NULL);
}

static void wake(void *ctx)
{
    struct backup_watch *w = ctx;
    struct control *c = w->task.c;
    const bool was_clock_ahead = is_in_future(c, unsaved_since(c));

    task_wake_in(w, MINUTE_MS);
    if (is_in_future(c, c->backup.last_ms))
        c->backup.last_ms = mta_wall(c->p.mta);
    if (w->read_at && (!unsaved_since(c) || was_clock_ahead))
        reset_backup_age(w);
    if (w->task.is_reading)
        return;
    if (!c->cluster_view && control_now(c) < w->read_at)
        return;
    json_object_clear(w->fetched);
    task_try_read(w, c->cluster_view ? read_shared_notes : read_notes, notes_fetched);
}

struct backup_watch *backup_watch_new(struct control *c)
{
    struct backup_watch *w = task_new_with_timer(c, NULL, sizeof(*w), NULL, wake);

    if (w && !mta_is_inquiry(control_mta(c))) {
        w->notes = task_keep(w, json_object());
        w->fetched = task_keep(w, json_object());
        w->started_at = control_now(c);
        /* Read synchronously, so that the first answers already show a restore. */
        notes_fetched(w, (c->cluster_view ? read_shared_notes : read_notes)(control_store(c), w));
        task_wake_in(w, w->read_at ? MINUTE_MS : 0);
    }
    return w;
}

void backup_watch_follow_losses(struct backup_watch *w)
{
    int64_t losses;

    if (!w || !w->notes || w->task.is_reading)
        return;
    losses = control_count_losses(w->task.c);
    if (losses > w->losses)
        task_wake_in(w, 0);
    w->losses = losses;
}

static int64_t age_ms(const struct control *c)
{
    const int64_t since = unsaved_since(c);
    const int64_t now = mta_wall(c->p.mta);

    return since && since < now ? now - since : 0;
}

bool backup_is_old(const struct subject *s, struct finding *f)
{
    const struct conf_object *server = mta_server(s->c->p.mta);
    const size_t days = (size_t)(age_ms(s->c) / DAY_MS);
    const size_t limit = (size_t)conf_int(server, "backup-alarm");
    const bool has_had_backup =
        s->c->backup.last_ms || (days && json_object_get(s->c->backup_watch->notes, BACKUP_LAST));
    const bool is_being_set_up = !has_had_backup && days < SETTING_UP_DAYS;

    f->object = TEXT("%s", server->dn);
    f->fault = BACKUP_FAULT;
    f->headline = "A backup is overdue";
    f->text = TEXT("No full site backup has been taken for %zu day%s", days, plural(days));
    offer(f, "command", "x400-backup save && systemctl enable --now x400-backup.timer");
    offer(f, "edit", "backup-alarm");
    return limit && days >= limit && !is_being_set_up;
}

bool backup_has_failed(const struct subject *s, struct finding *f)
{
    const char *reason = s->c->backup_failure.reason;

    if (!*reason)
        return false;
    f->object = TEXT("%s", mta_server(s->c->p.mta)->dn);
    f->headline = "The last backup failed";
    f->text = TEXT("%s", reason);
    f->fault = BACKUP_FAULT;
    f->causes[0] = DAMAGE_FAULT;
    offer(f, "command", "x400-backup save");
    return true;
}

/* A failure never extends the time that the last successful copy has set. */
static json_t *copy_note(const struct control *c, const struct admin_query *query)
{
    const json_t *last = json_object_get(c->backup_watch->notes, COPY_NOTE);
    const int64_t last_due_ms = x4_json_int(last, "due-ms");
    const int64_t alarm_ms = x4_json_int(query->params, "alarm") * SECOND_MS;
    const char *failure = x4_json_text(query->params, "failure");
    const json_int_t now_ms = mta_wall(c->p.mta);
    json_int_t due_ms = now_ms + alarm_ms;
    char reason[CONTROL_TEXT];

    if (alarm_ms == 0)
        return json_pack("{s:I}", "reported-ms", now_ms);
    if (!failure)
        return json_pack("{s:I, s:I}", "reported-ms", now_ms, "due-ms", due_ms);
    if (last_due_ms && last_due_ms < due_ms)
        due_ms = last_due_ms;
    control_copy_backup_reason(reason, failure);
    return json_pack("{s:I, s:I, s:s}", "reported-ms", now_ms, "due-ms", due_ms, "failure", reason);
}

void control_report_copy(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct control *c = ctx;
    json_t *note;

    if (!c->backup_watch || !c->backup_watch->notes) {
        admin_reply_error(reply, X4_ESTATE, "this x400d does not monitor backups");
        return;
    }
    note = copy_note(c, query);
    if (!note || json_object_set_new(c->backup_watch->notes, COPY_NOTE, note)) {
        admin_reply_error(reply, X4_ENOMEM, "out of memory");
        return;
    }
    /* This does not wait for the commit, which a missing synchronous standby would hold up. */
    mta_note_save(control_mta(c), SLICE_LIT(BACKUP_NOTES), SLICE_LIT(COPY_NOTE), INT64_MAX,
                  json_incref(note));
    admin_reply_json(reply, json_deep_copy(note));
}

bool standby_copy_is_overdue(const struct subject *s, struct finding *f)
{
    const struct backup_watch *w = s->c->backup_watch;
    const json_t *note = json_object_get(w ? w->notes : NULL, COPY_NOTE);
    const int64_t due_ms = x4_json_int(note, "due-ms");
    const char *failure = x4_json_text(note, "failure");

    if (!w || !due_ms || mta_wall(s->c->p.mta) <= due_ms)
        return false;
    f->headline = "The copy to the standby host is overdue";
    f->causes[0] = "database-standby";
    if (failure) {
        f->text =
            TEXT("The standby host has no recent copy of the companion services: %s", failure);
        offer(f, "command", "journalctl -u x400-backup-copy");
        return true;
    }
    f->text = TEXT("The standby host has no recent copy of the companion services, because the "
                   "copy has not run or has not finished. If you no longer have a second site, run "
                   "x400ctl backup - --copy-alarm 0");
    offer(f, "command", "systemctl enable --now x400-backup-copy.timer");
    f->is_recovering = control_now(s->c) < w->started_at + FIRST_COPY_MS;
    return true;
}

/* A backup reads the whole database, so it is usually the first to find damage. */
bool database_is_damaged(const struct subject *s, struct finding *f)
{
    const char *damage = s->c->backup_failure.damage;

    if (!*damage)
        return false;
    f->fault = DAMAGE_FAULT;
    f->headline = "The store is damaged";
    f->text = TEXT("A backup found damage in %s (%s). Remove the damaged messages, or restore a "
                   "good backup. The next good backup resolves this alert",
                   s->c->p.store_path, damage);
    offer(f, "command", "x400d --check");
    return true;
}

/* Returns the time of the last backup according to the store. A backup cannot contain the record of
 * its own completion, so a restore saves the backup's time in BACKUP_DUE_SINCE. */
static int64_t last_recorded(const json_t *notes)
{
    const int64_t last_ms = x4_json_int(json_object_get(notes, BACKUP_LAST), "time-ms");
    const json_t *due = json_object_get(notes, BACKUP_DUE_SINCE);
    const int64_t restored_ms = x4_json_flag(due, "restored") ? x4_json_int(due, "time-ms") : 0;

    return restored_ms > last_ms ? restored_ms : last_ms;
}

json_t *backup_last_time(const struct control *c)
{
    const struct backup_watch *w = c->backup_watch;
    const int64_t noted = w ? last_recorded(w->notes) : 0;

    if (!w || !w->read_at)
        return NULL;
    if (c->saved_ms && is_in_future(c, noted))
        return json_integer(c->saved_ms);
    return json_integer(noted > c->saved_ms ? noted : c->saved_ms);
}

void backup_metrics(const struct control *c, struct admin_metrics *out)
{
    admin_metric(out, ADMIN_GAUGE, "x400d_backup_age_seconds",
                 "Age of the last backup, or of the store if it has never been backed up");
    admin_metric_value(out, NULL, NULL, (double)age_ms(c) / SECOND_MS);
}
