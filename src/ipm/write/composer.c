/* SPDX-License-Identifier: Apache-2.0 */
#include "ipm/write/compose.h"

#include "base/error.h"
#include "base/limits.h"
#include "base/scan.h"
#include "ber/strict.h"
#include "text/spelling.h"

enum { FREE_FORM_MAX = 64, TELEPHONE_MAX = 32, LOCAL_ID_MAX = 64 };

void composer_init(struct composer *c)
{
    *c = (struct composer){.error = X4_OK};
    arena_init(&c->arena, LIMIT_ENVELOPE_ARENA);
}

void composer_free(struct composer *c)
{
    arena_free(&c->arena);
}

void composer_fail(struct composer *c, int error)
{
    if (c->error)
        return;
    /* Callers retry after a lack of memory, but the arena would reach its limit again. */
    c->error = error == X4_ENOMEM ? arena_error(&c->arena) : error;
}

void *composer_alloc(struct composer *c, size_t count, size_t size)
{
    void *p = c->error ? NULL : arena_array(&c->arena, count, size);

    if (!p)
        composer_fail(c, X4_ENOMEM);
    return p;
}

struct slice composer_keep(struct composer *c, struct buf *b)
{
    struct slice kept;

    composer_fail(c, b->error);
    kept = arena_keep(&c->arena, b);
    if (!slice_present(kept))
        composer_fail(c, X4_ENOMEM);
    return kept;
}

struct slice composer_encode(struct composer *c, const struct ber_type *type, const void *value)
{
    struct buf tlv;

    buf_init(&tlv, LIMIT_ENVELOPE);
    if (!c->error)
        composer_fail(c, ber_encode(type, value, &tlv, NULL));
    return composer_keep(c, &tlv);
}

struct ipm_extension composer_fields(struct composer *c, const struct ipm_strings *fields)
{
    struct slice *items = composer_alloc(c, fields->count, sizeof(*items));
    const struct ber_list list = {items, fields->count};

    for (size_t i = 0; items && i < fields->count; i++) {
        items[i] = slice_str(fields->items[i]);
        if (charset_choose(items[i]) != CHARSET_ASCII)
            composer_fail(c, X4_EINVAL);
    }
    return (struct ipm_extension){.type = ipm_oid_field_list,
                                  .value = composer_encode(c, &ipm_type_field_list, &list)};
}

/* ---- texts and times ------------------------------------------------------------------------ */

struct slice composer_text(struct composer *c, struct slice utf8, enum charset set, size_t max,
                           bool *lost)
{
    struct buf text;
    struct spelling_cost cost;

    buf_init(&text, max);
    cost = spelling_write(utf8, set, max, &text);
    if (lost)
        *lost = spelling_missing(cost) > 0;
    return composer_keep(c, &text);
}

struct slice composer_printable(struct composer *c, const char *text, size_t max)
{
    struct slice s = slice_str(text);

    if (!scan_all(s, ascii_is_printablestring))
        composer_fail(c, X4_EINVAL);
    if (s.len > max)
        composer_fail(c, X4_EBOUNDS);
    return s;
}

static struct slice time_of(struct composer *c, const struct ber_type *type, const char *text)
{
    const struct slice s = slice_str(text);

    if (text && !ber_is_within(type, &s))
        composer_fail(c, X4_EINVAL);
    return s;
}

struct slice composer_utctime(struct composer *c, const char *text)
{
    return time_of(c, &ber_type_utctime, text);
}

struct slice composer_generalized_time(struct composer *c, const char *text)
{
    return time_of(c, &ipm_type_generalized_time, text);
}

/* ---- names ---------------------------------------------------------------------------------- */

static void note_name(struct composer *c, const struct or_name *name)
{
    if (name && (name->address.extensions.count || slice_present(name->directory_name)))
        c->has_names_of_1988 = true;
}

struct or_name *composer_or_name(struct composer *c, struct slice tlv, const char *address)
{
    struct or_name *name;
    int error;

    if (!slice_present(tlv) && !address)
        return NULL;
    name = composer_alloc(c, 1, sizeof(*name));
    if (!name)
        return NULL;
    if (slice_present(tlv))
        error = ber_decode(&ber_type_or_name, tlv, &c->arena, name, NULL, NULL);
    else
        error = or_name_parse(slice_str(address), &c->arena, name, NULL);
    if (error)
        composer_fail(c, error);
    note_name(c, name);
    return name;
}

static struct ipm_identifier repeat_id(struct composer *c, struct slice tlv)
{
    struct ipm_identifier id = {.raw = tlv};

    tlv = composer_encode(c, &ipm_type_identifier, &id); /* under its own tag */
    if (!c->error)
        composer_fail(c, ber_decode(&ipm_type_identifier, tlv, &c->arena, &id, NULL, NULL));
    note_name(c, id.user);
    return id;
}

/* An identifier must be quoted as its author wrote it, even if his name is out of bounds. */
static struct or_name *quoted_user(struct composer *c, const struct ipm_id *id)
{
    struct or_name *user = composer_or_name(c, id->or_name, id->address);
    struct buf octets;

    if (!user || c->error || slice_present(user->raw))
        return user;
    buf_init(&octets, LIMIT_ENVELOPE);
    composer_fail(c, ber_encode_unchecked(&ber_type_or_name, user, &octets));
    user->raw = composer_keep(c, &octets);
    return user;
}

struct ipm_identifier composer_id(struct composer *c, const struct ipm_id *id)
{
    if (slice_present(id->tlv))
        return repeat_id(c, id->tlv);
    return (struct ipm_identifier){
        .user = quoted_user(c, id),
        .user_relative_identifier = composer_printable(c, id->local, LOCAL_ID_MAX),
    };
}

struct ipm_or_descriptor composer_descriptor(struct composer *c, const struct ipm_person *person)
{
    struct ipm_or_descriptor d = {.formal_name =
                                      composer_or_name(c, person->or_name, person->address)};

    if (person->free_form_name)
        d.free_form_name =
            composer_text(c, slice_str(person->free_form_name), CHARSET_T61, FREE_FORM_MAX, NULL);
    d.telephone_number = composer_printable(c, person->telephone, TELEPHONE_MAX);
    return d;
}

struct ipm_or_descriptor *composer_descriptor_opt(struct composer *c,
                                                  const struct ipm_person *person)
{
    struct ipm_or_descriptor *d;

    if (!person)
        return NULL;
    d = composer_alloc(c, 1, sizeof(*d));
    if (d)
        *d = composer_descriptor(c, person);
    return d;
}

struct slice composer_inner(struct composer *c, struct slice in, uint32_t bare, uint32_t in_content)
{
    struct ber_tlv tlv;
    int error = ber_single(in, &tlv);

    if (!error && tlv.tag != bare && tlv.tag != in_content)
        error = X4_EINVAL;
    if (error)
        composer_fail(c, error);
    return error ? SLICE_NONE : in;
}
