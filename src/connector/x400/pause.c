/* SPDX-License-Identifier: Apache-2.0 */
/* A paused connector sends nothing, or only what is urgent; it still receives. The pause is a note
 * in the store, so it outlasts a restart and moves with the cluster. */
#include "connector/x400/internal.h"

#include "base/error.h"

#include <stdlib.h>

#define TOPIC SLICE_LIT("pause")

bool x400_is_paused(const struct x400_connector *c)
{
    return c->pause.json && x400_wall(c->x) < c->pause.until_ms;
}

size_t x400_sendable(const struct x400_connector *c)
{
    if (!mta_may_send(c->x->mta, c->queue))
        return 0;
    if (!x400_is_paused(c))
        return c->queue->ready_count;
    return c->pause.urgent_passes && !list_empty(&c->queue->ready[MTA_RANK_URGENT]);
}

static int64_t end_of(const json_t *pause)
{
    const json_t *until = json_object_get(pause, "until-ms");

    return until ? json_integer_value(until) : INT64_MAX;
}

static void adopt(struct x400 *x, const char *dn, json_t *pause)
{
    struct x400_connector *c = x400_find(x, dn);

    if (!c)
        return;
    json_decref(c->pause.json);
    c->pause = (struct x400_pause){
        .json = json_incref(pause),
        .until_ms = end_of(pause),
        .urgent_passes = json_is_true(json_object_get(pause, "urgent-passes")),
    };
    x400_connector_kick(c);
}

static bool load(void *ctx, const struct store_note *note)
{
    json_t *pause = json_loadb((const char *)note->json.p, note->json.len, 0, NULL);
    char dn[CONF_DN_MAX + 1];

    conf_dn_key(note->key, dn);
    adopt(ctx, dn, pause);
    json_decref(pause);
    return true;
}

int x400_load_pauses(struct x400 *x)
{
    int error;

    LIST_EACH(it, &x->connectors)
    {
        LIST_ITEM(it, struct x400_connector, link)->pause.stale = true;
    }
    error =
        store_scan_notes(mta_store(x->mta), &(struct store_note_range){.topic = TOPIC}, load, x);
    if (error && error != X4_ENOTFOUND)
        return error;
    LIST_EACH(it, &x->connectors)
    {
        const struct x400_connector *c = LIST_ITEM(it, struct x400_connector, link);

        if (c->pause.json && c->pause.stale && !c->removed) /* ended at another node */
            adopt(x, c->dn, NULL);
    }
    return X4_OK;
}

struct pending {
    struct x400 *x;
    char dn[CONF_DN_MAX + 1];
    json_t *pause;
    struct mta_done done;
};

static void committed(void *ctx, int result)
{
    struct pending *p = ctx;

    if (result == X4_OK) {
        adopt(p->x, p->dn, p->pause);
        p->x->node.pauses_stale = true; /* another node may have been later */
    }
    p->done.fn(p->done.ctx, result);
    json_decref(p->pause);
    free(p);
}

/* A transaction that stores the pause, or its end. NULL: out of memory. */
static struct store_txn *write_note(struct x400 *x, const char *dn, const json_t *pause)
{
    char space[CONF_DN_MAX + 1];
    const struct slice key = conf_dn_key(slice_str(dn), space);
    char *text = pause ? json_dumps(pause, JSON_COMPACT) : NULL;
    struct store_txn *txn = text || !pause ? store_begin(mta_store(x->mta)) : NULL;

    if (txn && pause)
        store_put_note(txn, &(struct store_note){TOPIC, key, end_of(pause), slice_str(text)});
    else if (txn)
        store_delete_note(txn, TOPIC, key);
    if (txn)
        store_tell(txn, STORE_NEWS_NOTE, 0, 0);
    if (text)
        conf_json_text_free(text);
    return txn;
}

int x400_pause(struct x400 *x, const char *dn, json_t *pause, struct mta_done done)
{
    struct pending *p;
    struct store_txn *txn;

    if (!x400_find(x, dn))
        return X4_ENOTFOUND;
    p = malloc(sizeof(*p));
    txn = p ? write_note(x, dn, pause) : NULL;
    if (!txn) {
        free(p);
        return X4_ENOMEM;
    }
    *p = (struct pending){.x = x, .pause = json_incref(pause), .done = done};
    conf_dn_key(slice_str(dn), p->dn);
    store_commit(&txn, committed, p);
    return X4_OK;
}

void x400_forget_pause(struct x400_connector *c)
{
    struct store_txn *txn = c->pause.json ? write_note(c->x, c->dn, NULL) : NULL;

    if (txn)
        store_commit(&txn, NULL, NULL);
}
