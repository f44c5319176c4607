/* SPDX-License-Identifier: Apache-2.0 */
/* Checks local recipients that take the address of an AFTN station behind a connector. A local
 * recipient takes precedence over every route, so the station gets no more mail. That is intended
 * when one of our own stations moves to a mailbox. A list, however, is often meant to copy the
 * station's mail, which it cannot do: a member with that address is the list itself. */
#include "conf/schema/dn.h"
#include "management/impact/routes/route_diff.h"
#include "route/samples.h"

struct takeover {
    enum impact_kind kind; /* IMPACT_KINDS if it needs no warning */
    const char *connector; /* DN of the connector behind which the station is */
    struct amhs_mapped station;
};

static bool find_letters(struct impact *h, const struct mta_settings *settings,
                         const struct or_address *address, struct amhs_mapped *out)
{
    const struct amhs_tables *tables = conf_aftn_edition(settings->directory, h->now_ms).tables;
    const int error = tables ? amhs_to_letters(tables, address, out) : X4_ENOTFOUND;

    h->is_out_of_memory |= error == X4_ENOMEM;
    return !error && !out->is_asymmetric;
}

bool impact_is_station(struct impact *h, const struct or_address *address)
{
    struct amhs_mapped mapped;

    return find_letters(h, h->after, address, &mapped) ||
           find_letters(h, h->before, address, &mapped);
}

/* Returns true if a member is the list itself, or a contact for it. */
static bool names_itself(const struct directory *directory, const struct conf_object *list)
{
    for (size_t i = 0; i < conf_count(list, "members"); i++) {
        const struct conf_object *member =
            conf_party_recipient(directory, list, conf_item(list, "members", i));

        if (member && member->class_->id == CONF_CONTACT)
            member = conf_recipient_at(directory, conf_recipient_address(member));
        if (member == list)
            return true;
    }
    return false;
}

/* A route for a State or location also matches the addresses that are created for lists. Such an
 * address is at the location of our own recipients, or has ZZ as its third and fourth letter, which
 * marks predetermined distribution. */
static bool may_have_station(struct impact *h, const struct or_address *address,
                             const char *letters, const struct route_candidate *route)
{
    const bool names_stations = mta_is_by_letters(route) && route->space.len > AMHS_LETTERS / 2;

    if (names_stations)
        return true;
    return strncmp(letters + 2, "ZZ", 2) != 0 && !impact_find_unit(h, h->before, address);
}

/* Our own addresses that only match a default route are unused. */
static bool is_default_route(struct impact *h, const struct route_candidate *route)
{
    struct route_space_traits traits;

    if (mta_is_by_letters(route))
        return false;
    route_diff_is_ok(h->route_diff, route_space_traits(route->space, &h->arena, &traits));
    return !traits.names_domain;
}

static bool route_before(struct impact *h, struct mta_offline_message message,
                         struct mta_offline_route *out)
{
    message.at_ms = h->now_ms;
    return route_diff_is_ok(h->route_diff,
                            mta_offline_route(h->route_diff->before, &message, &h->arena, out));
}

static bool is_cut_off(struct impact *h, const struct conf_object *list,
                       const struct or_address *address, const char *letters,
                       const struct route_candidate *route)
{
    struct mta_offline_route old;

    if (!route_before(h, (struct mta_offline_message){.to = address}, &old))
        return false;
    if (old.recipient && old.recipient->class_->id == CONF_LIST &&
        names_itself(h->before->directory, old.recipient))
        return false;
    if (names_itself(h->after->directory, list))
        return true;
    return !old.recipient && !is_default_route(h, route) &&
           may_have_station(h, address, letters, route);
}

static bool is_first_in_foreign_domain(struct impact *h, const struct or_address *address)
{
    return !impact_space_is_shared(h->after) && impact_domain_distance(h, address) != 0 &&
           !impact_had_domain(h, address);
}

static struct takeover judge(struct impact *h, const struct conf_object *recipient,
                             const struct or_address *address)
{
    const struct mta_offline_message message = {.to = address, .ignores_recipients = true};
    struct takeover t = {.kind = IMPACT_KINDS};
    struct mta_offline_route route;

    if (!find_letters(h, h->before, address, &t.station))
        return t;
    if (!route_before(h, message, &route) || route.chosen.count == 0)
        return t;
    t.connector = route.chosen.items->hop->dn;
    if (recipient->class_->id == CONF_LIST &&
        is_cut_off(h, recipient, address, t.station.letters, route.chosen.items->row))
        t.kind = IMPACT_STATION_CUT_OFF;
    else if (is_first_in_foreign_domain(h, address))
        t.kind = IMPACT_ADDRESSES_CLAIMED;
    return t;
}

enum impact_kind impact_judge_station(struct impact *h, const struct conf_object *recipient,
                                      const struct or_address *address)
{
    arena_reset(&h->arena);
    return judge(h, recipient, address).kind;
}

static void check_address(struct impact *h, const struct impact_value *value)
{
    struct impact_address a;
    struct takeover t;

    if (!impact_read_address(h, value->text, &a))
        return;
    t = judge(h, value->object, &a.address);
    if (t.kind == IMPACT_STATION_CUT_OFF)
        impact_report(h, t.kind, value->object,
                      "the station %s behind the connector %s will not receive mail, even as a "
                      "member, because the list has its address. If the station still needs its "
                      "mail, give the list another address",
                      t.station.letters, conf_dn_leaf(t.connector));
    else if (t.kind == IMPACT_ADDRESSES_CLAIMED)
        impact_report(h, t.kind, value->object,
                      "it takes the address of the station %s in another domain, whose mail went "
                      "to the connector %s. To refer to that station, create a contact with the "
                      "station as its target",
                      t.station.letters, conf_dn_leaf(t.connector));
}

void impact_check_stations(struct impact *h, const struct conf_object *before,
                           const struct conf_object *after)
{
    if (!after || !conf_aftn_edition(h->before->directory, h->now_ms).tables)
        return;
    /* A list may get the station as a member after it has taken the address. */
    if (before && after->class_->id == CONF_LIST && conf_differs(before, after, "members"))
        before = NULL;
    impact_each_new_value(h, before, after, "addresses", check_address);
}
