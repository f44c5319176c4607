/* SPDX-License-Identifier: Apache-2.0 */
/* Returns the free pages of the database to the file system by punching holes into its file. Unlike
 * VACUUM, this needs no free space, moves no data, and works with the files of every release.
 *
 * SQLite overwrites a page with zeros when it frees it (secure_delete), and a hole reads as zeros.
 * Only pages that have just been read as zeros are punched or filled. So no octet of the file ever
 * changes, whatever a reader, a backup or the recovery after a crash may need from it.
 *
 * A checkpoint must not run out of space, so a hole is filled again before its page is written to
 * the log, and is flushed before the commit. A queue must also be able to drain on a full disk, so
 * the pages that SQLite will use next are never left as holes. These are known, because the
 * freelist is a stack of trunk pages, each of which lists about a thousand free leaf pages, and
 * SQLite takes pages only from the top trunk (https://sqlite.org/fileformat2.html#the_freelist). */
#include "store/sqlite/sqlite.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>

enum {
    NUMBER = 4,          /* octets of a page number */
    FIRST_TRUNK_AT = 32, /* in the header of the database */
    TRUNK_HEAD = 2,      /* numbers before the leaves: the next trunk, and the count of leaves */
    TRUNK_UNUSED = 6,    /* SQLite leaves so many numbers at the end of a trunk unused */
    LEAVES_MAX = SQL_PAGE_OCTETS / NUMBER - TRUNK_HEAD,
    BATCH_PAGES = 256, /* are returned between two commits */
};

struct trunk {
    uint32_t next;
    uint32_t count;
    uint32_t leaves[LEAVES_MAX]; /* in ascending order */
};

enum change { PUNCH, FILL };

static int explain(struct engine_sqlite *e, int64_t error)
{
    if (error == -EOPNOTSUPP)
        return X4_EUNSUPP;
    return files_error((int)error, e->path, e->writer.text, ENGINE_TEXT);
}

static int64_t offset_of(uint32_t page)
{
    return ((int64_t)page - 1) * SQL_PAGE_OCTETS;
}

/* ---- reading the freelist -------------------------------------------------------------------- */

static uint32_t number_at(const uint8_t *octets, size_t index)
{
    return (uint32_t)slice_big_endian(slice_make(octets + index * NUMBER, NUMBER));
}

static int compare_numbers(const void *left, const void *right)
{
    const uint32_t a = *(const uint32_t *)left, b = *(const uint32_t *)right;

    return (a > b) - (a < b);
}

/* Reads the header as if it were an empty trunk on top of the others. */
static int read_header(struct engine_sqlite *e, struct trunk *trunk)
{
    uint8_t octets[NUMBER] = {0};
    const int64_t got = e->files->read(e->files->ctx, e->file, octets, NUMBER, FIRST_TRUNK_AT);

    trunk->next = number_at(octets, 0);
    trunk->count = 0;
    return got < 0 ? explain(e, got) : X4_OK;
}

/* The file lags behind the log, so the page may not be a trunk. If it does not look like one, the
 * list ends there. */
static int read_trunk(struct engine_sqlite *e, uint32_t page, struct trunk *trunk)
{
    uint8_t octets[SQL_PAGE_OCTETS];
    const int64_t got =
        e->files->read(e->files->ctx, e->file, octets, sizeof(octets), offset_of(page));

    trunk->next = trunk->count = 0;
    if (got < 0)
        return explain(e, got);
    if (got < SQL_PAGE_OCTETS || number_at(octets, 1) > LEAVES_MAX)
        return X4_OK;
    trunk->next = number_at(octets, 0);
    for (uint32_t i = 0; i < number_at(octets, 1); i++) {
        const uint32_t leaf = number_at(octets, TRUNK_HEAD + i);

        if (leaf > 1 && leaf <= e->pages)
            trunk->leaves[trunk->count++] = leaf;
    }
    qsort(trunk->leaves, trunk->count, sizeof(*trunk->leaves), compare_numbers);
    return X4_OK;
}

/* An upper bound, which also ends the walk through a damaged list that has a cycle. */
static int64_t trunks_among(int64_t pages)
{
    return pages / (LEAVES_MAX - TRUNK_UNUSED + 1) + 1;
}

