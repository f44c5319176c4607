/* SPDX-License-Identifier: Apache-2.0 */
/* The HTTP server of x400-admin, on libmicrohttpd. Each connection has a thread, so a handler may
 * wait. It also serves the static files of the page.
 *
 * The server hands a request to its handler only after it has found it well-formed, not forged by
 * another site, not too long, and made by somebody with the rights that the handler needs. The
 * handlers are in other folders of the program, and the server finds them in the table
 * console->handlers. They work with the functions of request.h. Read server.c first, then
 * validate.c. */
#pragma once

#include "prog/x400-admin/http/request.h"

/* Takes over a listening socket. Returns NULL if the server cannot be started. */
struct MHD_Daemon *http_start(struct console *console, int fd, bool tls);
void http_stop(struct MHD_Daemon *server);

/* The checks of validate.c. Each returns false after it has replied with a refusal. */
/* Makes all checks that need only the request line and the headers, and sets the request's path,
 * handler and person. */
bool validate_head(struct request *request);
/* Checks the length of the body, both as announced and as received so far. */
bool validate_length(struct request *request, uint64_t max);
/* Checks that the request's session is still open, since a slow body can take an hour. */
bool validate_session(struct request *request);

/* The handler for the files of the page. A path that names no file gets index.html, because the
 * page has paths of its own. Unless it is one of those, the status is 404, so that a monitor which
 * guesses /healthz is not told that all is well. */
void page_serve(struct request *request);
