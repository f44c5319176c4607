/* SPDX-License-Identifier: Apache-2.0 */
/* Tells a routing loop from a legitimate return when a message comes back and its trace shows no
 * reason. Some MTAs record a redirection or the expansion of a list only in its history, and not in
 * the trace (R2.6h). */
#pragma once

#include "mts/trace.h"

/* The arguments of mts_loop_check(). */
struct mts_loop_query {
    const struct mts_identity *own;
    const struct ber_list *trace, *internal;
    bool from_other_md;
    const struct mts_loop_limits *limits;
};

/* What the trace says of it; the same for all recipients. */
struct mts_revisit {
    size_t visits;                   /* that nothing in the trace excuses */
    size_t redirections, expansions; /* steps of the histories that have their marks */
    int64_t since_ms;                /* our last passage, by the slowest clock from there on */
    int64_t now_ms;
};
struct mts_revisit mts_revisit_of(const struct mts_loop_query *query, int64_t now_ms);

/* Do the histories explain it? redirections: of a recipient; expansions: of the message. */
bool mts_revisit_is_explained(const struct mts_revisit *revisit,
                              const struct ber_list *redirections,
                              const struct ber_list *expansions);
