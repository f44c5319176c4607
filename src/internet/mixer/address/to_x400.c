/* SPDX-License-Identifier: Apache-2.0 */
/* Maps an Internet address to an O/R address (RFC 2156 4.3.4). The rules that recognise an X.400
 * user are tried in order. If none applies, the address belongs to somebody on the Internet, and is
 * put into a domain-defined attribute. As a recipient such an address is refused, so that nobody
 * can relay through the gateway. */
#include "base/scan.h"
#include "internet/mixer/address/internal.h"

static int refuse(struct address_task *t, const struct address_refusal *refusal)
{
    t->result.refusal = refusal;
    return X4_OK;
}

static bool at_gateway(const struct address_task *t)
{
    return slice_eq_nocase(t->mailbox.domain, t->map->domain);
}

static bool at_our_domains(const struct address_task *t)
{
    return t->row || at_gateway(t);
}

/* Makes the prefix that the domain stands for, with its subdomains as further levels. Returns false
 * if a label cannot be an attribute; *out then has the levels above that label. */
static bool prefix_of_domain(const struct address_task *t, struct address_prefix *out)
{
    const struct slice domain = t->mailbox.domain;

    *out = *t->row->prefix;
    return address_prefix_extend(out, slice_sub(domain, 0, domain.len - t->row->internet.len));
}

/* ---- stage I --------------------------------------------------------------------------------- */

static int by_alias(struct address_task *t, struct or_address *out)
{
    const struct address_row *alias;
    struct slice key;

    if (address_mailbox_key(&t->mailbox, t->arena, &key))
        return X4_ENOMEM;
    alias = address_find(t->map, ADDRESS_ALIAS_TO_X400, key);
    if (!alias)
        return X4_ENOTFOUND;
    t->result.line = alias->name;
    return or_address_parse(alias->x400, t->arena, out, NULL);
}

static int by_null_sender(struct address_task *t, struct or_address *out)
{
    if (!at_gateway(t) || !scan_is(t->mailbox.local, "Mailer-Daemon"))
        return X4_ENOTFOUND;
    *out = t->map->null_sender;
    return X4_OK;
}

/* RFC 1648 3, RFC 5321 4.5.1 */
static int by_postmaster(struct address_task *t, struct or_address *out)
{
    if (!t->map->postmaster.len || !scan_is(t->mailbox.local, "postmaster") ||
        !(at_gateway(t) || address_is_x400_domain(t->map, t->mailbox.domain)))
        return X4_ENOTFOUND;
    return or_address_parse(t->map->postmaster, t->arena, out, NULL);
}

static int by_short(struct address_task *t, struct or_address *out)
{
    int error;

    if (!at_gateway(t) || !address_is_short(t->mailbox.local))
        return X4_ENOTFOUND;
    error = address_read_short(t->memory, t->mailbox.local, t->arena, out);
    return error == X4_ENOTFOUND ? refuse(t, &address_unknown) : error;
}

static int by_imcea(struct address_task *t, struct or_address *out)
{
    int error;

    if (!at_our_domains(t) || !address_is_imcea(t->mailbox.local))
        return X4_ENOTFOUND;
    error = address_read_imcea(t->mailbox.local, t->arena, out);
    if (error == X4_EDENIED)
        return refuse(t, &address_encapsulated);
    return error == X4_ENOTFOUND ? refuse(t, &address_unknown) : error;
}

/* RFC 2156 accepts a whole O/R address as the local part at any domain. But then
 * /S=Boss/...@anywhere would pass SPF and DMARC, and appear in X.400 as the boss. So we accept it
 * only at our domains and at those of known gateways. */
static int by_local_part(struct address_task *t, struct or_address *out)
{
    struct or_attributes left;
    int error;

    if (!at_our_domains(t) && !address_find(t->map, ADDRESS_OTHER_GATEWAYS, t->mailbox.domain))
        return X4_ENOTFOUND;
    error = address_read_local(t->mailbox.local, t->arena, &left);
    return error ? error : address_join(&(struct address_prefix){.depth = 0}, &left, t->arena, out);
}

