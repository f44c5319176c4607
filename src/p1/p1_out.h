/* SPDX-License-Identifier: Apache-2.0 */
/* An APDU on its way out: from the stored form and the edits of a relay to the octets that go
 * before the content. Whatever is not edited leaves octet for octet as it came, extensions and SET
 * members unknown to us included (I3). */
#pragma once

#include "mts/report.h"

enum p1_internal_trace {
    P1_INTERNAL_ALL,     /* pass everything on, add our own: inside the domain */
    P1_INTERNAL_FLAGGED, /* only elements that record redirection or expansion (R2.13) */
    P1_INTERNAL_NONE,
};

enum p1_extensions {
    P1_EXTENSIONS_ALL,      /* as they came, and ours as X.411 encodes them */
    P1_EXTENSIONS_EXPLICIT, /* all, with an explicit tag at their type: ISODE and PP before 1992 */
    P1_EXTENSIONS_CRITICAL, /* only those that are critical for transfer or delivery */
    P1_EXTENSIONS_STANDARD, /* all as X.411 encodes them, also those that came otherwise */
};

struct p1_relay {
    const struct mts_passage *passage; /* own elements are made of it */
    bool add_external;                 /* this passage is not in the external trace yet (R2.5) */
    bool add_internal; /* nor in the internal one; false for what was submitted here */
    enum p1_internal_trace internal;
    /* Message and probe: ascending indices of the recipients that this copy is for. Their
     * responsibility bit stays as it came, all others' becomes 0 (R2.12b). */
    const uint32_t *recipients;
    size_t recipient_count;
    bool drop_others; /* leave out the others (disclosure prohibited) */
    /* The decoded object, used to omit other recipients that are malformed: the next hop might
     * refuse the whole copy because of them. NULL: omit none. */
    const struct mts_envelope *envelope;
    bool strip_bilateral; /* per-domain-bilateral-information */
    enum p1_extensions extensions;
    bool strip_deferred; /* deferred-delivery-time, once served */
    bool to_1984;        /* the peer speaks 1984 P1: see p1_downgrade_check() */
    bool to_p2;          /* content type 22 becomes 2: so does the content that follows */
    bool to_p22;         /* the reverse */
};

/* Appends to out the octets of the APDU up to its content; the content_len octets of content follow
 * and complete it. content_len 0 in a report: no returned-content.
 * actions of the passage go into the elements that are added, or into the last elements when they
 * are ours already. Errors: those of ber_next(), X4_EBOUNDS (trace is full: 1/13), X4_EUNSUPP
 * (to_1984 and p1_downgrade_check() was not heeded), X4_EINVAL (recipients), X4_ENOMEM, X4_ELIMIT.
 */
int p1_out_prefix(struct slice stored, uint64_t content_len, const struct p1_relay *relay,
                  struct buf *out);

/* Disclosure of other recipients prohibited, so that a copy shows its own only (R1.3 bit 0)? */
bool p1_hides_others(const struct mts_envelope *env);

/* Can this go to a 1984 system (R9.1, R9.2)? A content type by object identifier goes as external:
 * the prefix then ends with the header of an EXTERNAL around the content. P1_DOWN_MESSAGE: not at
 * all, P1_DOWN_RECIPIENT: not this recipient; 1/47 unable-to-downgrade then. P1_DOWN_NOMEM: out of
 * memory. why (may be NULL) gets a sentence. */
enum p1_downgrade { P1_DOWN_OK, P1_DOWN_MESSAGE, P1_DOWN_RECIPIENT, P1_DOWN_NOMEM };
enum p1_downgrade p1_downgrade_check(const struct mts_envelope *env, size_t recipient,
                                     struct buf *why);
