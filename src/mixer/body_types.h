/* SPDX-License-Identifier: Apache-2.0 */
/* What both directions of the conversion know about attachments and body parts (RFC 2157): object
 * identifiers, the table of media types, safe file names, and the heading extension for a
 * multipart. */
#pragma once

#include "ber/ber.h"

/* Object identifiers: their contents. */
extern const struct slice mixer_oid_eit, /* marks a conversion in the trace */
    mixer_oid_mime_data, mixer_oid_multipart;
/* mixer_oid_eit as X400-Received has it (RFC 2156 3.3.7) */
#define MIXER_EIT_TEXT "(1)(3)(6)(1)(7)(1)(3)(5)"
enum { MIXER_CONVERSIONS_MAX = 5 }; /* conversions in one direction (RFC 2156 5.1.5) */

/* The extended body part that holds any MIME entity (3.1.2) */
#define MIXER_MIME_PART            "1.3.6.1.7.1.2.1.1"
#define MIXER_MIME_PART_PARAMETERS "1.3.6.1.7.1.2.2.1"

/* Application references of files */
#define MIXER_APPLICATION_UNKNOWN "2.16.840.1.113694.2.2.1.1"
#define MIXER_APPLICATION_MIME    "1.3.6.1.7.1.2.1.5" /* Content-Type is in the field list */
/* With an application reference behind it, the type of a file that is not in the table (3.3). */
#define MIXER_FTBP_TYPE "application/x-ftbp."

struct mixer_media {
    const char *type;        /* "image/gif" */
    const char *extension;   /* "gif" */
    const char *magic;       /* first octets; this and the following may be NULL */
    const char *application; /* application reference, in dots */
    const char *body_part;   /* type of an extended body part, in dots */
};

/* Case does not matter. Never NULL: what is not known is mixer_media_unknown, which is
 * application/octet-stream, "bin" and MIXER_APPLICATION_UNKNOWN. */
extern const struct mixer_media mixer_media_unknown;
const struct mixer_media *mixer_media_by_type(struct slice type);
const struct mixer_media *mixer_media_by_name(struct slice file_name);
const struct mixer_media *mixer_media_by_oid(struct slice dotted); /* either of the two */
enum { MIXER_MAGIC_MAX = 8 };
const struct mixer_media *mixer_media_by_magic(struct slice first_octets);

/* A name that is no path: the last component of one, "_" for any other slash, no control
 * characters, at most 255 octets with its extension. If nothing is left, "part-NUMBER.EXTENSION".
 * NULL: out of memory. */
const char *mixer_file_name(struct slice utf8, size_t number, const char *extension,
                            struct arena *arena);

/* The names that a part gets towards X.400 if it has none, for mime_name_in(). */
#define MIXER_MADE_UP_NAMES                                                                        \
    "part-*|text.txt|original.txt|message.html|meeting.ics|smime.p7*|winmail.dat"

/* MultipartType, the value of the heading extension mixer_oid_multipart (6.6) */
struct mixer_multipart {
    struct slice raw;
    struct slice subtype;
    bool is_a_message;
};
extern const struct ber_type mixer_type_multipart;
/* It has no place for parameters. Those but the boundary are in this field of the field list. */
#define MIXER_MULTIPART_PARAMETERS "Content-Parameters"
