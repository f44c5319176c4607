/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of conf/. */
#pragma once

#include "conf/directory/directory.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/sorted.h"
#include "conf/document/document.h"
#include "conf/document/error.h"
#include "conf/schema/normal_form.h"

#include <jansson.h>
#include <stdatomic.h>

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

/* An item of an attribute that names recipients or senders. */
struct party_key {
    char *text; /* a name, or the key of an address */
    struct entry *holder;
    const struct conf_attribute *attribute;
    bool is_member; /* mail for the holder goes to it */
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
    struct party_key target;     /* a recipient that another type of attribute names, or no text */
    /* of a contact, see contacts.c: */
    char *address;  /* the O/R address of its target */
    bool is_mapped; /* the target is an Internet address */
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
    struct aftn_editions *aftn;    /* likewise */
    json_t *fallback; /* the defaults of each class by its name; shared by all snapshots */
    json_t *names;    /* the records of rename.c; shared until one changes; may be NULL */
    json_t *loading;  /* objects from directory_load(), for directory_finish() */
};

/* Takes over json. NULL: out of memory. */
struct entry *conf_entry_new(const char *dn, const struct conf_class *class_, json_t *json);
/* The same object in a new entry, without what it has from other objects. NULL: out of memory. */
struct entry *conf_entry_copy(const struct entry *of);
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
    bool failed;     /* out of memory */
    bool is_loading; /* The objects come from the store. */
};

/* Adds a new entry, or the existing one of an object that is removed or unchanged. Takes over the
 * reference. */
void conf_builder_add(struct builder *b, struct entry *entry, bool gone);
/* Makes the snapshot that follows `from`, checks all objects that the changes affect, and frees the
 * builder. replace: removes objects that were not added. X4_OK, X4_ECONFIG, X4_ENOMEM. */
int conf_builder_finish(struct builder *b, const struct directory *from, bool replace,
                        struct directory **out, struct conf_errors *errors);
void conf_builder_free(struct builder *b);

/* If a rename has concerned the name of this new object, notes that the name now has another
 * holder. X4_OK, X4_ENOMEM. */
int conf_note_added_name(const struct directory *before, struct directory *after,
                         const struct conf_object *added);

/* Where to report an error in an attribute (NULL: in the object as a whole). If the document does
 * not have the attribute, that is the line of the object. */
struct conf_spot conf_spot_of(const struct slot *slot, const char *attribute,
                              struct conf_errors *errors);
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
/* The classes that have added, changed or removed objects, as bits 1 << id. */
unsigned conf_changed_classes(const struct directory *before, const struct directory *after);
/* The n-th key that an object has in an index; NULL: it has no more. */
typedef void *conf_key_fn(const struct entry *entry, size_t n);
/* What an index must do to follow a change: remove the keys of the objects that are only in the old
 * snapshot, and add those of the objects that are only in the new one. The array is not sorted; the
 * caller free()s it. NULL: out of memory. */
struct sorted_change *conf_changed_keys(const struct directory *before,
                                        const struct directory *after, conf_key_fn *key_of,
                                        size_t *count);
/* Makes the index of addresses. If two objects have the same, adds an error. X4_OK, X4_ENOMEM. */
int conf_index_addresses(const struct directory *before, struct directory *after,
                         struct conf_errors *errors);
/* Makes the address maps of the gateways, which checks them, or shares those of before. X4_OK,
 * X4_ENOMEM. */
int conf_index_gateways(const struct directory *before, struct directory *after,
                        struct conf_errors *errors);
void conf_gateways_unref(struct gateway_maps *maps);
/* The same for the tables of AFTN addresses. */
int conf_index_aftn(const struct directory *before, struct directory *after,
                    struct conf_errors *errors);
void conf_aftn_unref(struct aftn_editions *editions);
void conf_check_aftn_gateway(const struct slot *slot, struct conf_errors *errors);
/* Mark in directory.objects: a side program serves it. */
#define CONF_MARK_SERVED (2u << CONF_CLASS_COUNT)
/* Adds copies, with a connector, of the gateways that name none. Each keeps the one that it had in
 * before, which may be NULL. */
void conf_connect_gateways(const struct directory *before, const struct directory *after,
                           struct builder *copies);
/* Sorts by the attributes that name the unit, then by the rest. */
int conf_address_compare(const void *a, const void *b);
/* Turns a key of or_address_key() into the text of an address_key. */
void conf_address_key(char *text);
/* And back. */
void conf_plain_key(const char *text, char *key, size_t size);

/* Carries out the members "NAME-" and "NAME+" of a patch, in this order. attributes has those of
 * the object with all members of the patch; these two kinds are taken out. X4_OK, X4_ECONFIG,
 * X4_ENOMEM. */
int conf_edit_lists(const struct directory *directory, const struct conf_object *object,
                    const json_t *patch, json_t *attributes, struct conf_errors *errors);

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

/* Compares a text with that of a key. */
int conf_party_key_compare(const void *text, const void *key);
/* The struct party_key of each recipient or sender that an object names. A contact is indexed like
 * a list whose one member is its target, so that a sender's address leads to it. */
conf_key_fn conf_member_key;
extern const struct sorted_kind conf_memberships; /* by text, members first, then by holder */
/* X4_OK, X4_ENOMEM. */
int conf_index_memberships(const struct directory *before, struct directory *after);

bool conf_class_receives(const struct conf_class *class_);
/* Returns an object of a document with O/R addresses in place of the Internet and AFTN addresses
 * among its parties, by the gateways and tables of `mapping`. If that is NULL, they are left out or
 * have a stand-in. The result is a new reference, and is the object itself if it has no such
 * address. NULL: out of memory. */
json_t *conf_map_parties(const struct directory *before, const struct directory *mapping,
                         const struct conf_spot *spot, const struct conf_class *class_,
                         json_t *object);
void conf_check_parties(const struct directory *before, const struct directory *directory,
                        const struct slot *slot, struct conf_errors *errors);

/* These three add an error for a contact whose target is wrong. The first gives a new entry the O/R
 * address of its target. X4_OK, X4_ENOMEM. */
int conf_resolve_contact(const struct directory *directory, struct entry *entry,
                         struct conf_errors *errors);
/* Adds copies of the contacts whose Internet addresses are now mapped to other O/R addresses. */
int conf_remap_contacts(const struct directory *directory, struct builder *copies,
                        struct conf_errors *errors);
void conf_check_contact(const struct slot *slot, struct conf_errors *errors);
void conf_check_users_stack(const struct directory *directory, const struct slot *slot,
                            struct conf_errors *errors);
/* Of an account or a mailbox. */
void conf_check_password_hash(const struct slot *slot, struct conf_errors *errors);
