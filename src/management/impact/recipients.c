/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the recipients that get mail on behalf of others: lists that lose most members,
 * and unreachable members and forwarding recipients. The delivery diff (delivery_diff.h) only
 * notices these if an address gets no mail at all. */
#include "conf/directory/index/dependents.h"
#include "conf/schema/normal_form.h"
#include "management/impact/routes/route_diff.h"
#include "management/impact/rules/rule_preview.h"
#include "mta/config/lists.h"

#include <stdlib.h>

enum { FEW_MEMBERS = 2 }; /* Losing this many members causes no warning, unless none remains. */

/* ---- members that a list loses --------------------------------------------------------------- */

/* Counts the members that a list has lost, comparing either the text of each item or the address
 * that it resolves to. A member that only gets a new name or a new address is not counted. */
static size_t count_lost(struct impact *h, const struct conf_object *before,
                         const struct conf_object *after, bool by_address)
{
    json_t *kept = json_object();
    size_t lost = 0;

    for (size_t n = 0; n < conf_count(after, "members"); n++) {
        const char *item = conf_item(after, "members", n);
        char *key = by_address ? conf_party_key(h->after->directory, after, item) : NULL;

        h->is_out_of_memory |= json_object_set_new(kept, item, json_true()) ||
                               (key && json_object_set_new_nocheck(kept, key, json_true()));
        free(key);
    }
    for (size_t n = 0; n < conf_count(before, "members"); n++) {
        const char *item = conf_item(before, "members", n);
        char *key;

        if (json_object_get(kept, item))
            continue;
        key = by_address ? conf_party_key(h->before->directory, before, item) : NULL;
        lost += !key || !json_object_get(kept, key);
        free(key);
    }
    json_decref(kept);
    return lost;
}

static bool is_most(size_t lost, size_t had)
{
    return 2 * lost > had && (lost > FEW_MEMBERS || (lost == had && had > 1));
}

/* Comparing parsed addresses is slow, so it is done only if a plain text comparison suggests that
 * most members are lost. */
void impact_check_members(struct impact *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    const size_t had = before && after ? conf_count(before, "members") : 0;
    size_t lost;

    if (had == 0 || impact_has_warned(h, IMPACT_MAIL_STOPPED, after))
        return;
    if (!is_most(count_lost(h, before, after, false), had))
        return;
    lost = count_lost(h, before, after, true);
    if (is_most(lost, had))
        impact_report(h, IMPACT_MEMBERS_LOST, after,
                      "the list will lose %zu of its %zu members. To add a member without "
                      "replacing the others, use x400ctl member add",
                      lost, had);
}

/* ---- recipients whom no mail reaches --------------------------------------------------------- */

static bool refuses_mail(const struct conf_object *o)
{
    return o->class_->id == CONF_MAILBOX && !conf_bool(o, "enabled") && !conf_away_deputy(o) &&
           !(conf_str(o, "deputy") && conf_flags(o, "deputy-when") & 1u << CONF_WHEN_DISABLED);
}

/* Returns the reason why mail for a non-local address will bounce, or NULL if it has a route. */
static const char *why_unroutable(struct impact *h, const struct impact_address *a)
{
    const struct mta_offline_message message = {.to = &a->address, .at_ms = h->now_ms};
    struct mta_offline_route route;

    if (mta_offline_route(h->route_diff->after, &message, &h->arena, &route) != X4_OK) {
        h->is_out_of_memory = true;
        return NULL;
    }
    if (route.recipient || route.chosen.count)
        return NULL;
    return route.why == MTA_ROUTE_NOT_SHARED ? "no local mailbox has this address"
                                             : "no connector has a route to it";
}

static const char *role_of(const char *attribute)
{
    if (strcmp(attribute, "members") == 0)
        return "member";
    if (strcmp(attribute, "default-recipients") == 0)
        return "default recipient";
    return attribute;
}

static bool is_disabled_list(const struct conf_object *o)
{
    return o->class_->id == CONF_LIST && !conf_bool(o, "enabled");
}

static bool is_empty_list(struct impact *h, const struct conf_object *o)
{
    const int result =
        o->class_->id == CONF_LIST ? mta_list_reaches_nobody(h->after->directory, o) : 0;

    h->is_out_of_memory |= result < 0;
    return result > 0;
}

