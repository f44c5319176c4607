/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps accounts and sessions in step with x400d and with the clock. */
#pragma once

#include "prog/x400-admin/call.h"
#include "prog/x400-admin/console.h"

/* Asks x400d for the accounts, and ends the sessions that their changes concern. */
void roster_refresh(struct console *console, struct call_result *result);
/* Has x400d keep Api.AccountNotes, whose reference it takes. */
void roster_note(struct console *console, const char *dn, json_t *notes,
                 struct call_result *result);
/* Uses up one-time codes, here and for the other consoles of the MTA. False: they were already. */
bool roster_spend_code(struct console *console, const char *dn, const char *secret, int64_t step);
/* Ends the sessions that are over. */
void roster_sweep(struct console *console);
/* Ends one, with an event. The caller saves the state. */
void roster_end(struct console *console, const char *key, const char *why);
/* While x400d is known to have no account: the command that makes one, as JSON. Else NULL. */
json_t *roster_first_account(struct console *console);
