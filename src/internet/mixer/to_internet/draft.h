/* SPDX-License-Identifier: Apache-2.0 */
/* The draft of an Internet message that is converted from X.400, and the internal functions that
 * build it. A draft holds headers and boundaries in memory, but only references to the bodies. Any
 * conversion failure is therefore detected before the first octet is sent, and additional copies do
 * not require a second conversion.
 *
 * As with struct buf, the first error is recorded and checked at the end. */
#pragma once

#include "base/limits.h"
#include "internet/mime/write.h"
#include "internet/mixer/date.h"
#include "internet/mixer/original.h"
#include "internet/mixer/to_internet/message.h"
#include "ipm/show/internet_mail.h"

struct draft_body {
    struct ipm_source source;
    uint64_t from; /* offset in the source at which the body starts */
    enum transfer_encoding encoding;
    bool is_text; /* line endings are normalised to CR LF */
    size_t place; /* offset in the draft's text at which the body is inserted */
    struct draft_body *next;
};

/* The sender of mail whose author is on the Internet (forwarder.c). */
struct draft_forwarder {
    const struct or_name *name; /* NULL if the postmaster stands in */
    const char *address;        /* NULL until it has been chosen */
};

struct draft {
    const struct mixer *m;
    const struct mts_envelope *envelope; /* NULL when converting the returned content of a report */
    const struct ipm_source *given;
    struct ipm_source content; /* wraps the given source, and records read errors in the draft */
    int error;
    struct mixer_outcome refusal; /* MIXER_FAILED if the error was caused by the message itself */
    bool sending;                 /* output has started, so the message cannot be rejected */

    struct buf text;
    struct buf value;               /* value of the field under construction */
    struct slice names;             /* original Internet value of the address field being written */
    struct ipm_mailboxes mailboxes; /* the parsed mailboxes of the original address field */
    bool was_mail;                  /* the current message originally came from the Internet */
    size_t header_place;            /* offset of the current header in text */
    size_t copy_place;              /* offset for the fields that differ between copies */
    struct draft_body *bodies, **last_body;

    struct mts_marking marking; /* all security labels of the message */
    struct slice marking_line;  /* the text of the security marking, in UTF-8 */
    bool lacks_marking;         /* The marking still has to be written as a separate part. */
    unsigned marked_multipart;  /* the multipart that wraps the marking and the body, or 0 */

    struct draft_forwarder forwarder;
    bool is_from_postmaster; /* see struct mixer_transaction */
    bool is_retry; /* The gateway has converted this APDU before, perhaps in an earlier release. */
    const char *message_id;
    char delimiter[32]; /* common prefix of all generated boundary lines */
    unsigned parts, multiparts, open_multiparts, depth;
};

/* ---- draft.c --------------------------------------------------------------------------------- */

void draft_init(struct draft *d, const struct mixer *m, const struct mts_envelope *envelope,
                const struct ipm_source *content);
void draft_free(struct draft *d);
/* Records an error. Returns true if no error has occurred so far. */
bool draft_ok(struct draft *d, int error);
/* Checks a decoder's result, and returns true on success. X4_ENOMEM is recorded as an error of the
 * draft, but malformed input is not. */
bool draft_decoded(struct draft *d, int error);
void draft_refuse(struct draft *d, int reason, int diagnostic, const char *text);
void *draft_array(struct draft *d, size_t count, size_t size);

/* Writes a header field, unless value is NULL. */
void draft_field(struct draft *d, const char *name, const char *value);
/* Begins a further item of a comma-separated list in d->value, and returns that buffer. */
struct buf *draft_item(struct draft *d);
/* Removes the last list item from d->value if it duplicates an earlier item. before is the length
 * that the value had before the item was added. */
void draft_drop_repeated(struct draft *d, size_t before);
/* Writes d->value as a header field, unless the value is empty. */
void draft_built(struct draft *d, const char *name);
/* Writes a date field, unless the time is invalid. */
void draft_time(struct draft *d, const char *name, struct slice utctime);
/* Inserts d->value into the draft's text at the given offset, and clears d->value. */
void draft_insert(struct draft *d, size_t place);
void draft_add_body(struct draft *d, struct draft_body body);
/* Reads up to size octets from a source. Returns an empty slice at the end of the source or after
 * an error. */
