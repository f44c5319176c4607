/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the controls and the registration of a user agent to the objects that wait for it. */
#include "p3/controls.h"
#include "mts/content_type.h"

#include <string.h>

enum { BUILT_IN_EITS = 32, FIRST_BIT = 0x80 };

/* ---- what is in force ------------------------------------------------------------------------ */

void p3_controls_update(struct p3_controls *in_force, const struct p3_controls *given)
{
    if (!given->restricts) {
        *in_force = (struct p3_controls){.restricts = true};
        return;
    }
    in_force->raw = SLICE_NONE;
    in_force->restricts = true;
    if (slice_present(given->operations.octets))
        in_force->operations = given->operations;
    if (given->maximum_length.present)
        in_force->maximum_length = given->maximum_length;
    if (given->lowest_priority.present)
        in_force->lowest_priority = given->lowest_priority;
    if (given->content_types.items)
        in_force->content_types = given->content_types;
    if (given->eits)
        in_force->eits = given->eits;
}

int p3_register_update(struct p3_register *in_force, const struct p3_register *given,
                       struct arena *arena)
{
    in_force->raw = SLICE_NONE;
    if (given->maximum_length.present)
        in_force->maximum_length = given->maximum_length;
    if (given->content_types.items)
        in_force->content_types = given->content_types;
    if (given->eits)
        in_force->eits = given->eits;
    if (!given->default_controls)
        return X4_OK;
    if (!in_force->default_controls)
        in_force->default_controls = arena_alloc(arena, sizeof(struct p3_controls));
    if (!in_force->default_controls)
        return X4_ENOMEM;
    p3_controls_update(in_force->default_controls, given->default_controls);
    return X4_OK;
}

struct p3_controls p3_registered_limits(const struct p3_register *registration)
{
    return (struct p3_controls){.maximum_length = registration->maximum_length,
                                .content_types = registration->content_types,
                                .eits = registration->eits};
}

/* ---- single controls ------------------------------------------------------------------------- */

static bool permits_operation(const struct p3_controls *c, enum p3_operation_bit operation)
{
    return !slice_present(c->operations.octets) || ber_bit(&c->operations, operation);
}

static bool permits_length(const struct p3_controls *c, int64_t length)
{
    return !c->maximum_length.present || length <= c->maximum_length.value;
}

/* The values of Priority are not in the order of urgency. */
static int urgency(int64_t priority)
{
    return (priority == MTS_URGENT) - (priority == MTS_NON_URGENT);
}

static bool permits_content_type(const struct p3_controls *c, const struct mts_content_type *type)
{
    BER_FOR(const struct mts_content_type, named, c->content_types) {
        if (mts_content_type_equal(named, type))
            return true;
    }
    return !c->content_types.items;
}

static void add_type(struct p3_held_types *types, struct slice tlv)
{
    struct slice rest = slice_make(types->octets, types->len);
    struct ber_tlv known;

    while (ber_next(&rest, &known) == X4_OK) {
        if (slice_eq(known.raw, tlv))
            return;
    }
    if (tlv.len == 0 || tlv.len > sizeof(types->octets) - types->len)
        return;
    memcpy(types->octets + types->len, tlv.p, tlv.len);
    types->len += tlv.len;
}

static void add_oid(struct p3_held_types *types, struct slice oid)
{
    struct buf tlv;

    buf_init(&tlv, P3_HELD_TYPES_OCTETS);
    ber_put_tlv(&tlv, BER_T_OID, false, oid);
    if (!tlv.error)
        add_type(types, buf_view(&tlv));
    buf_free(&tlv);
}

static bool has_oid(const struct ber_list *oids, struct slice oid)
{
    for (size_t i = 0; i < oids->count && i < MTS_UB_INFORMATION_TYPES; i++) {
        if (slice_eq(*BER_ITEM(*oids, struct slice, i), oid))
            return true;
    }
    return false;
}

/* Every one of the types must be permitted. eits may be NULL. */
static bool permits_eits(const struct p3_controls *c, const struct mts_eits *eits,
                         struct p3_held *held)
{
    bool permits = true;

    if (!c->eits || !eits)
        return true;
    for (unsigned n = 0; n < BUILT_IN_EITS; n++) {
        if (ber_bit(&eits->built_in, n) && !ber_bit(&c->eits->built_in, n)) {
            held->built_in_eits |= 1u << n;
            permits = false;
        }
    }
    for (size_t i = 0; i < eits->extended.count && i < MTS_UB_INFORMATION_TYPES; i++) {
        const struct slice oid = *BER_ITEM(eits->extended, struct slice, i);

        if (!has_oid(&c->eits->extended, oid)) {
            add_oid(&held->extended_eits, oid);
            permits = false;
        }
    }
    return permits;
}

/* ---- all of them ----------------------------------------------------------------------------- */

