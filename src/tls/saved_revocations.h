/* SPDX-License-Identifier: Apache-2.0 */
/* Revocation lists in a form that outlasts the process, so that the next trial (renewal.h) knows
 * what has been in use. Of a list for which there is no room only the head is kept: issuer, dates,
 * scope and number. It revokes nobody, but shows that a file has gone back. */
#pragma once

#include "base/buf.h"
#include "tls/certificate.h"

enum { TLS_KEPT_WHOLE = 256 * 1024 }; /* octets of DER, of all lists together */

/* Appends PEM to both. False: there is no room. */
bool tls_lists_write(const struct tls_bundle *lists, struct buf *whole, struct buf *heads);
/* Adds what was written; a bundle that is NULL is made. What cannot be read is left out. */
void tls_lists_read(struct tls_bundle **lists, struct slice whole, struct slice heads);
