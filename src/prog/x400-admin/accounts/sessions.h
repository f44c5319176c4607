/* SPDX-License-Identifier: Apache-2.0 */
/* Who is signed in. A session is a JSON object: Console.OpenSession of web/src/server.d.ts, with
 * the account's stamp and confirmed-ms. Its key is the digest of the cookie, so that neither memory
 * nor the file gives a cookie away. Times are of the wall clock. No I/O. */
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
/* Beyond the limit of its account, it replaces that account's stalest one. False: no room. */
bool sessions_begin(struct sessions *sessions, const char *key, const struct sign_in *sign_in);
/* A copy; NULL: there is none. */
json_t *sessions_get(struct sessions *sessions, const char *key);
/* Sets "used-ms" or "confirmed-ms". */
void sessions_note(struct sessions *sessions, const char *key, const char *member, int64_t now_ms);
/* False: there was none. */
bool sessions_end(struct sessions *sessions, const char *key);
/* Why a session is over; NULL: it is not. account NULL: it may not sign in. */
const char *sessions_why_over(const struct sessions *sessions, const json_t *session,
                              const json_t *account, int64_t now_ms);

/* Forgets the last sign-in of all but these accounts, so that a later one with the name of a
 * removed one does not show it as its own. */
void sessions_forget_removed(struct sessions *sessions, const json_t *accounts);

/* Uses up the one-time codes of a secret up to this step. False: they were already. */
bool sessions_spend_code(struct sessions *sessions, const char *secret, int64_t step);

/* A copy of all: {sessions: {KEY: session}, last-sign-in: {DN: {time-ms, from}},
 * spent-codes: {DIGEST OF SECRET: step}}. */
json_t *sessions_export(struct sessions *sessions);
void sessions_import(struct sessions *sessions, const json_t *all);
