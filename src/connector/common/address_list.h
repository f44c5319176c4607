/* SPDX-License-Identifier: Apache-2.0 */
/* The list of IP addresses that each node of a cluster publishes in its row of the store. It is
 * text, in which each entry is followed by a space. An entry's prefix says what the node means by
 * it. */
#pragma once

#include "base/buf.h"
#include "io/io.h"

#include <inttypes.h>

/* The node has the address, and is keeping it. */
#define ADDRESS_HELD ""
/* The node normally has this virtual address, and asks for it back. */
#define ADDRESS_WANTED "wanted="
/* The node would use the address, which is not a configured one, as the source address of the
 * connector whose queue has this hash. */
#define ADDRESS_SOURCE_FORMAT "source-%" PRId64 "="

enum { ADDRESS_PREFIX_SIZE = 32 };

/* Does nothing if the list has that entry. */
void address_list_add(struct buf *list, const char *prefix, const struct io_addr *address);
bool address_list_has(struct slice list, const char *prefix, const struct io_addr *address);
/* Consumes the list up to the next entry with this prefix. Returns false at the end. */
bool address_list_next(struct slice *list, const char *prefix, struct io_addr *out);
