/* SPDX-License-Identifier: Apache-2.0 */
/* Masks the BER in a bind, a bind response, a release, an abort or a change of credentials.
 *
 * By default, the structure and short numbers are kept, and every other value is replaced. The
 * layouts below define the exceptions: names and selectors are kept, and in credentials even
 * numbers are replaced. One set of layouts serves all protocols, because a peer may use the wrong
 * protocol. The decoders' descriptor tables are unsuitable, since they reject or skip exactly the
 * encodings that a trace has to show.
 *
 * An incorrect length can make a value include the password that follows it. Each kept value
 * therefore has a maximum length, and a name is kept only if the credentials are found beside
 * it. */
#include "trace/mask.h"

#include "base/error.h"
#include "base/limits.h"
#include "ber/stream.h"

enum {
    DEPTH_MAX = 32,
    NUMBER_MAX = 4,
    IMPLICIT_NUMBER_MAX = 3, /* With an implicit tag, only the length suggests a number. */
    OID_MAX = 16,
    SELECTOR_MAX = 32,
    NAME_MAX_LEN = 2 * LIMIT_MTA_NAME,
    TEXT_MAX = 1024,
    BLOB_MAX = LIMIT_CN_USER_DATA,
};

enum action {
    END,
    KEEP,           /* keep the whole element if it is no longer than max */
    KEEP_PRIMITIVE, /* like KEEP, but only for a primitive element */
    ENTER,          /* mask the element's members with the rule's layout */
    ENTER_OCTETS,   /* like ENTER, for BER that is wrapped in an OCTET STRING */
};

struct rule {
    uint32_t tag;
    enum action action;
    const struct layout *members;
    size_t max;
};

enum { RULES_MAX = 10 };
struct layout {
    struct rule rules[RULES_MAX];
    /* Members without a rule are replaced even if they look like numbers, and so is a primitive
     * element that stands where these members were expected. */
    bool is_secret;
    uint32_t required; /* Without a member of this tag, all members are secret. 0: none. */
};

/* ---- the layouts, from the inside out -------------------------------------------------------- */

#define TAG(n) BER_CONTEXT(n)

static const struct layout ordinary = {.is_secret = false};
static const struct layout secret = {.is_secret = true};

/* In strong credentials, only the signature is replaced. That prevents a replay of the token. */
static const struct layout signed_token = {{{BER_T_SEQUENCE, KEEP, .max = BLOB_MAX}}, true};
static const struct layout token_value = {{{BER_T_SEQUENCE, ENTER, &signed_token}}, true};
static const struct layout token = {
    {{TAG(0), KEEP_PRIMITIVE, .max = OID_MAX}, {TAG(1), ENTER, &token_value}}, true, TAG(1)};
static const struct layout certificates = {{{BER_T_SEQUENCE, KEEP, .max = BLOB_MAX}}, true};
static const struct layout strong_credentials = {
    {{TAG(0), ENTER, &token}, {TAG(1), ENTER, &certificates}}, true};
static const struct layout credentials = {{{TAG(0), ENTER, &strong_credentials}}, true};

/* MTABindArgument and MTABindResult. */
static const struct layout mta_bind = {
    {{TAG(0), KEEP, .max = NAME_MAX_LEN}, {TAG(1), ENTER, &credentials}}, .required = TAG(1)};

/* The bind arguments and results of P3 and P7. */
static const struct layout user_bind = {
    {
        {BER_APPLICATION(0), KEEP, .max = LIMIT_ORADDR_TEXT}, /* the user's O/R name */
        {TAG(0), KEEP, .max = NAME_MAX_LEN},                  /* the MTA's name */
        {TAG(2), ENTER, &credentials},
        {TAG(14), KEEP, .max = TEXT_MAX}, /* service-information */
    },
    .required = TAG(2)};

static const struct layout rtse_user_data = {{
    {TAG(1), ENTER, &mta_bind},
    {BER_T_SET, ENTER, &user_bind},
    {TAG(16), ENTER, &rtse_user_data},
    {TAG(17), ENTER, &rtse_user_data},
}};

/* Identifies the association that RTSE wants to recover. */
static const struct layout session_identifier = {
    {
        {BER_T_TELETEX, KEEP_PRIMITIVE, .max = LIMIT_SESSION_REF},
        {BER_T_OCTET_STRING, KEEP_PRIMITIVE, .max = LIMIT_SESSION_REF},
        {BER_T_UTCTIME, KEEP_PRIMITIVE, .max = LIMIT_SESSION_REF},
    },
    .required = BER_T_UTCTIME};

