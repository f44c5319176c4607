/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the steps that remain after the Internet domain of a gateway or mapping has changed. The
 * mail server has its own list of domains, and users get their addresses from the mappings. */
#include "conf/schema/dn.h"
#include "management/impact/checks.h"

#define RECONFIGURE                                                                                \
    "for Postfix to pass on mail for %s, run x400gw-postfix again with all domains, and restart "  \
    "Postfix"

static bool has_direction(const struct conf_object *mapping, const char *direction)
{
    return strcmp(conf_enum_name(mapping, "direction"), direction) == 0;
}

/* Returns the gateway's mapping that gives users their sender addresses in the domain, or NULL. */
static const struct conf_object *find_sending_mapping(const struct directory *directory,
                                                      const struct conf_object *gateway,
                                                      const char *domain)
{
    const struct conf_object *o = NULL;

    while ((o = directory_next_within(directory, gateway, CONF_MAPPING, o))) {
        if (strcasecmp(conf_str(o, "domain"), domain) == 0 && !has_direction(o, "to-x400"))
            return o;
    }
    return NULL;
}

void impact_check_internet_domain(struct impact *h, const struct conf_object *before,
                                  const struct conf_object *after)
{
    const struct conf_object *mapping = NULL;
    const char *was, *is;

    if (!before || !after)
        return;
    was = conf_str(before, "domain");
    is = conf_str(after, "domain");
    if (strcasecmp(was, is) == 0)
        return;
    if (after->class_->id == CONF_GATEWAY)
        mapping = find_sending_mapping(h->after->directory, after, was);
    else if (has_direction(after, "to-internet") || conf_bool(after, "preferred-gateway"))
        return;
    if (!mapping) {
        impact_report(h, IMPACT_DOMAIN_CHANGED, after, RECONFIGURE, is);
        return;
    }
    impact_report(h, IMPACT_DOMAIN_CHANGED, after,
                  RECONFIGURE ". Users keep their addresses in %s, which come from the mapping %s. "
                              "To move them too, run: x400ctl set --class mapping \"%s\" domain=%s",
                  is, was, conf_dn_leaf(mapping->dn), conf_dn_leaf(mapping->dn), is);
}
