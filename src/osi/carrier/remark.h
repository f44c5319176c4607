/* SPDX-License-Identifier: Apache-2.0 */
/* A remark is the free text with which a peer explains a refusal or an abort. Peers put it into a
 * DR TPDU, into session user data, or into a string in the PDU of any higher layer. It is extracted
 * here for all layers, and appears in the error text and in the protocol trace.
 *
 * A remark may quote a password. Passwords are wiped after use, so they are recognized by a short
 * hash of their first characters, which also finds a truncated quotation. */
#pragma once

#include "base/slice.h"

enum { REMARK_SIZE = 200, REMARK_PASSWORDS = 8 };

struct remark {
    /* Empty, or a clause to append to the error: ; the peer said "no such service" */
    char clause[REMARK_SIZE];
    struct remark_password {
        uint16_t hash;
        uint16_t length;
        /* A password may begin with an ordinary word, such as the name of the MTA. */
        uint16_t word_length; /* 0 if it does not */
        uint16_t word_hash;   /* of the word and the characters that follow it */
        bool has_space;
    } passwords[REMARK_PASSWORDS];
    size_t password_count; /* If it exceeds REMARK_PASSWORDS, no remark is safe to show. */
};

/* Records the passwords in a bind, a bind result or a change of credentials. */
void remark_note_passwords(struct remark *remark, struct slice ber);
/* Adds arbitrary octets, escaped and with passwords masked. */
void remark_add_text(struct remark *remark, struct slice text);
/* Adds the texts in the session user data of a refusal or an abort. */
void remark_add_user_data(struct remark *remark, struct slice data);
/* Appends the clause to an error text. */
void remark_append_to(const struct remark *remark, char *text, size_t size);
