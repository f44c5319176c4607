/* SPDX-License-Identifier: Apache-2.0 */
/* A P1 APDU or an AMQP message is converted by a SWIM gateway, and what comes of it is converted
 * back. The fixture checks that there is no error, and that all results can be decoded. The
 * input is then converted with too low a memory limit, which must not cause an error either. */
/* needs: dep_mtcu_swim_fixture dep_mutate */
/* slow: 20 */
#include "base/hash.h"
#include "mtcu/swim_fixture.h"
#include "mutate.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

/* Returns the first APDU of a result, in memory that outlives the next conversion. */
static struct slice first_apdu(struct mtcu_swim_result result)
{
    return result.apdu_count ? arena_dup(&arena, result.apdus[0]) : SLICE_NONE;
}

static struct slice from_swim(const struct mtcu_swim *gateway, struct slice octets)
{
    struct swim_message message;
    struct mtcu_swim_input input = {.message = &message, .original = octets};
    const char *fault = NULL;

    if (swim_message_decode(octets, &arena, &message, &fault))
        input.fault = fault;
    return first_apdu(swim_to_amhs(gateway, input));
}

static void from_amhs(const struct mtcu_swim *gateway, struct slice octets,
                      const struct mts_apdu *apdu)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(apdu);
    const size_t count = envelope ? envelope->recipients.count : 0;
    enum mtcu_swim_outcome *outcomes = arena_array(&arena, count, sizeof(*outcomes));
    struct mtcu_swim_result result;
    struct slice answer;
    struct buf copy;

    for (size_t i = 0; i < count; i++)
        outcomes[i] = (enum mtcu_swim_outcome)((octets.len + i) % (MTCU_SWIM_REJECTED + 1));
    amhs_to_swim(gateway, octets, outcomes);
    result = amhs_to_swim(gateway, octets, NULL);
    answer = first_apdu(result);
    if (result.copy_count) {
        result.copies->message.id = SLICE_LIT("id");
        buf_init(&copy, SIZE_MAX);
        MUST(!swim_message_encode(&result.copies->message, &copy));
        from_swim(gateway, arena_keep(&arena, &copy));
    }
    if (answer.len)
        amhs_to_swim(gateway, answer, NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice input = slice_make(data, size);
    const size_t low_limit = 1 + hash_octets(HASH_START, input) % 4096;
    struct mtcu_swim gateway;
    struct mts_apdu apdu;

    fixture_clear();
    gateway = swim_gateway();
    gateway.level = (enum mtcu_swim_level)(size % (MTCU_SWIM_RECIPIENTS_BASED + 1));
    gateway.common.label_limit = (int)(size % 7);
    swim_memory_limit = 0;
    if (mts_apdu_decode(input, &arena, &apdu, NULL) == X4_OK) {
        from_amhs(&gateway, input, &apdu);
        swim_memory_limit = low_limit;
        amhs_to_swim(&gateway, input, NULL);
    } else {
        amhs_to_swim(&gateway, from_swim(&gateway, input), NULL);
        swim_memory_limit = low_limit;
        from_swim(&gateway, input);
    }
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    /* An AMQP message begins with a zero octet, and is not BER. */
    if (size && data[0] == 0)
        return LLVMFuzzerMutate(data, size, max);
    return mutate_ber(&ber_type_mts_apdu, data, size, max, seed);
}
