/* SPDX-License-Identifier: Apache-2.0 */
/* Limits on the target of an HTTP request, which is its path and query. The servers of x400d and
 * x400-admin both apply them, so that an overlong URL gets a proper error. They limit its length
 * and the number of its parameters. */
#pragma once

#include <stddef.h>

enum { API_PARAMETERS_MAX = 128 };

/* Returns true if the target has at most max bytes and API_PARAMETERS_MAX parameters. */
bool api_target_fits(const char *target, size_t max);
/* Call this in the URI callback of libmicrohttpd, for a target that is going to be refused. After
 * that callback the library (0.9.75) makes a record of each parameter, and if that exhausts its
 * memory for the connection, the client gets no answer. The callback cannot answer either. So this
 * empties the query in the library's buffer, and the request reaches the handler, which can refuse
 * it properly. */
void api_target_drop_query(const char *target);
