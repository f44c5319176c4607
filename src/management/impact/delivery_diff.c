/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the mail for a sample address before and after the change, and warns if it no longer
 * arrives, or goes to somebody else (delivery_diff.h). */
#include "management/impact/delivery_diff.h"

#include "conf/directory/index/gateway.h"
#include "management/common/forecast_text.h"
#include "mta/config/lists.h"

/* Once the samples have reached this many recipients, only a few members of a list are followed.
 * Otherwise an import of many lists would be several times slower. */
enum { MEMBERS_FOLLOWED = 32, RECIPIENTS_FOLLOWED = 20000, FEW_MEMBERS = 2 };

/* What one configuration does with a sample address. */
struct fate {
    const struct mta_settings *settings;
    struct mta_offline_router *router;
    bool is_unmapped;                  /* The address stands for no O/R address. */
    const struct conf_object *gateway; /* has mapped an Internet address */
    const struct conf_object *mapping; /* the alias or mapping that it has used, or NULL */
    struct mta_party party;
    struct mta_forecast forecast; /* for the current sender */
};

struct comparison {
    struct delivery_diff *diff;
    const struct delivery_sample *sample;
    struct fate before, after;
    const struct delivery_sender *sender; /* of the current message */
    size_t members;                       /* the number to follow in each message */
    bool is_newly_restricted;
};

/* What goes wrong for one message. */
struct finding {
    const char *effect; /* continues "mail for ann"; NULL if nothing goes wrong */
    enum impact_kind kind;
    const struct conf_rule *rule;       /* has caused it, or NULL */
    const struct mta_forecast_end *end; /* the failure, or NULL */
    bool may_be_catch_all;              /* The rule redirects a local recipient by a pattern. */
};

/* All findings of one kind with the same cause share a warning. */
struct loss {
    struct list link;
    enum impact_kind kind;
    const struct conf_object *cause;
    const char *example, *advice;
    bool is_direct; /* The example fails at the address itself. */
    size_t others;  /* the number of further recipients */
};

static const char *checked(struct delivery_diff *d, const char *text)
{
    d->impact->is_out_of_memory |= !text;
    return text ? text : "";
}

#define TEXT(d, ...) checked(d, arena_printf(&(d)->scratch, __VA_ARGS__))

/* ---- following a message --------------------------------------------------------------------- */

static void map_internet_address(struct comparison *c, struct fate *f, struct or_name *out)
{
    const struct directory *directory = f->settings->directory;
    struct delivery_diff *d = c->diff;

    f->is_unmapped = true;
    while (f->is_unmapped && (f->gateway = directory_next(directory, CONF_GATEWAY, f->gateway))) {
        const struct address_mapper mapper = {.map = conf_gateway_map(directory, f->gateway)};
        struct address_result to;

        if (address_to_x400(&mapper, slice_str(c->sample->address), ADDRESS_RECIPIENT, &d->scratch,
                            &to)) {
            d->impact->is_out_of_memory = true;
            return;
        }
        f->is_unmapped = to.refusal != NULL;
        *out = to.x400;
        if (!to.refusal && to.line)
            f->mapping = directory_find(
                directory, TEXT(d, "%s/cn=%s/cn=%s", f->gateway->dn,
                                to.rule == ADDRESS_BY_ALIAS ? "Aliases" : "Mappings", to.line));
    }
}

static void find_owner(struct comparison *c, struct fate *f)
{
    struct delivery_diff *d = c->diff;
    struct or_name name = {.raw = SLICE_NONE};

    if (c->sample->is_internet)
        map_internet_address(c, f, &name);
    else if (or_address_parse(slice_str(c->sample->address), &d->scratch, &name.address, NULL))
        f->is_unmapped = true;
    if (f->is_unmapped)
        return;
    if (mta_party_of(f->settings->directory, &name, &d->scratch, &f->party)) {
        d->impact->is_out_of_memory = true;
        f->is_unmapped = true;
    }
}

