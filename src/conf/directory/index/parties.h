/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up the recipients and senders ("parties") that attributes of the configuration name, such
 * as a deputy, the members of a list or accept-from. Each item of such an attribute is the name of
 * a mailbox, list or contact of the same site ("ann"), the DN of one, or an O/R address. In a list
 * of senders, an address stands for an address space. The functions also decide whether a sender is
 * in such a list, directly or through nested distribution lists, and find the recipient that an
 * attribute assigns to an address. */
#pragma once

#include "conf/directory/directory.h"
#include "oraddr/oraddr.h"

/* The object that has an O/R address, by the text of or_address_key(); NULL: none. */
const struct conf_object *directory_find_address(const struct directory *directory,
                                                 const char *key);
/* The unit (domain, organization and units) in the key of a recipient's nth address. */
struct slice directory_unit_of(const struct conf_object *recipient, size_t n);
/* An object that has an address with the same unit; NULL: none. */
const struct conf_object *directory_find_unit(const struct directory *directory, const char *key);
/* An object with an address that agrees with this one down to a level, and is free below it. */
enum directory_level {
    DIRECTORY_LEVEL_NONE,
    DIRECTORY_LEVEL_COUNTRY,
    DIRECTORY_LEVEL_ADMD,
    DIRECTORY_LEVEL_PRMD,
    DIRECTORY_LEVEL_ORGANIZATION,
    DIRECTORY_LEVEL_OU1,
    DIRECTORY_LEVEL_OU4 = DIRECTORY_LEVEL_OU1 + 3,
};
const struct conf_object *directory_find_within(const struct directory *directory, const char *key,
                                                enum directory_level level);

/* Returns the mailbox, list or contact that has this O/R address as a local one, or NULL. */
const struct conf_object *conf_recipient_at(const struct directory *directory, const char *address);

/* Is it a mailbox, list or contact? It may be NULL. */
bool conf_is_recipient(const struct conf_object *object);
/* The O/R address, as text, to which mail for an object is sent: the first of a mailbox or list, or
 * that of a contact's target, as the gateway maps it if that is an Internet address. NULL: the
 * object is no recipient. */
const char *conf_recipient_address(const struct conf_object *object);
/* Is the target of this contact an Internet address? */
bool conf_contact_is_internet(const struct conf_object *contact);

bool conf_type_names_parties(enum conf_type type);
/* The n-th recipient or sender in a value of such a type; NULL: no more. */
const char *conf_party_item(const json_t *value, size_t n);
/* The mailbox, list or contact of this name in the site of the DN near; except has that name too.
 */
const struct conf_object *conf_find_in_site(const struct directory *directory, const char *near,
                                            const char *name, const struct conf_object *except);
/* The mailbox, list or contact that an item of holder names. NULL: the item is an address. */
const struct conf_object *conf_party_object(const struct directory *directory,
                                            const struct conf_object *holder, const char *item);
/* The same, but an address leads to the one who has it. */
const struct conf_object *conf_party_recipient(const struct directory *directory,
                                               const struct conf_object *holder, const char *item);
/* The O/R address of a recipient as text: the item itself, or the address of the object that
 * it names. */
const char *conf_party_address(const struct directory *directory, const struct conf_object *holder,
                               const char *item);
/* A text that is the same for all items that mean the same recipient, whether they give its name or
 * any of its addresses: the key of its first address. The caller free()s it. NULL: the item means
 * nobody, or memory is short. */
char *conf_party_key(const struct directory *directory, const struct conf_object *holder,
                     const char *item);
/* Sets *item to the recipient that an ASSIGNMENTS attribute gives for an address, by the most
 * specific address space that matches, or to NULL if none does. X4_OK, X4_ENOMEM. */
int conf_assigned(const struct conf_object *holder, const char *attribute,
                  const struct or_address *address, const char **item);

/* Does the deputy of this mailbox get its mail at that time, because its owner is away? */
bool conf_is_away(const struct conf_object *mailbox, int64_t now_ms);

/* Do two objects name the same parties in this attribute? Objects of different sites never do,
 * because a short name means something else in another site. */
bool conf_same_parties(const struct conf_object *a, const struct conf_object *b,
                       const char *attribute);

/* Calls each() once for every attribute of any object that names the recipient or has one of its
 * addresses, until that returns false. Address spaces do not count. */
typedef bool conf_reference_fn(void *ctx, const struct conf_object *holder,
                               const struct conf_attribute *attribute);
void conf_each_reference(const struct directory *directory, const struct conf_object *recipient,
                         conf_reference_fn *each, void *ctx);

/* A cache of the objects that stand for one sender: its own mailbox or list, its contacts, and the
 * lists that contain these at any depth. It is filled anew when another sender is asked for.
 * Initialise it with zeros, and use it with one directory only. */
struct conf_sender {
    char *key;
    const struct conf_object **objects; /* in the order in which they were found */
    const struct conf_object **hashed;  /* the same as a hash set of 2 * capacity places */
    const struct conf_object **through; /* of each of the objects, the member that has led to it */
    size_t count, capacity;
};
void conf_sender_free(struct conf_sender *sender);
/* Fills *out with the recipient itself, followed by the lists and contacts whose mail reaches it.
 * X4_OK, X4_ENOMEM. */
int conf_find_lists(const struct directory *directory, const struct conf_object *recipient,
                    struct conf_sender *out);
/* Is an address among those of a SENDERS attribute? 1, 0, or X4_ENOMEM. */
int conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                    const char *attribute, const struct or_address *address,
                    struct conf_sender *memory);
