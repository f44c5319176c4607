/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the senders and addresses of the delivery diff (delivery_diff.h). A changed recipient or
 * alias is tried with its own addresses, and a changed rule with the recipients that it selects.
 * Any other object may affect everybody, so its change is tried with a sample of the whole site. */
#include "management/impact/delivery/delivery_diff.h"

#include "base/words.h"
#include "conf/directory/index/address_index.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "conf/directory/sample.h"
#include "internet/mixer/address/map.h"

/* Limits on the work for a large site or change. */
enum {
    CHANGED_IN_FULL = 500, /* Further changed recipients are tried briefly. */
    FINDINGS_MAX = 1000,   /* More would only raise the count in a warning. */
    SAMPLED_OF_A_CLASS = 50,
    SAMPLED_IN_LARGE_SITE = 12,
    UNITS_SAMPLED = 100,
    MAPPINGS_SAMPLED = 16,
    DOMAINS_SAMPLED = 500,
    FORWARDINGS_FOLLOWED = 16,
    MATCHES_SAMPLED = 12,         /* of a rule's pattern */
    RECIPIENTS_SEARCHED = 500000, /* for the patterns of all rules */
};

enum { ADDRESSED_CLASSES = CONF_RECIPIENT_CLASSES | 1u << CONF_ALIAS };

struct sampler {
    struct delivery_diff diff;
    const struct directory *directory; /* before the change */
    /* The Internet addresses of a recipient are those that these maps give it. */
    const struct address_map *maps[MAPPINGS_SAMPLED + DELIVERY_GATEWAYS];
    size_t map_count;
    struct address_map *own_maps[MAPPINGS_SAMPLED];
    size_t own_map_count;
    size_t changed_recipients, searched_recipients;
    struct arena texts; /* reset for each recipient */
};

/* ---- senders --------------------------------------------------------------------------------- */

static void add_local_senders(struct sampler *s)
{
    struct delivery_diff *d = &s->diff;
    const struct conf_object *mailboxes[SAMPLED_IN_LARGE_SITE];
    const size_t count =
        directory_sample(s->directory, CONF_MAILBOX, mailboxes, SAMPLED_IN_LARGE_SITE);

    for (size_t i = 0; i < count && i < SAMPLED_IN_LARGE_SITE; i++) {
        const struct conf_object *o = mailboxes[i];
        struct rule_party party = {.kind = PARTY_MAILBOX, .name = conf_dn_leaf(o->dn), .object = o};

        if (impact_is_changed(d->impact, o) || !conf_bool(o, "enabled"))
            continue;
        if (or_address_parse(slice_str(conf_recipient_address(o)), &d->arena, &party.address, NULL))
            continue;
        d->senders[d->sender_count++].party = party;
        if (d->sender_count == DELIVERY_MAILBOXES)
            return;
    }
}

/* A partner's sender is one whom its connector accepted before the change. */
static void add_remote_sender(struct delivery_diff *d, const struct conf_object *old_connector,
                              bool is_internet)
{
    const struct conf_object *connector =
        old_connector ? directory_find(d->impact->after->directory, old_connector->dn) : NULL;
    struct delivery_sender *sender = &d->senders[d->sender_count];

    if (!connector)
        return;
    rule_sample_connector(d->impact, is_internet ? connector : old_connector, &d->arena,
                          &sender->party);
    sender->is_internet = is_internet;
    d->sender_count++;
}

static void add_partner(struct sampler *s, const struct conf_object *connector)
{
    const struct conf_object *gateway;

    if (!connector || connector->class_->id != CONF_CONNECTOR ||
        s->diff.sender_count == DELIVERY_MAILBOXES + DELIVERY_CONNECTORS)
        return;
    gateway = conf_gateway_behind(s->directory, connector);
    if (gateway && gateway->class_->id == CONF_GATEWAY)
        return;
    if (impact_is_first(s->diff.impact, IMPACT_MAIL_STOPPED, slice_str(connector->dn)))
        add_remote_sender(&s->diff, connector, false);
}