struct slice draft_read(struct draft *d, const struct ipm_source *source, uint64_t at, uint8_t *to,
                        size_t size);
void draft_survey(struct draft *d, const struct draft_body *body, struct mime_lines *lines);
int draft_write(struct draft *d, struct slice copy_fields, const struct mixer_mail_sink *sink);

/* ---- carried_fields.c: untrusted Internet header fields that were carried through X.400 ------ */

struct carried_field {
    const char *name;
    struct slice value; /* NUL-terminated */
    struct carried_field *next;
};

struct carried {
    struct carried_field *first, *last;
};

/* Adds a line of the form "Name: value". Returns false if the line is not a valid field. */
bool carried_add(struct draft *d, struct carried *fields, struct slice line);
void carried_add_all(struct draft *d, struct carried *fields, struct ipm_strings lines);
/* carried_is_old_list() returns true if a heading extension is a field list in the older RFC 1327
 * format. carried_add_old_lists() adds the fields from all such lists in a heading. */
bool carried_is_old_list(struct slice type);
void carried_add_old_lists(struct draft *d, struct carried *fields, const struct ipm_extensions *e);
/* Returns true if a subject or name still contains encoded words, left by a gateway without MIME
 * support. */
bool carried_is_encoded(const struct draft *d, struct slice text);
/* Parses the header at the start of a text. Returns the offset of the body, or 0 if there is no
 * header. */
uint64_t carried_read(struct draft *d, const struct ipm_source *text, struct carried *out);
struct slice carried_find(const struct carried *fields, const char *name);
/* Looks for an address near the start of a list of mailboxes. If it is there, this returns its
 * display name, ready for a header, and moves the list past it. Otherwise the result is empty. */
struct slice carried_take_name(struct slice *mailboxes, const char *address);
/* Writes the carried fields that are allowed in a message's header, without repeating one that may
 * occur only once. */
void carried_put_message_fields(struct draft *d, const struct carried *fields);
/* Writes the carried Content-* fields that the header still lacks, except for the transfer
 * encoding, the length and our own MIXER_ORIGINAL_FIELD. */
void carried_put_part_fields(struct draft *d, const struct carried *fields);

/* ---- the sections of a message, one source file each ----------------------------------------- */

struct draft_message {
    struct ipm_opened ipm; /* excludes any body part that only carried header fields */
    struct carried fields;
    const struct ipm_opened_part *header_part; /* the excluded body part, or NULL */
};

/* trace.c */
void draft_trace(struct draft *d);
void trace_add_oid(struct buf *value, struct slice oid);
void trace_add_eits(struct buf *value, const struct mts_eits *eits);

/* envelope.c */
bool envelope_honours(const struct mts_extension *extension);

/* envelope_fields.c */
void draft_envelope_fields(struct draft *d, const struct draft_message *message);
/* Returns the value of a list-valued extension, or an empty list if it is absent or malformed. */
struct ber_list draft_history(struct draft *d, const struct ber_list *extensions, int number);

/* people.c */
/* Returns the Internet address for an O/R address, or NULL if it cannot be mapped. */
const char *draft_address(struct draft *d, const struct or_address *x400);
void draft_add_person(struct draft *d, const struct ipm_or_descriptor *person);
/* Returns true if the message entered X.400 through this gateway or a trusted gateway. Always
 * returns true for a forwarded, returned or exported message, because it is not sent as it is. */
bool draft_is_known_mail(struct draft *d);
void draft_people(struct draft *d, const struct draft_message *message);

