/* SPDX-License-Identifier: Apache-2.0 */
/* The routes of the API that only x400-admin calls, to read the accounts, to store their
 * preferences and used one-time codes, and to log its audit events. ../routes.inc explains the
 * rows. */

CALL(GET, "/v1/accounts", CONSOLE, NONE, JSON, accounts, HERE(ALWAYS),
     "Accounts with the hashes of their passwords")
CALL(PATCH, "/v1/accounts{dn}", CONSOLE, JSON, JSON, account_note, HERE(STORE),
     "Keep the preferences of an account, or its last one-time code's step")
CALL(POST, "/v1/audit", CONSOLE, JSON, JSON, audit, HERE(ALWAYS),
     "Log events of x400-admin, such as who signed in")
