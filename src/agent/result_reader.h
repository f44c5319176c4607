/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the result of a fetch as it comes. The value of the attribute "content" is handed on in
 * pieces, and the rest is gathered as a result in which that value is empty. Attributes may come in
 * any order, and lengths and strings in any form. */
#pragma once

#include "ber/stream.h"
#include "p1/p1_in.h"

struct result_reader {
    p1_sink sink; /* may be NULL */
    void *ctx;
    struct ber_stream stream;
    struct buf *rest;                      /* its error is also that of the input */
    size_t begins[LIMIT_BER_STREAM_DEPTH]; /* where the contents of the open TLVs begin in rest */
    bool in_entry, in_content;
    bool has_content;
    uint64_t content_len;
};

void result_reader_init(struct result_reader *r, struct buf *rest, p1_sink sink, void *ctx);
void result_reader_put(struct result_reader *r, struct slice octets);
