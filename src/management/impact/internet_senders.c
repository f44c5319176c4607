/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the sender addresses with which mail will leave a gateway to Internet mail: addresses that
 * receivers reject unless the gateway has rewrite-senders, and aliases whose bounces cannot come
 * back. */
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/parties.h"
#include "management/impact/route_diff.h"

#define SET_REWRITING "run x400ctl set --class gateway '%s' rewrite-senders=true"

/* Returns the next gateway that gets mail from x400d but does not rewrite senders, or NULL. */
static const struct conf_object *next_plain_gateway(const struct impact *h,
                                                    const struct conf_object *gateway)
{
    do
        gateway = directory_next(h->after->directory, CONF_GATEWAY, gateway);
    while (gateway && (!conf_str(gateway, "connector") || conf_bool(gateway, "rewrite-senders")));
    return gateway;
}

static bool map(struct impact *h, const struct conf_object *gateway,
                const struct or_address *address, enum address_role role,
                struct address_result *out)
{
    const struct address_mapper mapper = {.map = conf_gateway_map(h->after->directory, gateway)};

    return mapper.map && address_to_internet(&mapper, address, role, &h->arena, out) == X4_OK &&
           !out->refusal && out->internet.len > 0;
}

static bool is_routed_to(struct impact *h, const struct or_address *address,
                         const struct conf_object *gateway)
{
    const struct conf_object *connector =
        directory_follow(h->after->directory, gateway, "connector");
    const struct mta_offline_message message = {.to = address, .at_ms = h->now_ms};
    struct mta_offline_route route;

    if (mta_offline_route(h->route_diff->after, &message, &h->arena, &route) != X4_OK) {
        h->is_out_of_memory = true;
        return false;
    }
    return connector && route.chosen.count > 0 &&
           conf_dn_equal(route.chosen.items->hop->dn, connector->dn);
}

/* All forwardings through one gateway have the same fix, and so share a warning. */
static void check_target(struct impact *h, const struct impact_value *value)
{
    const struct conf_object *holder = value->object, *gateway = NULL;
    const struct conf_object *named =
        holder->class_->id == CONF_CONTACT
            ? holder
            : conf_party_object(h->after->directory, holder, value->text);
    struct address_result to;
    struct impact_address a;

    if (named && named->class_->id != CONF_CONTACT)
        return;
    if (!impact_read_address(h, named ? conf_recipient_address(named) : value->text, &a))
        return;
    while ((gateway = next_plain_gateway(h, gateway))) {
        if (!map(h, gateway, &a.address, ADDRESS_RECIPIENT, &to) ||
            !is_routed_to(h, &a.address, gateway) ||
            impact_join_warning(h, IMPACT_SENDER_REJECTED, gateway->dn, holder))
            continue;
        impact_report(h, IMPACT_SENDER_REJECTED, holder,
                      "Internet mail that is passed on to %.*s keeps its author's From address, so "
                      "receivers that enforce DMARC will reject it. To send such mail from an "
                      "address of this site, " SET_REWRITING,
                      SLICE_ARG(to.internet), conf_dn_leaf(gateway->dn));
    }
}

/* Mapping an address is slow, and an import may add 250,000 of them. Only a space within a value,
 * or punctuation, can make quotes necessary. */
static bool may_need_quotes(const char *address)
{
    for (const char *c = address; *c; c++) {
        if (*c == ' ' && c > address && c[-1] != ';' && c[-1] != '=')
            return true;
    }
    return strpbrk(address, "(),:") || strstr(address, "..");
}

/* Mail is sent from the first address only. */
static void check_quoting(struct impact *h, const struct impact_value *value)
{
    const struct conf_object *gateway = NULL;
    struct address_result from;
    struct impact_address a;

    if (value->index > 0 || !may_need_quotes(value->text) ||
        !impact_read_address(h, value->text, &a))
        return;
    while ((gateway = next_plain_gateway(h, gateway))) {
        if (!map(h, gateway, &a.address, ADDRESS_ORIGINATOR, &from) || from.internet.p[0] != '"' ||
            from.rule == ADDRESS_BY_ALIAS)
            continue;
        impact_report(h, IMPACT_SENDER_REJECTED, value->object,
                      "its Internet address %.*s needs quotes, which some receivers reject. Give "
                      "it another address with x400ctl add alias, or " SET_REWRITING,
                      SLICE_ARG(from.internet), conf_dn_leaf(gateway->dn));
    }
}

void impact_check_internet_senders(struct impact *h, const struct conf_object *before,
                                   const struct conf_object *after)
{
    static const char *const targets[] = {"members", "deputy", "default-recipients", "target"};
    const bool is_contact = after && after->class_->id == CONF_CONTACT;

    if (!after || !next_plain_gateway(h, NULL))
        return;
    /* A disabled list passes nothing on. It may be a list of blocked senders. */
    if (after->class_->id == CONF_LIST && !conf_bool(after, "enabled"))
        return;
    /* A contact without an address of its own is only an entry in the address book. */
    if (is_contact && conf_count(after, "addresses") == 0)
        return;
    for (size_t i = 0; i < sizeof(targets) / sizeof(targets[0]); i++)
        impact_each_new_value(h, before, after, targets[i], check_target);
    if (!is_contact)
        impact_each_new_value(h, before, after, "addresses", check_quoting);
}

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

/* An import may bring an alias for every mailbox, so each domain gets only one warning. */
void impact_check_alias_domain(struct impact *h, const struct conf_object *before,
                               const struct conf_object *after)
{
    const char *address = after ? conf_str(after, "internet-address") : NULL;
    const char *domain = address ? strrchr(address, '@') : NULL;
    const struct conf_object *owner;

    if (!domain || json_object_get(h->examined, domain))
        return;
    owner = find_outside_sender(h->after->directory, after);
    if (!owner || find_outside_sender(h->before->directory, before))
        return;
    h->is_out_of_memory |= json_object_set_new(h->examined, domain, json_true()) != 0;
    impact_report(
        h, IMPACT_BOUNCES_OFF_SITE, after,
        "the %s %s will send Internet mail from %s, but %s is not a domain of the "
        "gateway. Unless its mail server passes such addresses on to the gateway, bounces "
        "and replies will not reach X.400. Use a mapped domain, or set direction=to-x400",
        owner->class_->name, conf_dn_leaf(owner->dn), address, domain + 1);
}