static int by_table(struct address_task *t, struct or_address *out)
{
    struct address_prefix prefix;
    struct or_attributes left;
    int error;

    if (!t->row || !prefix_of_domain(t, &prefix))
        return X4_ENOTFOUND;
    error = address_read_local(t->mailbox.local, t->arena, &left);
    if (!error)
        error = address_join(&prefix, &left, t->arena, out);
    if (!error)
        t->result.line = t->row->name;
    return error;
}

int address_recognize(struct address_task *t)
{
    static const struct {
        enum address_rule rule;
        int (*apply)(struct address_task *t, struct or_address *out);
    } rules[] = {
        {ADDRESS_BY_ALIAS, by_alias},           {ADDRESS_BY_NULL_SENDER, by_null_sender},
        {ADDRESS_BY_POSTMASTER, by_postmaster}, {ADDRESS_BY_SHORT, by_short},
        {ADDRESS_BY_IMCEA, by_imcea},           {ADDRESS_BY_LOCAL_PART, by_local_part},
        {ADDRESS_BY_TABLE, by_table},
    };

    for (size_t i = 0; i < sizeof(rules) / sizeof(rules[0]); i++) {
        const int error = rules[i].apply(t, &t->result.x400.address);

        if (error != X4_ENOTFOUND) {
            t->result.rule = rules[i].rule;
            return error;
        }
    }
    return X4_ENOTFOUND;
}

/* ---- stage II: somebody on the Internet ------------------------------------------------------ */

/* Puts the address below the prefix of the gateway at which a reply had best leave X.400. */
static int place_for_replies(struct address_task *t, const struct or_attributes *dda)
{
    const struct address_row *row =
        t->row ? t->row : address_find_domain(t->map, ADDRESS_DOMAIN_TO_GATEWAY, t->mailbox.domain);
    struct address_prefix prefix;
    int error;

    if (!row)
        return X4_ENOTFOUND;
    prefix = *row->prefix;
    if (t->row)
        prefix_of_domain(t, &prefix);
    error = address_join(&prefix, dda, t->arena, &t->result.x400.address);
    if (!error) {
        t->result.rule = t->row ? ADDRESS_BY_DDA : ADDRESS_BY_PREFERRED_GATEWAY;
        t->result.line = row->name;
    }
    return error;
}

/* Chooses the refusal for a recipient who is on the Internet. Mail for such an address would come
 * straight back out (4.4.1). */
static const struct address_refusal *why_no_recipient(const struct address_task *t)
{
    struct or_attributes left;

    if (!at_our_domains(t))
        return &address_not_ours;
    if (scan_has_any(t->mailbox.local, "%!@") ||
        (!or_attributes_parse(t->mailbox.local, OR_PARSE_STD, t->arena, &left, NULL) &&
         address_has_dda(&left)))
        return &address_encapsulated;
    return &address_unknown;
}

static int encapsulate(struct address_task *t)
{
    struct or_attributes dda;
    int error = address_write_dda(t->result.internet, t->map->smtp_dda, t->arena, &dda);

    if (error == X4_EUNSUPP || error == X4_EBOUNDS)
        return refuse(t, error == X4_EUNSUPP ? &address_not_ascii : &address_too_long);
    if (error)
        return error;
    if (t->role == ADDRESS_RECIPIENT)
        return refuse(t, why_no_recipient(t));
    t->result.rule = ADDRESS_BY_DDA;
    error = t->role == ADDRESS_HEADING ? place_for_replies(t, &dda) : X4_ENOTFOUND;
    if (error == X4_ENOTFOUND)
        error = address_join(&t->map->prefix, &dda, t->arena, &t->result.x400.address);
    return error == X4_ENOTFOUND ? refuse(t, &address_malformed) : error;
}

/* ---- the whole ------------------------------------------------------------------------------- */

/* Refuses a recipient that hides another Internet address in a domain-defined attribute. The mail
 * server's test against relaying cannot see that, as it looks at our domain only. */
static int check_recipient(struct address_task *t)
{
    struct or_attributes attributes;

    if (t->result.rule == ADDRESS_BY_ALIAS || t->result.rule == ADDRESS_BY_POSTMASTER)
        return X4_OK; /* the operator's wish */
    if (or_address_attributes(&t->result.x400.address, t->arena, &attributes))
        return X4_ENOMEM;
    return address_has_dda(&attributes) ? refuse(t, &address_encapsulated) : X4_OK;
}

