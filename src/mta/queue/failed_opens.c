/* SPDX-License-Identifier: Apache-2.0 */
/* Records when attempts to open an association for a queue have failed, in memory and in a note (a
 * small value in the store). A failed open counts as an attempt for every item of the queue, but
 * rewriting a million rows would cost too much. Instead, when an item is loaded, it is charged with
 * the failures since it entered the queue. Nobody waits for the commit of the note, because losing
 * it only delays the return of a message. */
#include "mta/queue/failed_opens.h"

#include "base/bisect.h"
#include "base/compare.h"
#include "base/json.h"
#include "mta/config/config.h"
#include "mta/core/notes.h"
#include "mta/core/state.h"
#include "mta/queue/queue.h"

#include <stdlib.h>

#define TOPIC   SLICE_LIT("failed opens")
#define KEPT_MS (INT64_C(365) * 24 * 3600 * 1000)

enum { LISTED = 256 };

struct mta_failed_open {
    int64_t at_ms, number;
};

void mta_failed_opens_free(struct mta_failed_opens *f)
{
    free(f->list);
    *f = (struct mta_failed_opens){.list = NULL};
}

static size_t first_after(const struct mta_failed_opens *f, int64_t wall_ms)
{
    const int64_t later_ms = wall_ms + 1;

    return bisect(&later_ms, f->list, f->count, sizeof(*f->list), compare_int64);
}

unsigned mta_failed_opens_since(const struct mta_queue *q, int64_t wall_ms)
{
    const struct mta_failed_opens *f = &q->failed_opens;
    const size_t first = first_after(f, wall_ms);

    return first < f->count ? (unsigned)(f->total - f->list[first].number) : 0;
}

/* ---- the list -------------------------------------------------------------------------------- */

static void take_out(struct mta_failed_opens *f, size_t at, size_t count)
{
    if (!count)
        return;
    f->count -= count;
    memmove(f->list + at, f->list + at + count, (f->count - at) * sizeof(*f->list));
}

/* Chooses the entry to drop from a full list: the one, other than the first and the last, that
 * leaves the smallest gap. */
static size_t least_needed(const struct mta_failed_opens *f)
{
    const struct mta_failed_open *l = f->list;
    size_t best = 1;

    for (size_t i = 2; i + 1 < f->count; i++) {
        if (l[i + 1].number - l[i - 1].number < l[best + 1].number - l[best - 1].number)
            best = i;
    }
    return best;
}

static void add(struct mta_failed_opens *f, struct mta_failed_open open)
{
    if (!f->list)
        f->list = calloc(LISTED, sizeof(*f->list));
    if (!f->list)
        return;
    /* After the clock was set back, earlier failures must not count for items that come now. */
    for (size_t i = first_after(f, open.at_ms); i < f->count; i++)
        f->list[i].at_ms = open.at_ms;
    if (f->count == LISTED)
        take_out(f, least_needed(f), 1);
    f->list[f->count++] = open;
    f->total = open.number + 1;
}

/* ---- the note -------------------------------------------------------------------------------- */

static void save(struct mta *mta, const struct mta_queue *q)
{
    const struct mta_failed_opens *f = &q->failed_opens;
    char key[CONF_DN_MAX + 1];
    json_t *opens = json_array();

    for (size_t i = 0; i < f->count; i++)
        json_array_append_new(opens, json_pack("[I, I]", (json_int_t)f->list[i].at_ms,
                                               (json_int_t)f->list[i].number));
    mta_note_save(mta, TOPIC, conf_dn_key(slice_str(q->dn), key), mta_wall(mta) + KEPT_MS,
                  json_pack("{s:s, s:o}", "connector", q->dn, "opens", opens));
}

void mta_failed_opens_note(struct mta *mta, struct mta_queue *q)
{
    struct mta_failed_opens *f = &q->failed_opens;

    f->inherited_ms = 0;
    if (!q->count)
        return;
    if (mta_queue_is_loaded(q))
        take_out(f, 0, first_after(f, mta_queue_oldest(q)));
    add(f, (struct mta_failed_open){mta_wall(mta), f->total});
    save(mta, q);
}

static void read_opens(struct mta_failed_opens *f, const json_t *opens, int64_t now_ms)
{
    mta_failed_opens_free(f);
    for (size_t i = 0; i < json_array_size(opens); i++) {
        json_int_t at_ms, number;

        if (json_unpack(json_array_get(opens, i), "[I, I]", &at_ms, &number) || at_ms < 0 ||
            number < f->total || number >= INT_MAX / 2)
            return;
        f->inherited_ms = at_ms < now_ms ? at_ms : now_ms;
        add(f, (struct mta_failed_open){f->inherited_ms, number});
    }
}

/* A stored note may belong to a connector that has been removed. Do not create a queue for such a
 * connector. */
void mta_failed_opens_inherit(void *mta, int result, json_t *notes)
{
    (void)result;
    for (void *it = json_object_iter(notes); it; it = json_object_iter_next(notes, it)) {
        const json_t *json = json_object_iter_value(it);
        const char *dn = x4_json_text(json, "connector");
        struct mta_queue *q;

        if (!dn || !directory_find(mta_directory(mta), dn))
            continue;
        q = mta_queue_of(mta, dn);
        if (q)
            read_opens(&q->failed_opens, json_object_get(json, "opens"), mta_wall(mta));
    }
}

int mta_failed_opens_load(struct mta *mta)
{
    return mta_notes_load(mta, (struct store_note_range){TOPIC}, mta_failed_opens_inherit, mta);
}

int mta_failed_opens_read(struct store *reader, const char *dn, json_t **notes)
{
    char space[CONF_DN_MAX + 1];
    const struct slice key = conf_dn_key(slice_str(dn), space);

    return mta_notes_scan(reader, (struct store_note_range){TOPIC, key, key}, notes);
}
