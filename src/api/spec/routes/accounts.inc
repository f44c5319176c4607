/* SPDX-License-Identifier: Apache-2.0 */
/* What x400-admin needs for itself. Rows of api/spec/routes.inc. */

CALL(GET, "/v1/accounts", CONSOLE, NONE, JSON, accounts,
     "Accounts with the hashes of their passwords", NO_PARAMS)
CALL(PATCH, "/v1/accounts{dn}", CONSOLE, JSON, JSON, account_note,
     "Keep the preferences of an account, or its last one-time code's step", NO_PARAMS)
CALL(POST, "/v1/audit", CONSOLE, JSON, JSON, audit,
     "Log events of x400-admin, such as who signed in", NO_PARAMS)
