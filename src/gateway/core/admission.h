/* SPDX-License-Identifier: Apache-2.0 */
/* Whether this copy of the gateway may pass mail. x400d cannot keep a second copy away from the
 * broker or the AFTN centre, so the gateway stays away itself until x400d has accepted its report.
 * The observer (gateway/observer.h) sets the state, and any thread may read it. */
#pragma once

#include "gateway/core/core.h"

enum admission { ADMISSION_UNKNOWN, ADMISSION_GRANTED, ADMISSION_REFUSED };

/* Fails unless the gateway may pass mail. `why` may be NULL. */
int admission_check(const struct gateway *g, struct why *why);
