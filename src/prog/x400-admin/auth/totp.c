/* SPDX-License-Identifier: Apache-2.0 */
/* Makes secrets for authenticator apps, and checks the six-digit codes that they show (RFC
 * 6238). */
#include "prog/x400-admin/auth/totp.h"

#include "prog/x400-admin/accounts/secret.h"

#include <gnutls/crypto.h>
#include <stdio.h>

enum { STEP_MS = 30 * 1000, DIGITS = 6, CODES = 1000000 };
enum { KEY_LEAST = 16, KEY_MOST = 80, SHA1_OCTETS = 20 };

static const char alphabet[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

void totp_new_secret(char secret[TOTP_SECRET_TEXT])
{
    uint8_t octets[TOTP_SECRET_TEXT - 1];

    secret_random(octets, sizeof(octets));
    for (size_t i = 0; i < sizeof(octets); i++)
        secret[i] = alphabet[octets[i] % 32];
    secret[sizeof(octets)] = '\0';
}

/* Returns the length of the key, or 0 if the secret is not base 32 or is too long. */
static size_t decode(const char *secret, uint8_t key[KEY_MOST])
{
    unsigned bits = 0, count = 0;
    size_t len = 0;

    for (; *secret; secret++) {
        const char *digit = strchr(alphabet, *secret);

        if (!digit || len == KEY_MOST)
            return 0;
        bits = (bits & 0xff) << 5 | (unsigned)(digit - alphabet);
        count += 5;
        if (count >= 8) {
            count -= 8;
            key[len++] = (uint8_t)(bits >> count);
        }
    }
    return len;
}

/* Computes the code of a time step as in RFC 4226, 5.3, and compares it with the digits. */
static bool is_code_of(struct slice key, uint64_t step, const char *digits)
{
    uint8_t counter[8], mac[SHA1_OCTETS];
    char code[DIGITS + 1];
    uint32_t number = 0;

    for (size_t i = 0; i < sizeof(counter); i++)
        counter[i] = (uint8_t)(step >> (56 - 8 * i));
    if (gnutls_hmac_fast(GNUTLS_MAC_SHA1, key.p, key.len, counter, sizeof(counter), mac) < 0)
        return false;
    for (size_t i = 0; i < 4; i++)
        number = number << 8 | mac[(mac[SHA1_OCTETS - 1] & 0xfu) + i];
    snprintf(code, sizeof(code), "%06u", (number & 0x7fffffffu) % CODES);
    return secret_equal(code, digits);
}

int64_t totp_step(const char *secret, const char *typed, int64_t wall_ms)
{
    const int64_t now = wall_ms / STEP_MS;
    uint8_t key[KEY_MOST] = {0};
    const size_t len = decode(secret, key);
    char digits[DIGITS + 2] = ""; /* has space for a seventh digit, so that a longer code fails */
    int64_t found = 0;

    for (size_t count = 0; *typed && count <= DIGITS; typed++) {
        if (*typed != ' ')
            digits[count++] = *typed;
    }
    for (int64_t step = now - TOTP_DRIFT; step <= now + TOTP_DRIFT; step++) {
        if (is_code_of(slice_make(key, len), (uint64_t)step, digits))
            found = step;
    }
    return len >= KEY_LEAST ? found : 0;
}
