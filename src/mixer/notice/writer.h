/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a multipart/report (RFC 6522), which is what delivery status notifications and read
 * receipts for the Internet have in common. Its pieces are filled in any order. As with a buffer,
 * the first error stays and is checked at the end. */
#pragma once

#include "mixer/addresses.h"
#include "mixer/date.h"

struct notice_writer {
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

void notice_init(struct notice_writer *w, const struct mixer *m, const char *type);
void notice_note_error(struct notice_writer *w, int error);

/* A field whose value is a prefix and a text; nothing without a text. */
void notice_field(struct notice_writer *w, const char *name, const char *prefix, const char *text);
/* Nothing if the UTCTime cannot be read. */
void notice_time_field(struct notice_writer *w, const char *name, struct slice utctime);
/* Words, and a string of X.400 as the rest of their line; nothing if it is empty. */
void notice_quote(struct notice_writer *w, const char *words, struct slice teletex);
/* NULL: it has no Internet address. */
const char *notice_address(struct notice_writer *w, const struct or_name *name,
                           enum address_role role);
/* Trace and Date; they come first. */
void notice_trace(struct notice_writer *w, const struct ber_list *trace,
                  const struct ber_list *extensions);
/* Attaches a content if it is small and can be converted, and says whether. It may be NULL. */
void notice_return_content(struct notice_writer *w, const struct ipm_source *content);

struct notice_addressee {
    const struct mts_apdu *apdu;
    size_t index; /* of the outcome */
    const char *address;
};

/* Each of these frees the letter. */
int notice_send(struct notice_writer *w, const struct notice_addressee *to,
                const struct mixer_mail_sink *sink, struct mixer_outcome *outcome);
int notice_forward(struct notice_writer *w, struct buf *out); /* see forwarded.h */
int notice_drop(struct notice_writer *w, const char *why, struct mixer_outcome *outcome);
