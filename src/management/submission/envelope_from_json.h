/* SPDX-License-Identifier: Apache-2.0 */
/* Turns the JSON of a submission into an envelope of X.411. There may be thousands of recipients,
 * so it is read in portions, between which the event loop does other work. */
#pragma once

#include "management/common/common.h"

enum { CONTROL_NAMES_AT_ONCE = 512 }; /* recipients read in one portion */

/* It is a task, which task_free() ends. NULL: out of memory. */
struct control_envelope *control_envelope_new(struct control *c, enum mts_kind kind,
                                              const json_t *json);
/* Reads the next portion. *stored is absent until the last portion has been read, and is then the
 * encoded envelope that mta_submit() takes. */
int control_envelope_read(struct control_envelope *envelope, struct slice *stored);
const char *control_envelope_why(const struct control_envelope *envelope); /* the error, or "" */
