/* SPDX-License-Identifier: Apache-2.0 */
/* Listening sockets. */
#pragma once

#include "prog/x400-admin/http.h"

enum { LISTEN_URL = 128 };

/* Starts a server, and tells its URL. NULL after a line on standard error. */
struct MHD_Daemon *listen_on(struct console *console, const struct conf_listener *where,
                             char url[LISTEN_URL]);
