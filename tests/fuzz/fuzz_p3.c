/* SPDX-License-Identifier: Apache-2.0 */
/* P3's values. A submission that passes the check must become an APDU that the MTA can read, and
 * every APDU that it can read must become a delivery. Splitting must not depend on the pieces. */
/* needs: dep_lib_p3 dep_mutate */
#include "mutate.h"
#include "p3/bind.h"
#include "p3/controls.h"
#include "p3/delivery.h"
#include "p3/submission.h"

#include <stdlib.h>

#define NOW INT64_C(1795000000000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static const struct ber_type *const types[] = {&ber_type_message_submission_argument,
                                               &ber_type_probe_submission_envelope,
                                               &ber_type_mts_apdu,
                                               &ber_type_message_delivery_argument,
                                               &ber_type_report_delivery_argument,
                                               &ber_type_mts_bind_argument,
                                               &ber_type_change_credentials_argument,
                                               &ber_type_message_submission_result,
                                               &ber_type_controls,
                                               &ber_type_register_88};
enum { TYPES = sizeof(types) / sizeof(types[0]) };

static struct arena arena;
static struct buf out;

static void check(bool holds)
{
    if (!holds)
        abort();
}

/* NULL: it is no value of this type. */
static void *decode(const struct ber_type *type, struct slice octets)
{
    void *value = arena_alloc(&arena, type->size);

    return value && ber_decode(type, octets, &arena, value, NULL, NULL) == X4_OK ? value : NULL;
}

static struct slice written(int error)
{
    const struct slice octets = arena_dup(&arena, buf_view(&out));

    check(!error);
    buf_reset(&out);
    return octets;
}

static void deliver(const struct mts_apdu *apdu)
{
    static const char narrow[] = "\x31\x0d\x47\x01\x02\xa4\x03\x46\x01\x23\x65\x03\x80\x01\x00";
    const struct mts_envelope *envelope = mts_apdu_envelope(apdu);
    struct p3_held held = {.operations = 0};
    struct p3_message_delivery message;
    struct mts_report_content report;

    p3_controls_permit(decode(&ber_type_controls, slice_make(narrow, sizeof(narrow) - 1)), apdu, 1,
                       &held);
    check(decode(&ber_type_waiting, written(p3_put_waiting(&held, &arena, &out))));
    if (!envelope && apdu->report.content.recipients.count) {
        check(!p3_report_envelope(&apdu->report, &arena, &report));
        written(p3_report_delivery_prefix(&report, 1, &out));
    } else if (envelope && envelope->recipients.count &&
               envelope->recipients.count <= MTS_UB_RECIPIENTS) {
        check(!p3_message_envelope(envelope, 0, NOW, &arena, &message));
        check(ber_bit(&envelope->indicators, MTS_DISCLOSURE_OF_OTHER_RECIPIENTS) ||
              !message.fields.other_recipients.items);
        written(p3_message_delivery_prefix(&message, 1, &out));
    }
}

static void submit(enum mts_kind kind, const struct mts_envelope *envelope)
{
    const struct mts_identity own = {mts_gdi_make("GB", " ", "ACME"), SLICE_LIT("m")};
    const struct p3_acceptance acceptance = {
        kind, &own, {.gdi = own.gdi, .local = SLICE_LIT("m.1")}, NOW};
    struct p3_refusal refusal;
    struct mts_apdu apdu;

    if (!envelope)
        return;
    check(!p3_submission_check(envelope, NOW, &arena, &refusal));
    if (refusal.code) {
        check(decode(rose_find_error(&p3_msse, refusal.code)->parameter, refusal.parameter));
        return;
    }
    check(envelope->content_identifier.len <= MTS_UB_CONTENT_ID);
    check(!mts_apdu_decode(written(p3_submission_store(envelope, &acceptance, &arena, &out)),
                           &arena, &apdu, NULL));
    check(mts_apdu_envelope(&apdu)->recipients.count == envelope->recipients.count);
    deliver(&apdu);
}

/* Returns the argument without its content, which is absent after an error. */
static struct slice split(enum mts_kind kind, struct slice octets, size_t piece)
{
    struct p1_in_result result;
    struct p1_in in;

    p3_delivery_split(&in, kind, NULL, NULL);
    for (size_t i = 0; i < octets.len; i += piece)
        p1_in_put(&in, slice_sub(octets, i, piece));
    p1_in_finish(&in, &result);
    octets = arena_dup(&arena, result.stored);
    p1_in_free(&in);
    return octets;
}

static void control(const struct p3_controls *controls, const struct p3_register *registration)
{
    struct p3_register in_force = {.eits = NULL};

    if (registration) {
        check(!p3_register_update(&in_force, registration, &arena));
        check(decode(&ber_type_register_88,
                     written(ber_encode(&ber_type_register_88, &in_force, &out, NULL))));
    }
    if (controls) {
        check(!p3_controls_exceed(controls, controls));
        p3_controls_print(controls, &out);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice octets = slice_make(data, size);
    const struct mts_message *message;
    struct mts_apdu apdu;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&out, LIMIT_ENVELOPE);
    for (size_t i = 0; i < TYPES; i++)
        decode(types[i], octets);
    check(slice_eq(split(MTS_MESSAGE, octets, size), split(MTS_MESSAGE, octets, 3)));
    check(slice_eq(split(MTS_REPORT, octets, size), split(MTS_REPORT, octets, 3)));
    message = decode(&ber_type_message_submission_argument, split(MTS_MESSAGE, octets, size));
    submit(MTS_MESSAGE, message ? &message->envelope : NULL);
    submit(MTS_PROBE, decode(&ber_type_probe_submission_envelope, octets));
    p3_has_submission_options(octets);
    if (mts_apdu_decode(octets, &arena, &apdu, NULL) == X4_OK)
        deliver(&apdu);
    control(decode(&ber_type_controls, octets), decode(&ber_type_register_88, octets));
    buf_free(&out);
    arena_free(&arena);
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    size_t i = 0;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    while (i < TYPES - 1 && !decode(types[i], slice_make(data, size)))
        i++;
    arena_free(&arena);
    return mutate_ber(types[i], data, size, max, seed);
}
