/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that only x400-admin calls, to read the accounts, to store their
 * preferences and used one-time codes, and to log its audit events. ../routes.inc explains the
 * rows. */

CALL(GET, "/v1/accounts", CONSOLE, NONE, JSON, accounts, HERE(ALWAYS),
     "List accounts with their password hashes")
CALL(PATCH, "/v1/accounts{dn}", CONSOLE, JSON, JSON, account_note, HERE(STORE),
     "Save an account's preferences or the time step of its last 2FA code")
CALL(POST, "/v1/audit", CONSOLE, JSON, JSON, audit, HERE(ALWAYS),
     "Log x400-admin audit events, such as sign-ins", ONLY_READS)
