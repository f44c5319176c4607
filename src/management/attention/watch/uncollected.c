/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the mailboxes that a user agent should empty, and that are full (see quotas.c) or have an
 * unread entry older than collect-alarm. The sender already has a delivery report, so nobody else
 * would notice. The outbound flow of such a mailbox is marked as failing since that entry arrived.
 *
 * Each round visits all mailboxes on a reader thread. It queries the store only for those in which
 * an entry could be too old by now, so an empty mailbox costs one read per collect-alarm. */
#include "management/attention/watch/watch.h"

#include "base/units.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/common/working_time.h"
#include "management/mailbox/cursor.h"
#include "store/batch.h"

enum {
    ROUND_MS = 5 * SECOND_MS,
    BATCH = 4096, /* work limit of a batch; each mailbox and each entry counts as 1 */
    WORK_OF_A_READ = 512,
    LONG_WEEKEND_MS = 3 * DAY_MS,
    /* In a cluster an entry may be committed after one with a higher id. This is the longest such
     * delay that is allowed for. */
    SETTLED_MS = 10 * MINUTE_MS,
};

struct uncollected {
    struct task task;
    /* During a batch, the reader thread owns all of the following members. */
    struct directory *directory;
    const struct conf_object *server;
    const struct conf_object *mailbox; /* the next to check; NULL when the round is complete */
    /* The scan position of each mailbox, as {DN: {after, oldest-ms}}. All entries up to the id
     * "after" have been collected, and no unread entry is older than "oldest-ms". */
    json_t *known;
    json_t *late; /* {DN: the arrival of its oldest unread entry}, as found in this round */
    int64_t now_ms, after, oldest_ms;
    size_t work;
    bool is_cut; /* The batch ended in the middle of a mailbox. */
};

static int64_t limit_ms(const struct conf_object *mailbox, const struct conf_object *server)
{
    const int access = conf_enum(mailbox, "access");
    const int64_t server_limit_ms = conf_int(server, "collect-alarm") * MINUTE_MS;

    if (!conf_bool(mailbox, "enabled"))
        return 0;
    if (conf_value(mailbox, "collect-alarm"))
        return conf_int(mailbox, "collect-alarm") * MINUTE_MS;
    if (conf_bool(mailbox, "drop-folders") || access == CONF_ACCESS_P3)
        return server_limit_ms;
    if (access == CONF_ACCESS_NONE || access == CONF_ACCESS_SUBMIT)
        return 0;
    /* A mailbox with P7 access may be read by a person, so the default allows for days off. */
    return server_limit_ms + (conf_is_set(server, "collect-alarm") ? 0 : LONG_WEEKEND_MS);
}

static bool skip_if_read(void *ctx, const struct store_delivery *entry)
{
    struct uncollected *u = ctx;

    if (!entry->read) {
        u->oldest_ms = entry->delivered_ms;
        return false;
    }
    if (entry->delivered_ms < u->now_ms - SETTLED_MS) {
        u->after = entry->id;
        u->work++;
        u->is_cut = u->work >= BATCH;
    }
    return !u->is_cut;
}

static bool is_oldest_late(const struct uncollected *u, int64_t limit)
{
    struct working_days days;

    if (u->now_ms - u->oldest_ms < limit)
        return false;
    days = control_working_days(u->directory, u->server, u->mailbox);
    return u->now_ms >= working_days_deadline(days, u->oldest_ms, limit);
}

static int find_oldest_unread(struct uncollected *u, struct store *reader, int64_t after)
{
    u->after = after;
    u->oldest_ms = u->now_ms;
    u->work += WORK_OF_A_READ;
    return store_scan_deliveries_after(reader, slice_str(u->mailbox->dn), after, skip_if_read, u);
}

static int skip_to_cursor(struct uncollected *u, struct store *reader)
{
    int64_t collected;
    const int error = mailbox_read_collected(reader, u->directory, u->mailbox->dn, &collected);

    if (error || collected <= u->after)
        return error;
    return find_oldest_unread(u, reader, collected);
}

