/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the parts of a request that HTTP leaves to us. No I/O. */
#pragma once

#include "base/buf.h"
#include "io/io.h"

#include <jansson.h>

enum { TARGET_MAX = 16 * 1024, HOST_TEXT = 256 };

/* The decoded path of "/a%20b?c", to be free()d. NULL: the target is malformed, or the path has
 * control characters or a step "..". */
char *syntax_path(const char *target);
/* The name or address of a Host header, without port and brackets. False: malformed. */
bool syntax_host(const char *header, char host[HOST_TEXT]);
/* Was the request made by our own page, or by no browser at all? The arguments are the headers
 * Host, Origin and Sec-Fetch-Site; the last two may be NULL. */
bool syntax_same_origin(const char *host, const char *origin, const char *site);
/* The address that the nearest proxy added to X-Forwarded-For. False: there is none. */
bool syntax_forwarded_for(const char *header, char address[IO_ADDR_TEXT]);
/* Is the IP address in the array, however it is spelt there? */
bool syntax_is_among(const char *address, const json_t *addresses);
/* What counts as one source: an IPv4 address, the /64 of an IPv6 address, other text as it is. */
void syntax_source(const char *address, char source[IO_ADDR_TEXT]);
/* Has the file the bundler's hash in its name, "main-7QZ2K4XA.js", so that it never changes? */
bool syntax_is_hashed(const char *path);
