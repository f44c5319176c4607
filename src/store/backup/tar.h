/* SPDX-License-Identifier: Apache-2.0 */
/* The header of a tar archive, which is the format of a backup. backup.c writes it and restore.c
 * reads it. */
#pragma once

#include <stddef.h>
#include <stdint.h>

enum { TAR_BLOCK = 512, TAR_END = 2 * TAR_BLOCK, SIZE_DIGITS = 11 };

/* Each header of a backup that ends with checksums has this mark. So a backup whose checksums have
 * been cut off is not mistaken for a backup of release 0.2, which never had any. */
#define TAR_MARK "summed"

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
_Static_assert(sizeof(struct tar_header) == TAR_BLOCK, "a header is a block");

/* Computes the checksum of a header, in which the checksum field itself counts as blanks. */
static inline unsigned tar_sum(const struct tar_header *h)
{
    const uint8_t *octets = (const uint8_t *)h;
    unsigned sum = 0;

    for (size_t i = 0; i < sizeof(*h); i++)
        sum += i - offsetof(struct tar_header, sum) < sizeof(h->sum) ? ' ' : octets[i];
    return sum;
}
