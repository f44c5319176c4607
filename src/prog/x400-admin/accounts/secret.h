/* SPDX-License-Identifier: Apache-2.0 */
/* The cryptography of signing in: random tokens, SHA-256 digests, and password hashes. It also
 * verifies a password, checks whether a new one is acceptable, and compares secrets in constant
 * time. */
#pragma once

#include "base/slice.h"
#include "prog/x400-admin/common/person.h"

enum { PASSWORD_HASH_TEXT = 384 };

void secret_random(uint8_t *octets, size_t count);
/* Both write 256 bits as hex digits. A token is random, and a digest is the SHA-256 of the
 * octets. */
void secret_token(char token[DIGEST_TEXT]);
void secret_digest(struct slice octets, char digest[DIGEST_TEXT]);
/* Compares in constant time, so that the duration does not show where the texts differ. */
bool secret_equal(const char *a, const char *b);

/* Returns why this cannot be a new password, or NULL if it can. */
const char *password_objection(const char *password);
/* Hashes with yescrypt and a new salt. Returns false if there is no memory. */
bool password_hash(const char *password, char hash[PASSWORD_HASH_TEXT]);
/* Checks a password against its hash. That takes as long without a usable hash as with one, so that
 * the duration does not show whether an account exists. */
bool password_fits(const char *password, const char *hash);
