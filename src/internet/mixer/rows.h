/* SPDX-License-Identifier: Apache-2.0 */
/* The row types in the gateway's persistent tables "ids" and "sent" (address/memory.h), and
 * functions to read and write a row. A key consists of the letter for the row type and a digest of
 * the row's name. Rows must remain readable after an upgrade, so letters, names and values must not
 * change. */
#pragma once

#include "internet/mixer/mixer.h"

/* Each row type maps a lookup name to a stored value. */
enum mixer_row {
    /* Rows in the "ids" table. */
    MIXER_ROW_IPM_ID = 'x',     /* maps a generated Message-ID to the encoded IPM identifier */
    MIXER_ROW_MESSAGE_ID = 'h', /* maps a converted Message-ID to its original text */
    MIXER_ROW_THREAD = 'p',     /* maps a Message-ID to the message's References */
    /* Maps the Message-ID of an IPM identifier to a digest of the first content that had it. */
    MIXER_ROW_FIRST_USE = 'u',
    /* Maps the Message-ID of an IPM identifier to the latest Message-ID that was tagged from it. */
    MIXER_ROW_TAGGED_ID = 'g',
    /* Rows in the "sent" table, for mail to X.400. */
    MIXER_ROW_MAIL = 'i',    /* maps MTS identifier and originator to SMTP envelope and header */
    MIXER_ROW_SUBJECT = 's', /* maps Message-ID and originator to subject and reverse path */
    /* Exists for an MTS identifier and a recipient if a delivery has been reported. */
    MIXER_ROW_DELIVERED = 'd',
    /* Rows in the "sent" table, for mail to the Internet. */
    MIXER_ROW_ENVELOPE = 'e', /* maps the digest of a P1 envelope to its stored form */
    MIXER_ROW_ENVID = 'm',    /* maps Message-ID and reverse path to the ENVID */
    /* Maps ENVID, reverse path and recipient to the envelope and the recipient's indices in it. */
    MIXER_ROW_RECIPIENT = 'r',
    /* Maps ENVID and reverse path to the sender's O/R name at the time of sending. */
    MIXER_ROW_SENDER = 'o',
    /* Maps a reverse path that has a MIXER_ROW_SENDER row to its most recent ENVID. */
    MIXER_ROW_PATH = 'a',
    /* Maps an envelope and a recipient index to the digest of the DSN with its final result. */
    MIXER_ROW_REPORTED = 't',
};

/* If there is no such row, *value is absent. Errors: X4_ENOMEM, and errors from the stored
 * tables. */
int mixer_get_row(const struct mixer *m, enum mixer_row kind, struct slice name,
                  struct slice *value);
int mixer_put_row(const struct mixer *m, enum mixer_row kind, struct slice name,
                  struct slice value);

/* Copies the buffer into the arena as a NUL-terminated string, and frees the buffer. Errors: the
 * buffer's error, or X4_ENOMEM. */
int mixer_keep(const struct mixer *m, struct buf *built, struct slice *out);