static void check_party(struct impact *h, const struct impact_value *value)
{
    const struct directory *directory = h->after->directory;
    const bool is_target =
        value->object->class_->id == CONF_CONTACT && strcmp(value->attribute, "target") == 0;
    const struct conf_object *local =
        is_target ? NULL : conf_party_object(directory, value->object, value->text);
    const char *address = is_target ? conf_recipient_address(value->object) : value->text;
    const char *shown = value->text;
    const char *why = NULL;
    struct impact_address a;

    if (!local && impact_read_address(h, address, &a)) {
        local = directory_find_address(directory, a.key);
        why = local ? NULL : why_unroutable(h, &a);
        if (why && !strchr(shown, '@'))
            shown = impact_show_address(h, &a.address);
    }
    if (local && refuses_mail(local))
        why = "that mailbox is disabled";
    else if (local && is_disabled_list(local))
        why = "that list is disabled";
    else if (local && value->object->class_->id != CONF_LIST && is_empty_list(h, local))
        why = "that list has no recipients";
    if (why)
        impact_report(h, IMPACT_LEADS_NOWHERE, value->object, "its %s %s will not receive mail: %s",
                      role_of(value->attribute), shown, why);
    else
        impact_check_partner_mail(h, value, local);
}

static void note_if_lost(struct impact *h, const struct impact_value *value)
{
    struct impact_address a;

    if (impact_read_address(h, value->text, &a) &&
        !directory_find_address(h->after->directory, a.key) && why_unroutable(h, &a))
        h->is_out_of_memory |= json_object_set_new_nocheck(h->lost_addresses, a.key,
                                                           json_string(value->object->dn)) != 0;
}

static const char *const party_attributes[] = {"members",    "deputy",    "away-deputy",
                                               "owner",      "target",    "default-recipients",
                                               "postmaster", "or-address"};
enum { PARTY_ATTRIBUTES = sizeof(party_attributes) / sizeof(party_attributes[0]) };

/* Returns true if the delivery diff has reported mail that fails after the object passes it on. */
static bool has_stopped_forwarding(struct impact *h, const struct conf_object *o)
{
    return h->warnings[IMPACT_MAIL_STOPPED] &&
           !impact_is_first(h, IMPACT_LEADS_NOWHERE, slice_str(o->dn));
}

void impact_check_parties(struct impact *h, const struct conf_object *before,
                          const struct conf_object *after)
{
    impact_each_new_value(h, after, before, "addresses", note_if_lost);
    if (after && after->class_->id != CONF_LIST && has_stopped_forwarding(h, after))
        return;
    for (size_t i = 0; i < PARTY_ATTRIBUTES; i++)
        impact_each_new_value(h, before, after, party_attributes[i], check_party);
}

static void check_if_lost(struct impact *h, const struct impact_value *value)
{
    const char *holder = NULL;
    struct impact_address a;

    if (!conf_party_is_name(value->text) && impact_read_address(h, value->text, &a))
        holder = x4_json_text(h->lost_addresses, a.key);
    if (!holder)
        return;
    impact_report(h, IMPACT_LEADS_NOWHERE, value->object,
                  "its %s %s will not receive mail, because this address is removed from %s",
                  role_of(value->attribute), impact_show_address(h, &a.address),
                  conf_dn_leaf(holder));
    impact_add_cause(h, IMPACT_LEADS_NOWHERE, holder);
}

static void check_for_lost_addresses(void *impact, const struct conf_object *o)
{
    for (size_t i = 0; i < PARTY_ATTRIBUTES; i++)
        impact_each_new_value(impact, NULL, o, party_attributes[i], check_if_lost);
}

/* Finds references to addresses that the change removes. A recipient that is referenced by name
 * cannot be removed, but references by address have no such protection. */
void impact_check_lost_addresses(struct impact *h)
{
    struct conf_dependents dependents;

    if (json_object_size(h->lost_addresses) == 0)
        return;
    conf_dependents_init(&dependents, h->after->directory);
    JSON_FOR_MEMBER(key, dn, h->lost_addresses) {
        const struct conf_object *holder = directory_find_address(h->before->directory, key);

        if (holder)
            conf_dependents_add(&dependents, holder);
    }
    dependents.classes |= 1u << CONF_GATEWAY; /* Its or-address is not in the index. */
    if (conf_dependents_visit(&dependents, check_for_lost_addresses, h) != X4_OK)
        h->is_out_of_memory = true;
}
