/* SPDX-License-Identifier: Apache-2.0 */
/* The index from O/R addresses to the mailboxes and lists that have them. The MTA looks up
 * recipients in it, and building it ensures that no two objects have the same address.
 *
 * Keys begin with the domain, organization and units, here together called the unit. So the same
 * index also answers whether any object belongs to a unit. */
#include "base/error.h"
#include "conf/directory/conf_internal.h"

#include <stdio.h>
#include <stdlib.h>

enum { UNIT_END = 1 }; /* ends the attributes of the unit, and sorts before all text */

/* ---- keys ------------------------------------------------------------------------------------ */

/* Does the attribute name the domain, organization or unit, and not the person? */
static bool is_of_unit(const char *attribute)
{
    return strncmp(attribute, "c=", 2) == 0 || strncmp(attribute, "a=", 2) == 0 ||
           strncmp(attribute, "p=", 2) == 0 || strncmp(attribute, "o=", 2) == 0 ||
           strncmp(attribute, "ou", 2) == 0;
}

/* In a key each attribute ends with ';', and a ';' within a value is doubled. */
static size_t attribute_len(const char *attribute)
{
    size_t i = 0;

    while (attribute[i] && (attribute[i] != ';' || attribute[i + 1] == ';'))
        i += attribute[i] == ';' ? 2 : 1;
    return attribute[i] ? i + 1 : i;
}

/* Length of the attributes that name the unit; they come first. */
static size_t unit_len(const char *text)
{
    size_t len = 0;

    while (is_of_unit(text + len))
        len += attribute_len(text + len);
    return len;
}

void conf_address_key(char *text)
{
    size_t len = unit_len(text);

    if (len > 0)
        text[len - 1] = UNIT_END;
}

void conf_plain_key(const char *text, char *key, size_t size)
{
    char *end;

    snprintf(key, size, "%s", text);
    end = strchr(key, UNIT_END);
    if (end)
        *end = ';';
}

int conf_address_compare(const void *a, const void *b)
{
    return strcmp(((const struct address_key *)a)->text, ((const struct address_key *)b)->text);
}

/* A key of or_address_key() to look for. */
struct wanted {
    const char *text;
    size_t unit_len;
};

/* Compares the key with the first len octets of text, which has UNIT_END after the unit. */
static int compare_octets(const struct wanted *w, const char *text, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        int have = i + 1 == w->unit_len ? UNIT_END : (unsigned char)w->text[i];

        if (have != (unsigned char)text[i])
            return have - (unsigned char)text[i];
        if (have == 0)
            return 0;
    }
    return 0;
}

static int compare_address(const void *key, const void *item)
{
    return compare_octets(key, ((const struct address_key *)item)->text, SIZE_MAX);
}

static int compare_unit(const void *key, const void *item)
{
    const struct wanted *w = key;

    return compare_octets(w, ((const struct address_key *)item)->text, w->unit_len);
}

/* Finds the addresses in which more of the unit follows what is wanted. */
static int compare_start(const void *key, const void *item)
{
    const struct wanted *w = key;

    return strncmp(w->text, ((const struct address_key *)item)->text, w->unit_len);
}

static const struct conf_object *find_holder(const struct directory *directory,
                                             const struct wanted *wanted,
                                             int (*compare)(const void *key, const void *item))
{
    struct sorted_at at;
    const struct address_key *found;

    if (!sorted_find(&directory->addresses, wanted, compare, &at))
        return NULL;
    found = sorted_get(&directory->addresses, at);
    return &found->slot->object;
}

const struct conf_object *directory_find_address(const struct directory *directory, const char *key)
{
    return find_holder(directory, &(struct wanted){key, unit_len(key)}, compare_address);
}

struct slice directory_unit_of(const char *key)
{
    return slice_make(key, unit_len(key));
}

const struct conf_object *directory_find_unit(const struct directory *directory, const char *key)
{
    const struct wanted wanted = {key, unit_len(key)};

    return wanted.unit_len > 0 ? find_holder(directory, &wanted, compare_unit) : NULL;
}

const struct conf_object *directory_find_within(const struct directory *directory, const char *key,
                                                enum directory_level level)
{
    static const char *const labels[] = {"c=", "a=", "p=", "o=", "ou1=", "ou2=", "ou3=", "ou4="};
    struct wanted wanted = {key, 0};
    const struct conf_object *found;

    for (size_t i = 0; i < (size_t)level && i < sizeof(labels) / sizeof(labels[0]); i++) {
        if (strncmp(key + wanted.unit_len, labels[i], strlen(labels[i])) == 0)
            wanted.unit_len += attribute_len(key + wanted.unit_len);
    }
    if (wanted.unit_len == 0)
        return NULL;
    found = find_holder(directory, &wanted, compare_unit);
    return found ? found : find_holder(directory, &wanted, compare_start);
}

/* ---- the index ------------------------------------------------------------------------------- */

static void *nth_address(const struct entry *entry, size_t n)
{
    return n < entry->key_count ? &entry->keys[n] : NULL;
}

/* Sorts by address, then removed before added ones, then in the order of the objects. */
static int compare_changes(const void *a, const void *b)
{
    const struct sorted_change *x = a, *y = b;
    const struct address_key *k = x->item, *l = y->item;
    int order = strcmp(k->text, l->text);

    if (!order)
        order = (int)y->gone - (int)x->gone;
    if (!order)
        order = conf_dn_compare(k->slot->object.dn, l->slot->object.dn);
    return order ? order : (k->item > l->item) - (k->item < l->item);
}

static void refuse_second(const struct address_key *second, const struct address_key *first,
                          struct conf_errors *errors)
{
    const struct slot *slot = second->slot;
    struct conf_spot spot = conf_spot_of(slot, "addresses", errors);
    const json_t *item = conf_where_item(spot.where, second->item);

    spot.where = item ? item : spot.where;
    conf_error_add(&spot, "'%s' already belongs to %s",
                   conf_item(&slot->object, "addresses", second->item), first->slot->object.dn);
}

/* Combines the leading changes, which all concern one address, into one, and adds an error if a
 * second object would have that address. Returns how many changes were combined. */
static size_t combine(const struct sorted *before, const struct sorted_change *all, size_t count,
                      struct sorted_change *out, struct conf_errors *errors)
{
    const struct address_key *holder = NULL;
    struct sorted_at at;
    size_t n = 0;

    if (!all[0].gone && sorted_find(before, all[0].item, conf_address_compare, &at))
        holder = sorted_get(before, at);
    for (*out = all[0]; n < count && conf_address_compare(all[n].item, all[0].item) == 0; n++) {
        if (all[n].gone)
            continue;
        if (holder)
            refuse_second(all[n].item, holder, errors);
        else
            *out = all[n];
        holder = holder ? holder : all[n].item;
    }
    return n;
}

int conf_index_addresses(const struct directory *before, struct directory *after,
                         struct conf_errors *errors)
{
    size_t count, combined = 0;
    struct sorted_change *changes = conf_changed_keys(before, after, nth_address, &count);
    int error;

    if (!changes)
        return X4_ENOMEM;
    qsort(changes, count, sizeof(*changes), compare_changes);
    for (size_t i = 0; i < count; combined++) {
        struct sorted_change change;

        i += combine(&before->addresses, changes + i, count - i, &change, errors);
        changes[combined] = change;
    }
    error = sorted_change(&before->addresses, changes, combined, &after->addresses);
    free(changes);
    return error;
}
