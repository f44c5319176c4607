/* SPDX-License-Identifier: Apache-2.0 */
/* Routes a sample address before and after the change, and adds a line to the routing diff for each
 * kind of message whose route or backup route differs (route_diff.h). */
#include "management/impact/routes/route_diff.h"

#include "base/hash.h"
#include "base/units.h"
#include "conf/schema/dn.h"
#include "route/samples.h"

#include <stdlib.h>

enum { ARENA_MAX = 256 * MIB };

/* A dummy address that represents all senders not listed in accept-from or reject-from. */
static const char unlisted_sender[] = "S=zz; A=zz; C=zz";

struct route_diff *route_diff_new(struct impact *h, const struct mta *mta)
{
    struct route_diff *d = malloc(sizeof(*d));

    if (!d)
        return NULL;
    *d = (struct route_diff){.impact = h,
                             .mta = mta,
                             .before = mta_offline_router_new(mta, h->before),
                             .after = mta_offline_router_new(mta, h->after),
                             .at_ms = h->now_ms,
                             .seen = json_object()};
    arena_init(&d->texts, ARENA_MAX);
    arena_init(&d->arena, ARENA_MAX);
    if (!d->before || !d->after || !d->seen)
        route_diff_finish(&d);
    return d;
}

json_t *route_diff_finish(struct route_diff **diff)
{
    struct route_diff *d = *diff;
    json_t *result = route_lines_finish(d);

    *diff = NULL;
    mta_offline_router_free(&d->before);
    mta_offline_router_free(&d->after);
    json_decref(d->seen);
    station_cache_free(&d->stations);
    arena_free(&d->texts);
    arena_free(&d->arena);
    free(d->letter_rows);
    free(d);
    return result;
}

bool route_diff_is_new(struct route_diff *d, const char *text)
{
    if (text && json_object_get(d->seen, text))
        return false;
    if (!text || json_object_set_new_nocheck(d->seen, text, json_true()) != 0)
        d->impact->is_out_of_memory = true;
    return text != NULL;
}

bool route_diff_is_ok(struct route_diff *d, int error)
{
    if (error == X4_ENOMEM)
        d->impact->is_out_of_memory = true;
    else if (error)
        d->is_incomplete = true;
    return error == X4_OK;
}

/* ---- comparing two routes -------------------------------------------------------------------- */

static const char *dn_after_change(const struct route_diff *d, const char *before)
{
    const struct impact *h = d->impact;

    return h->renamed && conf_dn_equal(before, h->renamed->dn) ? h->renamed_to->dn : before;
}

bool route_diff_is_same_object(const struct route_diff *d, const char *before, const char *after)
{
    return conf_dn_equal(dn_after_change(d, before), after);
}

static int compare_dn(const void *dn, const void *candidate)
{
    return conf_dn_compare(dn, ((const struct mta_offline_candidate *)candidate)->hop->dn);
}

const struct mta_offline_candidate *route_diff_find_chosen(const struct route_diff *d,
                                                           const struct mta_offline_route *after,
                                                           const char *dn_before)
{
    if (after->chosen.count == 0)
        return NULL;
    return bsearch(dn_after_change(d, dn_before), after->chosen.items, after->chosen.count,
                   sizeof(*after->chosen.items), compare_dn);
}

static bool has_same_connectors(const struct route_diff *d, const struct mta_offline_route *before,
                                const struct mta_offline_route *after)
{
    for (size_t i = 0; i < before->chosen.count; i++) {
        if (!route_diff_find_chosen(d, after, before->chosen.items[i].hop->dn))
            return false;
    }
    return before->chosen.count == after->chosen.count;
}

bool route_diff_is_same_route(const struct route_diff *d, const struct route_outcome *o)
{
    const struct conf_object *was = o->before.recipient;
    const struct conf_object *is = o->after.recipient;

    if (was || is)
        return was && is && route_diff_is_same_object(d, was->dn, is->dn);
    return has_same_connectors(d, &o->before, &o->after);
}

static uint64_t hash_route(uint64_t hash, const struct mta_offline_route *route)
{
    if (route->recipient)
        hash = hash_caseless(hash, slice_str(route->recipient->dn));
    for (size_t i = 0; i < route->chosen.count; i++)
        hash = hash_caseless(hash, slice_str(route->chosen.items[i].hop->dn));
    return hash_unit(hash, 0);
}

static uint64_t hash_destinations(const struct route_outcome *o)
{
    return hash_route(hash_route(HASH_START, &o->before), &o->after);
}

