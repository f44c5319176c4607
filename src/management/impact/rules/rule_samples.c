/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the senders and recipients with which a rule is tried (rule_preview.h): an example for
 * each value of the condition, and a sample of the site's mailboxes, lists and connectors. */
#include "management/impact/rules/rule_preview.h"

#include "conf/directory/index/gateway.h"
#include "conf/directory/index/served.h"
#include "conf/directory/index/typed_address.h"
#include "conf/directory/sample.h"
#include "route/samples.h"
#include "text/caseless.h"

enum {
    SAMPLED_MAILBOXES = 50,
    SAMPLED_LISTS = 10,
    SAMPLED_MEMBERS = 20,
    SEARCHED_NAMES = 500, /* for a pattern in connector: or mailbox: */
    LARGE_SITE_DIVISOR = 3,
};

static const char stranger[] = "S=Doe; P=Elsewhere; A=Example; C=ZZ";

/* ---- testing a sample ------------------------------------------------------------------------ */

struct mta_route_question rule_question(struct rule_trial *t, const struct rule_party *sender,
                                        const struct rule_party *recipient)
{
    t->envelope.originator.address = sender->address;
    return (struct mta_route_question){.to = &recipient->address,
                                       .from = sender->source,
                                       .content_len = t->size,
                                       .sent_as = &t->envelope,
                                       .at_ms = t->impact->now_ms,
                                       .is_fully_specified = true};
}

static bool selects(struct rule_trial *t, const struct conf_rule *rule, unsigned fields,
                    const struct rule_party *party)
{
    struct arena arena;
    int result;

    arena_init(&arena, MTA_FORECAST_ARENA);
    result = mta_offline_matches(t->impact->route_diff->after, rule_question(t, party, party), rule,
                                 fields, &arena);
    arena_free(&arena);
    t->impact->is_out_of_memory |= result < 0;
    return result > 0;
}

bool rule_value_selects(struct rule_trial *t, const struct filter_term *term,
                        const struct filter_value *value, const struct rule_party *party)
{
    struct filter_value values = value ? *value : *term->values;
    struct filter_term alone = {.field = term->field, .values = &values};
    const struct filter condition = {.terms = &alone};
    const struct conf_rule rule = {.condition = &condition, .values = t->rule->values};

    if (value)
        values.next = NULL;
    return selects(t, &rule, 1u << term->field, party);
}

/* ---- addresses ------------------------------------------------------------------------------- */

static bool parse(const char *text, struct arena *arena, struct or_address *out)
{
    return text && or_address_parse(slice_str(text), arena, out, NULL) == X4_OK;
}

/* An address that is made up from a pattern may exceed the bounds of X.411. */
static bool parse_example(const char *text, struct arena *arena, struct or_address *out)
{
    struct or_name name;
    struct buf unused;
    bool is_valid;

    buf_init(&unused, LIMIT_EVENT_TEXT);
    is_valid = text && or_name_check(slice_str(text), arena, &name, &unused) == X4_OK;
    buf_free(&unused);
    if (is_valid)
        *out = name.address;
    return is_valid;
}

static const char *plausible_value(struct slice attribute)
{
    if (slice_eq(attribute, SLICE_LIT("S")))
        return "Doe";
    return slice_eq(attribute, SLICE_LIT("C")) ? "ZZ" : "Example";
}

/* The preview shows these addresses, so the router's filler "zz" is replaced. */
static const char *space_example(const char *space, struct arena *arena)
{
    const char *example;
    struct buf text;

    if (!space || route_space_example(slice_str(space), arena, &example) != X4_OK)
        return NULL;
    buf_init(&text, LIMIT_ENVELOPE);
    for (struct slice rest = slice_str(example); rest.len > 0;) {
        const struct slice part = slice_take_until(&rest, ';');
        struct slice value = part;
        const struct slice name = slice_take_until(&value, '=');

        if (slice_eq(value, SLICE_LIT("zz")))
            buf_printf(&text, "%.*s=%s", SLICE_ARG(name), plausible_value(slice_trim(name, " ")));
        else
            buf_slice(&text, part);
        buf_text(&text, rest.len > 0 ? ";" : "");
    }
    return arena_keep_str(arena, &text);
}

static const char *map_address(const struct directory *directory, const char *text,
                               struct arena *arena)
{
    const struct conf_typed typed = {text, ADDRESS_HEADING, .is_address = true};
    struct conf_meant meant;
    struct buf unused;
    int error;

    buf_init(&unused, LIMIT_EVENT_TEXT);
    error = conf_meant_address(directory, typed, arena, &meant, &unused);
    buf_free(&unused);
    return error ? NULL : meant.address;
}

