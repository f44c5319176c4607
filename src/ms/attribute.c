/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the table of attribute types from attributes.inc, and looks things up in it. */
#include "ms/attribute.h"

#include "ipm/types/names.h"
#include "ms/table.h"
#include "p3/delivery.h"

/* These stand for types that are passed on without a look inside. */
static SEQUENCE_OF(some_sequence, "SEQUENCE", &ber_type_any, 0, 0);
static SET_OF(some_set, "SET", &ber_type_any, 0, 0);
static ENUMERATED(ipm_entry_type, "IPMEntryType", {0, "ipm"}, {1, "rn"}, {2, "nrn"}, {3, "on"});

/* The octet 0x56 stands for the arcs 2.6. */
#define ARCS_GENERAL      0x56, 4, 3
#define ARCS_SUMMARY      0x56, 1, 6
#define ARCS_HEADING      0x56, 1, 7
#define ARCS_BODY         0x56, 1, 8
#define ARCS_NOTIFICATION 0x56, 1, 9
#define C                 BER_CONTEXT
#define A                 BER_APPLICATION

#define ATTRIBUTE(ident, nm, family, arc, type, matching, where, how, what)                        \
    {.id = MS_ATTR_##ident,                                                                        \
     .name = (nm),                                                                                 \
     .oid = {ARCS_##family, arc},                                                                  \
     .values = {.name = (nm),                                                                      \
                .kind = BER_SEQUENCE_OF,                                                           \
                .tag = BER_T_SEQUENCE,                                                             \
                .size = sizeof(struct ber_list),                                                   \
                .element = &(type)},                                                               \
     .rule = MS_RULE_##matching,                                                                   \
     .place = MS_IN_##where,                                                                       \
     .form = MS_FORM_##how,                                                                        \
     .key = (what)},
const struct ms_attribute_type ms_attribute_types[MS_ATTRIBUTES] = {
#include "ms/attributes.inc"
};

const struct ms_attribute_type *ms_attribute_find(struct slice oid)
{
    for (enum ms_attribute_id id = 0; id < MS_ATTRIBUTES; id++) {
        if (slice_eq(ms_attribute_oid(id), oid))
            return &ms_attribute_types[id];
    }
    return NULL;
}

struct slice ms_information_values(const struct ms_entry_information *entry,
                                   enum ms_attribute_id id)
{
    BER_FOR(const struct ms_attribute, attribute, entry->attributes) {
        struct ber_tlv values;

        if (slice_eq(attribute->type, ms_attribute_oid(id)) &&
            !ber_single(attribute->values, &values))
            return values.value;
    }
    return SLICE_NONE;
}
