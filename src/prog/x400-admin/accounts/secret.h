/* SPDX-License-Identifier: Apache-2.0 */
/* Tokens, digests and passwords. */
#pragma once

#include "base/slice.h"
#include "prog/x400-admin/common/person.h"

enum { PASSWORD_HASH_TEXT = 384 };

void secret_random(uint8_t *octets, size_t count);
/* 256 bits as hex digits: random ones, and SHA-256. */
void secret_token(char token[DIGEST_TEXT]);
void secret_digest(struct slice octets, char digest[DIGEST_TEXT]);
/* Its time does not tell where they differ. */
bool secret_equal(const char *a, const char *b);

/* Why this cannot be a new password; NULL: it can. */
const char *password_objection(const char *password);
/* yescrypt with a new salt. False: out of memory. */
bool password_hash(const char *password, char hash[PASSWORD_HASH_TEXT]);
/* Takes as long without a usable hash as with one. */
bool password_fits(const char *password, const char *hash);
