/* SPDX-License-Identifier: Apache-2.0 */
/* Operators who deal with items of queues. What may then be missing, or reported on, is noted for
 * each recipient of the item, and for nobody else. */
#include "base/error.h"
#include "cause.h"
#include "management/queue/queue.h"
#include "mta/config/identifiers.h"
#include "mta/convert/extension_encoding.h"
#include "mta/work/work.h"
#include "mts/copy_identifier.h"
#include "operate.h"

#include <stdio.h>
#include <stdlib.h>

/* Whom an item is for; of a report: whom it tells of. */
struct subject {
    struct sim_letter *letter; /* NULL: of no letter */
    uint32_t recipients;       /* bit n: recipient n of the letter, from 0 */
    int address[SIM_REACH];    /* members of lists share a number, and are known by these */
    unsigned addresses;
    bool is_report, is_quarantined;
    bool in_doubt; /* the next hop may have it already */
};

/* Lives until the order has been carried out, or refused. */
struct order {
    struct sim_world *world;
    struct sim_node *node;
    struct subject subject;
    enum admin_queue_action action;
    int64_t item;
    size_t first_note; /* the first in the journal after the order was given */
};

/* ---- which item ------------------------------------------------------------------------------ */

static struct mta_item *nth_item(struct list *items, int64_t *n)
{
    LIST_EACH(it, items)
    {
        if ((*n)-- == 0)
            return LIST_ITEM(it, struct mta_item, in_place);
    }
    return NULL;
}

static struct mta_item *pick(struct sim_node *node, int64_t n)
{
    struct mta_item *found = NULL;

    for (struct mta_queue *q = mta_next_queue(node->mta, NULL); q && !found;
         q = mta_next_queue(node->mta, q)) {
        found = nth_item(&q->held, &n);
        if (!found)
            found = nth_item(&q->waiting, &n);
        for (int rank = 0; rank < MTA_RANKS && !found; rank++)
            found = nth_item(&q->ready[rank], &n);
    }
    return found;
}

/* ---- what it is about ------------------------------------------------------------------------ */

static struct sim_letter *letter_of(struct sim_world *w, struct slice content_identifier)
{
    char text[MTS_UB_CONTENT_ID + 1];

    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(content_identifier));
    return sim_ledger_find(w, text, "a queue");
}

static void add(struct subject *s, int64_t number, const struct or_name *name)
{
    struct buf text;

    if (number >= 1 && number <= SIM_TO)
        s->recipients |= UINT32_C(1) << (number - 1);
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_address_print(&name->address, OR_TEXT_B, &text);
    if (s->addresses < SIM_REACH)
        s->address[s->addresses++] = sim_address_in(buf_view(&text));
    buf_free(&text);
}

static void add_recipient(struct subject *s, const struct mts_envelope *env, size_t i)
{
    const struct mts_recipient *r = BER_ITEM(env->recipients, struct mts_recipient, i);

    add(s, r->number, &r->name);
}

static void read_report(struct sim_world *w, const struct mts_report_content *c, struct subject *s)
{
    if (mts_is_copy_identifier(c->subject.local))
        return;
    s->letter = letter_of(w, c->content_identifier);
    for (size_t i = 0; i < c->recipients.count; i++) {
        const struct mts_reported_recipient *r =
            BER_ITEM(c->recipients, struct mts_reported_recipient, i);

        add(s, r->number, &r->actual);
    }
}

static void read_envelope(struct sim_world *w, const struct mts_envelope *env,
                          const struct mta_recipients *dealt, struct subject *s)
{
    /* The loss of a copy, or of a test of the peer's encoding, excuses nothing. */
    if (mts_is_copy_identifier(env->identifier.local) ||
        slice_find(env->identifier.local, SLICE_LIT(MTA_ENCODING_TEST_SUFFIX)))
        return;
    s->letter = letter_of(w, env->content_identifier);
    for (size_t i = 0; i < dealt->count; i++)
        add_recipient(s, env, dealt->index[i]);
}

/* What cannot be understood may still say whose it is; then it can be returned. */
static void read_quarantined(struct sim_world *w, const struct store_object *object,
                             struct arena *arena, struct subject *s)
{
    struct mts_apdu apdu;
    const struct mts_envelope *env =
        mta_quarantine_read(object, arena, &apdu) ? mts_apdu_envelope(&apdu) : NULL;

    if (!env)
        return;
    s->letter = letter_of(w, env->content_identifier);
    for (size_t i = 0; i < env->recipients.count; i++)
        add_recipient(s, env, i);
}

/* A disk that fails may keep it from being read; then there will be no order either. */
static bool read_item(struct sim_world *w, struct sim_node *n, const struct mta_item *item,
                      struct subject *s)
{
    struct store_object object;
    struct store_item row;
    struct mta_recipients recipients;
    struct mts_apdu apdu;
    struct arena arena;
    bool ok;

