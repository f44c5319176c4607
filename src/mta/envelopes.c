/* SPDX-License-Identifier: Apache-2.0 */
#include "mta/envelopes.h"

#include "mta/work.h"

#include <stdlib.h>

enum {
    MANY_RECIPIENTS = 256, /* fewer are decoded in less time than a transfer takes anyway */
    KEPT_OCTETS = LIMIT_ENVELOPE_ARENA, /* of all but the newest */
};

struct mta_envelope {
    struct list link;
    unsigned users; /* works, and the list while it is in it */
    int64_t used_ms;
    struct arena arena;
    int64_t object_id;
    enum store_kind kind;
    const char *source;
    int64_t arrival_ms;
    uint64_t content_len;
    struct slice stored;
    struct mts_apdu apdu;
};

void mta_envelope_release(struct mta_envelope **envelope)
{
    struct mta_envelope *e = *envelope;

    *envelope = NULL;
    if (!e || --e->users > 0)
        return;
    arena_free(&e->arena);
    free(e);
}

static struct mta_envelope *oldest(const struct mta_envelopes *all)
{
    return LIST_ITEM(all->kept.prev, struct mta_envelope, link);
}

static void forget_oldest(struct mta_envelopes *all)
{
    struct mta_envelope *e = oldest(all);

    all->octets -= e->arena.used;
    list_remove(&e->link);
    mta_envelope_release(&e);
}

void mta_envelopes_forget(struct mta_envelopes *all, int64_t since_ms)
{
    while (!list_empty(&all->kept) && oldest(all)->used_ms < since_ms)
        forget_oldest(all);
}

static void use(struct mta_envelopes *all, struct mta_envelope *e, struct mta_work *w)
{
    e->users++;
    e->used_ms = w->mta->io->ops->now(w->mta->io);
    list_push_front(&all->kept, &e->link);
    w->shared = e;
}

bool mta_envelopes_lend(struct mta_envelopes *all, struct mta_work *w)
{
    LIST_EACH(it, &all->kept)
    {
        struct mta_envelope *e = LIST_ITEM(it, struct mta_envelope, link);

        if (e->object_id != w->object_id)
            continue;
        list_remove(&e->link);
        use(all, e, w);
        w->object_exists = true;
        w->kind = e->kind;
        w->source = e->source;
        w->arrival_ms = e->arrival_ms;
        w->content_len = e->content_len;
        w->stored = e->stored;
        w->apdu = e->apdu;
        w->mta->batch_octets += e->stored.len;
        return true;
    }
    return false;
}

void mta_envelopes_offer(struct mta_envelopes *all, struct mta_work *w)
{
    const bool has_recipients = w->kind == STORE_MESSAGE || w->kind == STORE_PROBE;
    const size_t count = has_recipients ? mta_work_envelope(w)->recipients.count : 0;
    struct mta_envelope *e;

    if (count < MANY_RECIPIENTS || w->recipients.count > count / 2)
        return;
    e = malloc(sizeof(*e));
    if (!e) /* it is only slower */
        return;
    *e = (struct mta_envelope){.users = 1,
                               .arena = w->memory,
                               .object_id = w->object_id,
                               .kind = w->kind,
                               .source = w->source,
                               .arrival_ms = w->arrival_ms,
                               .content_len = w->content_len,
                               .stored = w->stored,
                               .apdu = w->apdu};
    arena_init(&w->memory, MTA_ARENA); /* what it had is the envelope's now */
    while (all->octets > KEPT_OCTETS)
        forget_oldest(all);
    all->octets += e->arena.used;
    use(all, e, w);
}
