/* SPDX-License-Identifier: Apache-2.0 */
/* Walks over encoded BER and matches each value with its descriptor table, in order to display it.
 * Unlike the decoder it never gives up, so malformed and truncated input can be examined too. */
#include "ber/walk.h"

#include "base/error.h"
#include "base/limits.h"
#include "ber/table.h"

/* Takes a TLV off *in, or everything if its end cannot be found. */
static struct ber_node take_node(struct slice *in)
{
    struct ber_node node = {.raw = *in};
    struct ber_header h;

    node.error = ber_next(in, &node.tlv);
    if (!node.error) {
        node.raw = node.tlv.raw;
        return node;
    }
    *in = slice_from(*in, in->len);
    if (ber_header(node.raw, &h)) {
        node.tlv = (struct ber_tlv){.tag = BER_TAG_NONE, .value = node.raw};
        return node;
    }
    node.tlv = (struct ber_tlv){h.tag, h.constructed, h.indefinite, node.raw,
                                slice_from(node.raw, h.header_len)};
    node.missing = h.indefinite ? 0 : h.len - node.tlv.value.len;
    return node;
}

/* Moves the node to the value inside its explicit tag. Fails unless there is exactly one value,
 * which may be truncated only if the node itself is. */
static bool unwrap(struct ber_node *node)
{
    struct slice rest = node->tlv.value;
    const struct ber_node inner = take_node(&rest);

    if (!node->tlv.constructed || rest.len > 0 || !slice_present(inner.tlv.raw) ||
        (inner.error && !node->error))
        return false;
    node->tlv = inner.tlv;
    return true;
}

static bool is_never_constructed(const struct ber_type *type)
{
    return type->kind == BER_BOOLEAN || type->kind == BER_INTEGER || type->kind == BER_ENUMERATED ||
           type->kind == BER_NULL || type->kind == BER_OID;
}

static bool has_members(const struct ber_type *type)
{
    return ber_is_struct(type) || ber_is_list(type);
}

static void set_type(struct ber_node *node, const struct ber_type *type);

static void set_member(struct ber_node *node, const struct ber_field *member)
{
    if (!member || node->name_count == BER_NODE_NAMES)
        return;
    node->names[node->name_count++] = member->name;
    if (!ber_field_is_explicit(member) || unwrap(node))
        set_type(node, member->type);
    else if (!node->error)
        node->error = X4_ESYNTAX;
}

static void set_type(struct ber_node *node, const struct ber_type *type)
{
    const bool wrong_form = node->tlv.constructed ? is_never_constructed(type) : has_members(type);

    node->type = NULL;
    if (type->kind == BER_CHOICE || (type->kind == BER_ANY && type->fields)) {
        if (type->tag == BER_TAG_NONE || unwrap(node))
            set_member(node, ber_alternative(type, node->tlv.tag));
    } else if (type->kind != BER_ANY && !wrong_form && node->depth < LIMIT_BER_DEPTH) {
        node->type = type;
    }
}

bool ber_node_read_as(struct ber_node *node, const struct ber_type *type)
{
    if (!type || !slice_present(node->tlv.raw) || !ber_type_matches(type, node->tlv.tag))
        return false;
    set_type(node, type);
    return true;
}

static const struct ber_field *next_member(const struct ber_type *type,
                                           const struct ber_field **from, uint32_t tag)
{
    const struct ber_field *f = type->kind == BER_SET ? type->fields : *from;

    for (; f->name; f++) {
        if (ber_field_matches(f, tag)) {
            *from = f + 1;
            return f;
        }
    }
    return NULL;
}

struct ber_walk ber_walk(struct slice in)
{
    return (struct ber_walk){.rest = in};
}

bool ber_walk_next(struct ber_walk *walk, struct ber_node *node)
{
    if (walk->rest.len == 0)
        return false;
    *node = take_node(&walk->rest);
    node->depth = walk->depth;
    walk->count++;
    if (!walk->parent || !slice_present(node->tlv.raw))
        return true;
    if (ber_is_list(walk->parent)) {
        node->number = walk->count;
        ber_node_read_as(node, walk->parent->element);
    } else {
        const struct ber_field *member = next_member(walk->parent, &walk->member, node->tlv.tag);

        set_member(node, member);
        if (member && member->type->kind == BER_ANY && !node->error)
            ber_node_read_as(node, walk->open);
    }
    return true;
}

static const struct ber_type *open_type_of(const struct ber_node *node)
{
    struct slice members = node->tlv.value;
    struct ber_tlv identifier;

    if (!node->type || !node->type->open_type || ber_next(&members, &identifier))
        return NULL;
    return node->type->open_type(&identifier);
}

bool ber_walk_into(const struct ber_node *node, struct ber_walk *children)
{
    const struct ber_type *type = node->type;

    if (!node->tlv.constructed || node->depth >= LIMIT_BER_DEPTH || (type && !has_members(type)))
        return false;
    *children = (struct ber_walk){.rest = node->tlv.value,
                                  .parent = type,
                                  .member = type ? type->fields : NULL,
                                  .open = open_type_of(node),
                                  .depth = node->depth + 1};
    return true;
}
