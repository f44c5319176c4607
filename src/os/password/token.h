/* SPDX-License-Identifier: Apache-2.0 */
/* The bearer tokens of applications. A token has the form x400_ID_SECRET. The ID is a public number
 * under which the token's record is stored. The secret has 256 random bits, so a fast hash protects
 * it as well as a password hash would. */
#pragma once

#include "base/slice.h"

#define TOKEN_PREFIX "x400_"

enum { TOKEN_TEXT = 96, TOKEN_HASH_TEXT = 65 };

/* Generates a token. Returns false if no random numbers are available. */
bool token_generate(char token[TOKEN_TEXT]);
/* Returns the ID, or 0 if the text does not have the form of a token. */
int64_t token_id(const char *token);
/* Writes the SHA-256 of the token in hexadecimal. Returns false if out of memory. */
bool token_hash(const char *token, char hash[TOKEN_HASH_TEXT]);
/* Compares a result of token_hash() with a stored hash, in constant time. */
bool token_hash_matches(const char hash[TOKEN_HASH_TEXT], const char *stored);
