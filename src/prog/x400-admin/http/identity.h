/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out who asks: by cookie, client certificate, or a proxy's header. */
#pragma once

#include "prog/x400-admin/http/request.h"

#include <gnutls/gnutls.h>

/* NULL: plain HTTP. */
gnutls_session_t identity_tls(const struct request *request);
/* The other end of the connection; "local" for a Unix socket. */
void identity_address(const struct request *request, char address[IO_ADDR_TEXT]);
/* Sets from, by_proxy, session and person. */
void identity_find(struct request *request);

/* Accounts, as new references; NULL: none. */
json_t *identity_by_certificate(const struct request *request);
json_t *identity_by_proxy(const struct request *request);

/* Adds the cookie to the reply; "" removes it. */
void identity_set_cookie(struct request *request, const char *token, bool lasting);
/* Console.Session of web/src/server.d.ts, for whoever has made the request. */
json_t *identity_session_json(const struct request *request);
