/* SPDX-License-Identifier: Apache-2.0 */
/* Makes new snapshots. Every change is written as a document and applied, so all are checked alike,
 * and each is made as a whole or not at all.
 *
 * Read apply.c first, which reads a document, and then builder.c, which makes the snapshot. */
#pragma once

#include "conf/directory/directory.h"

/* How a document changes a directory. */
enum directory_mode {
    DIRECTORY_MERGE,   /* objects named are replaced, others stay */
    DIRECTORY_REPLACE, /* objects not named are removed */
    DIRECTORY_DRAFT,   /* merges, and may put the normal forms of the objects into the document */
    DIRECTORY_REVERT,  /* merges earlier versions of objects, which inherit nothing */
};
/* A new snapshot with the document's objects (see directory.h; null removes one). Secrets
 * given as "***" keep their value. X4_OK, X4_ECONFIG (errors tells, nothing changed), X4_ENOMEM. */
int directory_apply(const struct directory *from, const struct conf_document *document,
                    enum directory_mode mode, struct directory **out, struct conf_errors *errors);
/* A new snapshot with one object put or patched. In a patch, null removes an attribute.
 * A member such as "members+" adds values to a list, and "members-" removes some. */
int directory_put(const struct directory *from, const char *dn, const json_t *object,
                  struct directory **out, struct conf_errors *errors);
int directory_patch(const struct directory *from, const char *dn, const json_t *changes,
                    struct directory **out, struct conf_errors *errors);
/* Nothing else is edited, so this is refused if another object names it. */
int directory_delete(const struct directory *from, const char *dn, struct directory **out,
                     struct conf_errors *errors);

/* A new snapshot with one more object. order is a NewObject of the API: {class, name, site,
 * attributes, sheet, connector}. An object that exists is never replaced. X4_OK, X4_ECONFIG (errors
 * tells), X4_ENOMEM. */
int directory_add(const struct directory *from, const json_t *order, struct directory **out,
                  struct conf_errors *errors);

struct directory_renaming {
    const char *dn, *name;
    json_t *addresses; /* NULL: they stay. Otherwise the name may be the one that it has. */
};
/* A new snapshot in which the object has this name as the last value of its DN. X4_OK, X4_ECONFIG
 * (errors tells), X4_ENOMEM. */
int directory_rename(const struct directory *from, struct directory_renaming wanted,
                     struct directory **out, struct conf_errors *errors);
/* The addresses that follow from a new name for a mailbox or list, and then those that it has. NULL
 * after an error was added, or without memory. */
json_t *directory_addresses_for_name(const struct directory *from, const char *dn, const char *name,
                                     struct conf_errors *errors);

/* A new snapshot without the mailbox, list or contact of this DN.
 *
 * It is taken out of every list and restriction, and is no longer anybody's deputy, owner, default
 * recipient or dead-letter mailbox. Where it is the last in an accept-from, its address takes its
 * place, because an empty one would admit everybody. Its aliases at the gateways go too.
 *
 * If options has "forward-to", a name or an address of any kind, then a contact takes over its name
 * and addresses and redirects their mail there. The aliases then stay.
 *
 * X4_OK, X4_ENOTFOUND, X4_ECONFIG (errors tells), X4_ENOMEM. */
int directory_leave(const struct directory *from, const char *dn, const json_t *options,
                    struct directory **out, struct conf_errors *errors);

/* What the store has. */
struct directory_stored {
    json_t *objects; /* as in a document, each with "revision" unless that is 1 */
    json_t *names;   /* {DN in lower case: record}, see former_names.h */
    int64_t revision;
};
/* A snapshot of that, which shares unchanged objects with `before`, unless that is NULL. */
int directory_load(const struct directory *before, const struct directory_stored *stored,
                   struct directory **out, struct conf_errors *errors);

/* ---- drafts: the member "objects" of a document that a program writes ------------------------ */

/* The attributes that the draft gives to an object, at first a copy of its own, to be changed. */
json_t *conf_draft_of(json_t *draft, const struct conf_object *object);
/* Adds what directory_leave() does for each of the recipients in {DN: null}, whose values it
 * changes. False: out of memory. */
bool conf_draft_leavers(const struct directory *from, json_t *draft, json_t *leavers);
/* Merges the draft, unless there are errors already. A draft that is NULL gives X4_ENOMEM. */
int conf_draft_apply(const struct directory *from, json_t *draft, struct directory **out,
                     struct conf_errors *errors);
