/* SPDX-License-Identifier: Apache-2.0 */
/* The immutable sorted sets that hold the objects of one version of the configuration, and its
 * indexes. A change copies only the pages that it touches, and a comparison skips the pages that
 * two sets share. */
#include "base/sorted.h"

#include "base/error.h"

#include <assert.h>
#include <stdlib.h>

enum { PAGE_FILLED = SORTED_PAGE * 3 / 4 }; /* leaves room for later additions */

/* A hash sets four bits in one word of its page's filter. With this many words, a search for a hash
 * reads the items of about one page in 300 in vain. An index would avoid that, but sorting it would
 * slow down the start. */
enum { FILTER_WORDS = 128, WORD_BITS = 64 };

static uint64_t filter_bits(uint32_t hash)
{
    const uint64_t one = 1;

    hash /= FILTER_WORDS;
    return one << hash % WORD_BITS | one << (hash >> 6) % WORD_BITS |
           one << (hash >> 12) % WORD_BITS | one << (hash >> 18) % WORD_BITS;
}

static void add_to_filter(struct sorted_page *page, const uint32_t *hashes)
{
    for (size_t i = 0; i < SORTED_HASHES; i++)
        page->filter[hashes[i] % FILTER_WORDS] |= filter_bits(hashes[i]);
}

/* ---- making ---------------------------------------------------------------------------------- */

/* A set that is being made. */
struct set_builder {
    struct sorted *out;
    void **merged; /* items for the next new pages */
    size_t merged_count;
    int error;
};

static void drop_page(const struct sorted_kind *kind, struct sorted_page *page)
{
    if (--page->refs > 0)
        return;
    for (unsigned i = 0; i < page->count; i++)
        kind->drop(page->item[i]);
    free(page);
}

/* Takes over the caller's reference to page. */
static void add_page(struct set_builder *m, struct sorted_page *page)
{
    assert(page->count > 0);
    m->out->page[m->out->page_count++] = page;
    m->out->count += page->count;
    m->out->marks |= page->marks;
}

static void make_page(struct set_builder *m, void **items, size_t count)
{
    const struct sorted_kind *kind = m->out->kind;
    const size_t filter_size = kind->hashes ? FILTER_WORDS * sizeof(uint64_t) : 0;
    struct sorted_page *page = m->error ? NULL : calloc(1, sizeof(*page) + filter_size);

    if (!page) {
        m->error = X4_ENOMEM;
        return;
    }
    assert(count > 0 && count <= SORTED_PAGE);
    page->refs = 1;
    page->count = (unsigned)count;
    for (size_t i = 0; i < count; i++) {
        page->item[i] = items[i];
        kind->take(items[i]);
        page->marks |= kind->mark ? kind->mark(items[i]) : 0;
        if (kind->hashes)
            add_to_filter(page, kind->hashes(items[i]));
    }
    add_page(m, page);
}

/* Distributes the merged items evenly over new pages. */
static void end_merging(struct set_builder *m)
{
    size_t pages = m->merged_count <= SORTED_PAGE ? m->merged_count > 0
                                                  : (m->merged_count - 1) / PAGE_FILLED + 1;
    size_t done = 0;

    for (size_t i = 0; i < pages; i++) {
        size_t end = m->merged_count * (i + 1) / pages;

        make_page(m, m->merged + done, end - done);
        done = end;
    }
    m->merged_count = 0;
}

/* Merges the items of a page, which may be NULL, with the changes that fall within that page. */
static void merge_page(struct set_builder *m, const struct sorted_page *page,
                       const struct sorted_change *changes, size_t count)
{
    const size_t page_size = page ? page->count : 0;
    size_t i = 0;

    for (size_t c = 0; c < count; c++) {
        int order = -1;

        while (i < page_size) {
            order = m->out->kind->compare(page->item[i], changes[c].item);
            if (order >= 0)
                break;
            m->merged[m->merged_count++] = page->item[i++];
        }
        if (order == 0) /* The change replaces or removes this item. */
            i++;
        if (!changes[c].gone)
            m->merged[m->merged_count++] = changes[c].item;
    }
    while (i < page_size)
        m->merged[m->merged_count++] = page->item[i++];
    end_merging(m);
}

