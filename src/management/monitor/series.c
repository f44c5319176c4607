/* SPDX-License-Identifier: Apache-2.0 */
/* Records traffic and queue lengths over time, for the plots of the web interface. Every 10 seconds
 * it samples the counters of the MTA and of each connector, and adds them to blocks in memory, each
 * of which covers a period such as an hour or a day. It stores a block when something has changed.
 * series.h describes the stored form. */
#include "management/monitor/series.h"

#include "base/hash.h"
#include "base/units.h"
#include "conf/directory/unchanged.h"
#include "management/common/context.h"
#include "management/common/task.h"
#include "management/monitor/monitor.h"
#include "management/storage/name_history.h"
#include "mta/core/node.h"
#include "store/shared.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    SAMPLE_S = 10,
    SAMPLE_MS = SAMPLE_S * SECOND_MS,
    /* The blocks of 10-second rows in memory cover more than an hour, because the hour that a
     * client asks for may begin a little earlier. */
    RECENT_BLOCKS = 8,
    SUBJECTS_AT_ONCE = 16,
};

const struct series_kind series_kinds[SERIES_KINDS] = {
    {"received", SERIES_RECEIVED, false},
    {"sent", SERIES_SENT, false},
    {"associations", SERIES_ASSOCIATIONS, true},
    {"queued", SERIES_QUEUED, true},
    {"submitted", SERIES_SUBMITTED, false},
    {"delivered", SERIES_DELIVERED, false},
    {"non-delivered", SERIES_NON_DELIVERED, false},
    {"disk-free", SERIES_DISK_FREE, true},
    {"bounced", SERIES_BOUNCED, false},
};

const struct series_scale series_scales[SERIES_SCALES] = {
    [SERIES_MINUTES] = {'m', MINUTE_S, 60, INT64_C(31) * DAY_S},
    [SERIES_HOURS] = {'h', HOUR_S, 24, INT64_C(400) * DAY_S},
    [SERIES_RECENT] = {'s', SAMPLE_S, SERIES_ROWS,
                       (int64_t)(RECENT_BLOCKS - 1) * SERIES_ROWS *SAMPLE_S},
};

struct subject {
    struct subject *next;
    struct mta_queue *queue; /* NULL for the series of the whole MTA */
    struct series_row last;  /* the counters and levels of the last sample */
    int64_t last_s;          /* time of the last sample */
    int64_t counted_ms;      /* The next sample counts the activity after this time. */
    /* the series' changed_revision when the name history was last read, or 0 */
    int64_t revision;
    int64_t reassigned_ms; /* when the name was last reused for another connector */
    /* timestamp for any blocks opened by the final sample of the name's previous connector */
    int64_t closing_ms;
    /* changed: a sampled value has changed since the blocks were last stored. unsaved: data has
     * been added to a row since then. */
    bool changed, unsaved;
    struct series_block *block[SERIES_STORED]; /* NULL while all values are zero */
    /* A ring buffer, indexed by block number. A block is NULL while all its values are zero. */
    struct series_block *recent[RECENT_BLOCKS];
};

struct series {
    struct task task;
    struct mta *mta;
    int64_t started_ms;
    struct subject whole; /* followed by one for each queue, in their order */
    struct subject *tail;
    struct subject *turn; /* the next to be sampled in this round */
    struct directory *followed;
    int64_t changed_revision; /* No name of a connector has changed hands since this revision. */

    /* These serve the read that finds out whether a connector's name has passed to another
     * connector (storage/name_history.h). While it runs, they and the task's arena belong to the
     * reading thread. */
    int64_t revision; /* changed_revision when the read began */
    const char **dns;
    size_t count;
    json_t *histories;
};

