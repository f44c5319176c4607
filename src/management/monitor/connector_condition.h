/* SPDX-License-Identifier: Apache-2.0 */
/* Determines the condition of a connector. `alerts` is from control.attention_by_connector(). */
#pragma once

#include "management/common/common.h"

/* Returns true if nothing is known to stop mail in either direction. */
bool connector_passes_mail(const struct control *c, const struct mta_queue *queue,
                           const json_t *alerts);
bool connector_is_untested(const struct control *c, const struct mta_queue *queue);
/* Adds the members "attention" and "condition" to `row`, a value of the API type Connector. */
void connector_add_condition(const struct control *c, const struct mta_queue *queue,
                             const json_t *alerts, json_t *row);
