/* SPDX-License-Identifier: Apache-2.0 */
/* What x400-admin needs for itself. Rows of api/routes.inc. */

CALL(GET, "/v1/accounts", CONSOLE, NONE, JSON, accounts,
     "Accounts with the hashes of their passwords", NO_PARAMS)
