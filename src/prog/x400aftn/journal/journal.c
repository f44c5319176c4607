/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the journal's entries, its two indexes, its debts and its head as rows of the gateway's
 * state. Keys that grow with time keep each transaction within a few pages of the file. */
#include "prog/x400aftn/journal/journal.h"

#include "gateway/state/pack.h"

#include <assert.h>
#include <stdlib.h>

/* The head has the empty key. A debt has its creditor and its place in the order. */
static const struct state_table open_table = {"open", STATE_FOREVER};

struct journal {
    struct state *state;
    struct state_table entries, numbers, origins;

    /* These belong to the thread that has the transaction. */
    unsigned depth;
    int error;
    struct journal_head head;
    struct buf key, value, stored_head;

    pthread_mutex_t writer; /* It is held from before a transaction until committed is set. */
    pthread_mutex_t lock;   /* guards the rest */
    struct journal_head committed;
    int64_t flushed[JOURNAL_CREDITORS]; /* So many debts had been made at the last flush. */
    pthread_cond_t is_mta_owed, is_line_owed;
};

/* ---- the stored forms ------------------------------------------------------------------------ */

static int64_t unpack_any(struct cursor *in)
{
    return unpack_number(in, 0, INT64_MAX);
}

static void pack_series(struct buf *out, const struct aftn_series *s)
{
    pack_number(out, s->next);
    pack_number(out, s->day);
    pack_number(out, s->last);
    pack_number(out, s->last_ms);
}

static void unpack_series(struct cursor *in, struct aftn_series *s)
{
    s->next = (unsigned)unpack_any(in);
    s->day = unpack_any(in);
    s->last = (unsigned)unpack_any(in);
    s->last_ms = unpack_any(in);
}

static void pack_doubts(struct buf *out, const struct aftn_doubts *d)
{
    pack_number(out, d->next_of_yesterday);
    pack_number(out, d->next_at_gap);
    pack_number(out, d->next_at_step_back);
    buf_u8(out, d->is_day_presumed);
    buf_u8(out, d->is_last_asked);
    buf_u8(out, d->is_interrupted);
    pack_number(out, d->asked_ms);
    pack_number(out, d->unchecked_day);
}

static void unpack_doubts(struct cursor *in, struct aftn_doubts *d)
{
    d->next_of_yesterday = (unsigned)unpack_any(in);
    d->next_at_gap = (unsigned)unpack_any(in);
    d->next_at_step_back = (unsigned)unpack_any(in);
    d->is_day_presumed = cursor_u8(in);
    d->is_last_asked = cursor_u8(in);
    d->is_interrupted = cursor_u8(in);
    d->asked_ms = unpack_any(in);
    d->unchecked_day = unpack_any(in);
}

static void pack_head(struct buf *out, const struct journal_head *h)
{
    pack_number(out, h->last);
    pack_series(out, &h->procedure.in);
    pack_series(out, &h->procedure.out);
    pack_doubts(out, &h->procedure.doubts);
    pack_number(out, h->procedure.check_received_ms);
    buf_u8(out, h->is_closed);
    buf_u8(out, h->is_mta_away);
    for (size_t i = 0; i <= JOURNAL_LINE; i++) {
        pack_number(out, h->debts[i].paid);
        pack_number(out, h->debts[i].made);
    }
    pack_number(out, h->file_mark);
    pack_number(out, h->file_frames);
    pack_number(out, h->unconfirmed);
    buf_append(out, h->unconfirmed_apdu, sizeof(h->unconfirmed_apdu));
    if (h->debts[JOURNAL_LINE_DISTRESS].made) { /* Most channels never owe one. */
        pack_number(out, h->debts[JOURNAL_LINE_DISTRESS].paid);
        pack_number(out, h->debts[JOURNAL_LINE_DISTRESS].made);
        buf_u8(out, h->unconfirmed_creditor == JOURNAL_LINE_DISTRESS);
    }
}

