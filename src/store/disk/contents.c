/* SPDX-License-Identifier: Apache-2.0 */
#include "store/disk/contents.h"

#include "base/error.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#define FILE_NAME "contents"

static const uint32_t NO_BLOCK = UINT32_MAX;

struct undo {
    struct reception *reception;
    uint32_t seq;
    struct place before;
};

static int note(struct contents *c, int64_t error)
{
    return files_error((int)error, c->path, c->text, CONTENTS_TEXT);
}

static int out_of_memory(struct contents *c)
{
    snprintf(c->text, CONTENTS_TEXT, FILE_NAME ": out of memory");
    return X4_ENOMEM;
}

/* Makes room for one more item in an array; NULL: out of memory, and the array is unchanged. */
static void *grown(void *items, size_t count, size_t *room, size_t size)
{
    const size_t wanted = count < *room ? *room : 2 * *room + 16;
    void *p = wanted == *room ? items : reallocarray(items, wanted, size);

    if (p)
        *room = wanted;
    return p;
}

/* ---- opening --------------------------------------------------------------------------------- */

int contents_open(struct contents *c, const struct store_files *files, const char *directory,
                  bool make, char *text)
{
    int rc;
    int64_t size;

    *c = (struct contents){.files = files, .file = -1, .text = text};
    list_init(&c->receptions);
    if (asprintf(&c->path, "%s/" FILE_NAME, directory) < 0) {
        c->path = NULL;
        return out_of_memory(c);
    }
    if (make && !(c->checksummer = checksummer_new()))
        return out_of_memory(c);
    rc = files->open(files->ctx, c->path, make);
    if (rc == -ENOENT && !make)
        return X4_OK;
    if (rc >= 0) {
        c->file = rc;
        rc = make ? files->sync_directory(files->ctx, directory) : 0;
    }
    size = rc < 0 ? rc : contents_size(c);
    if (size < 0)
        return note(c, size);
    c->written = c->highest = (uint32_t)((size + LIMIT_CHUNK - 1) / LIMIT_CHUNK);
    return X4_OK;
}

static void free_reception(struct reception *r)
{
    list_remove(&r->link);
    free(r->places);
    free(r);
}

void contents_close(struct contents *c)
{
    while (c->receptions.next && !list_empty(&c->receptions))
        free_reception(LIST_ITEM(c->receptions.next, struct reception, link));
    if (c->files && c->file >= 0)
        c->files->close(c->files->ctx, c->file);
    checksummer_free(&c->checksummer);
    free(c->path);
    bitmap_free(&c->used);
    bitmap_free(&c->holes);
    free(c->undos);
    free(c->taken.blocks);
    free(c->freed.blocks);
    free(c->resting.blocks);
    *c = (struct contents){.file = -1};
}

/* ---- blocks ---------------------------------------------------------------------------------- */

static bool is_used(const struct contents *c, uint32_t block)
{
    return bitmap_has(&c->used, block);
}

static int mark_used(struct contents *c, uint32_t block)
{
    if (!bitmap_add(&c->used, block))
        return out_of_memory(c);
    bitmap_remove(&c->holes, block);
    if (block >= c->end)
        c->end = block + 1;
    return X4_OK;
}

static void mark_free(struct contents *c, uint32_t block)
{
    bitmap_remove(&c->used, block);
    if (block < c->lowest)
        c->lowest = block;
    if (block >= c->highest)
        c->highest = block + 1;
    while (c->end > 0 && !is_used(c, c->end - 1))
        c->end--;
}

static void mark_all_free(struct contents *c, struct block_list *list)
{
    for (size_t i = 0; i < list->count; i++)
        mark_free(c, list->blocks[i]);
    list->count = 0;
}

/* The lowest free block, so that the file stays short and its blocks cached. */
static uint32_t lowest_free(struct contents *c)
{
    c->lowest = bitmap_first_absent(&c->used, c->lowest);
    return c->lowest;
}

static int append(struct contents *c, struct block_list *list, uint32_t block)
{
    uint32_t *blocks = grown(list->blocks, list->count, &list->room, sizeof(*blocks));

    if (!blocks)
        return out_of_memory(c);
    list->blocks = blocks;
    list->blocks[list->count++] = block;
    return X4_OK;
}

/* Allocates a block for the transaction; preferred, if that is free. */
static int take(struct contents *c, uint32_t preferred, uint32_t *block)
{
    int rc;

    *block = preferred != NO_BLOCK && !is_used(c, preferred) ? preferred : lowest_free(c);
    assert(!is_used(c, *block));
    rc = append(c, &c->taken, *block);
    if (!rc)
        rc = mark_used(c, *block);
    return rc;
}

