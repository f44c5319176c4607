/* SPDX-License-Identifier: Apache-2.0 */
/* Immutable sorted sets, which consist of pages. A set that is made from another one shares the
 * unchanged pages with it. So the time to make it, or to compare the two, depends on the number of
 * changes, not on that of items. The functions also find an item, and walk through all items or
 * only those with certain marks. */
#pragma once

#include "base/buf.h"

#include <stdatomic.h>

enum { SORTED_PAGE = 128 };

struct sorted_kind {
    int (*compare)(const void *a, const void *b); /* two items; no two of a set are equal */
    void (*take)(void *item);                     /* one more page refers to it */
    void (*drop)(void *item);                     /* one page fewer refers to it */
    unsigned (*mark)(const void *item);           /* bits by which to find it; may be NULL */
};

struct sorted_page {
    atomic_uint refs; /* from sets, which several threads may use */
    unsigned count;
    unsigned marks; /* of all its items */
    void *item[SORTED_PAGE];
};

struct sorted {
    const struct sorted_kind *kind;
    struct sorted_page **page; /* none is empty */
    size_t page_count;
    size_t count; /* of items */
};

struct sorted_change {
    void *item; /* is added, or replaces the equal one */
    bool gone;  /* the equal one is removed instead; item is only compared */
};

struct sorted_at {
    size_t page;
    size_t index;
};

/* Appends a struct sorted_change to a buffer of them. */
void sorted_note(struct buf *changes, void *item, bool gone);
/* Applies the changes to a copy of `from`, which becomes *out, and frees the buffer. They must be
 * sorted, with at most one for each item. X4_OK, X4_ENOMEM. */
int sorted_change(const struct sorted *from, struct buf *changes, struct sorted *out);
void sorted_free(struct sorted *set);

/* Finds the first item that is not before the key. compare: like that of the kind, with the key
 * first. True: the item is equal. */
bool sorted_find(const struct sorted *set, const void *key,
                 int (*compare)(const void *key, const void *item), struct sorted_at *at);
/* The item that is equal to the key, or NULL. */
void *sorted_lookup(const struct sorted *set, const void *key,
                    int (*compare)(const void *key, const void *item));
/* The item at a position, NULL at the end. */
void *sorted_get(const struct sorted *set, struct sorted_at at);
/* Goes from an item to the next. */
void sorted_step(const struct sorted *set, struct sorted_at *at);
/* Goes to the next item that has one of the marks, unless the present one has, and returns it. */
void *sorted_skip(const struct sorted *set, struct sorted_at *at, unsigned marks);
/* Calls each(), in order, for every item that is in only one of the sets, with NULL for the other,
 * and for every pair of equal items that are not the same object. Unless marks is 0, only items
 * that have one of them count. */
void sorted_compare(const struct sorted *before, const struct sorted *after, unsigned marks,
                    void (*each)(void *ctx, void *before_item, void *after_item), void *ctx);