/* Returns the next rule that the change adds or alters, and that can take mail. */
static const struct conf_rule *next_changed_rule(const struct impact *h, size_t *index)
{
    const struct conf_rules *rules = h->after->mail_rules;

    while (rules && *index < rules->count) {
        const struct conf_rule *rule = &rules->rule[(*index)++];

        if (rule->is_enabled && rule->action != CONF_COPY && impact_is_changed(h, rule->object))
            return rule;
    }
    return NULL;
}

static void add_named_partners(struct sampler *s, const struct conf_rule *rule)
{
    RULE_TERMS(term, rule) {
        if (term->field != CONF_RULE_CONNECTOR || term->negated)
            continue;
        TERM_VALUES(v, term)
            add_partner(s, conf_rule_find_named(s->directory, rule->object, term->field, v));
    }
}

/* The partners that the change concerns come first. */
static void add_partners(struct sampler *s)
{
    const struct conf_diff *changes = s->diff.changes;
    const struct conf_object *connectors[DELIVERY_CONNECTORS];
    const size_t count =
        directory_sample(s->directory, CONF_CONNECTOR, connectors, DELIVERY_CONNECTORS);
    const struct conf_rule *rule;

    for (size_t i = 0; (rule = next_changed_rule(s->diff.impact, &i));)
        add_named_partners(s, rule);
    for (size_t i = 0; i < changes->count; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        if (item->class_->id == CONF_CONNECTOR && item->before && item->after &&
            conf_diff_alters(item, "originators"))
            add_partner(s, item->before);
    }
    for (size_t i = 0; i < count && i < DELIVERY_CONNECTORS; i++)
        add_partner(s, connectors[i]);
}

static void add_gateways(struct sampler *s)
{
    const struct conf_object *gateway = NULL;

    for (size_t i = 0; i < DELIVERY_GATEWAYS; i++) {
        gateway = directory_next(s->directory, CONF_GATEWAY, gateway);
        if (!gateway)
            return;
        add_remote_sender(&s->diff, directory_follow(s->directory, gateway, "connector"), true);
        s->maps[s->map_count++] = conf_gateway_map(s->directory, gateway);
    }
}

/* ---- the addresses of a recipient ------------------------------------------------------------ */

/* A gateway's map gives each recipient only its preferred Internet address. A map with just one
 * mapping also reveals the addresses that an alias hides, or that only receive mail. */
static void add_map_of(struct sampler *s, const struct conf_object *mapping)
{
    const struct conf_object *gateway = directory_above(s->directory, mapping, CONF_GATEWAY);
    const struct address_options options = {.domain = conf_str(gateway, "domain"),
                                            .gateway = conf_str(gateway, "or-address")};
    const struct address_line line = {.table = ADDRESS_OR_TO_DOMAIN,
                                      .internet = conf_str(mapping, "domain"),
                                      .x400 = conf_str(mapping, "or-prefix")};
    struct address_map *map = NULL;
    struct buf unused;
    int error;

    buf_init(&unused, LIMIT_EVENT_TEXT);
    error = address_map_new(&options, &map, &unused);
    if (!error)
        error = address_map_add(map, &line, &unused);
    if (!error)
        error = address_map_seal(map, &unused);
    buf_free(&unused);
    s->diff.impact->is_out_of_memory |= error == X4_ENOMEM;
    if (error)
        address_map_free(&map);
    else
        s->maps[s->map_count++] = s->own_maps[s->own_map_count++] = map;
}

static bool try_address(struct sampler *s, struct delivery_sample sample)
{
    struct impact *h = s->diff.impact;

    arena_reset(&h->arena);
    h->is_out_of_memory |= !sample.address;
    if (!sample.address || !impact_is_first(h, IMPACT_MAIL_STOPPED, slice_str(sample.address)))
        return false;
    return delivery_diff_compare(&s->diff, &sample);
}

static void try_internet_forms(struct sampler *s, struct delivery_sample sample)
{
    struct or_address address;

    arena_reset(&s->texts);
    if (s->diff.is_brief || or_address_parse(slice_str(sample.address), &s->texts, &address, NULL))
        return;
    sample.is_internet = true;
    for (size_t i = 0; i < s->map_count; i++) {
        const struct address_mapper mapper = {.map = s->maps[i]};
        struct address_result to;

        if (address_to_internet(&mapper, &address, ADDRESS_HEADING, &s->texts, &to) || to.refusal)
            continue;
        sample.address = (const char *)to.internet.p;
        try_address(s, sample);
    }
}