/* ---- blocks in the database ------------------------------------------------------------------ */

static uint32_t number_at(struct slice blocks, uint64_t i)
{
    return (uint32_t)slice_big_endian(slice_sub(blocks, i * CONTENTS_NUMBER, CONTENTS_NUMBER));
}

struct place contents_place(struct slice blocks, uint64_t len, uint64_t i)
{
    const uint64_t start = i * LIMIT_CHUNK;
    struct place place = {.len = 0};

    if (start >= len || i >= blocks.len / CONTENTS_NUMBER)
        return place;
    place.block = number_at(blocks, i);
    place.len = len - start < LIMIT_CHUNK ? (uint32_t)(len - start) : LIMIT_CHUNK;
    return place;
}

int contents_claim(struct contents *c, struct slice blocks)
{
    bool twice = false;
    int rc = X4_OK;

    for (uint64_t i = 0; i < blocks.len / CONTENTS_NUMBER && !rc; i++) {
        twice = twice || is_used(c, number_at(blocks, i));
        rc = mark_used(c, number_at(blocks, i));
    }
    return rc ? rc : twice ? X4_EDUP : X4_OK;
}

int64_t contents_size(const struct contents *c)
{
    return c->file < 0 ? 0 : c->files->size(c->files->ctx, c->file);
}

bool contents_is_whole(struct slice blocks, uint64_t len, int64_t size)
{
    const uint64_t count = blocks.len / CONTENTS_NUMBER;

    if (blocks.len % CONTENTS_NUMBER || count != (len + LIMIT_CHUNK - 1) / LIMIT_CHUNK)
        return false;
    for (uint64_t i = 0; i < count; i++) {
        const struct place place = contents_place(blocks, len, i);

        if ((int64_t)place.block * LIMIT_CHUNK + place.len > size)
            return false;
    }
    return true;
}

int contents_free(struct contents *c, struct slice blocks)
{
    int rc = X4_OK;

    for (uint64_t i = 0; i < blocks.len / CONTENTS_NUMBER && !rc; i++)
        rc = append(c, &c->freed, number_at(blocks, i));
    return rc;
}

/* ---- receptions ------------------------------------------------------------------------------ */

static struct reception *find(const struct contents *c, int64_t object_id)
{
    LIST_FOR(struct reception, r, &c->receptions, link) {
        if (r->object_id == object_id)
            return r;
    }
    return NULL;
}

const struct reception *contents_reception(const struct contents *c, int64_t object_id)
{
    const struct reception *r = find(c, object_id);

    return r && r->filled > 0 ? r : NULL;
}

/* Finds or creates a reception; the latest is first in the list, because most chunks belong to it.
 * NULL: out of memory. */
static struct reception *reception_of(struct contents *c, int64_t object_id)
{
    struct reception *r = find(c, object_id);

    if (!r) {
        r = calloc(1, sizeof(*r));
        if (!r)
            return NULL;
        r->object_id = object_id;
        list_init(&r->link);
    }
    list_remove(&r->link);
    list_push_front(&c->receptions, &r->link);
    return r;
}

static struct place *place_at(struct reception *r, uint32_t seq)
{
    if (seq >= r->room) {
        const uint32_t room = seq + 1 + r->room;
        struct place *places = reallocarray(r->places, room, sizeof(*places));

        if (!places)
            return NULL;
        memset(places + r->room, 0, (room - r->room) * sizeof(*places));
        r->places = places;
        r->room = room;
    }
    if (seq >= r->count)
        r->count = seq + 1;
    return &r->places[seq];
}

static void change(struct reception *r, struct place *at, struct place place)
{
    r->filled += place.len > 0;
    r->filled -= at->len > 0;
    *at = place;
}

/* Receptions are kept until the end of the transaction even if they are empty, so that a rollback
 * needs no memory. */
static int set_place(struct contents *c, struct reception *r, uint32_t seq, struct place place)
{
    struct place *at = place_at(r, seq);
    struct undo *undos = grown(c->undos, c->undo_count, &c->undo_room, sizeof(*undos));

    if (undos)
        c->undos = undos;
    if (!at || !undos)
        return out_of_memory(c);
    c->undos[c->undo_count++] = (struct undo){.reception = r, .seq = seq, .before = *at};
    change(r, at, place);
    return X4_OK;
}

