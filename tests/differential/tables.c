/* SPDX-License-Identifier: Apache-2.0 */
/* print_tables: every descriptor table that a PDU (kinds.h) can need, as lines of JSON in the form
 * of tables.erl. Each has an "id", by which members and elements refer to it. */
#include "ber/table.h"
#include "differential/kinds.h"
#include "differential/opaque.h"
#include "mts/envelope.h"
#include "mts/report_delivery.h"
#include "p1/p1_strong.h"

#include <inttypes.h>
#include <stdio.h>

enum { TYPES_MAX = 1024 };

struct tables {
    const struct ber_type *type[TYPES_MAX];
    size_t count;
};

/* Returns its id. */
static size_t visit(struct tables *t, const struct ber_type *type)
{
    for (size_t i = 0; i < t->count; i++) {
        if (t->type[i] == type)
            return i;
    }
    if (t->count < TYPES_MAX)
        t->type[t->count++] = type;
    return t->count - 1;
}

/* As ASN.1 calls it, where that brings constraints with it; else NULL. */
static const char *base_of(const struct ber_type *type)
{
    static const char *const strings[] = {[BER_T_UTF8] = "UTF8String",
                                          [BER_T_NUMERIC] = "NumericString",
                                          [BER_T_PRINTABLE] = "PrintableString",
                                          [BER_T_TELETEX] = "TeletexString",
                                          [BER_T_IA5] = "IA5String",
                                          [BER_T_GENERALIZEDTIME] = "GeneralizedTime",
                                          [BER_T_VISIBLE] = "VisibleString",
                                          [BER_T_UNIVERSAL] = "UniversalString",
                                          [BER_T_BMP] = "BMPString"};

    if (type->kind == BER_ENUMERATED && type->tag != BER_T_INTEGER)
        return "ENUMERATED";
    if (type->kind == BER_UTCTIME)
        return "UTCTime";
    return ber_string_type(type) <= BER_T_BMP ? strings[ber_string_type(type)] : NULL;
}

/* Of an INTEGER that may have no others. */
static void print_named_values(const struct ber_type *type)
{
    printf(", \"values\": [");
    for (const struct ber_name *n = type->names; n->name; n++)
        printf("%s%" PRId64, n == type->names ? "" : ", ", n->value);
    printf("]");
}

static void print_values(const struct ber_type *type)
{
    const char *separator = "";

    if (base_of(type))
        printf(", \"base\": \"%s\"", base_of(type));
    if (type->max == BER_MAX)
        printf(", \"bounds\": [%" PRId64 ", \"MAX\"]", type->min);
    else if (type->max != 0)
        printf(", \"bounds\": [%" PRId64 ", %" PRId64 "]", type->min, type->max);
    if (type->kind == BER_ENUMERATED && type->tag == BER_T_INTEGER)
        print_named_values(type);
    if (!type->names)
        return;
    printf(", \"names\": {");
    for (const struct ber_name *n = type->names; n->name; n++) {
        printf("%s\"%s\": %" PRId64, separator, n->name, n->value);
        separator = ", ";
    }
    printf("}");
}

static void print_tag(uint32_t tag)
{
    static const char *const classes[] = {"UNIVERSAL", "APPLICATION", "CONTEXT", "PRIVATE"};

    if (tag == BER_TAG_NONE)
        printf("null");
    else
        printf("\"%s %u\"", classes[tag >> 30], tag & 0x3fffffff);
}

static void print_member(struct tables *t, const struct ber_field *f)
{
    const char *presence = f->flags & BER_OPTIONAL  ? "optional"
                           : f->flags & BER_DEFAULT ? "default"
                                                    : "mandatory";

    printf("{\"name\": \"%s\", \"tag\": ", f->name);
    if (f->tag == BER_TAG_NONE && f->type->kind == BER_ANY)
        printf("null");
    else
        print_tag(f->tag == BER_TAG_NONE ? f->type->tag : f->tag);
    printf(", \"presence\": \"%s\", \"is\": %zu}", presence, visit(t, f->type));
}

static void print_type(struct tables *t, const struct ber_type *type)
{
    const char *separator = "";

    printf("{\"id\": %zu, \"type\": \"%s\", \"members\": [", visit(t, type), type->name);
    for (const struct ber_field *f = type->fields; f && f->name; f++) {
        printf("%s", separator);
        separator = ", ";
        print_member(t, f);
    }
    printf("]");
    print_values(type);
    if (ber_is_list(type) && opaque_element(type))
        printf(", \"element\": {\"is\": %zu}", visit(t, opaque_element(type)));
    printf("}\n");
    if (opaque_inside(type))
        visit(t, opaque_inside(type));
}

int main(void)
{
    struct tables tables = {.count = 0};

    for (size_t i = 0; kind_at(i); i++) {
        if (kind_at(i)->type)
            visit(&tables, kind_at(i)->type);
    }
    for (size_t i = 0; opaque_ipms_extension(i); i++) {
        const struct opaque_ipms_extension *e = opaque_ipms_extension(i);

        if (opaque_ipms_type(e->oid, e->place))
            visit(&tables, opaque_ipms_type(e->oid, e->place));
    }
    visit(&tables, &ber_type_strong_credentials);
    visit(&tables, &ber_type_report_delivery_argument);
    for (int n = 1; mts_extension_info(n); n++)
        visit(&tables, mts_extension_info(n)->type);
    for (int n = 1; or_extension_ber_type(n); n++)
        visit(&tables, or_extension_ber_type(n));
    for (size_t i = 0; i < tables.count; i++) /* grows meanwhile */
        print_type(&tables, tables.type[i]);
    return tables.count == TYPES_MAX;
}
