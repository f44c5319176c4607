/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps accounts and sessions in step with x400d and with the clock. */
#pragma once

#include "prog/x400-admin/common/common.h"
#include "prog/x400-admin/upstream/call.h"

/* Asks x400d for the accounts, and ends the sessions that their changes concern. */
void account_sync_fetch(struct console *console, struct call_result *result);
/* Has x400d keep Api.AccountNotes, whose reference it takes. */
void account_sync_put_notes(struct console *console, const char *dn, json_t *notes,
                            struct call_result *result);
/* Uses up one-time codes, here and for the other consoles of the MTA. False: they were already. */
bool account_sync_spend_code(struct console *console, const char *dn, const char *secret,
                             int64_t step);
/* Ends the sessions that are over. */
void account_sync_sweep_sessions(struct console *console);
/* Ends one, with an event. The caller saves the state. */
void account_sync_end_session(struct console *console, const char *key, const char *why);
/* While x400d is known to have no account: the command that makes one, as JSON. Else NULL. */
json_t *account_sync_first_account_hint(struct console *console);
