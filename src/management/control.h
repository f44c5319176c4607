/* SPDX-License-Identifier: Apache-2.0 */
/* Answers the API from the MTA and its connectors, so that api/server/ need know neither. This
 * header makes and frees the whole. The work is done in the rooms below this folder, one for each
 * subject; common/common.h says what they share. */
#pragma once

#include "management/config/config.h"
#include "management/events/events.h"
#include "management/monitor/monitor.h"
#include "management/submission/submission.h"

/* NULL: out of memory, or the store cannot be read. */
struct control *control_new(const struct control_params *params);
/* After mta_load(), before the first request: restores pauses, and begins to record series and to
 * look for what needs attention. */
int control_watch(struct control *control);
/* At the stop, while connectors and store are still there. */
void control_save_figures(struct control *control);
void control_free(struct control **control);       /* after a shared store is closed */
extern const struct admin_backend control_backend; /* its ctx is the struct control */

/* The API has opened. With NULL it closes: requests in progress are ended. */
void control_set_admin(struct control *control, struct admin *admin);
