/* SPDX-License-Identifier: Apache-2.0 */
/* What the files of mixer/to_x400 share. Private.
 *
 * As with a buffer the first error stays, and is looked at in the end. */
#pragma once

#include "ipm/types.h"
#include "ipm/write.h"
#include "mixer/body_types.h"
#include "mixer/to_x400/message.h"

/* One mail on its way to X.400. */
struct inbound {
    const struct mixer *m;
    const struct mixer_mail *mail;
    bool strict;        /* by the settings, or because the sender prohibits loss */
    bool lost;          /* the name or type of a file */
    bool has_mime_part; /* an encoded information type that ipm/ does not know */
    unsigned made_ids;
    int error;
};

/* A P1 message: recipients who get the same content. */
struct inbound_copy {
    unsigned number;
    const struct or_name *originator;
    const struct or_name *names; /* one for each RCPT of the mail */
    const size_t *covers;
    size_t cover_count;
    struct ipm_written written;
};

/* ---- inbound.c ------------------------------------------------------------------------------- */

/* Notes the error; true while there has been none. */
bool inbound_ok(struct inbound *in, int error);
/* A copy in the arena, with a NUL behind it; NULL after a failure. */
void *inbound_keep(struct inbound *in, const void *value, size_t size);
/* A buffer for the items of a list; and those in the arena, which frees it. */
struct buf inbound_list(void);
void *inbound_items(struct inbound *in, struct buf *list, size_t size, size_t *count);
/* An RFC 5322 date as UTCTime or GeneralizedTime; NULL: absent or unreadable. */
const char *inbound_utctime(struct inbound *in, const char *date);
const char *inbound_generalized(struct inbound *in, const char *date);
/* field: "Conversion" or "Conversion-With-Loss" */
bool inbound_prohibits(const struct inbound *in, const char *field);
bool inbound_is_bulk(const struct inbound *in);

/* ---- people.c, field_list.c, heading.c ------------------------------------------------------- */

/* Those of all fields of that name. *cut is set if a name or an address is not whole. */
struct ipm_people inbound_people(struct inbound *in, const struct mime_entity *message,
                                 const char *field, bool *cut);

/* "Name: value" in printing ASCII; NULL after a failure. */
const char *inbound_field(struct inbound *in, const struct mime_entity *entity,
                          const struct mime_header_field *field);
/* The rfc-822-field-list of a heading. cut: more fields that belong there, "To|Subject". */
struct ipm_strings inbound_heading_fields(struct inbound *in, const struct mime_entity *message,
                                          const char *cut);
/* The Content- fields of an entity, but for those named. */
struct ipm_strings inbound_content_fields(struct inbound *in, const struct mime_entity *entity,
                                          const char *except);
/* Adds MIXER_MULTIPART_PARAMETERS, if there are any. */
void inbound_list_parameters(struct inbound *in, const struct mime_entity *multipart,
                             struct ipm_strings *fields);

/* With all blind copy recipients, and without requests for notifications. */
struct ipm_message inbound_heading(struct inbound *in, const struct mime_entity *message);
struct ipm_id inbound_made_id(struct inbound *in);

/* ---- part.c, body.c, envelope.c -------------------------------------------------------------- */

/* These append to parts, a list of struct ipm_new_part. */
void inbound_add_leaf(struct inbound *in, const struct mime_entity *leaf, struct buf *parts);
void inbound_add_harpoon(struct inbound *in, const struct mime_entity *entity, struct buf *parts);
/* Is it of these types, and meant to be read rather than saved? */
bool inbound_is_shown(const struct mime_entity *entity, const char *types);

/* Heading and body. */
struct ipm_message inbound_ipm(struct inbound *in, const struct mime_entity *message);

/* How often the mail has been converted to X.400 before. */
size_t inbound_passes(const struct mime_entity *message);
/* The stored form. */
struct slice inbound_envelope(struct inbound *in, const struct inbound_copy *copy);
