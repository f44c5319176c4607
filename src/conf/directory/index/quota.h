/* SPDX-License-Identifier: Apache-2.0 */
/* Determines which size limit applies to a mailbox. This may run on any thread. */
#pragma once

#include "conf/directory/directory.h"

/* Returns the limit in MiB, or 0 if there is none. The mailbox's own size-quota takes precedence
 * over the server's default-size-quota, even if it is 0. */
int64_t conf_size_quota(const struct directory *directory, const struct conf_object *server,
                        const struct conf_object *mailbox);
/* Returns the limit that applies if the mailbox has no size-quota of its own. */
int64_t conf_default_size_quota(const struct directory *directory, const struct conf_object *server,
                                const struct conf_object *mailbox);
