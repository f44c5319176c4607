/* SPDX-License-Identifier: Apache-2.0 */
/* The steps that turn a document into a snapshot. Private to this module. */
#pragma once

#include "conf/directory/edit/edit.h"
#include "conf/directory/index/index.h"

/* Replaces loosely typed names such as "ann-smith" in the attributes of the object `dn` by the
 * exact names of the matching recipients. Other values are left unchanged for later validation. */
void conf_spell_out_names(const struct directory *directory, const char *dn,
                          const struct conf_class *class_, json_t *attributes);

/* Applies the "NAME-" and then the "NAME+" members of a patch. `attributes` holds the object's
 * attributes merged with the whole patch; the applied members are removed from it. Returns X4_OK,
 * X4_ECONFIG or X4_ENOMEM. */
int conf_edit_lists(const struct directory *directory, const struct conf_object *object,
                    const json_t *patch, json_t *attributes, struct conf_errors *errors);

/* Completes the new attributes of an object. A removed away-deputy takes its dates with it, and a
 * new one replaces an absence that was set with deputy. Returns X4_OK or X4_ENOMEM. */
int conf_settle_absence(const struct conf_object *old, json_t *attributes);

/* Converts the Internet and AFTN addresses among an object's senders and recipients to O/R
 * addresses, using the gateways and tables of `mapping`. If `mapping` is NULL, placeholders are
 * used. Returns a new reference (to the original object if nothing needed conversion), or NULL if
 * out of memory. */
json_t *conf_map_parties(const struct directory *before, const struct directory *mapping,
                         const struct conf_spot *spot, const struct conf_class *class_,
                         json_t *object);

/* Returns the local-address that a change gives to the connector `dn`, or NULL. `after` is the
 * result of the change without such addresses. */
const char *conf_default_local_address(const struct directory *before,
                                       const struct directory *after, const char *dn,
                                       enum directory_mode mode);

/* The objects of a document, from which a snapshot is made. */
struct builder {
    const struct directory *from;
    struct directory *directory; /* the new snapshot, initially empty */
    struct conf_errors *errors;
    bool replaces; /* Objects that are not among the items are removed. */
    /* Loading from the store: objects that were once valid must not be rejected. */
    bool is_loading;
    struct built {
        /* An owned reference. This is the existing entry, unless the object is new. */
        struct entry *entry;
        enum built_state { BUILT_NEW, BUILT_SAME, BUILT_GONE } state;
        size_t order;
    } * items;
    size_t count;
    bool failed; /* out of memory */
};
/* Fills the new snapshot, and checks all objects that the changes affect. */
void conf_build(struct builder *b);
