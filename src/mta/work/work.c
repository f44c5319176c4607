/* SPDX-License-Identifier: Apache-2.0 */
/* Collects what becomes of one object's recipients in one transaction. */
#include "mta/work/derive.h"

#include "mta/work/work.h"

#include <assert.h>
#include <stdlib.h>

static struct mta_work *allocate(struct mta *mta, int64_t object_id)
{
    struct mta_work *w = calloc(1, sizeof(*w));

    if (!w)
        return NULL;
    w->mta = mta;
    w->object_id = object_id;
    w->source = "";
    w->from_other_md = true;
    w->root = w;
    w->counters = &mta->counters;
    list_init(&w->items);
    list_init(&w->tasks);
    w->arena = &w->memory;
    arena_init(w->arena, MTA_ARENA);
    return w;
}

struct mta_work *mta_work_new(struct mta *mta, int64_t object_id)
{
    struct mta_work *w = allocate(mta, object_id);

    if (w && !(w->txn = store_begin(mta->store)))
        mta_work_free(&w);
    return w;
}

struct mta_work *mta_work_new_dry(struct mta *mta, struct mta_dry_run *run)
{
    struct mta_work *w = allocate(mta, ++run->last_id);

    if (w) {
        w->dry_run = run;
        w->arena = run->arena;
    }
    return w;
}

struct mta_lookups *mta_work_lookups(const struct mta_work *w)
{
    assert(w->root->decision);
    return &w->root->decision->lookups;
}

struct mta_lookups *mta_work_quotas(const struct mta_work *w)
{
    return w->dry_run ? w->dry_run->quotas : mta_work_lookups(w);
}

void mta_work_free(struct mta_work **work)
{
    struct mta_work *w = *work;

    if (!w)
        return;
    if (w->txn)
        store_abandon(&w->txn);
    mta_work_drop_tasks(w);
    mta_free_items(&w->items);
    free(w->mts_id);
    json_decref(w->memo.listed);
    mta_envelope_release(&w->shared);
    mta_rows_release(&w->rows);
    arena_free(&w->memory);
    free(w);
    *work = NULL;
}

int mta_work_set_mts_id(struct mta_work *w)
{
    struct buf text;
    int error;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(mts_apdu_identifier(&w->apdu), &text);
    free(w->mts_id);
    w->mts_id = buf_cstr(&text) ? strdup(buf_cstr(&text)) : NULL;
    error = text.error ? text.error : w->mts_id ? X4_OK : X4_ENOMEM;
    buf_free(&text);
    return error;
}

int mta_work_decode(struct mta_work *w, struct ber_error *err)
{
    const size_t max = w->arena->max;
    int error;

    /* leaves room for the decisions: what can be decoded can be processed */
    w->arena->max = w->arena->used + LIMIT_ENVELOPE_ARENA;
    w->memo.abridged = NULL;
    error = mts_apdu_decode(w->stored, w->arena, &w->apdu, err);
    w->arena->max = max;
    if (error == X4_ENOMEM)
        error = arena_error(w->arena);
    if (error)
        return error;
    w->kind = (enum store_kind)mts_apdu_kind(&w->apdu);
    return mta_work_set_mts_id(w);
}

int mta_work_borrow_decoded(struct mta_work *w, const struct mta_work *from)
{
    w->apdu = from->apdu;
    w->kind = from->kind;
    w->memo.names = from->memo.names;
    w->memo.listed = json_incref(from->memo.listed);
    return mta_work_set_mts_id(w);
}

bool mta_work_salvage(struct mta_work *w)
{
    const size_t max = w->arena->max;
    unsigned found;

    w->arena->max = w->arena->used + LIMIT_ENVELOPE_ARENA;
    found = mts_salvage(w->stored, w->arena, &w->apdu);
    w->arena->max = max;
    return (found & MTS_SALVAGED_ENOUGH) == MTS_SALVAGED_ENOUGH && mta_work_set_mts_id(w) == X4_OK;
}

void mta_work_put_object(struct mta_work *w, struct slice inline_content)
{
    const struct store_object object = {
        .id = w->object_id,
        .kind = w->kind,
        .priority = mta_work_priority(w),
        .arrival_ms = w->arrival_ms,
        .mts_id = slice_str(w->mts_id ? w->mts_id : ""),
        .source = slice_str(w->source),
        .envelope = w->stored,
        .content_len = w->content_len,
        .content = inline_content,
    };

    store_put_object(w->txn, &object);
}

uint64_t mta_work_length(const struct mta_work *w)
{
    const struct ber_optint *stated = &mta_work_envelope(w)->content_length;

    if (w->kind != STORE_PROBE)
        return w->content_len;
    return stated->present ? (uint64_t)stated->value : 0;
}

int mta_work_priority(const struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    return env ? (int)env->priority : MTS_URGENT;
}

/* ---- what becomes of recipients -------------------------------------------------------------- */