/* forwarder.c */
/* Like mixer_check_foreign(). name may be NULL. */
bool draft_is_foreign(struct draft *d, const struct or_name *name);
/* Returns the last list that has expanded the message, or NULL. */
const struct or_name *draft_last_list(struct draft *d);
/* Returns the address of the postmaster at the gateway's domain. */
const char *draft_postmaster(struct draft *d);
struct draft_author {
    struct slice name;   /* in UTF-8; may be empty */
    const char *address; /* may be NULL */
    bool is_unverified;
};
/* Adds "AUTHOR via FORWARDER <address>" to d->value. */
void draft_add_forwarder(struct draft *d, const struct draft_author *author);
/* A short address does not show who the sender is, so this adds it to d->value with the name from
 * the O/R address. For any other sender, it adds nothing and returns false. */
bool draft_add_short_sender(struct draft *d, const struct or_name *sender);

/* marking.c */
/* Rejects the message if its security labels may not be dropped. Otherwise writes SIO-Label, and
 * prepends the marking to the first body part if that part is ordinary text. */
void draft_labels(struct draft *d, struct draft_message *message);
/* If the marking could not be prepended to a text, opens d->marked_multipart and writes the marking
 * as its first part. Call this after writing the header. */
void draft_marking_part(struct draft *d);

/* heading.c */
void draft_heading(struct draft *d, const struct draft_message *message);

/* body.c */
bool draft_open(struct draft *d, const struct ipm_source *content, struct draft_message *out);
/* Writes the Content-Type of a multipart with these parameters. Returns a number that identifies
 * the multipart to draft_next_part() and draft_end_multipart(). */
unsigned draft_begin_multipart(struct draft *d, struct slice subtype, struct slice parameters);
void draft_next_part(struct draft *d, unsigned multipart);
void draft_end_multipart(struct draft *d, unsigned multipart);
/* Converts the heading and the body of a message. */
void draft_message(struct draft *d, const struct draft_message *message);

/* original.c */
struct draft_part {
    const struct ipm_opened_part *part;
    size_t number; /* 1-based position in the body */
    bool is_original;
    bool is_pointer; /* write a one-line reference to the part instead of the part itself */
    enum mixer_original_kind kind;
};
/* Lists the body parts to be sent. Parts that the gateway derived from an attached original
 * (internet/mixer/original.h) are omitted. */
const struct draft_part *draft_parts(struct draft *d, const struct ipm_opened *ipm, size_t *count);
void draft_original(struct draft *d, const struct draft_part *original);
void draft_point_to_signed(struct draft *d, const struct ipm_opened_part *file);

/* text.c */
bool draft_text_begins(struct draft *d, const struct ipm_opened_part *part, const char *beginning);
void draft_text(struct draft *d, const struct ipm_opened_part *part);
/* Returns true if the part is text in an unknown character set. */
bool draft_is_unread_text(const struct ipm_opened_part *part);
void draft_unread_text(struct draft *d, const struct ipm_opened_part *part, size_t number);
/* Ends the header, and adds a text body whose octets must be preserved exactly. */
void draft_exact_text(struct draft *d, const struct ipm_source *octets);
/* Writes a MIME entity with its body unchanged. If that is not possible, it writes nothing and
 * returns false. */
bool draft_entity(struct draft *d, const struct carried *fields, struct draft_body body);
/* Writes the body of a MIME message that passed through a gateway without MIME support, which
 * carried the MIME fields as text. For any other message, writes nothing and returns false. */
bool draft_carried_body(struct draft *d, const struct draft_message *message);
/* Returns the type, such as "text/plain", from the value of a Content-Type, or NULL if that is
 * malformed. */
const char *draft_media_type(struct draft *d, struct slice value);

/* attachment.c: writes a part that is neither text nor a message. number is its 1-based
 * position. */
void draft_attachment(struct draft *d, const struct ipm_opened_part *part, size_t number);
/* Returns the original MIME fields of a file that came from the Internet. For any other file, the
 * result has no Content-Type. */
struct carried draft_mime_fields(struct draft *d, const struct ipm_opened_part *part);
void draft_file(struct draft *d, const char *type, const char *name, const struct ipm_source *data);

/* transactions.c: sends the draft. addresses has one entry per envelope recipient; recipients with
 * a NULL entry are skipped. */
void draft_send(struct draft *d, const struct draft_message *message, const char *const *addresses,
                const struct mixer_mail_sink *sink);