static void follow(struct comparison *c, struct fate *f, const struct conf_rule *watched)
{
    struct impact *h = c->diff->impact;
    const struct rule_party *sender = &c->sender->party;
    const struct mts_envelope envelope = {
        .originator.address = sender->address,
        .priority = MTS_NORMAL,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22}};
    const struct mta_route_question question = {.to = &f->party.name.address,
                                                .from = sender->source,
                                                .content_len = ORDINARY_SIZE,
                                                .sent_as = &envelope,
                                                .at_ms = h->now_ms,
                                                .is_fully_specified = true};

    f->forecast = (struct mta_forecast){.limit = c->members, .watched = watched};
    if (f->is_unmapped)
        return;
    if (mta_offline_forecast_without_copies(f->router, question, &c->diff->scratch, &f->forecast))
        h->is_out_of_memory = true;
    for (const struct mta_forecast_end *end = f->forecast.ends; end; end = end->next)
        c->diff->followed_recipients++;
}

/* If `address` is NULL, returns the first recipient who gets the message. */
static const struct mta_forecast_end *find_reached(const struct fate *f,
                                                   const struct or_address *address)
{
    for (const struct mta_forecast_end *end = f->forecast.ends; end; end = end->next) {
        if (!end->why && !end->is_copy && (!address || or_address_equal(&end->address, address)))
            return end;
    }
    return NULL;
}

static bool arrives(const struct fate *f)
{
    return f->forecast.is_partial || find_reached(f, NULL);
}

/* A mailbox may be reached by any of its addresses. */
static bool has_end_like(const struct fate *f, const struct mta_forecast_end *wanted)
{
    const bool is_local = conf_is_recipient(directory_find(f->settings->directory, wanted->dn));

    for (const struct mta_forecast_end *end = f->forecast.ends; end; end = end->next) {
        if (end->why)
            continue;
        if (is_local ? conf_dn_equal(end->dn, wanted->dn)
                     : or_address_equal(&end->address, &wanted->address))
            return true;
    }
    return false;
}

/* Returns the first recipient who gets the message in `a`, but not in `b`, or NULL. */
static const struct mta_forecast_end *find_missing(const struct fate *a, const struct fate *b)
{
    for (const struct mta_forecast_end *end = a->forecast.ends; end; end = end->next) {
        if (!end->why && !has_end_like(b, end))
            return end;
    }
    return NULL;
}

static bool has_same_recipients(const struct comparison *c)
{
    if (c->before.forecast.is_partial || c->after.forecast.is_partial)
        return false;
    return !find_missing(&c->before, &c->after) && !find_missing(&c->after, &c->before);
}

static bool has_same_owner(const struct comparison *c)
{
    const struct mta_party *was = &c->before.party;
    const struct mta_party *is = &c->after.party;

    if (c->after.is_unmapped)
        return false;
    if (was->object && is->object)
        return route_diff_is_same_object(c->diff->impact->route_diff, was->key, is->key);
    return strcmp(was->key, is->key) == 0;
}

/* ---- losses that are intended ---------------------------------------------------------------- */

static bool is_changed(const struct comparison *c, const struct conf_object *object)
{
    return object && impact_is_changed(c->diff->impact, object);
}

/* A rule may surprise whoever passes mail on to the people that it names. The author of a new rule
 * expects it to cover list members, but not to leave another address without any mail. */
static bool is_intended_rejection(const struct comparison *c, const struct mta_forecast_end *end)
{
    if (!delivery_rule_is_aimed(c->sender, end->rejected_by))
        return false;
    return end->is_direct || (is_changed(c, end->rejected_by->object) && arrives(&c->after));
}

static bool is_intended_failure(struct comparison *c, const struct mta_forecast_end *end)
{
    const struct conf_object *owner = c->after.party.object;

    if (end->rejected_by)
        return is_intended_rejection(c, end);
    if (!end->is_direct || end->obstacle != MTA_OBSTACLE_RESTRICTED || !has_same_owner(c))
        return false;
    if (owner && owner->class_->id == CONF_LIST && !conf_bool(owner, "enabled"))
        return false;
    c->is_newly_restricted = true;
    return true;
}

/* ---- comparing one message ------------------------------------------------------------------- */

