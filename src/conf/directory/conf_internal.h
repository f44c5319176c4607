/* SPDX-License-Identifier: Apache-2.0 */
/* What a snapshot consists of. Only conf/directory and its rooms see this. */
#pragma once

#include "base/error.h"
#include "base/sorted.h"
#include "conf/directory/directory.h"
#include "conf/schema/normal_form.h"

/* An O/R address that an object has, or a recipient or sender that it names. */
struct index_key {
    char *text; /* a name, or the key of an address */
    struct entry *holder;
    const struct conf_attribute *attribute;
    bool is_member; /* mail for the holder goes to it */
};

/* The items of one attribute, ready to be looked up. */
struct key_list {
    struct key_list *next;
    const struct conf_attribute *attribute;
    struct route_table *spaces; /* the targets are the numbers of items; NULL: none */
    size_t count;
    struct index_key keys[];
};

/* One object, shared by snapshots, and so by the threads that use them. */
struct entry {
    struct conf_object object;
    atomic_uint refs;
    unsigned marks;                 /* 1 << its class, and those below */
    uint32_t hashes[SORTED_HASHES]; /* of its names; see index/names.c */
    json_t *json;
    json_t *fallback;           /* the reference that object.fallback borrows */
    struct key_list *addresses; /* that no two objects may have, in their order; NULL: none */
    struct key_list *parties;   /* for each attribute that names some, sorted */
    struct index_key target;    /* a recipient that another type of attribute names, or no text */
    /* of a contact, see edit/builder.c: */
    char *address;  /* the O/R address of its target */
    bool is_mapped; /* the target is an Internet address */
    /* used only while a snapshot is made, or two are compared: */
    const json_t *where;
    struct entry *next; /* of a list of entries */
    char dn[];
};

#define CONF_MARK_SERVED      (2u << CONF_CLASS_COUNT) /* A side program serves it. */
#define CONF_MARK_AIR_TRAFFIC (8u << CONF_CLASS_COUNT) /* a connector for air traffic */

enum conf_index_id { INDEX_GATEWAYS, INDEX_AFTN, INDEX_ADDRESSES, INDEX_REFERENCES, INDEXES };

/* An index, which snapshots may share. The table in index/index.c says what each has in it. */
struct conf_index {
    atomic_uint refs;
    void (*clear)(struct conf_index *index);
    union {
        struct sorted keys; /* struct index_key */
        struct gateway_maps *gateways;
        struct aftn_editions *aftn;
    };
};

struct directory {
    atomic_uint refs;
    int64_t revision;
    bool is_of_cluster;                  /* see directory_set_cluster() */
    struct sorted objects;               /* struct entry, by DN */
    struct conf_index *indexes[INDEXES]; /* NULL: it would be empty */
    json_t *fallback; /* the defaults of each class by its name; shared by all snapshots */
    json_t *names;    /* the records of former_names.c; shared until one changes; may be NULL */
};

/* Every object of a snapshot is the beginning of its entry. */
static inline struct entry *conf_entry_of(const struct conf_object *object)
{
    return (struct entry *)(uintptr_t)object;
}

/* Both take a struct entry, or NULL. */
void conf_entry_ref(void *entry);
void conf_entry_unref(void *entry);
/* A snapshot without objects, which is to follow from. NULL: out of memory. */
struct directory *conf_directory_after(const struct directory *from);
/* The position in `objects` of the first object whose DN does not sort before this one. */
struct sorted_at conf_position_of(const struct directory *directory, const char *dn);
/* The set of INDEX_ADDRESSES or INDEX_REFERENCES. */
const struct sorted *conf_keys(const struct directory *directory, enum conf_index_id id);

/* Where to report an error in an attribute (NULL: in the object as a whole). If the document does
 * not have the attribute, that is the line of the object. */
struct conf_spot conf_spot_of(const struct conf_object *object, const char *attribute,
                              struct conf_errors *errors);
/* Adds an error there. */
void conf_refuse(struct conf_errors *errors, const struct conf_object *object,
                 const char *attribute, const char *format, ...)
    __attribute__((format(printf, 4, 5)));

/* If a rename has concerned the name of this new object, notes that the name now has another
 * holder. X4_OK, X4_ENOMEM. */
int conf_note_added_name(const struct directory *before, struct directory *after,
                         const struct conf_object *added);
int conf_note_rename(const struct directory *before, struct directory *after,
                     const struct conf_object *object, const char *to);