int contents_put(struct contents *c, int64_t object_id, uint32_t seq, struct slice data)
{
    struct reception *r = seq < CONTENTS_BLOCKS_MAX ? reception_of(c, object_id) : NULL;
    const bool follows = r && seq > 0 && seq <= r->count && r->places[seq - 1].len > 0;
    struct place place = {.len = (uint32_t)data.len, .sum = checksum_of(c->checksummer, data)};
    int rc;

    assert(data.len > 0 && data.len <= LIMIT_CHUNK);
    if (!r)
        return out_of_memory(c);
    rc = take(c, follows ? r->places[seq - 1].block + 1 : NO_BLOCK, &place.block);
    if (!rc && seq < r->count && r->places[seq].len > 0)
        rc = append(c, &c->freed, r->places[seq].block);
    if (!rc)
        rc = set_place(c, r, seq, place);
    if (rc)
        return rc;
    c->unsynced += data.len;
    if (place.block >= c->written)
        c->written = c->highest = place.block + 1;
    rc = c->files->write(c->files->ctx, c->file, data, (int64_t)place.block * LIMIT_CHUNK);
    return rc < 0 ? note(c, rc) : X4_OK;
}

static int drop_from(struct contents *c, struct reception *r, uint32_t first)
{
    int rc = X4_OK;

    for (uint32_t seq = first; r && seq < r->count && !rc; seq++) {
        if (r->places[seq].len == 0)
            continue;
        rc = append(c, &c->freed, r->places[seq].block);
        if (!rc)
            rc = set_place(c, r, seq, (struct place){.len = 0});
    }
    return rc;
}

int contents_drop(struct contents *c, int64_t object_id)
{
    struct reception *r = find(c, object_id);

    return r ? drop_from(c, r, r->kept) : X4_OK;
}

static int incomplete(struct contents *c, int64_t object_id)
{
    snprintf(c->text, CONTENTS_TEXT, "content is incomplete: object %lld", (long long)object_id);
    return X4_EMISSING;
}

int contents_keep(struct contents *c, int64_t object_id, uint32_t count, struct buf *blocks)
{
    struct reception *r = find(c, object_id);

    for (uint32_t seq = 0; seq < count; seq++) {
        if (!r || seq >= r->count || r->places[seq].len != LIMIT_CHUNK)
            return incomplete(c, object_id);
        buf_be32(blocks, r->places[seq].block);
    }
    if (r)
        r->kept = count;
    return blocks->error ? out_of_memory(c) : drop_from(c, r, count);
}

void contents_keep_none(struct contents *c, int64_t object_id)
{
    struct reception *r = find(c, object_id);

    if (r)
        r->kept = 0;
}

int contents_restore(struct contents *c, int64_t object_id, struct slice blocks)
{
    struct reception *r = reception_of(c, object_id);
    int rc = r ? X4_OK : out_of_memory(c);

    for (uint32_t seq = 0; !rc && seq < blocks.len / CONTENTS_NUMBER; seq++) {
        struct place *at = place_at(r, seq);

        if (!at)
            return out_of_memory(c);
        change(r, at, (struct place){.block = number_at(blocks, seq), .len = LIMIT_CHUNK});
        r->kept = r->kept_before = seq + 1;
        rc = mark_used(c, at->block);
    }
    return rc;
}

void contents_restore_sums(struct contents *c, int64_t object_id, struct slice sums)
{
    struct reception *r = find(c, object_id);

    for (uint32_t seq = 0; r && seq < r->count; seq++)
        r->places[seq].sum = checksum_at(sums, seq);
}

void contents_sums(const struct contents *c, int64_t object_id, struct buf *sums)
{
    const struct reception *r = find(c, object_id);

    for (uint32_t seq = 0; r && seq < r->count && r->places[seq].len > 0; seq++)
        checksum_append(sums, r->places[seq].sum);
}

int contents_adopt(struct contents *c, int64_t object_id, struct buf *blocks, uint64_t *len)
{
    struct reception *r = find(c, object_id);
    int rc = X4_OK;

    *len = 0;
    for (uint32_t seq = 0; r && seq < r->count && !rc; seq++) {
        const struct place place = r->places[seq];

        if (place.len == 0 && r->filled == 0)
            break;
        if (place.len == 0 || *len != (uint64_t)seq * LIMIT_CHUNK)
            return incomplete(c, object_id);
        *len += place.len;
        buf_be32(blocks, place.block);
        rc = set_place(c, r, seq, (struct place){.len = 0});
    }
    return rc ? rc : blocks->error;
}

/* ---- the end of a transaction ---------------------------------------------------------------- */

