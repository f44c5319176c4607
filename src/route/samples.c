/* SPDX-License-Identifier: Apache-2.0 */
/* Makes example addresses of address spaces, and intersects two spaces (samples.h). */
#include "route/samples.h"

#include "base/compare.h"
#include "base/limits.h"
#include "base/scan.h"
#include "route/internal.h"

#include <stdlib.h>

/* ---- spaces as lists of attributes ----------------------------------------------------------- */

static struct or_attribute *find_attribute(const struct or_attributes *list, enum or_attr attr,
                                           unsigned index)
{
    for (size_t i = 0; i < list->count; i++) {
        if (list->items[i].attr == attr && list->items[i].index == index)
            return &list->items[i];
    }
    return NULL;
}

static int append(struct or_attributes *list, struct or_attribute item, struct arena *arena)
{
    struct or_attribute *items = arena_array(arena, list->count + 1, sizeof(*items));

    if (!items)
        return X4_ENOMEM;
    if (list->count)
        memcpy(items, list->items, list->count * sizeof(*items));
    while (item.attr == OR_DDA && find_attribute(list, OR_DDA, item.index))
        item.index++;
    items[list->count++] = item;
    list->items = items;
    return X4_OK;
}

/* Adds the attribute with the value "*", unless the list has it. */
static int add_wildcard(struct or_attributes *list, enum or_attr attr, unsigned index,
                        struct arena *arena)
{
    const struct or_attribute any = {.attr = attr, .index = index, .text = SLICE_LIT("*")};

    return find_attribute(list, attr, index) ? X4_OK : append(list, any, arena);
}

/* Parses an address space, keeping only the attributes that it specifies. */
static int read_space(struct slice space, struct arena *arena, struct or_attributes *out)
{
    const int error = route_space_parse(space, arena, out, NULL);
    size_t kept = 0;

    if (error)
        return error;
    for (size_t i = 0; i < out->count; i++) {
        struct or_attribute item = out->items[i];

        if (!route_attribute_is_named(&item))
            continue;
        if (scan_has_only(item.text, " "))
            item.text = item.attr == OR_ADMD ? SLICE_LIT(" ") : SLICE_LIT("*");
        out->items[kept++] = item;
    }
    out->count = kept;
    return X4_OK;
}

static int compare_attributes(const void *x, const void *y)
{
    const struct or_attribute *a = x;
    const struct or_attribute *b = y;

    return a->attr != b->attr ? COMPARE(a->attr, b->attr) : COMPARE(a->index, b->index);
}

static int print_space(struct or_attributes *list, struct arena *arena, const char **out)
{
    struct buf text;
    int error;

    buf_init(&text, 2 * LIMIT_ORADDR_TEXT);
    qsort(list->items, list->count, sizeof(*list->items), compare_attributes);
    error = or_attributes_print(list, OR_TEXT_A, &text);
    *out = error ? NULL : arena_str(arena, buf_view(&text));
    buf_free(&text);
    if (error)
        return error;
    return *out ? X4_OK : X4_ENOMEM;
}

static bool has_value(const struct or_attribute *item)
{
    return item && !slice_eq(item->text, SLICE_LIT("*"));
}

static bool is_blank(const struct or_attribute *admd)
{
    return admd && slice_eq(admd->text, SLICE_LIT(" "));
}

static unsigned depth_of(const struct or_attribute *item)
{
    enum { BELOW_UNITS = OR_OU + 5 };

    if (!has_value(item) && item->attr != OR_DDA)
        return 0;
    return item->attr <= OR_OU ? item->attr + item->index + 1 : BELOW_UNITS;
}

int route_space_traits(struct slice space, struct arena *arena, struct route_space_traits *out)
{
    struct or_attributes list;
    const int error = read_space(space, arena, &list);

    *out = (struct route_space_traits){.is_foreign = !error && list.count > 0};
    for (size_t i = 0; !error && i < list.count; i++) {
        const struct or_attribute *item = &list.items[i];
        const bool is_unit_or_person = item->attr >= OR_O && item->attr <= OR_Q;
        const bool is_part = is_unit_or_person || item->attr == OR_DDA;

        out->names_domain |= item->attr == OR_PRMD && has_value(item);
        out->names_part |= is_part && has_value(item);
        out->is_foreign &= item->attr == OR_DDA;
        if (depth_of(item) > out->depth)
            out->depth = depth_of(item);
    }
    return error;
}

/* ---- examples -------------------------------------------------------------------------------- */

/* Replaces wildcards by filler characters that are unlikely to occur in real names. */
static int fill_wildcards(struct slice *text, enum or_attr attr, struct arena *arena)
{
    const bool is_numeric = or_attr_info(attr)->flags & OR_NUMERIC_STRING;
    const uint8_t filler = is_numeric ? '9' : 'z';
    const size_t most = attr == OR_C ? 2 : or_attr_info(attr)->max;
    const bool has_room = most == 0 || text->len + slice_count(*text, '*') <= most;
    uint8_t *filled = arena_alloc(arena, 2 * text->len + 1);
    size_t len = 0;

    if (!filled)
        return X4_ENOMEM;
    for (size_t i = 0; i < text->len; i++) {
        const uint8_t c = text->p[i];

        if (c == '*' && has_room)
            filled[len++] = filler;
        filled[len++] = c == '*' || c == '%' ? filler : c;
    }
    *text = slice_make(filled, len);
    return X4_OK;
}

