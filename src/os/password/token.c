/* SPDX-License-Identifier: Apache-2.0 */
/* Generates, parses and hashes the tokens of applications (token.h). */
#include "os/password/token.h"

#include "base/scan.h"

#include <inttypes.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <stdio.h>
#include <sys/random.h>

enum { ID_DIGITS = 12, SECRET_OCTETS = 32, SECRET_DIGITS = 2 * SECRET_OCTETS };
#define LOWEST_ID UINT64_C(100000000000)

static void write_hex(const uint8_t octets[SECRET_OCTETS], char text[SECRET_DIGITS + 1])
{
    for (size_t i = 0; i < SECRET_OCTETS; i++)
        snprintf(text + 2 * i, sizeof("ff"), "%02x", octets[i]);
}

bool token_generate(char token[TOKEN_TEXT])
{
    struct {
        uint64_t id;
        uint8_t secret[SECRET_OCTETS];
    } chosen;
    char secret[SECRET_DIGITS + 1];

    if (getrandom(&chosen, sizeof(chosen), GRND_NONBLOCK) != (ssize_t)sizeof(chosen))
        return false;
    write_hex(chosen.secret, secret);
    snprintf(token, TOKEN_TEXT, TOKEN_PREFIX "%" PRIu64 "_%s",
             LOWEST_ID + chosen.id % (9 * LOWEST_ID), secret);
    return true;
}

int64_t token_id(const char *token)
{
    struct slice rest = slice_str(token);
    uint64_t id = 0;

    if (!scan_skip(&rest, TOKEN_PREFIX) || !scan_number(&rest, ID_DIGITS, &id) ||
        !scan_skip(&rest, "_"))
        return 0;
    if (rest.len != SECRET_DIGITS || !scan_has_only(rest, "0123456789abcdef"))
        return 0;
    return (int64_t)id;
}

bool token_hash(const char *token, char hash[TOKEN_HASH_TEXT])
{
    uint8_t digest[EVP_MAX_MD_SIZE];

    if (!EVP_Digest(token, strlen(token), digest, NULL, EVP_sha256(), NULL))
        return false;
    write_hex(digest, hash);
    return true;
}

bool token_hash_matches(const char hash[TOKEN_HASH_TEXT], const char *stored)
{
    return strlen(stored) == SECRET_DIGITS && CRYPTO_memcmp(hash, stored, SECRET_DIGITS) == 0;
}
