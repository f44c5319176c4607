/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_ua dep_mutate */
/* slow: 8 */
/* Contents and envelopes as the Administrator shows them: any octets give a tree and a reading.
 * The nodes of the tree cover the octets without a gap, and each part that is offered can be
 * extracted. */
#include "base/limits.h"
#include "ipm/types/types.h"
#include "mts/envelope.h"
#include "mutate.h"
#include "ua/reading.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static size_t number_of(const json_t *node, const char *name)
{
    return (size_t)json_integer_value(json_object_get(node, name));
}

/* Children follow each other without a gap within their parent, and the roots cover everything. */
static void check_tree(struct slice in, enum ua_syntax syntax)
{
    size_t next[LIMIT_BER_DEPTH + 2] = {0}, end[LIMIT_BER_DEPTH + 2] = {in.len};
    json_t *nodes = ua_tree(in, in.len, syntax, 0);

    for (size_t i = 0; i < json_array_size(nodes); i++) {
        const json_t *node = json_array_get(nodes, i);
        const size_t depth = number_of(node, "depth"), offset = number_of(node, "offset");

        if (depth > LIMIT_BER_DEPTH || offset != next[depth])
            abort();
        next[depth] = end[depth + 1] = offset + number_of(node, "length");
        next[depth + 1] = offset + number_of(node, "header");
        if (next[depth] > end[depth] || next[depth + 1] > next[depth])
            abort();
    }
    if (!nodes || next[0] != in.len)
        abort();
    json_decref(nodes);
}

/* The last part that is offered can be downloaded, at each level of forwarding. */
static void check_parts(struct slice in, const json_t *reading)
{
    const json_t *parts = json_object_get(reading, "parts");
    const json_t *last = json_array_get(parts, json_array_size(parts) - 1);
    struct ua_download download;
    struct ua_part found;
    struct arena arena;

    if (!last)
        return;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (ua_find_part(in, json_string_value(json_object_get(last, "path")), &arena, &found) ||
        ua_extract(&found, &arena, &download) ||
        download.data.octets.len != number_of(last, "length"))
        abort();
    arena_free(&arena);
    check_parts(in, json_object_get(last, "forwarded"));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice in = slice_make(data ? data : (const uint8_t *)"", size);
    json_t *reading = ua_reading(in, 0);

    if (!reading)
        abort();
    check_parts(in, reading);
    json_decref(reading);
    check_tree(in, UA_IPM);
    check_tree(in, UA_APDU);
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    return mutate_ber(seed % 4 ? &ipm_type_information_object : &ber_type_mts_apdu, data, size, max,
                      seed);
}
