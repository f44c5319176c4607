/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the SHA-256 of each file of a backup while that is written or restored, and formats the
 * lines of its member SHA256SUMS. */
#include "store/backup/sha256sums.h"

#include <openssl/evp.h>
#include <openssl/sha.h>
#include <stdio.h>

enum { DIGITS = 2 * SHA256_DIGEST_LENGTH };

void backup_sums_free(struct backup_sums *sums)
{
    for (int i = 0; i < BACKUP_FILES; i++)
        EVP_MD_CTX_free(sums->of[i]);
}

static EVP_MD_CTX *sum_of_file(struct backup_sums *sums, int file)
{
    EVP_MD_CTX *sum = sums->of[file];

    if (sum)
        return sum;
    sum = EVP_MD_CTX_new();
    if (sum && EVP_DigestInit_ex(sum, EVP_sha256(), NULL) == 1)
        sums->of[file] = sum;
    else
        EVP_MD_CTX_free(sum);
    return sums->of[file];
}

bool backup_sums_add(struct backup_sums *sums, int file, struct slice octets)
{
    EVP_MD_CTX *sum = sum_of_file(sums, file);

    if (!sum || EVP_DigestUpdate(sum, octets.p, octets.len) != 1)
        return false;
    sums->octets[file] += (int64_t)octets.len;
    return true;
}

size_t backup_sums_line_len(const char *name)
{
    return DIGITS + strlen("  \n") + strlen(name);
}

bool backup_sums_line(struct backup_sums *sums, int file, const char *name,
                      char line[BACKUP_SUM_LINE])
{
    const EVP_MD_CTX *sum = sum_of_file(sums, file);
    EVP_MD_CTX *copy = EVP_MD_CTX_new();
    uint8_t digest[SHA256_DIGEST_LENGTH];
    const bool made = sum && copy && EVP_MD_CTX_copy_ex(copy, sum) == 1 &&
                      EVP_DigestFinal_ex(copy, digest, NULL) == 1;

    EVP_MD_CTX_free(copy);
    if (!made)
        return false;
    for (size_t i = 0; i < sizeof(digest); i++)
        snprintf(line + 2 * i, 3, "%02x", digest[i]);
    snprintf(line + DIGITS, BACKUP_SUM_LINE - DIGITS, "  %s\n", name);
    return true;
}
