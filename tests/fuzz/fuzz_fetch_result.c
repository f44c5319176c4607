/* SPDX-License-Identifier: Apache-2.0 */
/* A user agent reads the result of a fetch. What it gets must not depend on how the input is cut,
 * and every attribute in it is then decoded. */
/* needs: dep_lib_agent dep_mutate */
#include "agent/agent.h"
#include "agent/result_reader.h"
#include "mutate.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static void collect(void *content, struct slice octets)
{
    buf_slice(content, octets);
}

static void split(struct slice octets, size_t piece, struct buf *rest, struct buf *content)
{
    struct result_reader reader;

    buf_init(rest, LIMIT_ENVELOPE);
    buf_init(content, octets.len);
    result_reader_init(&reader, rest, collect, content);
    for (size_t i = 0; i < octets.len; i += piece)
        result_reader_put(&reader, slice_sub(octets, i, piece));
    if (reader.content_len != content->len)
        abort();
}

static void read_attributes(struct slice rest)
{
    struct ms_fetch_result result;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (!ber_decode(&ms_type_fetch_result, rest, &arena, &result, NULL, NULL) && result.entry) {
        for (enum ms_attribute_id id = 0; id < MS_ATTRIBUTES; id++) {
            void *value = arena_alloc(&arena, ms_attribute_types[id].values.element->size);

            if (value)
                agent_attribute(result.entry, id, &arena, value);
        }
    }
    arena_free(&arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct buf rest[2], content[2];

    split(slice_make(data, size), size, &rest[0], &content[0]);
    split(slice_make(data, size), 1, &rest[1], &content[1]);
    if (!rest[0].error != !rest[1].error || !slice_eq(buf_view(&rest[0]), buf_view(&rest[1])) ||
        !slice_eq(buf_view(&content[0]), buf_view(&content[1])))
        abort();
    read_attributes(buf_view(&rest[0]));
    for (size_t i = 0; i < 2; i++) {
        buf_free(&rest[i]);
        buf_free(&content[i]);
    }
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    return mutate_ber(&ms_type_fetch_result, data, size, max, seed);
}
