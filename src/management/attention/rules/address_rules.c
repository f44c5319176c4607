/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about the virtual addresses of an active/active cluster, each of which must be on
 * exactly one node. x400d listens on an address whether or not its host has it, so nothing else
 * would notice that keepalived has stopped, or that its nodes cannot hear each other. */
#include "base/error.h"
#include "connector/common/address_list.h"
#include "connector/common/stack.h"
#include "management/attention/rules/rules.h"
#include "management/common/cluster_view.h"
#include "management/common/context.h"

/* While an address moves, it is on no node, or on two, for a few seconds. */
enum { MOVE_MS = 20 * SECOND_MS };

struct survey {
    const struct control *c;
    json_t *misplaced; /* {address: monotonic time at which it was first found misplaced} */
    json_t *overdue;   /* {address: number of nodes}, if misplaced for longer than a move takes */
    bool has_working_address;
};

static size_t count_holders(const struct control *c, const struct io_addr *address)
{
    const struct cluster_snapshot *view = cluster_snapshot(c);
    size_t count = 0;

    for (const struct cluster_node *n = view->nodes; n < view->nodes + view->node_count; n++) {
        if (!n->dead && address_list_has(n->addresses, ADDRESS_HELD, address))
            count++;
    }
    return count;
}

static void survey_address(struct survey *survey, const char *text)
{
    const json_t *known = json_object_get(survey->c->misplaced_addresses, text);
    const int64_t since = known ? json_integer_value(known) : control_now(survey->c);
    struct io_addr address;
    size_t holders;

    /* Every node has the loopback and wildcard addresses. */
    if (io_addr_parse(text, 0, &address) != X4_OK || io_addr_is_loopback(&address) ||
        connector_is_every_address(&address))
        return;
    holders = count_holders(survey->c, &address);
    survey->has_working_address |= holders == 1;
    if (holders == 1)
        return;
    json_object_set_new(survey->misplaced, text, json_integer(since));
    if (control_now(survey->c) - since >= MOVE_MS)
        json_object_set_new(survey->overdue, text, json_integer((json_int_t)holders));
}

static void survey_addresses(struct survey *survey)
{
    const struct mta *mta = survey->c->p.mta;
    const struct directory *directory = mta_directory(mta);
    const struct conf_object *o = NULL;

    while ((o = directory_next_within(directory, mta_server(mta), CONF_STACK, o))) {
        for (size_t i = 0; i < conf_count(o, "local-addresses"); i++)
            survey_address(survey, conf_item(o, "local-addresses", i));
    }
    while ((o = directory_next(directory, CONF_CONNECTOR, o))) {
        const char *address = x4_json_text(o->json, "local-address");

        if (address && mta_find_queue(mta, o->dn))
            survey_address(survey, address);
    }
}

static void report_address(const struct subject *s, struct finding f, const struct survey *survey,
                           const char *address)
{
    if (x4_json_int(survey->overdue, address) > 1) {
        f.part = TEXT("duplicate %s", address);
        f.fault = "duplicate addresses";
        f.needs_operator = true;
        f.headline = TEXT("Several nodes have the address %s", address);
        f.text = "Connections at this address will fail. Allow VRRP (IP protocol 112) between the "
                 "nodes, and turn net.ipv4.ip_nonlocal_bind off";
    } else {
        f.part = TEXT("absent %s", address);
        /* A single absent address may belong to a node that is being set up or repaired. */
        f.needs_operator = !survey->has_working_address;
        f.headline = TEXT("No node serves the address %s", address);
        f.text =
            "Partners cannot connect to this address, and connectors cannot use it. Check that "
            "keepalived runs on every node, and that its configuration has this address";
    }
    if (f.headline)
        s->found(s->ctx, &f);
}

bool address_is_misplaced(const struct subject *s, struct finding *f)
{
    struct survey survey = {.c = s->c};

    /* A frozen node's view of the others is out of date. */
    if (!s->c->cluster_view || mta_node_state(s->c->p.mta) >= MTA_NODE_FROZEN) {
        x4_json_replace(&s->c->misplaced_addresses, NULL);
        return false;
    }
    survey.misplaced = json_object();
    survey.overdue = json_object();
    survey_addresses(&survey);
    x4_json_replace(&s->c->misplaced_addresses, survey.misplaced);
    offer(f, "cluster", NULL);
    JSON_FOR_MEMBER(address, holders, survey.overdue)
        report_address(s, *f, &survey, address);
    json_decref(survey.overdue);
    return false;
}

static const char *source_fix(const struct subject *s, const char *dn, const char *suggested)
{
    if (*suggested)
        return TEXT("Set local-address=%s on “%s”", suggested, conf_dn_leaf(dn));
    return TEXT("List the cluster's virtual addresses in local-addresses of the stack, and set "
                "local-address on “%s” to one of them",
                conf_dn_leaf(dn));
}

/* All connectors of an upgraded cluster have this problem, so they share one notice. */
bool source_address_varies(const struct subject *s, struct finding *f)
{
    enum { FIXES_LISTED = 3 };

    if (!s->c->cluster_view)
        return false;
    f->count = 0;
    f->text = "The source address depends on which node has the queue, so a partner that knows "
              "only one address will reject us after a restart";
    for (struct mta_queue *q = NULL; (q = mta_next_queue(s->c->p.mta, q)) != NULL;) {
        struct connector_figures connector;
        const char *fix;

        if (!connector_figures(q, &connector) || !connector.suggested_source)
            continue;
        if (++f->count > FIXES_LISTED)
            continue;
        fix = source_fix(s, q->dn, connector.suggested_source);
        if (fix && f->text)
            f->text = TEXT("%s. %s", f->text, fix);
    }
    if (f->text && f->count > FIXES_LISTED)
        f->text = TEXT("%s. This notice then lists the next connectors", f->text);
    f->headline =
        TEXT("Mail is sent from changing addresses on %zu connector%s", f->count, plural(f->count));
    return f->count > 0;
}
