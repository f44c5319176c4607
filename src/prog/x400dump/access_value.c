/* SPDX-License-Identifier: Apache-2.0 */
/* Prints an argument, result or parameter of P3 or P7 as a tree. On the way it gives types to what
 * the tables leave open, hides passwords, and finds the content. */
#include "prog/x400dump/access.h"

#include "base/error.h"
#include "ber/guide.h"
#include "ms/attribute.h"
#include "mts/extension.h"
#include "p1/p1_strong.h"
#include "prog/x400dump/apdu_dump.h"
#include "prog/x400dump/assoc.h"

#define AUTO_FORWARD SLICE_LIT("\x56\x04\x04\x00")

struct visit {
    bool hides;
    bool is_malformed;
    /* What the latest identifier of an attribute, extension or auto-action has announced. */
    const struct ber_type *value_type, *values_type;
    struct mts_content_type content_type;
    struct ber_tlv content;
};

static bool is_named(const struct ber_node *node, const char *name)
{
    for (unsigned i = 0; i < node->name_count; i++) {
        if (strcmp(node->names[i], name) == 0)
            return true;
    }
    return false;
}

static bool read_as(struct slice tlv, const struct ber_type *type, struct ber_node *node)
{
    struct ber_walk walk = ber_walk(tlv);

    return ber_walk_next(&walk, node) && ber_node_read_as(node, type);
}

static void find_type(const struct visit *v, const struct ber_type *parent, struct ber_node *node)
{
    struct ber_node member;

    if (read_as(node->raw, access_further_members(parent), &member)) {
        member.depth = node->depth;
        *node = member;
    } else if (is_named(node, "attribute-values")) {
        ber_node_read_as(node, v->values_type);
    } else if (is_named(node, "value") || is_named(node, "registration-parameter")) {
        ber_node_read_as(node, v->value_type);
    }
}

/* Shows an OCTET STRING as the value that is encoded in it. */
static void look_inside(struct ber_node *node, const struct ber_type *type)
{
    struct ber_node inner;

    if (!read_as(node->tlv.value, type, &inner) || inner.error ||
        inner.raw.len < node->tlv.value.len)
        return;
    node->tlv = inner.tlv;
    node->type = inner.type;
}

static void note_identifier(struct visit *v, const struct ber_node *node)
{
    int64_t number;

    if (node->type->kind == BER_OID) {
        const struct ms_attribute_type *attribute = ms_attribute_find(node->tlv.value);

        v->values_type = attribute ? &attribute->values : NULL;
        v->value_type = attribute ? attribute->values.element : NULL;
        if (slice_eq(node->tlv.value, AUTO_FORWARD))
            v->value_type = &access_type_auto_forward;
    } else if (is_named(node, "standard-extension") &&
               ber_integer_value(node->tlv.value, &number) == X4_OK) {
        const struct mts_extension_info *info = mts_extension_info(number);

        v->value_type = info ? info->type : NULL;
    }
}

static void note_content(struct visit *v, const struct ber_type *parent,
                         const struct ber_node *node)
{
    struct mts_content_type *type = &v->content_type;

    if (is_named(node, "content") || is_named(node, "returned-content") ||
        parent == &ms_attribute_types[MS_ATTR_CONTENT].values)
        v->content = node->tlv;
    if (!is_named(node, "content-type"))
        return;
    if (node->type->kind == BER_OID)
        *type =
            (struct mts_content_type){.which = MTS_CONTENT_EXTENDED, .extended = node->tlv.value};
    else if (ber_integer_value(node->tlv.value, &type->built_in) == X4_OK)
        type->which = MTS_CONTENT_BUILT_IN;
}

static bool visit(void *ctx, const struct ber_type *parent, struct ber_node *node)
{
    struct visit *v = ctx;

    if (!node->type && !node->error)
        find_type(v, parent, node);
    if (is_named(node, "strong"))
        ber_node_read_as(node, &ber_type_strong_credentials);
    if (is_named(node, "forwarding-information"))
        look_inside(node, &access_type_forwarding_information);
    if (node->error)
        v->is_malformed = true;
    if (node->error || !node->type)
        return !v->hides || (!node->error && node->tlv.value.len == 0);
    note_identifier(v, node);
    note_content(v, parent, node);
    return !v->hides || !is_named(node, "simple");
}

void access_end_with_value(struct assoc *a, const struct ber_type *type, struct slice value,
                           bool can_have_password)
{
    const struct ber_calendar calendar = calendar_at(&a->where);
    struct visit v = {.hides = can_have_password && !a->out->options.show_secrets};
    const struct ber_guide guide = {&calendar, &v, visit, access_oid_name};
    struct ber_node root;
    const bool fits = read_as(value, type, &root) && !root.error &&
                      (root.type || root.name_count || type->kind == BER_ANY);
    struct slice content;
    struct buf text;

    buf_init(&text, ASSOC_APDU_MAX);
    if (fits)
        ber_dump_guided(type, value, 0, &guide, &text);
    else if (!v.hides)
        ber_dump(NULL, value, 0, &calendar, &text);
    else if (value.len)
        buf_text(&text, "(hidden)\n");
    if (text.len)
        out_block(a->out, "tree", &text);
    buf_free(&text);
    out_end(a->out);
    if (type && value.len && (!fits || v.is_malformed))
        out_problem(a->out, &a->where, "the value is not a well-formed %s", type->name);
    if (slice_present(v.content.raw) && ber_string_value(&v.content, &a->arena, &content) == X4_OK)
        content_record(a->out, &a->where, &v.content_type, content);
}