/* Returns the result of delivery_diff_compare() for any of the recipient's addresses. */
static bool try_recipient(struct sampler *s, const struct conf_object *recipient,
                          const struct conf_object *cause)
{
    struct delivery_sample sample = {.holder = recipient, .cause = cause};
    bool loses_on_purpose = false;

    for (size_t i = 0; i < conf_count(recipient, "addresses"); i++) {
        sample.address = conf_item(recipient, "addresses", i);
        loses_on_purpose |= try_address(s, sample);
        try_internet_forms(s, sample);
    }
    if (recipient->class_->id == CONF_CONTACT) {
        sample.address = conf_recipient_address(recipient);
        try_address(s, sample);
        try_internet_forms(s, sample);
    }
    return loses_on_purpose;
}

/* ---- changed recipients and aliases ---------------------------------------------------------- */

/* Tries the lists, contacts and mailboxes that pass their mail on to the recipient. */
static void try_sources(struct sampler *s, const struct conf_object *recipient)
{
    struct conf_sender sources = {.count = 0};

    if (conf_find_sources(s->directory, recipient, &sources))
        s->diff.impact->is_out_of_memory = true;
    for (size_t i = 1; i < sources.count; i++)
        try_recipient(s, sources.objects[i], recipient);
    conf_sender_free(&sources);
}

/* A new alias may take its address from somebody else. It also changes the Internet address by
 * which rules know its owner. */
static void try_alias(struct sampler *s, const struct conf_object *alias, bool is_old,
                      const struct conf_object *cause)
{
    const struct conf_object *owner = NULL;

    try_address(s, (struct delivery_sample){.address = conf_str(alias, "internet-address"),
                                            .is_internet = true,
                                            .holder = is_old ? alias : NULL,
                                            .cause = cause});
    if (cause && s->diff.impact->after->mail_rules)
        owner = conf_recipient_at(s->directory, conf_str(alias, "or-address"));
    if (owner)
        try_recipient(s, owner, cause);
}

static bool is_of(const struct conf_diff_item *item, unsigned classes)
{
    return classes & 1u << item->class_->id;
}

static bool begins_with(const json_t *list, const json_t *start)
{
    JSON_FOR_AT(i, item, start) {
        if (!json_equal(item, json_array_get(list, i)))
            return false;
    }
    return true;
}

/* Returns true if `a` has an attribute that differs in `b`, and that may affect delivery. The
 * addresses are not compared. */
static bool differs_for_mail(const struct conf_object *a, const struct conf_object *b)
{
    static const char harmless[] =
        "addresses|display-name|note|ldap-dn|quota|size-quota|password-hash";

    JSON_FOR_MEMBER(name, value, a->json) {
        if (!json_equal(value, json_object_get(b->json, name)) && words_index(harmless, name) < 0)
            return true;
    }
    return false;
}

static bool may_lose_mail(const struct conf_object *was, const struct conf_object *is)
{
    if (!begins_with(json_object_get(is->json, "addresses"),
                     json_object_get(was->json, "addresses")))
        return true;
    return differs_for_mail(was, is) || differs_for_mail(is, was);
}

/* Returns the local recipient to which a mailbox or contact may forward its mail, or NULL. */
static const struct conf_object *next_forwarder(const struct directory *directory,
                                                const struct conf_object *o)
{
    const char *deputy = conf_any_deputy(o);

    if (o->class_->id == CONF_CONTACT)
        return conf_recipient_at(directory, conf_recipient_address(o));
    return deputy ? conf_party_recipient(directory, o, deputy) : NULL;
}

/* Two people may forward their mail to each other, which is a loop only while both are away. So the
 * mailbox is also tried at the start of each absence on its mail's path. */