/* The last page that does not begin after the item, searched from first on. */
static size_t page_of(const struct sorted *set, size_t first, const void *item)
{
    size_t low = first, high = set->page_count;

    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;

        if (set->kind->compare(set->page[middle]->item[0], item) <= 0)
            low = middle;
        else
            high = middle;
    }
    return low;
}

static void share(struct set_builder *m, const struct sorted *from, size_t first, size_t end)
{
    for (size_t i = first; i < end; i++) {
        from->page[i]->refs++;
        add_page(m, from->page[i]);
    }
}

static void merge(struct set_builder *m, const struct sorted *from,
                  const struct sorted_change *changes, size_t count)
{
    size_t page = 0;
    size_t done = 0;

    for (size_t i = 1; i < count; i++)
        assert(from->kind->compare(changes[i - 1].item, changes[i].item) < 0);
    if (from->page_count == 0)
        merge_page(m, NULL, changes, count);
    while (from->page_count > 0 && done < count) {
        size_t at = page_of(from, page, changes[done].item);
        const void *next = at + 1 < from->page_count ? from->page[at + 1]->item[0] : NULL;
        size_t end = done + 1;

        while (end < count && (!next || from->kind->compare(changes[end].item, next) < 0))
            end++;
        share(m, from, page, at);
        merge_page(m, from->page[at], changes + done, end - done);
        page = at + 1;
        done = end;
    }
    share(m, from, page, from->page_count);
}

void sorted_note(struct buf *changes, void *item, bool gone)
{
    buf_append(changes, &(struct sorted_change){item, gone}, sizeof(struct sorted_change));
}

int sorted_change(const struct sorted *from, struct buf *changes, struct sorted *out)
{
    const size_t count = changes->len / sizeof(struct sorted_change);
    struct set_builder m = {out, calloc(SORTED_PAGE + count, sizeof(void *))};

    assert(out != from);
    /* Each change adds at most one page. */
    *out = (struct sorted){from->kind, calloc(from->page_count + count + 1, sizeof(void *))};
    if (changes->error || !m.merged || !out->page)
        m.error = X4_ENOMEM;
    else
        merge(&m, from, (const void *)changes->p, count);
    buf_free(changes);
    free(m.merged);
    if (m.error)
        sorted_free(out);
    return m.error;
}

void sorted_rehash(struct sorted *set, const void *item)
{
    struct sorted_page *page = set->page[page_of(set, 0, item)];

    assert(page->refs == 1);
    add_to_filter(page, set->kind->hashes(item));
}

void sorted_free(struct sorted *set)
{
    for (size_t i = 0; i < set->page_count; i++)
        drop_page(set->kind, set->page[i]);
    free(set->page);
    *set = (struct sorted){.kind = set->kind};
}

/* ---- looking --------------------------------------------------------------------------------- */

bool sorted_find(const struct sorted *set, const void *key,
                 int (*compare)(const void *key, const void *item), struct sorted_at *at)
{
    size_t low = 0, high = set->page_count;
    int order = 1;

    while (low < high) { /* the first page whose last item is not before the key */
        size_t middle = low + (high - low) / 2;
        const struct sorted_page *page = set->page[middle];

        if (compare(key, page->item[page->count - 1]) > 0)
            low = middle + 1;
        else
            high = middle;
    }
    *at = (struct sorted_at){.page = low};
    if (low == set->page_count)
        return false;
    for (low = 0, high = set->page[at->page]->count; low < high;) {
        size_t middle = low + (high - low) / 2;

        order = compare(key, set->page[at->page]->item[middle]);
        if (order == 0) {
            at->index = middle;
            return true;
        }
        if (order > 0)
            low = middle + 1;
        else
            high = middle;
    }
    at->index = low;
    return false;
}

void *sorted_get(const struct sorted *set, struct sorted_at at)
{
    return at.page < set->page_count && at.index < set->page[at.page]->count
               ? set->page[at.page]->item[at.index]
               : NULL;
}

void *sorted_lookup(const struct sorted *set, const void *key,
                    int (*compare)(const void *key, const void *item))
{
    struct sorted_at at;

    return sorted_find(set, key, compare, &at) ? sorted_get(set, at) : NULL;
}