/* Adds wildcards for the attributes that a valid address requires: country, ADMD, surname, and any
 * missing higher organizational units. */
static int complete(struct or_attributes *list, struct arena *arena)
{
    int error = add_wildcard(list, OR_C, 0, arena);

    if (!error)
        error = add_wildcard(list, OR_ADMD, 0, arena);
    if (!error)
        error = add_wildcard(list, OR_S, 0, arena);
    for (unsigned unit = ROUTE_UNITS - 1; unit > 0 && !error; unit--) {
        if (find_attribute(list, OR_OU, unit))
            error = add_wildcard(list, OR_OU, unit - 1, arena);
    }
    return error;
}

int route_space_example(struct slice space, struct arena *arena, const char **out)
{
    struct or_attributes list;
    int error = read_space(space, arena, &list);

    if (!error)
        error = complete(&list, arena);
    for (size_t i = 0; !error && i < list.count; i++) {
        struct or_attribute *item = &list.items[i];

        error = fill_wildcards(&item->text, item->attr, arena);
        if (!error && item->attr == OR_DDA)
            error = fill_wildcards(&item->type, OR_DDA, arena);
    }
    return error ? error : print_space(&list, arena, out);
}

int route_space_below(struct slice space, struct arena *arena, const char **out)
{
    struct or_attributes list;
    unsigned unit = 0;
    int error = read_space(space, arena, &list);

    *out = NULL;
    if (error)
        return error;
    while (find_attribute(&list, OR_OU, unit))
        unit++;
    if (unit == ROUTE_UNITS)
        return X4_OK;
    if (unit == 0 && !find_attribute(&list, OR_O, 0))
        error = add_wildcard(&list, OR_O, 0, arena);
    else
        error = add_wildcard(&list, OR_OU, unit, arena);
    return error ? error : print_space(&list, arena, out);
}

int route_space_with_blank_admd(struct slice space, struct arena *arena, const char **out)
{
    struct or_attributes list;
    struct or_attribute *admd;
    int error = read_space(space, arena, &list);

    *out = NULL;
    if (error || !has_value(find_attribute(&list, OR_PRMD, 0)) ||
        is_blank(find_attribute(&list, OR_ADMD, 0)))
        return error;
    error = add_wildcard(&list, OR_ADMD, 0, arena);
    if (error)
        return error;
    admd = find_attribute(&list, OR_ADMD, 0);
    if (admd)
        admd->text = SLICE_LIT(" ");
    return print_space(&list, arena, out);
}

/* ---- the intersection of two spaces ---------------------------------------------------------- */

/* Joins the prefix of one pattern to the suffix of another: "ab*" and "*yz" give "ab*yz". Returns
 * SLICE_NONE unless the result matches both patterns. */
static struct slice join_patterns(struct slice head, struct slice tail, struct arena *arena)
{
    const uint8_t *head_end = slice_find(head, SLICE_LIT("*"));
    const uint8_t *tail_start = slice_find(tail, SLICE_LIT("*"));
    struct slice joined;

    if (!head_end || !tail_start)
        return SLICE_NONE;
    joined = slice_str(arena_printf(arena, "%.*s%.*s",
                                    SLICE_ARG(slice_sub(head, 0, (size_t)(head_end - head.p))),
                                    SLICE_ARG(slice_from(tail, (size_t)(tail_start - tail.p)))));
    return route_glob(head, joined) && route_glob(tail, joined) ? joined : SLICE_NONE;
}

struct intersection {
    struct or_attributes list;
    bool is_narrower; /* The intersection is smaller than the first space. */
    bool is_empty;
};

/* Restricts an attribute of the intersection to the values that the other space allows too. */
static int intersect_values(struct intersection *both, struct or_attribute *own,
                            const struct or_attribute *other, struct arena *arena)
{
    struct slice type, a, b, common;

    if (or_item_fold(own, arena, &type, &a) || or_item_fold(other, arena, &type, &b))
        return X4_ENOMEM;
    if (route_glob(b, a))
        return X4_OK;
    /* may_overlap() has already checked that this blank ADMD matches the other space's ADMD. */
    if (own->attr == OR_ADMD && is_blank(own))
        return X4_OK;
    if (route_glob(a, b) || is_blank(other))
        common = other->text;
    else
        common = join_patterns(a, b, arena);
    if (!slice_present(common))
        common = join_patterns(b, a, arena);
    own->text = common;
    both->is_narrower = true;
    both->is_empty |= !slice_present(common);
    return X4_OK;
}