static int unpack_head(struct cursor in, struct journal_head *h)
{
    h->last = unpack_any(&in);
    unpack_series(&in, &h->procedure.in);
    unpack_series(&in, &h->procedure.out);
    unpack_doubts(&in, &h->procedure.doubts);
    h->procedure.check_received_ms = unpack_any(&in);
    h->is_closed = cursor_u8(&in);
    h->is_mta_away = cursor_u8(&in);
    for (size_t i = 0; i <= JOURNAL_LINE; i++) {
        h->debts[i].paid = unpack_any(&in);
        h->debts[i].made = unpack_any(&in);
    }
    h->file_mark = unpack_any(&in);
    h->file_frames = unpack_any(&in);
    h->unconfirmed = unpack_any(&in);
    for (size_t i = 0; i < sizeof(h->unconfirmed_apdu); i++)
        h->unconfirmed_apdu[i] = (uint8_t)cursor_u8(&in);
    h->unconfirmed_creditor = JOURNAL_LINE;
    if (cursor_left(&in)) {
        h->debts[JOURNAL_LINE_DISTRESS].paid = unpack_any(&in);
        h->debts[JOURNAL_LINE_DISTRESS].made = unpack_any(&in);
        if (cursor_u8(&in))
            h->unconfirmed_creditor = JOURNAL_LINE_DISTRESS;
    }
    return in.error;
}

void journal_pack(struct buf *out, const struct journal_entry *e)
{
    char id[AFTN_ID_TEXT];

    pack_number(out, e->time_ms);
    pack_number(out, e->direction);
    pack_number(out, e->state);
    pack_number(out, e->cause);
    pack_octets(out, slice_str(aftn_id_print(e->id, id)));
    pack_octets(out, e->octets);
    pack_octets(out, e->action);
    pack_octets(out, e->origin);
    pack_octets(out, e->mts_id);
    pack_octets(out, e->ipm_id);
    pack_octets(out, e->subject_origin);
    pack_octets(out, e->subject_mts_id);
}

struct journal_entry journal_unpack(struct cursor *in)
{
    struct journal_entry e = {.time_ms = unpack_any(in)};

    e.direction = (enum journal_direction)unpack_number(in, 0, JOURNAL_AMHS);
    e.state = (enum journal_state)unpack_number(in, 0, JOURNAL_SET_ASIDE);
    e.cause = unpack_any(in);
    aftn_id_parse(unpack_octets(in), &e.id);
    e.octets = unpack_octets(in);
    e.action = unpack_octets(in);
    e.origin = unpack_octets(in);
    e.mts_id = unpack_octets(in);
    e.ipm_id = unpack_octets(in);
    e.subject_origin = unpack_octets(in);
    e.subject_mts_id = unpack_octets(in);
    return e;
}

/* A key: one octet that tells series apart, and a number in that series. */
struct key {
    uint8_t octets[1 + sizeof(int64_t)];
};

static struct key key_of(unsigned series, int64_t number)
{
    struct key key = {{(uint8_t)series}};

    for (size_t i = sizeof(number); i > 0; i--, number >>= 8)
        key.octets[i] = (uint8_t)number;
    return key;
}

/* ---- reading --------------------------------------------------------------------------------- */

/* A row that cannot be read gives a cursor with that error. */
static struct cursor get(struct journal *j, const struct state_table *table, struct key key,
                         struct arena *arena)
{
    struct cursor row = {.pos = 0};

    row.error = state_get(j->state, table, slice_make(&key, sizeof(key)), arena, &row.in);
    return row;
}

struct journal_head journal_head(struct journal *j)
{
    struct journal_head head;

    pthread_mutex_lock(&j->lock);
    head = j->committed;
    pthread_mutex_unlock(&j->lock);
    return head;
}

int journal_get(struct journal *j, int64_t serial, struct arena *arena, struct journal_entry *out)
{
    struct cursor row = get(j, &j->entries, key_of(0, serial), arena);

    *out = journal_unpack(&row);
    out->serial = serial;
    return row.error;
}

int journal_find(struct journal *j, enum journal_direction direction, unsigned number,
                 struct arena *arena, struct journal_entry *out)
{
    struct cursor row = get(j, &j->numbers, key_of(direction, number), arena);
    const int64_t serial = unpack_any(&row);

    return row.error ? row.error : journal_get(j, serial, arena, out);
}

static bool add_serial(void *ctx, struct slice key, struct slice value)
{
    struct journal_serials *found = ctx;

    (void)key;
    found->serials[found->count++] = (int64_t)slice_big_endian(value);
    return found->count < JOURNAL_SERIALS;
}

int journal_find_origin(struct journal *j, struct slice origin, struct journal_serials *out)
{
    out->count = 0;
    return state_scan(j->state, &j->origins, origin, add_serial, out);
}

