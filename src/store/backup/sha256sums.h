/* SPDX-License-Identifier: Apache-2.0 */
/* The last member of a backup: the SHA-256 of each file before it, in the format of sha256sum(1).
 * It is needed because the database has no checksums of its own for most of what it holds, such as
 * the configuration. */
#pragma once

#include "store/disk/disk.h"

#include <openssl/types.h>

#define BACKUP_SUMS_NAME "SHA256SUMS"

enum { BACKUP_SUM_LINE = 128 };

/* Begins as all zeros. */
struct backup_sums {
    EVP_MD_CTX *of[BACKUP_FILES];
    int64_t octets[BACKUP_FILES]; /* that have been added */
};

void backup_sums_free(struct backup_sums *sums);
/* The next octets of a file. False: out of memory. */
bool backup_sums_add(struct backup_sums *sums, int file, struct slice octets);
size_t backup_sums_line_len(const char *name);
/* The line for what has been added. False: out of memory. */
bool backup_sums_line(struct backup_sums *sums, int file, const char *name,
                      char line[BACKUP_SUM_LINE]);
