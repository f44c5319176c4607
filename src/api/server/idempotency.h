/* SPDX-License-Identifier: Apache-2.0 */
/* The header Idempotency-Key of a submission or probe, for the backend, which keeps the keys. */
#pragma once

#include "api/server/backend.h"

enum { ADMIN_KEY_MAX = 128 };

/* NULL: there is none. Lives as long as the reply. */
const char *admin_reply_key(const struct admin_reply *reply);
/* Of the envelope, and of the content so far. */
uint64_t admin_reply_digest(const struct admin_reply *reply);
