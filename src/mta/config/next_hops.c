/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the next hop behind each connector of this server, and builds the routing table from
 * the connectors' address spaces. After a change of the configuration it reuses what has not
 * changed. It also collects the names under which connectors make this MTA appear in traces. */
#include "mta/config/restrictions.h"

#include "base/ascii.h"
#include "base/units.h"
#include "conf/schema/dependent.h"
#include "mta/config/letter_routes.h"
#include "mta/core/state.h"

#include <stdio.h>
#include <stdlib.h>

bool mta_kind_serves(const struct mta_kind *kind, const struct conf_object *connector)
{
    return kind->class_name && strcmp(kind->class_name, connector->class_->name) == 0;
}

static const struct mta_kind *kind_of(const struct mta *mta, const struct conf_object *o)
{
    for (size_t i = 0; i < mta->kinds.count; i++) {
        if (mta_kind_serves(mta->kinds.kind[i], o))
            return mta->kinds.kind[i];
    }
    return NULL;
}

static void find_nearest_space(const struct conf_object *o, struct mta_next_hop *hop)
{
    for (size_t i = 0; i < conf_count(o, "address-spaces"); i++) {
        const unsigned cost = (unsigned)conf_space_cost(o, "address-spaces", i);

        if (hop->nearest_space && cost >= hop->nearest_cost)
            continue;
        hop->nearest_space = conf_item(o, "address-spaces", i);
        hop->nearest_cost = cost;
    }
}

static struct mta_next_hop describe(const struct mta *mta, const struct mta_settings *s,
                                    const struct conf_object *o)
{
    const struct mta_kind *kind = kind_of(mta, o);
    struct mta_next_hop hop = {
        .dn = o->dn,
        .size_limit = (uint64_t)conf_int(o, "message-size-limit") * KIB,
        .closed = !conf_bool(o, "enabled"),
        .keeps_order = conf_keeps_order(o),
        .trace = MTA_TRACE_INTERNAL,
        .restricted = mta_has_restrictions(o) ? o : NULL,
    };

    if (json_array_size(json_object_get(o->json, "aftn-routes")) ||
        json_object_get(o->json, "aftn-centre"))
        hop.by_letters = o;
    if (kind && kind->describe)
        kind->describe(s->directory, o, &s->identity, &hop);
    if (kind && !hop.server && conf_attribute_find(o->class_, "server"))
        hop.server = directory_follow(s->directory, o, "server");
    find_nearest_space(o, &hop);
    return hop;
}

static int add_spaces(struct mta_settings *s, const struct conf_object *o, uint32_t target,
                      char *text, size_t size)
{
    for (size_t i = 0; i < conf_count(o, "address-spaces"); i++) {
        const char *space = conf_item(o, "address-spaces", i);
        const unsigned cost = (unsigned)conf_space_cost(o, "address-spaces", i);
        struct buf why;
        int error;

        buf_init(&why, LIMIT_EVENT_TEXT);
        error = route_table_add(s->routes, slice_str(space), cost, target, &why);
        if (error)
            snprintf(text, size, "%s: address-spaces: \"%s\": %.*s", o->dn, space,
                     SLICE_ARG(buf_view(&why)));
        buf_free(&why);
        if (error)
            return error == X4_ENOMEM ? error : X4_ECONFIG;
    }
    return X4_OK;
}

static size_t count_connectors(const struct directory *d)
{
    size_t n = 0;

    for (const struct conf_object *o = directory_next(d, CONF_CONNECTOR, NULL); o;
         o = directory_next(d, CONF_CONNECTOR, o))
        n++;
    return n;
}

static int make_all(const struct mta *mta, struct mta_settings *s, char *text, size_t size)
{
    const struct directory *d = s->directory;
    int error = route_table_new(&s->routes);

    s->next_hop_count = 0;
    s->next_hops = arena_array(&s->arena, count_connectors(d), sizeof(*s->next_hops));
    if (!s->next_hops)
        return X4_ENOMEM;
    for (const struct conf_object *o = directory_next(d, CONF_CONNECTOR, NULL); o && !error;
         o = directory_next(d, CONF_CONNECTOR, o)) {
        const struct mta_next_hop hop = describe(mta, s, o);

        if (!kind_of(mta, o)) {
            snprintf(text, size, "%s: x400d was built without support for class %s", o->dn,
                     o->class_->name);
            return X4_ECONFIG;
        }
        if (hop.server != s->server)
            continue;
        s->next_hops[s->next_hop_count] = hop;
        error = add_spaces(s, o, (uint32_t)s->next_hop_count++, text, size);
    }
    return error ? error : route_table_seal(s->routes);
}

/* The state of an update of the routes in force for a changed directory. */
struct update {
    const struct mta *mta; /* whose settings are still those in force */
    struct mta_settings *s;
    bool other_rows; /* the table must be made anew */
    bool other_hops; /* all next hops must be described anew */
};

