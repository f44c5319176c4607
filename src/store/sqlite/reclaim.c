/* SPDX-License-Identifier: Apache-2.0 */
/* Decides when free space in the database and in the file of contents is returned to the file
 * system. Allocating space again slows mail down, so the store keeps what it has needed recently:
 * it returns only the amount that has stayed free for a whole period. It does not wait if the disk
 * is nearly full. The work is done in short batches between commits. */
#include "store/sqlite/sqlite.h"

enum {
    PERIOD_MS = 30 * 1000,
    DISK_SHARE = 8, /* each file keeps at most this fraction of the disk's spare space */
    DATABASE_KEPT = 2 * SPACE_AHEAD, /* in any case, for outgoing mail */
    CONTENTS_KEPT = 1024 * 1024,
    CONTENTS_LEAST = 1024 * 1024, /* less is not worth returning */
    CONTENTS_BATCH = 4 * 1024 * 1024,
};

static int64_t smaller(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t free_in_database(const struct engine_sqlite *e)
{
    return free_pages_allocated(e, e->unused / e->page_size);
}

/* ---- how much to keep ------------------------------------------------------------------------ */

static void observe(struct surplus *surplus, int64_t octets, bool has_period_ended)
{
    surplus->octets = octets;
    surplus->least = smaller(surplus->least, octets);
    surplus->idle = smaller(surplus->idle, surplus->least);
    if (!has_period_ended)
        return;
    surplus->idle = surplus->least;
    surplus->least = octets;
}

/* Returned space is taken from the idle part, and is no sign of demand. */
static void note_returned(struct surplus *surplus, int64_t octets_left)
{
    const int64_t returned = surplus->octets - octets_left;

    surplus->octets = octets_left;
    surplus->least -= smaller(surplus->least, returned);
    surplus->idle -= smaller(surplus->idle, returned);
}

static int64_t octets_to_keep(const struct engine_sqlite *e, const struct surplus *surplus,
                              int64_t at_least)
{
    const int64_t wanted = smaller(surplus->octets - surplus->idle, space_spare(e) / DISK_SHARE);

    return wanted > at_least ? wanted : at_least;
}

/* Trunks are kept as a whole, so a smaller excess may have nothing to return. */
static bool database_exceeds(const struct reclaim *r, int64_t keep)
{
    return !r->cannot_punch && r->database.octets > keep + TRUNK_OCTETS;
}

static bool contents_exceed(const struct reclaim *r, int64_t keep)
{
    return r->contents.octets >= keep + CONTENTS_LEAST;
}

/* ---- returning ------------------------------------------------------------------------------- */

/* X4_EBUSY: a reader or a backup keeps the log from being emptied, or the freelist is damaged. */
static int begin_database(struct engine_sqlite *e, int64_t keep)
{
    int rc = e->wal_pages > 0 ? log_checkpoint(e) : X4_OK;

    if (!rc && e->wal_pages == 0)
        rc = free_pages_begin_return(e, keep);
    return rc || e->holes.next_trunk ? rc : X4_EBUSY;
}

static int return_from_database(struct engine_sqlite *e, bool *more)
{
    struct reclaim *r = &e->reclaim;
    const bool is_under_way = e->holes.next_trunk != 0;
    int64_t keep;
    int rc;

    if (!database_exceeds(r, DATABASE_KEPT) && !is_under_way)
        return X4_OK;
    keep = octets_to_keep(e, &r->database, DATABASE_KEPT);
    if (!database_exceeds(r, keep) && !is_under_way)
        return X4_OK;
    *more = true;
    if (!is_under_way)
        return begin_database(e, keep);
    rc = free_pages_return_batch(e);
    note_returned(&r->database, free_in_database(e));
    if (r->database.octets <= keep)
        e->holes.next_trunk = 0;
    /* If the list has ended with an excess left, starting again at once could go on for ever. */
    return rc || e->holes.next_trunk || !database_exceeds(r, keep) ? rc : X4_EBUSY;
}

static int return_from_contents(struct engine_sqlite *e, bool *more)
{
    struct reclaim *r = &e->reclaim;
    int64_t keep;
    int rc;

    if (!contents_exceed(r, CONTENTS_KEPT))
        return X4_OK;
    keep = octets_to_keep(e, &r->contents, CONTENTS_KEPT);
    if (!contents_exceed(r, keep))
        return X4_OK;
    *more = true;
    rc = contents_return_space(&e->contents, smaller(r->contents.octets - keep, CONTENTS_BATCH));
    note_returned(&r->contents, contents_free_space(&e->contents));
    return rc;
}

/* Runs a batch for one file, unless that has failed since the last review. */
static int run_batch(struct engine_sqlite *e, struct surplus *surplus,
                     int (*batch)(struct engine_sqlite *e, bool *more), bool *more)
{
    const int rc = surplus->is_postponed ? X4_OK : batch(e, more);

    surplus->is_postponed |= rc != X4_OK;
    e->reclaim.cannot_punch |= rc == X4_EUNSUPP;
    return rc == X4_EUNSUPP || rc == X4_EBUSY ? X4_OK : rc;
}

int reclaim_upkeep(struct engine_sqlite *e, bool *more)
{
    struct reclaim *r = &e->reclaim;
    const int64_t now_ms = r->reviewed_ms;
    const bool has_period_ended = now_ms - r->period_began_ms >= PERIOD_MS;
    int rc;

    if (has_period_ended)
        r->period_began_ms = now_ms;
    if (now_ms != r->seen_ms)
        r->database.is_postponed = r->contents.is_postponed = false;
    r->seen_ms = now_ms;
    observe(&r->database, free_in_database(e), has_period_ended);
    observe(&r->contents, contents_free_space(&e->contents), has_period_ended);
    rc = run_batch(e, &r->contents, return_from_contents, more);
    if (!rc)
        rc = run_batch(e, &r->database, return_from_database, more);
    r->stranded = r->cannot_punch ? r->database.octets + r->contents.octets : 0;
    /* Resting blocks become free only at a commit. */
    r->wants_review = database_exceeds(r, DATABASE_KEPT) || contents_exceed(r, CONTENTS_KEPT) ||
                      e->contents.resting.count > 0;
    return rc;
}

/* ---- the caller's thread --------------------------------------------------------------------- */

bool sqlite_review_space(struct engine *engine, int64_t reserve, int64_t now_ms)
{
    struct reclaim *r = &sqlite_of(engine)->reclaim;

    r->reserve = reserve;
    r->reviewed_ms = now_ms;
    return r->wants_review;
}

int64_t sqlite_stranded_space(struct engine *engine)
{
    return sqlite_of(engine)->reclaim.stranded;
}