void series_row_add(struct series_row *to, const struct series_row *row)
{
    for (size_t i = 0; i < SERIES_KINDS; i++) {
        int64_t *sum = &to->column[series_kinds[i].column];
        const int64_t *value = &row->column[series_kinds[i].column];
        bool is_new_minimum;

        if (series_kinds[i].column >= SERIES_OCTETS_IN) /* The next loop adds these. */
            continue;
        if (!series_kinds[i].is_level) {
            *sum += *value;
            continue;
        }
        is_new_minimum = !to->column[SERIES_SECONDS] || value[SERIES_MIN] < sum[SERIES_MIN];
        if (row->column[SERIES_SECONDS] && is_new_minimum)
            sum[SERIES_MIN] = value[SERIES_MIN];
        if (value[SERIES_MAX] > sum[SERIES_MAX])
            sum[SERIES_MAX] = value[SERIES_MAX];
        sum[SERIES_AREA] += value[SERIES_AREA];
    }
    for (int i = SERIES_OCTETS_IN; i < SERIES_COLUMNS; i++) {
        if (i == SERIES_LONGEST_DELAY_MS)
            continue;
        if (ckd_add(&to->column[i], to->column[i], row->column[i]))
            to->column[i] = INT64_MAX;
    }
    if (row->column[SERIES_LONGEST_DELAY_MS] > to->column[SERIES_LONGEST_DELAY_MS])
        to->column[SERIES_LONGEST_DELAY_MS] = row->column[SERIES_LONGEST_DELAY_MS];
    to->column[SERIES_SECONDS] += row->column[SERIES_SECONDS];
}

/* The key names the connector by an FNV-1a hash of its DN, because the DN itself would often be
 * longer than the block's data. */
void series_key(int scale, const char *dn, int64_t block, int64_t opened_ms, char key[SERIES_KEY])
{
    const uint64_t hash = hash_caseless(HASH_START, slice_str(dn));

    snprintf(key, SERIES_KEY, "%c/%016" PRIx64 "/%08" PRId64 "/%013" PRId64,
             series_scales[scale].letter, hash, block, opened_ms);
}

void series_print_block(const struct series_block *b, struct buf *out)
{
    buf_text(out, "[");
    for (int i = 0; i < SERIES_ROWS; i++) {
        int used = SERIES_COLUMNS;

        while (used && !b->row[i].column[used - 1])
            used--;
        if (!used)
            continue;
        buf_printf(out, "%s[%d", out->len > 1 ? "," : "", i);
        for (int k = 0; k < used; k++)
            buf_printf(out, ",%" PRId64, b->row[i].column[k]);
        buf_text(out, "]");
    }
    buf_text(out, "]");
}

static void save(struct series *s, struct subject *subject)
{
    struct store_txn *txn = subject->unsaved ? store_begin(mta_store(s->mta)) : NULL;

    if (!txn)
        return;
    for (int i = 0; i < SERIES_STORED; i++) {
        const struct series_scale *scale = &series_scales[i];
        const struct series_block *b = subject->block[i];
        struct store_note note = {.topic = SERIES_TOPIC};
        struct buf text;

        if (!b)
            continue;
        buf_init(&text, SERIES_BLOCK_TEXT);
        series_print_block(b, &text);
        note.key = slice_str(b->key);
        note.until_ms = ((b->number + 1) * scale->rows * scale->row_s + scale->kept_s) * SECOND_MS;
        note.json = buf_view(&text);
        if (!text.error)
            store_put_note(txn, &note);
        buf_free(&text);
    }
    store_commit(&txn, NULL, NULL);
    subject->changed = subject->unsaved = false;
}

static void free_blocks(struct subject *subject)
{
    for (int i = 0; i < SERIES_STORED; i++) {
        free(subject->block[i]);
        subject->block[i] = NULL;
    }
    for (int i = 0; i < RECENT_BLOCKS; i++) {
        free(subject->recent[i]);
        subject->recent[i] = NULL;
    }
}

static struct series_row read_whole(struct mta *mta)
{
    const struct mta_counters *n = mta_counters(mta);
    const int64_t free_mib = store_free_space(mta_store(mta)) / MIB;
    struct series_row now = {{
        [SERIES_RECEIVED] = (int64_t)n->received,
        [SERIES_SENT] = (int64_t)n->sent,
        [SERIES_QUEUED] = (int64_t)mta_item_count(mta),
        [SERIES_SUBMITTED] = (int64_t)n->submitted,
        [SERIES_DELIVERED] = (int64_t)n->delivered,
        [SERIES_NON_DELIVERED] = (int64_t)n->non_delivered,
        [SERIES_DISK_FREE] = free_mib < INT32_MAX ? free_mib : INT32_MAX,
    }};
    struct connector_figures f;

    for (struct mta_queue *q = mta_next_queue(mta, NULL); q; q = mta_next_queue(mta, q)) {
        now.column[SERIES_ASSOCIATIONS] += connector_figures(q, &f) ? f.associations : 0;
        now.column[SERIES_BOUNCED] += q->traffic.bounced;
    }
    return now;
}

