/* SPDX-License-Identifier: Apache-2.0 */
/* Answers a decision's questions to the store (digests, mailbox quotas, notes, tracking records) at
 * once, from what has been fetched or with a guess, and records them for the next fetch
 * (lookups.h). At the commit it adds to the transaction the digests that the decision writes, and a
 * check that those which it took for absent really are. */
#include "mta/work/lookups_private.h"

#include "mta/work/work.h"
#include "store/txn.h"

#include <assert.h>
#include <search.h>
#include <stdlib.h>

enum {
    INDEX_MIN = 16,
    ASKED_OCTETS_MAX = 192 * 1024 * 1024, /* a transaction could not hold more */
};

void mta_lookups_init(struct mta_lookups *a, struct mta *mta)
{
    *a = (struct mta_lookups){.mta = mta, .note_arena = &a->arena};
    buf_init(&a->digests, ASKED_OCTETS_MAX);
    arena_init(&a->arena, ASKED_OCTETS_MAX);
    list_init(&a->link);
}

void mta_lookups_init_reader(struct mta_lookups *a, struct arena *arena)
{
    mta_lookups_init(a, NULL);
    a->note_arena = arena;
}

static void leave_to_arena(void *fact)
{
    (void)fact;
}

void mta_lookups_free(struct mta_lookups *a)
{
    free(a->content.beginning);
    a->content.beginning = NULL;
    tdestroy(a->fact_tree, leave_to_arena);
    arena_free(&a->arena);
    buf_free(&a->digests);
    free(a->index);
}

void mta_lookups_forget_uses(struct mta_lookups *a)
{
    for (size_t n = 0; n < mta_digest_lookups(a); n++)
        mta_digest_lookup(a, n)->use = MTA_DIGEST_UNUSED;
}

void mta_lookups_begin(struct mta_lookups *a)
{
    mta_lookups_forget_uses(a);
    for (size_t n = 0; n < mta_digest_lookups(a); n++)
        mta_digest_lookup(a, n)->is_relied_on = false;
    for (struct mta_fact_lookup *f = a->facts; f; f = f->next) {
        f->is_guessed = false;
        if (f->kind == MTA_LOOKUP_TOTAL) {
            f->u.total.added_entries = f->u.total.added_octets = 0;
            f->u.total.quota = STORE_NO_QUOTA;
        }
    }
}

bool mta_lookups_are_incomplete(const struct mta_lookups *a)
{
    for (const struct mta_fact_lookup *f = a->facts; f; f = f->next) {
        if (f->is_guessed)
            return true;
    }
    return mta_lookups_lack_content_check(a);
}

/* ---- digests --------------------------------------------------------------------------------- */

/* Returns the slot of the hash table that has the key, or the free one where it belongs. */
static uint32_t *slot(const struct mta_lookups *a, const uint8_t key[MTA_DIGEST])
{
    const size_t mask = a->index_size - 1;
    size_t at;

    memcpy(&at, key, sizeof(at));
    for (at &= mask; a->index[at]; at = (at + 1) & mask) {
        if (memcmp(mta_digest_lookup(a, a->index[at] - 1)->key, key, MTA_DIGEST) == 0)
            break;
    }
    return &a->index[at];
}

static bool grow_index(struct mta_lookups *a)
{
    const size_t count = mta_digest_lookups(a), size = a->index ? a->index_size * 4 : INDEX_MIN;
    uint32_t *index;

    if (a->index && count < a->index_size / 2)
        return true;
    index = calloc(size, sizeof(*index));
    if (!index)
        return false;
    free(a->index);
    a->index = index;
    a->index_size = size;
    for (size_t n = 0; n < count; n++)
        *slot(a, mta_digest_lookup(a, n)->key) = (uint32_t)n + 1;
    return true;
}

/* Finds or adds the entry of a digest, which is valid until the next call. NULL: out of memory. */
static struct mta_digest_lookup *digest_of(struct mta_lookups *a, const uint8_t key[MTA_DIGEST])
{
    uint32_t *number = grow_index(a) ? slot(a, key) : NULL;

