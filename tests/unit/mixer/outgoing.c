/* SPDX-License-Identifier: Apache-2.0 */
#include "outgoing.h"
#include "ber/strict.h"
#include "ipm/write/write.h"

enum { ROOM = 1 << 26 };

struct outgoing outgoing_new(struct rig *rig, struct mts_apdu *apdu)
{
    static const struct ipm_person ann = {.address = ANN, .free_form_name = "Ann Smith"},
                                   jo = {.address = OUTSIDE("jo")};

    apdu = apdu ? apdu : rig_message(rig, ANN, jo.address, NULL);
    return (struct outgoing){
        .rig = rig,
        .apdu = apdu,
        .envelope = &apdu->message.envelope,
        .ipm = {.this_ipm.local = "1",
                .originator = &ann,
                .to = {&jo, 1},
                .importance = IPM_IMPORTANCE_NORMAL},
    };
}

static void *with_one_more(struct rig *rig, const void *items, size_t count, size_t size)
{
    void *more = rig_array(rig, count + 1, size);

    return count ? memcpy(more, items, count * size) : more;
}

void outgoing_add(struct outgoing *o, struct ipm_new_part part)
{
    struct ipm_new_part *parts =
        with_one_more(o->rig, o->ipm.parts, o->ipm.part_count, sizeof(part));

    parts[o->ipm.part_count++] = part;
    o->ipm.parts = parts;
}

void outgoing_add_ia5(struct outgoing *o, struct slice octets)
{
    const struct ipm_body_part part = {.which = IPM_BODY_IA5_TEXT,
                                       .ia5_text = {.parameters.repertoire = 5, .data = octets}};
    struct buf tlv;

    buf_init(&tlv, ROOM);
    assert_int_equal(ber_encode_unchecked(&ipm_type_body_part, &part, &tlv), X4_OK);
    outgoing_add(o, (struct ipm_new_part){.kind = IPM_PART_OTHER, .data = rig_keep(o->rig, &tlv)});
}

void outgoing_extend(struct outgoing *o, struct ber_list *extensions, int number, const void *value)
{
    struct mts_extension *all =
        with_one_more(o->rig, extensions->items, extensions->count, sizeof(*all));
    struct buf tlv, field;

    buf_init(&tlv, ROOM);
    buf_init(&field, ROOM);
    assert_int_equal(ber_encode_unchecked(mts_extension_info(number)->type, value, &tlv), X4_OK);
    mts_put_extension(&field, number, rig_keep(o->rig, &tlv));
    assert_int_equal(ber_decode(&ber_type_extension_field, rig_keep(o->rig, &field), &o->rig->arena,
                                &all[extensions->count++], NULL, NULL),
                     X4_OK);
    extensions->items = all;
}

struct slice outgoing_content(struct outgoing *o)
{
    struct buf content;

    buf_init(&content, ROOM);
    assert_int_equal(ipm_compose(&o->ipm, &content), X4_OK);
    return rig_keep(o->rig, &content);
}

static void convert(struct outgoing *o)
{
    assert_int_equal(rig_to_internet(o->rig, rig_recode(o->rig, o->apdu), outgoing_content(o)),
                     X4_OK);
}

const struct mime_entity *outgoing_send(struct outgoing *o)
{
    convert(o);
    if (!o->rig->mail_count)
        fail_msg("not sent: %s", o->rig->outcomes->text);
    return rig_parse(o->rig, o->rig->mails->data);
}

void outgoing_fails(struct outgoing *o, int reason, int diagnostic)
{
    convert(o);
    assert_int_equal(o->rig->mail_count, 0);
    assert_int_equal(o->rig->outcomes->fate, MIXER_FAILED);
    assert_int_equal(o->rig->outcomes->reason, reason);
    assert_int_equal(o->rig->outcomes->diagnostic, diagnostic);
}

struct slice repeated(struct rig *rig, const char *piece, size_t times)
{
    struct buf text;

    buf_init(&text, ROOM);
    while (times--)
        buf_text(&text, piece);
    return rig_keep(rig, &text);
}

void expect_field(const struct mime_entity *entity, const char *name, const char *text)
{
    size_t count = 0;

    for (size_t i = 0; i < entity->field_count; i++)
        count += mime_name_in(entity->fields[i].name, name);
    if (count != (text ? 1 : 0))
        fail_msg("%s is there %zu times", name, count);
    if (text)
        assert_string_equal(mime_find_text(entity, name), text);
}

void expect_octets(struct slice got, struct slice expected)
{
    if (!slice_eq(got, expected))
        fail_msg("%zu octets \"%.*s\", not %zu \"%.*s\"", got.len,
                 SLICE_ARG(slice_sub(got, 0, 200)), expected.len,
                 SLICE_ARG(slice_sub(expected, 0, 200)));
}

void expect_part(struct rig *rig, const struct mime_entity *part, const char *type,
                 const char *file_name, struct slice body)
{
    assert_string_equal(part->type.value, type);
    expect_text(slice_str(mime_label_parameter(&part->disposition, "filename")), file_name);
    expect_octets(rig_read(rig, file_name || !part->text.read ? &part->body : &part->text), body);
}