static void update_connector(struct update *u, const struct conf_object *before,
                             const struct conf_object *after)
{
    const struct mta *mta = u->mta;
    struct mta_settings *s = u->s;
    const struct mta_next_hop hop = describe(mta, s, after);
    const bool was_ours = describe(mta, mta->settings, before).server == mta->settings->server;

    u->other_rows |=
        was_ours != (hop.server == s->server) || conf_differs(before, after, "address-spaces");
    for (size_t i = 0; i < s->next_hop_count && !u->other_rows; i++) {
        if (s->next_hops[i].dn == before->dn)
            s->next_hops[i] = hop;
    }
}

static void update(void *ctx, enum directory_change change, const struct conf_object *before,
                   const struct conf_object *after)
{
    struct update *u = ctx;
    const enum conf_class_id id = (before ? before : after)->class_->id;

    if (change != DIRECTORY_CHANGED)
        u->other_rows = true;
    else if (id == CONF_CONNECTOR)
        update_connector(u, before, after);
    u->other_hops |= id != CONF_CONNECTOR;
}

static int make_or_update(const struct mta *mta, struct mta_settings *s, char *text, size_t size)
{
    const struct mta_settings *in_force = mta->settings;
    struct update u = {mta, s};

    if (!in_force || in_force->server->dn != s->server->dn)
        return make_all(mta, s, text, size);
    s->next_hop_count = in_force->next_hop_count;
    s->next_hops = arena_array(&s->arena, s->next_hop_count + 1, sizeof(*s->next_hops));
    if (!s->next_hops)
        return X4_ENOMEM;
    if (s->next_hop_count)
        memcpy(s->next_hops, in_force->next_hops, s->next_hop_count * sizeof(*s->next_hops));
    directory_diff(in_force->directory, s->directory, CONF_TRANSFER_CLASSES, update, &u);
    if (u.other_rows)
        return make_all(mta, s, text, size);
    s->routes = route_table_ref(in_force->routes);
    for (size_t i = 0; i < s->next_hop_count && u.other_hops; i++)
        s->next_hops[i] = describe(mta, s, directory_find(s->directory, s->next_hops[i].dn));
    return X4_OK;
}

/* The order only serves a binary search, so any will do that ignores case. */
static int compare_names(const void *a, const void *b)
{
    const struct slice *x = a, *y = b;
    int order = (x->len > y->len) - (x->len < y->len);

    for (size_t i = 0; i < x->len && !order; i++)
        order = ascii_lower(x->p[i]) - ascii_lower(y->p[i]);
    return order;
}

static int gather_own_names(struct mta_settings *s)
{
    s->own_names = arena_array(&s->arena, s->next_hop_count + 1, sizeof(*s->own_names));
    if (!s->own_names)
        return X4_ENOMEM;
    for (size_t i = 0; i < s->next_hop_count; i++) {
        if (s->next_hops[i].own_name)
            s->own_names[s->own_name_count++] = slice_str(s->next_hops[i].own_name);
    }
    qsort(s->own_names, s->own_name_count, sizeof(*s->own_names), compare_names);
    return X4_OK;
}

int mta_routes_make(const struct mta *mta, struct mta_settings *s, char *text, size_t size)
{
    int error = make_or_update(mta, s, text, size);

    if (!error)
        error = mta_letter_tables_make(s);
    return error ? error : gather_own_names(s);
}

bool mta_has_own_name(const struct mta_settings *s, struct slice name)
{
    return bsearch(&name, s->own_names, s->own_name_count, sizeof(name), compare_names) != NULL;
}

bool mta_describe_next_hop(const struct mta *mta, const char *dn, struct mta_next_hop *out)
{
    const struct mta_settings *s = mta->settings;
    const struct conf_object *o = directory_find(s->directory, dn);

    if (!o)
        return false;
    for (size_t i = 0; i < s->next_hop_count; i++) {
        if (s->next_hops[i].dn == o->dn) {
            *out = s->next_hops[i];
            return true;
        }
    }
    /* The settings do not include the connectors of other servers. */
    *out = describe(mta, s, o);
    return true;
}

bool mta_has_only_foreign_spaces(const struct conf_object *o, const struct mts_gdi *own)
{
    const size_t count = conf_count(o, "address-spaces");
    const struct route_home home = {own->country.value, own->admd.value, own->prmd.value};

    for (size_t i = 0; i < count; i++) {
        if (!route_space_is_abroad(slice_str(conf_item(o, "address-spaces", i)), &home))
            return false;
    }
    return count > 0;
}

struct mta_peer_address mta_peer_of(const struct mta *mta, const struct conf_object *connector)
{
    const struct mta_kind *kind = kind_of(mta, connector);

    return kind && kind->peer_of ? kind->peer_of(connector) : (struct mta_peer_address){NULL};
}

void mta_set_kinds(struct mta *mta, struct mta_kinds kinds)
{
    mta->kinds = kinds;
}
