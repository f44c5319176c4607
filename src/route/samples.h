/* SPDX-License-Identifier: Apache-2.0 */
/* Derives example addresses from address spaces, for comparing two routing tables.
 *
 * The route of an address depends only on the most specific spaces that match it. The addresses in
 * a space therefore fall into a few classes: those that match no narrower space, and those shared
 * with each other space. One example from each class shows the full effect of changing the space.
 *
 * Spaces and addresses are strings, and results are allocated in the arena. All functions return
 * X4_OK, X4_ENOMEM, or the error of route_table_add() for an invalid space. */
#pragma once

#include "route/route.h"

/* Which attributes an address space restricts. A plain "*" is not a restriction. */
struct route_space_traits {
    bool names_domain; /* specifies a PRMD */
    bool names_part;   /* specifies an organization, a unit, a person or a DDA */
    bool is_foreign;   /* specifies only domain-defined attributes (DDAs) */
    /* The lowest level that it restricts, from 1 for C to 8 for OU4. A name or a DDA of any value
     * counts as 9. */
    unsigned depth;
};
int route_space_traits(struct slice space, struct arena *arena, struct route_space_traits *out);

/* Generates an address in the space that is unlikely to match a narrower space or a mailbox. */
int route_space_example(struct slice space, struct arena *arena, const char **out);
/* Builds the subspace with one more level of organization or unit. *out is NULL if all levels are
 * already used. */
int route_space_below(struct slice space, struct arena *arena, const char **out);
/* Builds the same space with a blank ADMD. *out is NULL if the space has no PRMD, or already has a
 * blank ADMD. */
int route_space_with_blank_admd(struct slice space, struct arena *arena, const char **out);

/* An address space that partly overlaps the given space. */
struct route_overlap {
    struct route_match other;
    bool is_more_specific; /* The other space takes precedence for all shared addresses. */
    /* The spaces name one PRMD under two ADMDs. Instead of an intersection, the visitor gets the
     * other space with a blank ADMD, which is ambiguous while both exist. */
    bool is_ambiguity;
};

struct route_overlap_visitor {
    /* Returns false to skip an overlap. Called before the intersection is computed. */
    bool (*wants)(void *ctx, const struct route_overlap *overlap);
    /* Receives the intersection of the two spaces. */
    void (*visit)(void *ctx, const char *common);
    void *ctx;
};

/* Visits each space in a sealed table that overlaps `space` without containing it. Scans every
 * row. */
int route_each_overlap(const struct route_table *t, struct slice space, struct arena *arena,
                       const struct route_overlap_visitor *visitor);
