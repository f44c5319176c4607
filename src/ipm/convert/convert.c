/* SPDX-License-Identifier: Apache-2.0 */
/* The driver of a content conversion. It walks the body parts of a message and of the messages that
 * it forwards, keeps those that the peer accepts, and passes the others to the file that converts
 * their kind. If such a part is signed, the conversion fails. For a peer of 1984 it also has
 * headings and notifications edited. The walk has a stack of its own, so that it can pause after
 * any step. */
#include "ipm/convert/internal.h"

#include "base/limits.h"
#include "ipm/convert/to_1984.h"

#include <assert.h>

#define SIGNATURES SLICE_LIT("\x56\x01\x05\x03") /* body-part-signatures */

static int put_unchanged(struct ipm_conversion *c, const struct ipm_element *element)
{
    ipm_pieces_run(c->out, element->at, element->end - element->at);
    return c->out->error;
}

/* Headings, notifications and the parameters of forwarded messages are edited only for X.400 (1984)
 * peers. For other peers they are copied unchanged. */
static int put_edited(struct ipm_conversion *c, const struct ipm_element *element,
                      int (*edit)(struct ipm_edit *e, struct slice in, struct buf *out),
                      struct buf *fields)
{
    struct ipm_edit e = {.arena = c->arena,
                         .fields = fields,
                         .dropped = &c->unwritten,
                         .all_dropped = &c->result->dropped};
    struct slice tlv;
    struct buf edited;
    int error;

    if (!c->target.to_1984)
        return put_unchanged(c, element);
    error = ipm_element_load(&c->elements, element, LIMIT_ENVELOPE, c->arena, &tlv);
    buf_init(&edited, LIMIT_ENVELOPE);
    if (!error)
        error = edit(&e, tlv, &edited);
    if (!error)
        ipm_pieces_put(c->out, buf_view(&edited));
    c->result->lost |= e.lost;
    if (!error && !slice_eq(tlv, buf_view(&edited)))
        c->result->edited = true;
    buf_free(&edited);
    return error ? error : c->out->error;
}

/* ---- messages -------------------------------------------------------------------------------- */

/* Sets *found if the heading has this extension. */
static int find_extension(struct ipm_conversion *c, const struct ipm_element *heading,
                          struct slice oid, bool *found)
{
    struct ipm_element field = {.end = 0};
    struct ipm_element extension = {.end = 0};
    int error = X4_OK;

