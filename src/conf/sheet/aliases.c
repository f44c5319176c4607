/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the index of a gateway's aliases by recipient and by Internet address (aliases.h). */
#include "conf/sheet/aliases.h"

#include "base/bisect.h"
#include "base/compare.h"
#include "base/error.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/parties.h"
#include "conf/schema/values.h"

#include <stdlib.h>

static int compare_addresses(const void *a, const void *b)
{
    return conf_dn_compare(((const struct sheet_alias *)a)->internet,
                           ((const struct sheet_alias *)b)->internet);
}

static int compare_owners(const void *a, const void *b)
{
    const struct sheet_alias *x = a, *y = b;

    if (x->owner != y->owner)
        return (uintptr_t)x->owner < (uintptr_t)y->owner ? -1 : 1;
    return x->is_main != y->is_main ? y->is_main - x->is_main : compare_addresses(a, b);
}

static int add_alias(struct sheet_aliases *index, const struct directory *directory,
                     const struct conf_object *alias)
{
    const char *direction = conf_enum_name(alias, "direction");
    char *key;

    if (strcmp(direction, "to-internet") == 0)
        return X4_OK;
    key = conf_oraddr_key(conf_str(alias, "or-address"));
    if (!key)
        return X4_ENOMEM;
    index->by_owner[index->count++] =
        (struct sheet_alias){alias, directory_find_address(directory, key),
                             conf_str(alias, "internet-address"), strcmp(direction, "both") == 0};
    free(key);
    return X4_OK;
}

int sheet_aliases_init(struct sheet_aliases *index, const struct directory *directory,
                       const struct conf_object *site)
{
    const struct conf_object *o = NULL;
    size_t most = 1;
    int error = X4_OK;
    struct buf why;

    buf_init(&why, CONF_ERROR_TEXT);
    *index = (struct sheet_aliases){.gateway =
                                        directory_next_within(directory, site, CONF_GATEWAY, NULL)};
    if (!index->gateway)
        index->gateway = conf_gateway_find(directory, NULL, &why);
    buf_free(&why);
    if (!index->gateway)
        return X4_OK;
    while ((o = directory_next_within(directory, index->gateway, CONF_ALIAS, o)))
        most++;
    index->by_owner = calloc(most, sizeof(*index->by_owner));
    index->by_address = calloc(most, sizeof(*index->by_address));
    if (!index->by_owner || !index->by_address)
        return X4_ENOMEM;
    while (!error && (o = directory_next_within(directory, index->gateway, CONF_ALIAS, o)))
        error = add_alias(index, directory, o);
    memcpy(index->by_address, index->by_owner, index->count * sizeof(*index->by_owner));
    qsort(index->by_owner, index->count, sizeof(*index->by_owner), compare_owners);
    qsort(index->by_address, index->count, sizeof(*index->by_address), compare_addresses);
    return error;
}

void sheet_aliases_free(struct sheet_aliases *index)
{
    free(index->by_owner);
    free(index->by_address);
}

static int compare_with_owner(const void *alias, const void *owner)
{
    return COMPARE((uintptr_t)((const struct sheet_alias *)alias)->owner, (uintptr_t)owner);
}

const struct sheet_alias *sheet_aliases_of(const struct sheet_aliases *index,
                                           const struct conf_object *owner, size_t *count)
{
    const size_t low =
        bisect(owner, index->by_owner, index->count, sizeof(*index->by_owner), compare_with_owner);

    for (*count = 0;
         owner && low + *count < index->count && index->by_owner[low + *count].owner == owner;)
        ++*count;
    return *count ? &index->by_owner[low] : NULL;
}

const struct sheet_alias *sheet_alias_find(const struct sheet_aliases *index, const char *internet)
{
    const struct sheet_alias wanted = {.internet = internet};

    return index->count ? bsearch(&wanted, index->by_address, index->count, sizeof(wanted),
                                  compare_addresses)
                        : NULL;
}