static int get_debt(struct journal *j, struct key key, struct arena *arena,
                    struct journal_debt *out)
{
    struct cursor row = get(j, &open_table, key, arena);

    out->serial = unpack_any(&row);
    out->time_ms = unpack_any(&row);
    out->octets = unpack_octets(&row);
    out->action = unpack_octets(&row);
    return row.error;
}

int journal_oldest_debt(struct journal *j, enum journal_creditor to, struct arena *arena,
                        struct journal_debt *out)
{
    return get_debt(j, key_of(to, journal_head(j).debts[to].paid), arena, out);
}

int journal_due_debts(struct journal *j, enum journal_creditor to, struct arena *arena,
                      struct journal_debt out[JOURNAL_DUE_DEBTS])
{
    int64_t next, end;
    int count = 0;

    pthread_mutex_lock(&j->lock);
    next = j->committed.debts[to].paid;
    end = j->flushed[to];
    pthread_mutex_unlock(&j->lock);
    while (next < end && count < JOURNAL_DUE_DEBTS) {
        const int error = get_debt(j, key_of(to, next++), arena, &out[count]);

        if (error)
            return count ? count : error;
        if (out[count++].octets.len > PIECE)
            break;
    }
    return count;
}

int64_t journal_debts(struct journal *j, enum journal_creditor to)
{
    const struct journal_head head = journal_head(j);

    return head.debts[to].made - head.debts[to].paid;
}

int64_t journal_line_debts(const struct journal_head *head)
{
    return head->debts[JOURNAL_LINE].made - head->debts[JOURNAL_LINE].paid +
           head->debts[JOURNAL_LINE_DISTRESS].made - head->debts[JOURNAL_LINE_DISTRESS].paid;
}

enum journal_creditor journal_line_creditor(struct journal *j)
{
    return journal_debts(j, JOURNAL_LINE_DISTRESS) ? JOURNAL_LINE_DISTRESS : JOURNAL_LINE;
}

static pthread_cond_t *condition_of(struct journal *j, enum journal_creditor to)
{
    return to == JOURNAL_MTA ? &j->is_mta_owed : &j->is_line_owed;
}

static bool has_due_debt(const struct journal *j, enum journal_creditor to)
{
    return j->committed.debts[to].paid < j->flushed[to] ||
           (to == JOURNAL_LINE &&
            j->committed.debts[JOURNAL_LINE_DISTRESS].paid < j->flushed[JOURNAL_LINE_DISTRESS]);
}

bool journal_await_debt(struct journal *j, enum journal_creditor to, int64_t wait_ms)
{
    bool is_owed;

    pthread_mutex_lock(&j->lock);
    if (wait_ms && !has_due_debt(j, to))
        clock_wait(condition_of(j, to), &j->lock, clock_ms() + wait_ms);
    is_owed = has_due_debt(j, to);
    pthread_mutex_unlock(&j->lock);
    return is_owed;
}

void journal_wake(struct journal *j)
{
    pthread_cond_broadcast(&j->is_mta_owed);
    pthread_cond_broadcast(&j->is_line_owed);
}

/* ---- writing --------------------------------------------------------------------------------- */

/* Stores j->value, and empties it. */
static void put(struct journal *j, const struct state_table *table, struct slice key)
{
    assert(j->depth);
    if (!j->error)
        j->error =
            j->value.error ? j->value.error : state_put(j->state, table, key, buf_view(&j->value));
    buf_reset(&j->value);
}

static void put_at(struct journal *j, const struct state_table *table, struct key key)
{
    put(j, table, slice_make(&key, sizeof(key)));
}

struct journal_head *journal_begin(struct journal *j)
{
    pthread_mutex_lock(&j->writer);
    state_begin(j->state);
    if (j->depth++ == 0) {
        j->head = journal_head(j);
        j->error = X4_OK;
    }
    return &j->head;
}

/* Noise and idle seconds change nothing that is stored, and must not write to the disk. */
static void put_head(struct journal *j)
{
    buf_reset(&j->stored_head);
    pack_head(&j->stored_head, &j->committed);
    pack_head(&j->value, &j->head);
    if (j->value.error || !slice_eq(buf_view(&j->value), buf_view(&j->stored_head)))
        put(j, &open_table, SLICE_NONE);
    buf_reset(&j->value);
}

