/* SPDX-License-Identifier: Apache-2.0 */
/* Computes SHA256SUMS, the last file in a backup, which lists the SHA-256 of each file before it in
 * the format of sha256sum(1). It is needed because the database has no checksums of its own for
 * most of what it holds, such as the configuration. */
#pragma once

#include "store/disk/disk.h"

#include <openssl/types.h>

#define BACKUP_SUMS_NAME "SHA256SUMS"

enum { BACKUP_SUM_LINE = 128 };

/* Must be zero-initialized. */
struct backup_sums {
    EVP_MD_CTX *of[BACKUP_FILES];
    int64_t octets[BACKUP_FILES]; /* octets hashed so far, for each file */
};

void backup_sums_free(struct backup_sums *sums);
/* Adds the next octets of a file to its checksum. False: out of memory. */
bool backup_sums_add(struct backup_sums *sums, int file, struct slice octets);
size_t backup_sums_line_len(const char *name);
/* Formats a file's line of SHA256SUMS from the octets added so far. False: out of memory. */
bool backup_sums_line(struct backup_sums *sums, int file, const char *name,
                      char line[BACKUP_SUM_LINE]);

/* Each tar header of a backup that ends with checksums has this mark. So a backup whose checksums
 * have been cut off is not mistaken for an old backup that never had any. */
#define TAR_MARK "summed"
