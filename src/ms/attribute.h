/* SPDX-License-Identifier: Apache-2.0 */
/* The types of attributes: their names and object identifiers, how their values are compared, and
 * where a store finds them. The rows are in attributes.inc. */
#pragma once

#include "ms/types.h"

enum ms_attribute_id {
#define ATTRIBUTE(id, ...) MS_ATTR_##id,
#include "ms/attributes.inc"
#undef ATTRIBUTE
    MS_ATTRIBUTES
};

/* A rule allows only equality, unless its comment says otherwise. */
enum ms_rule {
    MS_RULE_NONE, /* A filter can only ask whether it is present. */
    MS_RULE_BOOLEAN,
    MS_RULE_CODE,
    MS_RULE_NUMBER, /* also order */
    MS_RULE_SIZE,   /* only order */
    MS_RULE_TIME,   /* also order */
    MS_RULE_BITS,
    MS_RULE_OCTETS,
    MS_RULE_WORD,
    MS_RULE_TEXT, /* also substrings */
    MS_RULE_NAME,
    MS_RULE_MTS_IDENTIFIER,
    MS_RULE_IPM_IDENTIFIER,
    MS_RULE_DESCRIPTOR,
    MS_RULE_RECIPIENT,
    MS_RULE_CIRCULATION,
};

/* Where the values come from, in the order of what it costs to get them. */
enum ms_place {
    MS_IN_ROW,
    MS_IN_OBJECT,    /* the delivery envelope of either kind, or the length of the content */
    MS_IN_MESSAGE,   /* The key is a tag in OtherMessageDeliveryFields. */
    MS_IN_REPORT,    /* The key is a tag in ReportDeliveryEnvelope. */
    MS_IN_EXTENSION, /* The key is the number of an extension of either envelope. */
    MS_IN_INTERPERSONAL,
    MS_IN_HEADING,           /* The key is a tag. */
    MS_IN_HEADING_EXTENSION, /* The key is the last arc of the extension's type. */
    MS_IN_IPN,               /* The key is a tag, here and in the next two. */
    MS_IN_NRN,
    MS_IN_RN,
    MS_IN_OUTLINE, /* the types and sizes of the body parts */
    /* Values from the last two may have any size, so only a fetch returns them. */
    MS_IN_BODY, /* The key is the tag of a kind of body part. */
    MS_IN_CONTENT,
};

/* How the values are made of what the key finds. */
enum ms_form {
    MS_FORM_MEMBER,  /* It is the value. */
    MS_FORM_DERIVED, /* There is no key; the attribute has code of its own. */
    /* The others have several values. */
    MS_FORM_DERIVED_LIST,
    MS_FORM_EACH,    /* It is a list of the values. */
    MS_FORM_PARTS,   /* Each such body part is a value, */
    MS_FORM_FIRSTS,  /* or its first member is, */
    MS_FORM_SECONDS, /* or its second. */
};

struct ms_attribute_type {
    enum ms_attribute_id id;
    const char *name;
    uint8_t oid[4];
    struct ber_type values; /* a SEQUENCE OF, whose element is the type of a value */
    enum ms_rule rule;
    enum ms_place place;
    enum ms_form form;
    uint32_t key;
};

extern const struct ms_attribute_type ms_attribute_types[MS_ATTRIBUTES];

/* NULL: we do not have it. */
const struct ms_attribute_type *ms_attribute_find(struct slice oid);

static inline struct slice ms_attribute_oid(enum ms_attribute_id id)
{
    return slice_make(ms_attribute_types[id].oid, sizeof(ms_attribute_types[id].oid));
}

static inline bool ms_attribute_is_bulky(const struct ms_attribute_type *type)
{
    return type->place >= MS_IN_BODY;
}

static inline bool ms_attribute_is_of_body(const struct ms_attribute_type *type)
{
    return type->place == MS_IN_OUTLINE || type->place == MS_IN_BODY;
}

/* For user agents: the TLVs of an attribute's values, one after the other. They are absent if the
 * entry has come without that attribute. */
struct slice ms_information_values(const struct ms_entry_information *entry,
                                   enum ms_attribute_id id);