/* Returns X4_OK if the recognised address still refers to an Internet user, and X4_ENOTFOUND
 * otherwise. An alias refers to an Internet user if it maps an external address directly under the
 * gateway's prefix, for systems without domain-defined attributes. */
static int check_unverified_address(struct address_task *t)
{
    struct address_place place;

    if (t->result.rule == ADDRESS_BY_NULL_SENDER)
        return X4_OK;
    if (t->result.rule != ADDRESS_BY_ALIAS || at_our_domains(t))
        return X4_ENOTFOUND;
    if (address_locate(t->map, &t->result.x400.address, t->arena, &place))
        return X4_ENOMEM;
    return place.is_at_gateway && !place.is_mapped ? X4_OK : X4_ENOTFOUND;
}

static int map(struct address_task *t, struct slice internet)
{
    int error = X4_OK;

    if (!internet.len && t->role != ADDRESS_RECIPIENT) {
        t->result.rule = ADDRESS_BY_NULL_SENDER;
        t->result.x400.address = t->map->null_sender;
        return X4_OK;
    }
    t->mailbox = (struct address_mailbox){internet, t->map->domain};
    if (!scan_is(internet, "postmaster")) /* RFC 5321 4.1.1.3 */
        error = address_mailbox_parse(internet, t->arena, &t->mailbox);
    if (!error)
        error = or_attribute_fold(OR_O, t->mailbox.domain, t->arena, &t->mailbox.domain);
    if (!error)
        error = address_mailbox_print(&t->mailbox, t->arena, &t->result.internet);
    if (error)
        return error == X4_ESYNTAX ? refuse(t, &address_malformed) : error;
    t->row = address_find_domain(t->map, ADDRESS_DOMAIN_TO_OR, t->mailbox.domain);
    error = address_recognize(t);
    if (!error && t->is_untrusted)
        error = check_unverified_address(t);
    if (error == X4_ENOTFOUND && t->is_untrusted) {
        t->result = (struct address_result){.internet = t->result.internet};
        /* An unverified address must not use the prefix of a mapped domain either. */
        t->row = NULL;
    }
    if (error == X4_ENOTFOUND)
        return encapsulate(t);
    if (error)
        return error;
    if (t->result.refusal || t->role != ADDRESS_RECIPIENT)
        return X4_OK;
    return check_recipient(t);
}

static int copy_name(struct or_name name, struct arena *arena, struct or_name *out)
{
    struct slice octets;
    struct buf encoded;
    int error;

    name.raw = SLICE_NONE;
    buf_init(&encoded, LIMIT_ENVELOPE_ARENA);
    encoded.error = ber_encode(&ber_type_or_name, &name, &encoded, NULL);
    error = address_keep(&encoded, arena, &octets);
    if (!error)
        error = ber_decode(&ber_type_or_name, octets, arena, out, NULL, NULL);
    out->raw = SLICE_NONE;
    return error;
}

int address_to_x400(const struct address_mapper *mapper, struct slice internet,
                    enum address_role role, struct arena *arena, struct address_result *out)
{
    struct arena scratch;
    struct address_task t = {.map = mapper->map,
                             .memory = mapper->memory,
                             .role = role,
                             .is_untrusted = mapper->is_untrusted,
                             .arena = &scratch,
                             .result.internet = SLICE_LIT("")};
    int error;

    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    error = map(&t, internet);
    *out = (struct address_result){
        .refusal = t.result.refusal, .rule = t.result.rule, .line = t.result.line};
    if (!error) {
        out->internet = slice_str(arena_str(arena, t.result.internet));
        error = slice_present(out->internet) ? X4_OK : X4_ENOMEM;
    }
    if (!error && !out->refusal) {
        error = copy_name(t.result.x400, arena, &out->x400);
        if (error && error != X4_ENOMEM && !arena->full) { /* EXT.n= with octets that are no BER */
            *out =
                (struct address_result){.refusal = &address_malformed, .internet = out->internet};
            error = X4_OK;
        }
    }
    arena_free(&scratch);
    return error;
}