static const char *name_of_end(struct comparison *c, const struct mta_forecast_end *end)
{
    return forecast_end_name(c->after.settings->directory, end, &c->diff->scratch);
}

static struct finding describe_failure(struct comparison *c, const struct mta_forecast_end *end)
{
    struct finding finding = {NULL, IMPACT_MAIL_STOPPED, end->rejected_by, end};
    const bool has_lost_owner = c->before.party.object && !c->after.party.object;

    if (!finding.rule)
        finding.rule = c->after.forecast.taken_by;
    if (!end->is_direct)
        finding.effect = TEXT(c->diff, "will bounce when it is passed on to %s: %s",
                              name_of_end(c, end), end->why);
    else if (has_lost_owner && !end->rejected_by)
        finding.effect = "will bounce, because the address no longer belongs to a recipient";
    else
        finding.effect = TEXT(c->diff, "will bounce: %s", end->why);
    return finding;
}

/* A local member of a list is a sample itself, but a remote member is not. */
static bool is_lost_remote_member(struct comparison *c, const struct mta_forecast_end *end)
{
    const struct mta_forecast_end *was = find_reached(&c->before, &end->address);
    const struct conf_object *exit =
        was && was->dn ? directory_find(c->before.settings->directory, was->dn) : NULL;

    return exit && exit->class_->id == CONF_CONNECTOR;
}

/* Only addresses in local-domains pass the relay policy without an originator. */
static bool is_in_local_domain(const struct comparison *c)
{
    const struct address_map *map =
        c->before.gateway ? conf_gateway_map(c->after.settings->directory, c->before.gateway)
                          : NULL;
    struct address_result to = {.internet = slice_str(c->sample->address)};

    return map && address_check_relay(map, NULL, &to) == X4_OK && !to.refusal;
}

static struct finding find_stop(struct comparison *c)
{
    const struct fate *after = &c->after;
    const bool is_total = !arrives(after);
    bool has_failure = false;

    if (after->is_unmapped && is_in_local_domain(c))
        return (struct finding){"will go to the Internet mail server instead of X.400, because "
                                "its domain is in local-domains",
                                IMPACT_MAIL_DIVERTED};
    if (after->is_unmapped)
        return (struct finding){"will be refused, because no gateway maps it to X.400",
                                IMPACT_MAIL_STOPPED};
    for (const struct mta_forecast_end *end = after->forecast.ends; end; end = end->next) {
        if (!end->why || end->is_copy)
            continue;
        has_failure = true;
        if ((is_total || is_lost_remote_member(c, end)) && !is_intended_failure(c, end))
            return describe_failure(c, end);
    }
    if (is_total && !has_failure)
        return (struct finding){"will reach nobody", IMPACT_MAIL_STOPPED, after->forecast.taken_by};
    return (struct finding){.effect = NULL};
}

static const char *name_of_new_owner(struct comparison *c)
{
    const struct mta_party *party = &c->after.party;

    if (party->object)
        return TEXT(c->diff, "the %s %s", party->object->class_->name,
                    conf_dn_leaf(party->object->dn));
    return TEXT(
        c->diff, "the remote address %s",
        checked(c->diff, or_address_text(&party->name.address, OR_TEXT_A, &c->diff->scratch)));
}

/* A forecast names only the rule that takes the original recipient, so each changed rule is asked
 * whether it takes a list member or a forwarding recipient. */
static struct finding find_later_redirection(struct comparison *c)
{
    const struct conf_rules *rules = c->after.settings->mail_rules;
    const struct mta_forecast_end *missing = find_missing(&c->before, &c->after);
    struct fate trial = c->after;

    for (size_t i = 0; missing && rules && i < rules->count; i++) {
        const struct conf_rule *rule = &rules->rule[i];

        if (rule->action != CONF_REDIRECT || delivery_rule_is_aimed(c->sender, rule) ||
            !is_changed(c, rule->object))
            continue;
        follow(c, &trial, rule);
        if (trial.forecast.has_met_watched)
            return (struct finding){
                TEXT(c->diff, "will be redirected to %s instead of reaching %s",
                     conf_str(rule->object, "target"),
                     forecast_end_name(c->before.settings->directory, missing, &c->diff->scratch)),
                IMPACT_MAIL_DIVERTED, rule};
    }
    return (struct finding){.effect = NULL};
}

