/* SPDX-License-Identifier: Apache-2.0 */
/* The requests that x400drop makes of x400d. Their errors say what is known of the outcome:
 *
 *     X4_EINVAL     it is refused, and would be again
 *     X4_ENOTFOUND  there is no such mailbox or entry
 *     X4_EEXIST     it conflicts with an earlier request
 *     X4_EBUSY      it was not carried out, but may be later
 *     X4_ELOST      it may have been carried out */
#pragma once

#include "api/client/client.h"
#include "prog/x400drop/files.h"

/* Tells x400d how we are doing and when it will hear more, and sets drop.mailbox. Before the
 * folders are open, this only asks for the mailbox. */
int call_observe(struct drop *d, int64_t valid_s);
/* A request for the mailbox's path followed by rest. answer may be NULL. */
int call_mailbox(struct drop *d, const char *method, struct path rest, json_t **answer);
/* Appends the content of an entry to a file. */
int call_download(struct drop *d, int64_t entry, int fd, uint64_t *length);
/* Begins a submission, whose body the caller writes. NULL: out of memory. */
struct api_call *call_submission(struct drop *d, const char *key, uint64_t length);
/* Waits for the answer, and closes the call, which may be NULL. */
int call_finish(struct drop *d, struct api_call **call, json_t **answer);
