/* SPDX-License-Identifier: Apache-2.0 */
/* Converts the content of a copy if the next hop does not accept the stored one (R3.6). A content
 * is first examined, which yields a plan of its pieces, and is then converted while it is sent. If
 * the conversion is prohibited or impossible, the examination fails and says why. The store keeps
 * the original, for other routes and for reports. */
#pragma once

#include "mta/convert/convert.h"
#include "mta/work/work.h"
#include "mts/label.h"
#include "store/stream.h"

/* Returns the security labels that are removed from the envelope for this peer. */
struct mts_marking mta_labels_lost(const struct mta_work *w, const struct mta_peer *peer);
/* Returns true if a signature in the envelope is removed, either from the outbound copy or by the
 * receiving gateway. */
bool mta_signature_is_lost(const struct mta_work *w, const struct mta_peer *peer);

/* Examines the content under the conversion rules of the queue item. Returns:
 *   X4_OK       success; if *out is NULL, the content is sent unchanged
 *   X4_EUNSUPP  the conversion is prohibited or impossible; *why has the reason
 *   X4_EAGAIN   the stored content is being examined; the queue is woken afterwards
 *
 * All other errors except X4_EDAMAGED are temporary. */
int mta_content_open(struct mta_work *w, const struct mta_peer *peer, struct mta_failed *why,
                     struct mta_content **out);
void mta_content_free(struct mta_content **content);
/* Returns true while the content is being examined. content may be NULL. */
bool mta_content_is_busy(const struct mta_content *content);

/* Describes the content of the copy. For a content that is sent as it is stored, everything but the
 * length is zero. */
struct mta_content_info {
    uint64_t len;
    bool has_other_octets; /* if false, only the type changes, because the octets are signed */
    bool is_in_memory;     /* read it with mta_content_read() instead of a stream */
    bool is_changed;       /* by more than the encoding of its lengths */
    bool needs_p22;
    struct slice types;  /* the converted encoded information types as a TLV, or absent */
    const char *summary; /* human-readable description of the conversion, or NULL */
    const struct mts_marking *dropped; /* security labels that were converted to text, or NULL */
};
/* The result is valid as long as the content. */
struct mta_content_info mta_content_info(const struct mta_content *content);
/* The stream keeps the content alive. Returns NULL if out of memory. */
struct store_stream *mta_content_stream(struct mta_content *content, void (*fetched)(void *ctx),
                                        void *ctx);
/* Reads a content that is in memory. */
int mta_content_read(const struct mta_content *content, uint64_t offset, void *to, size_t len,
                     size_t *got);
/* Returns the checksum of the converted content (mta_digest_content()), which identifies the copy
 * if it returns in a mail loop. The result is absent if the peer is in another domain, the content
 * is unchanged, or `content` is NULL. */
struct slice mta_content_checksum(const struct mta_content *content);
