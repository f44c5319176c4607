/* SPDX-License-Identifier: Apache-2.0 */
/* Follows the mail for a sample address before and after the change, and finds out if it no longer
 * arrives, or goes to somebody else (delivery_diff.h). */
#include "management/impact/delivery/delivery_diff.h"

#include "conf/directory/index/gateway.h"
#include "management/common/forecast_text.h"
#include "mta/config/lists.h"

enum {
    MEMBERS_FOLLOWED = 32,
    MEMBERS_SEARCHED = 512, /* for one who gets the mail */
    /* Once the samples have reached this many recipients, only a few members of a list are
     * followed. Otherwise an import of many lists would be several times slower. */
    RECIPIENTS_FOLLOWED = 20000,
    FEW_MEMBERS = 2,
};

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

static void follow(struct comparison *c, struct fate *f, const struct conf_rule *watched)
{
    struct impact *h = c->diff->impact;
    const struct rule_party *sender = &c->sender->party;
    const int64_t at_ms = c->sample->absence_ms ? c->sample->absence_ms : h->now_ms;
    const struct mts_envelope envelope = {
        .originator.address = sender->address,
        .priority = MTS_NORMAL,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22}};
    const struct mta_route_question question = {.to = &f->party.name.address,
                                                .from = sender->source,
                                                .content_len = ORDINARY_SIZE,
                                                .sent_as = &envelope,
                                                .at_ms = at_ms,
                                                .is_fully_specified = true};

    /* If the first members of a list get nothing, the others may not get anything either. */
    for (size_t limit = c->members; limit <= MEMBERS_SEARCHED; limit *= 4) {
        f->forecast = (struct mta_forecast){.limit = limit, .watched = watched};
        if (f->is_unmapped)
            return;
        if (mta_offline_forecast_without_copies(f->router, question, &c->diff->scratch,
                                                &f->forecast))
            h->is_out_of_memory = true;
        for (const struct mta_forecast_end *end = f->forecast.ends; end; end = end->next)
            c->diff->followed_recipients++;
        if (!f->forecast.is_partial || find_reached(f, NULL))
            return;
    }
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

bool delivery_has_same_owner(const struct comparison *c)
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

static bool is_synced(const struct conf_object *object)
{
    return object && json_object_get(object->json, "source");
}

/* Ending the addresses of a leaver is the purpose of a leave and of a sync. The LDAP directory also
 * decides who has the other addresses of synced objects. */
static bool is_given_up(const struct comparison *c)
{
    const struct impact *h = c->diff->impact;
    const struct conf_object *holder = c->sample->holder;
    const struct conf_object *owner = c->before.party.object;

    if (impact_has_left(h, holder) || impact_has_left(h, owner))
        return true;
    return h->is_sync && (is_synced(holder) || is_synced(owner)) && !delivery_has_same_owner(c);
}

/* A rule may surprise whoever passes mail on to the people that it names. The author of a new rule
 * expects it to cover list members, but not to leave another address without any mail. */
static bool is_intended_rejection(const struct comparison *c, const struct mta_forecast_end *end)
{
    if (!delivery_rule_is_aimed(c->sender, end->rejected_by))
        return false;
    return end->is_direct ||
           (impact_is_changed(c->diff->impact, end->rejected_by->object) && arrives(&c->after));
}

static bool is_intended_failure(struct comparison *c, const struct mta_forecast_end *end)
{
    const struct conf_object *owner = c->after.party.object;

    if (end->rejected_by)
        return is_intended_rejection(c, end);
    if (!end->is_direct || end->obstacle != MTA_OBSTACLE_RESTRICTED || !delivery_has_same_owner(c))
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
    return TEXT(c->diff, "the remote address %s",
                delivery_text(c->diff,
                              or_address_text(&party->name.address, OR_TEXT_A, &c->diff->scratch)));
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
            !impact_is_changed(c->diff->impact, rule->object))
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
    if (rule && !keeps_target &&
        (!delivery_rule_is_aimed(c->sender, rule) || !delivery_has_same_owner(c)))
        return (struct finding){
            TEXT(c->diff, "will be redirected to %s", conf_str(rule->object, "target")),
            IMPACT_MAIL_DIVERTED, rule,
            .may_be_catch_all = c->after.party.object && delivery_rule_has_recipient_pattern(rule)};
    if (!rule && !delivery_has_same_owner(c))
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

/* ---- comparing one address ------------------------------------------------------------------- */

/* Sender restrictions do not apply to a message without an originator. */
static const struct delivery_sender permitted = {.is_internet = false};

static void compare_senders(struct comparison *c)
{
    struct finding first = {.effect = NULL};
    const struct delivery_sender *affected = NULL;
    size_t arrived = 0, alike = 0;

    for (size_t i = 0; i < c->diff->sender_count && !c->diff->is_brief; i++) {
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
        delivery_add_loss(c, &first, alike == arrived ? NULL : affected);
}

static bool still_arrives(struct comparison *c)
{
    c->sender = &permitted;
    follow(c, &c->after, NULL);
    return arrives(&c->after) && delivery_has_same_owner(c);
}

static void check_new_forwarding(struct comparison *c)
{
    struct finding finding;

    find_owner(c, &c->after);
    c->before.party = c->after.party;
    c->sender = &permitted;
    follow(c, &c->after, NULL);
    finding = find_stop(c);
    if (finding.end && !finding.end->is_direct)
        delivery_add_loss(c, &finding, NULL);
}

bool delivery_diff_compare(struct delivery_diff *d, const struct delivery_sample *sample)
{
    const struct impact *h = d->impact;
    struct comparison c = {
        d, sample, {h->before, h->route_diff->before}, {h->after, h->route_diff->after}};

    c.members = d->followed_recipients < RECIPIENTS_FOLLOWED ? MEMBERS_FOLLOWED : FEW_MEMBERS;
    arena_reset(&d->scratch);
    if (sample->is_new) {
        check_new_forwarding(&c);
        return false;
    }
    find_owner(&c, &c.before);
    if (c.before.is_unmapped || (!sample->holder && !c.before.party.object))
        return false;
    find_owner(&c, &c.after);
    if (is_given_up(&c))
        return true;
    if (d->is_brief && still_arrives(&c))
        return false;
    compare_senders(&c);
    return c.is_newly_restricted;
}
