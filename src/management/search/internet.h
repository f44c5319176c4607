/* SPDX-License-Identifier: Apache-2.0 */
/* Mail that a gateway has refused never got an envelope, so its tracking record and its event have
 * Internet addresses. A search maps them to the O/R addresses that accepted mail would have, and so
 * finds refused mail by the same names. The current configuration is used. */
#pragma once

#include "conf/directory/directory.h"
#include "internet/mixer/address/address.h"

struct search;

/* Maps an Internet address, and prefers a gateway that has a rule for it. Returns false if no
 * gateway maps it. */
bool search_map_internet(const struct directory *directory, struct slice internet,
                         struct arena *arena, struct address_result *out);
/* Returns the mapped address in slash form, which is valid until the next call. Returns NULL if the
 * text is not an Internet address that a gateway maps. */
const char *search_mapped_address(struct search *s, struct slice text);
