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

/* The security labels that the envelope loses on its way to this peer. */
struct mts_marking mta_labels_lost(const struct mta_work *w, const struct mta_peer *peer);
/* Is a signature in the envelope removed from the copy, or by the gateway that receives it? */
bool mta_signature_is_lost(const struct mta_work *w, const struct mta_peer *peer);

/* Examines the content by the conversion rules of the work's item. With X4_OK and *out NULL it goes
 * as it is. X4_EUNSUPP: the conversion is prohibited or impossible, and *why says so. X4_EAGAIN: a
 * content that is not in memory is being examined, and the queue will be kicked afterwards. All
 * other errors but X4_EDAMAGED are temporary. */
int mta_content_open(struct mta_work *w, const struct mta_peer *peer, struct mta_failed *why,
                     struct mta_content **out);
void mta_content_free(struct mta_content **content);
/* Is it being examined? content may be NULL. */
bool mta_content_is_busy(const struct mta_content *content);

/* Describes the content of the copy. For a content that is sent as it is stored, everything but the
 * length is zero. */
struct mta_content_info {
    uint64_t len;
    bool has_other_octets; /* if false, only the type changes, because the octets are signed */
    bool is_in_memory;     /* so it is read with mta_content_read(), and not through a stream */
    bool needs_p22;
    struct slice types;  /* the converted encoded information types as a TLV, or absent */
    const char *summary; /* says for people what the body has become, or NULL */
    const struct mts_marking *dropped; /* the labels that have become texts, or NULL */
};
/* The result is valid as long as the content. */
struct mta_content_info mta_content_info(const struct mta_content *content);
/* The stream keeps the content alive. NULL: out of memory. */
struct store_stream *mta_content_stream(struct mta_content *content, void (*fetched)(void *ctx),
                                        void *ctx);
/* Reads a content that is in memory. */
int mta_content_read(const struct mta_content *content, uint64_t offset, void *to, size_t len,
                     size_t *got);
/* The checksum of the converted content (mta_digest_content()), by which the copy would be known if
 * it came back in a loop. It is absent if the peer is in another domain, the copy has the stored
 * octets, or content is NULL. */
struct slice mta_content_checksum(const struct mta_content *content);
