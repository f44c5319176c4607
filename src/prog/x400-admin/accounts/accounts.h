/* SPDX-License-Identifier: Apache-2.0 */
/* The accounts as x400d last told them: Api.Account of api/spec/types/accounts.d.ts. No I/O. */
#pragma once

#include "prog/x400-admin/common/person.h"

#include <jansson.h>

struct client_certificate {
    char fingerprint[DIGEST_TEXT];
    char subject[512]; /* "": client-ca does not vouch for it */
};

struct accounts *accounts_new(void);
void accounts_free(struct accounts **accounts);
/* Drawn before x400d is asked, so that a slow answer does not replace a later one. */
uint64_t accounts_ticket(struct accounts *accounts);
/* Takes the reference of list. True: it has changed something. */
bool accounts_set(struct accounts *accounts, json_t *list, uint64_t ticket);
/* A copy; NULL: not known yet. */
json_t *accounts_all(struct accounts *accounts);
/* Whether any has this attribute, which is a text. */
bool accounts_have(struct accounts *accounts, const char *attribute);

/* The one account that fits and may sign in now, as a copy, or NULL. A name may be a DN.
 */
json_t *accounts_by_name(struct accounts *accounts, const char *name, int64_t wall_ms);
json_t *accounts_by_certificate(struct accounts *accounts,
                                const struct client_certificate *certificate, int64_t wall_ms);

void account_person(const json_t *account, struct person *out);
/* Changes with all that ends the sessions of an account. */
void account_stamp(const json_t *account, char stamp[DIGEST_TEXT]);
bool account_has_wall_screen(const json_t *account, const char *address);
