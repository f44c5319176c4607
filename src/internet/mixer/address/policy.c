/* SPDX-License-Identifier: Apache-2.0 */
/* Checks who may send through the gateway and to where (allow-from, relay-from, local-domains,
 * trusted-gateways), so that it is no open relay. The texts of all refusals and the names of the
 * mapping rules are here too. */
#include "base/scan.h"
#include "internet/mixer/address/internal.h"
#include "route/route.h"

/* X.411 NonDeliveryReasonCode and NonDeliveryDiagnosticCode */
enum { UNABLE_TO_TRANSFER = 1, UNRECOGNISED_NAME = 0, NO_BILATERAL_AGREEMENT = 17 };

#define UNKNOWN(code, subject, detail, text)                                                       \
    {                                                                                              \
        code, 5, subject, detail, UNABLE_TO_TRANSFER, UNRECOGNISED_NAME, text                      \
    }
#define DENIED(text)                                                                               \
    {                                                                                              \
        550, 5, 7, 1, UNABLE_TO_TRANSFER, NO_BILATERAL_AGREEMENT, text                             \
    }

const struct address_refusal address_malformed =
    UNKNOWN(553, 1, 3, "the address is not well-formed");
const struct address_refusal address_too_long =
    UNKNOWN(553, 1, 3, "the address is too long for X.400");
const struct address_refusal address_not_ascii =
    UNKNOWN(550, 6, 7, "a non-ASCII local part requires an alias under the gateway's O/R address");
const struct address_refusal address_unknown =
    UNKNOWN(550, 1, 1, "the address does not map to a valid O/R address");
const struct address_refusal address_leads_back =
    UNKNOWN(550, 1, 1, "nobody on the Internet has this address: it leads back to X.400");
const struct address_refusal address_encapsulated =
    DENIED("relaying to an encapsulated address is not allowed");
const struct address_refusal address_not_ours = DENIED("the domain is not mapped to X.400");
static const struct address_refusal bad_sender = DENIED("this sender may not send to X.400");
static const struct address_refusal bad_originator =
    DENIED("this originator may not send to the Internet through this gateway");
static const struct address_refusal no_memory = {451, 4, 3, 0, 0, -1, "out of memory"};

static const struct {
    const char *name, *text;
} rules[] = {
    [ADDRESS_BY_NONE] = {"none", "no rule applies"},
    [ADDRESS_BY_ALIAS] = {"alias", "the address matches an alias"},
    [ADDRESS_BY_SHORT] = {"short-address", "the gateway uses a stored short address because the "
                                           "O/R address does not fit in a local part, or would "
                                           "need quotes"},
    [ADDRESS_BY_IMCEA] = {"imcea", "the address uses Exchange (IMCEA) encapsulation"},
    [ADDRESS_BY_LOCAL_PART] = {"local-part", "the local part contains the whole O/R address"},
    [ADDRESS_BY_TABLE] = {"mapping", "the domain is mapped to an O/R address prefix"},
    [ADDRESS_BY_PREFERRED_GATEWAY] = {"preferred-gateway", "replies go through another gateway"},
    [ADDRESS_BY_DDA] = {"dda", "a domain-defined attribute holds the Internet address"},
    [ADDRESS_BY_POSTMASTER] = {"postmaster",
                               "mail to this address goes to the gateway's postmaster"},
    [ADDRESS_BY_NULL_SENDER] = {"null-sender",
                                "the address represents the null sender; mail to it is discarded"},
};

const char *address_rule_name(enum address_rule rule)
{
    return rules[rule].name;
}

const char *address_rule_text(enum address_rule rule)
{
    return rules[rule].text;
}

/* The domain itself is tested first and then its parents. The first one that the configuration
 * names decides. */
bool address_is_x400_domain(const struct address_map *map, struct slice domain)
{
    for (; domain.len; slice_take_until(&domain, '.')) {
        if (address_find(map, ADDRESS_LOCAL_DOMAINS, domain))
            return false;
        if (slice_eq_nocase(domain, map->domain) || address_find(map, ADDRESS_DOMAIN_TO_OR, domain))
            return true;
    }
    return false;
}

bool address_is_in_own_domain(const struct address_map *map, struct slice internet)
{
    struct address_mailbox mailbox;
    struct arena arena;
    bool is_own;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_own = address_mailbox_parse(internet, &arena, &mailbox) == X4_OK &&
             (slice_eq_nocase(mailbox.domain, map->domain) ||
              address_find_domain(map, ADDRESS_DOMAIN_TO_OR, mailbox.domain));
    arena_free(&arena);
    return is_own;
}

bool address_is_for_x400(const struct address_map *map, struct slice internet)
{
    struct address_mailbox mailbox;
    struct arena arena;
    bool is_for_x400;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_for_x400 = address_mailbox_parse(internet, &arena, &mailbox) == X4_OK &&
                  address_is_x400_domain(map, mailbox.domain);
    arena_free(&arena);
    return is_for_x400;
}