int64_t free_pages_allocated(const struct engine_sqlite *e, int64_t free_pages)
{
    const int64_t pages = free_pages - trunks_among(free_pages) - e->holes.pages.count;

    return pages > 0 ? pages * SQL_PAGE_OCTETS : 0;
}

/* ---- changing pages -------------------------------------------------------------------------- */

static size_t count_zero_pages(struct slice octets)
{
    static const uint8_t zeros[SQL_PAGE_OCTETS];
    size_t at = 0;

    while (at + sizeof(zeros) <= octets.len && memcmp(octets.p + at, zeros, sizeof(zeros)) == 0)
        at += sizeof(zeros);
    return at / sizeof(zeros);
}

/* Holes are filled by writing, because a range that is merely allocated would look like a hole at
 * the next start. Returns 0 or -errno. */
static int change_zeros(struct engine_sqlite *e, struct slice octets, int64_t at, enum change how)
{
    const struct store_files *files = e->files;
    int rc = 0;

    for (size_t done = 0; done < octets.len && rc >= 0;) {
        const size_t len = count_zero_pages(slice_from(octets, done)) * SQL_PAGE_OCTETS;

        if (len > 0 && how == PUNCH)
            rc = files->punch(files->ctx, e->file, at + (int64_t)done, (int64_t)len);
        else if (len > 0)
            rc =
                files->write(files->ctx, e->file, slice_sub(octets, done, len), at + (int64_t)done);
        done += len + SQL_PAGE_OCTETS; /* The page after the zeros has data. */
    }
    return rc;
}

/* A page counts as a hole as soon as it may be one. A free page that has data counts too, so that
 * it is not examined again. */
static int change_run(struct engine_sqlite *e, uint32_t first, uint32_t count, enum change how)
{
    const size_t len = (size_t)count * SQL_PAGE_OCTETS;
    uint8_t *octets = sqlite3_malloc64(len);
    int64_t rc = octets ? 0 : -ENOMEM;

    for (uint32_t i = 0; i < count && how == PUNCH && rc >= 0; i++)
        rc = bitmap_add(&e->holes.pages, first + i) ? 0 : -ENOMEM;
    if (rc >= 0)
        rc = e->files->read(e->files->ctx, e->file, octets, len, offset_of(first));
    if (rc >= 0)
        rc = change_zeros(e, slice_make(octets, (size_t)rc), offset_of(first), how);
    sqlite3_free(octets);
    e->holes.has_unflushed_fills |= how == FILL;
    for (uint32_t i = 0; i < count && (how == FILL ? rc >= 0 : rc == -EOPNOTSUPP); i++)
        bitmap_remove(&e->holes.pages, first + i);
    return rc < 0 ? explain(e, rc) : X4_OK;
}

static bool needs_change(const struct engine_sqlite *e, uint32_t page, enum change how)
{
    return bitmap_has(&e->holes.pages, page) == (how == FILL);
}

/* Changes at most limit leaves. Adjacent leaves are changed together. */
static int change_leaves(struct engine_sqlite *e, const struct trunk *trunk, uint32_t limit,
                         enum change how)
{
    int rc = X4_OK;

    for (uint32_t i = 0; i < trunk->count && limit > 0 && !rc;) {
        const uint32_t first = trunk->leaves[i];
        uint32_t count = 0;

        while (count < limit && i + count < trunk->count &&
               trunk->leaves[i + count] == first + count && needs_change(e, first + count, how))
            count++;
        if (count > 0)
            rc = change_run(e, first, count, how);
        limit -= count;
        i += count > 0 ? count : 1;
    }
    return rc;
}

static int64_t allocated_in(const struct engine_sqlite *e, const struct trunk *trunk)
{
    int64_t pages = 0;

    for (uint32_t i = 0; i < trunk->count; i++)
        pages += !bitmap_has(&e->holes.pages, trunk->leaves[i]);
    return pages * SQL_PAGE_OCTETS;
}

/* ---- punching -------------------------------------------------------------------------------- */