static void try_forwarding(struct sampler *s, const struct conf_object *mailbox, bool is_new)
{
    const struct impact *h = s->diff.impact;
    const struct conf_object *o = mailbox;
    struct delivery_sample sample = {.address = conf_recipient_address(mailbox),
                                     .holder = mailbox,
                                     .cause = mailbox,
                                     .is_new = is_new};

    if (is_new)
        delivery_diff_compare(&s->diff, &sample);
    for (size_t i = 0; o && i < FORWARDINGS_FOLLOWED; i++) {
        if (o->class_->id == CONF_MAILBOX && conf_time(o, "away-from", false, &sample.absence_ms) &&
            sample.absence_ms > h->now_ms)
            delivery_diff_compare(&s->diff, &sample);
        o = next_forwarder(h->after->directory, o);
        if (o == mailbox)
            return;
    }
}

/* A rule may redirect the mail of a new forwarding recipient to the mailbox or contact. */
static void try_target(struct sampler *s, const struct conf_object *o)
{
    const struct directory *directory = s->diff.impact->after->directory;
    const char *deputy = conf_any_deputy(o);
    struct delivery_sample sample = {.holder = o, .cause = o};

    if (deputy)
        sample.address = conf_party_address(directory, o, deputy);
    else if (o->class_->id == CONF_CONTACT)
        sample.address = conf_recipient_address(o);
    if (sample.address)
        try_address(s, sample);
}

/* Returns true if the recipient loses mail on purpose. */
static bool try_changed_recipient(struct sampler *s, const struct conf_diff_item *item)
{
    const struct conf_rules *rules = s->diff.impact->after->mail_rules;
    const struct conf_object *was = item->before;
    const struct conf_object *is = item->after;
    bool loses_on_purpose;

    if (was && is && !may_lose_mail(was, is))
        return false;
    s->changed_recipients += was != NULL;
    s->diff.is_brief = s->changed_recipients > CHANGED_IN_FULL;
    loses_on_purpose = was && try_recipient(s, was, was);
    if (loses_on_purpose)
        try_sources(s, was);
    if (is && conf_any_deputy(is) && !s->diff.impact->renamed)
        try_forwarding(s, is, !was);
    if (is && rules && rules->may_redirect)
        try_target(s, is);
    return loses_on_purpose;
}

/* ---- changed rules --------------------------------------------------------------------------- */

static bool is_selected(struct sampler *s, const struct conf_rule *rule,
                        const struct conf_object *recipient)
{
    struct impact *h = s->diff.impact;
    const struct mts_envelope envelope = {.priority = MTS_NORMAL};
    struct or_address address;
    const struct mta_route_question question = {
        .to = &address, .sent_as = &envelope, .at_ms = h->now_ms};
    int result;

    arena_reset(&s->texts);
    if (or_address_parse(slice_str(conf_recipient_address(recipient)), &s->texts, &address, NULL))
        return false;
    result = mta_offline_matches(h->route_diff->after, question, rule, RECIPIENT_FIELDS, &s->texts);
    h->is_out_of_memory |= result < 0;
    return result > 0;
}

/* A pattern may select so few recipients that a sample of the site has none of them. */
static void try_pattern(struct sampler *s, const struct conf_rule *rule)
{
    const struct conf_object *o = NULL;
    size_t matches = 0;

    while (matches < MATCHES_SAMPLED && s->searched_recipients++ < RECIPIENTS_SEARCHED &&
           (o = directory_next_of(s->directory, CONF_RECIPIENT_CLASSES, o))) {
        if (!is_selected(s, rule, o))
            continue;
        try_recipient(s, o, NULL);
        matches++;
    }
}

static void try_rule(struct sampler *s, const struct conf_rule *rule)
{
    RULE_TERMS(term, rule) {
        TERM_VALUES(v, term) {
            const struct conf_object *named = rule->values[v->index].owner;

            named = named ? directory_find(s->directory, named->dn) : NULL;
            if (term->field != CONF_RULE_TO || !named)
                continue;
            try_recipient(s, named, NULL);
            try_sources(s, named);
        }
    }
    if (delivery_rule_has_recipient_pattern(rule))
        try_pattern(s, rule);
}

/* ---- changes that may affect everybody ------------------------------------------------------- */

static void try_class(struct sampler *s, enum conf_class_id id)
{
    const struct conf_object *objects[SAMPLED_OF_A_CLASS];
    const size_t most =
        directory_size(s->directory) > LARGE_SITE ? SAMPLED_IN_LARGE_SITE : SAMPLED_OF_A_CLASS;
    const size_t count = directory_sample(s->directory, id, objects, most);

    for (size_t i = 0; i < count && i < most; i++) {
        if (id == CONF_ALIAS)
            try_alias(s, objects[i], true, NULL);
        else
            try_recipient(s, objects[i], NULL);
    }
}