bool address_allows_all(const struct address_map *map)
{
    return map->rows[ADDRESS_ALLOW_FROM].count == 0;
}

int address_check_trusted(const struct address_map *map, const struct or_address *x400,
                          bool *trusted)
{
    struct route_candidates spaces = {0};
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = route_lookup(map->trusted_gateways, x400, &arena, &spaces);
    *trusted = spaces.count > 0;
    arena_free(&arena);
    return error;
}

const struct address_refusal *address_check_sender(const struct address_map *map,
                                                   struct slice internet)
{
    struct address_mailbox mailbox;
    struct slice key = SLICE_NONE;
    struct arena arena;
    bool allowed;
    int error;

    if (!internet.len || address_allows_all(map))
        return NULL;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = address_mailbox_parse(internet, &arena, &mailbox);
    if (!error)
        error = address_mailbox_key(&mailbox, &arena, &key);
    allowed = !error && (address_find(map, ADDRESS_ALLOW_FROM, key) ||
                         address_find_domain(map, ADDRESS_ALLOW_FROM, mailbox.domain));
    arena_free(&arena);
    return allowed ? NULL : error == X4_ENOMEM ? &no_memory : &bad_sender;
}

/* Is this an address in local-domains? One such as user%elsewhere@local does not count, because the
 * mail server trusts the gateway and would relay the mail. */
static int check_local(const struct address_map *map, struct slice internet, struct arena *arena,
                       bool *local)
{
    struct address_mailbox mailbox;
    int error = address_mailbox_parse(internet, arena, &mailbox);

    *local = !error && !scan_has_any(mailbox.local, "%!@") &&
             address_find_domain(map, ADDRESS_LOCAL_DOMAINS, mailbox.domain) &&
             !address_is_x400_domain(map, mailbox.domain);
    return error == X4_ESYNTAX ? X4_OK : error;
}

/* Is the originator in the gateway's own management domain? C, ADMD and PRMD are compared. If we
 * have no PRMD, O is compared too, or else all customers of our provider would count as ours. */
static int check_own(const struct address_map *map, const struct or_address *originator,
                     struct arena *arena, bool *own)
{
    struct address_prefix ours = map->prefix, theirs;
    struct or_attributes attributes;
    struct slice our_key, their_key;

    if (or_address_attributes(originator, arena, &attributes))
        return X4_ENOMEM;
    theirs = address_prefix_of(&attributes);
    ours.depth = theirs.depth = slice_present(ours.level[OR_PRMD]) ? OR_O : OR_OU;
    if (address_prefix_key(&ours, arena, &our_key) ||
        address_prefix_key(&theirs, arena, &their_key))
        return X4_ENOMEM;
    *own = slice_eq(our_key, their_key);
    return X4_OK;
}

int address_check_own(const struct address_map *map, const struct or_address *x400, bool *own)
{
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = check_own(map, x400, &arena, own);
    arena_free(&arena);
    return error;
}

int address_locate(const struct address_map *map, const struct or_address *x400,
                   struct arena *arena, struct address_place *out)
{
    struct or_attributes attributes;
    struct address_prefix prefix;
    struct slice ours, theirs;

    *out = (struct address_place){.depth = map->prefix.depth};
    if (or_address_attributes(x400, arena, &attributes))
        return X4_ENOMEM;
    prefix = address_prefix_of(&attributes);
    if (address_prefix_key(&map->prefix, arena, &ours) ||
        address_prefix_key(&prefix, arena, &theirs))
        return X4_ENOMEM;
    out->is_at_gateway = slice_eq(ours, theirs);
    if (!out->is_at_gateway)
        return X4_OK;
    out->is_internet = address_has_dda(&attributes) || or_address_equal(x400, &map->null_sender);
    out->is_mapped = address_find(map, ADDRESS_OR_TO_DOMAIN, ours) != NULL;
    return X4_OK;
}

static int check_relay(const struct address_map *map, const struct or_address *originator,
                       struct arena *arena, struct address_result *recipient)
{
    struct route_candidates spaces = {0};
    bool allowed;
    int error;

    if (recipient->refusal || recipient->rule == ADDRESS_BY_NULL_SENDER)
        return X4_OK;
    error = check_local(map, recipient->internet, arena, &allowed);
    if (error || allowed)
        return error;
    if (originator && route_table_rows(map->relay_from))
        error = route_lookup(map->relay_from, originator, arena, &spaces);
    else if (originator)
        error = check_own(map, originator, arena, &allowed);
    if (!allowed && !spaces.count)
        recipient->refusal = &bad_originator;
    return error;
}

int address_check_relay(const struct address_map *map, const struct or_address *originator,
                        struct address_result *recipient)
{
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    error = check_relay(map, originator, &arena, recipient);
    arena_free(&arena);
    return error;
}
