/* SPDX-License-Identifier: Apache-2.0 */
/* A sheet has a person's Internet addresses in the person's row, but the directory has them as
 * aliases below a gateway. This index leads from a recipient or an Internet address to them. An
 * alias that maps only towards the Internet is nobody's address, and is left out. */
#pragma once

#include "conf/directory/directory.h"

struct sheet_alias {
    const struct conf_object *object;
    const struct conf_object *owner; /* that has its O/R address; NULL: none */
    const char *internet;
    bool is_main; /* the owner's own mail goes out under it */
};

struct sheet_aliases {
    const struct conf_object *gateway; /* the site's first, or else the only one; NULL: none */
    struct sheet_alias *by_owner, *by_address;
    size_t count;
};

/* X4_OK, X4_ENOMEM. It must be freed in either case. */
int sheet_aliases_init(struct sheet_aliases *index, const struct directory *directory,
                       const struct conf_object *site);
void sheet_aliases_free(struct sheet_aliases *index);
/* The aliases of a recipient, the main one first. owner may be NULL, which has none. */
const struct sheet_alias *sheet_aliases_of(const struct sheet_aliases *index,
                                           const struct conf_object *owner, size_t *count);
/* NULL: there is none with this Internet address, in any case of letters. */
const struct sheet_alias *sheet_alias_find(const struct sheet_aliases *index, const char *internet);