    if (number && !*number) {
        struct mta_digest_lookup new = {.presence = MTA_UNFETCHED};

        memcpy(new.key, key, MTA_DIGEST);
        buf_append(&a->digests, &new, sizeof(new));
        *number = a->digests.error ? 0 : (uint32_t)mta_digest_lookups(a);
    }
    if (number && *number)
        return mta_digest_lookup(a, *number - 1);
    a->error = X4_ENOMEM;
    return NULL;
}

static bool has(struct mta_lookups *a, const uint8_t key[MTA_DIGEST], bool is_mark)
{
    struct mta_digest_lookup *d = digest_of(a, key);

    if (!d || d->presence == MTA_STORED)
        return d != NULL;
    d->is_wanted = true;
    d->is_relied_on |= !is_mark || d->presence == MTA_UNFETCHED;
    return false;
}

bool mta_lookup_digest(struct mta_lookups *a, const uint8_t digest[MTA_DIGEST])
{
    return has(a, digest, false);
}

bool mta_lookup_mark(struct mta_lookups *a, const uint8_t digest[MTA_DIGEST])
{
    return has(a, digest, true);
}

bool mta_lookups_is_used(struct mta_lookups *a, const uint8_t digest[MTA_DIGEST])
{
    const uint32_t number = a->index ? *slot(a, digest) : 0;

    return number && mta_digest_lookup(a, number - 1)->use != MTA_DIGEST_UNUSED;
}

bool mta_lookups_use(struct mta_lookups *a, const uint8_t digest[MTA_DIGEST],
                     enum mta_digest_use use, int64_t until_ms)
{
    struct mta_digest_lookup *d = digest_of(a, digest);

    assert(use != MTA_DIGEST_UNUSED);
    if (!d || d->use != MTA_DIGEST_UNUSED)
        return false;
    d->use = (uint8_t)use;
    d->until_ms = until_ms;
    d->is_wanted |= use == MTA_DIGEST_CLAIMED && d->presence != MTA_STORED;
    return true;
}

/* Claiming a digest stores it and checks its absence in one operation. So if the decision puts a
 * digest that it has taken for absent, we claim it. */
void mta_lookups_write(struct mta_lookups *a, struct store_txn *txn)
{
    struct buf absent;

    buf_init(&absent, ASKED_OCTETS_MAX);
    for (size_t n = 0; n < mta_digest_lookups(a); n++) {
        const struct mta_digest_lookup *d = mta_digest_lookup(a, n);
        const struct slice key = slice_make(d->key, MTA_DIGEST);

        if (d->use == MTA_DIGEST_CLAIMED || (d->use == MTA_DIGEST_PUT && d->is_relied_on))
            store_claim_digest(txn, key, d->until_ms);
        else if (d->use == MTA_DIGEST_PUT)
            store_put_digest(txn, key, d->until_ms);
        else if (d->is_relied_on)
            buf_slice(&absent, key);
    }
    if (a->error || absent.error)
        store_fail(txn, X4_ENOMEM);
    store_expect_absent(txn, (struct store_digests){buf_view(&absent), MTA_DIGEST});
    buf_free(&absent);
}

/* ---- other facts ----------------------------------------------------------------------------- */

static int compare(const void *left, const void *right)
{
    const struct mta_fact_lookup *a = left, *b = right;

    if (a->kind != b->kind)
        return a->kind < b->kind ? -1 : 1;
    if (a->key.len != b->key.len)
        return a->key.len < b->key.len ? -1 : 1;
    return memcmp(a->key.p, b->key.p, a->key.len);
}

static struct mta_fact_lookup *find_fact(struct mta_lookups *a, enum mta_fact_kind kind,
                                         struct slice key)
{
    struct mta_fact_lookup **found =
        tfind(&(struct mta_fact_lookup){.key = key, .kind = kind}, &a->fact_tree, compare);

    return found ? *found : NULL;
}

/* Finds or adds a fact. NULL: out of memory. */
static struct mta_fact_lookup *fact_of(struct mta_lookups *a, enum mta_fact_kind kind,
                                       struct slice key)
{
    struct mta_fact_lookup *f = find_fact(a, kind, key);

    if (f)
        return f;
    f = arena_alloc(&a->arena, sizeof(*f));
    if (f) {
        f->key = arena_dup(&a->arena, key);
        f->kind = kind;
        f->next = a->facts;
    }
    if (f && slice_present(f->key) && tsearch(f, &a->fact_tree, compare))
        return a->facts = f;
    a->error = X4_ENOMEM;
    return NULL;
}

