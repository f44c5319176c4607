/* SPDX-License-Identifier: Apache-2.0 */
/* A self-signed certificate, so that a console whose configuration names none still speaks
 * HTTPS. */
#pragma once

#include "prog/x400-admin/common/common.h"

/* Makes a key and a self-signed certificate for the names and addresses of the console. Returns
 * why it could not, or NULL. */
const char *self_signed_make(const struct console *console, const json_t *public_hosts,
                             const char *certificate_file, const char *key_file);
