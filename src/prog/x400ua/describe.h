/* SPDX-License-Identifier: Apache-2.0 */
/* What a server has given to the user agent, as JSON. The members have the names and forms that
 * "x400ctl mailbox read --json" has for them. */
#pragma once

#include "agent/agent.h"
#include "ua/envelope_json.h"

#include <jansson.h>

/* The envelope of a message, or a report. */
json_t *describe_object(const struct agent_object *object);

/* An entry of a list that has asked for these attributes. A store may not know the last two, which
 * are labels, nor the two of X.420 before them. */
enum { LISTED_ATTRIBUTES = 12, UNLABELLED_ATTRIBUTES = 10, GENERAL_ATTRIBUTES = 8 };
extern const enum ms_attribute_id listed_attributes[LISTED_ATTRIBUTES];
json_t *describe_listed(const struct ms_entry_information *entry);
