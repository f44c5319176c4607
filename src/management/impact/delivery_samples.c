/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the senders and addresses of the delivery diff (delivery_diff.h). A changed recipient or
 * alias is tried with its own addresses. Any other object may affect everybody, so its change is
 * tried with a sample of the whole site. */
#include "management/impact/delivery_diff.h"

#include "base/compare.h"
#include "conf/directory/index/address_index.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "conf/directory/sample.h"
#include "internet/mixer/address/map.h"

/* Limits on the work for a large site or change. */
enum {
    CHANGED_SAMPLED = 500, /* recipients and aliases */
    KINDS_OF_EDIT = 100,
    SAMPLED_OF_A_CLASS = 50,
    SAMPLED_IN_LARGE_SITE = 12,
    UNITS_SAMPLED = 100,
    ADDRESSES_SAMPLED = 8, /* of one recipient */
    MAPPINGS_SAMPLED = 16,
    SOURCE_SEARCHES = 16,
    SOURCES_SAMPLED = 50, /* in each search */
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
    size_t source_searches;
    size_t kinds_of_edit;
    struct arena texts; /* reset for each recipient */
};

/* ---- senders --------------------------------------------------------------------------------- */

static void add_local_sender(struct sampler *s)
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

static void add_partners(struct sampler *s)
{
    const struct conf_object *connectors[DELIVERY_CONNECTORS];
    const size_t count =
        directory_sample(s->directory, CONF_CONNECTOR, connectors, DELIVERY_CONNECTORS);

    for (size_t i = 0; i < count && i < DELIVERY_CONNECTORS; i++) {
        const struct conf_object *gateway = conf_gateway_behind(s->directory, connectors[i]);

        if (!gateway || gateway->class_->id != CONF_GATEWAY)
            add_remote_sender(&s->diff, connectors[i], false);
    }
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
    if (or_address_parse(slice_str(sample.address), &s->texts, &address, NULL))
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
    bool is_newly_restricted = false;

    for (size_t i = 0; i < conf_count(recipient, "addresses") && i < ADDRESSES_SAMPLED; i++) {
        sample.address = conf_item(recipient, "addresses", i);
        is_newly_restricted |= try_address(s, sample);
        try_internet_forms(s, sample);
    }
    if (recipient->class_->id == CONF_CONTACT) {
        sample.address = conf_recipient_address(recipient);
        try_address(s, sample);
        try_internet_forms(s, sample);
    }
    return is_newly_restricted;
}

/* ---- changed recipients and aliases ---------------------------------------------------------- */

/* Tries the lists, contacts and mailboxes that pass their mail on to the recipient. */
static void try_sources(struct sampler *s, const struct conf_object *recipient)
{
    struct conf_sender sources = {.count = 0};

    if (s->source_searches++ >= SOURCE_SEARCHES)
        return;
    if (conf_find_sources(s->directory, recipient, &sources))
        s->diff.impact->is_out_of_memory = true;
    for (size_t i = 1; i < sources.count && i <= SOURCES_SAMPLED; i++)
        try_recipient(s, sources.objects[i], recipient);
    conf_sender_free(&sources);
}

/* A new alias may take its address from somebody else. It also changes the Internet address by
 * which rules know its owner. */
static void try_alias(struct sampler *s, const struct conf_object *alias, bool is_old,
                      const struct conf_object *cause)
{
    const struct conf_object *owner =
        conf_recipient_at(s->directory, conf_str(alias, "or-address"));

    try_address(s, (struct delivery_sample){.address = conf_str(alias, "internet-address"),
                                            .is_internet = true,
                                            .holder = is_old ? alias : NULL,
                                            .cause = cause});
    if (owner && cause)
        try_recipient(s, owner, cause);
}

static bool is_of(const struct conf_diff_item *item, unsigned classes)
{
    return classes & 1u << item->class_->id;
}

/* A new recipient has no existing address. */
static bool has_existing_address(const struct conf_diff_item *item)
{
    return is_of(item, 1u << CONF_ALIAS) || (is_of(item, ADDRESSED_CLASSES) && item->before);
}

static void try_changed(struct sampler *s, const struct conf_diff_item *item)
{
    if (item->class_->id != CONF_ALIAS) {
        if (try_recipient(s, item->before, item->before))
            try_sources(s, item->before);
        return;
    }
    if (item->before)
        try_alias(s, item->before, true, item->before);
    if (item->after)
        try_alias(s, item->after, false, item->after);
}

static size_t count_values(const json_t *value)
{
    return json_is_array(value) ? json_array_size(value) : value != NULL;
}

/* Names the attributes of `a` that differ in `b`, and whether `b` has more or fewer values. */
static void describe_edit(const struct conf_object *a, const struct conf_object *b, struct buf *out)
{
    if (!a || !b) {
        buf_text(out, a ? "-" : "+");
        return;
    }
    JSON_FOR_MEMBER(name, value, a->json) {
        const json_t *other = json_object_get(b->json, name);

        if (!json_equal(value, other))
            buf_printf(out, " %s%d", name, COMPARE(count_values(value), count_values(other)));
    }
}

/* A sample at even intervals would miss the one disabled mailbox among thousands that only get a
 * new display name. */
static bool is_new_kind_of_edit(struct sampler *s, const struct conf_diff_item *item)
{
    struct impact *h = s->diff.impact;

    if (s->kinds_of_edit == KINDS_OF_EDIT)
        return false;
    arena_reset(&h->arena);
    buf_reset(&h->key);
    buf_printf(&h->key, "edit of a %s", item->class_->name);
    describe_edit(item->before, item->after, &h->key);
    describe_edit(item->after, item->before, &h->key);
    if (!impact_is_first(h, IMPACT_MAIL_STOPPED, buf_view(&h->key)))
        return false;
    s->kinds_of_edit++;
    return true;
}

static void try_changed_recipients(struct sampler *s)
{
    const struct conf_diff *changes = s->diff.changes;
    size_t count = 0, passed = 0, interval;

    for (size_t i = 0; i < changes->count; i++)
        count += has_existing_address(&changes->items[i]);
    interval = 1 + count / CHANGED_SAMPLED;
    for (size_t i = 0; i < changes->count; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        if (!has_existing_address(item))
            continue;
        if (passed++ % interval == 0 || is_new_kind_of_edit(s, item))
            try_changed(s, item);
    }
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

static void try_samples(struct sampler *s)
{
    const struct conf_diff *changes = s->diff.changes;
    const struct conf_rules *rules = s->diff.impact->after->mail_rules;
    bool may_affect_everybody = false;
    size_t domains = 0;

    for (size_t i = 0; i < changes->count; i++) {
        const struct conf_diff_item *item = &changes->items[i];

        may_affect_everybody |= !is_of(item, ADDRESSED_CLASSES);
        if (is_of(item, 1u << CONF_MAPPING) && item->before && s->own_map_count < MAPPINGS_SAMPLED)
            add_map_of(s, item->before);
    }
    try_changed_recipients(s);
    /* A rule may redirect anybody's mail to a recipient that now has a sender restriction. */
    if (s->source_searches > 0 && rules && rules->may_redirect)
        may_affect_everybody = true;
    if (may_affect_everybody)
        try_site(s);
    for (size_t i = 0; i < changes->count && domains < CHANGED_SAMPLED; i++) {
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
    add_local_sender(&s);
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
