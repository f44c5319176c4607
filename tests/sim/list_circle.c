/* SPDX-License-Identifier: Apache-2.0 */
/* The directory entry and the contents of a circle of lists (list_circle.h). The rounds are played
 * by returns.c. */
#include "list_circle.h"

#include "base/limits.h"
#include "ipm/open/body_sample.h"
#include "mts/amend.h"
#include "world.h"

#include <stdlib.h>
#include <string.h>

void sim_list_circle_put(const struct sim_plan *plan, int node, int robot, struct buf *out)
{
    char own[SIM_ADDRESS], member[SIM_ADDRESS];

    sim_site_address(plan, node * 100 + SIM_LIST_CIRCLE_USER, own);
    sim_site_address(plan, (SIM_ROBOT_NODE + robot) * 100 + SIM_LIST_CIRCLE_USER, member);
    buf_printf(out, "  cn=Distribution Lists/cn=Circle: {addresses: ['%s'], members: ['%s']}\n",
               own, member);
}

bool sim_is_in_list_circle(const struct sim_letter *l)
{
    return l->entry->to_count == 1 && l->entry->to[0] % 100 == SIM_LIST_CIRCLE_USER &&
           sim_get(l->entry, "size") >= SIM_LIST_CIRCLE_SIZE_MIN;
}

bool sim_list_circle_is_long(const struct sim_world *w, const struct sim_letter *l)
{
    return sim_is_in_list_circle(l) &&
           sim_get(w->ledger.letter[l->content - 1]->entry, "size") >= IPM_BODY_SAMPLE_MAX;
}

static void put_author(const struct sim_plan *plan, const struct sim_entry *first, struct buf *out)
{
    const int64_t from = sim_get(first, "from");
    const int64_t user = from == SIM_LIST_CIRCLE_USER ? 0 : from;
    char text[SIM_ADDRESS];
    struct or_name name;
    struct slice encoded;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    sim_site_address(plan, (int)(sim_get(first, "node") * 100 + user), text);
    if (or_name_parse(slice_str(text), &arena, &name, NULL) ||
        mts_encode(&ber_type_or_name, &name, &arena, &encoded))
        abort();
    buf_slice(out, encoded);
    arena_free(&arena);
}

/* All circles have the same this-IPM, as some programs' messages do, and differ in their text. Each
 * re-encoding adds an empty segment to the text. */
static void put_ipm(const struct sim_world *w, const struct sim_letter *l, struct buf *out)
{
    const struct slice segment = SLICE_LIT("\x04\x84"), ends = SLICE_LIT("\0\0\0\0\0\0\0\0");
    const size_t size = (size_t)sim_get(l->entry, "size");
    const unsigned encodings = l->round && sim_list_circle_is_long(w, l) ? 1 : l->round;

    buf_slice(out, SLICE_LIT("\xa0\x80\x31\x80\x6b\x05\x13\x03SIM\xa0\x80"));
    put_author(w->plan, w->ledger.letter[l->content - 1]->entry, out);
    buf_slice(out, SLICE_LIT("\0\0\0\0\x30\x80\xa0\x80\x31\x00\x36\x80"));
    for (unsigned i = 0; i < encodings; i++)
        buf_slice(out, SLICE_LIT("\x04\x00"));
    buf_slice(out, segment);
    buf_be32(out, (uint32_t)(size - out->len - sizeof(uint32_t) - ends.len));
    buf_printf(out, "Letter %u", l->content);
    while (out->len + ends.len < size)
        buf_u8(out, '.');
    buf_slice(out, ends);
}

void sim_list_circle_fill(const struct sim_world *w, const struct sim_letter *l, uint64_t offset,
                          uint8_t *to, size_t len)
{
    struct slice part;
    struct buf ipm;

    buf_init(&ipm, (size_t)sim_get(l->entry, "size"));
    put_ipm(w, l, &ipm);
    if (ipm.error)
        abort();
    part = slice_sub(buf_view(&ipm), (size_t)offset, len);
    memset(to, 0, len); /* a wrong content may be longer than the right one */
    if (part.len > 0)
        memcpy(to, part.p, part.len);
    buf_free(&ipm);
}
