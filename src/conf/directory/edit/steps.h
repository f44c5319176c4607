/* SPDX-License-Identifier: Apache-2.0 */
/* The steps from a document to a snapshot. Private to the room. */
#pragma once

#include "conf/directory/edit/edit.h"
#include "conf/directory/index/index.h"

/* In attributes that somebody has typed for the object dn, replaces each name such as "ann-smith"
 * by that of the recipient whom it means. All else stays, for the check of the object to judge. */
void conf_spell_out_names(const struct directory *directory, const char *dn,
                          const struct conf_class *class_, json_t *attributes);

/* Carries out the members "NAME-" and "NAME+" of a patch, in this order. attributes has those of
 * the object with all members of the patch; these two kinds are taken out. X4_OK, X4_ECONFIG,
 * X4_ENOMEM. */
int conf_edit_lists(const struct directory *directory, const struct conf_object *object,
                    const json_t *patch, json_t *attributes, struct conf_errors *errors);

/* Returns an object of a document with O/R addresses in place of the Internet and AFTN addresses
 * among its parties, by the gateways and tables of `mapping`. If that is NULL, they have
 * a stand-in. The result is a new reference, and is the object itself if it has no such
 * address. NULL: out of memory. */
json_t *conf_map_parties(const struct directory *before, const struct directory *mapping,
                         const struct conf_spot *spot, const struct conf_class *class_,
                         json_t *object);

/* The objects of a document, from which a snapshot is made. */
struct builder {
    const struct directory *from;
    struct directory *directory; /* the new one, at first without objects */
    struct conf_errors *errors;
    bool replaces;   /* Objects that are not among the items are removed. */
    bool is_loading; /* The objects come from the store: what was valid once stays valid. */
    struct built {
        struct entry *entry; /* one reference; the existing entry, unless the object is new */
        enum built_state { BUILT_NEW, BUILT_SAME, BUILT_GONE } state;
        size_t order;
    } * items;
    size_t count;
    bool failed; /* out of memory */
};
/* Fills the new snapshot, and checks all objects that the changes affect. */
void conf_build(struct builder *b);
