/* SPDX-License-Identifier: Apache-2.0 */
/* Writes revocation lists as PEM for the caller to store, and reads them back, so that after a
 * restart the next renewal (renewal.h) knows which have been in use. Of a list that is too large
 * only its head is saved: issuer, dates, scope and number. A head revokes nobody, but it shows when
 * a file has been replaced by an older one. */
#pragma once

#include "base/buf.h"
#include "tls/certificate.h"

enum { TLS_KEPT_WHOLE = 256 * 1024 }; /* octets of DER, of all lists together */

/* Appends the lists that fit into TLS_KEPT_WHOLE to whole, and the heads of the others to heads, as
 * PEM. Returns false if a buffer is too small. */
bool tls_lists_write(const struct tls_bundle *lists, struct buf *whole, struct buf *heads);
/* Adds what tls_lists_write() has written to *lists, which is created if it is NULL. What cannot be
 * read is left out. */
void tls_lists_read(struct tls_bundle **lists, struct slice whole, struct slice heads);
