/* SPDX-License-Identifier: Apache-2.0 */
/* Immutable sorted sets, stored in pages. A modified copy of a set shares the unchanged pages with
 * the original. The time to create the copy, or to compare the two, therefore depends on the number
 * of changes rather than the number of items. Items can carry marks (flag bits) for filtered
 * iteration, and hashes by which they can be found in another way than by their order. */
#pragma once

#include "base/buf.h"

#include <stdatomic.h>

enum { SORTED_PAGE = 128, SORTED_HASHES = 4 };

struct sorted_kind {
    int (*compare)(const void *a, const void *b); /* orders the items, which must be unique */
    void (*take)(void *item);                     /* adds a page's reference to the item */
    void (*drop)(void *item);                     /* releases a page's reference to the item */
    unsigned (*mark)(const void *item);           /* returns the item's marks; may be NULL */
    /* Returns the item's SORTED_HASHES hashes, with 0 for unused ones. May be NULL. */
    const uint32_t *(*hashes)(const void *item);
};

struct sorted_page {
    atomic_uint refs; /* atomic because sets on different threads share pages */
    unsigned count;
    unsigned marks; /* bitwise OR of the marks of all items in the page */
    void *item[SORTED_PAGE];
    uint64_t filter[]; /* a Bloom filter of the items' hashes, if the set has hashes */
};

struct sorted {
    const struct sorted_kind *kind;
    struct sorted_page **page; /* Pages are never empty. */
    size_t page_count;
    size_t count;   /* total number of items */
    unsigned marks; /* bitwise OR of the marks of all pages */
};

struct sorted_change {
    void *item; /* the item to add; replaces an existing equal item */
    bool gone;  /* If true, remove the equal item instead; `item` is only a search key. */
};

struct sorted_at {
    size_t page;
    size_t index;
};

/* Appends a struct sorted_change to the buffer. */
void sorted_note(struct buf *changes, void *item, bool gone);
/* Creates *out as a copy of `from` with the changes applied, and frees the buffer. The changes must
 * be sorted, with at most one for each item. Returns X4_OK or X4_ENOMEM. */
int sorted_change(const struct sorted *from, struct buf *changes, struct sorted *out);
void sorted_free(struct sorted *set);

/* Finds the first item that is not less than the key, and returns true if it equals the key.
 * `compare` must be consistent with the order of the set. */
bool sorted_find(const struct sorted *set, const void *key,
                 int (*compare)(const void *key, const void *item), struct sorted_at *at);
/* The item that is equal to the key, or NULL. */
void *sorted_lookup(const struct sorted *set, const void *key,
                    int (*compare)(const void *key, const void *item));
/* The item at a position, NULL at the end. */
void *sorted_get(const struct sorted *set, struct sorted_at at);
/* Advances the position to the next item. */
void sorted_step(const struct sorted *set, struct sorted_at *at);
/* Advances to the first item at or after *at that has one of the marks. Returns that item, or
 * NULL. */
void *sorted_skip(const struct sorted *set, struct sorted_at *at, unsigned marks);
/* Like sorted_skip(), for an item that has one of `count` hashes. */
void *sorted_skip_to_hash(const struct sorted *set, struct sorted_at *at, const uint32_t *wanted,
                          size_t count);
/* Takes note of hashes that an item has gained. Its page must not be shared with another set. */
void sorted_rehash(struct sorted *set, const void *item);
/* Returns the number of items from a position up to `end` that have the mark. Each item must have
 * exactly one of the `alternatives`, which include that mark. */
size_t sorted_count(const struct sorted *set, struct sorted_at at, struct sorted_at end,
                    unsigned mark, unsigned alternatives);
/* Calls each(), in order, for every difference between two sets: an item that is in only one set
 * (with NULL for the other), or two items that compare equal but are different objects. If `marks`
 * is not 0, only items with one of those marks are considered. */
void sorted_compare(const struct sorted *before, const struct sorted *after, unsigned marks,
                    void (*each)(void *ctx, void *before_item, void *after_item), void *ctx);
