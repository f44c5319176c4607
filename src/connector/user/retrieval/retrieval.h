/* SPDX-License-Identifier: Apache-2.0 */
/* The retrieval port of P7: summarize, list, fetch, delete, register-MS and alert. It joins the
 * rules of the message store (ms/) to the mailboxes in our store. See
 * docs/internals/message-store.md.
 *
 * Each operation is a task (task.h; read that first). It waits until what has arrived is numbered
 * (numbering.c), walks over the selected entries on a reading thread (walk.c), and answers
 * (answer.c). An association's operations run one after the other, so each sees what those before
 * it have done. A question that is repeated while the mailbox is unchanged is answered from memory.
 */
#pragma once

#include "connector/user/frame/frame.h"

extern const struct user_port user_retrieval_port;
