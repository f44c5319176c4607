/* SPDX-License-Identifier: Apache-2.0 */
/* One certificate file of a daemon, or a certificate with its key: notices when it changes, reads
 * it, and decides by the rules of tls/renewal.h whether it replaces what is in use. One thread at a
 * time may use it. */
#pragma once

#include "tls/renewal.h"
#include "tls/source.h"

struct certificate_file {
    struct tls_source source;  /* its path is NULL if the configuration names none */
    struct tls_bundle *in_use; /* NULL: it has never been usable */
    uint64_t seen, read;       /* its io_file_stamp() when it was last looked at, and last read */
    int64_t due_ms;            /* when what was held back is tried again */
    const char *blamed;        /* which of its files the problem is in */
    char problem[TLS_TEXT];    /* the last fault found in the file, or "" */
};

/* The names are borrowed, and may be NULL. */
void certificate_file_init(struct certificate_file *f, enum tls_content content, const char *path,
                           const char *key, const char *passphrase);
void certificate_file_free(struct certificate_file *f);
/* Could reading it now give another result than the last time? */
bool certificate_file_is_due(const struct certificate_file *f);
/* Are the files unchanged since the last call? Certificate and key are replaced one after the
 * other, and must not be read in between. */
bool certificate_file_has_settled(struct certificate_file *f);
/* Reads and tries the file; the time of the trial is set here. Returns what should be used from now
 * on, or NULL if what is in use stays. The result may have a problem if there is nothing better. */
struct tls_bundle *certificate_file_offer(struct certificate_file *f, struct tls_trial trial);
/* Puts the bundle into use, and takes ownership of it. */
void certificate_file_use(struct certificate_file *f, struct tls_bundle **bundle);
