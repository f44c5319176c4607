/* SPDX-License-Identifier: Apache-2.0 */
#include "support.h"

#include "base/json_key.h"

#include <stdlib.h>
#include <strings.h>

static json_t *loaded;

int rig_setup(void **state)
{
    *state = rig_new();
    return 0;
}

int rig_teardown(void **state)
{
    struct rig *rig = *state;

    rig_free(&rig);
    json_decref(loaded);
    loaded = NULL;
    return 0;
}

/* ---- what is given --------------------------------------------------------------------------- */

json_t *vector_load(const char *name)
{
    char path[4096];
    json_t *vector;

    (void)snprintf(path, sizeof(path), "%s/%s.json", MIXER_VECTORS, name);
    vector = json_load_file(path, 0, NULL);
    assert_non_null(vector);
    if (!loaded)
        loaded = json_array();
    json_array_append_new(loaded, vector);
    return vector;
}

json_t *vector_at(json_t *value, const char *path)
{
    while (*path) {
        const size_t len = strcspn(path, "/");

        value = json_object_get(value, x4_json_key(slice_make(path, len)).text);
        path += len + (path[len] == '/');
    }
    return value;
}

const char *vector_text(json_t *value, const char *path)
{
    return json_string_value(vector_at(value, path));
}

static const char *xtext(struct rig *rig, const char *text)
{
    struct buf plain;

    if (!text)
        return NULL;
    buf_init(&plain, 4096);
    assert_int_equal(smtp_xtext_decode(slice_str(text), &plain), X4_OK);
    return (const char *)rig_keep(rig, &plain).p;
}

struct smtp_envelope *vector_envelope(struct rig *rig, json_t *smtp)
{
    struct smtp_envelope *e = rig_envelope(rig, vector_text(smtp, "mail"), NULL);
    const char *ret = vector_text(smtp, "ret");
    json_t *list = vector_at(smtp, "rcpt");

    e->envid = xtext(rig, vector_text(smtp, "envid"));
    if (ret)
        e->ret = strcmp(ret, "FULL") == 0 ? SMTP_RET_FULL : SMTP_RET_HDRS;
    e->recipient_count = json_array_size(list);
    for (size_t i = 0; i < e->recipient_count; i++) {
        json_t *rcpt = json_array_get(list, i);
        const char *notify = vector_text(rcpt, "notify");

        e->recipients[i].address = vector_text(rcpt, "to");
        e->recipients[i].orcpt = xtext(rig, vector_text(rcpt, "orcpt"));
        if (notify)
            assert_int_equal(smtp_notify_parse(slice_str(notify), &e->recipients[i].notify), X4_OK);
    }
    return e;
}

static struct mts_recipient recipient_of(struct rig *rig, json_t *given)
{
    const char *report = vector_text(given, "report");
    uint8_t *bits = rig_array(rig, 1, 1);

    *bits = strcmp(report, "report") == 0 ? 0x50 : strcmp(report, "none") == 0 ? 0x20 : 0x28;
    if (vector_at(given, "responsible") != json_false())
        *bits |= 0x80;
    return (struct mts_recipient){.name = *rig_name(rig, vector_text(given, "address")),
                                  .number = json_integer_value(vector_at(given, "number")),
                                  .indicators = {slice_make(bits, 1)}};
}

/* In all vectors the priority is normal, and the trace has one element, of the gateway's domain. */
struct mts_apdu *vector_message(struct rig *rig, json_t *p1)
{
    struct mts_apdu *apdu = rig_message(rig, vector_text(p1, "originator"), RIG_GATEWAY, NULL);
    const char *trace = json_string_value(json_array_get(vector_at(p1, "trace"), 0));
    const char *identifier = vector_text(p1, "identifier");
    struct mts_envelope *e = &apdu->message.envelope;
    json_t *list = vector_at(p1, "recipients");
    struct mts_recipient *recipients = rig_array(rig, json_array_size(list), sizeof(*recipients));