static int check_mailbox(struct uncollected *u, struct store *reader)
{
    const char *dn = u->mailbox->dn;
    const json_t *known = json_object_get(u->known, dn);
    const int64_t limit = limit_ms(u->mailbox, u->server);
    int error;

    if (!limit || u->now_ms - x4_json_int(known, "oldest-ms") < limit)
        return X4_OK;
    error = find_oldest_unread(u, reader, x4_json_int(known, "after"));
    if (!error && is_oldest_late(u, limit))
        error = skip_to_cursor(u, reader);
    json_object_set_new(u->known, dn,
                        json_pack("{s:I, s:I}", "after", (json_int_t)u->after, "oldest-ms",
                                  (json_int_t)(error || u->is_cut ? 0 : u->oldest_ms)));
    if (is_oldest_late(u, limit))
        json_object_set_new(u->late, dn, json_integer(u->oldest_ms));
    return error;
}

static int read_batch(struct store *reader, void *ctx)
{
    struct uncollected *u = ctx;
    int error = X4_OK;

    u->is_cut = false;
    for (u->work = 0; u->mailbox && !error && u->work < BATCH; u->work++) {
        error = check_mailbox(u, reader);
        if (!u->is_cut)
            u->mailbox = directory_next(u->directory, CONF_MAILBOX, u->mailbox);
    }
    return error;
}

static void end_alarm_if_collected(void *ctx, const char *dn, enum mta_way way, struct mta_flow *f)
{
    struct uncollected *u = ctx;
    const struct conf_object *o = f->flow.failures ? directory_find(u->directory, dn) : NULL;

    if (!o || o->class_->id != CONF_MAILBOX || way != MTA_WAY_OUT)
        return;
    /* After a restart, a mailbox counts as full until it has been measured again. */
    if (f->stage == MTA_STAGE_MAILBOX_FULL && !quota_watch_mailboxes(u->task.c->quota_watch))
        return;
    if (!json_object_get(u->late, o->dn))
        mta_flow_clear_failures(control_mta(u->task.c), f);
}

static void update_flows(struct uncollected *u)
{
    struct mta *mta = control_mta(u->task.c);
    json_t *filling = quota_watch_mailboxes(u->task.c->quota_watch);

    JSON_FOR_MEMBER(dn, usage, filling) {
        const struct conf_object *mailbox = directory_find(u->directory, dn);
        const int64_t full_since_ms = x4_json_int(usage, "full-since-ms");
        const bool exists = mailbox && mailbox->class_->id == CONF_MAILBOX;

        if (full_since_ms && exists && limit_ms(mailbox, u->server))
            json_object_set_new(u->late, dn, json_integer(full_since_ms));
    }
    mta_each_flow(mta, end_alarm_if_collected, u);
    JSON_FOR_MEMBER(dn, oldest, u->late) {
        struct mta_flow *f = mta_flow_of(mta, dn, MTA_WAY_OUT);
        const bool is_full = x4_json_int(json_object_get(filling, dn), "full-since-ms") != 0;

        if (f && f->flow.failing_since_ms != json_integer_value(oldest)) {
            mta_flow_failed(mta, f, is_full ? MTA_STAGE_MAILBOX_FULL : MTA_STAGE_TRANSFER,
                            is_full ? "New mail is bouncing, because the mailbox has been full"
                                    : "The oldest entry has been unread");
            f->flow.failing_since_ms = json_integer_value(oldest);
        }
    }
}

static void release_directory(void *ctx)
{
    directory_unref(&((struct uncollected *)ctx)->directory);
}

/* Starts the next batch, or finishes the round. After an error, the alerts remain unchanged until
 * the next round. */
static void continue_round(void *ctx, int result)
{
    struct uncollected *u = ctx;

    if (!result && u->mailbox) {
        task_try_read(u, read_batch, continue_round);
        return;
    }
    if (!result)
        update_flows(u);
    json_object_clear(u->late);
    release_directory(u);
    task_wake_in(u, ROUND_MS);
}

static void begin_round(void *ctx)
{
    struct uncollected *u = ctx;
    struct mta *mta = control_mta(u->task.c);

    mailbox_save_collected(u->task.c);
    u->directory = directory_ref(mta_directory(mta));
    u->server = mta_server(mta);
    u->mailbox = directory_next(u->directory, CONF_MAILBOX, NULL);
    u->now_ms = mta_wall(mta);
    continue_round(u, mta_does_upkeep(mta) ? X4_OK : X4_ESTATE);
}

struct uncollected *uncollected_new(struct control *c)
{
    struct uncollected *u =
        task_new_with_timer(c, NULL, sizeof(*u), release_directory, begin_round);

    if (!u)
        return NULL;
    u->known = task_keep(u, json_object());
    u->late = task_keep(u, json_object());
    task_wake_in(u, ROUND_MS);
    return u;
}
