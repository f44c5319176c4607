/* SPDX-License-Identifier: Apache-2.0 */
/* The connections between members and their database: joining, the fence, notifications, and what
 * breaks. */
#include "memory_store/engine.h"
#include "memory_store/member.h"

#include <stdio.h>
#include <stdlib.h>

enum { CUTS = MEMORY_CUT_BEFORE | MEMORY_CUT_AFTER, UNHEARING = MEMORY_OFFLINE | MEMORY_DEAF };

static void lock(struct memory_database *db)
{
    pthread_mutex_lock(&db->tables->lock);
}

static int unlock(struct memory_database *db, int rc)
{
    pthread_mutex_unlock(&db->tables->lock);
    return rc;
}

static int refuse(struct member *m, int error)
{
    snprintf(m->text, sizeof(m->text), "%s", x4_strerror(error));
    return error;
}

static void wake(const struct member *m)
{
    if (m->wake)
        m->wake(m->wake_ctx);
}

static const struct store_node *living(const struct memory_database *db, int64_t epoch)
{
    const struct store_node *row = memory_get(db->tables, 'n', epoch);

    return row && !row->dead ? row : NULL;
}

/* A transaction of its own. */
static int change_node(struct memory_database *db, const struct store_node *node,
                       int (*change)(struct engine_memory *e, const struct store_node *node))
{
    int rc;

    kv_begin(db->tables->kv);
    rc = change(db->tables, node);
    (rc ? kv_rollback : kv_commit)(db->tables->kv);
    return rc;
}

static void set_faults(struct member *m, unsigned faults)
{
    m->faults = faults;
    if (faults & UNHEARING) {
        m->missed = true;
        buf_free(&m->inbox);
        buf_init(&m->inbox, MEMBER_OCTETS_MAX);
    }
    wake(m);
}

/* ---- notifications and polls ----------------------------------------------------------------- */

static bool op_at(const struct member *m, size_t i, struct op *out)
{
    if (i >= m->ops.len / sizeof(*out))
        return false;
    memcpy(out, m->ops.p + i * sizeof(*out), sizeof(*out));
    return true;
}

static void tell(const struct member *from, const struct store_notification *notification)
{
    LIST_EACH(link, &from->db->members)
    {
        struct member *m = LIST_ITEM(link, struct member, link);

        if (m == from || !m->base.epoch || m->faults & UNHEARING)
            continue;
        buf_append(&m->inbox, notification, sizeof(*notification));
        m->missed |= m->inbox.error != X4_OK;
        wake(m);
    }
}

/* The member learns that its group is stored. */
static void confirm(struct member *m)
{
    struct op op;
    const struct store_node *row = memory_get(m->db->tables, 'n', m->base.epoch);

    m->base.heartbeat = (struct heartbeat){row ? row->session : 0, m->heartbeat};
    m->heartbeat++;
    for (size_t i = 0; op_at(m, i, &op); i++) {
        if (op.kind == OP_NOTIFY)
            tell(m, &op.u.notification);
    }
}

static void ask_poll(struct engine *engine)
{
    struct member *m = member_of(engine);

    lock(m->db);
    m->polling = POLL_FAILED;
    if (!(m->faults & UNHEARING) &&
        m->db->shared.poll_now(engine, &m->poll_arena, &m->poll) == X4_OK)
        m->polling = POLL_TAKEN;
    unlock(m->db, X4_OK);
    wake(m);
}

static void deliver_notifications(struct member *m, const struct store_listener *to)
{
    struct buf notification;
    bool missed;

    lock(m->db);
    notification = m->inbox;
    missed = m->missed;
    buf_init(&m->inbox, MEMBER_OCTETS_MAX);
    m->missed = false;
    unlock(m->db, X4_OK);
    if (missed)
        to->notified(to->ctx, &(struct store_notification){.kind = STORE_NOTIFY_MISSED}, 1);
    if (notification.len)
        to->notified(to->ctx, (const void *)notification.p,
                     notification.len / sizeof(struct store_notification));
    buf_free(&notification);
}

/* The listener may ask for the next look while it has this one. */
static void deliver_poll(struct member *m, const struct store_listener *to)
{
    const bool answered = m->polling == POLL_TAKEN;
    const struct store_poll poll = m->poll;
    struct arena arena = m->poll_arena;

    m->polling = POLL_NONE;
    arena_init(&m->poll_arena, MEMBER_OCTETS_MAX);
    to->polled(to->ctx, answered ? &poll : NULL);
    arena_free(&arena);
}

static void deliver_results(struct engine *engine, const struct store_listener *to)
{
    struct member *m = member_of(engine);
    const unsigned faults = memory_faults(m->db, engine->epoch);

    if (m->polling != POLL_NONE && !(faults & MEMORY_LATE_POLLS))
        deliver_poll(m, to);
    if (!(faults & (UNHEARING | MEMORY_LATE_NOTIFICATIONS)))
        deliver_notifications(m, to);
}