/* A recipient's own forwarding and members are no diversion, because they are that recipient's
 * settings. */
static struct finding find_diversion(struct comparison *c)
{
    const struct mta_forecast *was = &c->before.forecast;
    const struct mta_forecast *is = &c->after.forecast;
    const struct conf_rule *rule = is->taken_by;
    const bool keeps_target = rule && was->taken_by &&
                              slice_eq(slice_str(was->taken_by->target), slice_str(rule->target));

    if (is->held_by && !was->held_by && !delivery_rule_is_aimed(c->sender, is->held_by))
        return (struct finding){"will be held until you release it", IMPACT_MAIL_STOPPED,
                                is->held_by};
    if (has_same_recipients(c))
        return (struct finding){.effect = NULL};
    if (rule && !keeps_target && (!delivery_rule_is_aimed(c->sender, rule) || !has_same_owner(c)))
        return (struct finding){
            TEXT(c->diff, "will be redirected to %s", conf_str(rule->object, "target")),
            IMPACT_MAIL_DIVERTED, rule,
            .may_be_catch_all = c->after.party.object && delivery_rule_has_recipient_pattern(rule)};
    if (!rule && !has_same_owner(c))
        return (struct finding){TEXT(c->diff, "will go to %s instead", name_of_new_owner(c)),
                                IMPACT_MAIL_DIVERTED};
    return find_later_redirection(c);
}

/* Returns false if the sender's mail did not arrive before the change either. */
static bool compare_message(struct comparison *c, const struct delivery_sender *sender,
                            struct finding *out)
{
    c->sender = sender;
    follow(c, &c->before, NULL);
    if (!arrives(&c->before))
        return false;
    if (c->sample->is_made_up && c->before.forecast.taken_by) /* It is an unknown name. */
        return false;
    follow(c, &c->after, NULL);
    *out = find_stop(c);
    if (!out->effect && arrives(&c->after))
        *out = find_diversion(c);
    return true;
}

/* ---- collecting the losses ------------------------------------------------------------------- */

static bool is_remapped(const struct comparison *c)
{
    if (!c->sample->is_internet)
        return false;
    return c->after.is_unmapped ||
           !or_address_equal(&c->before.party.name.address, &c->after.party.name.address);
}

