/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the rows through which nodes inform each other: one for each node, with its
 * state, and one for each queue, with the node that serves it, its length and what is known of its
 * peer. When a row shows that a queue has become ours, this adopts it. It also sends notifications
 * about queues. A node writes its own rows whenever a poll shows that they are out of date, so a
 * commit that fails needs no repair. */
#include "mta/active/cluster.h"

#include "base/error.h"
#include "base/json.h"
#include "mta/active/active.h"
#include "mta/core/clock.h"

#include <inttypes.h>
#include <stdio.h>

enum { LENGTHS_MS = 1000, JSON_MAX = 128 };

/* ---- this node's row ------------------------------------------------------------------------- */

/* The flags of a row are the state plus one, so that 0 is left for a node that is starting. */
enum mta_node_state mta_node_state_of(int flags)
{
    return flags > 0 && flags <= MTA_NODE_FENCED ? (enum mta_node_state)(flags - 1)
                                                 : MTA_NODE_FROZEN;
}

bool mta_node_has_stopped_in_order(int flags)
{
    return mta_node_state_of(flags) == MTA_NODE_DRAINING;
}

void mta_node_set_directory(struct mta *mta, int64_t version)
{
    mta->node.directory = version;
    if (mta->cluster->polls)
        mta_poll_soon(mta);
}

static int replace(struct buf *text, struct slice by)
{
    buf_reset(text);
    buf_slice(text, by);
    return text->error;
}

int mta_node_set_json(struct mta *mta, struct slice json)
{
    return replace(&mta->cluster->json, json);
}

int mta_node_set_addresses(struct mta *mta, struct slice addresses)
{
    return replace(&mta->cluster->addresses, addresses);
}

/* ---- queues ---------------------------------------------------------------------------------- */

void mta_queue_forget_home(struct mta *mta, struct mta_queue *q)
{
    q->ownership = (struct mta_ownership){.mta = mta, .holding = MTA_AWAY, .activation = -1};
}

int64_t mta_queue_tag(const struct mta_queue *q)
{
    return (int64_t)(mta_hash(slice_str(q->dn)) & INT32_MAX);
}

bool mta_notification_concerns(const struct store_notification *notification,
                               const struct mta_queue *q)
{
    return notification->about == mta_queue_tag(q);
}

/* A failure can be ignored, because the notification is only a hint. This empty callback exists
 * because a transaction without a callback would wait for other commits. */
static void notification_sent(void *ctx, int result)
{
    (void)ctx;
    (void)result;
}

void mta_notify_about(struct mta *mta, const struct mta_queue *q, enum store_notification_kind kind,
                      int64_t id)
{
    struct store_txn *txn = store_begin(mta->store);

    if (!txn)
        return;
    store_notify(txn, kind, id, mta_queue_tag(q));
    store_commit(&txn, notification_sent, NULL);
}

/* What one node learns about a peer decides how copies for that peer are encoded, whichever node
 * sends them later. So all nodes have to learn it. */
static int64_t packed_profile(const struct mta_queue *q)
{
    return mta_profile_pack(&q->profile);
}

void mta_queue_announce_profile(struct store_txn *txn, const struct mta_queue *q)
{
    if (q->ownership.known_profile != packed_profile(q))
        store_notify(txn, STORE_NOTIFY_PEER, packed_profile(q), mta_queue_tag(q));
}

void mta_queue_learn_profile(struct mta_queue *q, int64_t traits)
{
    const bool had_told = q->ownership.known_profile == packed_profile(q);
    const enum mta_reads before = q->profile.reads;

    mta_profile_merge(&q->profile, traits);
    mta_profile_follow_encoding(q, before);
    if (had_told)
        q->ownership.known_profile = packed_profile(q);
}

/* ---- reading --------------------------------------------------------------------------------- */

static int64_t number_in(const struct store_queue *row, const char *name, json_int_t otherwise)
{
    json_t *json = x4_json_parse(row->state.json);
    json_int_t number = otherwise;

    json_unpack(json, "{s?I}", name, &number);
    json_decref(json);
    return number;
}

static void read_profile(struct mta_queue *q, const struct store_queue *row)
{
    const int64_t traits = number_in(row, "traits", 0);

    if (traits)
        mta_queue_learn_profile(q, traits);
}

/* Reads what routing needs to know about a link, in addition to the column open_retry. */
static void read_failures(struct mta_queue *q, const struct store_queue *row)
{
    q->on_probation = number_in(row, "probation", 0);
    q->alternate.stuck_ms = number_in(row, "stuck", 0);
}