/* ---- commits --------------------------------------------------------------------------------- */

static int begin(struct engine *engine)
{
    struct member *m = member_of(engine);

    buf_free(&m->ops);
    buf_init(&m->ops, MEMBER_OCTETS_MAX);
    if (memory_faults(m->db, engine->epoch) & MEMORY_OFFLINE)
        return refuse(m, X4_ELOST);
    m->in_group = true;
    return engine_memory.begin(&m->db->tables->base);
}

static int fence(struct member *m)
{
    const struct store_node *row = living(m->db, m->base.epoch);
    struct store_node node;

    if (!row)
        return refuse(m, X4_EFENCED);
    node = *row;
    node.heartbeat = m->heartbeat + 1;
    return member_put_node(m->db->tables, &node);
}

static int cut_line(struct member *m)
{
    set_faults(m, (m->faults & ~(unsigned)CUTS) | MEMORY_OFFLINE);
    return refuse(m, X4_ELOST);
}

static int commit(struct engine *engine)
{
    struct member *m = member_of(engine);
    struct memory_database *db = m->db;
    const unsigned cut = m->ops.len ? m->faults & CUTS : 0;
    const int rc = cut & MEMORY_CUT_BEFORE ? cut_line(m) : engine->epoch ? fence(m) : X4_OK;
    struct op op;

    if (rc)
        return rc;
    lock(db);
    m->in_group = false;
    (void)engine_memory.commit(&db->tables->base);
    for (size_t i = 0; db->hooks.committed && op_at(m, i, &op); i++)
        db->hooks.committed(db->hooks.ctx, engine->epoch, &op);
    if (cut)
        return unlock(db, cut_line(m));
    confirm(m);
    return unlock(db, X4_OK);
}

static void rollback(struct engine *engine)
{
    struct member *m = member_of(engine);

    if (m->in_group)
        engine_memory.rollback(&m->db->tables->base);
    m->in_group = false;
}

static int reconnect(struct engine *engine, bool *committed)
{
    struct member *m = member_of(engine);
    const struct store_node *row;
    struct store_node node;
    int rc;

    lock(m->db);
    if (m->faults & MEMORY_OFFLINE)
        return unlock(m->db, refuse(m, X4_ELOST));
    row = living(m->db, engine->epoch);
    if (!row)
        return unlock(m->db, refuse(m, X4_EFENCED));
    node = *row;
    node.session++;
    rc = change_node(m->db, &node, member_put_node);
    *committed = !rc && node.heartbeat > m->heartbeat;
    if (*committed)
        confirm(m);
    return unlock(m->db, rc);
}

static const char *text_of(const struct engine *engine)
{
    return ((const struct member *)engine)->text;
}

/* Events are numbered at once, and nothing else is left to do. */
static void set_upkeep(struct engine *engine, bool ours)
{
    (void)engine;
    (void)ours;
}

/* ---- bulk ------------------------------------------------------------------------------------ */

static int check_bulk(struct engine *engine)
{
    struct member *m = member_of(engine);
    const unsigned faults = memory_faults(m->db, engine->epoch);

    return faults & (MEMORY_OFFLINE | MEMORY_SLOW_BULK) ? refuse(m, X4_ELOST) : X4_OK;
}

static int begin_bulk(struct engine *engine)
{
    return check_bulk(engine) ? X4_ELOST : begin(engine);
}

static int commit_bulk(struct engine *engine)
{
    struct member *m = member_of(engine);

    if (!living(m->db, engine->epoch))
        return refuse(m, X4_EFENCED);
    m->in_group = false;
    return engine_memory.commit(&m->db->tables->base);
}

static int settle_bulk(struct engine *engine, bool *committed)
{
    *committed = false;
    return check_bulk(engine);
}

static int recover_bulk(struct engine *engine)
{
    return engine_memory.recover(engine);
}

static struct engine *bulk(struct engine *engine)
{
    static const struct engine_shared_ops shared = {.reconnect = settle_bulk};
    static const struct engine_ops ops = {.shared = &shared,
                                          .begin = begin_bulk,
                                          .apply = member_apply,
                                          .settle = member_settle,
                                          .commit = commit_bulk,
                                          .rollback = rollback,
                                          .recover = recover_bulk,
                                          .text = text_of};
    struct member *m = member_of(engine);

    m[1] = (struct member){.base = {.ops = &ops, .epoch = engine->epoch}, .db = m->db};
    return &m[1].base;
}

/* ---- joining and leaving --------------------------------------------------------------------- */

