/* SPDX-License-Identifier: Apache-2.0 */
/* The nodes of a walk as indented lines. */
#include "ber/constraint.h"

#include "base/error.h"
#include "ber/guide.h"

enum { INDENT = 2 };

static void dump_nodes(struct ber_walk *walk, unsigned indent, const struct ber_guide *guide,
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

static void put_names(const struct ber_node *node, struct buf *out)
{
    for (unsigned i = 0; i < node->name_count; i++)
        buf_printf(out, "%s: ", node->names[i]);
}

static void put_oid_name(const struct ber_node *node, const struct ber_guide *guide,
                         struct buf *out)
{
    const bool is_oid = node->type ? node->type->kind == BER_OID : node->tlv.tag == BER_T_OID;
    const char *name = is_oid && guide->name_oid ? guide->name_oid(node->tlv.value) : NULL;

    if (name)
        buf_printf(out, " (%s)", name);
}

/* The rest of its line, and its children. */
static void dump_node(const struct ber_node *node, unsigned indent, const struct ber_guide *guide,
                      struct buf *out)
{
    struct ber_walk children;

    put_names(node, out);
    if (node->error) {
        buf_printf(out, "!! %s, %zu octets left: ", x4_strerror(node->error), node->raw.len);
        ber_print_hex(node->raw, out);
        buf_u8(out, '\n');
    } else if (!ber_walk_into(node, &children)) {
        ber_print_value(node, out);
        ber_print_date(node, guide->calendar, out);
        put_oid_name(node, guide, out);
        end_line(node, out);
    } else if (node->type) {
        buf_text(out, node->type->name);
        end_line(node, out);
        dump_nodes(&children, indent + INDENT, guide, out);
    } else {
        buf_text(out, node->tlv.indefinite ? "{ (indefinite)\n" : "{\n");
        dump_nodes(&children, indent + INDENT, guide, out);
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

static void dump_nodes(struct ber_walk *walk, unsigned indent, const struct ber_guide *guide,
                       struct buf *out)
{
    struct ber_node node;

    while (!out->error && ber_walk_next(walk, &node)) {
        const bool is_shown = !guide->visit || guide->visit(guide->ctx, walk->parent, &node);

        put_indent(out, indent);
        if (!node.error)
            put_label(walk, &node, out);
        if (is_shown) {
            dump_node(&node, indent, guide, out);
        } else {
            put_names(&node, out);
            buf_text(out, "(hidden)\n");
        }
    }
}

void ber_dump_guided(const struct ber_type *type, struct slice in, unsigned indent,
                     const struct ber_guide *guide, struct buf *out)
{
    struct ber_walk walk = ber_walk(in);
    struct ber_node node;
    struct ber_tlv tlv;
    int error = ber_single(in, &tlv);

    put_indent(out, indent);
    if (!error && ber_walk_next(&walk, &node) && ber_node_read_as(&node, type)) {
        dump_node(&node, indent, guide, out);
        return;
    }
    buf_printf(out, "%s (not decoded: %s)\n", type ? type->name : "value",
               error ? x4_strerror(error) : "another tag was expected");
    walk = ber_walk(in);
    dump_nodes(&walk, indent + INDENT, guide, out);
}

void ber_dump(const struct ber_type *type, struct slice in, unsigned indent,
              const struct ber_calendar *calendar, struct buf *out)
{
    const struct ber_guide guide = {.calendar = calendar};
    struct ber_walk walk = ber_walk(in);

    if (type)
        ber_dump_guided(type, in, indent, &guide, out);
    else
        dump_nodes(&walk, indent, &guide, out);
}