bool mta_lookup_is_full(struct mta_lookups *a, const char *mailbox, struct store_quota quota)
{
    struct mta_fact_lookup *f = fact_of(a, MTA_LOOKUP_TOTAL, slice_str(mailbox));

    if (!f)
        return false;
    f->u.total.quota = quota;
    if (store_is_full(quota, f->u.total.entries + f->u.total.added_entries,
                      f->u.total.octets + f->u.total.added_octets))
        return true;
    f->is_guessed = !f->is_fetched;
    return false;
}

struct store_quota mta_lookups_add_entry(struct mta_lookups *a, const char *mailbox,
                                         bool is_limited, uint64_t len)
{
    /* An entry without limits still counts towards a quota that is looked up later. */
    struct mta_fact_lookup *f = is_limited ? find_fact(a, MTA_LOOKUP_TOTAL, slice_str(mailbox))
                                           : fact_of(a, MTA_LOOKUP_TOTAL, slice_str(mailbox));

    if (!f)
        return STORE_NO_QUOTA;
    f->u.total.added_entries++;
    f->u.total.added_octets += (int64_t)len;
    if (!is_limited)
        return STORE_NO_QUOTA;
    if (!f->u.total.quota.octets || !store_lacks_totals(a->mta->store))
        f->is_guessed = false;
    return f->u.total.quota;
}

struct slice mta_lookup_note(struct mta_lookups *a, const struct store_note_range *range)
{
    struct mta_fact_lookup *f = NULL;
    struct buf key;

    assert(slice_present(range->first) && slice_present(range->last));
    buf_init(&key, 4 * LIMIT_ORADDR_TEXT);
    buf_slice(&key, range->topic);
    buf_slice(&key, range->first);
    buf_slice(&key, range->last);
    buf_printf(&key, " %zu %zu %d", range->topic.len, range->first.len, range->backward);
    if (key.error)
        a->error = X4_ENOMEM;
    else
        f = fact_of(a, MTA_LOOKUP_NOTE, buf_view(&key));
    buf_free(&key);
    if (!f)
        return SLICE_NONE;
    f->u.note.range = (struct store_note_range){
        slice_sub(f->key, 0, range->topic.len),
        slice_sub(f->key, range->topic.len, range->first.len),
        slice_sub(f->key, range->topic.len + range->first.len, range->last.len), range->backward};
    f->is_guessed = !f->is_fetched;
    return f->u.note.json;
}

/* Returns NULL until the records have been fetched. */
static const struct mta_fact_lookup *tracked(struct mta_lookups *a, struct slice mts_id)
{
    struct mta_fact_lookup *f = fact_of(a, MTA_LOOKUP_TRACK, mts_id);

    if (f)
        f->is_guessed = !f->is_fetched;
    return f && f->is_fetched ? f : NULL;
}

int64_t mta_lookup_first_track(struct mta_lookups *a, struct slice mts_id)
{
    const struct mta_fact_lookup *f = tracked(a, mts_id);

    return f ? f->u.track.first_ms : MTS_NO_TIME;
}

struct slice mta_lookup_arrival(struct mta_lookups *a, struct slice mts_id)
{
    const struct mta_fact_lookup *f = tracked(a, mts_id);

    return f ? f->u.track.arrival : SLICE_NONE;
}

int mta_lookup_check_content(struct mta_lookups *a, int64_t object_id, uint64_t len)
{
    assert(!a->content.object_id || a->content.object_id == object_id);
    a->content.object_id = object_id;
    a->content.len = len;
    return mta_lookups_lack_content_check(a) ? X4_EAGAIN : a->content.error;
}

struct slice mta_lookup_content_beginning(struct mta_lookups *a)
{
    if (!a->content.beginning) {
        a->content.beginning = calloc(1, LIMIT_CHUNK);
        a->content.checked = 0; /* only the first step of a check reads the beginning */
    }
    if (!a->content.beginning)
        a->error = X4_ENOMEM;
    return slice_make(a->content.beginning, a->content.beginning_len);
}