static struct or_attribute *find_counterpart(const struct or_attributes *list,
                                             const struct or_attribute *item)
{
    if (item->attr != OR_DDA)
        return find_attribute(list, item->attr, item->index);
    for (size_t i = 0; i < list->count; i++) {
        if (list->items[i].attr == OR_DDA && slice_eq_nocase(list->items[i].type, item->type))
            return &list->items[i];
    }
    return NULL;
}

/* *out is NULL if the spaces have no address in common, or the second contains the first. */
static int intersect(struct slice first, struct slice second, struct arena *arena, const char **out)
{
    struct intersection both = {.is_empty = false};
    struct or_attributes others;
    int error = read_space(first, arena, &both.list);

    *out = NULL;
    if (!error)
        error = read_space(second, arena, &others);
    for (size_t i = 0; !error && !both.is_empty && i < others.count; i++) {
        const struct or_attribute *other = &others.items[i];
        struct or_attribute *own = find_counterpart(&both.list, other);

        if (own) {
            error = intersect_values(&both, own, other, arena);
        } else if (has_value(other) || other->attr == OR_DDA) {
            error = append(&both.list, *other, arena);
            both.is_narrower = true;
        }
    }
    if (error || both.is_empty || !both.is_narrower)
        return error;
    return print_space(&both.list, arena, out);
}

/* ---- the rows of a table --------------------------------------------------------------------- */

static bool names_one_domain(const struct route_row *row)
{
    return row->rank[OR_C] == ROUTE_RANK_EXACT && row->rank[OR_PRMD] == ROUTE_RANK_EXACT;
}

static bool values_conflict(const struct route_test *a, const struct route_test *b)
{
    if (a->kind == ROUTE_EXACT && b->kind == ROUTE_EXACT)
        return !slice_eq(a->pattern, b->pattern);
    if (a->kind == ROUTE_EXACT)
        return !route_glob(b->pattern, a->pattern);
    return b->kind == ROUTE_EXACT && !route_glob(a->pattern, b->pattern);
}

/* Returns true if `blank` is a blank ADMD, and the other row also matches addresses with a blank
 * ADMD because it specifies a single private domain. */
static bool blank_admd_fits(const struct route_test *blank, const struct route_test *named,
                            const struct route_row *of_named)
{
    return blank->pattern.len == 0 && named->kind == ROUTE_EXACT && names_one_domain(of_named);
}

enum relation {
    DISJOINT,
    MAY_OVERLAP,
    /* The rows have the same private domain under different ADMDs, so a blank ADMD is ambiguous. */
    SAME_PRMD,
};

/* Returns the row's test for the same attribute as `like`, or NULL. */
static const struct route_test *find_test(const struct route_row *row,
                                          const struct route_test *like)
{
    for (const struct route_test *test = row->tests; test < row->tests + row->count; test++) {
        if (test->attr == like->attr && test->index == like->index)
            return test;
    }
    return NULL;
}

/* A quick test that rules out nearly all rows of a large table. */
static enum relation may_overlap(const struct route_row *x, const struct route_row *y)
{
    bool is_same_prmd = false;

    for (const struct route_test *a = x->tests; a < x->tests + x->count; a++) {
        const struct route_test *b = find_test(y, a);

        if (!b || a->attr == OR_DDA || !values_conflict(a, b))
            continue;
        if (a->attr > OR_PRMD && is_same_prmd)
            break;
        if (a->attr != OR_ADMD)
            return DISJOINT;
        if (blank_admd_fits(a, b, y) || blank_admd_fits(b, a, x))
            continue;
        if (!names_one_domain(x) || !names_one_domain(y))
            return DISJOINT;
        is_same_prmd = true;
    }
    return is_same_prmd ? SAME_PRMD : MAY_OVERLAP;
}

int route_each_overlap(const struct route_table *t, struct slice space, struct arena *arena,
                       const struct route_overlap_visitor *visitor)
{
    struct route_row own = {.count = 0};
    struct or_attributes list;
    int error = route_space_parse(space, arena, &list, NULL);

    if (!error)
        error = route_row_make(&list, arena, &own, NULL);
    for (size_t i = 0; !error && i < t->count; i += t->rows[i].sharers) {
        const struct route_row *row = &t->rows[i];
        const enum relation relation = may_overlap(&own, row);
        struct route_overlap overlap = {.other = {&t->candidates[i], row->sharers}};
        const char *common;

        if (relation == DISJOINT)
            continue;
        overlap.is_ambiguity = relation == SAME_PRMD;
        overlap.is_more_specific = relation == MAY_OVERLAP &&
                                   route_compare_rank(row, &own, false) < 0 &&
                                   route_compare_rank(row, &own, true) < 0;
        if (!visitor->wants(visitor->ctx, &overlap))
            continue;
        if (relation == SAME_PRMD)
            error = route_space_with_blank_admd(row->space, arena, &common);
        else
            error = intersect(space, row->space, arena, &common);
        if (!error && common)
            visitor->visit(visitor->ctx, common);
    }
    return error;
}