static uint64_t hash_backups(const struct route_outcome *o)
{
    const uint64_t hash = hash_route(HASH_START, &o->after);

    return hash_route(hash_route(hash, &o->backup_before), &o->backup_after);
}

static uint64_t hash_condition(uint64_t hash, const struct route_outcome *o)
{
    return hash_unit(hash_octets(hash, slice_str(o->sender)), o->size);
}

/* A part of an address space may move between the same connectors as the rest, and be alone in
 * needing a warning about the cost. */
static uint64_t hash_outcome(const struct route_diff *d, const struct route_outcome *o)
{
    return hash_unit(hash_condition(hash_destinations(o), o), route_costs_more(d, o));
}

static bool has_found(const struct route_findings *findings, uint64_t outcome)
{
    for (size_t i = 0; findings && i < findings->count; i++) {
        if (findings->outcomes[i] == outcome)
            return true;
    }
    return false;
}

/* Suppresses duplicates, because a wider sample or another changed object may have produced the
 * same line. */
static bool is_new_line(struct route_diff *d, const struct route_sample *sample, uint64_t outcome)
{
    if (has_found(sample->wider, outcome))
        return false;
    return route_diff_is_new(d, arena_printf(&d->arena, "line %s %llx", route_sample_key(sample),
                                             (unsigned long long)outcome));
}

/* ---- the kinds of message that are tried ----------------------------------------------------- */

struct condition {
    const char *item;   /* an entry of accept-from or reject-from */
    const char *sender; /* the address or address space that the entry resolves to */
    uint64_t size;
};

struct comparison {
    struct route_diff *diff;
    const struct or_address *to_before, *to_after; /* NULL if the AFTN address cannot be mapped */
    struct route_outcome plain;                    /* result for a message without restrictions */
    struct condition conditions[ROUTE_CONDITIONS];
    size_t condition_count;
    struct route_findings findings;
};

static bool add_condition(struct comparison *c, struct condition condition)
{
    for (size_t i = 0; i < c->condition_count; i++) {
        if (c->conditions[i].size == condition.size &&
            slice_eq(slice_str(c->conditions[i].sender), slice_str(condition.sender)))
            return true;
    }
    if (c->condition_count == ROUTE_CONDITIONS)
        return false;
    c->conditions[c->condition_count++] = condition;
    return true;
}

static bool has_item(const struct conf_object *connector, const char *attribute, const char *item)
{
    const json_t *items = connector ? conf_value(connector, attribute) : NULL;

    JSON_FOR(other, items) {
        if (strcmp(json_string_value(other), item) == 0)
            return true;
    }
    return false;
}

/* All senders in one list are routed alike, so it is enough to try those that the change adds or
 * removes, and a few of the rest. `own` is the configuration that contains the connector, and
 * `other` is the configuration it is compared with. */
static void add_senders(struct comparison *c, const struct mta_settings *own,
                        const struct mta_settings *other, const struct conf_object *connector,
                        const char *attribute)
{
    enum { ALWAYS_TRIED = 4 };
    const struct conf_object *counterpart = directory_find(other->directory, connector->dn);
    const bool is_unchanged = counterpart && !conf_differs(connector, counterpart, attribute);

    for (size_t i = 0; i < conf_count(connector, attribute); i++) {
        const char *item = conf_item(connector, attribute, i);
        const char *sender = conf_party_address(own->directory, connector, item);

        if (i >= ALWAYS_TRIED && is_unchanged)
            return;
        if (!sender)
            continue;
        if (i >= ALWAYS_TRIED && has_item(counterpart, attribute, item))
            continue;
        if (!add_condition(c, (struct condition){item, sender})) {
            c->diff->is_incomplete |= !is_unchanged;
            return;
        }
    }
}

static void add_conditions(struct comparison *c, const struct mta_settings *own,
                           const struct mta_settings *other, const struct mta_offline_route *route)
{
    for (size_t i = 0; i < route->considered.count; i++) {
        const struct mta_next_hop *hop = route->considered.items[i].hop;

        if (hop->size_limit)
            add_condition(c, (struct condition){.size = hop->size_limit + 1});
        if (!hop->restricted || c->condition_count == ROUTE_CONDITIONS)
            continue;
        if (conf_count(hop->restricted, "accept-from"))
            add_condition(c, (struct condition){.sender = unlisted_sender});
        add_senders(c, own, other, hop->restricted, "reject-from");
        add_senders(c, own, other, hop->restricted, "accept-from");
    }
}