/* Returns the changed object that is closest to the loss, or else the owner of the address. */
static const struct conf_object *find_cause(const struct comparison *c, const struct finding *f)
{
    const struct conf_diff *changes = c->diff->changes;
    const struct conf_object *suspects[] = {
        f->rule ? f->rule->object : NULL,
        is_remapped(c) ? c->after.mapping : NULL,
        is_remapped(c) ? c->before.mapping : NULL,
        is_remapped(c) ? c->before.gateway : NULL,
        c->before.party.object,
        c->after.party.object,
        f->end ? f->end->closed_gateway : NULL,
        f->end && f->end->dn ? directory_find(c->after.settings->directory, f->end->dn) : NULL,
        c->sample->cause};

    for (size_t i = 0; i < sizeof(suspects) / sizeof(suspects[0]); i++) {
        if (is_changed(c, suspects[i]))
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
    return checked(c->diff,
                   arena_printf(&c->diff->arena,
                                ". To keep the old addresses, run: x400ctl add mapping \"%sFormer "
                                "%s\" domain=%s \"or-prefix=%s\" direction=to-x400",
                                parent, conf_str(old, "domain"), conf_str(old, "domain"),
                                conf_str(old, "or-prefix")));
}

static const char *advice_for(const struct comparison *c, const struct finding *f,
                              const struct conf_object *cause)
{
    const bool is_changed_in_place = directory_find(c->after.settings->directory, cause->dn);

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
    else if (owner && !c->sample->is_internet && has_same_owner(c))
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

/* `sender` is NULL if the finding applies to all senders. */
static void add_loss(struct comparison *c, const struct finding *f,
                     const struct delivery_sender *sender)
{
    struct delivery_diff *d = c->diff;
    const struct conf_object *cause = find_cause(c, f);
    const char *recipient = TEXT(d, "%s %s", cause->dn, c->before.party.key);
    const bool is_new_recipient = impact_is_first(d->impact, f->kind, slice_str(recipient));
    struct loss *loss = find_loss(d, f->kind, cause);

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
    loss->is_direct = !f->end || f->end->is_direct;
    loss->example =
        checked(d, arena_printf(&d->arena, "%s %s", describe_mail(c, sender), f->effect));
    list_push_back(&d->losses, &loss->link);
}

static void compare_senders(struct comparison *c)
{
    /* Sender restrictions do not apply to a message without an originator. */
    static const struct delivery_sender permitted = {.is_internet = false};
    struct finding first = {.effect = NULL};
    const struct delivery_sender *affected = NULL;
    size_t arrived = 0, alike = 0;

    for (size_t i = 0; i < c->diff->sender_count; i++) {
        const struct delivery_sender *sender = &c->diff->senders[i];
        struct finding finding;

        if (c->sample->is_internet && !sender->is_internet)
            continue;
        if (!compare_message(c, sender, &finding))
            continue;
        arrived++;
        if (finding.effect && !affected) {
            first = finding;
            affected = sender;
        }
        alike += finding.effect && strcmp(finding.effect, first.effect) == 0;
    }
    if (arrived == 0)
        compare_message(c, &permitted, &first);
    if (first.effect)
        add_loss(c, &first, alike == arrived ? NULL : affected);
}

bool delivery_diff_compare(struct delivery_diff *d, const struct delivery_sample *sample)
{
    const struct impact *h = d->impact;
    struct comparison c = {
        d, sample, {h->before, h->route_diff->before}, {h->after, h->route_diff->after}};

    c.members = d->followed_recipients < RECIPIENTS_FOLLOWED ? MEMBERS_FOLLOWED : FEW_MEMBERS;
    arena_reset(&d->scratch);
    find_owner(&c, &c.before);
    if (c.before.is_unmapped || (!sample->holder && !c.before.party.object))
        return false;
    find_owner(&c, &c.after);
    compare_senders(&c);
    return c.is_newly_restricted;
}

/* ---- warnings -------------------------------------------------------------------------------- */

/* These kinds describe a bounce more precisely, so a second warning would add nothing. None of them
 * says that mail is diverted. */
static bool is_explained(const struct impact *h, const struct loss *loss)
{
    static const struct {
        enum impact_kind kind;
        bool is_about_targets; /* It explains only the failure of mail that is passed on. */
    } others[] = {{IMPACT_ADDRESSES_CLAIMED},   {IMPACT_ROUTE_LOST},
                  {IMPACT_STATION_CUT_OFF},     {IMPACT_MEMBERS_LOST},
                  {IMPACT_RULE_CONDITION},      {IMPACT_PARTNERS_BLOCKED, true},
                  {IMPACT_LEADS_NOWHERE, true}, {IMPACT_DEPUTY_CIRCLE, true}};

    if (loss->kind == IMPACT_MAIL_DIVERTED)
        return false;
    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++) {
        if (others[i].is_about_targets && loss->is_direct)
            continue;
        if (impact_has_warned(h, others[i].kind, loss->cause))
            return true;
    }
    return false;
}

void delivery_diff_warn(struct delivery_diff *d)
{
    for (struct list *link = d->losses.next; link != &d->losses; link = link->next) {
        const struct loss *loss = LIST_ITEM(link, struct loss, link);
        const char *others = "";

        if (is_explained(d->impact, loss))
            continue;
        if (loss->others)
            others = TEXT(d, ". At least %zu other recipient%s affected", loss->others,
                          loss->others == 1 ? " is" : "s are");
        impact_report(d->impact, loss->kind, loss->cause, "%s%s%s", loss->example, others,
                      loss->advice);
    }
}
