/* SPDX-License-Identifier: Apache-2.0 */
/* The operation cancel-deferred-delivery. Private to this room. */
#pragma once

#include "connector/user/frame/frame.h"
#include "mta/accept/inbound.h"

/* Answers the invocation of this event, now or later. */
void submission_cancel(struct user_assoc *a, const struct mta_user_agent *agent,
                       const struct rose_event *event);
