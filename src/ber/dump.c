/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes of a walk as indented lines. */
#include "ber/constraint.h"

#include "base/error.h"

enum { INDENT = 2 };

static void dump_nodes(struct ber_walk *walk, unsigned indent, const struct ber_calendar *calendar,
                       struct buf *out);

static void put_indent(struct buf *out, unsigned indent)
{
    buf_printf(out, "%*s", (int)indent, "");
}

static void put_mark(void *out, const struct ber_node *node, struct ber_measure value)
{
    buf_text(out, "  !! ");
    ber_print_breach(node->type, value, out);
}

static void end_line(const struct ber_node *node, struct buf *out)
{
    ber_inspect_node(node, &(struct ber_inspector){put_mark, out});
    buf_u8(out, '\n');
}

/* The rest of its line, and its children. */
static void dump_node(const struct ber_node *node, unsigned indent,
                      const struct ber_calendar *calendar, struct buf *out)
{
    struct ber_walk children;

    for (unsigned i = 0; i < node->name_count; i++)
        buf_printf(out, "%s: ", node->names[i]);
    if (node->error) {
        buf_printf(out, "!! %s, %zu octets left: ", x4_strerror(node->error), node->raw.len);
        ber_print_hex(node->raw, out);
        buf_u8(out, '\n');
    } else if (!ber_walk_into(node, &children)) {
        ber_print_value(node, out);
        ber_print_date(node, calendar, out);
        end_line(node, out);
    } else if (node->type) {
        buf_text(out, node->type->name);
        end_line(node, out);
        dump_nodes(&children, indent + INDENT, calendar, out);
    } else {
        buf_text(out, node->tlv.indefinite ? "{ (indefinite)\n" : "{\n");
        dump_nodes(&children, indent + INDENT, calendar, out);
        put_indent(out, indent);
        buf_text(out, "}\n");
    }
}

/* What stands for the name of a node that has none. */
static void put_label(const struct ber_walk *walk, const struct ber_node *node, struct buf *out)
{
    if (node->number) {
        buf_printf(out, "%zu: ", node->number);
    } else if (!walk->parent) {
        ber_print_type(node, out);
        buf_u8(out, ' ');
    } else if (node->name_count == 0) {
        buf_text(out, "(unknown) ");
        ber_print_tag(node->tlv.tag, out);
        buf_u8(out, ' ');
    }
}

static void dump_nodes(struct ber_walk *walk, unsigned indent, const struct ber_calendar *calendar,
                       struct buf *out)
{
    struct ber_node node;

    while (!out->error && ber_walk_next(walk, &node)) {
        put_indent(out, indent);
        if (!node.error)
            put_label(walk, &node, out);
        dump_node(&node, indent, calendar, out);
    }
}

void ber_dump_tree(struct slice in, unsigned indent, const struct ber_calendar *calendar,
                   struct buf *out)
{
    struct ber_walk walk = ber_walk(in);

    dump_nodes(&walk, indent, calendar, out);
}

void ber_dump(const struct ber_type *type, struct slice in, unsigned indent,
              const struct ber_calendar *calendar, struct buf *out)
{
    struct ber_walk walk = ber_walk(in);
    struct ber_node node;
    struct ber_tlv tlv;
    int error = ber_single(in, &tlv);

    put_indent(out, indent);
    if (!error && ber_walk_next(&walk, &node) && ber_node_read_as(&node, type)) {
        dump_node(&node, indent, calendar, out);
        return;
    }
    buf_printf(out, "%s (not decoded: %s)\n", type ? type->name : "value",
               error ? x4_strerror(error) : "another tag was expected");
    ber_dump_tree(in, indent + INDENT, calendar, out);
}
