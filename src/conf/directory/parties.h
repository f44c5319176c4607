/* SPDX-License-Identifier: Apache-2.0 */
/* Values that name recipients and senders. An item is the name of a mailbox or list of the same
 * site ("ann"), the DN of one, or an O/R address; among senders, an address is an address space. */
#pragma once

#include "conf/directory/directory.h"
#include "oraddr/oraddr.h"

/* The mailbox or list that an item of holder names. NULL: the item is an address. */
const struct conf_object *conf_party_object(const struct directory *directory,
                                            const struct conf_object *holder, const char *item);
/* The O/R address of a recipient as text: the item itself, or the first of the object it names. */
const char *conf_party_address(const struct directory *directory, const struct conf_object *holder,
                               const char *item);
/* The recipient that an ASSIGNMENTS attribute has for an address, by the most specific space; NULL:
 * none. X4_OK, X4_ENOMEM. */
int conf_assigned(const struct conf_object *holder, const char *attribute,
                  const struct or_address *address, const char **item);

/* Do two objects name the same in this attribute, in the same words? */
bool conf_same_parties(const struct conf_object *a, const struct conf_object *b,
                       const char *attribute);

/* The objects that stand for a sender: its own, and the lists that have it, at any depth. They are
 * remembered until another sender is asked for. Begins as zeros; for one directory only. */
struct conf_sender {
    char *key;
    const struct conf_object **objects; /* as they were found */
    const struct conf_object **hashed;  /* the same, in 2 * room places */
    size_t count, capacity;
};
void conf_sender_free(struct conf_sender *sender);
/* Is an address among those of a SENDERS attribute? 1, 0, or X4_ENOMEM. */
int conf_has_sender(const struct directory *directory, const struct conf_object *holder,
                    const char *attribute, const struct or_address *address,
                    struct conf_sender *memory);
