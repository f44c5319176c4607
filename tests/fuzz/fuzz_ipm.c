/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_ipm dep_mutate */
/* slow: 2 */
/* Contents (P2, P22, X.435): read, shown, dumped and taken apart. No file name of a part may be a
 * path, an opened text must be UTF-8, and an opened file must survive being written again. */
#include "ipm/convert/convert.h"
#include "ipm/ipm.h"
#include "ipm/open/body_sample.h"
#include "ipm/open/excerpt.h"
#include "ipm/show/extract.h"
#include "ipm/show/fax.h"
#include "ipm/types/edim.h"
#include "ipm/types/types.h"
#include "ipm/write/notification.h"
#include "ipm/write/write.h"
#include "mutate.h"

#include "../unit/ipm/whole_conversion.h"
#include "base/error.h"
#include "ipm/show/show.h"

#include <stdlib.h>

enum {
    ARENA_MAX = 16 * 1024 * 1024,
    TEXT_MAX = 16 * 1024 * 1024,
    PARTS_TRIED = 8,
    DEPTH_TRIED = 4
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

/* What was opened can be read to its end. Absent: the arena is full. */
static struct slice all_of(const struct ipm_source *source, struct arena *arena)
{
    struct slice octets = SLICE_NONE;

    if (ipm_source_load(source, SIZE_MAX, arena, &octets) && !arena->full)
        abort();
    return octets;
}

/* A text is UTF-8 without NULs; a file survives being written again. */
static void check_part(const struct ipm_opened_part *part, struct arena *arena)
{
    const struct slice data = all_of(&part->data, arena);
    const struct ipm_new_part copy = {.kind = part->about.kind, .source = &part->data};
    const struct ipm_message m = {.this_ipm.local = "1", .parts = &copy, .part_count = 1};
    struct ipm_written written;
    struct ipm_opened again;
    struct ipm_source tiff;
    bool same;

    if ((copy.kind == IPM_PART_TEXT || copy.kind == IPM_PART_INTERCHANGE) && data.len &&
        (!utf8_valid(data) || memchr(data.p, 0, data.len)))
        abort();
    if (ipm_fax_to_tiff(part, arena, &tiff) == X4_OK)
        all_of(&tiff, arena);
    same = !ipm_write(&m, arena, &written) && !ipm_open(&written.content, arena, &again) &&
           slice_eq(all_of(&again.parts[0].data, arena), data);
    if (!same && !arena->full && (copy.kind == IPM_PART_FILE || copy.kind == IPM_PART_BILATERAL))
        abort();
}

static void open_all(struct ipm_source content, struct arena *arena, unsigned depth)
{
    struct ipm_opened m;

    if (depth > DEPTH_TRIED || ipm_open(&content, arena, &m))
        return;
    if (m.returned.len)
        open_all(m.returned, arena, depth + 1);
    for (size_t i = 0; i < m.part_count && i < PARTS_TRIED; i++) {
        const enum ipm_part_kind kind = m.parts[i].about.kind;

        check_part(&m.parts[i], arena);
        if (kind == IPM_PART_MESSAGE || kind == IPM_PART_NOTIFICATION)
            open_all(m.parts[i].data, arena, depth + 1);
    }
}

/* What was made has the length that it says, to the last octet. */
static void to_1984(struct slice content, struct arena *arena)
{
    const struct ipm_source source = ipm_source_of(&content);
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
    struct ipm_opened read;
    struct ipm_notice notice = {.kind = IPM_NOTIFY_RECEIPT, .message = &read};
    int error;

    if (ipm_open_beginning(content, arena, &read) || !read.heading ||
        !read.heading->primary_recipients.count)
        return;
    notice.specifier = read.heading->primary_recipients.items;
    notice.recipient = notice.specifier->recipient.formal_name;
    (void)ipm_notice_prepare(&notice);
    buf_reset(out);
    if (!notice.recipient || ipm_notify(&notice, out))
        return;
    error = ipm_open_beginning(buf_view(out), arena, &read);
    if (error != X4_ENOMEM && !read.ipn)
        abort();
}

/* An excerpt is one whole value, whatever it was cut out of. */
static void cut_excerpt(struct slice content, struct arena *arena)
{
    uint8_t octets[IPM_EXCERPT_MAX], sample[IPM_BODY_SAMPLE_MAX];
    const struct slice excerpt = slice_make(octets, ipm_excerpt(content, octets));
    struct ipm_opened read;
    struct ber_tlv whole;
    const int error = excerpt.len ? ber_single(excerpt, &whole) : X4_OK;

    if (error && error != X4_ELIMIT)
        abort();
    (void)ipm_excerpt_references(excerpt);
    if (ipm_body_sample(content, sample) > content.len)
        abort();
    (void)ipm_open_beginning(excerpt, arena, &read);
}

static void extract(struct slice content, struct arena *arena)
{
    struct ipm_opened m;

    if (ipm_open_slice(content, arena, &m))
        return;
    for (size_t i = 0; i < m.part_count && i < PARTS_TRIED; i++) {
        const char *name = ipm_file_name(&m.parts[i], i, arena);
        struct ipm_source source;
        struct slice octets;

        if (!name || ipm_extract(&m.parts[i], IPM_EXTRACT_USUAL, arena, &source))
            return;
        /* a name is never a path */
        if (name[0] == '\0' || name[0] == '.' || strchr(name, '/') ||
            ipm_source_load(&source, SIZE_MAX, arena, &octets) == X4_ETRUNC)
            abort();
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice content = slice_make(data ? data : (const uint8_t *)"", size);
    struct arena arena;
    struct buf text;

    arena_init(&arena, ARENA_MAX);
    buf_init(&text, TEXT_MAX);
    ipm_show(content, IPM_SHOW_ALL, 0, &text);
    buf_reset(&text);
    ipm_dump(content, 0, 0, &text);
    extract(content, &arena);
    arena_reset(&arena);
    confirm(content, &arena, &text);
    arena_reset(&arena);
    cut_excerpt(content, &arena);
    arena_reset(&arena);
    to_1984(content, &arena);
    arena_reset(&arena);
    open_all(ipm_source_of(&content), &arena, 0);
    buf_free(&text);
    arena_free(&arena);
    return 0;
}

/* The reader streams an EDI message, and so has no table for the whole of it. */
static const struct ber_field edim_fields[] = {
    {"heading", &edim_type_heading, BER_TAG_NONE}, {"body", &ber_type_any, BER_TAG_NONE}, BER_END};
static const struct ber_type edim = {"EDIM", BER_SEQUENCE, BER_CONTEXT(0), .fields = edim_fields};

static const struct ber_type *type_of(struct slice content)
{
    const struct ber_type *type = &ipm_type_information_object;
    struct ipm_opened read;
    struct arena arena;

    arena_init(&arena, ARENA_MAX);
    if (!ipm_open_beginning(content, &arena, &read) && read.edi)
        type = read.ipn ? &edim_type_notification : &edim;
    arena_free(&arena);
    return type;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    return mutate_ber(type_of(slice_make(data, size)), data, size, max, seed);
}
