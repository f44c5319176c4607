/* SPDX-License-Identifier: Apache-2.0 */
/* A message on its way through: in memory while it is short, then a file without a name, which is
 * never flushed to the disk, because its sender still has the message. The first error stays until
 * spool_end(). */
#pragma once

#include "gateway/gateway.h"
#include "ipm/source/pieces.h"

#include <stdio.h>

struct spool {
    const char *directory;
    bool in_memory;
    struct buf held; /* while it is */
    FILE *file;      /* afterwards */
    int fd;          /* of that file, which never holds another message; else -1 */
    uint64_t len;
    uint64_t reserve; /* octets of the disk that it leaves free */
    int cause;        /* errno */
};

void spool_open(struct spool *s, const struct gateway *g);
void spool_write(struct spool *s, struct slice octets);
/* From now on it can be read. */
int spool_end(struct spool *s, struct why *why);
struct ipm_source spool_source(struct spool *s);
/* Also for a struct of zeros. */
void spool_close(struct spool *s);

/* What remains to be read of a run of a source. */
struct run {
    const struct ipm_source *source;
    uint64_t offset, len;
};
/* Takes up to max octets off its start. Absent: they cannot be read. */
struct slice run_take(struct run *run, uint8_t *room, size_t max);