int journal_end(struct journal *j, int error)
{
    if (j->depth == 1)
        put_head(j);
    error = state_end(j->state, error ? error : j->error);
    if (--j->depth == 0 && !error) {
        pthread_mutex_lock(&j->lock);
        j->committed = j->head;
        pthread_mutex_unlock(&j->lock);
    }
    pthread_mutex_unlock(&j->writer);
    return error;
}

int journal_flush(struct journal *j)
{
    const struct journal_head before = journal_head(j);
    const int error = state_flush(j->state);

    pthread_mutex_lock(&j->lock);
    for (enum journal_creditor i = 0; !error && i < JOURNAL_CREDITORS; i++) {
        if (j->flushed[i] < before.debts[i].made) {
            j->flushed[i] = before.debts[i].made;
            pthread_cond_broadcast(condition_of(j, i));
        }
    }
    pthread_mutex_unlock(&j->lock);
    return error;
}

/* What may have to be written again must not expire, however long the line is down. */
void journal_put(struct journal *j, struct journal_entry *entry)
{
    const struct state_table for_ever = {j->entries.name, STATE_FOREVER};

    if (!entry->serial)
        entry->serial = ++j->head.last;
    journal_pack(&j->value, entry);
    put_at(j, entry->state == JOURNAL_OPEN ? &for_ever : &j->entries, key_of(0, entry->serial));
}

void journal_index(struct journal *j, const struct journal_entry *entry)
{
    if (entry->id.digits) {
        pack_number(&j->value, entry->serial);
        put_at(j, &j->numbers, key_of(entry->direction, entry->id.number));
    }
    if (entry->direction == JOURNAL_OUT && entry->origin.len && !entry->cause) {
        buf_reset(&j->key);
        buf_slice(&j->key, entry->origin);
        pack_number(&j->key, entry->serial);
        pack_number(&j->value, entry->serial);
        buf_fail(&j->value, j->key.error);
        put(j, &j->origins, buf_view(&j->key));
    }
}

void journal_owe(struct journal *j, enum journal_creditor to, struct journal_debt debt)
{
    pack_number(&j->value, debt.serial);
    pack_number(&j->value, debt.time_ms ? debt.time_ms : clock_wall_ms());
    pack_octets(&j->value, debt.octets);
    pack_octets(&j->value, debt.action);
    put_at(j, &open_table, key_of(to, j->head.debts[to].made++));
}

void journal_pay(struct journal *j, enum journal_creditor to)
{
    const struct key key = key_of(to, j->head.debts[to].paid++);

    assert(j->depth && j->head.debts[to].paid <= j->head.debts[to].made);
    state_delete(j->state, &open_table, slice_make(&key, sizeof(key)));
}

/* ---- life ------------------------------------------------------------------------------------ */

int journal_open(const struct gateway *g, const struct aftn_agreement *agreed, struct journal **out,
                 struct why *why)
{
    const int64_t keep_ms = STATE_DAYS(conf_int(&g->node, "journal-retention"));
    struct journal *j = *out = malloc(sizeof(*j));
    struct arena arena;
    struct slice stored;
    int error;

    if (!j)
        return why_no_memory(why);
    *j = (struct journal){g->state,
                          {"journal", keep_ms},
                          {"numbers", keep_ms},
                          {"origins", keep_ms},
                          .writer = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP,
                          .lock = PTHREAD_MUTEX_INITIALIZER,
                          .is_mta_owed = PTHREAD_COND_INITIALIZER,
                          .is_line_owed = PTHREAD_COND_INITIALIZER};
    buf_init(&j->key, BUF_MIN);
    buf_init(&j->value, PACKED_MAX);
    buf_init(&j->stored_head, KIB);
    aftn_procedure_init(&j->committed.procedure, agreed, clock_wall_ms());
    arena_init(&arena, JOURNAL_MEMORY);
    error = state_get(g->state, &open_table, SLICE_NONE, &arena, &stored);
    if (!error)
        error = unpack_head(cursor_make(stored), &j->committed);
    arena_free(&arena);
    return (error && error != X4_ENOTFOUND) || journal_flush(j) ? why_no_state(why) : X4_OK;
}

void journal_close(struct journal **journal)
{
    if (*journal) {
        buf_free(&(*journal)->key);
        buf_free(&(*journal)->value);
        buf_free(&(*journal)->stored_head);
    }
    free(*journal);
    *journal = NULL;
}
