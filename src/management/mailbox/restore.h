/* SPDX-License-Identifier: Apache-2.0 */
/* Restores a deleted mailbox entry. The functions are those of struct admin_receiver, and the
 * upload is a task that can be cancelled with task_free(). */
#pragma once

#include "management/common/task.h"

void *control_restore_begin(void *ctx, const json_t *record, struct admin_reply *reply);
int control_restore_data(void *upload, struct slice octets);
void control_restore_end(void *upload);