/* The first wildcard, or the end of a prefix, is filled up to eight letters. */
static const char *aftn_example(const struct directory *directory, const char *pattern,
                                struct arena *arena)
{
    const size_t head = strcspn(pattern, "*");
    char letters[AFTN_LETTERS + 1] = "ZZZZZZZX";
    size_t end = AFTN_LETTERS;
    const char *mapped;

    memcpy(letters, pattern, head < end ? head : end);
    for (size_t i = strlen(pattern); i > head && end > head; i--) {
        if (pattern[i - 1] != '*')
            letters[--end] = pattern[i - 1];
    }
    mapped = map_address(directory, letters, arena);
    return mapped ? mapped
                  : arena_printf(arena, "OU1=%s; O=AFTN; P=%.2s; A=ICAO; C=XX", letters, letters);
}

/* Returns false if no mail is routed to the connector; the address is then arbitrary. */
static bool sample_recipient(struct impact *h, const struct conf_object *connector,
                             struct arena *arena, struct rule_party *out)
{
    const struct directory *directory = h->after->directory;
    const struct conf_object *gateway = conf_gateway_behind(directory, connector);
    const char *example = NULL;

    *out = (struct rule_party){
        .kind = PARTY_CONNECTOR, .name = conf_dn_leaf(connector->dn), .source = connector->dn};
    if (gateway && gateway->class_->id == CONF_GATEWAY &&
        conf_gateway_sample_address(directory, gateway, arena, &out->address) == X4_OK)
        return true;
    if (conf_count(connector, "aftn-routes"))
        example = aftn_example(directory, conf_item(connector, "aftn-routes", 0), arena);
    else if (conf_count(connector, "address-spaces"))
        example = space_example(conf_item(connector, "address-spaces", 0), arena);
    if (parse_example(example, arena, &out->address))
        return true;
    h->is_out_of_memory |= !parse(stranger, arena, &out->address);
    return false;
}

static bool refuses_originator(struct impact *h, const struct conf_object *connector,
                               const struct or_address *address)
{
    struct conf_sender memory = {.key = NULL};
    const int found =
        conf_has_sender(h->after->directory, connector, "originators", address, &memory);

    conf_sender_free(&memory);
    h->is_out_of_memory |= found < 0;
    return found == 0;
}

/* Mail from a sender whom the connector refuses would bounce before it meets any rule. */
void rule_sample_connector(struct impact *h, const struct conf_object *connector,
                           struct arena *arena, struct rule_party *out)
{
    const struct directory *directory = h->after->directory;
    const struct conf_object *named;
    const char *item;

    sample_recipient(h, connector, arena, out);
    if (!conf_count(connector, "originators") || !refuses_originator(h, connector, &out->address))
        return;
    item = conf_item(connector, "originators", 0);
    named = conf_party_recipient(directory, connector, item);
    parse_example(named ? conf_recipient_address(named) : space_example(item, arena), arena,
                  &out->address);
}

/* Mail from a remote address usually arrives on the connector that leads there. */
static const char *likely_source(struct rule_trial *t, const struct or_address *address)
{
    const struct mta_offline_message message = {.to = address, .at_ms = t->impact->now_ms};
    const struct conf_object *o = NULL;
    struct mta_offline_route route;

    if (mta_offline_route(t->impact->route_diff->after, &message, &t->arena, &route))
        t->impact->is_out_of_memory = true;
    else if (route.chosen.count)
        return route.chosen.items->hop->dn;
    while ((o = directory_next(t->directory, CONF_CONNECTOR, o))) {
        if (!conf_gateway_behind(t->directory, o))
            return o->dn;
    }
    return NULL;
}

/* ---- adding samples -------------------------------------------------------------------------- */

static bool is_listed(const struct rule_side *side, const struct rule_party *party)
{
    for (const struct rule_party *p = side->first; p; p = p->next) {
        if (p->kind != party->kind || p->object != party->object || p->source != party->source)
            continue;
        if (p->object ||
            (strcmp(p->name, party->name) == 0 && or_address_equal(&p->address, &party->address)))
            return true;
    }
    return false;
}

static void add(struct rule_trial *t, struct rule_side *side, struct rule_party party)
{
    struct rule_party *kept;

    if (side == &t->recipients)
        party.source = NULL;
    party.is_selected = selects(t, t->rule, side->fields, &party);
    party.next = NULL;
    if (is_listed(side, &party))
        return;
    kept = arena_alloc(&t->arena, sizeof(*kept));
    if (!kept) {
        t->impact->is_out_of_memory = true;
        return;
    }
    *kept = party;
    *(side->last ? &side->last->next : &side->first) = kept;
    side->last = kept;
}