static struct series_row read_connector(const struct mta_queue *q)
{
    const struct mta_traffic *t = &q->traffic;
    struct connector_figures f;
    const bool is_served = connector_figures(q, &f);

    return (struct series_row){{
        [SERIES_RECEIVED] = t->received,
        [SERIES_SENT] = t->sent,
        [SERIES_ASSOCIATIONS] = is_served ? f.associations : 0,
        [SERIES_QUEUED] = is_served ? (int64_t)q->count : 0,
        [SERIES_OCTETS_IN] = t->octets_in,
        [SERIES_OCTETS_OUT] = t->octets_out,
        [SERIES_FAILURES_IN] = t->failures_in,
        [SERIES_FAILURES_OUT] = t->failures_out,
        [SERIES_REJECTED] = t->rejected,
        [SERIES_RETURNED] = t->returned,
        [SERIES_DELAY_MS] = t->delay_ms,
        [SERIES_BOUNCED] = t->bounced,
        [SERIES_URGENT_IN] = t->by_priority_in[MTS_URGENT],
        [SERIES_NORMAL_IN] = t->by_priority_in[MTS_NORMAL],
        [SERIES_NON_URGENT_IN] = t->by_priority_in[MTS_NON_URGENT],
        [SERIES_URGENT_OUT] = t->by_priority_out[MTS_URGENT],
        [SERIES_NORMAL_OUT] = t->by_priority_out[MTS_NORMAL],
        [SERIES_NON_URGENT_OUT] = t->by_priority_out[MTS_NON_URGENT],
    }};
}

/* In a cluster, the rows of all nodes are added up. So every node records its own counts, but
 * levels (such as a queue's length) and the seconds covered must be recorded only once: a
 * connector's by the node that serves its queue, and those of the MTA by the node that does the
 * upkeep. */
static void take_own_share(const struct series *s, const struct mta_queue *q,
                           struct series_row *now, struct series_row *row)
{
    if (!(q ? mta_is_home(q) : mta_does_upkeep(s->mta))) {
        row->column[SERIES_SECONDS] = 0;
        now->column[SERIES_QUEUED] = now->column[SERIES_ASSOCIATIONS] = 0;
        now->column[SERIES_DISK_FREE] = 0;
    } else if (!q) {
        json_t *sum = json_object();

        control_add_other_nodes(s->task.c, sum);
        now->column[SERIES_QUEUED] = x4_json_int(sum, "queued");
        now->column[SERIES_ASSOCIATIONS] += x4_json_int(sum, "associations");
        json_decref(sum);
    }
}

/* Fills the row with the activity since the last sample. Returns false if all values are zero,
 * ignoring free disk space, which other programs change constantly. */
static bool measure(struct series *s, struct subject *subject, struct series_row *row)
{
    struct series_row now = subject->queue ? read_connector(subject->queue) : read_whole(s->mta);
    bool any = false;

    if (s->task.c->cluster_view)
        take_own_share(s, subject->queue, &now, row);
    for (size_t i = 0; i < SERIES_KINDS; i++) {
        const enum series_column at = series_kinds[i].column;
        const int64_t value = now.column[at];
        const int64_t last = subject->last.column[at];

        if (series_kinds[i].is_level) {
            row->column[at + SERIES_MIN] = row->column[at + SERIES_MAX] = value;
            row->column[at + SERIES_AREA] = value * row->column[SERIES_SECONDS];
        } else {
            row->column[at] = value - last;
        }
        if (at == SERIES_DISK_FREE)
            continue;
        if (row->column[at])
            any = true;
        if (value != last)
            subject->changed = true;
    }
    for (int at = SERIES_OCTETS_IN; at < SERIES_COLUMNS; at++) {
        if (at == SERIES_LONGEST_DELAY_MS)
            continue;
        row->column[at] = now.column[at] - subject->last.column[at];
        if (row->column[at])
            any = subject->changed = true;
    }
    if (subject->queue) {
        row->column[SERIES_LONGEST_DELAY_MS] = subject->queue->traffic.longest_delay_ms;
        subject->queue->traffic.longest_delay_ms = 0;
    }
    subject->last = now;
    return any;
}

