/* SPDX-License-Identifier: Apache-2.0 */
/* Supplies the facts that the conditions of mail rules test, and skips the matching rules that must
 * not apply: those that would stop a distress message, or lead to where the mail already was. */
#include "mta/routing/rule_search.h"

#include "conf/directory/index/served.h"
#include "mta/config/blank_admd.h"
#include "mta/config/restrictions.h"
#include "mta/core/state.h"
#include "mts/label.h"

/* ---- facts ----------------------------------------------------------------------------------- */

static struct mta_party find_party(struct mta_rule_search *s, const struct or_address *address)
{
    struct mta_party party;

    if (mta_find_party(s->mta->settings, &(struct or_name){.address = *address}, s->arena,
                       &party)) {
        s->mail.error = X4_ENOMEM;
        return (struct mta_party){.key = ""};
    }
    return party;
}

static const struct conf_object *find_owner(void *search, const struct or_address *address)
{
    struct mta_rule_search *s = search;
    const struct mta_settings *settings = s->mta->settings;
    const bool is_recipient = address == s->mail.to.address;

    if (is_recipient && s->destination->mailbox)
        return s->destination->mailbox;
    if (is_recipient && !settings->has_lists && !settings->has_contacts)
        return NULL;
    return find_party(s, address).object;
}

static const char *submitting_mailbox(struct mta_rule_search *s)
{
    const struct conf_object *owner;

    if (*s->source || !s->mail.from.address)
        return NULL;
    owner = find_owner(s, s->mail.from.address);
    return owner && owner->class_->id == CONF_MAILBOX ? conf_dn_leaf(owner->dn) : NULL;
}

static const char *content_type(struct mta_rule_search *s)
{
    const char *kept;
    struct buf text;

    buf_init(&text, MTA_ARENA);
    mts_content_type_print(&s->envelope->content_type, &text);
    kept = arena_keep_str(s->arena, &text);
    if (!kept)
        s->mail.error = X4_ENOMEM;
    return kept;
}

static const char *classification(const struct mta_rule_search *s)
{
    static const char *const by_rank[] = {"none",         "unmarked", "unclassified", "restricted",
                                          "confidential", "secret",   "top-secret"};
    struct mts_marking marking = mts_marking_of(&s->envelope->extensions);

    mts_marking_add_envelope(&marking, &s->recipient->extensions, true);
    return (size_t)marking.rank < sizeof(by_rank) / sizeof(*by_rank) ? by_rank[marking.rank]
                                                                     : "other";
}

/* Only an address in our own domain is "unknown". Otherwise a catch-all mailbox would also swallow
 * the outbound mail of a user who has mistyped a partner's domain. */
static const char *recipient_kind(struct mta_rule_search *s)
{
    const struct or_address *to = &s->recipient->name.address;
    struct mta_destination *destination = s->destination;

    if (find_owner(s, to))
        return "local";
    if (!destination->has_route)
        destination->route = mta_find_route(s->mta, &s->route_query);
    destination->has_route = true;
    if (destination->route.queue)
        return "remote";
    switch (destination->route.why) {
    case MTA_ROUTE_NOMEM: s->mail.error = X4_ENOMEM; return NULL;
    case MTA_ROUTE_NOT_SHARED:
    case MTA_ROUTE_NOT_HERE: return "unknown";
    case MTA_ROUTE_UNKNOWN:
        return mta_is_in_domain(to, &s->mta->settings->identity.gdi) ? "unknown" : "unroutable";
    case MTA_ROUTE_BACK: return "unroutable";
    default: return "remote"; /* There is a route, although this message may not take it. */
    }
}

static const char *read_field(void *search, enum conf_rule_field field)
{
    struct mta_rule_search *s = search;

    switch (field) {
    case CONF_RULE_PRIORITY: return mta_priority_name((int)s->envelope->priority);
    case CONF_RULE_CONNECTOR: return *s->source ? conf_dn_leaf(s->source) : NULL;
    case CONF_RULE_CONTENT_TYPE: return content_type(s);
    case CONF_RULE_MAILBOX: return submitting_mailbox(s);
    case CONF_RULE_LABEL: return classification(s);
    case CONF_RULE_RECIPIENT: return recipient_kind(s);
    default: return NULL;
    }
}

/* ---- where the mail has been ----------------------------------------------------------------- */

static bool is_party(struct mta_rule_search *s, const struct or_name *name, const char *key)
{
    return strcmp(find_party(s, &name->address).key, key) == 0;
}