static const struct layout connection_data = {
    {{TAG(0), ENTER, &rtse_user_data}, {TAG(1), ENTER, &session_identifier}}};

/* RTORQ and RTOAC have the same tags as the bind and the bind result of ROSE. */
static const struct layout open_pdu = {{
    {TAG(2), ENTER, &connection_data},
    {TAG(3), ENTER, &connection_data},
    {BER_T_SET, ENTER, &user_bind},
}};

static const struct layout bind_pdus = {{{TAG(16), ENTER, &open_pdu}, {TAG(17), ENTER, &open_pdu}}};
static const struct layout external = {
    {{TAG(0), ENTER, &bind_pdus}, {TAG(1), ENTER_OCTETS, &bind_pdus}}};
static const struct layout user_information = {{{BER_T_EXTERNAL, ENTER, &external}}};

/* ACSE has an authentication value of its own. */
static const struct layout aarq = {
    {{TAG(12), ENTER, &secret}, {TAG(30), ENTER, &user_information}}};
static const struct layout aare = {
    {{TAG(10), ENTER, &secret}, {TAG(30), ENTER, &user_information}}};

/* [0] and [1] are credentials in change-credentials, but sets of auto-actions in register-MS. */
static const struct layout credentials_or_set = {{{BER_T_SET, ENTER, &ordinary}}, true};
static const struct layout change_argument = {
    {
        {TAG(0), ENTER, &credentials_or_set},
        {TAG(1), ENTER, &credentials_or_set},
        {TAG(2), ENTER, &ordinary}, /* the default attributes for the list operation */
        {TAG(3), ENTER, &ordinary}, /* the default attributes for the fetch operation */
    },
    .is_secret = true};
static const struct layout invoke = {{{BER_T_SET, ENTER, &change_argument}}};

static const struct layout apdus = {{
    {BER_APPLICATION(0), ENTER, &aarq},
    {BER_APPLICATION(1), ENTER, &aare},
    {TAG(1), ENTER, &invoke},
}};
static const struct layout pdv_list = {{{TAG(0), ENTER, &apdus}, {TAG(1), ENTER_OCTETS, &apdus}}};
static const struct layout pdv_lists = {{{BER_T_SEQUENCE, ENTER, &pdv_list}}};

static const struct layout normal_mode_parameters = {{
    {TAG(1), KEEP_PRIMITIVE, .max = SELECTOR_MAX},
    {TAG(2), KEEP_PRIMITIVE, .max = SELECTOR_MAX},
    {TAG(3), KEEP_PRIMITIVE, .max = SELECTOR_MAX},
    {BER_APPLICATION(0), ENTER_OCTETS, &apdus},
    {BER_APPLICATION(1), ENTER, &pdv_lists},
}};

/* CP and CPA. In X.410 mode, [1] has the members of RTORQ or RTOAC. */
static const struct layout connect_ppdu = {
    {{TAG(1), ENTER, &open_pdu}, {TAG(2), ENTER, &normal_mode_parameters}}};

static const struct layout ppdus = {{
    {BER_T_SET, ENTER, &connect_ppdu},
    {BER_T_SEQUENCE, ENTER, &normal_mode_parameters}, /* CPR */
    {BER_APPLICATION(1), ENTER, &pdv_lists},          /* data and release */
}};

/* ---- rewriting ------------------------------------------------------------------------------- */

static unsigned mask_members(struct slice contents, const struct layout *layout, unsigned depth,
                             struct buf *out);

static const struct rule *find_rule(const struct layout *layout, uint32_t tag)
{
    for (size_t i = 0; i < RULES_MAX && layout->rules[i].action != END; i++) {
        if (layout->rules[i].tag == tag)
            return &layout->rules[i];
    }
    return NULL;
}

static bool is_universal(uint32_t tag)
{
    return tag < BER_APPLICATION(0);
}

/* A constructed string is replaced as a whole, because its segments would reveal its length. */
static bool has_members(const struct ber_tlv *tlv)
{
    const bool is_structure =
        tlv->tag == BER_T_SEQUENCE || tlv->tag == BER_T_SET || tlv->tag == BER_T_EXTERNAL;

    if (!tlv->constructed)
        return false;
    return is_structure || !is_universal(tlv->tag);
}