/* Notifications can be lost, so every node also reads the peer's profile from the queue's row. A
 * node that has updated the profile repeats its notification until the queue's owner has stored the
 * update. */
static void follow_profile(struct mta_queue *q, const struct store_queue *row)
{
    struct mta_ownership *t = &q->ownership;
    const uint64_t hash = mta_hash(row->state.json);

    if (hash != t->row_hash) {
        t->row_hash = hash;
        t->row_profile = number_in(row, "traits", 0);
        if (t->holding == MTA_AWAY)
            read_failures(q, row);
        if (t->holding == MTA_AWAY && q->profile.reads == MTA_READS_UNKNOWN && t->row_profile)
            mta_queue_learn_profile(q, t->row_profile);
    }
    t->is_profile_unsaved = t->is_profile_unsaved && q->profile.reads != MTA_READS_UNKNOWN &&
                            !mta_profile_is_shown(t->row_profile);
}

/* Finds out which items an earlier home may have sent. After a takeover these are all items that
 * were cleared for sending, as after a restart. A home that has given the queue away has left the
 * latest arrival time of such an item in the row. The first home of a queue doubts only the items
 * from before its own start, because the store may be a copy of another. */
static void read_handover(struct mta *mta, struct mta_queue *q, const struct store_queue *row)
{
    const int64_t started_ms = mta_wall(mta) - (mta_fresh_now(mta) - mta->started_ms);
    const int64_t given = number_in(row, "given", 1);
    const int64_t doubt = number_in(row, "doubt", started_ms - 1);

    read_profile(q, row);
    q->ownership.doubt_until_ms =
        given == row->moves && q->ownership.held_at != row->moves ? doubt : INT64_MAX;
    q->ownership.held_at = row->moves;
}

static struct mta_queue *queue_of(struct mta *mta, const struct store_queue *row)
{
    char dn[CONF_DN_MAX + 1];

    snprintf(dn, sizeof(dn), "%.*s", SLICE_ARG(row->dn));
    return row->dn.len > CONF_DN_MAX ? NULL : mta_queue_of(mta, dn);
}

/* MTA_NEVER is not taken from the row: the home may not know yet that the connector is enabled
 * again, and if it is still disabled, our own directory says so too. */
static int published_activation(const struct store_queue_state *s)
{
    return s->json.len && s->activation < MTA_NEVER ? s->activation : -1;
}

static void read_row(struct mta *mta, struct mta_queue *q, const struct store_queue *row)
{
    struct mta_ownership *t = &q->ownership;

    if (!t->row) {
        mta_queue_set_name_case(q, row->dn);
        read_profile(q, row);
        t->row = row->id;
    }
    if (t->row != row->id)
        return;
    t->poll = mta->cluster->polls;
    t->needs_row = false;
    follow_profile(q, row);
    if (t->holding != MTA_AWAY)
        return;
    if (row->moves < t->moves) /* rule 7: the poll is older than our own move */
        return;
    t->home = row->home;
    t->moves = row->moves;
    t->activation = published_activation(&row->state);
    t->length = (size_t)row->state.length;
    q->open_retry = row->state.open_retry;
    if (row->home == mta->cluster->epoch) { /* rule 8 */
        read_handover(mta, q, row);
        mta_queue_adopt(mta, q);
    }
}

void mta_published_read(struct mta *mta, const struct store_poll *poll)
{
    for (size_t i = 0; i < poll->queue_count; i++) {
        struct mta_queue *q = queue_of(mta, &poll->queues[i]);

        if (q)
            read_row(mta, q, &poll->queues[i]);
    }
    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;) {
        if (q->ownership.row && q->ownership.poll != mta->cluster->polls &&
            q->ownership.holding == MTA_AWAY)
            mta_queue_forget_home(mta, q);
    }
}

/* ---- writing --------------------------------------------------------------------------------- */

struct writing {
    struct mta *mta;
    struct store_txn *txn; /* made when first needed */
    bool with_lengths;
    bool urgent; /* other nodes wait for this, so they are notified */
};

static bool begin(struct writing *w)
{
    if (!w->txn)
        w->txn = store_begin(w->mta->store);
    return w->txn != NULL;
}

static struct store_node_state node_row(const struct mta *mta, enum mta_node_state state)
{
    return (struct store_node_state){.directory = mta->node.directory,
                                     .flags = (int)state + 1,
                                     .addresses = buf_view(&mta->cluster->addresses),
                                     .json = mta_clocks_add_skew(mta->cluster)};
}

void mta_published_leave(struct mta *mta)
{
    struct store_txn *txn = store_begin(mta->store);
    const struct store_node_state state = node_row(mta, MTA_NODE_DRAINING);

    if (!txn)
        return;
    store_set_node(txn, &state);
    store_commit(&txn, NULL, NULL);
}