static struct ber_list read_history(struct mta_rule_search *s, const struct ber_list *extensions,
                                    int number)
{
    struct ber_list history;
    const int error = mts_extension_get(extensions, number, s->arena, &history);

    if (error == X4_ENOMEM)
        s->mail.error = error;
    return error ? (struct ber_list){.count = 0} : history;
}

static bool is_or_was(struct mta_rule_search *s, const struct mts_recipient *recipient,
                      const char *key)
{
    const struct ber_list steps =
        read_history(s, &recipient->extensions, MTS_EXT_REDIRECTION_HISTORY);

    BER_FOR(const struct mts_redirection, step, steps) {
        if (is_party(s, &step->intended.name, key))
            return true;
    }
    return is_party(s, &recipient->name, key);
}

bool mta_rule_search_has_reached_target(struct mta_rule_search *s, const struct conf_rule *rule)
{
    const char *target = find_party(s, &rule->target_name.address).key;
    const struct ber_list lists =
        read_history(s, &s->envelope->extensions, MTS_EXT_DL_EXPANSION_HISTORY);

    /* This runs for each recipient, and a peer may send a history of any length. */
    for (size_t i = 0; i < lists.count && i < MTA_LIST_DEPTH; i++) {
        if (is_party(s, &BER_ITEM(lists, struct mts_dl_expansion, i)->name, target))
            return true;
    }
    for (const struct mta_redirectors *r = s->redirectors; r; r = r->before) {
        if (is_or_was(s, r->recipient, target))
            return true;
    }
    return is_or_was(s, s->recipient, target);
}

/* ---- the search ------------------------------------------------------------------------------ */

bool mta_is_internet_source(const struct mta *mta, const char *source)
{
    const struct directory *directory = mta->settings->directory;
    const struct conf_object *connector = *source ? directory_find(directory, source) : NULL;
    const struct conf_object *gateway =
        connector ? conf_gateway_behind(directory, connector) : NULL;

    return gateway && gateway->class_->id == CONF_GATEWAY;
}

bool mta_accepts_distress_from(const struct mta *mta, const char *source)
{
    return mta->settings->has_air_traffic && !mta_is_internet_source(mta, source);
}

/* Internet mail carries no air traffic messages, and anybody can begin a text with "PRI: SS". On a
 * site with air traffic, any other source may relay a real distress message, even a malformed
 * one. */
static bool is_protected_distress(const struct mta_rule_search *s)
{
    return s->is_distress && !mta_is_internet_source(s->mta, s->source);
}

/* Only the first matching redirect rule counts, even when the mail has reached its target. A later
 * rule that matches the same sender would otherwise take the mail away from there. */
static bool applies(struct mta_rule_search *s, const struct conf_rule *rule)
{
    if (!rule->applies_to_distress && is_protected_distress(s)) {
        if (!s->skipped)
            s->skipped = rule;
        return false;
    }
    if (rule->action == CONF_COPY)
        return !is_party(s, &s->recipient->name, find_party(s, &rule->target_name.address).key);
    if (rule->action != CONF_REDIRECT)
        return true;
    if (s->has_reached_target)
        return false;
    if (!mta_rule_search_has_reached_target(s, rule))
        return true;
    s->has_reached_target = !s->mail.is_uncertain;
    return false;
}

static void begin(struct mta_rule_search *s)
{
    const struct or_address *originator = &s->envelope->originator.address;
    const int64_t at_ms = s->route_query.at_ms;

    s->mail =
        (struct conf_rule_mail){.rules = s->mta->settings->mail_rules,
                                .arena = s->arena,
                                .now_ms = at_ms ? at_ms : mta_wall(s->mta),
                                .size = s->size,
                                .sender = &s->mta->settings->senders[0],
                                .content_type = &s->envelope->content_type,
                                .unknown_fields = s->unknown_fields,
                                .from.address = or_address_absent(originator) ? NULL : originator,
                                .to.address = &s->recipient->name.address,
                                .read_field = read_field,
                                .find_owner = find_owner,
                                .ctx = s};
}

const struct conf_rule *mta_rule_search_next(struct mta_rule_search *s)
{
    if (!s->rule)
        begin(s);
    do
        s->rule = conf_rules_next_match(&s->mail, s->rule);
    while (s->rule && !applies(s, s->rule));
    return s->rule;
}

bool mta_rule_search_test(struct mta_rule_search *s, const struct conf_rule *rule)
{
    begin(s);
    return conf_rule_matches(rule, &s->mail);
}