static void remember(struct subject *subject, int64_t at_s, const struct series_row *row)
{
    const int64_t number = at_s / SAMPLE_S / SERIES_ROWS;
    struct series_block **b = &subject->recent[number % RECENT_BLOCKS];

    if (*b && (*b)->number != number) {
        free(*b);
        *b = NULL;
    }
    if (row && !*b && (*b = calloc(1, sizeof(**b))) != NULL)
        (*b)->number = number;
    if (row && *b)
        series_row_add(&(*b)->row[at_s / SAMPLE_S % SERIES_ROWS], row);
}

/* Readers credit a block to the connector that had the name when the block was opened. The name
 * may just have changed hands without our knowledge, so a block is dated to the beginning of the
 * activity that its first sample counts. */
static int64_t opening_time(const struct series *s, const struct subject *subject)
{
    const int64_t now_ms = mta_wall(s->mta);
    int64_t after_ms = subject->counted_ms;

    if (subject->closing_ms)
        return subject->closing_ms;
    if (after_ms < subject->reassigned_ms) /* by a node whose clock is slightly ahead */
        after_ms = subject->reassigned_ms;
    return after_ms < now_ms ? after_ms + 1 : now_ms;
}

static void record(struct series *s, struct subject *subject, int64_t at_s,
                   const struct series_row *row)
{
    for (int i = 0; i < SERIES_STORED; i++) {
        const struct series_scale *scale = &series_scales[i];
        const int64_t number = at_s / scale->row_s / scale->rows;
        struct series_block **b = &subject->block[i];

        if (*b && (*b)->number != number) {
            save(s, subject);
            free(*b);
            *b = NULL;
        }
        if (row && !*b && (*b = calloc(1, sizeof(**b))) != NULL) {
            (*b)->number = number;
            series_key(i, subject->queue ? subject->queue->dn : "", number,
                       opening_time(s, subject), (*b)->key);
            if (s->task.c->cluster_view)
                snprintf(strchr((*b)->key, '\0'), SERIES_KEY - strlen((*b)->key), "/%" PRId64,
                         store_epoch(mta_store(s->mta)));
        }
        if (row && *b)
            series_row_add(&(*b)->row[at_s / scale->row_s % scale->rows], row);
    }
    subject->unsaved |= row != NULL;
    remember(subject, at_s, row);
}

/* Blocks are stored after a minute in which something has changed, and else at the end of the hour.
 * In a cluster a change is stored at once, so that the other nodes see it. */
static void sample(struct series *s, struct subject *subject)
{
    const int64_t now_s = mta_wall(s->mta) / SECOND_MS;
    const bool clock_set = now_s < subject->last_s || now_s > subject->last_s + MINUTE_S;
    const int64_t at_s = clock_set ? now_s : subject->last_s;
    struct series_row row = {{[SERIES_SECONDS] = now_s - at_s}};

    if (at_s < 0)
        return;
    record(s, subject, at_s, measure(s, subject, &row) ? &row : NULL);
    subject->last_s = now_s;
    subject->counted_ms = mta_wall(s->mta);
    if (now_s / HOUR_S != at_s / HOUR_S ||
        (subject->changed && (s->task.c->cluster_view || now_s / MINUTE_S != at_s / MINUTE_S)))
        save(s, subject);
}

/* Queues are only ever added, at the end. */
static void follow_queues(struct series *s)
{
    struct mta_queue *q;

    while ((q = mta_next_queue(s->mta, s->tail->queue)) != NULL) {
        s->tail->next = calloc(1, sizeof(struct subject));
        if (!s->tail->next)
            return;
        s->tail = s->tail->next;
        s->tail->queue = q;
        s->tail->counted_ms = mta_wall(s->mta);
    }
}

/* ---- names that change hands ----------------------------------------------------------------- */

static int read_names(struct store *reader, void *ctx)
{
    const struct series *s = ctx;

    return name_history_read(reader, s->dns, s->count, s->histories);
}

/* Opens new blocks when a name is reused for another connector. Each block therefore belongs to a
 * single connector, which readers identify by the time at which the block was opened. */
static void follow_name(struct series *s, struct subject *subject)
{
    const int64_t reassigned_ms =
        name_history_last_ms(json_object_get(s->histories, subject->queue->dn));

    if (subject->revision && reassigned_ms != subject->reassigned_ms) {
        subject->closing_ms = reassigned_ms;
        sample(s, subject);
        subject->closing_ms = 0;
        save(s, subject);
        free_blocks(subject);
    }
    subject->revision = s->revision;
    subject->reassigned_ms = reassigned_ms;
}