int free_pages_begin_return(struct engine_sqlite *e, int64_t keep)
{
    struct trunk trunk;
    int rc = read_header(e, &trunk);

    assert(e->wal_pages == 0 && keep > 0);
    e->holes.trunks_left = trunks_among(e->pages);
    for (; !rc && trunk.next && keep > 0 && e->holes.trunks_left > 0; e->holes.trunks_left--) {
        rc = read_trunk(e, trunk.next, &trunk);
        keep -= allocated_in(e, &trunk);
    }
    e->holes.next_trunk = rc || keep > 0 ? 0 : trunk.next;
    return rc;
}

int free_pages_return_batch(struct engine_sqlite *e)
{
    struct trunk trunk;
    int rc = read_trunk(e, e->holes.next_trunk, &trunk);

    if (!rc)
        rc = change_leaves(e, &trunk, BATCH_PAGES, PUNCH);
    if (rc)
        e->holes.next_trunk = 0;
    else if (allocated_in(e, &trunk) == 0)
        e->holes.next_trunk = --e->holes.trunks_left > 0 ? trunk.next : 0;
    return rc;
}

/* ---- filling --------------------------------------------------------------------------------- */

/* File systems allocate blocks late, so a power failure would otherwise bring the holes back. */
static int flush_fills(struct engine_sqlite *e)
{
    const int rc = e->files->sync(e->files->ctx, e->file);

    e->holes.has_unflushed_fills = rc < 0;
    return rc < 0 ? explain(e, rc) : X4_OK;
}

int free_pages_before_logging(void *engine, uint32_t page, bool ends_commit)
{
    struct engine_sqlite *e = engine;
    int rc = X4_OK;

    /* SQLite changes a trunk when it takes one of its leaves, and reaches deeper trunks only after
     * that. Until then, none of these leaves has a frame in the log. */
    if (page == e->holes.next_trunk)
        e->holes.next_trunk = 0;
    if (bitmap_has(&e->holes.pages, page))
        rc = change_run(e, page, 1, FILL);
    if (!rc && ends_commit && e->holes.has_unflushed_fills)
        rc = flush_fills(e);
    if (rc == X4_ENOMEM)
        return SQLITE_IOERR_NOMEM;
    return !rc ? SQLITE_OK : rc == X4_EFULL ? SQLITE_FULL : SQLITE_IOERR_WRITE;
}

/* The file has the list as it was at the last checkpoint. The trunks that have been used up since
 * have no holes left, so the first holes in that list are still those that SQLite reaches next. */
int free_pages_fill_ahead(struct engine_sqlite *e, int64_t free_pages, int64_t wanted)
{
    struct trunk trunk;
    int rc = X4_OK;

    for (int64_t depth = 0; depth <= trunks_among(e->pages) && !rc; depth++) {
        if (e->holes.pages.count == 0 || free_pages_allocated(e, free_pages) >= wanted)
            break;
        /* SQLite takes a trunk's leaves in any order, so filling only some would be of no use. */
        if (sqlite_free_space(&e->base) < TRUNK_OCTETS)
            return explain(e, -ENOSPC);
        rc = depth == 0 ? read_header(e, &trunk) : read_trunk(e, trunk.next, &trunk);
        if (!rc)
            rc = change_leaves(e, &trunk, LEAVES_MAX, FILL);
        if (!trunk.next)
            break;
    }
    return rc;
}

int free_pages_find_holes(struct engine_sqlite *e)
{
    const struct store_files *files = e->files;
    const int64_t size = files->size(files->ctx, e->file);
    int64_t end = 0;

    bitmap_free(&e->holes.pages);
    while (end < size) {
        const int64_t start = files->find_hole(files->ctx, e->file, end, &end);

        if (start < 0)
            return explain(e, start);
        for (int64_t at = start - start % SQL_PAGE_OCTETS; at < end; at += SQL_PAGE_OCTETS) {
            if (!bitmap_add(&e->holes.pages, (uint32_t)(at / SQL_PAGE_OCTETS + 1)))
                return explain(e, -ENOMEM);
        }
    }
    return size < 0 ? explain(e, size) : X4_OK;
}