bool p3_controls_exceed(const struct p3_controls *controls, const struct p3_controls *limits)
{
    struct p3_held unused = {.operations = 0};

    if (!controls->restricts)
        return false;
    for (size_t i = 0; i < controls->content_types.count; i++) {
        if (!permits_content_type(limits,
                                  BER_ITEM(controls->content_types, struct mts_content_type, i)))
            return true;
    }
    return (controls->maximum_length.present &&
            !permits_length(limits, controls->maximum_length.value)) ||
           !permits_eits(limits, controls->eits, &unused);
}

static bool permits_message(const struct p3_controls *c, const struct mts_envelope *envelope,
                            uint64_t content_len, struct p3_held *held)
{
    const struct mts_eits *converted = mts_converted_eits(&envelope->trace);
    bool permits = permits_eits(c, converted ? converted : envelope->original_eits, held);

    if (!permits_length(c, (int64_t)content_len)) {
        held->messages |= FIRST_BIT >> P3_LONG_CONTENT;
        permits = false;
    }
    if (c->lowest_priority.present &&
        urgency(envelope->priority) < urgency(c->lowest_priority.value)) {
        held->messages |= FIRST_BIT >> P3_LOW_PRIORITY;
        permits = false;
    }
    if (!permits_content_type(c, &envelope->content_type)) {
        add_type(&held->content_types, envelope->content_type.raw);
        permits = false;
    }
    return permits;
}

bool p3_controls_permit(const struct p3_controls *controls, const struct mts_apdu *object,
                        uint64_t content_len, struct p3_held *held)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(object);
    const enum p3_operation_bit operation = envelope ? P3_MESSAGES : P3_PROBES_OR_REPORTS;

    if ((!envelope || permits_message(controls, envelope, content_len, held)) &&
        permits_operation(controls, operation))
        return true;
    held->operations |= (uint8_t)(FIRST_BIT >> operation);
    return false;
}

/* ---- the result of a control ----------------------------------------------------------------- */

/* The bits 0 and 1 of an octet; absent if neither is set. */
static struct ber_bits first_two_bits(const uint8_t *octet)
{
    return (struct ber_bits){*octet ? slice_make(octet, 1) : SLICE_NONE, 6};
}

static int list_types(const struct p3_held_types *types, const struct ber_type *type,
                      struct arena *arena, struct ber_list *out)
{
    struct slice rest = slice_make(types->octets, types->len);
    char *items = arena_array(arena, types->len / 2, type->size); /* a TLV has two octets or more */
    struct ber_tlv tlv;
    int error = items ? X4_OK : X4_ENOMEM;

    *out = (struct ber_list){.items = types->len ? items : NULL};
    while (!error && ber_next(&rest, &tlv) == X4_OK)
        error = ber_decode(type, tlv.raw, arena, items + out->count++ * type->size, NULL, NULL);
    return error;
}

int p3_put_waiting(const struct p3_held *held, struct arena *arena, struct buf *out)
{
    struct mts_eits eits = {.teletex = NULL};
    struct p3_waiting waiting = {.operations = first_two_bits(&held->operations),
                                 .messages = first_two_bits(&held->messages),
                                 .eits =
                                     held->built_in_eits || held->extended_eits.len ? &eits : NULL};
    int error = mts_eits_set_built_in(&eits, held->built_in_eits, arena);

    if (!error)
        error = list_types(&held->extended_eits, &ber_type_oid, arena, &eits.extended);
    if (!error)
        error =
            list_types(&held->content_types, &ber_type_content_type, arena, &waiting.content_types);
    return error ? error : ber_encode(&ber_type_waiting, &waiting, out, NULL);
}

/* ---- for operators --------------------------------------------------------------------------- */

void p3_controls_print(const struct p3_controls *c, struct buf *out)
{
    static const char *const operations[2][2] = {{"nothing", "only reports"},
                                                 {"only messages", "messages and reports"}};

    buf_text(
        out,
        operations[permits_operation(c, P3_MESSAGES)][permits_operation(c, P3_PROBES_OR_REPORTS)]);
    if (c->maximum_length.present)
        buf_printf(out, ", at most %lld bytes", (long long)c->maximum_length.value);
    if (c->lowest_priority.present && urgency(c->lowest_priority.value) >= 0)
        buf_text(out, c->lowest_priority.value == MTS_URGENT ? ", only urgent"
                                                             : ", only normal or urgent");
    if (c->eits)
        buf_text(out, ", only certain information types");
    for (size_t i = 0; i < c->content_types.count; i++) {
        buf_text(out, i ? " or " : ", content type ");
        mts_content_type_print(BER_ITEM(c->content_types, struct mts_content_type, i), out);
    }
}

bool p3_has_critical(struct slice argument, uint32_t tag)
{
    enum { ANY_ROLE = 0xe0 };
    struct ber_tlv whole, extensions, one, bits;

    if (ber_single(argument, &whole) || ber_find(whole.value, tag, &extensions))
        return false;
    while (!ber_next(&extensions.value, &one)) {
        if (ber_find(one.value, BER_CONTEXT(1), &bits) != X4_OK || bits.value.len <= 1)
            continue;
        if (bits.constructed || (bits.value.p[1] & ANY_ROLE))
            return true;
    }
    return false;
}
