/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps the revocation lists that are in use as notes in the store, under the name of their file.
 * So an outdated copy of the file cannot admit a revoked peer again, after a restart or at another
 * node. */
#pragma once

#include "base/buf.h"
#include "store/note_fetch.h"
#include "tls/certificate.h"

struct connectors;

enum {
    REVOCATION_NOTES_CHANGED = 2, /* store_notification.about of such a STORE_NOTIFY_NOTE */
    REVOCATION_NOTES_KEY = 65,
};

/* The notes of one file. It begins as all zeros. */
struct revocation_notes {
    struct tls_bundle *recalled; /* lists from the store for the next trial, or NULL */
    struct connectors *all;
    struct store_note_fetch *fetch; /* under way, or NULL */
    bool is_read;
    unsigned list_changes;            /* connectors.list_changes when they were read */
    struct buf known;                 /* the keys of those that were read or written */
    char own[REVOCATION_NOTES_KEY];   /* the key of what is in use, once that is stored */
    bool is_due;                      /* what is in use may have changed */
    struct revocation_commit *commit; /* in progress, or NULL */
};

/* Returns true if recalled has lists for a trial. If the notes may have changed they are fetched,
 * and the files are checked again afterwards; at the start they are read at once. */
bool revocation_notes_recall(struct connectors *all, struct revocation_notes *n, const char *path);
/* A trial has taken recalled into account. */
void revocation_notes_tried(struct revocation_notes *n);
/* Stores what is in use, if that is due. After a failure the next call tries again. */
void revocation_notes_keep(struct connectors *all, struct revocation_notes *n, const char *path,
                           const struct tls_bundle *in_use);
/* The configuration no longer names the file. */
void revocation_notes_delete(struct connectors *all, const struct revocation_notes *n);
void revocation_notes_free(struct revocation_notes *n);
