/* SPDX-License-Identifier: Apache-2.0 */
/* Writing a multipart/report (RFC 6522): what a DSN and an MDN have in common. Its pieces are
 * filled in any order. As with a buffer the first error stays, and is looked at in the end. */
#pragma once

#include "mixer/addresses.h"
#include "mixer/date.h"

struct letter {
    const struct mixer *m;
    const char *type; /* "delivery-status"; NULL: a text alone */
    struct buf header;
    struct buf words;  /* for people, in UTF-8 */
    struct buf fields; /* for programs */
    struct buf value;  /* of the field that is being built */
    const struct ipm_source *returned;
    const char *returned_header; /* if nothing is returned; may be NULL */
    int error;
};

void letter_init(struct letter *l, const struct mixer *m, const char *type);
void letter_note(struct letter *l, int error);

/* A field whose value is a prefix and a text; nothing without a text. */
void letter_field(struct letter *l, const char *name, const char *prefix, const char *text);
/* Nothing if the UTCTime cannot be read. */
void letter_time_field(struct letter *l, const char *name, struct slice utctime);
/* Words, and a string of X.400 as the rest of their line; nothing if it is empty. */
void letter_quote(struct letter *l, const char *words, struct slice teletex);
/* NULL: it has no Internet address. */
const char *letter_address(struct letter *l, const struct or_name *name, enum address_role role);
/* Trace and Date; they come first. */
void letter_trace(struct letter *l, const struct ber_list *trace,
                  const struct ber_list *extensions);
/* Attaches a content if it is small and can be converted, and says whether. It may be NULL. */
void letter_return(struct letter *l, const struct ipm_source *content);

struct letter_addressee {
    const struct mts_apdu *apdu;
    size_t index; /* of the outcome */
    const char *address;
};

/* Each of these frees the letter. */
int letter_send(struct letter *l, const struct letter_addressee *to,
                const struct mixer_mail_sink *sink, struct mixer_outcome *outcome);
int letter_forward(struct letter *l, struct buf *out); /* see forwarded.h */
int letter_drop(struct letter *l, const char *why, struct mixer_outcome *outcome);