/* Of several addresses, one that the rule selects is preferred. */
static void add_local(struct rule_trial *t, struct rule_side *side, const struct conf_object *o,
                      bool is_named)
{
    struct rule_party party = {.kind = o->class_->id == CONF_LIST ? PARTY_LIST : PARTY_MAILBOX,
                               .name = conf_dn_leaf(o->dn),
                               .object = o,
                               .is_named = is_named};
    const size_t count = conf_count(o, "addresses");

    for (size_t i = 0; i < count; i++) {
        if (!parse(conf_item(o, "addresses", i), &t->arena, &party.address))
            continue;
        if (i + 1 == count || selects(t, t->rule, side->fields, &party)) {
            add(t, side, party);
            return;
        }
    }
}

static void add_address(struct rule_trial *t, struct rule_side *side, const char *name,
                        const char *address)
{
    const struct conf_object *owner = address ? conf_recipient_at(t->directory, address) : NULL;
    struct rule_party party = {.kind = PARTY_ADDRESS, .name = name, .is_named = true};

    if (owner && owner->class_->id != CONF_CONTACT) {
        add_local(t, side, owner, true);
    } else if (parse_example(address, &t->arena, &party.address)) {
        party.source = likely_source(t, &party.address);
        add(t, side, party);
    } else {
        side->lacks_example = true;
    }
}

static void add_connector(struct rule_trial *t, struct rule_side *side,
                          const struct conf_object *connector, bool is_named)
{
    struct rule_party party;

    if (side == &t->senders)
        rule_sample_connector(t->impact, connector, &t->arena, &party);
    else if (!sample_recipient(t->impact, connector, &t->arena, &party))
        return;
    party.is_named = is_named;
    add(t, side, party);
}

static void add_object(struct rule_trial *t, struct rule_side *side, const struct conf_object *o,
                       bool is_named)
{
    if (o->class_->id == CONF_CONTACT) {
        add_address(t, side, conf_dn_leaf(o->dn), conf_recipient_address(o));
        if (conf_count(o, "addresses"))
            add_address(t, side, conf_dn_leaf(o->dn), conf_item(o, "addresses", 0));
    } else if (o->class_->id != CONF_CONNECTOR) {
        add_local(t, side, o, is_named);
    } else {
        add_connector(t, side, o, is_named);
    }
}

static void add_members(struct rule_trial *t, const struct conf_object *list, size_t *left)
{
    for (size_t i = 0; i < conf_count(list, "members"); i++) {
        const char *item = conf_item(list, "members", i);
        const struct conf_object *member = conf_party_recipient(t->directory, list, item);

        if (*left == 0) {
            t->has_long_list = true;
            return;
        }
        --*left;
        if (!member)
            add_address(t, &t->senders, item, item);
        else if (member->class_->id == CONF_LIST)
            add_members(t, member, left);
        else
            add_object(t, &t->senders, member, true);
    }
}

static void add_matching_name(struct rule_trial *t, enum conf_class_id id,
                              const struct filter_value *pattern)
{
    const struct conf_object *o = NULL;

    for (size_t n = 0; (o = directory_next(t->directory, id, o)); n++) {
        arena_reset(&t->scratch);
        if (filter_value_matches(pattern,
                                 caseless_copy(slice_str(conf_dn_leaf(o->dn)), &t->scratch))) {
            add_object(t, &t->senders, o, false);
            return;
        }
        if (n == SEARCHED_NAMES) {
            t->senders.lacks_example = true;
            return;
        }
    }
}

static const char *internet_example(struct rule_trial *t, struct slice pattern)
{
    struct slice domain = pattern;
    const struct slice local = slice_take_until(&domain, '@');
    const char *filler = slice_eq(domain, SLICE_LIT("*")) ? "elsewhere.example" : "mail";

    return rule_text(t, arena_printf(&t->arena, "%s@%s", rule_fill_wildcards(t, local, "someone"),
                                     rule_fill_wildcards(t, domain, filler)));
}

/* If no gateway of ours maps the address, a partner's gateway may still do so. */
static void add_internet_address(struct rule_trial *t, struct rule_side *side, struct slice pattern)
{
    const char *text = internet_example(t, pattern);
    const char *address = map_address(t->directory, text, &t->arena);
    const char *at = strchr(text, '@');

    if (!address && at)
        address = arena_printf(&t->arena, "DDA:RFC-822=%.*s(a)%s; %s", (int)(at - text), text,
                               at + 1, stranger);
    add_address(t, side, text, address);
}