/* ---- asking the router ----------------------------------------------------------------------- */

static const struct or_address *read_address(struct route_diff *d, const char *text)
{
    struct or_address *address = arena_alloc(&d->arena, sizeof(*address));
    const int error =
        address ? or_address_parse(slice_str(text), &d->arena, address, NULL) : X4_ENOMEM;

    return route_diff_is_ok(d, error) ? address : NULL;
}

static bool query_router(struct route_diff *d, struct mta_offline_router *router,
                         const struct mta_offline_message *message, struct mta_offline_route *out)
{
    if (message->to)
        return route_diff_is_ok(d, mta_offline_route(router, message, &d->arena, out));
    *out = (struct mta_offline_route){.why = MTA_ROUTE_UNKNOWN};
    return true;
}

/* Returns the connector whose failure shows the backup route before the change. If several
 * connectors shared the mail, it is the one that is now the main route. If none of them is, the
 * result is NULL, and they all count as backup routes. */
static const struct mta_next_hop *old_main_hop(const struct route_diff *d,
                                               const struct route_outcome *o)
{
    const struct mta_offline_candidates *chosen = &o->before.chosen;

    if (chosen->count == 1)
        return chosen->items->hop;
    for (size_t i = 0; i < chosen->count; i++) {
        if (route_diff_is_same_object(d, chosen->items[i].hop->dn, o->main->dn))
            return chosen->items[i].hop;
    }
    return NULL;
}

/* A disabled connector keeps its mail without ever failing. */
static bool can_fail(const struct mta_offline_route *route)
{
    return route->chosen.count && !route->chosen.items->hop->closed;
}

/* Routes the message again in both configurations, with its main connector down. That is not needed
 * if several connectors now share the mail, because they are backup routes for each other. */
static bool query_backups(struct comparison *c, struct mta_offline_message before,
                          struct mta_offline_message after, struct route_outcome *o)
{
    struct route_diff *d = c->diff;

    o->main = NULL;
    o->backup_before = o->backup_after = (struct mta_offline_route){.why = MTA_ROUTE_UNKNOWN};
    if (!can_fail(&o->after) || o->after.chosen.count > 1)
        return true;
    o->main = after.failed = o->after.chosen.items->hop;
    before.failed = old_main_hop(d, o);
    if (can_fail(&o->before) && !query_router(d, d->before, &before, &o->backup_before))
        return false;
    if (!query_router(d, d->after, &after, &o->backup_after))
        return false;
    add_conditions(c, d->impact->after, d->impact->before, &o->backup_after);
    add_conditions(c, d->impact->before, d->impact->after, &o->backup_before);
    c->findings.outcomes[c->findings.count++] = hash_condition(hash_backups(o), o);
    return true;
}

/* Routes the message in both configurations. Any sender or size restrictions of the matching
 * connectors are added to the conditions to try. */
static bool query_both_routers(struct comparison *c, const struct or_address *sender,
                               struct route_outcome *o)
{
    struct route_diff *d = c->diff;
    const struct mta_offline_message before = {c->to_before, sender, o->size, d->at_ms};
    const struct mta_offline_message after = {c->to_after, sender, o->size, d->at_ms};

    if (!query_router(d, d->before, &before, &o->before) ||
        !query_router(d, d->after, &after, &o->after))
        return false;
    add_conditions(c, d->impact->after, d->impact->before, &o->after);
    add_conditions(c, d->impact->before, d->impact->after, &o->before);
    c->findings.outcomes[c->findings.count++] = hash_outcome(d, o);
    return query_backups(c, before, after, o);
}

/* A restriction is meant to keep mail off a connector, so only unrestricted mail gets a warning. A
 * part of an address space may need that warning even if the rest does not. */
static void compare_backups(struct comparison *c, const struct route_outcome *o)
{
    struct route_diff *d = c->diff;
    enum impact_kind warning = IMPACT_KINDS;

    if (has_same_connectors(d, &o->backup_before, &o->backup_after))
        return;
    if (o == &c->plain && !c->findings.has_warned_of_backup)
        warning = route_warn_of_backup(d, o);
    c->findings.has_warned_of_backup |= warning != IMPACT_KINDS;
    if (is_new_line(d, o->sample, hash_condition(hash_backups(o), o)))
        route_lines_add_backup(d, o, warning);
}

