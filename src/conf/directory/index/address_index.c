/* SPDX-License-Identifier: Apache-2.0 */
/* The index from O/R addresses to the mailboxes and lists that have them. The MTA looks up
 * recipients in it, and building it ensures that no two objects have the same address.
 *
 * Keys begin with the domain, organization and units, here together called the unit. So the same
 * index also answers whether any object belongs to a unit. */
#include "conf/directory/index/address_index.h"

#include "conf/directory/index/index.h"
#include "conf/schema/values.h"

#include <stdio.h>
#include <stdlib.h>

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
        text[len - 1] = CONF_UNIT_END;
}

void conf_plain_key(const char *text, char *key, size_t size)
{
    char *end;

    snprintf(key, size, "%s", text);
    end = strchr(key, CONF_UNIT_END);
    if (end)
        *end = ';';
}

/* A key of or_address_key() to look for. */
struct wanted {
    const char *text;
    size_t unit_len;
};

/* Compares the key with the first len octets of text, which has CONF_UNIT_END after the unit. */
static int compare_octets(const struct wanted *w, const char *text, size_t len)
{
    for (size_t i = 0; i < len; i++) {
        int have = i + 1 == w->unit_len ? CONF_UNIT_END : (unsigned char)w->text[i];

        if (have != (unsigned char)text[i])
            return have - (unsigned char)text[i];
        if (have == 0)
            return 0;
    }
    return 0;
}

static int compare_address(const void *key, const void *item)
{
    return compare_octets(key, ((const struct index_key *)item)->text, SIZE_MAX);
}

static int compare_unit(const void *key, const void *item)
{
    const struct wanted *w = key;

    return compare_octets(w, ((const struct index_key *)item)->text, w->unit_len);
}

/* Finds the addresses in which more of the unit follows what is wanted. */
static int compare_start(const void *key, const void *item)
{
    const struct wanted *w = key;

    return strncmp(w->text, ((const struct index_key *)item)->text, w->unit_len);
}

static const struct conf_object *find_holder(const struct directory *directory,
                                             const struct wanted *wanted,
                                             int (*compare)(const void *key, const void *item))
{
    const struct index_key *found =
        sorted_lookup(conf_keys(directory, INDEX_ADDRESSES), wanted, compare);

    return found ? &found->holder->object : NULL;
}

const struct conf_object *directory_find_address(const struct directory *directory, const char *key)
{
    return find_holder(directory, &(struct wanted){key, unit_len(key)}, compare_address);
}

struct slice directory_unit_of(const struct conf_object *recipient, size_t n)
{
    const char *key = conf_entry_of(recipient)->addresses->keys[n].text;
    const char *end = strchr(key, CONF_UNIT_END);

    return slice_make(key, end ? (size_t)(end - key) : 0);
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

const struct conf_object *conf_recipient_at(const struct directory *directory, const char *address)
{
    char *key = address ? conf_oraddr_key(address) : NULL;
    const struct conf_object *found = key ? directory_find_address(directory, key) : NULL;

    free(key);
    return found;
}

/* ---- walking through the index --------------------------------------------------------------- */

static struct directory_address address_of(const struct index_key *key)
{
    if (!key)
        return (struct directory_address){.holder = NULL};
    return (struct directory_address){&key->holder->object,
                                      (size_t)(key - key->holder->addresses->keys)};
}

struct address_visitor {
    directory_address_fn *each;
    void *ctx;
};

static void visit_address(void *ctx, void *before, void *after)
{
    const struct address_visitor *visitor = ctx;

    visitor->each(visitor->ctx, address_of(before), address_of(after));
}

void directory_diff_addresses(const struct directory *before, const struct directory *after,
                              directory_address_fn *each, void *ctx)
{
    sorted_compare(conf_keys(before, INDEX_ADDRESSES), conf_keys(after, INDEX_ADDRESSES), 0,
                   visit_address, &(struct address_visitor){each, ctx});
}

/* Returns the prefix of an address's index key, up to and including CONF_UNIT_END. For an address
 * without a unit, returns the whole key including the terminating NUL. */
static struct wanted unit_in_index(struct directory_address address)
{
    const char *text = conf_entry_of(address.holder)->addresses->keys[address.index].text;
    const char *end = strchr(text, CONF_UNIT_END);

    return (struct wanted){text, (end ? (size_t)(end - text) : strlen(text)) + 1};
}

/* Never returns 0, so that the binary search ends just after the last address of the unit. */
static int compare_beyond(const void *key, const void *item)
{
    return compare_start(key, item) >= 0 ? 1 : -1;
}

bool directory_next_unit(const struct directory *directory, struct directory_address *at)
{
    const struct sorted *keys = conf_keys(directory, INDEX_ADDRESSES);
    struct sorted_at next = {.page = 0};

    if (at->holder) {
        const struct wanted unit = unit_in_index(*at);

        sorted_find(keys, &unit, compare_beyond, &next);
    }
    *at = address_of(sorted_get(keys, next));
    return at->holder != NULL;
}

bool directory_has_unit_of(const struct directory *directory, struct directory_address address)
{
    const struct wanted unit = unit_in_index(address);

    return find_holder(directory, &unit, compare_start) != NULL;
}
