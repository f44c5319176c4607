/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the findings of the delivery diff (delivery_diff.h) into one warning for each cause. */
#include "management/impact/delivery/delivery_diff.h"

#include "conf/schema/dn.h"

/* All findings of one kind with the same cause share a warning. */
struct loss {
    struct list link;
    enum impact_kind kind;
    const struct conf_object *cause;
    const char *example, *advice;
    size_t others; /* the number of further recipients */
};

static bool is_remapped(const struct comparison *c)
{
    if (!c->sample->is_internet)
        return false;
    return c->after.is_unmapped ||
           !or_address_equal(&c->before.party.name.address, &c->after.party.name.address);
}

/* Returns the former recipient of the mail if that person has left, or else NULL. */
static const struct conf_object *find_leaver(const struct comparison *c)
{
    for (const struct mta_forecast_end *end = c->before.forecast.ends; end; end = end->next) {
        const struct conf_object *o =
            end->why ? NULL : directory_find(c->before.settings->directory, end->dn);

        if (impact_has_left(c->diff->impact, o))
            return o;
    }
    return NULL;
}

/* Returns the changed object that is closest to the loss, or else the owner of the address. */
static const struct conf_object *find_cause(const struct comparison *c, const struct finding *f)
{
    const struct conf_diff *changes = c->diff->changes;
    const struct conf_object *suspects[] = {
        f->rule ? f->rule->object : NULL,
        find_leaver(c),
        is_remapped(c) ? c->after.mapping : NULL,
        is_remapped(c) ? c->before.mapping : NULL,
        is_remapped(c) ? c->before.gateway : NULL,
        c->before.party.object,
        c->after.party.object,
        f->end ? f->end->closed_gateway : NULL,
        f->end && f->end->dn ? directory_find(c->after.settings->directory, f->end->dn) : NULL,
        c->sample->cause};

    for (size_t i = 0; i < sizeof(suspects) / sizeof(suspects[0]); i++) {
        if (suspects[i] && impact_is_changed(c->diff->impact, suspects[i]))
            return suspects[i];
    }
    if (changes->count == 1)
        return changes->items->after ? changes->items->after : changes->items->before;
    return c->sample->holder ? c->sample->holder : c->before.party.object;
}

/* With several gateways, only a DN says where the new mapping belongs. */
static const char *advise_old_mapping(const struct comparison *c, const struct conf_object *mapping)
{
    const struct directory *directory = c->before.settings->directory;
    const struct conf_object *old = directory_find(directory, mapping->dn);
    const struct conf_object *first = directory_next(directory, CONF_GATEWAY, NULL);
    const char *parent = "";

    if (!old ||
        strcasecmp(conf_str(old, "domain"),
                   conf_str(directory_find(c->after.settings->directory, old->dn), "domain")) == 0)
        return "";
    if (directory_next(directory, CONF_GATEWAY, first))
        parent =
            TEXT(c->diff, "%s/cn=Mappings/cn=", directory_above(directory, old, CONF_GATEWAY)->dn);
    return delivery_text(
        c->diff, arena_printf(&c->diff->arena,
                              ". To keep the old addresses, run: x400ctl add mapping \"%sFormer "
                              "%s\" domain=%s \"or-prefix=%s\" direction=to-x400",
                              parent, conf_str(old, "domain"), conf_str(old, "domain"),
                              conf_str(old, "or-prefix")));
}

static const char *advice_for(const struct comparison *c, const struct finding *f,
                              const struct conf_object *cause)
{
    const bool is_changed_in_place = directory_find(c->after.settings->directory, cause->dn);
    const char *fix =
        f->end && !f->end->is_direct ? partner_find_fix(c->diff->impact, f->end) : NULL;

    if (fix)
        return delivery_text(c->diff, arena_printf(&c->diff->arena, ". %s", fix));
    if (f->rule && f->end && f->end->obstacle == MTA_OBSTACLE_LOOP)
        return delivery_text(
            c->diff,
            arena_printf(&c->diff->arena,
                         ". Change the rule %s, or the forwarding that sends the mail back",
                         conf_dn_leaf(f->rule->object->dn)));
    if (f->may_be_catch_all && f->rule->object == cause)
        return ". For a catch-all that takes only unknown names, use the condition "
               "recipient:unknown";
    if (cause->class_->id == CONF_MAPPING && is_changed_in_place && c->after.is_unmapped)
        return advise_old_mapping(c, cause);
    return "";
}