    if (identifier)
        e->identifier.local = slice_str(identifier + strcspn(identifier, ";") + 1);
    if (vector_at(p1, "content_type"))
        e->content_type.built_in = json_integer_value(vector_at(p1, "content_type"));
    if (trace)
        BER_ITEM(e->trace, struct mts_trace_element, 0)->info.arrival_time =
            slice_str(strpbrk(trace, "0123456789"));
    e->content_identifier = slice_str(vector_text(p1, "content-identifier"));
    e->extensions = (struct ber_list){.count = 0};
    e->recipients = (struct ber_list){recipients, json_array_size(list)};
    for (size_t i = 0; i < e->recipients.count; i++)
        recipients[i] = recipient_of(rig, json_array_get(list, i));
    return rig_recode(rig, apdu);
}

/* ---- what is expected ------------------------------------------------------------------------ */

void expect_text(struct slice got, const char *expected)
{
    if (slice_present(got) != (expected != NULL) || !slice_eq(got, slice_str(expected)))
        fail_msg("\"%.*s\" instead of \"%s\"", (int)got.len, got.p ? (const char *)got.p : "",
                 expected ? expected : "(absent)");
}

void expect_within(struct slice got, const char *part)
{
    if (!slice_find(got, slice_str(part)))
        fail_msg("no \"%s\" in\n%.*s", part, SLICE_ARG(got));
}

void expect_name(struct rig *rig, const struct or_name *got, const char *expected)
{
    struct buf text;

    assert_non_null(got);
    if (or_address_equal(&got->address, &rig_name(rig, expected)->address))
        return;
    buf_init(&text, 4096);
    or_address_print(&got->address, OR_TEXT_A, &text);
    fail_msg("%s instead of %s", buf_cstr(&text), expected);
}

static void expect_p1(struct rig *rig, const struct mts_envelope *got, json_t *p1)
{
    json_t *list = vector_at(p1, "recipients");

    if (vector_at(p1, "originator"))
        expect_name(rig, &got->originator, vector_text(p1, "originator"));
    assert_int_equal(got->recipients.count, json_array_size(list));
    for (size_t i = 0; i < got->recipients.count; i++) {
        const struct mts_recipient *r = BER_ITEM(got->recipients, struct mts_recipient, i);
        const struct mts_recipient expected = recipient_of(rig, json_array_get(list, i));

        expect_name(rig, &r->name, vector_text(json_array_get(list, i), "address"));
        assert_int_equal(r->number, expected.number);
        assert_true(slice_eq(r->indicators.octets, expected.indicators.octets));
    }
}

void vector_to_x400(struct rig *rig, json_t *vector)
{
    const struct smtp_envelope *envelope = vector_envelope(rig, vector_at(vector, "given/smtp"));
    const struct slice message = rig_file(rig, vector_text(vector, "given/message"));
    json_t *type = vector_at(vector, "expected/content_type");

    assert_int_equal(rig_to_x400(rig, envelope, message), X4_OK);
    for (size_t i = 0; i < envelope->recipient_count; i++)
        assert_int_equal(rig->verdicts[i].code, 250);
    if (!vector_at(vector, "expected/p1"))
        return;
    assert_int_equal(rig->apdu_count, 1);
    expect_p1(rig, &rig->apdus->apdu.message.envelope, vector_at(vector, "expected/p1"));
    if (type)
        assert_int_equal(rig->apdus->apdu.message.envelope.content_type.built_in,
                         json_integer_value(type));
}

static void expect_field(const struct mime_header_field *got,
                         const struct mime_header_field *expected)
{
    if (!got) {
        fail_msg("no field %s", expected->name);
        return;
    }
    assert_int_equal(got->mailbox_count, expected->mailbox_count);
    for (size_t i = 0; i < expected->mailbox_count; i++) {
        expect_text(slice_str(got->mailboxes[i].name), expected->mailboxes[i].name);
        expect_text(slice_str(got->mailboxes[i].address), expected->mailboxes[i].address);
    }
    if (expected->mailbox_count == 0)
        assert_string_equal(got->text, expected->text);
}

