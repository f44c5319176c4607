/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the sender's security label with that of the original message (inherited_label.h). */
#include "ua/inherited_label.h"

#include "base/error.h"
#include "mts/envelope.h"
#include "ua/envelope_reader.h"

#define LABEL          "security-label-field"
#define ORIGINAL_LABEL "original-label-field"

enum { TOP_SECRET = 5 }; /* A policy may define further classifications, in any order. */

struct label {
    struct mts_extension field;
    struct mts_security_label value;
};

int ua_inherit_label(json_t *form, const json_t *entry)
{
    const json_t *message = json_object_get(entry, "message");
    const bool is_heading_higher =
        x4_json_int(message, "security-label-rank") > x4_json_int(entry, "security-label-rank");
    json_t *original = json_object_get(is_heading_higher ? message : entry, LABEL);
    const json_t *own = json_object_get(form, LABEL);
    const char *member = own ? ORIGINAL_LABEL : LABEL;

    if (!original || json_equal(own, original))
        return X4_OK;
    return json_object_set(form, member, original) ? X4_ENOMEM : X4_OK;
}

static bool decode(const char *base64, struct arena *arena, struct label *out)
{
    struct slice encoded;

    if (!base64 || ua_decode_label(base64, arena, &encoded))
        return false;
    if (ber_decode(&ber_type_extension_field, encoded, arena, &out->field, NULL, NULL))
        return false;
    return ber_decode(&ber_type_security_label, out->field.value, arena, &out->value, NULL, NULL) ==
           X4_OK;
}

static bool is_standard(struct ber_optint classification)
{
    return classification.present && classification.value >= 0 &&
           classification.value <= TOP_SECRET;
}

static bool is_at_least(struct ber_optint a, struct ber_optint b)
{
    if (is_standard(a) && is_standard(b))
        return a.value >= b.value;
    return a.present == b.present && a.value == b.value;
}

/* Only the policy knows whether a further category restricts or widens access. */
static bool has_same_categories(const struct mts_security_label *a,
                                const struct mts_security_label *b)
{
    if (a->categories.count != b->categories.count)
        return false;
    for (size_t i = 0; i < a->categories.count; i++) {
        if (!slice_eq(*BER_ITEM(a->categories, struct slice, i),
                      *BER_ITEM(b->categories, struct slice, i)))
            return false;
    }
    return true;
}

static bool is_as_critical(const struct mts_extension *a, const struct mts_extension *b)
{
    for (unsigned bit = MTS_FOR_SUBMISSION; bit <= MTS_FOR_DELIVERY; bit++) {
        if (ber_bit(&b->criticality, bit) && !ber_bit(&a->criticality, bit))
            return false;
    }
    return true;
}

static bool can_replace(const struct label *a, const struct label *b)
{
    if (!slice_eq(a->value.policy, b->value.policy) || !has_same_categories(&a->value, &b->value))
        return false;
    if (b->value.privacy_mark.len > 0 && !slice_eq(a->value.privacy_mark, b->value.privacy_mark))
        return false;
    return is_as_critical(&a->field, &b->field) &&
           is_at_least(a->value.classification, b->value.classification);
}

bool ua_choose_label(json_t *form, struct arena *arena)
{
    json_t *inherited = json_object_get(form, ORIGINAL_LABEL);
    struct label own, original;

    if (!inherited)
        return true;
    if (!decode(x4_json_text(form, LABEL), arena, &own) ||
        !decode(json_string_value(inherited), arena, &original))
        return false;
    if (!can_replace(&own, &original)) {
        if (!can_replace(&original, &own) || json_object_set(form, LABEL, inherited))
            return false;
    }
    json_object_del(form, ORIGINAL_LABEL);
    return true;
}
