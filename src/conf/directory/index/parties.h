/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up the recipients and senders ("parties") that configuration attributes refer to, such as a
 * forwarding recipient, list members or accept-from. Each item of such an attribute is the name of
 * a mailbox, list or contact in the same site ("ann"), a DN, or an O/R address. In a list of
 * senders, an address is treated as an address space. The functions also test whether a sender is
 * in such a list, directly or through nested distribution lists, and find the recipient that an
 * attribute assigns to an address. */
#pragma once

#include "conf/directory/directory.h"
#include "oraddr/oraddr.h"

/* Returns the object that owns an O/R address, or NULL. `key` comes from or_address_key(). */
const struct conf_object *directory_find_address(const struct directory *directory,
                                                 const char *key);
/* The unit (domain, organization and units) in the key of a recipient's nth address. */
struct slice directory_unit_of(const struct conf_object *recipient, size_t n);
/* Returns any object that has an address in the same unit as `key`, or NULL. */
const struct conf_object *directory_find_unit(const struct directory *directory, const char *key);
/* directory_find_within() returns any object whose address matches `key` down to one of these
 * levels. Lower levels are ignored. */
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

/* Returns the mailbox, list or contact that has this local O/R address, or NULL. */
const struct conf_object *conf_recipient_at(const struct directory *directory, const char *address);

/* Returns true for a mailbox, list or contact. `object` may be NULL. */
bool conf_is_recipient(const struct conf_object *object);
/* Returns the O/R address to which mail for an object is sent: the first address of a mailbox or
 * list, or a contact's target (mapped by the gateway if it is an Internet address). Returns NULL if
 * the object is not a recipient. */
const char *conf_recipient_address(const struct conf_object *object);
/* Returns true if the contact's target is an Internet address. */
bool conf_contact_is_internet(const struct conf_object *contact);

bool conf_type_names_parties(enum conf_type type);
/* Returns the n-th recipient or sender in an attribute value, or NULL if there are no more. */
const char *conf_party_item(const json_t *value, size_t n);
/* Finds the mailbox, list or contact with this name in the same site as the DN `near`. If `except`
 * is not NULL, it is an object with that name which is skipped. */
const struct conf_object *conf_find_in_site(const struct directory *directory, const char *near,
                                            const char *name, const struct conf_object *except);
/* Returns the mailbox, list or contact named by an item in one of the holder's attributes, or NULL
 * if the item is an address. */
const struct conf_object *conf_party_object(const struct directory *directory,
                                            const struct conf_object *holder, const char *item);
/* Like conf_party_object(), but also resolves an address to its owner. */
const struct conf_object *conf_party_recipient(const struct directory *directory,
                                               const struct conf_object *holder, const char *item);
/* The O/R address of a recipient as text: the item itself, or the address of the object that
 * it names. */
const char *conf_party_address(const struct directory *directory, const struct conf_object *holder,
                               const char *item);
/* Returns a canonical key for a recipient (the key of its first address), which is the same whether
 * the item gives its name or any of its addresses. The caller frees the key. Returns NULL if the
 * item cannot be resolved, or if out of memory. */
char *conf_party_key(const struct directory *directory, const struct conf_object *holder,
                     const char *item);
/* Sets *item to the recipient that an ASSIGNMENTS attribute gives for an address, by the most
 * specific address space that matches, or to NULL if none does. X4_OK, X4_ENOMEM. */
int conf_assigned(const struct conf_object *holder, const char *attribute,
                  const struct or_address *address, const char **item);

/* Returns the recipient who gets the mail during an absence, or NULL. */
const char *conf_away_deputy(const struct conf_object *mailbox);
/* Returns the recipient who gets the mail before and after an absence, or NULL. */
const char *conf_deputy_outside_absence(const struct conf_object *mailbox);
/* Returns a mailbox's away-deputy or else its deputy. NULL if the object never forwards mail. */
const char *conf_any_deputy(const struct conf_object *o);
bool conf_names_deputy(const struct conf_attribute *attribute);
/* Returns true if the mailbox's owner is away at this time, so that mail goes to the forwarding
 * recipient. */
bool conf_is_away(const struct conf_object *mailbox, int64_t now_ms);

/* Returns true if two objects list the same senders or recipients in this attribute. Always false
 * for objects in different sites, because short names are relative to the site. */
bool conf_same_parties(const struct conf_object *a, const struct conf_object *b,
                       const char *attribute);

/* Calls each() once for every attribute that refers to the recipient by name or address, and stops
 * when each() returns false. Address spaces are not treated as references. */
typedef bool conf_reference_fn(void *ctx, const struct conf_object *holder,
                               const struct conf_attribute *attribute);
void conf_each_reference(const struct directory *directory, const struct conf_object *recipient,
                         conf_reference_fn *each, void *ctx);

/* A cache of the objects that represent one sender: its own mailbox or list, its contacts, and the
 * lists that contain these at any depth. The cache is refilled when a different sender is looked
 * up. Initialise it with zeros, and use it with one directory only. */
struct conf_sender {
    char *key;
    const struct conf_object **objects; /* in the order in which they were found */
    const struct conf_object **hashed;  /* `objects` as a hash set with 2 * capacity slots */
    const struct conf_object **through; /* for each object, the member through which it was found */
    size_t count, capacity;
};
void conf_sender_free(struct conf_sender *sender);
/* Fills *out with the recipient itself, followed by the lists and contacts whose mail reaches it.
 * X4_OK, X4_ENOMEM. */
int conf_find_lists(const struct directory *directory, const struct conf_object *recipient,
                    struct conf_sender *out);
/* Like conf_find_lists(), but also follows the mailboxes that may forward their mail. */
int conf_find_sources(const struct directory *directory, const struct conf_object *recipient,
                      struct conf_sender *out);
/* Returns 1 if the address matches a SENDERS attribute, 0 if it does not, or X4_ENOMEM. */
int conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                    const char *attribute, const struct or_address *address,
                    struct conf_sender *memory);
/* Like conf_has_sender(), for the holder's accept-from. Internet senders have addresses in our own
 * domain, so they match an address space only if it names their gateway or an Internet address. */
int conf_accepts_sender(const struct directory *directory, const struct conf_object *holder,
                        const struct or_address *address, struct conf_sender *memory);
/* Like conf_has_sender(), for an attribute that would name only this list. */
int conf_is_member(const struct directory *directory, const struct conf_object *list,
                   const struct or_address *address, struct conf_sender *memory);