/* without: the name of a field that must not be there, or NULL. */
static void expect_fields(const struct mime_entity *got, const struct mime_entity *expected,
                          const char *without)
{
    for (size_t i = 0; i < expected->field_count; i++) {
        const char *name = expected->fields[i].name;

        if (without && strcasecmp(name, without) == 0)
            assert_null(mime_find(got, name));
        else if (!mime_name_in(name, "content-type|content-disposition|content-transfer-encoding"))
            expect_field(mime_find(got, name), &expected->fields[i]);
    }
}

static void expect_label(const struct mime_label *got, const struct mime_label *expected)
{
    if (*expected->value)
        assert_string_equal(got->value, expected->value);
    for (size_t i = 0; i < expected->parameter_count; i++) {
        const struct mime_attribute *p = &expected->parameters[i];

        if (strcmp(p->name, "boundary") != 0)
            expect_text(slice_str(mime_label_parameter(got, p->name)), p->value);
    }
}

static void expect_entity(struct rig *rig, const struct mime_entity *got,
                          const struct mime_entity *expected, const char *without)
{
    /* The words of a report's first part are free. */
    const size_t first = mime_is(expected, "multipart/report") ? 1 : 0;

    expect_fields(got, expected, without);
    expect_label(&got->type, &expected->type);
    expect_label(&got->disposition, &expected->disposition);
    assert_int_equal(got->part_count, expected->part_count);
    for (size_t i = first; i < expected->part_count; i++)
        expect_entity(rig, &got->parts[i], &expected->parts[i], NULL);
    assert_int_equal(got->group_count, expected->group_count);
    for (size_t i = 0; i < expected->group_count; i++)
        expect_fields(&got->groups[i], &expected->groups[i], NULL);
    if (expected->kind == MIME_LEAF && expected->group_count == 0)
        expect_text(rig_read(rig, &got->body), (const char *)rig_read(rig, &expected->body).p);
}

static void expect_envelope(const struct smtp_envelope *got, const struct smtp_envelope *expected)
{
    assert_string_equal(got->reverse_path, expected->reverse_path);
    expect_text(slice_str(got->envid), expected->envid);
    assert_int_equal(got->ret, expected->ret);
    assert_int_equal(got->recipient_count, expected->recipient_count);
    for (size_t i = 0; i < expected->recipient_count; i++) {
        assert_string_equal(got->recipients[i].address, expected->recipients[i].address);
        assert_int_equal(got->recipients[i].notify, expected->recipients[i].notify);
    }
}

/* Trace stands first, there is one Message-ID, and no Bcc. */
static void expect_order(const struct mime_entity *got)
{
    size_t identifiers = 0, others = 0;

    for (size_t i = 0; i < got->field_count; i++) {
        if (mime_name_in(got->fields[i].name, "received|x400-received"))
            assert_int_equal(others, 0);
        else
            others++;
        identifiers += mime_name_in(got->fields[i].name, "message-id");
    }
    assert_int_equal(identifiers, 1);
    assert_null(mime_find(got, "Bcc"));
}

void expect_transactions(struct rig *rig, json_t *vector)
{
    const struct mime_entity *expected =
        rig_parse(rig, rig_file(rig, vector_text(vector, "expected/message")));
    json_t *list = vector_at(vector, "expected/smtp");

    assert_int_equal(rig->mail_count, json_array_size(list));
    for (size_t i = 0; i < rig->mail_count; i++) {
        const struct mime_entity *got = rig_parse(rig, rig->mails[i].data);
        json_t *smtp = json_array_get(list, i);

        expect_envelope(&rig->mails[i].envelope, vector_envelope(rig, smtp));
        expect_entity(rig, got, expected, vector_text(smtp, "without"));
        expect_order(got);
        assert_null(slice_find(rig->mails[i].data, SLICE_LIT("IMCEA")));
    }
}

void vector_to_internet(struct rig *rig, json_t *vector)
{
    const struct mts_apdu *apdu = vector_message(rig, vector_at(vector, "given/p1"));

    assert_int_equal(
        rig_to_internet(rig, apdu, rig_file(rig, vector_text(vector, "given/content"))), X4_OK);
    expect_transactions(rig, vector);
}