static void write_node(struct writing *w, const struct store_node_state *seen)
{
    const struct store_node_state state = node_row(w->mta, w->mta->node.state);

    w->urgent = state.directory != seen->directory || state.flags != seen->flags ||
                !slice_eq(state.addresses, seen->addresses);
    if ((w->urgent || !slice_eq(state.json, seen->json)) && begin(w))
        store_set_node(w->txn, &state);
}

static struct store_queue_state state_of(const struct mta_queue *q, const char *json)
{
    return (struct store_queue_state){.activation = (int)mta_queue_activation(q),
                                      .open_retry = q->open_retry,
                                      .length = (int64_t)mta_queue_length(q),
                                      .json = slice_str(json)};
}

static void write_queue(struct writing *w, const struct store_queue *row)
{
    const struct mta_queue *q = queue_of(w->mta, row);
    const struct store_queue_state *seen = &row->state;
    struct store_queue_state state;
    char json[JSON_MAX];

    if (!q || !mta_is_home(q))
        return;
    snprintf(json, sizeof(json), "{\"traits\":%" PRId64 ",\"probation\":%d,\"stuck\":%" PRId64 "}",
             packed_profile(q), q->on_probation, q->alternate.stuck_ms);
    state = state_of(q, json);
    if ((state.activation != seen->activation || state.open_retry != seen->open_retry ||
         (w->with_lengths && state.length != seen->length) || !slice_eq(state.json, seen->json)) &&
        begin(w))
        store_set_queue(w->txn, row->dn, &state);
}

void mta_published_hand_over(struct store_txn *txn, const struct mta_queue *q,
                             int64_t doubt_until_ms)
{
    /* doubt_until_ms holds only for the next home, so the row also says which count of moves that
     * home will see. Without a successor the queue gets there in two moves: to nobody, and then to
     * whichever node takes it. */
    const int64_t given = q->ownership.moves + (q->ownership.successor ? 1 : 2);
    struct store_queue_state state;
    char json[JSON_MAX];

    snprintf(json, sizeof(json),
             "{\"traits\":%" PRId64 ",\"given\":%" PRId64 ",\"doubt\":%" PRId64 "}",
             packed_profile(q), given, doubt_until_ms);
    state = state_of(q, json);
    store_set_queue(txn, slice_str(q->dn), &state);
}

/* Gives the queue a row if it needs one, and notifies the others of changes in its peer's
 * profile. */
static void announce_queue(struct writing *w, struct mta_queue *q)
{
    if (!q->ownership.row && (q->ops || *q->dn != '/' || q->ownership.needs_row) && begin(w)) {
        store_add_queue(w->txn, slice_str(q->dn));
        w->urgent = true;
    }
    if ((q->ownership.known_profile != packed_profile(q) ||
         (q->ownership.is_profile_unsaved && w->with_lengths)) &&
        begin(w)) {
        q->ownership.known_profile = packed_profile(q);
        q->ownership.is_profile_unsaved = q->profile.reads != MTA_READS_UNKNOWN;
        store_notify(w->txn, STORE_NOTIFY_PEER, packed_profile(q), mta_queue_tag(q));
    }
}

static void written(void *mta, int result)
{
    (void)result;
    ((struct mta *)mta)->cluster->publishing = false;
}

static void written_urgently(void *mta, int result)
{
    written(mta, result);
    if (result == X4_OK)
        mta_poll_soon(mta);
}

void mta_published_write(struct mta *mta, const struct store_poll *poll)
{
    struct mta_cluster *c = mta->cluster;
    struct writing w = {.mta = mta, .with_lengths = c->answered_at >= c->lengths_at};

    if (c->publishing)
        return;
    if (w.with_lengths)
        c->lengths_at = c->answered_at + LENGTHS_MS;
    for (size_t i = 0; i < poll->node_count; i++) {
        if (poll->nodes[i].epoch == c->epoch)
            write_node(&w, &poll->nodes[i].state);
    }
    for (size_t i = 0; i < poll->queue_count; i++) {
        if (poll->queues[i].home == c->epoch)
            write_queue(&w, &poll->queues[i]);
    }
    for (struct mta_queue *q = NULL; (q = mta_next_queue(mta, q)) != NULL;)
        announce_queue(&w, q);
    if (!w.txn)
        return;
    if (w.urgent)
        store_notify(w.txn, STORE_NOTIFY_HOMES, 0, 0);
    c->publishing = true;
    store_commit(&w.txn, w.urgent ? written_urgently : written, mta);
}
