/* SPDX-License-Identifier: Apache-2.0 */
/* What a user agent is willing to take: its registration, which is stored with the mailbox, and the
 * controls of one association, which begin as the registered defaults. Both are kept encoded. */
#pragma once

#include "connector/user/frame/frame.h"
#include "p3/controls.h"

enum {
    DELIVERY_CONTROLS_OCTETS = 16 * 1024, /* of the argument of a control or a registration */
    DELIVERY_CONTROLS_ARENA = 4 * 1024 * 1024,
};

/* An object is delivered if both permit it. */
struct delivery_terms {
    struct p3_controls registered, controls;
};

/* Either may be empty. *out borrows from them and from the arena. Errors: X4_ENOMEM. */
int delivery_terms_read(struct slice registration, struct slice controls, struct arena *arena,
                        struct delivery_terms *out);

/* Applies the argument of delivery-control to the controls of the association. If it returns true,
 * the caller must send the result; otherwise the invocation has got its error. */
bool delivery_controls_set(struct user_assoc *a, const struct rose_event *event,
                           struct buf *controls);