    while (!error && field.tag != BER_CONTEXT(15))
        error = ipm_element_next(&c->elements, heading, &field);
    while (!error) {
        struct ipm_element type = {.end = 0};
        struct slice tlv;

        error = ipm_element_next(&c->elements, &field, &extension);
        /* Reading the type of an empty extension would return X4_ENOTFOUND, and end the search. */
        if (!error && extension.constructed && extension.value == extension.value_end)
            continue;
        if (!error)
            error = ipm_element_next(&c->elements, &extension, &type);
        if (!error)
            error = ipm_element_load(&c->elements, &type, IPM_PARAMETERS_MAX, c->arena, &tlv);
        if (!error && slice_eq(slice_from(tlv, (size_t)(type.value - type.at)), oid))
            *found = true;
    }
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* Sets *found if the heading may refer to body parts by position. Inserting a text part before them
 * would invalidate those references. */
static int find_part_references(struct ipm_conversion *c, const struct ipm_element *heading,
                                bool *found)
{
    const struct slice oids[] = {SIGNATURES, ipm_oid_security_label, ipm_oid_military_labels};
    int error = X4_OK;

    for (size_t i = 0; !error && i < sizeof(oids) / sizeof(oids[0]); i++)
        error = find_extension(c, heading, oids[i], found);
    return error;
}

/* Starts converting a message. For a forwarded message, opened_part marks the TLV of the enclosing
 * body part. */
static int enter(struct ipm_conversion *c, const struct ipm_element *ipm, size_t opened_part)
{
    struct ipm_level level = {.opened_part = opened_part,
                              .opened_ipm = ipm_pieces_open(c->out),
                              .adapted_before = c->adapted,
                              .is_signed = c->depth > 0 && c->level[c->depth - 1].is_signed};
    struct ipm_element heading;
    struct buf fields;
    /* A pending marking belongs to the outer message, except in a conversion to 1984. */
    bool defer_marking = c->depth > 0 && !c->target.to_1984;
    int error;

    if (c->depth > IPM_NESTING_MAX)
        return X4_ELIMIT;
    error = ipm_locate_pair(&c->elements, ipm, &heading, &level.body);
    if (error)
        return error;
    if (heading.tag != BER_T_SET || level.body.tag != BER_T_SEQUENCE)
        return X4_ESYNTAX;
    if (ipm_refuses_any(&c->target))
        error = find_extension(c, &heading, SIGNATURES, &level.is_signed);
    if (!error && c->unwritten.rank && !c->target.to_1984)
        error = find_part_references(c, &heading, &defer_marking);
    if (error)
        return error;
    buf_init(&fields, LIMIT_ENVELOPE);
    error = put_edited(c, &heading, ipm_heading_to_1984, &fields);
    level.opened_body = ipm_pieces_open(c->out);
    if (fields.len)
        ipm_fields_to_1984(c, buf_view(&fields));
    buf_free(&fields);
    if (!defer_marking)
        ipm_put_marking(c);
    c->level[c->depth++] = level;
    return error;
}

static int enter_forwarded(struct ipm_conversion *c, const struct ipm_located *x)
{
    const size_t opened = ipm_pieces_open(c->out);
    int error = X4_OK;

    if (x->parameters.value.end && !x->parameters.bare)
        error = put_edited(c, &x->parameters.value, ipm_forwarding_to_1984, NULL);
    else
        ipm_pieces_put(c->out, SLICE_LIT("\x31\x00"));
    return error ? error : enter(c, &x->data.value, opened);
}

/* Ends the walk over a message. If nothing in it has changed, its original octets are used, so that
 * even the encoding of its lengths stays the same. */
static int leave(struct ipm_conversion *c)
{
    const struct ipm_level *level = &c->level[--c->depth];
    const struct ipm_element all = {.end = c->out->source.len};

    assert(!c->text && !c->interchange);
    if (!c->depth)
        ipm_put_marking(c);
    if (!c->target.to_1984 && c->adapted == level->adapted_before) {
        ipm_pieces_undo(c->out, level->opened_part);
        return put_unchanged(c, c->depth ? &c->level[c->depth - 1].part : &all);
    }
    ipm_pieces_close(c->out, level->opened_body, BER_T_SEQUENCE, true);
    ipm_pieces_close(c->out, level->opened_ipm, c->depth ? BER_T_SEQUENCE : BER_CONTEXT(0), true);
    if (c->depth)
        ipm_pieces_close(c->out, level->opened_part, BER_CONTEXT(9), true);
    return X4_OK;
}

/* ---- body parts ------------------------------------------------------------------------------ */

/* Returns the enum ipm_form of a type of body part, or 0 if that type is never converted. */
static unsigned form_of(enum ipm_extended type)
{
    switch (type) {
    case IPM_EXT_IA5_TEXT: return IPM_AS_IA5;
    case IPM_EXT_TELETEX: return IPM_AS_TELETEX;
    case IPM_EXT_GENERAL_TEXT: return IPM_AS_GENERAL_TEXT;
    case IPM_EXT_FILE_TRANSFER: return IPM_AS_FILE;
    case IPM_EXT_BILATERALLY_DEFINED: return IPM_AS_BILATERAL;
    default: return 0;
    }
}

static bool is_taken(const struct ipm_target *target, enum ipm_extended type,
                     const struct ber_list *sets)
{
    if (type == IPM_EXT_GENERAL_TEXT && !sets->count && target->refused_sets)
        return false; /* its sets are not named, so we have to read its escape sequences */
    for (size_t i = 0; i < sets->count; i++) {
        if (!ipm_accepts_set(target, *BER_ITEM(*sets, int64_t, i)))
            return false;
    }
    return !(target->refused_forms & form_of(type));
}

static int keep(struct ipm_conversion *c, const struct ipm_located *x, const struct ber_list *sets)
{
    struct ipm_types *types = &c->result->types;

    if (x->part.tag != BER_CONTEXT(15))
        ipm_types_add_basic(types, x->part.tag);
    else if (c->target.to_1984)
        return ipm_extended_to_1984(c, x);
    else if (x->type == IPM_EXT_FILE_TRANSFER)
        types->file = true;
    else if (!sets->count && x->type != IPM_EXT_NOTIFICATION)
        ipm_types_add_basic(types, ipm_basic_tag(x->type));
    for (size_t i = 0; i < sets->count; i++)
        ipm_types_add_set(types, *BER_ITEM(*sets, int64_t, i));
    return put_unchanged(c, &x->part);
}

static int locate_part(struct ipm_conversion *c, const struct ipm_level *level,
                       struct ipm_located *x, struct ber_list *sets)
{
    const int error = ipm_locate(&c->elements, &level->part, x);