int contents_sync(struct contents *c)
{
    int rc;

    if (c->unsynced == 0)
        return X4_OK;
    c->unsynced = 0; /* also after a failure: the system regards the data as written */
    rc = c->files->sync(c->files->ctx, c->file);
    c->failed = rc < 0;
    return rc < 0 ? note(c, rc) : X4_OK;
}

static void end_transaction(struct contents *c, bool committed)
{
    c->undo_count = 0;
    c->taken.count = 0;
    c->freed.count = 0;
    LIST_FOR_SAFE(struct reception, r, &c->receptions, link) {
        r->kept = r->kept_before = committed ? r->kept : r->kept_before;
        if (r->filled == 0)
            free_reception(r);
    }
}

/* Without memory to remember them, blocks become free at the next start. */
static void rest_freed(struct contents *c)
{
    for (size_t i = 0; i < c->freed.count; i++) {
        if (append(c, &c->resting, c->freed.blocks[i]))
            break;
    }
}

/* A read that began before the commit may access the freed blocks, so they rest until it ends. */
void contents_commit(struct contents *c, uint64_t readings, bool reading)
{
    const bool same_read = reading && readings == c->resting_since;

    if (!c->held && !same_read)
        mark_all_free(c, &c->resting);
    if (c->held || reading)
        rest_freed(c);
    else
        mark_all_free(c, &c->freed);
    c->resting_since = readings;
    end_transaction(c, true);
}

static void forget_unkept(struct contents *c)
{
    LIST_FOR(struct reception, r, &c->receptions, link) {
        for (uint32_t seq = r->kept_before; seq < r->count; seq++) {
            if (r->places[seq].len > 0)
                mark_free(c, r->places[seq].block);
            change(r, &r->places[seq], (struct place){.len = 0});
        }
    }
}

void contents_rollback(struct contents *c)
{
    while (c->undo_count > 0) {
        const struct undo *undo = &c->undos[--c->undo_count];

        change(undo->reception, &undo->reception->places[undo->seq], undo->before);
    }
    mark_all_free(c, &c->taken);
    if (c->failed)
        forget_unkept(c);
    end_transaction(c, false);
    c->failed = false;
}

/* ---- returning space ------------------------------------------------------------------------- */

int64_t contents_free_space(const struct contents *c)
{
    const int64_t blocks = (int64_t)c->written - c->used.count - c->holes.count;

    return blocks > 0 ? blocks * LIMIT_CHUNK : 0;
}

static int truncate_to(struct contents *c, uint32_t blocks)
{
    const int rc = c->files->truncate(c->files->ctx, c->file, (int64_t)blocks * LIMIT_CHUNK);

    assert(blocks >= c->end);
    if (rc < 0)
        return note(c, rc);
    while (c->written > blocks)
        bitmap_remove(&c->holes, --c->written);
    return X4_OK;
}

int contents_trim(struct contents *c)
{
    return c->written > c->end ? truncate_to(c, c->end) : X4_OK;
}

static bool is_returnable(const struct contents *c, uint32_t block)
{
    return block < c->written && !is_used(c, block) && !bitmap_has(&c->holes, block);
}

/* A free block could be overwritten at any time, so nobody depends on what it contains. */
int contents_return_space(struct contents *c, int64_t octets)
{
    uint32_t first;
    int64_t len = 0;
    int rc;

    assert(c->taken.count == 0 && octets >= LIMIT_CHUNK);
    while (c->highest > 0 && !is_returnable(c, c->highest - 1))
        c->highest--;
    for (first = c->highest; first > 0 && is_returnable(c, first - 1) && len < octets; first--)
        len += LIMIT_CHUNK;
    assert(len > 0);
    if (first >= c->end)
        return truncate_to(c, first);
    rc = c->files->punch(c->files->ctx, c->file, (int64_t)first * LIMIT_CHUNK, len);
    if (rc < 0)
        return rc == -EOPNOTSUPP ? X4_EUNSUPP : note(c, rc);
    for (uint32_t block = first; block < c->highest; block++) {
        if (!bitmap_add(&c->holes, block))
            return out_of_memory(c);
    }
    return X4_OK;
}

/* ---- reading --------------------------------------------------------------------------------- */

int contents_read(const struct contents *c, struct place place, size_t offset, void *to, size_t len)
{
    const int64_t at = (int64_t)place.block * LIMIT_CHUNK + (int64_t)offset;
    const int64_t got = c->file < 0 ? 0 : c->files->read(c->files->ctx, c->file, to, len, at);

    assert(offset + len <= place.len);
    return got < 0 ? X4_EIO : got < (int64_t)len ? X4_EDAMAGED : X4_OK;
}
