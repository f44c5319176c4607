/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the values of an attribute. Within an envelope or a heading most of them have an
 * implicit tag, which is replaced by that of their type. Their other octets stay as they were
 * received. */
#include "ms/values.h"

enum { SHORT_TLV = 32, EIT_BITS = 32 };

bool ms_entry_check(struct ms_entry *entry, int result)
{
    if (result == X4_EDAMAGED)
        entry->is_damaged = true;
    else if (result && !entry->error && !ipm_is_malformed(result))
        entry->error = result;
    return result == X4_OK;
}

struct slice ms_entry_keep(struct ms_entry *entry, struct buf *octets)
{
    const struct slice kept = arena_keep(entry->arena, octets);

    ms_entry_check(entry, slice_present(kept) ? X4_OK : X4_ENOMEM);
    return kept;
}

static void add(struct ms_collection *c, struct ms_value value)
{
    struct ms_values *v = &c->values;

    if (!slice_present(value.octets) || v->count == MS_UB_ATTRIBUTE_VALUES)
        return;
    if (v->count == v->room) {
        const size_t room = 2 * v->room + 1;
        struct ms_value *items =
            arena_grow(c->entry->arena, v->items, v->count, room, sizeof(*items));

        if (!items) {
            ms_entry_check(c->entry, X4_ENOMEM);
            return;
        }
        v->items = items;
        v->room = room;
    }
    v->items[v->count++] = value;
}

/* An open type and a CHOICE have no tag of their own, so their values keep the one they have. */
static uint32_t tag_for(const struct ms_collection *c, uint32_t found)
{
    const uint32_t own = c->type->values.element->tag;

    return own == BER_TAG_NONE ? found : own;
}

void ms_add_tlv(struct ms_collection *c, struct slice tlv)
{
    add(c, (struct ms_value){.octets = tlv});
}

static void add_contents(struct ms_collection *c, bool constructed, struct slice contents)
{
    struct buf tlv;

    buf_init(&tlv, SHORT_TLV + contents.len);
    ber_put_tlv(&tlv, c->type->values.element->tag, constructed, contents);
    ms_add_tlv(c, ms_entry_keep(c->entry, &tlv));
}

void ms_add_retagged(struct ms_collection *c, struct slice tlv)
{
    struct ber_tlv found;

    if (ber_single(tlv, &found))
        return;
    if (tag_for(c, found.tag) == found.tag)
        ms_add_tlv(c, tlv);
    else
        add_contents(c, found.constructed, found.value);
}

void ms_add_primitive(struct ms_collection *c, struct slice contents)
{
    if (slice_present(contents))
        add_contents(c, false, contents);
}

void ms_add_number(struct ms_collection *c, int64_t number)
{
    struct buf tlv;

    buf_init(&tlv, SHORT_TLV);
    ber_put_integer(&tlv, c->type->values.element->tag, number);
    ms_add_tlv(c, ms_entry_keep(c->entry, &tlv));
}

void ms_add_boolean(struct ms_collection *c, bool value)
{
    ms_add_tlv(c, value ? SLICE_LIT("\x01\x01\xff") : SLICE_LIT("\x01\x01\x00"));
}

void ms_add_element(struct ms_collection *c, const struct ipm_element *element)
{
    const uint64_t len = element->value_end - element->value;
    struct buf header;

    buf_init(&header, SHORT_TLV);
    ber_put_header(&header, tag_for(c, element->tag), element->constructed, (size_t)len);
    add(c, (struct ms_value){ms_entry_keep(c->entry, &header), element->value, len});
}

void ms_add_wrapped(struct ms_collection *c, const struct ipm_element *element)
{
    const size_t len = (size_t)(element->value_end - element->value);
    struct buf headers;

    buf_init(&headers, SHORT_TLV);
    ber_put_header(&headers, BER_CONTEXT(0), true, ber_header_size(element->tag, len) + len);
    ber_put_header(&headers, element->tag, element->constructed, len);
    add(c, (struct ms_value){ms_entry_keep(c->entry, &headers), element->value, len});
}

void ms_add_each(struct ms_collection *c, struct slice list)
{
    struct ber_tlv all, item;

    if (ber_single(list, &all) || !all.constructed)
        return;
    while (ber_next(&all.value, &item) == X4_OK) {
        if (tag_for(c, item.tag) == item.tag)
            ms_add_tlv(c, item.raw);
    }
}

void ms_add_eits(struct ms_collection *c, const struct mts_eits *eits)
{
    if (!eits)
        return;
    for (unsigned bit = 0; bit < EIT_BITS; bit++) {
        const uint8_t oid[] = {0x56, 3, 4, (uint8_t)bit}; /* 2.6.3.4.bit */

        if (ber_bit(&eits->built_in, bit))
            ms_add_primitive(c, slice_make(oid, sizeof(oid)));
    }
    for (size_t i = 0; i < eits->extended.count; i++)
        ms_add_primitive(c, *BER_ITEM(eits->extended, struct slice, i));
}

/* Nobody has decoded the value of an extension yet, so it may be of any type. */
static bool is_well_typed(struct ms_collection *c, struct slice tlv)
{
    const struct ber_type *type = c->type->values.element;
    void *value = arena_alloc(c->entry->arena, type->size);

    return ms_entry_check(
        c->entry, value ? ber_decode(type, tlv, c->entry->arena, value, NULL, NULL) : X4_ENOMEM);
}

void ms_add_found(struct ms_collection *c, struct slice tlv)
{
    const bool is_extension =
        c->type->place == MS_IN_EXTENSION || c->type->place == MS_IN_HEADING_EXTENSION;

    if (c->type->form == MS_FORM_EACH)
        ms_add_each(c, tlv);
    else if (slice_present(tlv) && (!is_extension || is_well_typed(c, tlv)))
        ms_add_retagged(c, tlv);
}

struct slice ms_member(struct slice tlv, uint32_t tag)
{
    struct ber_tlv whole, member;

    if (ber_single(tlv, &whole) || !whole.constructed || ber_find(whole.value, tag, &member))
        return SLICE_NONE;
    return member.raw;
}
