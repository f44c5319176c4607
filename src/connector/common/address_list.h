/* SPDX-License-Identifier: Apache-2.0 */
/* The list of IP addresses that each node of a cluster publishes in its row of the store. It is
 * text, in which each entry is followed by a space. An entry's prefix says what the node means by
 * it. Releases up to 0.5.0 know only the entries without a prefix, and ignore the others. */
#pragma once

#include "base/buf.h"
#include "io/io.h"

enum address_role {
    ADDRESS_HELD,     /* The node has the address, and is keeping it. */
    ADDRESS_WANTED,   /* The node normally has this virtual address, and asks for it back. */
    ADDRESS_OF_KERNEL /* The node's kernel chooses it as the source address of a connector. */
};

/* Does nothing if the list has that entry. */
void address_list_add(struct buf *list, enum address_role role, const struct io_addr *address);
bool address_list_has(struct slice list, enum address_role role, const struct io_addr *address);
/* Consumes the list up to the next entry with this role. Returns false at the end. */
bool address_list_next(struct slice *list, enum address_role role, struct io_addr *out);