static const char *describe_mail(struct comparison *c, const struct delivery_sender *sender)
{
    const struct conf_object *owner = c->before.party.object;
    const char *to = c->sample->address;

    if (c->sample->is_made_up)
        to = TEXT(c->diff, "addresses such as %s", to);
    else if (owner && !c->sample->is_internet && delivery_has_same_owner(c))
        to = conf_dn_leaf(owner->dn);
    else if (!c->sample->is_internet)
        to = impact_show_address(c->diff->impact, &c->before.party.name.address);
    if (!sender)
        return TEXT(c->diff, "mail for %s", to);
    if (sender->is_internet)
        return TEXT(c->diff, "mail for %s that arrives on the connector %s", to,
                    sender->party.name);
    if (sender->party.source) /* The partner's other senders may be unaffected. */
        return TEXT(c->diff, "mail for %s from senders such as %s on the connector %s", to,
                    impact_show_address(c->diff->impact, &sender->party.address),
                    sender->party.name);
    if (sender->party.object == owner)
        return TEXT(c->diff, "mail for %s from a local sender", to);
    return TEXT(c->diff, "mail from %s to %s", sender->party.name, to);
}

static struct loss *find_loss(struct delivery_diff *d, enum impact_kind kind,
                              const struct conf_object *cause)
{
    for (struct list *link = d->losses.next; link != &d->losses; link = link->next) {
        struct loss *loss = LIST_ITEM(link, struct loss, link);

        if (loss->kind == kind && strcmp(loss->cause->dn, cause->dn) == 0)
            return loss;
    }
    return NULL;
}

void delivery_add_loss(struct comparison *c, const struct finding *f,
                       const struct delivery_sender *sender)
{
    struct delivery_diff *d = c->diff;
    const struct conf_object *cause = find_cause(c, f);
    const char *recipient = TEXT(d, "%s %s", cause->dn, c->before.party.key);
    const bool is_new_recipient = impact_is_first(d->impact, f->kind, slice_str(recipient));
    struct loss *loss = find_loss(d, f->kind, cause);

    d->finding_count += !impact_has_left(d->impact, cause);
    if (f->end && !f->end->is_direct) /* The cause's target needs no second warning. */
        impact_is_first(d->impact, IMPACT_LEADS_NOWHERE, slice_str(cause->dn));
    if (loss) {
        loss->others += is_new_recipient && !c->sample->is_made_up;
        return;
    }
    loss = arena_alloc(&d->arena, sizeof(*loss));
    if (!loss) {
        d->impact->is_out_of_memory = true;
        return;
    }
    *loss = (struct loss){.kind = f->kind, .cause = cause, .advice = advice_for(c, f, cause)};
    loss->example =
        delivery_text(d, arena_printf(&d->arena, "%s%s %s",
                                      c->sample->absence_ms ? "during a planned absence, " : "",
                                      describe_mail(c, sender), f->effect));
    list_push_back(&d->losses, &loss->link);
}

void delivery_diff_warn(struct delivery_diff *d)
{
    for (struct list *link = d->losses.next; link != &d->losses; link = link->next) {
        const struct loss *loss = LIST_ITEM(link, struct loss, link);
        const char *others = "";

        if (loss->others)
            others = TEXT(d, ". At least %zu other recipient%s affected", loss->others,
                          loss->others == 1 ? " is" : "s are");
        impact_report(d->impact, loss->kind, loss->cause, "%s%s%s", loss->example, others,
                      loss->advice);
    }
}
