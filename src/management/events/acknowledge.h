/* SPDX-License-Identifier: Apache-2.0 */
/* Acknowledges events on behalf of an operator who has acknowledged their alert, or confirmed a
 * distress message elsewhere. The routes for acknowledging are declared in common/handlers.h. */
#pragma once

#include "management/common/common.h"

/* Acknowledges the events, a list of seq numbers that may be empty, and then replies with the
 * answer. comment may be NULL. All arguments are borrowed. */
void events_acknowledge(struct control *c, json_t *events, const char *comment, json_t *answer,
                        struct admin_reply *reply);

/* Adds the acknowledgement to the transaction. It also covers deliveries that are still to come.
 * comment may be NULL. */
void distress_acknowledge(struct control *c, struct store_txn *txn, const char *mts_id,
                          const char *user, const char *comment);
/* Ends the alert, after that transaction has succeeded. */
void distress_acknowledged(struct control *c, const char *mts_id);
