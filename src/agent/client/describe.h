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

enum { PAGE_ENTRIES = 250 }; /* of one list operation */
struct page {
    json_t *entries;
    int64_t next; /* the lowest number that has not been seen */
    bool has_more;
};

/* For session_await(), with a struct page and with the address of a json_t pointer. */
void describe_page(void *ctx, const struct agent_answer *outcome);
void describe_submitted(void *ctx, const struct agent_answer *outcome);
