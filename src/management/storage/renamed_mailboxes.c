/* SPDX-License-Identifier: Apache-2.0 */
/* Looks for entries under the former names of renamed mailboxes, and moves them to the present ones
 * (renamed_mailboxes.h). */
#include "management/storage/renamed_mailboxes.h"

#include "conf/directory/former_names.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/mailbox/cursor.h"
#include "store/batch.h"
#include "store/shared.h"

enum { RETRY_MS = 1000 };

/* The first look finds nearly everything. The later ones are for a message to a large list, whose
 * transaction takes long to make, and for another node that dies before it has looked. */
static const int64_t waits_ms[] = {0, 1000, 10000, 60000, 600000};

struct late_deliveries {
    struct task task;
    int64_t newest; /* the latest revision among the renamed mailboxes that were looked for */
    size_t looks;   /* since then */

    /* During a look the reading thread has the following. */
    struct directory *directory; /* which has the texts of the names */
    struct buf counts;           /* struct store_total */
    int64_t version;
};

static size_t name_count(const struct late_deliveries *late)
{
    return late->counts.len / sizeof(struct store_total);
}

static struct store_total *name_at(const struct late_deliveries *late, size_t i)
{
    return (struct store_total *)(void *)late->counts.p + i;
}

static void end_look(void *ctx)
{
    struct late_deliveries *late = ctx;

    directory_unref(&late->directory);
    buf_free(&late->counts);
}

static void plan_next(struct late_deliveries *late, bool has_failed)
{
    if (has_failed)
        task_wake_in(late, RETRY_MS);
    else if (late->looks < sizeof(waits_ms) / sizeof(waits_ms[0]))
        task_wake_in(late, waits_ms[late->looks++]);
}

static int count_entries(struct store *reader, void *ctx)
{
    struct late_deliveries *late = ctx;
    const int error = store_get_totals(reader, name_at(late, 0), name_count(late));

    return error ? error : store_directory_version(reader, &late->version);
}

/* If a change is under way, here or at another node, it may give a former name to a new mailbox,
 * whose mail must stay. If the commit fails, the next look finds the entries again. */
static void counted(void *ctx, int result)
{
    struct late_deliveries *late = ctx;
    const struct control *c = late->task.c;
    const bool must_wait = control_is_unanswered(result) || c->changing ||
                           late->version > c->version ||
                           late->directory != mta_directory(control_mta(c));

    for (size_t i = 0; !result && !must_wait && i < name_count(late); i++) {
        const struct slice former = name_at(late, i)->mailbox;
        const struct conf_object *mailbox =
            directory_successor(late->directory, (const char *)former.p);
        struct store_txn *txn =
            mailbox && name_at(late, i)->entries ? store_begin(control_store(c)) : NULL;

        if (!txn)
            continue;
        mailbox_move_in(txn, late->directory, former, mailbox->dn);
        store_commit(&txn, NULL, NULL);
    }
    end_look(late);
    plan_next(late, must_wait);
}

static void add_name(void *ctx, const char *dn, const struct conf_object *successor)
{
    const struct store_total count = {slice_str(dn)};

    if (successor->class_->id == CONF_MAILBOX)
        buf_append(ctx, &count, sizeof(count));
}

static void look(void *ctx)
{
    struct late_deliveries *late = ctx;

    if (late->task.is_reading) {
        plan_next(late, true);
        return;
    }
    late->directory = directory_ref(mta_directory(control_mta(late->task.c)));
    buf_init(&late->counts, CONTROL_ARENA);
    directory_each_former_name(late->directory, add_name, &late->counts);
    if (name_count(late))
        task_try_read(late, count_entries, counted);
    else
        end_look(late);
}

static void note_revision(void *ctx, const char *dn, const struct conf_object *successor)
{
    int64_t *newest = ctx;

    (void)dn;
    if (successor->class_->id == CONF_MAILBOX && successor->revision > *newest)
        *newest = successor->revision;
}

void late_deliveries_follow(struct late_deliveries *late)
{
    const int64_t known = late->newest;

    directory_each_former_name(mta_directory(control_mta(late->task.c)), note_revision,
                               &late->newest);
    if (late->newest == known)
        return;
    late->looks = 0;
    plan_next(late, false);
}

struct late_deliveries *late_deliveries_new(struct control *c)
{
    return task_new_with_timer(c, NULL, sizeof(struct late_deliveries), end_look, look);
}