const struct mts_envelope *mta_work_envelope(const struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    assert(env);
    return env;
}

const struct mts_recipient *mta_work_fields(const struct mta_work *w, size_t recipient)
{
    return BER_ITEM(mta_work_envelope(w)->recipients, struct mts_recipient, recipient);
}

const struct mts_envelope *mta_work_abridged(struct mta_work *w)
{
    enum { FEW = 8 };
    const struct mts_envelope *env = mta_work_envelope(w);
    struct ber_list extensions;

    if (env->extensions.count <= FEW)
        return env;
    if (w->memo.abridged)
        extensions = w->memo.abridged->extensions;
    else if (mts_extensions_abridge(&env->extensions, w->arena, &extensions))
        w->memo.abridged = arena_alloc(w->arena, sizeof(*w->memo.abridged));
    if (!w->memo.abridged) /* without memory it is only slower */
        return env;
    *w->memo.abridged = *env;
    w->memo.abridged->extensions = extensions;
    return w->memo.abridged;
}

struct mta_senders mta_work_senders(struct mta_work *w)
{
    if (mta_dry_run_is_anonymous(w))
        return (struct mta_senders){.envelope = NULL};
    return (struct mta_senders){mta_work_abridged(w), (unsigned)w->next_history.borrowed};
}

int64_t mta_work_recipient_number(const struct mta_work *w, uint32_t recipient)
{
    return mta_work_fields(w, recipient)->number;
}

bool mta_work_is_responsible(const struct mta_work *w, uint32_t recipient)
{
    return mts_responsible(mta_work_fields(w, recipient)) &&
           (!w->resent_for || w->resent_for[recipient]);
}

size_t mta_work_item_count(const struct mta_work *w)
{
    return w->kind == STORE_REPORT ? 1 : w->recipients.count;
}

struct mta_delivery mta_work_delivery(const struct mta_work *w, uint32_t recipient)
{
    return (struct mta_delivery){
        .txn = w->txn,
        .lookups = mta_work_lookups(w),
        .object_id = w->object_id,
        .apdu = &w->apdu,
        .recipient = recipient,
        .content_len = w->content_len,
        .now_ms = mta_wall(w->mta),
        .test_only = w->kind == STORE_PROBE || w->dry_run,
        .is_borrowed = w->next_history.borrowed & MTA_BORROWED_ORIGINATOR,
    };
}

void *mta_work_array(struct mta_work *w, size_t count, size_t size)
{
    void *array = arena_array(w->arena, count, size);

    if (!array)
        w->error = X4_ENOMEM;
    return array;
}

void *mta_work_grow(struct mta_work *w, void *array, size_t count, size_t size)
{
    enum { FIRST = 8 };
    void *larger;

    assert(array || count == 0);
    if (count > 0 && (count < FIRST || count & (count - 1)))
        return array;
    larger = mta_work_array(w, count ? 2 * count : FIRST, size);
    if (larger && count)
        memcpy(larger, array, count * size);
    return larger;
}

/* ---- histories in the envelope --------------------------------------------------------------- */

static struct ber_list read_history(struct mta_work *w, const struct ber_list *extensions,
                                    int number, struct arena *arena)
{
    struct ber_list history = {.count = 0};
    int error = mts_extension_get(extensions, number, arena, &history);

    if (error == X4_ENOMEM)
        w->error = error;
    return error ? (struct ber_list){.count = 0} : history;
}

struct ber_list mta_work_history(struct mta_work *w, const struct ber_list *extensions, int number)
{
    return read_history(w, extensions, number, w->arena);
}

struct ber_list mta_work_redirections(struct mta_work *w, const struct ber_list *extensions,
                                      struct arena *scratch)
{
    arena_init(scratch, MTA_ARENA);
    return read_history(w, extensions, MTS_EXT_REDIRECTION_HISTORY, scratch);
}

struct ber_list mta_work_expansions(struct mta_work *w)
{
    const struct mts_envelope *env = mts_apdu_envelope(&w->apdu);

    if (env && !w->memo.has_expansions)
        w->memo.expansions = mta_work_history(w, &env->extensions, MTS_EXT_DL_EXPANSION_HISTORY);
    w->memo.has_expansions = true;
    return w->memo.expansions;
}

bool mta_work_is_expanded(struct mta_work *w)
{
    return mta_work_expansions(w).count > 0;
}

/* ---- digests --------------------------------------------------------------------------------- */

bool mta_work_hash(struct mta_work *w, const struct buf *text, uint8_t out[MTA_DIGEST])
{
    /* A text longer than any envelope is hashed up to that length. */
    if (text->error == X4_ENOMEM || mta_sha256(buf_view(text), out))
        w->error = X4_ENOMEM;
    return w->error == X4_OK;
}

bool mta_work_finds(struct mta_work *w, const uint8_t digest[MTA_DIGEST])
{
    return mta_lookup_digest(mta_work_lookups(w), digest);
}