/* Mappings and rules often concern a single organizational unit, however small it is. */
static void try_site(struct sampler *s)
{
    struct directory_address local = {.holder = NULL};

    try_class(s, CONF_MAILBOX);
    try_class(s, CONF_LIST);
    try_class(s, CONF_CONTACT);
    try_class(s, CONF_ALIAS);
    for (size_t n = 0; n < UNITS_SAMPLED && directory_next_unit(s->directory, &local); n++)
        try_recipient(s, local.holder, NULL);
}

/* These addresses belong to no recipient or alias in the directory. */
static void try_domain(struct sampler *s, const struct conf_object *o)
{
    const bool is_mapping = o->class_->id == CONF_MAPPING;
    const char *local_part = is_mapping ? "someone" : "postmaster";

    if (!is_mapping && !conf_str(o, "postmaster"))
        return;
    arena_reset(&s->texts);
    try_address(s, (struct delivery_sample){.address = arena_printf(&s->texts, "%s@%s", local_part,
                                                                    conf_str(o, "domain")),
                                            .is_internet = true,
                                            .holder = o,
                                            .is_made_up = is_mapping,
                                            .cause = o});
}

/* Returns true if any of them loses mail on purpose. */
static bool try_changed_addresses(struct sampler *s)
{
    const struct conf_diff *changes = s->diff.changes;
    bool loses_on_purpose = false;

    for (size_t i = 0; i < changes->count && s->diff.finding_count < FINDINGS_MAX; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        if (is_of(item, CONF_RECIPIENT_CLASSES))
            loses_on_purpose |= try_changed_recipient(s, item);
        if (item->class_->id == CONF_ALIAS && item->before)
            try_alias(s, item->before, true, item->before);
        if (item->class_->id == CONF_ALIAS && item->after)
            try_alias(s, item->after, false, item->after);
    }
    s->diff.is_brief = false;
    return loses_on_purpose;
}

static void try_samples(struct sampler *s)
{
    const struct conf_diff *changes = s->diff.changes;
    const struct conf_rules *rules = s->diff.impact->after->mail_rules;
    const struct conf_rule *rule;
    bool may_affect_everybody = false;
    size_t domains = 0;

    for (size_t i = 0; i < changes->count; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        may_affect_everybody |= !is_of(item, ADDRESSED_CLASSES | 1u << CONF_ACCOUNT);
        if (is_of(item, 1u << CONF_MAPPING) && item->before && s->own_map_count < MAPPINGS_SAMPLED)
            add_map_of(s, item->before);
    }
    /* A rule may redirect anybody's mail to a recipient that no longer accepts it. */
    if (try_changed_addresses(s) && rules && rules->may_redirect)
        may_affect_everybody = true;
    if (may_affect_everybody)
        try_site(s);
    for (size_t i = 0; (rule = next_changed_rule(s->diff.impact, &i));)
        try_rule(s, rule);
    for (size_t i = 0; i < changes->count && domains < DOMAINS_SAMPLED; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        if (!item->before || !is_of(item, 1u << CONF_MAPPING | 1u << CONF_GATEWAY))
            continue;
        try_domain(s, item->before);
        domains++;
    }
}

void impact_check_deliveries(struct impact *h, const struct conf_diff *changes)
{
    struct sampler s = {.diff = {h, changes}, .directory = h->before->directory};

    arena_init(&s.diff.arena, MTA_FORECAST_ARENA);
    arena_init(&s.diff.scratch, MTA_FORECAST_ARENA);
    arena_init(&s.texts, MTA_FORECAST_ARENA);
    list_init(&s.diff.losses);
    add_local_senders(&s);
    add_partners(&s);
    add_gateways(&s);
    try_samples(&s);
    delivery_diff_warn(&s.diff);
    for (size_t i = 0; i < s.own_map_count; i++)
        address_map_free(&s.own_maps[i]);
    arena_free(&s.texts);
    arena_free(&s.diff.scratch);
    arena_free(&s.diff.arena);
}