    *s = (struct subject){.in_doubt = item->in_doubt, .is_report = item->kind == STORE_REPORT};
    s->is_quarantined = item->kind == STORE_QUARANTINE;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    sim_node_allow_reads(n);
    ok = store_get_object(n->store, item->object_id, &arena, &object) == X4_OK &&
         store_get_item(n->store, item->id, &arena, &row) == X4_OK;
    sim_node_forbid_reads(n);
    if (ok && !s->is_quarantined)
        ok = mta_recipients_read(row.recipients, &arena, &recipients) == X4_OK &&
             mts_apdu_decode(object.envelope, &arena, &apdu, NULL) == X4_OK;
    if (ok && s->is_report)
        read_report(w, &apdu.report.content, s);
    else if (ok && !s->is_quarantined)
        read_envelope(w, mts_apdu_envelope(&apdu), &recipients, s);
    else if (ok)
        read_quarantined(w, &object, &arena, s);
    arena_free(&arena);
    return ok;
}

/* ---- the order ------------------------------------------------------------------------------- */

static void note(const struct subject *s, enum admin_queue_action action, bool durable)
{
    for (unsigned i = 0; s->letter && i < SIM_TO; i++) {
        struct sim_steered *t = &s->letter->steered[i];

        if (!(s->recipients >> i & 1))
            continue;
        t->report_lost |= s->is_report;
        t->deleted |= !s->is_report && action == ADMIN_QUEUE_DELETE;
        t->returned |= !s->is_report && action == ADMIN_QUEUE_RETURN;
        t->in_doubt |= s->in_doubt;
        t->deletion_told |= durable && !s->is_report && action == ADMIN_QUEUE_DELETE;
        t->return_told |= durable && !s->is_report && action == ADMIN_QUEUE_RETURN;
    }
}

static void put_in_journal(const struct order *o)
{
    const struct subject *s = &o->subject;
    struct sim_note note = {.seen = s->is_report                      ? SIM_REPORT_DELETED
                                    : o->action == ADMIN_QUEUE_DELETE ? SIM_DELETED
                                                                      : SIM_RETURNED};

    for (unsigned i = 0; s->letter && i < s->addresses; i++) {
        note.serial = s->letter->serial;
        note.address = s->address[i];
        sim_journal_add(o->world, o->node, note);
    }
    if (s->is_quarantined)
        sim_journal_add(o->world, o->node,
                        (struct sim_note){.seen = SIM_UNQUARANTINED, .item = o->item});
}

/* The item is gone or being sent, so the order excuses nothing. After other errors its commit may
 * be durable all the same. */
static bool is_refusal(int error)
{
    return error == X4_ENOTFOUND || error == X4_ESTATE;
}

/* An order begins by reading the store, so a whole transfer can fail before it takes effect. */
static bool has_failed_transfer_since(const struct order *o)
{
    const struct sim_letter *letter = o->subject.letter;

    for (size_t i = o->first_note; letter && i < o->world->journal.count; i++) {
        const struct sim_note *n = &o->world->journal.note[i];

        if (n->seen == SIM_TRANSFER_FAILED && !n->discarded && n->node == o->node->number &&
            n->id == sim_letter_id(letter))
            return true;
    }
    return false;
}

static void carried_out(void *ctx, int error, json_t *body, const char *text)
{
    struct order *o = ctx;

    (void)body;
    if (!o->node->dying)
        sim_say(o->world, o->node, "order %s: %s", error ? "refused" : "carried out", text);
    if (o->node->dying || !is_refusal(error)) {
        o->subject.in_doubt |= has_failed_transfer_since(o);
        note(&o->subject, o->action, !error && !o->node->dying);
        put_in_journal(o);
    }
    o->node->open_orders--;
    free(o);
}

static bool puts_an_end(enum admin_queue_action action)
{
    return action == ADMIN_QUEUE_DELETE || action == ADMIN_QUEUE_RETURN;
}

void sim_operate_steer(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_node *n = sim_running(w, e, "node");
    struct mta_item *item = n ? pick(n, sim_get(e, "nth")) : NULL;
    struct order *o = item ? calloc(1, sizeof(*o)) : NULL;
    struct admin_queue_order order = {.action = (enum admin_queue_action)(sim_get(e, "action") % 6),
                                      .rank = (int)(sim_get(e, "nth") % MTA_RANKS),
                                      .reason = SIM_RETURN_REASON,
                                      .diagnostic = SIM_RETURN_DIAGNOSTIC};

    if (!o || (puts_an_end(order.action) && !read_item(w, n, item, &o->subject))) {
        free(o);
        return;
    }
    o->world = w;
    o->first_note = w->journal.count;
    o->node = n;
    o->action = order.action;
    o->item = order.item = item->id;
    n->open_orders++;
    sim_journal_add(w, n, (struct sim_note){.seen = SIM_STEERED, .object = item->object_id});
    sim_say(w, n, "item %lld, of letter %u%s", (long long)order.item,
            o->subject.letter ? o->subject.letter->serial : 0,
            o->subject.in_doubt ? ", in doubt" : "");
    control_queue_do(n->control, &order,
                     sim_reply_new(&(struct admin_reply){.done = carried_out, .ctx = o}));
}
