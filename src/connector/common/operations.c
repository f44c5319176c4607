/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out the API's queries and commands about connectors, such as show, open, close, collect
 * and ping. Each is passed on to the connector's kind (the code that serves that type of
 * connector). This file supplies the default for each operation that a kind leaves out. */
#include "connector/common/kind.h"

#include "api/spec/columns.h"
#include "base/error.h"

enum mta_activation connector_activation(struct connector *c)
{
    if (c->kind->activation)
        return c->kind->activation(c);
    return !c->enabled ? MTA_NEVER : connector_is_paused(c) ? MTA_PAUSED : MTA_ACTIVE;
}

bool connector_figures(const struct mta_queue *queue, struct connector_figures *out)
{
    struct connector *c = connector_of_queue(queue);

    if (!c)
        return false;
    *out = (struct connector_figures){
        .sent = c->sent,
        .activation = connector_activation(c),
        .enabled = c->enabled,
        .paused = connector_is_paused(c),
        .maintenance_until_ms =
            connector_is_in_maintenance(c) ? connector_current_pause(c)->until_ms : 0,
        .has_test = c->kind->ping != NULL,
        .sendable = connector_sendable(c) > 0,
        .max_open_retries = MTA_OPENS_UNLIMITED,
    };
    if (c->kind->figures)
        c->kind->figures(c, out);
    return true;
}

static json_t *pause_json(const struct pause_period *pause)
{
    return pause ? json_incref(pause->json) : NULL;
}

json_t *connectors_show(const struct connectors *all, const char *dn)
{
    struct connector *c = connector_find(all, dn);
    struct connector_view view = {"idle", "always", "", "", ""};
    struct connector_figures figures;
    json_t *out;

    if (!c || !connector_figures(c->queue, &figures))
        return NULL;
    if (c->kind->view)
        c->kind->view(c, &view);
    view.state = !c->enabled ? "disabled" : figures.paused ? "paused" : view.state;
    out = json_object();
#define PUT(name, value, title, cell) json_object_set_new(out, name, value);
    CONNECTOR_COLUMNS(PUT)
#undef PUT
    return out;
}

unsigned connectors_association_count(const struct connectors *all)
{
    unsigned count = 0;

    CONNECTORS_EACH_KIND(k, all)
        count += k->kind->association_count ? k->kind->association_count(k->state) : 0;
    return count;
}

json_t *connectors_list(const struct connectors *all, enum connector_list which)
{
    json_t *list = json_array();

    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->list[which])
            k->kind->list[which](k->state, list);
    }
    return list;
}

struct connector_users connectors_count_users(const struct connectors *all)
{
    struct connector_users count = {.connections = 0};

    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->count_users)
            k->kind->count_users(k->state, &count);
    }
    return count;
}

json_t *connectors_users(const struct connectors *all, const char *mailbox)
{
    json_t *list = json_array();

    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->list_users)
            k->kind->list_users(k->state, mailbox, list);
    }
    return list;
}

unsigned connectors_connection_count(const struct connectors *all)
{
    return connectors_association_count(all) + connectors_count_users(all).connections;
}

bool connectors_have_bound_connections(const struct connectors *all)
{
    struct guard_counters inbound;

    connectors_count_calls(all, &inbound);
    return connectors_connection_count(all) > inbound.unbound;
}

int connectors_open(struct connectors *all, const char *dn)
{
    struct connector *c = connector_find(all, dn);

    if (!c)
        return X4_ENOTFOUND;
    if (!c->enabled || !mta_may_send(all->mta, c->queue))
        return X4_ESTATE;
    if (c->kind->open)
        return c->kind->open(c);
    connector_kick(c);
    return X4_OK;
}

int connectors_close(struct connectors *all, const char *dn)
{
    struct connector *c = connector_find(all, dn);

    if (c && c->kind->close)
        c->kind->close(c);
    return c ? X4_OK : X4_ENOTFOUND;
}

int connectors_collect(struct connectors *all, const char *dn)
{
    struct connector *c = connector_find(all, dn);

    return !c ? X4_ENOTFOUND : c->kind->collect ? c->kind->collect(c) : X4_EUNSUPP;
}

json_t *connectors_host_names(const struct connectors *all, const char *dn)
{
    const struct connector *c = connector_find(all, dn);
    json_t *list = c ? json_array() : NULL;

    if (c && c->kind->list_host_names)
        c->kind->list_host_names(c, list);
    return list;
}

json_t *connectors_partner_hosts(const struct connectors *all, const char *dn)
{
    struct connector *c = connector_find(all, dn);

    return c && c->kind->partner_hosts ? c->kind->partner_hosts(c) : NULL;
}

bool connectors_lacks_address(const struct connectors *all, const char *dn,
                              const struct io_addr *caller, struct slice mta_name)
{
    const struct connector *c = connector_find(all, dn);

    return c && c->kind->lacks_address && c->kind->lacks_address(c, caller, mta_name);
}

int connectors_ping(struct connectors *all, const struct connector_ping *ping)
{
    const char *dn = json_string_value(json_object_get(ping->params, "connector"));
    const struct conf_object *o =
        dn ? directory_find(ping->draft ? ping->draft : mta_directory(all->mta), dn) : NULL;
    const bool names_kind = o && o->class_->id == CONF_CONNECTOR;

    CONNECTORS_EACH_KIND(k, all) {
        if (k->kind->ping && (!names_kind || mta_kind_serves(&k->kind->routing, o)))
            return k->kind->ping(k->state, ping);
    }
    return names_kind ? X4_EUNSUPP : X4_ENOTFOUND;
}
