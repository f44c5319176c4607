/* SPDX-License-Identifier: Apache-2.0 */
/* A file with certificates, or with ours and its key. It is read and tried as x400d does it
 * (tls/renewal.h). One thread at a time may use it. */
#pragma once

#include "tls/renewal.h"
#include "tls/source.h"

struct certificate_file {
    struct tls_source source;  /* its path is NULL if the configuration names none */
    struct tls_bundle *in_use; /* NULL: it has never been usable */
    uint64_t seen, read;       /* stamps */
    int64_t due_ms;            /* when what was held back is tried again */
    const char *blamed;        /* which of its files the problem is in */
    char problem[TLS_TEXT];    /* what the last offer has found, or "" */
};

/* The names are borrowed, and may be NULL. */
void certificate_file_init(struct certificate_file *f, enum tls_content content, const char *path,
                           const char *key, const char *passphrase);
void certificate_file_free(struct certificate_file *f);
/* Might an offer turn out differently than the last one? */
bool certificate_file_is_due(const struct certificate_file *f);
/* Is it as it was at the last call? Certificate and key are replaced one after the other. */
bool certificate_file_has_settled(struct certificate_file *f);
/* Reads and tries it; trial needs no time. Returns what should be used from now on, which may have
 * a problem if there is nothing better. NULL: what is in use stays. */
struct tls_bundle *certificate_file_offer(struct certificate_file *f, struct tls_trial trial);
/* Takes the bundle over. */
void certificate_file_use(struct certificate_file *f, struct tls_bundle **bundle);
