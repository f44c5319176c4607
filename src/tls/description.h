/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the certificates or revocation lists of a bundle for operators. */
#pragma once

#include "tls/certificate.h"

#include <jansson.h>

/* Returns the members "contents" and "more-contents" of the API type Certificate, or NULL if out of
 * memory. `most` limits the number of entries, because a file of trust anchors may hold hundreds.
 * bundle may be NULL. All texts are printable ASCII. */
json_t *tls_bundle_describe(const struct tls_bundle *bundle, int most);
/* Adds "begins-ms" and "ends-ms" to the description of a file, unless its bundle is NULL or never
 * expires. */
void tls_describe_lifetime(const struct tls_bundle *bundle, json_t *file);
