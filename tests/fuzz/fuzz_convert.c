/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_ipm dep_mutate */
/* slow: 8 */
/* A content, converted for peers of several kinds. The result has the length that it states, and
 * the same octets in whatever pieces it is read; the peer takes it as it is; and if no body part
 * had to change, no octet has. A content within its constraints stays so. */
#include "ipm/convert/convert.h"
#include "ipm/types/types.h"
#include "marks.h"
#include "mutate.h"

#include "../unit/ipm/whole_conversion.h"
#include "base/error.h"

#include <stdlib.h>

enum { ARENA_MAX = 64 * 1024 * 1024 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static const struct ipm_target targets[] = {
    {.refused_forms = IPM_AS_TELETEX | IPM_AS_GENERAL_TEXT | IPM_AS_FILE},
    {.refused_forms = IPM_AS_IA5 | IPM_AS_GENERAL_TEXT | IPM_AS_BILATERAL},
    {.refused_forms = IPM_AS_IA5 | IPM_AS_TELETEX, .refused_sets = 1 << CHARSET_8859_1},
    {.refused_forms = IPM_AS_GENERAL_TEXT | IPM_AS_FILE, .to_1984 = true},
};

static int read_source(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct slice part = slice_sub(*(const struct slice *)ctx, (size_t)offset, len);

    if (part.len)
        memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

static struct slice read_twice(const struct ipm_pieces *content, uint8_t *whole)
{
    uint8_t piece[997];
    size_t got;

    if (ipm_pieces_read(content, 0, whole, (size_t)content->len, &got) || got != content->len)
        abort();
    for (size_t at = 0; at < content->len; at += got) {
        if (ipm_pieces_read(content, at, piece, sizeof(piece), &got) ||
            memcmp(piece, whole + at, got) != 0)
            abort();
    }
    return slice_make(whole, (size_t)content->len);
}

static void convert(struct slice content, const struct ipm_target *target, struct arena *arena)
{
    const struct slice original = content;
    struct ipm_source source = {.read = read_source, .ctx = &content, .len = content.len};
    struct ipm_converted made;
    uint8_t *whole;
    int error;

    if (ipm_convert(&source, target, arena, &made) ||
        !(whole = arena_alloc(arena, (size_t)made.content.len)))
        return;
    content = read_twice(&made.content, whole);
    if (!ipm_types_encode(&made.types, false, arena).len && !arena->full)
        abort();
    if (made.converted && has_marks(content) && !has_marks(original))
        abort();
    if (target->to_1984)
        return;
    if (!made.converted && !slice_eq(content, original))
        abort();
    source.len = content.len;
    error = ipm_convert(&source, target, arena, &made);
    if (error != X4_ELIMIT && (error || made.converted))
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    for (size_t i = 0; i < sizeof(targets) / sizeof(targets[0]); i++) {
        struct arena arena;

        arena_init(&arena, ARENA_MAX);
        convert(slice_make(data ? data : (const uint8_t *)"", size), &targets[i], &arena);
        arena_free(&arena);
    }
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    return mutate_ber(&ipm_type_information_object, data, size, max, seed);
}
