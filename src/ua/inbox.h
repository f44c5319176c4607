/* SPDX-License-Identifier: Apache-2.0 */
/* Mailbox entries in the form in which applications see them (api/spec/types/applications.d.ts),
 * and the defaults for replying to such an entry. The functions only transform JSON. */
#pragma once

#include "base/json.h"

/* These convert an Entry of x400d to an InboxItem, or to an InboxEntry without its content. They
 * omit internal details, such as connectors. NULL means that memory has run out. */
json_t *ua_inbox_item(const json_t *entry);
json_t *ua_inbox_entry(const json_t *entry);
/* Adds the result of ua_reading() to an entry, as "message" or, for a report, "returned". Takes
 * ownership of reading. Returns X4_OK or X4_ENOMEM. */
int ua_inbox_add_content(json_t *entry, json_t *reading);

/* Turns a form into a reply to an entry with its content. Returns an error message, or NULL. */
const char *ua_complete_reply(json_t *form, const json_t *entry);