static bool looks_like_number(const struct ber_tlv *tlv)
{
    if (tlv->constructed)
        return false;
    switch (tlv->tag) {
    case BER_T_BOOLEAN:
    case BER_T_INTEGER:
    case BER_T_NULL:
    case BER_T_ENUMERATED: return tlv->value.len <= NUMBER_MAX;
    case BER_T_OID: return tlv->value.len <= OID_MAX;
    default: return !is_universal(tlv->tag) && tlv->value.len <= IMPLICIT_NUMBER_MAX;
    }
}

static bool is_kept_by(const struct rule *rule, const struct ber_tlv *tlv)
{
    if (!rule || tlv->value.len > rule->max)
        return false;
    if (rule->action == KEEP_PRIMITIVE)
        return !tlv->constructed;
    return rule->action == KEEP;
}

static unsigned replace_value(const struct ber_tlv *tlv, struct buf *out)
{
    const bool is_bit_string = tlv->tag == BER_T_BIT_STRING;
    const size_t prefix_len = is_bit_string ? 1 : 0;

    ber_put_header(out, tlv->tag, false, prefix_len + MASK_PLACEHOLDER.len);
    if (is_bit_string)
        buf_u8(out, 0); /* the number of unused bits */
    buf_slice(out, MASK_PLACEHOLDER);
    return MASK_REPLACED;
}

/* Re-encodes the element with its members masked. */
static unsigned enter(const struct ber_tlv *tlv, const struct layout *layout, unsigned depth,
                      struct buf *out)
{
    struct buf contents;
    unsigned changes;

    buf_init(&contents, out->max);
    changes = mask_members(tlv->value, layout, depth + 1, &contents);
    if (contents.error) {
        buf_fail(out, contents.error);
    } else if (!changes) {
        buf_slice(out, tlv->raw);
    } else if (tlv->indefinite) {
        ber_put_indefinite(out, tlv->tag);
        buf_slice(out, buf_view(&contents));
        buf_be16(out, 0);
    } else {
        ber_put_tlv(out, tlv->tag, tlv->constructed, buf_view(&contents));
    }
    buf_free(&contents);
    return changes;
}

/* The string may come in segments, which are joined. */
static unsigned enter_octets(const struct ber_tlv *tlv, const struct layout *layout, unsigned depth,
                             struct buf *out)
{
    struct ber_tlv joined = {.tag = tlv->tag, .raw = tlv->raw};
    struct arena arena;
    unsigned changes;

    arena_init(&arena, out->max);
    if (ber_string_value(tlv, &arena, &joined.value) == X4_OK)
        changes = enter(&joined, layout, depth, out);
    else
        changes = replace_value(tlv, out) | MASK_BLANKED;
    arena_free(&arena);
    return changes;
}

static unsigned mask_element(const struct ber_tlv *tlv, const struct layout *layout, unsigned depth,
                             struct buf *out)
{
    const struct rule *rule = find_rule(layout, tlv->tag);
    const struct layout *inner = layout->is_secret ? &secret : &ordinary;
    bool is_public_number;

    if (rule && rule->members)
        inner = rule->members;
    if (rule && rule->action == ENTER_OCTETS)
        return enter_octets(tlv, inner, depth, out);
    is_public_number = !layout->is_secret && !inner->is_secret && looks_like_number(tlv);
    if (is_kept_by(rule, tlv) || is_public_number) {
        buf_slice(out, tlv->raw);
        return 0;
    }
    return has_members(tlv) ? enter(tlv, inner, depth, out) : replace_value(tlv, out);
}

static bool is_well_formed(struct slice contents)
{
    struct ber_tlv tlv;

    while (contents.len) {
        if (ber_next(&contents, &tlv) != X4_OK)
            return false;
    }
    return true;
}

/* If one member is malformed, no member's length can be trusted, so all members are replaced. */
static unsigned mask_members(struct slice contents, const struct layout *layout, unsigned depth,
                             struct buf *out)
{
    struct ber_tlv tlv;
    unsigned changes = 0;

    if (depth > DEPTH_MAX || !is_well_formed(contents)) {
        buf_slice(out, MASK_PLACEHOLDER);
        return MASK_BLANKED;
    }
    if (layout->required && ber_find(contents, layout->required, &tlv) != X4_OK)
        layout = &secret;
    while (ber_next(&contents, &tlv) == X4_OK)
        changes |= mask_element(&tlv, layout, depth, out);
    return changes;
}

unsigned mask_user_data(struct slice ber, struct buf *out)
{
    return mask_members(ber, &ppdus, 0, out);
}
