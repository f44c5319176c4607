/* SPDX-License-Identifier: Apache-2.0 */
/* What the files that make the values of attributes share. Private to ms/. */
#pragma once

#include "ipm/open/open.h"
#include "ipm/source/elements.h"
#include "ms/entry.h"
#include "p3/delivery.h"

/* What has been read of an entry's object. Each part is tried only once. */
struct ms_opened {
    bool is_readable;
    struct ms_object object;
    /* The delivery envelope. The transfer envelope is not kept, so that no attribute can show what
     * is not meant for this user. */
    struct p3_message_delivery message;
    struct mts_report_content report;
    struct slice envelope; /* the TLV of the one that applies */

    bool tried_heading;
    struct ipm_opened ipm; /* without its body */

    bool tried_body;
    struct ipm_elements *elements;
    struct ipm_element body, *parts; /* body.end 0: there is none */
    size_t part_count;
    const struct outlined_part *outline; /* of each part; NULL: not made yet */

    /* A filter may ask for the same attribute many times. */
    const struct ms_values *known[MS_ATTRIBUTES];
};

/* The values of one attribute while they are collected. */
struct ms_collection {
    struct ms_entry *entry;
    const struct ms_attribute_type *type;
    struct ms_values values;
};

/* Returns whether the result is X4_OK. A failure is noted in the entry, unless it only means that
 * the message is malformed. */
bool ms_entry_check(struct ms_entry *entry, int result);
/* Moves a buffer into the entry's arena. */
struct slice ms_entry_keep(struct ms_entry *entry, struct buf *octets);

/* These add one value, or none if they are given an absent slice. All but the first give it the tag
 * of the attribute's type. */
void ms_add_tlv(struct ms_collection *c, struct slice tlv);
void ms_add_retagged(struct ms_collection *c, struct slice tlv);
void ms_add_primitive(struct ms_collection *c, struct slice contents);
void ms_add_number(struct ms_collection *c, int64_t number);
void ms_add_boolean(struct ms_collection *c, bool value);
void ms_add_element(struct ms_collection *c, const struct ipm_element *element);
/* The same with an explicit [0] around it, and with the element's own tag. */
void ms_add_wrapped(struct ms_collection *c, const struct ipm_element *element);
/* Adds each item of a list. */
void ms_add_each(struct ms_collection *c, struct slice list);
/* Adds the OID of each type. eits may be NULL. */
void ms_add_eits(struct ms_collection *c, const struct mts_eits *eits);
/* Adds what the attribute's key has found, as its form says. */
void ms_add_found(struct ms_collection *c, struct slice tlv);

/* The TLV of the member with that tag, or absent. */
struct slice ms_member(struct slice tlv, uint32_t tag);

/* These return whether the entry has such a part, and that can be read. */
bool ms_open_envelope(struct ms_entry *entry);
bool ms_open_heading(struct ms_entry *entry);

void ms_collect_from_envelope(struct ms_collection *c);
void ms_collect_from_heading(struct ms_collection *c);
void ms_collect_from_body(struct ms_collection *c);
struct ms_values ms_part_values(struct ms_entry *entry, struct slice part_type);
