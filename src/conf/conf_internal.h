/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of conf/. */
#pragma once

#include "conf/directory.h"
#include "conf/document.h"
#include "conf/error.h"
#include "conf/schema.h"
#include "conf/sorted.h"

#include <jansson.h>
#include <stdatomic.h>

/* ---- errors ---------------------------------------------------------------------------------- */

/* Where an error is: file position (NULL: none), object and attribute ("" or NULL: none). */
struct conf_spot {
    struct conf_errors *errors;
    const json_t *where;
    const char *dn;
    const char *attribute;
};

void conf_error_add(const struct conf_spot *spot, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void conf_error_at(struct conf_errors *errors, int line, int column, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* The tree of positions: a node is [line, column, children]. All take and give NULL for "none". */
const json_t *conf_where_key(const json_t *where, const char *key);
const json_t *conf_where_item(const json_t *where, size_t index);
json_t *conf_where_new(int line, int column);
/* From 1; 0: where is NULL. */
int conf_where_line(const json_t *where);
int conf_where_column(const json_t *where);
/* How a null was written: "" for nothing at all, "~" or "null"; NULL: it is not from a text. */
const char *conf_where_null(const json_t *where);

/* ---- names ----------------------------------------------------------------------------------- */

/* The normal form of a DN that may be relative to base (NULL: may not). NULL after an error. */
char *conf_dn_normal(const struct conf_spot *spot, const char *base, const char *text);
/* Does the DN have the class's shape? */
bool conf_dn_has_shape(const char *dn, const char *shape);
/* The next step of a name or shape, such as "cn=EX1"; *p goes on behind it. */
struct slice conf_dn_step(const char **p);
/* Does a step of a name fit one of a shape? "cn=*" fits any cn. */
bool conf_dn_step_fits(struct slice step, struct slice shape);
/* Length of the DN of the object above; 0: there is none. */
size_t conf_dn_parent_len(const char *dn);

/* ---- values ---------------------------------------------------------------------------------- */

/* The normal form of a value (a new reference), or NULL after an error was added. old: the present
 * value in its normal form, or NULL; what it holds stays valid when the rules get stricter. base:
 * for DNs. */
json_t *conf_normal_value(const struct conf_spot *spot, const struct conf_attribute *attribute,
                          const json_t *value, const json_t *old, const char *base);
/* The normal form of an object's attributes in the order of the schema, "class" left out. old (may
 * be NULL) is the present one, which also gives the values of secrets written as "***". Errors are
 * added for everything wrong. */
json_t *conf_normal_object(const struct conf_spot *spot, const struct conf_class *class_,
                           const json_t *object, const json_t *old, const char *base);

/* ---- directory ------------------------------------------------------------------------------- */

struct entry;

/* An object of a snapshot. */
struct slot {
    struct conf_object object;
    struct entry *entry;
};

/* An O/R address that no two objects may have. */
struct address_key {
    char *text; /* made by conf_address_key() */
    struct slot *slot;
    size_t item; /* index in the list of addresses */
};

/* One object, shared by snapshots, and so by the threads that use them. */
struct entry {
    atomic_uint refs;
    struct slot slot; /* snapshots refer to this */
    char *dn;
    json_t *json;
    struct entry *defaults; /* of slot.object.defaults, NULL: none */
    struct address_key *keys;
    size_t key_count;
    struct party_index *parties; /* a list, see parties.c */
    /* used only while a snapshot is made, or two are compared: */
    const json_t *where;
    struct entry *next; /* of a list of entries */
    bool is_checked;
};

struct directory {
    atomic_uint refs;
    int64_t revision;
    struct sorted objects;         /* struct slot, by DN; the marks are the classes */
    struct sorted addresses;       /* struct address_key */
    struct sorted memberships;     /* struct party_key */
    struct gateway_maps *gateways; /* NULL: there are none */
    struct sorted_at *last;        /* position of the last result of directory_next() */
    json_t *fallback; /* the defaults of each class by its name; shared by all snapshots */
    json_t *loading;  /* objects from directory_load(), for directory_finish() */
};

/* Takes over json. NULL: out of memory. */
struct entry *conf_entry_new(const char *dn, const struct conf_class *class_, json_t *json);
struct entry *conf_entry_ref(struct entry *entry);
void conf_entry_unref(struct entry *entry);
/* A snapshot without objects, which is to follow from. NULL: out of memory. */
struct directory *conf_directory_after(const struct directory *from);

/* The objects of a document, from which a snapshot is made. */
struct builder {
    struct built {
        struct entry *entry; /* one reference */
        bool gone;           /* the object is removed; entry is the existing one */
        bool is_there;       /* the object is unchanged; likewise */
        size_t order;
    } * items;
    size_t count, cap;
    bool failed; /* out of memory */
};

/* Adds a new entry, or the existing one of an object that is removed or unchanged. Takes over the
 * reference. */
void conf_builder_add(struct builder *b, struct entry *entry, bool gone);
/* Makes the snapshot that follows `from`, checks all objects that the changes affect, and frees the
 * builder. replace: removes objects that were not added. X4_OK, X4_ECONFIG, X4_ENOMEM. */
int conf_builder_finish(struct builder *b, const struct directory *from, bool replace,
                        struct directory **out, struct conf_errors *errors);
void conf_builder_free(struct builder *b);

/* Checks one object of a directory, and how it relates to others. before: the previous snapshot. */
void conf_check_object(const struct directory *before, const struct directory *directory,
                       const struct slot *slot, struct conf_errors *errors);
void conf_check_account(const struct slot *slot, struct conf_errors *errors);
/* Where there was an administrator, one must stay. */
void conf_check_administrators(const struct directory *before, const struct directory *after,
                               struct conf_errors *errors);
/* Checks the objects that differ between two snapshots, and those that the changes affect. */
void conf_check_changes(const struct directory *before, const struct directory *after,
                        struct conf_errors *errors);
/* Makes the index of addresses. If two objects have the same, adds an error. X4_OK, X4_ENOMEM. */
int conf_index_addresses(const struct directory *before, struct directory *after,
                         struct conf_errors *errors);
/* Makes the address maps of the gateways, which checks them, or shares those of before. X4_OK,
 * X4_ENOMEM. */
int conf_index_gateways(const struct directory *before, struct directory *after,
                        struct conf_errors *errors);
void conf_gateways_unref(struct gateway_maps *maps);
/* Sorts by the attributes that name the unit, then by the rest. */
int conf_address_compare(const void *a, const void *b);
/* Turns a key of or_address_key() into the text of an address_key. */
void conf_address_key(char *text);
/* And back. */
void conf_plain_key(const char *text, char *key, size_t size);

/* The object of a DN of len octets, NULL: none. */
struct slot *conf_find_slot(const struct directory *directory, const char *dn, size_t len);
/* Compares a DN with that of a slot, for sorted_find(). */
int conf_slot_compare(const void *dn, const void *slot);

/* ---- recipients and senders ------------------------------------------------------------------ */

/* Mark in directory.objects, besides the classes: it names recipients or senders. */
#define CONF_MARK_PARTIES (1u << CONF_CLASS_COUNT)
unsigned conf_party_marks(const struct entry *entry);
bool conf_index_parties(struct entry *entry); /* false: out of memory */
void conf_free_parties(struct entry *entry);

/* An item of an attribute that names recipients or senders. */
struct party_key {
    char *text; /* a name, or the key of an address */
    struct entry *holder;
};
/* Compares a text with that of a key. */
int conf_party_key_compare(const void *text, const void *key);
/* The members of a list. *count is left alone if there are none. */
struct party_key *conf_member_keys(const struct entry *entry, size_t *count);
extern const struct sorted_kind conf_memberships; /* by member, then by list */
/* X4_OK, X4_ENOMEM. */
int conf_index_memberships(const struct directory *before, struct directory *after);

bool conf_type_names_parties(enum conf_type type);
bool conf_class_receives(const struct conf_class *class_);
/* The n-th recipient or sender in a value of such a type; NULL: no more. */
const char *conf_party_item(const json_t *value, size_t n);
bool conf_party_is_name(const char *item);
/* The mailbox or list of this name in the site of the DN near. */
const struct conf_object *conf_find_in_site(const struct directory *directory, const char *near,
                                            const char *name, const struct conf_object *except);
/* The normal form of one item, or NULL after an error. */
json_t *conf_normal_party(const struct conf_spot *spot, enum conf_type type, const json_t *value,
                          const char *base);
void conf_check_parties(const struct directory *before, const struct directory *directory,
                        const struct slot *slot, struct conf_errors *errors);