static void add_value(struct rule_trial *t, struct rule_side *side, const struct filter_term *term,
                      const struct filter_value *v)
{
    const struct conf_rule_value *meaning = &t->rule->values[v->index];
    const char *text = rule_text(t, arena_str(&t->arena, v->text));

    if (term->field == CONF_RULE_FROM_MEMBER_OF)
        add_members(t, meaning->owner, &(size_t){SAMPLED_MEMBERS});
    else if (meaning->owner)
        add_object(t, side, meaning->owner, true);
    else if (term->field == CONF_RULE_CONNECTOR)
        add_matching_name(t, CONF_CONNECTOR, v);
    else if (term->field == CONF_RULE_MAILBOX)
        add_matching_name(t, CONF_MAILBOX, v);
    else if (meaning->is_internet)
        add_internet_address(t, side, v->text);
    else if (meaning->is_aftn)
        add_address(t, side, text, aftn_example(t->directory, text, &t->arena));
    else if (meaning->key)
        add_address(t, side, text, text);
    else if (meaning->space && strcmp(text, "*") != 0)
        add_address(t, side, text, space_example(text, &t->arena));
}

static void add_sample(struct rule_trial *t, enum party_kind kind, enum conf_class_id id,
                       size_t most)
{
    const struct conf_object *objects[SAMPLED_MAILBOXES];

    if (rule_site_is_large(t) && kind != PARTY_CONNECTOR)
        most /= LARGE_SITE_DIVISOR;
    t->totals[kind] = directory_sample(t->directory, id, objects, most);
    t->is_sampled[kind] = t->totals[kind] > most;
    for (size_t i = 0; i < most && i < t->totals[kind]; i++) {
        add_object(t, &t->recipients, objects[i], false);
        if (kind != PARTY_LIST)
            add_object(t, &t->senders, objects[i], false);
    }
}

static void add_made_up(struct rule_trial *t)
{
    struct rule_party party = {.kind = PARTY_UNKNOWN,
                               .name = "an unknown local name",
                               .address = t->impact->after->rule_copier.address};
    const char *copier = rule_text(t, or_address_text(&party.address, OR_TEXT_A, &t->arena));
    const char *site =
        strchr(copier, ';'); /* The copier is a surname in the site's address space. */

    if (site && parse(arena_printf(&t->arena, "S=no-such-name%s", site), &t->arena, &party.address))
        add(t, &t->recipients, party);
    party = (struct rule_party){.kind = PARTY_STRANGER, .name = "any other domain"};
    if (!parse(stranger, &t->arena, &party.address))
        return;
    party.source = likely_source(t, &party.address);
    add(t, &t->senders, party);
    add(t, &t->recipients, party);
}

/* Mail in the name of a local mailbox or list reaches the rules only from our own gateways, or from
 * a connector whose originators allow the sender. */
static bool may_send_as(struct rule_trial *t, const char *source, const struct rule_party *sender)
{
    const struct directory *directory = t->impact->after->directory;
    const struct conf_object *connector = directory_find(directory, source);

    if (!sender->object || !connector)
        return true;
    if (conf_count(connector, "originators"))
        return !refuses_originator(t->impact, connector, &sender->address);
    return conf_gateway_behind(directory, connector) != NULL;
}

/* A rule against spoofing names a sender together with a connector that the sender does not use. */
static void add_unlikely_source(struct rule_trial *t)
{
    const struct rule_party *connector = NULL;
    const struct rule_party *sender = NULL;
    struct rule_party party;

    for (const struct rule_party *p = t->senders.first; p; p = p->next) {
        if (p->is_selected)
            return;
    }
    for (const struct rule_party *p = t->senders.first; p; p = p->next) {
        if (!sender &&
            selects(t, t->rule, 1u << CONF_RULE_FROM | 1u << CONF_RULE_FROM_MEMBER_OF, p))
            sender = p;
    }
    for (const struct rule_party *p = t->senders.first; sender && p; p = p->next) {
        if (!connector && p->source && selects(t, t->rule, 1u << CONF_RULE_CONNECTOR, p) &&
            may_send_as(t, p->source, sender))
            connector = p;
    }
    if (!connector)
        return;
    party = (struct rule_party){.kind = PARTY_ADDRESS,
                                .address = sender->address,
                                .source = connector->source,
                                .is_named = true};
    party.name = rule_text(
        t, arena_printf(&t->arena, "%s via %s", sender->name, conf_dn_leaf(party.source)));
    add(t, &t->senders, party);
}

void rule_choose_parties(struct rule_trial *t)
{
    t->senders.fields = SENDER_FIELDS;
    t->recipients.fields = RECIPIENT_FIELDS;
    RULE_TERMS(term, t->rule) {
        TERM_VALUES(v, term)
            add_value(t, term->field == CONF_RULE_TO ? &t->recipients : &t->senders, term, v);
    }
    add_sample(t, PARTY_MAILBOX, CONF_MAILBOX, SAMPLED_MAILBOXES);
    add_sample(t, PARTY_LIST, CONF_LIST, SAMPLED_LISTS);
    add_sample(t, PARTY_CONNECTOR, CONF_CONNECTOR, SAMPLED_CONNECTORS);
    add_made_up(t);
    add_unlikely_source(t);
}
