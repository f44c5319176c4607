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

/* What the trace says about a message that has come back. It is the same for all recipients. */
struct mts_revisit {
    size_t visits;                   /* returns that nothing in the trace explains */
    size_t redirections, expansions; /* those that are marked in the trace */
    int64_t since_ms;                /* earliest time in the trace from our last element on */
    int64_t now_ms;
};
struct mts_revisit mts_revisit_of(const struct mts_loop_query *query, int64_t now_ms);

/* Do the recipient's redirection history and the message's expansion history explain the returns
 * that the trace does not? */
bool mts_revisit_is_explained(const struct mts_revisit *revisit,
                              const struct ber_list *redirections,
                              const struct ber_list *expansions);