/* After a failure, the next round tries again. */
static void names_fetched(void *ctx, int result)
{
    struct series *s = ctx;
    struct subject *subject = s->whole.next;

    if (result)
        return;
    for (size_t i = 0; i < s->count; i++, subject = subject->next)
        follow_name(s, subject);
    series_follow_names(s);
}

static bool list_names(struct series *s)
{
    const struct subject *first = s->whole.next;
    size_t count = 0;

    for (const struct subject *subject = first; subject; subject = subject->next)
        count++;
    arena_reset(&s->task.arena);
    s->count = 0;
    s->dns = arena_array(&s->task.arena, count, sizeof(const char *));
    for (const struct subject *subject = first; s->dns && subject; subject = subject->next) {
        s->dns[s->count] = arena_str(&s->task.arena, slice_str(subject->queue->dn));
        if (!s->dns[s->count++])
            return false;
    }
    return s->dns != NULL;
}

/* A cluster node may skip revisions, in which a connector can have been added and removed again. */
static void follow_directory(struct series *s)
{
    struct directory *directory = mta_directory(s->mta);
    const int64_t revision = directory_revision(directory);

    if (directory == s->followed)
        return;
    if (!directory_is_unchanged(s->followed, directory, 1u << CONF_CONNECTOR) ||
        revision != directory_revision(s->followed) + 1)
        s->changed_revision = revision;
    directory_unref(&s->followed);
    s->followed = directory_ref(directory);
}

/* New queues are added at the end of the list. So if the history of the last one's name is up to
 * date, all are, and nothing has to be read. */
void series_follow_names(struct series *s)
{
    follow_directory(s);
    follow_queues(s);
    if (s->task.is_reading || !s->tail->queue || s->tail->revision == s->changed_revision)
        return;
    if (!list_names(s))
        return;
    s->revision = s->changed_revision;
    json_object_clear(s->histories);
    task_try_read(s, read_names, names_fetched);
}

/* ---- the whole ------------------------------------------------------------------------------- */

static void tick(void *ctx)
{
    struct series *s = ctx;

    follow_queues(s);
    if (!s->turn) {
        series_follow_names(s);
        s->turn = &s->whole;
    }
    for (int i = 0; i < SUBJECTS_AT_ONCE && s->turn; i++, s->turn = s->turn->next)
        sample(s, s->turn);
    task_wake_in(s, s->turn ? 1 : SAMPLE_MS - mta_wall(s->mta) % SAMPLE_MS);
}

void series_each_open(struct series *s, int scale, const char *dn, series_block_fn *each, void *ctx)
{
    const struct mta_queue *q = mta_find_queue(s->mta, dn);
    struct subject *subject = &s->whole;

    follow_queues(s);
    while (subject && subject->queue != q)
        subject = subject->next;
    if (!subject || (*dn && !q))
        return;
    sample(s, subject);
    if (scale != SERIES_RECENT && subject->block[scale])
        each(ctx, subject->block[scale]);
    for (int i = 0; scale == SERIES_RECENT && i < RECENT_BLOCKS; i++) {
        if (subject->recent[i])
            each(ctx, subject->recent[i]);
    }
}

int64_t series_started_ms(const struct series *s)
{
    return s->started_ms;
}

static void clear(void *ctx)
{
    struct series *s = ctx;

    for (struct subject *subject = &s->whole, *next; subject; subject = next) {
        next = subject->next;
        free_blocks(subject);
        if (subject->queue)
            free(subject);
    }
    directory_unref(&s->followed);
}

struct series *series_new(struct control *c)
{
    struct series *s = task_new_with_timer(c, NULL, sizeof(*s), clear, tick);

    if (!s)
        return NULL;
    s->mta = control_mta(c);
    s->started_ms = mta_wall(s->mta);
    s->whole.counted_ms = s->started_ms;
    s->tail = &s->whole;
    s->histories = task_keep(s, json_object());
    task_wake_in(s, 0);
    return s;
}

void series_flush(struct series *s)
{
    follow_queues(s);
    for (struct subject *subject = &s->whole; subject; subject = subject->next) {
        sample(s, subject);
        save(s, subject);
    }
}
