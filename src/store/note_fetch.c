/* SPDX-License-Identifier: Apache-2.0 */
/* Copies a range of notes (small values in the store) into memory on a reading thread, and hands
 * them to the event loop unless the caller has cancelled the read meanwhile (note_fetch.h). */
#include "store/note_fetch.h"

#include "base/buf.h"
#include "base/error.h"
#include "store/fetch.h"
#include "store/record.h"

#include <assert.h>
#include <stdlib.h>

enum { NOTES_MEMORY = 1024 * 1024 * 1024 };

struct store_note_fetch {
    struct store_fetch fetch;
    store_note_fetch_fn *done;
    void *ctx;
    struct store_note_fetch **handle; /* NULL: it is cancelled */
    /* These belong to the reading thread while the fetch is pending. */
    struct store_note_range range;
    struct arena texts;
    struct buf notes; /* an array of struct store_note */
    int error;
};

static const struct record_shape range_shape = {
    sizeof(struct store_note_range),
    (const struct record_field[]){{RECORD_FIELD(store_note_range, topic)},
                                  {RECORD_FIELD(store_note_range, first)},
                                  {RECORD_FIELD(store_note_range, last)},
                                  {.size = 0}}};

static bool keep_note(void *ctx, const struct store_note *note)
{
    struct store_note_fetch *f = ctx;
    struct store_note kept;

    f->error = record_copy(&record_note, &f->texts, note, &kept);
    buf_append(&f->notes, &kept, sizeof(kept));
    return !f->error && !f->notes.error;
}

static int read_notes(struct store *reader, void *ctx)
{
    struct store_note_fetch *f = ctx;
    const int error = store_scan_notes(reader, &f->range, keep_note, f);

    if (f->error || f->notes.error)
        return X4_ENOMEM;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

static void fetch_free(struct store_note_fetch *f)
{
    arena_free(&f->texts);
    buf_free(&f->notes);
    free(f);
}

static void hand_over(void *ctx, int result)
{
    struct store_note_fetch *f = ctx;
    const struct store_notes notes = {(const void *)f->notes.p,
                                      result ? 0 : f->notes.len / sizeof(struct store_note)};

    if (f->handle) {
        *f->handle = NULL;
        f->done(f->ctx, result, notes);
    }
    fetch_free(f);
}

int store_fetch_notes(struct store *store, const struct store_note_range *range,
                      store_note_fetch_fn *done, void *ctx, struct store_note_fetch **handle)
{
    struct store_note_fetch *f = malloc(sizeof(*f));

    assert(!*handle);
    if (!f)
        return X4_ENOMEM;
    *f = (struct store_note_fetch){
        .fetch = {.lane = STORE_FETCH_MAIL, .read = read_notes, .done = hand_over, .ctx = f},
        .done = done,
        .ctx = ctx,
        .handle = handle,
    };
    arena_init(&f->texts, NOTES_MEMORY);
    buf_init(&f->notes, NOTES_MEMORY);
    if (record_copy(&range_shape, &f->texts, range, &f->range)) {
        fetch_free(f);
        return X4_ENOMEM;
    }
    *handle = f;
    store_fetch(store, &f->fetch);
    return X4_OK;
}

void store_cancel_note_fetch(struct store_note_fetch **handle)
{
    if (*handle)
        (*handle)->handle = NULL;
    *handle = NULL;
}
