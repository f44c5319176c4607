/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and validates the configuration file of x400-admin, the web console server; see
 * x400-admin.conf(5). */
#pragma once

#include "conf/document/document.h"
#include "conf/node/files.h"
#include "conf/node/node.h"

enum { CONF_LISTENERS = 8, CONF_PEERS = 64 };

extern const struct conf_class conf_console_keys;
extern const struct conf_section conf_console_sections[];

struct conf_console {
    struct conf_object top, session, proxy, peers[CONF_PEERS];
    struct conf_listener listeners[CONF_LISTENERS];
    size_t peer_count, listener_count;
};

/* An empty document (one without a root) gives the defaults. Returns X4_OK, or X4_ECONFIG with the
 * reasons in errors. *out is to be freed either way. */
int conf_console_read(const struct conf_document *document, struct conf_console *out,
                      struct conf_errors *errors);
void conf_console_free(struct conf_console *console);
