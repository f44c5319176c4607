/* SPDX-License-Identifier: Apache-2.0 */
/* The content of a copy, if the next hop does not take the stored one (R3.6). It is converted while
 * it is sent; the store keeps the original, for other routes and for reports. */
#pragma once

#include "mta/convert/convert.h"
#include "mta/work/work.h"
#include "store/stream.h"

/* By the terms of the work's item. X4_OK, with *out NULL: it goes as it is. X4_EUNSUPP: prohibited
 * or impossible, and it fails with *why. X4_EAGAIN: one that is not in memory is being examined,
 * and the queue will be kicked. Other errors but X4_EDAMAGED are temporary. */
int mta_content_open(struct mta_work *w, const struct mta_peer *peer, struct mta_failed *why,
                     struct mta_content **out);
void mta_content_free(struct mta_content **content);
/* Is it being examined? content may be NULL. */
bool mta_content_is_busy(const struct mta_content *content);

uint64_t mta_content_len(const struct mta_content *content);
/* Has the copy the stored octets after all? Else it is read with one of the two below. */
bool mta_content_is_as_stored(const struct mta_content *content);
/* The stream keeps the content alive. NULL: out of memory. */
struct store_stream *mta_content_stream(struct mta_content *content, void (*fetched)(void *ctx),
                                        void *ctx);
/* Only for one that is in memory. */
bool mta_content_is_in_memory(const struct mta_content *content);
int mta_content_read(const struct mta_content *content, uint64_t offset, void *to, size_t len,
                     size_t *got);
/* That of mta_digest_content(), by which the copy would be known if it came back. Absent: the peer
 * is in another domain, the copy has the stored octets, or content is NULL. */
struct slice mta_content_checksum(const struct mta_content *content);
/* For the trace: the converted encoded information types as a TLV; absent: none was converted. */
struct slice mta_content_types(const struct mta_content *content);
bool mta_content_needs_p22(const struct mta_content *content);
/* For people: what the body of a message has become; NULL: nothing else, or content is NULL. */
const char *mta_content_summary(const struct mta_content *content);
