/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP server: libmicrohttpd, with a thread for each connection. */
#pragma once

#include "prog/x400-admin/common/common.h"

/* Takes over a listening socket. NULL: it cannot be started. */
struct MHD_Daemon *http_start(struct console *console, int fd, bool tls);
void http_stop(struct MHD_Daemon *server);
