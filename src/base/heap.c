/* SPDX-License-Identifier: Apache-2.0 */
#include "base/heap.h"

#include <malloc.h>

enum {
    KEEP_FREE = 32 * 1024 * 1024,
    /* From this size on a buffer is a mapping of its own, which goes when it is freed. The largest
     * that come often are TSDUs, and double while they grow. */
    OWN_MAPPING = 4 * 1024 * 1024,
};

void heap_keep(void)
{
    mallopt(M_TRIM_THRESHOLD, KEEP_FREE);
    mallopt(M_MMAP_THRESHOLD, OWN_MAPPING);
    mallopt(M_MXFAST, 0); /* Otherwise one free() may have to join millions of small blocks. */
}

void heap_trim(void)
{
    (void)malloc_trim(0);
}
