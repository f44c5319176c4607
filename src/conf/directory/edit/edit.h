/* SPDX-License-Identifier: Apache-2.0 */
/* Creates new configuration snapshots. Every change is expressed as a document and then applied, so
 * all changes are atomic and go through the same validation.
 *
 * Read apply.c first, which reads a document, and then builder.c, which builds the snapshot. */
#pragma once

#include "conf/directory/directory.h"

/* Marks a first snapshot, and so all later ones, as the configuration of an active/active cluster,
 * in which new connectors get a default local-address. */
void directory_set_cluster(struct directory *directory);

/* How a document changes a directory. */
enum directory_mode {
    DIRECTORY_MERGE,   /* Replaces the objects in the document and keeps all others. */
    DIRECTORY_REPLACE, /* Also removes the objects that are not in the document. */
    DIRECTORY_DRAFT,   /* Merges, and may normalize the document's objects in place. */
    DIRECTORY_REVERT,  /* Merges object versions that this or an earlier release has stored. */
};
/* Creates a snapshot with the document's objects (see directory.h; null removes an object). Secrets
 * given as "***" keep their value. Returns X4_OK, X4_ECONFIG (details are in `errors`, and nothing
 * has changed) or X4_ENOMEM. */
int directory_apply(const struct directory *from, const struct conf_document *document,
                    enum directory_mode mode, struct directory **out, struct conf_errors *errors);
/* Create a snapshot in which one object is replaced or patched. In a patch, null removes an
 * attribute. A member such as "members+" adds values to a list, and "members-" removes values. */
int directory_put(const struct directory *from, const char *dn, const json_t *object,
                  struct directory **out, struct conf_errors *errors);
int directory_patch(const struct directory *from, const char *dn, const json_t *changes,
                    struct directory **out, struct conf_errors *errors);
/* Returns a new reference to the patch for an object, or NULL if out of memory. A patch for a new
 * absence is extended to remove what a former one has left: dates that have passed, or an
 * away-deputy that would override a deputy with dates. `old` may be NULL. */
json_t *conf_complete_patch(const struct conf_object *old, json_t *patch, int64_t now_ms);
/* Deletes one object without editing any others. Fails if another object refers to it. */
int directory_delete(const struct directory *from, const char *dn, struct directory **out,
                     struct conf_errors *errors);

/* Creates a snapshot with one new object, and never replaces an existing object. `order` is the
 * API's NewObject request: {class, name, site, attributes, sheet, connector}. Returns X4_OK,
 * X4_ECONFIG (details are in `errors`) or X4_ENOMEM. */
int directory_add(const struct directory *from, const json_t *order, struct directory **out,
                  struct conf_errors *errors);

struct directory_renaming {
    const char *dn, *name;
    /* The new addresses, or NULL to keep the current ones. If set, `name` may be unchanged. */
    json_t *addresses;
};
/* Creates a snapshot in which the last component of the object's DN is the new name. Returns X4_OK,
 * X4_ECONFIG (details are in `errors`) or X4_ENOMEM. */
int directory_rename(const struct directory *from, struct directory_renaming wanted,
                     struct directory **out, struct conf_errors *errors);
/* Returns the addresses derived from the new name of a mailbox or list, followed by its current
 * addresses. Returns NULL after adding an error, or if out of memory. */
json_t *directory_addresses_for_name(const struct directory *from, const char *dn, const char *name,
                                     struct conf_errors *errors);

/* Creates a snapshot without the mailbox, list or contact that has this DN.
 *
 * The recipient is removed from every list and restriction, and from its roles as forwarding
 * recipient, owner, default recipient or dead-letter mailbox. Its gateway aliases are deleted. If
 * it is the last entry in an accept-from list, it is replaced by its address, because an empty list
 * would allow all senders.
 *
 * If `options` has "forward-to" (a name or any kind of address), a new contact takes over the
 * recipient's name and addresses and redirects the mail there. In that case the aliases are kept.
 *
 * Returns X4_OK, X4_ENOTFOUND, X4_ECONFIG (details are in `errors`) or X4_ENOMEM. */
int directory_leave(const struct directory *from, const char *dn, const json_t *options,
                    struct directory **out, struct conf_errors *errors);

/* The configuration as read from the store. */
struct directory_stored {
    json_t *objects; /* in document format; each object has a "revision", which defaults to 1 */
    json_t *names;   /* {DN in lower case: record}, see former_names.h */
    int64_t revision;
};
/* Creates a snapshot from the stored configuration. If `before` is not NULL, unchanged objects are
 * shared with it. */
int directory_load(const struct directory *before, const struct directory_stored *stored,
                   struct directory **out, struct conf_errors *errors);

/* ---- drafts: the member "objects" of a document that a program writes ------------------------ */

/* Returns the object's attributes in the draft, for the caller to modify. The first call copies
 * them from the object. */
json_t *conf_draft_of(json_t *draft, const struct conf_object *object);
/* Adds the edits that directory_leave() would make for each recipient in `leavers`. That argument
 * is a {DN: null} map, whose values are overwritten. Returns false if out of memory. */
bool conf_draft_removals(const struct directory *from, json_t *draft, json_t *leavers);
/* Merges the draft, unless errors have already been recorded. Returns X4_ENOMEM if the draft is
 * NULL. */
int conf_draft_apply(const struct directory *from, json_t *draft, struct directory **out,
                     struct conf_errors *errors);
