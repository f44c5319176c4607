/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the local-address of a new connector in an active/active cluster. Without one, the
 * connector uses the virtual address of whichever node has its queue, and a partner that knows only
 * one address rejects it after a restart (Microsoft article Q169113). */
#include "base/json.h"
#include "conf/directory/edit/steps.h"
#include "conf/directory/index/served.h"
#include "conf/schema/values.h"

void directory_set_cluster(struct directory *directory)
{
    directory->is_of_cluster = true;
}

static bool is_ipv6(const char *host)
{
    return strchr(host, ':') != NULL;
}

/* A host name counts as IPv4, which nearly every MTA supports. */
static bool has_only_ipv6_hosts(const struct conf_object *connector)
{
    for (size_t i = 0; i < conf_count(connector, "remote-hosts"); i++) {
        if (!is_ipv6(conf_item(connector, "remote-hosts", i)))
            return false;
    }
    return true;
}

static bool lists(const struct conf_object *stack, const char *attribute, const char *address)
{
    for (size_t i = 0; i < conf_count(stack, attribute); i++) {
        if (strcmp(conf_item(stack, attribute, i), address) == 0)
            return true;
    }
    return false;
}

/* Returns NULL unless the stack has several virtual addresses that could reach the partner. The
 * first public one is chosen, because a partner that accepts only one address takes the first from
 * our connection details. */
static const char *first_virtual_address(const struct conf_object *stack,
                                         const struct conf_object *connector)
{
    const char *first = NULL, *first_public = NULL;
    size_t count = 0;

    for (size_t i = 0; i < conf_count(stack, "local-addresses"); i++) {
        const char *address = conf_item(stack, "local-addresses", i);

        if (is_ipv6(address) != has_only_ipv6_hosts(connector))
            continue;
        count++;
        if (!first)
            first = address;
        if (!first_public && lists(stack, "public-hosts", address))
            first_public = address;
    }
    if (count < 2)
        return NULL;
    return first_public ? first_public : first;
}

/* Returns the earlier version of the connector, also if the change renames it, or NULL. */
static const struct conf_object *find_predecessor(const struct directory *before,
                                                  const struct directory *after,
                                                  const struct conf_object *connector)
{
    const struct conf_object *old = directory_find(before, connector->dn);
    const char *partner = conf_str(connector, "remote-mta-name");

    if (old)
        return old;
    while ((old = directory_next(before, CONF_CONNECTOR, old))) {
        if (x4_json_text_is(old->json, "remote-mta-name", partner) &&
            !directory_find(after, old->dn))
            return old;
    }
    return NULL;
}

const char *conf_default_local_address(const struct directory *before,
                                       const struct directory *after, const char *dn,
                                       enum directory_mode mode)
{
    const struct conf_object *connector = directory_find(after, dn);
    const struct conf_object *stack, *old;
    const char *old_address;

    if (!before->is_of_cluster || mode == DIRECTORY_REVERT)
        return NULL;
    if (!connector || connector->class_ != conf_class(CONF_CONNECTOR))
        return NULL;
    stack = directory_follow(after, connector, "stack");
    /* Our own gateways accept every address, so their mail need not wait for one to move. */
    if (!stack || conf_value(connector, "local-address") || conf_gateway_behind(after, connector))
        return NULL;
    old = find_predecessor(before, after, connector);
    if (!old)
        return first_virtual_address(stack, connector);
    /* Applying the file that created the connector again must not change its source address. */
    old_address = x4_json_text(old->json, "local-address");
    if (mode != DIRECTORY_DRAFT && old_address && lists(stack, "local-addresses", old_address))
        return old_address;
    return NULL;
}
