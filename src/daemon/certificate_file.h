/* SPDX-License-Identifier: Apache-2.0 */
/* Reloads the certificate files of x400-admin or a gateway when they change. The rules in
 * tls/renewal.h decide whether the new contents replace the current certificates. */
#pragma once

#include "tls/renewal.h"
#include "tls/source.h"

#include <pthread.h>
#include <stdatomic.h>

struct certificate_file {
    struct tls_source source;  /* source.path is NULL if no file is configured */
    struct tls_bundle *in_use; /* NULL if the file has never been loaded successfully */
    uint64_t seen, read;       /* io_file_stamp() at the last check and at the last read */
    int64_t tried_ms;          /* when the file was last read */
    int64_t due_ms;            /* when to retry a file that was rejected */
    const char *blamed;        /* the path of the file that caused the error */
    char problem[TLS_TEXT];    /* the last error found in the file, or "" */
    bool is_held_back;         /* The error prevents the file's current contents from being used. */
};

struct certificate_keeper {
    pthread_mutex_t lock; /* Protects the files and their bundles. Held during the callbacks. */
    struct tls_trial trial;
    const struct certificate_file *anchors; /* trust anchors for validation; may be NULL */
    /* Optional final check of new contents. Returns NULL to accept them, or an error message. */
    const char *(*adopt)(void *ctx, const struct certificate_file *f,
                         const struct tls_bundle *offered);
    /* Called when a reload has activated new contents or found a new error. */
    void (*log)(void *ctx, const struct certificate_file *f);
    void *ctx;
    atomic_uint generation; /* incremented whenever a file is loaded successfully */
};

enum certificate_renewal {
    /* Reload only if the files have changed and have been stable since the previous call. The
     * certificate and key are replaced one after the other, and must not be read in between. */
    RENEW_IF_SETTLED,
    RENEW_IF_CHANGED,
    RENEW_ALWAYS,
};

/* The strings are not copied, and may be NULL. The caller must eventually free f->in_use. */
void certificate_file_init(struct certificate_file *f, enum tls_content content, const char *path,
                           const char *key, const char *passphrase);
/* Loads the file at startup, before threads are created. Returns true if its contents are now in
 * use. f->problem may be set even then, because a flawed certificate is used if there is no
 * other. */
bool certificate_file_load(struct certificate_keeper *keeper, struct certificate_file *f);
void certificate_file_renew(struct certificate_keeper *keeper, struct certificate_file *f,
                            enum certificate_renewal when);
