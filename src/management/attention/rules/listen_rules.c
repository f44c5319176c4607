/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about services that listen on an IP address which their host lacks, for example after
 * the host has been renumbered. Such a socket reports no error, and never gets a connection.
 * address_rules.c covers the stacks of an active/active cluster, whose nodes normally lack each
 * other's addresses. */
#include "base/error.h"
#include "connector/common/stack.h"
#include "management/attention/rules/rules.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"

static void report_address(const struct subject *s, struct finding f, const char *service,
                           const char *address, const char *setting)
{
    if (!service)
        return;
    f.part = TEXT("%s", address);
    f.headline = TEXT("%s cannot be reached at %s", service, address);
    f.text =
        TEXT("Its host does not have this IP address. Restore the address, or correct %s", setting);
    offer(&f, "command", "ip -brief address");
    if (f.headline && f.text)
        s->found(s->ctx, &f);
}

/* ---- x400d ----------------------------------------------------------------------------------- */

static const char *address_fault(const struct subject *s, const char *stack)
{
    return TEXT("addresses %s", stack);
}

const char *address_fault_of_connector(const struct subject *s, const char *dn)
{
    const struct conf_object *connector = directory_find(mta_directory(s->c->p.mta), dn);
    const struct conf_object *stack;

    if (!connector || connector->class_->id != CONF_CONNECTOR)
        return NULL;
    stack = directory_follow(mta_directory(s->c->p.mta), connector, "stack");
    return stack ? address_fault(s, stack->dn) : NULL;
}

/* Returns the API type ListenAddresses. It is derived from the configuration and not from the open
 * sockets, so that stopping x400d does not resolve the alert. */
static json_t *addresses_of_stack(const struct subject *s, const struct conf_object *stack)
{
    json_t *addresses = json_object();

    for (size_t i = 0; i < conf_count(stack, "local-addresses"); i++) {
        const char *text = conf_item(stack, "local-addresses", i);
        struct io_addr address;

        if (io_addr_parse(text, 0, &address) == X4_OK && !io_addr_is_loopback(&address))
            json_object_set_new(
                addresses, text,
                json_boolean(connector_has_address(mta_io(s->c->p.mta), &address, true)));
    }
    return addresses;
}

static bool lacks_all(const json_t *addresses)
{
    JSON_FOR_MEMBER(address, is_here, addresses) {
        if (json_is_true(is_here))
            return false;
    }
    return true;
}

static void report_stack(const struct subject *s, struct finding f, const struct conf_object *stack,
                         const json_t *addresses)
{
    f.object = TEXT("%s", stack->dn);
    f.causes[0] = "listener"; /* Without freebind, the socket cannot even be opened. */
    if (lacks_all(addresses)) {
        f.cause_key = address_fault(s, stack->dn);
        f.state = "retrying"; /* The health status must not say that mail is flowing. */
    }
    offer(&f, "edit", "local-addresses");
    JSON_FOR_MEMBER(address, is_here, addresses) {
        if (json_is_false(is_here))
            report_address(s, f, TEXT("The stack %s", conf_dn_leaf(stack->dn)), address,
                           "local-addresses");
    }
}

static void report_stacks(const struct subject *s, const struct finding *f,
                          bool without_any_address)
{
    const struct mta *mta = s->c->p.mta;
    const struct conf_object *stack = NULL;

    if (s->c->cluster_view)
        return;
    while (
        (stack = directory_next_within(mta_directory(mta), mta_server(mta), CONF_STACK, stack))) {
        json_t *addresses = addresses_of_stack(s, stack);

        if (lacks_all(addresses) == without_any_address)
            report_stack(s, *f, stack, addresses);
        json_decref(addresses);
    }
}

bool stack_lacks_all_addresses(const struct subject *s, struct finding *f)
{
    report_stacks(s, f, true);
    return false;
}

bool stack_lacks_address(const struct subject *s, struct finding *f)
{
    report_stacks(s, f, false);
    return false;
}

/* ---- companion services ---------------------------------------------------------------------- */

bool gateway_lacks_address(const struct subject *s, struct finding *f)
{
    if (gateway_is_disabled(s, s->gateway))
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    offer(f, "gateway", NULL);
    JSON_FOR_MEMBER(address, is_here, json_object_get(s->gateway, "listen-addresses")) {
        if (json_is_false(is_here))
            report_address(s, *f, TEXT("The gateway %s", x4_json_text_or(s->gateway, "name", "")),
                           address,
                           "the gateway's node configuration file and restart the gateway");
    }
    return false;
}

static bool has_console_at(const struct cluster_node *node, const char *address)
{
    json_t *published = x4_json_parse(node->figures);
    const json_t *addresses =
        json_object_get(json_object_get(published, "gateways"), "console-addresses");
    const bool has_address = x4_json_flag(addresses, address);

    json_decref(published);
    return has_address;
}

/* The consoles of all nodes may listen on a virtual address, which only one node has at a time. */
static bool is_served_by_other_node(const struct control *c, const char *address)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);

    for (size_t i = 0; i < view->node_count; i++) {
        const struct cluster_node *node = &view->nodes[i];

        if (!node->dead && strcmp(node->name, c->p.node) != 0 && has_console_at(node, address))
            return true;
    }
    return false;
}

bool console_lacks_address(const struct subject *s, struct finding *f)
{
    if (x4_json_flag(s->console, "missed"))
        offer_to_dismiss_program(f);
    JSON_FOR_MEMBER(address, is_here, json_object_get(s->console, "listen-addresses")) {
        if (json_is_false(is_here) && !is_served_by_other_node(s->c, address))
            report_address(s, *f, "The web console", address,
                           "listen in admin.yaml and restart x400-admin");
    }
    return false;
}
