/* SPDX-License-Identifier: Apache-2.0 */
/* Answers an arrival with a notification of any content type, at most once. It is written along
 * with the arrival's files, and submitted when they are in "in", before the entry is deleted. */
#pragma once

#include "prog/x400drop/unpack.h"

/* Puts it into UNPACKING. The envelope is as for POST /v1/messages, and is taken over. Its
 * originator will be the mailbox. */
int notification_keep(struct drop *d, json_t *envelope, struct slice content);
/* Keeps the receipt or EDI notification that a message asks for, unless the server sends it. */
int notification_keep_receipt(struct drop *d, const struct arrival *a);
/* Submits that of the arrival with this key, if one is due. After an error it is still due. */
int notification_send(struct drop *d, const char *key, const json_t *manifest);
