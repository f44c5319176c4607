/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_ipm dep_mutate */
/* slow: 2 */
/* Contents (P2, P22): read, shown, dumped and taken apart. */
#include "ipm/convert.h"
#include "ipm/ipm.h"
#include "ipm/notify.h"
#include "ipm/types.h"
#include "mutate.h"

#include "base/error.h"

#include <stdlib.h>

enum { ARENA_MAX = 16 * 1024 * 1024, TEXT_MAX = 16 * 1024 * 1024, PARTS_TRIED = 8 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

static int read_source(void *ctx, uint64_t offset, void *to, size_t len, size_t *got)
{
    const struct slice part = slice_sub(*(const struct slice *)ctx, (size_t)offset, len);

    if (part.len)
        memcpy(to, part.p, part.len);
    *got = part.len;
    return X4_OK;
}

/* What was made has the length that it says, to the last octet. */
static void to_1984(struct slice content, struct arena *arena)
{
    const struct ipm_source source = {.read = read_source, .ctx = &content, .len = content.len};
    struct ipm_converted made;
    uint8_t piece[1000];
    uint64_t at = 0;
    size_t got = 1;

    if (ipm_convert(&source, &(struct ipm_target){.to_1984 = true}, arena, &made))
        return;
    for (; got > 0; at += got) {
        if (ipm_pieces_read(&made.content, at, piece, sizeof(piece), &got))
            abort();
    }
    if (at != made.content.len)
        abort();
}

/* A receipt for a readable heading is a readable notification. */
static void confirm(struct slice content, struct arena *arena, struct buf *out)
{
    struct ipm_content read;
    struct ipm_notice notice = {.kind = IPM_NOTIFY_RECEIPT, .message = &read};
    int error;

    if (ipm_parse_beginning(content, arena, &read) || !read.heading ||
        !read.heading->primary_recipients.count)
        return;
    notice.specifier = read.heading->primary_recipients.items;
    notice.recipient = notice.specifier->recipient.formal_name;
    buf_reset(out);
    if (!notice.recipient || ipm_notify(&notice, out))
        return;
    error = ipm_parse_beginning(buf_view(out), arena, &read);
    if (error != X4_ENOMEM && !read.ipn)
        abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice content = slice_make(data ? data : (const uint8_t *)"", size);
    struct arena arena;
    struct buf text;
    const char *name;
    struct slice octets;

    arena_init(&arena, ARENA_MAX);
    buf_init(&text, TEXT_MAX);
    ipm_show(content, IPM_SHOW_ALL, &text);
    buf_reset(&text);
    ipm_dump(content, 0, &text);
    for (size_t i = 0; i < PARTS_TRIED; i++) {
        if (ipm_extract(content, i, &arena, &name, &octets))
            break;
        /* a name is never a path */
        if (name[0] == '\0' || name[0] == '.' || strchr(name, '/') || !slice_present(octets))
            abort();
        arena_reset(&arena);
    }
    arena_reset(&arena);
    confirm(content, &arena, &text);
    arena_reset(&arena);
    to_1984(content, &arena);
    buf_free(&text);
    arena_free(&arena);
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    return mutate_ber(&ipm_type_information_object, data, size, max, seed);
}
