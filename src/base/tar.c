/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the header that precedes each file of a tar archive, and its checksum. */
#include "base/tar.h"

#include <stdio.h>
#include <string.h>

unsigned tar_sum(const struct tar_header *h)
{
    const uint8_t *octets = (const uint8_t *)h;
    unsigned sum = 0;

    for (size_t i = 0; i < sizeof(*h); i++)
        sum += i - offsetof(struct tar_header, sum) < sizeof(h->sum) ? ' ' : octets[i];
    return sum;
}

uint64_t tar_padded(uint64_t size)
{
    return (size + TAR_BLOCK - 1) / TAR_BLOCK * TAR_BLOCK;
}

/* Writes a number in octal digits. One that is too large for them is written in binary and marked
 * by the field's first bit, as GNU tar and others do. */
static void put_size(char to[12], int64_t size)
{
    char digits[24];

    if (size >> (3 * SIZE_DIGITS) == 0) {
        snprintf(digits, sizeof(digits), "%011llo", (unsigned long long)size);
        memcpy(to, digits, SIZE_DIGITS + 1);
        return;
    }
    to[0] = (char)0x80;
    for (int i = SIZE_DIGITS; i > 3; i--, size >>= 8)
        to[i] = (char)(size & 0xff);
}

void tar_make_header(const struct tar_file *f, struct tar_header *h)
{
    *h = (struct tar_header){
        .mode = "0000600", .type = '0', .magic = "ustar", .version = {'0', '0'}};
    snprintf(h->name, sizeof(h->name), "%s", f->name);
    snprintf(h->mark, sizeof(h->mark), "%s", f->mark ? f->mark : "");
    snprintf(h->owner, sizeof(h->owner), "%07lo", (unsigned long)f->owner & 07777777);
    snprintf(h->group, sizeof(h->group), "%07lo", (unsigned long)f->group & 07777777);
    put_size(h->size, f->size);
    put_size(h->time, f->time_s);
    memset(h->sum, ' ', sizeof(h->sum));
    snprintf(h->sum, sizeof(h->sum), "%06o", tar_sum(h) & 0777777);
}