static void compare_plain(struct comparison *c)
{
    const struct route_outcome *o = &c->plain;
    enum impact_kind warning = IMPACT_KINDS;

    if (route_diff_is_same_route(c->diff, o))
        return;
    if (!is_new_line(c->diff, o->sample, hash_outcome(c->diff, o)))
        return;
    if (!c->findings.has_warned)
        warning = route_warn_of_change(c->diff, o);
    c->findings.has_warned |= warning != IMPACT_KINDS;
    route_lines_add_change(c->diff, o, warning);
}

/* Returns a sender address that matches an entry of accept-from or reject-from. The entry is either
 * a recipient's address or an address space. */
static const char *example_sender(struct route_diff *d, const struct condition *condition)
{
    const char *example = condition->sender;

    if (!condition->item || condition->item != condition->sender)
        return example;
    if (conf_recipient_at(d->impact->after->directory, example))
        return example;
    if (!route_diff_is_ok(d, route_space_example(slice_str(example), &d->arena, &example)))
        return NULL;
    return example;
}

static void compare_restricted(struct comparison *c, const struct condition *condition)
{
    struct route_diff *d = c->diff;
    const char *sender = condition->sender ? example_sender(d, condition) : NULL;
    const struct or_address *from = sender ? read_address(d, sender) : NULL;
    struct route_outcome o = c->plain;
    enum impact_kind warning;

    o.is_unlisted = condition->sender == unlisted_sender;
    o.sender = o.is_unlisted ? unlisted_sender : condition->item;
    o.sender_address = sender;
    o.size = condition->size;
    if (condition->sender && !from)
        return;
    if (!query_both_routers(c, from, &o))
        return;
    if (hash_backups(&o) != hash_backups(&c->plain))
        compare_backups(c, &o);
    if (hash_destinations(&o) == hash_destinations(&c->plain))
        return;
    warning = route_warn_of_bypass(d, &c->plain, &o);
    if (route_diff_is_same_route(d, &o))
        return;
    if (is_new_line(d, o.sample, hash_outcome(d, &o)))
        route_lines_add_change(d, &o, warning);
}

/* Maps the sample's AFTN address to an O/R address. Returns NULL if it cannot be mapped. */
static const struct or_address *map_letters(struct comparison *c, const struct mta_settings *s,
                                            struct amhs_mapped *out)
{
    struct route_diff *d = c->diff;
    const int error = amhs_to_or(conf_aftn_edition(s->directory, d->at_ms).tables,
                                 slice_str(c->plain.sample->example), &d->arena, out);

    d->impact->is_out_of_memory |= error == X4_ENOMEM;
    return error ? NULL : &out->name.address;
}

static void note_remapping(struct comparison *c, const struct amhs_mapped *was,
                           const struct amhs_mapped *is)
{
    struct route_diff *d = c->diff;

    if (!c->to_before)
        return;
    if (c->to_after && or_address_equal(c->to_before, c->to_after))
        return;
    c->plain.domain = was->rows[AMHS_DOMAINS];
    c->plain.remapped = route_diff_describe_remapping(d, is);
}

struct route_findings route_diff_compare(struct route_diff *d, const struct route_sample *sample)
{
    struct comparison c = {.diff = d, .plain.sample = sample};
    struct amhs_mapped was, is;

    arena_reset(&d->arena);
    c.findings.has_warned = sample->wider && sample->wider->has_warned;
    c.findings.has_warned_of_backup = sample->wider && sample->wider->has_warned_of_backup;
    if (sample->scope == SCOPE_LETTERS || amhs_is_aftn_address(slice_str(sample->example))) {
        c.to_before = map_letters(&c, d->impact->before, &was);
        c.to_after = map_letters(&c, d->impact->after, &is);
        note_remapping(&c, &was, &is);
    } else {
        c.to_before = c.to_after = read_address(d, sample->example);
    }
    c.plain.to = c.to_before;
    if (!query_both_routers(&c, NULL, &c.plain))
        return c.findings;
    c.findings.is_local =
        c.plain.before.why == MTA_ROUTE_NOT_SHARED || c.plain.after.why == MTA_ROUTE_NOT_SHARED;
    compare_plain(&c);
    route_warn_of_plain_text(d, &c.plain);
    route_warn_of_closure(d, &c.plain);
    compare_backups(&c, &c.plain);
    for (size_t i = 0; i < c.condition_count; i++)
        compare_restricted(&c, &c.conditions[i]);
    return c.findings;
}
