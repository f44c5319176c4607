/* SPDX-License-Identifier: Apache-2.0 */
/* The directory: all objects by distinguished name. A snapshot is immutable and counted; a change
 * makes a new one, which is checked as a whole, and replaces the old one or is refused. Both share
 * everything that has not changed, down to the struct conf_object. So an object with the same
 * address in memory is unchanged.
 *
 * A snapshot may be read, referenced and freed on any thread.
 * Changes are made one after the other, on any thread.
 *
 * This folder holds, finds and compares objects. On it stand index/, which finds them by other
 * things than their DNs, check/ with the rules between them, and edit/, which makes snapshots.
 *
 * DNs are written /o=Acme/ou=London/cn=Configuration/cn=Connections/cn=to Paris, compared without
 * regard to case (ASCII). The form in files and in the API:
 *
 *     base: /o=Acme/ou=London        # optional: DNs that do not begin with / continue this
 *     objects:
 *       /o=Acme: {class: organization}
 *       cn=Configuration/cn=Connections/cn=to Paris:
 *         class: connector       # optional: follows from the form of the name
 *         remote-mta-name: PARIS */
#pragma once

#include "base/buf.h"
#include "conf/document/document.h"
#include "conf/document/error.h"
#include "conf/schema/dn.h"
#include "conf/schema/schema.h"

enum { CONF_OBJECTS_MAX = 250000 }; /* 100,000 people, each with an alias, and their lists */

struct directory;

/* An empty one; NULL: out of memory. The caller owns one reference. */
struct directory *directory_empty(void);
struct directory *directory_ref(struct directory *directory);
void directory_unref(struct directory **directory);
size_t directory_size(const struct directory *directory);
/* One more than that of the snapshot from which it was made; the empty one has 0. */
int64_t directory_revision(const struct directory *directory);

const struct conf_object *directory_find(const struct directory *directory, const char *dn);
/* The same for a name as a document may have it, with blanks around its values. */
const struct conf_object *directory_find_as_written(const struct directory *directory,
                                                    const char *text);
/* The objects of a class in the order of their DNs: start with NULL. CONF_CLASS_COUNT: of any. */
const struct conf_object *directory_next(const struct directory *directory, enum conf_class_id id,
                                         const struct conf_object *after);
/* The same for several classes, given as bits 1 << id. */
const struct conf_object *directory_next_of(const struct directory *directory, unsigned classes,
                                            const struct conf_object *after);
enum { CONF_RECIPIENT_CLASSES = 1u << CONF_MAILBOX | 1u << CONF_LIST | 1u << CONF_CONTACT };
/* These are used like classes: objects that restrict senders, and mailboxes that admit users. */
#define CONF_MARK_SENDERS (1u << CONF_CLASS_COUNT)
#define CONF_MARK_ACCESS  (4u << CONF_CLASS_COUNT)
/* The same within a site or another object, for a class that has one container there. */
const struct conf_object *directory_next_within(const struct directory *directory,
                                                const struct conf_object *parent,
                                                enum conf_class_id id,
                                                const struct conf_object *after);
/* The first object whose DN does not sort before this one; with beyond, the first after it and all
 * that is below it. NULL: none. */
const struct conf_object *directory_seek(const struct directory *directory, const char *dn,
                                         bool beyond);
/* The number of objects of a class below the parent DN, not counting those before `first`. */
size_t directory_count(const struct directory *directory, enum conf_class_id id, const char *parent,
                       const struct conf_object *first);
/* The object that a DN attribute names; NULL when it is absent. */
const struct conf_object *directory_follow(const struct directory *directory,
                                           const struct conf_object *object, const char *name);
/* The nearest object above, of the class; NULL when there is none (connector -> site). */
const struct conf_object *directory_above(const struct directory *directory,
                                          const struct conf_object *object, enum conf_class_id id);

enum directory_change { DIRECTORY_ADDED, DIRECTORY_CHANGED, DIRECTORY_REMOVED };
/* A change of an mta-defaults object shows as its own change only, not in the connectors that
 * inherit from it. Calls each for every difference, removed ones first (deepest first), then added
 * and changed in the order of their DNs. before or after is NULL for added and removed. classes has
 * bits 1 << id; 0: all. */
void directory_diff(const struct directory *before, const struct directory *after, unsigned classes,
                    void (*each)(void *ctx, enum directory_change change,
                                 const struct conf_object *before_object,
                                 const struct conf_object *after_object),
                    void *ctx);

/* The same as a list. It points into both snapshots and keeps them, because a tree of JSON would be
 * twice as large as the objects themselves. It is immutable and counted. */
struct conf_diff {
    _Atomic unsigned refs;
    struct directory *before, *after;
    /* A revision that renames an object removes no other, so the former one is the first item. */
    const struct conf_object *renamed;           /* as it is now; NULL: none */
    size_t count, counts[DIRECTORY_REMOVED + 1]; /* of all items, and by their change */
    struct conf_diff_item {
        enum directory_change change;
        const struct conf_class *class_;
        const char *dn;
        const struct conf_object *before, *after;
    } * items;
};
extern const char *const directory_change_names[];

/* NULL: out of memory. */
struct conf_diff *conf_diff_new(const struct directory *before, const struct directory *after);
/* Takes a struct conf_diff, or NULL. */
void conf_diff_unref(void *diff);
bool conf_diff_alters(const struct conf_diff_item *item, const char *attribute);
/* Appends an item as JSON for people and programs: {change, object, class, attributes: {name:
 * {from, to, default, reload}}}; secrets as "***". Of a renamed object, the removal has the new DN
 * as "renamed-to", and the addition the old one as "renamed-from". */
void conf_diff_print(const struct conf_diff *diff, size_t index, struct buf *out);
/* Sums up the items from first to before end in one line: "changed connector to Paris
 * (enabled); added mailbox ann". */
void conf_diff_text(const struct conf_diff *diff, size_t first, size_t end, struct buf *out);

/* {class: ..., attributes}; secrets as "***" unless asked for. effective adds what is inherited and
 * defaulted, as a member "defaults". NULL: out of memory. */
json_t *conf_object_json(const struct conf_object *object, bool secrets, bool effective);
/* {name: {value, from, otherwise: {value, from}}} of all attributes that have a value. */
json_t *conf_effective_json(const struct conf_object *object);
/* {objects: {dn: ...}} in the order of the DNs, parents first. */
json_t *directory_json(const struct directory *directory, bool secrets);
