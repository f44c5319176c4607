/* SPDX-License-Identifier: Apache-2.0 */
/* The tar format, used for backups and archive exports. Each file consists of a header and its
 * data, padded with zeros to whole blocks. The last file is followed by TAR_END zero octets. */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum { TAR_BLOCK = 512, TAR_END = 2 * TAR_BLOCK, SIZE_DIGITS = 11 };

struct tar_header { /* POSIX.1-1988, "ustar" */
    char name[100];
    char mode[8], owner[8], group[8];
    char size[12];
    char time[12];
    char sum[8];
    char type;
    char link[100];
    char magic[6], version[2];
    char rest[235];
    char mark[12]; /* unused by tar */
};
static_assert(sizeof(struct tar_header) == TAR_BLOCK, "a header is a block");

/* Computes the checksum of a header, in which the checksum field itself counts as blanks. */
unsigned tar_sum(const struct tar_header *h);
/* Returns the file size rounded up to whole blocks. */
uint64_t tar_padded(uint64_t size);

/* A plain file that only its owner may read. */
struct tar_file {
    const char *name;
    int64_t size, time_s;
    long owner, group;
    const char *mark; /* may be NULL */
};
void tar_make_header(const struct tar_file *file, struct tar_header *header);