    *sets = (struct ber_list){NULL, 0};
    if (error || x->type != IPM_EXT_GENERAL_TEXT || !ipm_refuses_any(&c->target))
        return error;
    return ipm_located_parameters(&c->elements, x, &ipm_type_general_text_parameters, sets);
}

/* Takes back the conversion of the current part, which has turned out to be impossible. */
static int keep_instead(struct ipm_conversion *c)
{
    struct ber_list sets;
    struct ipm_located x;
    const int error = locate_part(c, &c->level[c->depth - 1], &x, &sets);

    ipm_pieces_undo(c->out, c->opened_adapted);
    c->text = NULL;
    c->result->adapted = --c->adapted > 0;
    c->result->converted = c->was_converted;
    c->result->obstacle = IPM_NO_1984_FORM;
    return error ? error : keep(c, &x, &sets);
}

static int put_part(struct ipm_conversion *c, const struct ipm_level *level)
{
    struct ber_list sets;
    struct ipm_located x;
    const int error = locate_part(c, level, &x, &sets);

    if (error)
        return error;
    c->result->edited |= c->target.to_1984 && x.part.tag == BER_CONTEXT(15);
    if (x.type == IPM_EXT_MESSAGE && x.data.value.end && !x.data.bare)
        return enter_forwarded(c, &x);
    if (is_taken(&c->target, x.type, &sets))
        return keep(c, &x, &sets);
    c->adapted++;
    c->opened_adapted = ipm_pieces_open(c->out);
    c->was_converted = c->result->converted;
    c->result->converted = c->result->adapted = true;
    if (level->is_signed)
        return ipm_cannot_convert(c->result, IPM_SIGNED);
    switch (x.type) {
    case IPM_EXT_FILE_TRANSFER: return ipm_file_to_bilateral(c, &x);
    case IPM_EXT_BILATERALLY_DEFINED: return ipm_bilateral_to_file(c, &x);
    default: return ipm_text_begin(c, &x, &sets);
    }
}

/* ---- the steps ------------------------------------------------------------------------------- */

static int begin(struct ipm_conversion *c)
{
    struct ipm_element object;
    int error = ipm_element_only(&c->elements, &object);

    if (error == X4_ENOMEM || error == X4_EIO ||
        (error == X4_ELIMIT && ipm_refuses_any(&c->target) && !c->target.keeps_unconvertible))
        return error;
    if (error) /* the content is not one well-formed TLV */
        return X4_ESYNTAX;
    if (object.tag == BER_CONTEXT(0)) {
        c->unwritten = c->result->dropped = c->target.dropped;
        return enter(c, &object, 0);
    }
    if (object.tag == BER_CONTEXT(1))
        return put_edited(c, &object, ipm_notification_to_1984, NULL);
    return X4_ESYNTAX;
}

static int next_part(struct ipm_conversion *c)
{
    struct ipm_level *level = &c->level[c->depth - 1];
    const int error = ipm_element_next(&c->elements, &level->body, &level->part);

    if (error == X4_ENOTFOUND)
        return leave(c);
    return error ? error : put_part(c, level);
}

struct ipm_conversion *ipm_conversion_new(const struct ipm_source *source,
                                          const struct ipm_target *target, struct arena *arena,
                                          struct ipm_converted *out)
{
    struct ipm_conversion *c = arena_alloc(arena, sizeof(*c));

    *out = (struct ipm_converted){.obstacle = IPM_NO_1984_FORM};
    ipm_pieces_init(&out->content, source, arena);
    if (!c)
        return NULL;
    c->target = *target;
    c->elements.source = &out->content.source;
    c->arena = c->elements.arena = arena;
    c->out = &out->content;
    c->result = out;
    return c;
}

static int take_step(struct ipm_conversion *c)
{
    if (c->text)
        return ipm_text_step(c);
    if (c->interchange)
        return ipm_interchange_step(c);
    return c->depth ? next_part(c) : begin(c);
}

int ipm_conversion_step(struct ipm_conversion *c)
{
    int error = take_step(c);

    if (error == X4_EUNSUPP && c->target.keeps_unconvertible &&
        c->result->obstacle != IPM_NO_1984_FORM)
        error = keep_instead(c);
    if (!error)
        error = c->out->error;
    if (error)
        return error == X4_ENOMEM ? arena_error(c->arena) : error;
    return c->depth ? X4_EAGAIN : X4_OK;
}
