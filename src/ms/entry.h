/* SPDX-License-Identifier: Apache-2.0 */
/* An entry of a message store, and the values of its attributes. Nothing is stored as an attribute.
 * Values are made when they are asked for, from the cheapest of three things that has them: the
 * entry's row, the summary that was made when the entry was numbered, and the delivered object.
 *
 * Whatever is malformed in a message counts as absent, so no sender can spoil a user's list. Other
 * errors stay in the entry as they do in a buffer, and are checked once at the end. */
#pragma once

#include "base/error.h"
#include "ipm/source/pieces.h"
#include "ms/attribute.h"

/* The message or report behind an entry. A child has that of its parent. */
struct ms_object {
    struct slice envelope; /* the stored form of the APDU */
    int64_t recipient;     /* of a message: the index of the user among its recipients */
    int64_t delivered_ms;
    struct ipm_source content;
};

struct ms_opened;

/* The caller fills in the members up to ctx in a struct of zeros. */
struct ms_entry {
    int64_t number, parent; /* parent 0: it is a main entry */
    enum ms_entry_type type;
    enum ms_status status;
    int64_t created_ms;
    struct slice summary; /* from ms_entry_summarize(), or empty */
    struct arena *arena;  /* for all that is made of this entry */
    /* Is called at most once, and only if row and summary are not enough. */
    int (*load)(void *ctx, struct ms_object *out);
    void *ctx;

    int error;       /* X4_ENOMEM, X4_ELIMIT, or that of loading or reading the object */
    bool is_damaged; /* Values are missing because the store has lost them. */
    size_t compared; /* octets of values that filters have looked at */
    struct ms_opened *opened;
};

/* A TLV. That of a bulky attribute goes on with a range of the content. */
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
/* Returns what is to be stored with the entry, so that usual lists need not read its object. */
struct slice ms_entry_summarize(struct ms_entry *entry);

/* The attributes that a user wants to be given, each once. */
struct ms_wanted {
    struct ms_wanted_attribute {
        enum ms_attribute_id id;
        size_t skipped, most; /* of its values */
        /* If present, the OID of an attribute that is named after a type of body part or of its
         * parameters (X.420 19.6.3.3). No table can list those, so id is then that of the body. */
        struct slice part_type;
    } * items;
    size_t count;
};

bool ms_wants(const struct ms_wanted *wanted, enum ms_attribute_id id);
/* The part of the values that is wanted. */
struct ms_values ms_entry_wanted_values(struct ms_entry *entry,
                                        const struct ms_wanted_attribute *wanted);
/* Appends the EntryInformation. The source of the pieces must be the entry's content. */
void ms_entry_put_pieces(struct ms_entry *entry, const struct ms_wanted *wanted,
                         struct ipm_pieces *out);
/* Returns the EntryInformation, for attributes that are not bulky. */
struct slice ms_entry_information(struct ms_entry *entry, const struct ms_wanted *wanted);

/* The OID by which a store names a built-in content type. */
struct slice ms_content_type_oid(int64_t built_in);
