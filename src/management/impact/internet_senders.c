/* SPDX-License-Identifier: Apache-2.0 */
/* Warns of aliases under which Internet mail will leave, but whose bounces cannot come back. */
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/parties.h"
#include "management/impact/checks.h"

/* Returns the mailbox or list that sends under this alias from outside the gateway's domains, or
 * NULL. */
static const struct conf_object *find_outside_sender(const struct directory *directory,
                                                     const struct conf_object *alias)
{
    const struct conf_object *gateway, *owner;
    const struct address_map *addresses;

    if (!alias || strcmp(conf_enum_name(alias, "direction"), "to-x400") == 0)
        return NULL;
    gateway = directory_above(directory, alias, CONF_GATEWAY);
    addresses = gateway ? conf_gateway_map(directory, gateway) : NULL;
    if (!addresses ||
        address_is_in_own_domain(addresses, slice_str(conf_str(alias, "internet-address"))))
        return NULL;
    owner = conf_recipient_at(directory, conf_str(alias, "or-address"));
    return owner && owner->class_->id != CONF_CONTACT ? owner : NULL;
}

static bool had_outside_sender(const struct directory *directory, const char *domain)
{
    const struct conf_object *alias = NULL;

    while ((alias = directory_next(directory, CONF_ALIAS, alias))) {
        const char *other = strrchr(conf_str(alias, "internet-address"), '@');

        if (other && strcasecmp(other, domain) == 0 && find_outside_sender(directory, alias))
            return true;
    }
    return false;
}

/* Only the first alias in each domain gets a warning, because the mail server decides by domain. */
void impact_check_alias_domain(struct impact *h, const struct conf_object *before,
                               const struct conf_object *after)
{
    const char *address = after ? conf_str(after, "internet-address") : NULL;
    const char *domain = address ? strrchr(address, '@') : NULL;
    const struct conf_object *owner;

    if (!domain || json_object_get(h->examined, domain))
        return;
    owner = find_outside_sender(h->after->directory, after);
    (void)before;
    if (!owner)
        return;
    h->is_out_of_memory |= json_object_set_new(h->examined, domain, json_true()) != 0;
    if (had_outside_sender(h->before->directory, domain))
        return;
    impact_report(
        h, IMPACT_BOUNCES_OFF_SITE, after,
        "the %s %s will send Internet mail from %s, but %s is not a domain of the "
        "gateway. Unless its mail server passes such addresses on to the gateway, bounces "
        "and replies will not reach X.400. Use a mapped domain, or set direction=to-x400",
        owner->class_->name, conf_dn_leaf(owner->dn), address, domain + 1);
}
