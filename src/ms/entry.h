/* SPDX-License-Identifier: Apache-2.0 */
/* A message store entry and its attribute values. Attributes are not stored as such. Their values
 * are computed on demand from the cheapest source that has them: the entry's database row, the
 * summary created when the entry was numbered, or the delivered object.
 *
 * Malformed elements of a message are treated as absent, so that a sender cannot break a user's
 * mailbox listing. Other errors are recorded in the entry, as with struct buf, and are checked once
 * at the end. */
#pragma once

#include "base/error.h"
#include "ipm/source/pieces.h"
#include "ms/attribute.h"

/* The message or report that an entry represents. A child entry shares its parent's object. */
struct ms_object {
    struct slice envelope; /* the stored form of the APDU */
    int64_t recipient;     /* for a message: the user's index in the recipient list */
    int64_t delivered_ms;
    struct ipm_source content;
};

struct ms_opened;

/* The caller zeroes the struct, and sets the members up to and including ctx. */
struct ms_entry {
    int64_t number, parent; /* parent is 0 for a main entry */
    enum ms_entry_type type;
    enum ms_status status;
    int64_t created_ms;
    struct slice summary; /* from ms_entry_summarize(), or empty */
    struct arena *arena;  /* used for all allocations for this entry */
    /* Loads the object. Called at most once, and only if the row and the summary are not
     * sufficient. */
    int (*load)(void *ctx, struct ms_object *out);
    void *ctx;

    int error;       /* X4_ENOMEM, X4_ELIMIT, or an error from loading or reading the object */
    bool is_damaged; /* Values are missing because the store has lost them. */
    size_t compared; /* total octets of attribute values that filters have compared */
    struct ms_opened *opened;
};

/* An encoded attribute value. For large attributes, the octets are followed by a range of the
 * content. */
struct ms_value {
    struct slice octets;
    uint64_t from, len;
};

struct ms_values {
    struct ms_value *items;
    size_t count, room;
};

/* An absent attribute has no values. */
struct ms_values ms_entry_values(struct ms_entry *entry, enum ms_attribute_id id);
/* Returns the summary to store with the entry, so that typical List operations do not have to read
 * the object. */
struct slice ms_entry_summarize(struct ms_entry *entry);

/* The attributes that a user has requested, without duplicates. */
struct ms_wanted {
    struct ms_wanted_attribute {
        enum ms_attribute_id id;
        size_t skipped, most; /* number of values to skip, and maximum number to return */
        /* If present, the OID of an attribute that is derived from a body part's data or parameter
         * type (X.420 19.6.3.3). These attributes cannot be listed in a table, so id is then
         * MS_ATTR_BODY. */
        struct slice part_type;
    } * items;
    size_t count;
};

bool ms_wants(const struct ms_wanted *wanted, enum ms_attribute_id id);
/* Returns the requested range of an attribute's values. */
struct ms_values ms_entry_wanted_values(struct ms_entry *entry,
                                        const struct ms_wanted_attribute *wanted);
/* Appends the EntryInformation. The source of the pieces must be the entry's content. */
void ms_entry_put_pieces(struct ms_entry *entry, const struct ms_wanted *wanted,
                         struct ipm_pieces *out);
/* Returns the encoded EntryInformation. Not for attributes that match ms_attribute_is_bulky(). */
struct slice ms_entry_information(struct ms_entry *entry, const struct ms_wanted *wanted);
