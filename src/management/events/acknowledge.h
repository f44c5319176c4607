/* SPDX-License-Identifier: Apache-2.0 */
/* Acknowledges the alarm for a distress message on behalf of an operator who has confirmed it
 * elsewhere. The routes for acknowledging are declared in common/handlers.h. */
#pragma once

#include "management/common/common.h"

/* Adds the acknowledgement to the transaction. It also covers deliveries that are still to come.
 * comment may be NULL. */
void distress_acknowledge(struct control *c, struct store_txn *txn, const char *mts_id,
                          const char *user, const char *comment);
/* Ends the alert, after that transaction has succeeded. */
void distress_acknowledged(struct control *c, const char *mts_id);
