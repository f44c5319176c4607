/* SPDX-License-Identifier: Apache-2.0 */
/* For libraries that speak TLS by themselves. They get what we have read and tried in the one form
 * that all of them know, and are told the machine's lowest version, which they would override. */
#pragma once

#include "base/buf.h"
#include "tls/certificate.h"

/* Both append PEM and a NUL that is not counted. False: there is no room. */
bool tls_export_certificates(const struct tls_bundle *bundle, struct buf *out);
bool tls_export_key(const struct tls_bundle *identity, struct buf *out);
/* Does openssl.cnf rule out TLS 1.2, by its version or by its ciphers? */
bool tls_machine_needs_1_3(void);
