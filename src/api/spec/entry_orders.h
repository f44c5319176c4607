/* SPDX-License-Identifier: Apache-2.0 */
/* What x400d and its clients must agree on in order to change many mailbox entries. */
#pragma once

/* POST /v1/mailboxes/orders refuses more entries. On a shared store, the node's heartbeat has to
 * wait behind their commits. */
enum { API_ENTRIES_AT_ONCE = 200 };

/* The member "error" of the refusal of a filter whose time may mean minutes or months. */
#define API_ERROR_AMBIGUOUS "ambiguous"
