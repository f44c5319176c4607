/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the certificates or revocation lists of a bundle for operators. */
#pragma once

#include "tls/certificate.h"

#include <jansson.h>

/* Returns the members "contents" and "more-contents" of a Certificate of the API. At most so many
 * are described, because a file of trust anchors may hold hundreds. bundle may be NULL. All texts
 * are printable ASCII. NULL: out of memory. */
json_t *tls_bundle_describe(const struct tls_bundle *bundle, int most);
