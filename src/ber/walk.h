/* SPDX-License-Identifier: Apache-2.0 */
/* Walks over BER by the descriptor tables, to show it to people: every value with its place, its
 * name and its type. Any input gives nodes that cover all of its octets. What no table describes is
 * shown by its tags, and a value that is cut off still has the children that are there.
 *
 * A walk gives the nodes of one level; the caller decides which of them to enter. Nothing is
 * allocated, and slices point into the input. */
#pragma once

#include "ber/ber.h"

enum { BER_NODE_NAMES = 6 };

/* A value together with the explicit tags and CHOICEs around it. */
struct ber_node {
    struct slice raw;   /* its octets, as far as they are there */
    uint64_t missing;   /* further ones that a definite length announces */
    struct ber_tlv tlv; /* the value itself; its raw is absent if not even a header can be read */
    const struct ber_type *type;       /* NULL: no table fits */
    const char *names[BER_NODE_NAMES]; /* the member, then the alternatives that were chosen */
    unsigned name_count;
    size_t number; /* in a SEQUENCE OF or SET OF, from 1; else 0 */
    unsigned depth;
    int error; /* why its end cannot be found, or its explicit tag does not hold one value */
};

struct ber_walk {
    struct slice rest;
    const struct ber_type *parent;  /* or NULL */
    const struct ber_field *member; /* of a SEQUENCE: the first that can still come */
    const struct ber_type *open;    /* of the ANY among them, if the parent has open_type */
    size_t count;
    unsigned depth;
};

/* Over the TLVs of in, which get a type with ber_node_read_as(). */
struct ber_walk ber_walk(struct slice in);
/* False at the end. */
bool ber_walk_next(struct ber_walk *walk, struct ber_node *node);
/* Over the children of a node. False: it is a single value, or nested too deep. */
bool ber_walk_into(const struct ber_node *node, struct ber_walk *children);
/* Gives the node a type that the tables leave open, if its tag fits. type may be NULL. */
bool ber_node_read_as(struct ber_node *node, const struct ber_type *type);

/* The following append printable ASCII; long values are shortened. */
/* "[APPLICATION 4]" */
void ber_print_tag(uint32_t tag, struct buf *out);
/* The name of its table, of its universal type, or its tag. */
void ber_print_type(const struct ber_node *node, struct buf *out);
/* Of a node without children. */
void ber_print_value(const struct ber_node *node, struct buf *out);
void ber_print_text(struct slice s, struct buf *out);
void ber_print_hex(struct slice s, struct buf *out);

/* A UTCTime has no century. The layers above have the rule for it, and the clock. */
struct ber_calendar {
    void (*explain)(struct slice utctime, int64_t now_ms, struct buf *out);
    int64_t now_ms;
};
/* Appends what the calendar says of a node that is a UTCTime; calendar may be NULL. */
void ber_print_date(const struct ber_node *node, const struct ber_calendar *calendar,
                    struct buf *out);
/* Prints a value by its table, one line for each member, with the calendar's remark behind each
 * time. What has no table is printed as a tree of TLVs, which is all that ber_dump_tree() does.
 * Neither fails on bad input: they print what is wrong and where. */
void ber_dump(const struct ber_type *type, struct slice in, unsigned indent,
              const struct ber_calendar *calendar, struct buf *out);
void ber_dump_tree(struct slice in, unsigned indent, const struct ber_calendar *calendar,
                   struct buf *out);
