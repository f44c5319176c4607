/* SPDX-License-Identifier: Apache-2.0 */
/* Hands our certificates and keys to libraries that speak TLS by themselves. They get PEM, the one
 * form that all of them know. They must also be told the lowest version of TLS that the machine
 * allows, because they would override it. */
#pragma once

#include "base/buf.h"
#include "tls/certificate.h"

/* Both append PEM, followed by a NUL that is not counted in the length. They return false if it
 * does not fit. */
bool tls_export_certificates(const struct tls_bundle *bundle, struct buf *out);
bool tls_export_key(const struct tls_bundle *identity, struct buf *out);
/* Does openssl.cnf rule out TLS 1.2, by its version or by its ciphers? */
bool tls_machine_needs_1_3(void);
