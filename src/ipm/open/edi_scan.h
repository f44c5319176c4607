/* SPDX-License-Identifier: Apache-2.0 */
/* A streaming parser for the envelopes of EDI interchanges (EDIFACT, X12 and TRADACOMS). It
 * extracts the fields of the headers, and checks that every interchange has a trailer. The
 * business data in between is not validated. */
#pragma once

#include "ipm/source/source.h"

enum edi_standard { EDI_NONE, EDI_EDIFACT, EDI_X12, EDI_TRADACOMS, EDI_VDA };

enum edi_field {
    EDI_SYNTAX,  /* syntax identifier, such as UNOC or ANA; absent in X12 */
    EDI_VERSION, /* syntax version, such as 3, 00401 or 1 */
    EDI_SENDER,
    EDI_SENDER_QUALIFIER,
    EDI_RECIPIENT,
    EDI_RECIPIENT_QUALIFIER,
    EDI_REFERENCE, /* the control reference */
    EDI_TEST,      /* See edi_is_test(). */
    EDI_TYPE,      /* type of the first message, such as ORDERS, 850 or ORDHDR */
    EDI_FIELD_COUNT,
};

enum { EDI_VALUE_SIZE = 36 }; /* Longer values are invalid in all standards, and are truncated. */

struct edi_header {
    enum edi_standard standard;
    /* These are the sender's octets without padding and release characters, so they need not be
     * UTF-8. An absent field is empty. */
    char field[EDI_FIELD_COUNT][EDI_VALUE_SIZE];
};

enum edi_verdict {
    EDI_OTHER,     /* The input is not an interchange. */
    EDI_TRUNCATED, /* An interchange is truncated, or the input may be just the start of one. */
    /* All interchanges are complete, but a trailer has a wrong count or reference. */
    EDI_MISCOUNTED,
    EDI_COMPLETE,
};

enum { EDI_TYPES_SIZE = 128 };

/* What identifies one of the interchanges in a file. */
struct edi_interchange {
    struct edi_header header;
    char types[EDI_TYPES_SIZE]; /* the distinct message types that fit, separated by commas */
    uint64_t digest; /* a hash of the content, without line breaks and the padding around it */
};
typedef void edi_visit_fn(void *ctx, const struct edi_interchange *interchange);

/* Scanner state. Zero it before use; it owns no memory. Only the first group of members is public.
 */
struct edi_scan {
    edi_visit_fn *visit; /* optional; called at the end of each interchange */
    void *ctx;
    /* Optional; called for each order number, invoice number or the like, before visit(). */
    void (*visit_document)(void *ctx, const char *number);
    struct edi_header first;
    bool has_several_senders;
    bool has_several_recipients;
    uint64_t offset; /* how many octets have been fed */

    int state;
    uint8_t utf16;    /* first octet of the UTF-16 byte order mark, or 0 */
    uint8_t previous; /* the previous input octet */
    uint64_t recent;  /* the last eight characters */
    bool has_ended_interchange, is_miscounted;
    bool was_restarted;         /* A new interchange began before the previous one had ended. */
    char value[EDI_VALUE_SIZE]; /* the interchange prefix, tag or component being read */
    size_t len;
    struct edi_open_interchange {
        struct edi_header header;
        int component_mark, element_mark, release, terminator; /* separators; -1 if unused */
        const struct edi_segment *segment;                     /* NULL in business data */
        uint64_t element, component, messages, groups, binary;
        bool has_header, is_released, is_miscounted, may_hide_header, is_visited;
        char types[EDI_TYPES_SIZE];
        uint64_t digest;
    } open;
};

/* Feeds input, which may be split at any point. Returns false once further input cannot change the
 * result. */
bool edi_scan_feed(struct edi_scan *scan, struct slice octets);
/* Feeds about max_octets of the source, starting at scan->offset. Returns X4_EAGAIN if there is
 * more to scan. */
int edi_scan_source(struct edi_scan *scan, const struct ipm_source *source, uint64_t max_octets);
/* Call this at the end of the input, to visit a last interchange that has no complete trailer. */
void edi_scan_finish(struct edi_scan *scan);
/* Returns the result of the scan, assuming that there is no more input. */
enum edi_verdict edi_scan_verdict(const struct edi_scan *scan);

/* Reads the first interchange header. out->standard is EDI_NONE if the source is not an
 * interchange. */
int edi_read_header(const struct ipm_source *source, struct edi_header *out);
bool edi_is_test(const struct edi_header *header);
