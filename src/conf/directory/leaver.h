/* SPDX-License-Identifier: Apache-2.0 */
/* Removes a recipient together with all that names it, which a plain removal refuses to do. */
#pragma once

#include "conf/directory/directory.h"

/* A new snapshot without the mailbox, list or contact of this DN.
 *
 * It is taken out of every list and restriction, and is no longer anybody's deputy, owner, default
 * recipient or dead-letter mailbox. Where it is the last in an accept-from, its address takes its
 * place, because an empty one would admit everybody. Its aliases at the gateways go too.
 *
 * If options has "forward-to", a name or an address of any kind, then a contact takes over its name
 * and addresses and redirects their mail there. The aliases then stay.
 *
 * X4_OK, X4_ENOTFOUND, X4_ECONFIG (errors tells), X4_ENOMEM. */
int directory_leave(const struct directory *from, const char *dn, const json_t *options,
                    struct directory **out, struct conf_errors *errors);
