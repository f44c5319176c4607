/* SPDX-License-Identifier: Apache-2.0 */
/* One attempt to submit a file. This runs on the main thread or on a worker. */
#pragma once

#include "prog/x400drop/mailbox/mailbox.h"

/* Returns one of the error values in mailbox.h. On success the record has its "mts-id". */
int submit_file(struct client *client, json_t *submission);
/* Marks the submission as in doubt on disk: from now on, the server may have received the file. */
int submission_mark_in_doubt(struct client *client, json_t *submission);
/* Returns the time at which the submission was marked as in doubt, or 0 if it is not in doubt. */
int64_t submission_doubt_ms(const json_t *submission);
/* Returns X4_EINVAL if the size exceeds "size-limit". */
int submit_check_size_limit(struct context *context, int64_t size);
