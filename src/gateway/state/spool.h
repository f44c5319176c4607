/* SPDX-License-Identifier: Apache-2.0 */
/* Holds a message on its way through the gateway, in memory or in a temporary file, and lets it be
 * read back at any offset or in pieces. It is never flushed to the disk, because the sender has the
 * message until the gateway answers. Writes return no errors; the first one is remembered, and
 * spool_end() returns it. */
#pragma once

#include "gateway/core/core.h"
#include "ipm/source/pieces.h"

#include <stdio.h>

struct spool {
    const char *directory;
    bool in_memory;
    struct buf held; /* the message, while it is in memory */
    FILE *file;      /* the message, once it has become too long */
    int fd;          /* of that file, or -1. It never holds another message. */
    uint64_t len;
    uint64_t reserve; /* octets of the disk that it leaves free */
    int cause;        /* errno of the first error */
};

void spool_open(struct spool *s, const struct gateway *g);
void spool_write(struct spool *s, struct slice octets);
/* Ends the writing. From now on the message can be read. */
int spool_end(struct spool *s, struct why *why);
struct ipm_source spool_source(struct spool *s);
/* A struct of zeros may be closed too. */
void spool_close(struct spool *s);

/* A stretch of octets in a source, which shrinks as it is read. */
struct run {
    const struct ipm_source *source;
    uint64_t offset, len;
};
/* Takes up to max octets from the start of the run, and reads them into the buffer. The slice is
 * absent after an error. */
struct slice run_take(struct run *run, uint8_t *buffer, size_t max);
