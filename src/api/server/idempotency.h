/* SPDX-License-Identifier: Apache-2.0 */
/* A client that has no answer to a submission cannot know whether its message was stored. With the
 * header Idempotency-Key it can safely repeat the request. These functions give the backend, which
 * remembers the keys, the key and a digest of the request. */
#pragma once

#include "api/server/backend.h"

enum { ADMIN_KEY_MAX = 128 };

/* NULL if the request has no key. The text lives as long as the reply. */
const char *admin_reply_key(const struct admin_reply *reply);
/* The digest of the envelope, and of as much of the content as has come. */
uint64_t admin_reply_digest(const struct admin_reply *reply);