/* Skips whole pages if none of their items has one of the marks. */
void *sorted_skip(const struct sorted *set, struct sorted_at *at, unsigned marks)
{
    if (!(set->marks & marks))
        *at = (struct sorted_at){.page = set->page_count};
    for (; at->page < set->page_count; *at = (struct sorted_at){.page = at->page + 1}) {
        const struct sorted_page *page = set->page[at->page];

        for (; (page->marks & marks) && at->index < page->count; at->index++)
            if (set->kind->mark(page->item[at->index]) & marks)
                return page->item[at->index];
    }
    return NULL;
}

static bool may_have_hash(const struct sorted_page *page, const uint32_t *wanted, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const uint64_t bits = filter_bits(wanted[i]);

        if ((page->filter[wanted[i] % FILTER_WORDS] & bits) == bits)
            return true;
    }
    return false;
}

static bool has_hash(const uint32_t *hashes, const uint32_t *wanted, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        for (size_t n = 0; n < SORTED_HASHES; n++) {
            if (hashes[n] == wanted[i])
                return true;
        }
    }
    return false;
}

void *sorted_skip_to_hash(const struct sorted *set, struct sorted_at *at, const uint32_t *wanted,
                          size_t count)
{
    for (; at->page < set->page_count; *at = (struct sorted_at){.page = at->page + 1}) {
        const struct sorted_page *page = set->page[at->page];

        if (!may_have_hash(page, wanted, count))
            continue;
        for (; at->index < page->count; at->index++)
            if (has_hash(set->kind->hashes(page->item[at->index]), wanted, count))
                return page->item[at->index];
    }
    return NULL;
}

size_t sorted_count(const struct sorted *set, struct sorted_at at, struct sorted_at end,
                    unsigned mark, unsigned alternatives)
{
    size_t count = 0;

    for (; at.page <= end.page && at.page < set->page_count;
         at = (struct sorted_at){.page = at.page + 1}) {
        const struct sorted_page *page = set->page[at.page];
        const size_t stop = at.page == end.page ? end.index : page->count;

        if ((page->marks & alternatives) == mark && at.index < stop) {
            count += stop - at.index;
            continue;
        }
        for (; (page->marks & mark) && at.index < stop; at.index++)
            count += (set->kind->mark(page->item[at.index]) & mark) != 0;
    }
    return count;
}

void sorted_step(const struct sorted *set, struct sorted_at *at)
{
    assert(sorted_get(set, *at));
    if (++at->index == set->page[at->page]->count)
        *at = (struct sorted_at){.page = at->page + 1};
}

/* ---- comparing ------------------------------------------------------------------------------- */

static bool at_same_page(const struct sorted *a, struct sorted_at x, const struct sorted *b,
                         struct sorted_at y)
{
    return x.index == y.index && x.page < a->page_count && y.page < b->page_count &&
           a->page[x.page] == b->page[y.page];
}

/* Compares two items. NULL marks the end of a set and sorts last. */
static int compare_or_end(const struct sorted_kind *kind, const void *a, const void *b)
{
    if (!a)
        return 1;
    if (!b)
        return -1;
    return a == b ? 0 : kind->compare(a, b);
}

void sorted_compare(const struct sorted *before, const struct sorted *after, unsigned marks,
                    void (*each)(void *ctx, void *before_item, void *after_item), void *ctx)
{
    struct sorted_at x = {.page = 0};
    struct sorted_at y = {.page = 0};

    while (x.page < before->page_count || y.page < after->page_count) {
        void *old = marks ? sorted_skip(before, &x, marks) : sorted_get(before, x);
        void *new = marks ? sorted_skip(after, &y, marks) : sorted_get(after, y);
        int order;

        if (at_same_page(before, x, after, y)) {
            x = (struct sorted_at){.page = x.page + 1};
            y = (struct sorted_at){.page = y.page + 1};
            continue;
        }
        order = compare_or_end(before->kind, old, new);
        if (old != new)
            each(ctx, order <= 0 ? old : NULL, order >= 0 ? new : NULL);
        if (order <= 0)
            sorted_step(before, &x);
        if (order >= 0 && new)
            sorted_step(after, &y);
    }
}
