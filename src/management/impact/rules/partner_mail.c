/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that mail from partners can reach a new forwarding recipient, list member or other target.
 * Such mail keeps its originator, so a restriction may stop it although a local test succeeds. */
#include "management/impact/rules/rule_preview.h"

#include "base/words.h"
#include "conf/directory/sample.h"
#include "management/common/forecast_text.h"
#include "mta/config/lists.h"
#include "mta/config/restrictions.h"

enum { FOLLOWED_MAX = 20000 }; /* recipients of sample messages, for one change */

/* Returns the mailbox, list or connector whose sender restriction has stopped the mail, or NULL. */
static const struct conf_object *find_restricted(struct impact *h,
                                                 const struct mta_forecast_end *end)
{
    const struct mta_offline_message message = {.to = &end->address, .at_ms = h->now_ms};
    struct mta_offline_route route;

    if (mta_offline_route(h->route_diff->after, &message, &h->arena, &route)) {
        h->is_out_of_memory = true;
        return NULL;
    }
    if (route.chosen.count)
        return route.chosen.items->hop->restricted;
    if (!route.recipient || route.recipient->class_->id == CONF_CONTACT)
        return NULL;
    return conf_bool(route.recipient, "enabled") && mta_has_restrictions(route.recipient)
               ? route.recipient
               : NULL;
}

const char *partner_find_fix(struct impact *h, const struct mta_forecast_end *end)
{
    const struct conf_object *restricted;

    if (end->obstacle == MTA_OBSTACLE_RELAY)
        return "If your mail server is responsible for that domain, add the domain to "
               "local-domains. Otherwise, list your own domain and the partner's in relay-from";
    if (end->rejected_by)
        return "Exempt this recipient in the condition of that rule";
    restricted = end->obstacle == MTA_OBSTACLE_RESTRICTED ? find_restricted(h, end) : NULL;
    if (!restricted)
        return NULL;
    return arena_printf(&h->arena, "Change accept-from or reject-from of the %s %s",
                        restricted->class_->name, conf_dn_leaf(restricted->dn));
}

bool partner_warn(struct impact *h, const struct conf_object *holder, const char *source,
                  const struct mta_forecast_end *end)
{
    const char *fix = partner_find_fix(h, end);

    if (fix)
        impact_report(h, IMPACT_PARTNERS_BLOCKED, holder,
                      "mail that arrives on the connector %s will not reach %s: %s. %s",
                      conf_dn_leaf(source), forecast_end_name(h->after->directory, end, &h->arena),
                      end->why, fix);
    return fix != NULL;
}

/* A mailbox, list, contact or server that passes mail on to a target. */
struct forwarding {
    struct impact *impact;
    const struct conf_object *holder;
    const char *target; /* O/R address */
    struct arena arena;
};

static const struct mta_forecast_end *
follow(struct forwarding *p, struct mta_route_question question, struct mta_forecast *forecast)
{
    struct impact *h = p->impact;

    h->is_out_of_memory |=
        mta_offline_forecast(h->route_diff->after, question, &p->arena, forecast) != X4_OK;
    for (const struct mta_forecast_end *end = forecast->ends; end; end = end->next)
        h->followed_recipients++;
    return forecast->ends;
}

/* Changes the question into one for the mail that the holder passes on. Returns false if the holder
 * itself does not get this sender's mail. */
static bool pass_through_holder(struct forwarding *p, struct mta_route_question *q,
                                struct or_address *address)
{
    struct mta_forecast forecast = {.limit = 0};
    const struct mta_forecast_end *end;

    if (!conf_is_recipient(p->holder))
        return true;
    if (or_address_parse(slice_str(conf_item(p->holder, "addresses", 0)), &p->arena, address, NULL))
        return false;
    end = follow(p, *q, &forecast);
    if (forecast.taken_by || (end && end->is_direct && end->obstacle == MTA_OBSTACLE_RESTRICTED))
        return false;
    if (p->holder->class_->id == CONF_LIST)
        return mta_question_expand(q, p->holder, &p->arena) == X4_OK;
    return mta_question_redirect(q, &p->arena) == X4_OK;
}

/* Returns true after a warning. */
static bool try_connector(struct forwarding *p, const struct conf_object *connector)
{
    struct mts_envelope envelope = {
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22}};
    struct mta_forecast forecast = {.limit = MTA_MEMBERS_AT_ONCE};
    struct or_address to;
    struct mta_route_question question = {&to,
                                          connector->dn,
                                          ORDINARY_SIZE,
                                          &envelope,
                                          .at_ms = p->impact->now_ms,
                                          .is_fully_specified = true};
    struct rule_party sender;

    rule_sample_connector(p->impact, connector, &p->arena, &sender);
    envelope.originator.address = sender.address;
    if (!pass_through_holder(p, &question, &to) ||
        or_address_parse(slice_str(p->target), &p->arena, &to, NULL))
        return false;
    for (const struct mta_forecast_end *end = follow(p, question, &forecast); end;
         end = end->next) {
        if (end->why && !end->is_copy && partner_warn(p->impact, p->holder, connector->dn, end))
            return true;
    }
    return false;
}

static void check_forwarding(struct forwarding p)
{
    const struct conf_object *connectors[SAMPLED_CONNECTORS];
    const size_t count = directory_sample(p.impact->after->directory, CONF_CONNECTOR, connectors,
                                          SAMPLED_CONNECTORS);
    bool has_warned = false;

    for (size_t i = 0; i < count && i < SAMPLED_CONNECTORS && !has_warned; i++) {
        arena_init(&p.arena, MTA_FORECAST_ARENA);
        has_warned = try_connector(&p, connectors[i]);
        arena_free(&p.arena);
    }
    p.impact->followed_recipients++;
}

static bool passes_mail_on(const struct conf_object *holder, const char *attribute)
{
    if (holder->class_->id == CONF_CONTACT)
        return conf_count(holder, "addresses") > 0;
    return words_index("members|deputy|default-recipients", attribute) >= 0;
}

/* A contact's new address is a new target for everything that already names the contact. */
static bool check_reference(void *forwarding, const struct conf_object *holder,
                            const struct conf_attribute *attribute)
{
    struct forwarding p = *(struct forwarding *)forwarding;

    p.holder = holder;
    if (holder->class_->id == CONF_RULE || passes_mail_on(holder, attribute->name))
        check_forwarding(p);
    return p.impact->followed_recipients < FOLLOWED_MAX;
}

/* This runs for each member in an import, so it avoids looking up the attributes' defaults. */
static bool accepts_everybody(const struct impact *h, const struct conf_object *o)
{
    if (!o || o->class_->id != CONF_MAILBOX || h->after->mail_rules)
        return false;
    return !json_object_get(o->json, "accept-from") && !json_object_get(o->json, "reject-from") &&
           !conf_any_deputy(o);
}

void impact_check_partner_mail(struct impact *h, const struct impact_value *value,
                               const struct conf_object *local)
{
    const struct conf_object *holder = value->object;
    const bool is_contact = holder->class_->id == CONF_CONTACT;
    struct forwarding p = {h, holder};

    if (h->followed_recipients >= FOLLOWED_MAX || accepts_everybody(h, local))
        return;
    p.target = is_contact ? conf_recipient_address(holder)
                          : conf_party_address(h->after->directory, holder, value->text);
    if (passes_mail_on(holder, value->attribute))
        check_forwarding(p);
    else if (is_contact && directory_find(h->before->directory, holder->dn))
        conf_each_reference(h->after->directory, holder, check_reference, &p);
}
