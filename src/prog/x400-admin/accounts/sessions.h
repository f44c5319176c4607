/* SPDX-License-Identifier: Apache-2.0 */
/* The sessions of those who are signed in, with each account's last sign-in and the one-time codes
 * that are used up. The functions begin, find and end sessions, say when one is over, and export
 * and import everything for the state file.
 *
 * A session is the JSON of Console.OpenSession in web/src/server.d.ts, with the members "stamp"
 * (see account_stamp()) and "confirmed-ms" added. Its key is the digest of the cookie, so that
 * neither memory nor the state file gives a cookie away. Times are those of the wall clock. */
#pragma once

#include "prog/x400-admin/accounts/accounts.h"

enum { SESSIONS_MAX = 2048, SESSIONS_PER_ACCOUNT = 64, SESSION_CONFIRMED_MS = 5 * 60 * 1000 };

struct sessions *sessions_new(int64_t idle_ms, int64_t longest_ms);
void sessions_free(struct sessions **sessions);

struct sign_in {
    const json_t *account;
    const char *from, *method;
    int64_t now_ms;
};
/* If the account has too many sessions, the one that was used longest ago ends. Returns false if
 * there are too many in all. */
bool sessions_begin(struct sessions *sessions, const char *key, const struct sign_in *sign_in);
/* Returns a copy, or NULL if there is no such session. */
json_t *sessions_get(struct sessions *sessions, const char *key);
/* Sets a time in the session: "used-ms" when its user has acted, or "confirmed-ms" when the
 * password has been given again. */
void sessions_note(struct sessions *sessions, const char *key, const char *member, int64_t now_ms);
/* Returns false if there was no such session. */
bool sessions_end(struct sessions *sessions, const char *key);
/* Returns why a session is over, or NULL if it is not. Pass NULL as the account if that may no
 * longer sign in. */
const char *sessions_why_over(const struct sessions *sessions, const json_t *session,
                              const json_t *account, int64_t now_ms);

/* Forgets the last sign-in of every account that is not in this list. Otherwise a new account with
 * the name of a removed one would show the old sign-in as its own. */
void sessions_forget_removed(struct sessions *sessions, const json_t *accounts);

/* Uses up the one-time codes of a secret up to this time step (see totp.h). Returns false if they
 * were used up already. */
bool sessions_spend_code(struct sessions *sessions, const char *secret, int64_t step);

/* Returns a copy of everything: {sessions: {KEY: session}, last-sign-in: {DN: {time-ms, from}},
 * spent-codes: {DIGEST OF SECRET: step}}. */
json_t *sessions_export(struct sessions *sessions);
void sessions_import(struct sessions *sessions, const json_t *all);
