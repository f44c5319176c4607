/* SPDX-License-Identifier: Apache-2.0 */
/* Lets a caller take part in ber_dump(), where it knows more about a value than the tables do. */
#pragma once

#include "ber/walk.h"

struct ber_guide {
    const struct ber_calendar *calendar; /* may be NULL, like the functions */
    void *ctx;
    /* Sees each node below the outermost before it is printed, and may give it names and a type. If
     * it returns false, the node's value is hidden. */
    bool (*visit)(void *ctx, const struct ber_type *parent, struct ber_node *node);
    /* The name of an object identifier, or NULL. */
    const char *(*name_oid)(struct slice oid);
};

void ber_dump_guided(const struct ber_type *type, struct slice in, unsigned indent,
                     const struct ber_guide *guide, struct buf *out);
