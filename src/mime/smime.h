/* SPDX-License-Identifier: Apache-2.0 */
/* The letter within an opaque S/MIME signature (RFC 8551 3.5.2). The signature is not checked: that
 * is for the reader, who knows whom to trust. */
#pragma once

#include "mime/entity.h"

/* Of an application/pkcs7-mime. *content needs the arena and the leaf. X4_ENOTFOUND: the leaf is no
 * such signature, or a malformed one. Other errors: those of the arena and of read(). */
int mime_signed_content(const struct mime_entity *leaf, struct arena *arena,
                        struct ipm_source *content);
