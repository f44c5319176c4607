/* SPDX-License-Identifier: Apache-2.0 */
/* The keeper of the certificate files of x400-admin or a gateway: it notices when one changes,
 * reads it, and decides by the rules of tls/renewal.h whether it replaces what is in use. */
#pragma once

#include "tls/renewal.h"
#include "tls/source.h"

#include <pthread.h>
#include <stdatomic.h>

struct certificate_file {
    struct tls_source source;  /* its path is NULL if the configuration names none */
    struct tls_bundle *in_use; /* NULL: it has never been usable */
    uint64_t seen, read;       /* its io_file_stamp() when it was last looked at, and last read */
    int64_t due_ms;            /* when what was held back is tried again */
    const char *blamed;        /* which of its files the problem is in */
    char problem[TLS_TEXT];    /* the last fault found in the file, or "" */
    bool is_held_back;         /* That fault keeps its present contents out of use. */
};

struct certificate_keeper {
    pthread_mutex_t lock; /* Hold it to use a file or its bundle. The callbacks have it. */
    struct tls_trial trial;
    const struct certificate_file *anchors; /* for the trial; may be NULL */
    /* If set, it has the last word on new contents. Returns why they are of no use, or NULL. */
    const char *(*adopt)(void *ctx, const struct certificate_file *f,
                         const struct tls_bundle *offered);
    /* A renewal has taken new contents into use, or has found a new problem. */
    void (*log)(void *ctx, const struct certificate_file *f);
    void *ctx;
    atomic_uint generation; /* It changes whenever a file is taken into use. */
};

enum certificate_renewal {
    /* The files have changed, but not since the last call. Certificate and key are replaced one
       after the other, and must not be read in between. */
    RENEW_IF_SETTLED,
    RENEW_IF_CHANGED,
    RENEW_ALWAYS,
};

/* The names are borrowed, and may be NULL. In the end the caller frees in_use. */
void certificate_file_init(struct certificate_file *f, enum tls_content content, const char *path,
                           const char *key, const char *passphrase);
/* For the start, before there are threads. Returns whether the file's contents are now in use. They
 * may have a problem even then, if there is nothing better. */
bool certificate_file_take(struct certificate_keeper *keeper, struct certificate_file *f);
void certificate_file_renew(struct certificate_keeper *keeper, struct certificate_file *f,
                            enum certificate_renewal when);