static int join(const struct store_params *params, struct engine **out, char *text)
{
    struct memory_database *db = ((const struct memory_database *)params->engine)->self;
    struct member *m = calloc(2, sizeof(*m));
    struct store_node node = {.name = slice_str(params->owner)};

    snprintf(text, ENGINE_TEXT, "out of memory");
    if (!m)
        return X4_ENOMEM;
    lock(db);
    node.epoch = params->read_only ? 0 : ++db->last_epoch;
    if (node.epoch && change_node(db, &node, member_put_node)) {
        free(m);
        return unlock(db, X4_ENOMEM);
    }
    *m = (struct member){.base = {.ops = &db->ops, .epoch = node.epoch},
                         .db = db,
                         .wake = params->wake,
                         .wake_ctx = params->wake_ctx};
    buf_init(&m->ops, MEMBER_OCTETS_MAX);
    buf_init(&m->inbox, MEMBER_OCTETS_MAX);
    arena_init(&m->poll_arena, MEMBER_OCTETS_MAX);
    list_init(&m->link);
    list_push_back(&db->members, &m->link);
    *out = &m->base;
    return unlock(db, X4_OK);
}

static void leave(struct engine **engine)
{
    struct member *m = member_of(*engine);
    const struct store_node *row;

    lock(m->db);
    row = living(m->db, m->base.epoch);
    if (row && !(m->faults & MEMORY_OFFLINE))
        (void)change_node(m->db, row, member_bury);
    list_remove(&m->link);
    unlock(m->db, X4_OK);
    buf_free(&m->ops);
    buf_free(&m[1].ops);
    buf_free(&m->inbox);
    arena_free(&m->poll_arena);
    free(m);
    *engine = NULL;
}

/* ---- the database ---------------------------------------------------------------------------- */

struct memory_database *memory_database_new(void)
{
    struct memory_database *db = calloc(1, sizeof(*db));
    char text[ENGINE_TEXT];
    struct engine *tables;

    if (!db || engine_memory.open(NULL, &tables, text)) {
        free(db);
        return NULL;
    }
    db->self = db;
    db->tables = memory_of(tables);
    db->shared = (struct engine_shared_ops){.reconnect = reconnect,
                                            .bulk = bulk,
                                            .ask_poll = ask_poll,
                                            .deliver_results = deliver_results,
                                            .set_upkeep = set_upkeep};
    db->ops = (struct engine_ops){.shared = &db->shared,
                                  .open = join,
                                  .close = leave,
                                  .begin = begin,
                                  .apply = member_apply,
                                  .settle = member_settle,
                                  .commit = commit,
                                  .rollback = rollback,
                                  .recover = engine_memory.recover,
                                  .upkeep = engine_memory.upkeep,
                                  .text = text_of,
                                  .free_space = engine_memory.free_space};
    member_add_reads(&db->ops, &db->shared);
    list_init(&db->members);
    return db;
}

void memory_database_free(struct memory_database **db)
{
    struct engine *tables;

    if (!*db)
        return;
    tables = &(*db)->tables->base;
    engine_memory.close(&tables);
    free(*db);
    *db = NULL;
}

const struct engine_ops *memory_database_engine(struct memory_database *db)
{
    return &db->ops;
}

void memory_database_damage(struct memory_database *db, const char *queue)
{
    db->damaged = queue;
}

void memory_database_hook(struct memory_database *db, const struct memory_hooks *hooks)
{
    db->hooks = *hooks;
}

int64_t memory_database_directory(struct memory_database *db)
{
    int64_t version;

    lock(db);
    version = member_directory(db->tables);
    unlock(db, X4_OK);
    return version;
}

int64_t memory_database_home(struct memory_database *db, struct slice queue)
{
    const struct memory_key key = member_key_of_queue(queue);
    const struct store_queue *row;
    int64_t home;

    lock(db);
    row = kv_get(db->tables->kv, memory_key(&key));
    home = row && living(db, row->home) ? row->home : 0;
    unlock(db, X4_OK);
    return home;
}

static struct member *find(struct memory_database *db, int64_t epoch)
{
    LIST_EACH(link, &db->members)
    {
        if (LIST_ITEM(link, struct member, link)->base.epoch == epoch)
            return LIST_ITEM(link, struct member, link);
    }
    return NULL;
}

void memory_set_faults(struct memory_database *db, int64_t epoch, unsigned faults)
{
    struct member *m;

    lock(db);
    m = find(db, epoch);
    if (m)
        set_faults(m, faults);
    unlock(db, X4_OK);
}

unsigned memory_faults(struct memory_database *db, int64_t epoch)
{
    const struct member *m;
    unsigned faults;

    lock(db);
    m = find(db, epoch);
    faults = m ? m->faults : 0;
    unlock(db, X4_OK);
    return faults;
}
