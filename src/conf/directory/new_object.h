/* SPDX-License-Identifier: Apache-2.0 */
/* Adds an object of which little more than the name is given, and fills in what follows from its
 * site: the DN, the address of a mailbox or list, and the stack of a connector. */
#pragma once

#include "conf/directory/directory.h"

/* A new snapshot with one more object. order is a NewObject of the API: {class, name, site,
 * attributes, sheet, connector}. An object that exists is never replaced. X4_OK, X4_ECONFIG (errors
 * tells), X4_ENOMEM. */
int directory_add(const struct directory *from, const json_t *order, struct directory **out,
                  struct conf_errors *errors);
