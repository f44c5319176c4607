/* SPDX-License-Identifier: Apache-2.0 */
/* needs: dep_lib_aftn */
/* words: src/aftn/read.c src/aftn/service.c */
/* Any octets on an AFTN line. Every answer to them can be read, a text that is written again stays
 * the same, and the good message that follows them is always found. */
#include "aftn/framer.h"
#include "aftn/procedure.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void receive(struct aftn_procedure *p, struct slice frame)
{
    struct aftn_message m, again;
    struct aftn_arrival a = {.message = &m};
    struct aftn_reaction r;
    struct arena arena;
    struct buf out;

    arena_init(&arena, 1 << 20);
    buf_init(&out, 1 << 20);
    a.form = (enum aftn_form)aftn_read(frame, &arena, &m);
    r = aftn_procedure_receive(p, &a);
    for (size_t i = 0; i < r.answer_count; i++) {
        aftn_service_write(&r.answers[i], &out);
        if (aftn_service_read(buf_view(&out)).kind != r.answers[i].kind)
            abort();
        buf_reset(&out);
    }
    aftn_write(&m, AFTN_IA5, &out);
    if (a.form == AFTN_WHOLE && !out.error &&
        (aftn_read(buf_view(&out), &arena, &again) < 0 || !slice_eq(again.text, m.text)))
        abort();
    buf_free(&out);
    arena_free(&arena);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice good = SLICE_LIT("\1BIA0001\r\n\2CH\r\n\3");
    struct slice inputs[] = {slice_make(data, size), good}, frame = SLICE_NONE;
    struct aftn_framer framer = {size % 2 ? AFTN_ITA2 : AFTN_IA5};
    struct aftn_procedure p;

    aftn_procedure_init(&p, &(struct aftn_agreement){"BIA", "IBA", 4}, 0);
    for (size_t i = 0; i < 2; i++) {
        while (inputs[i].len && (frame = aftn_framer_take(&framer, &inputs[i])).p)
            receive(&p, frame);
    }
    if (!slice_eq(frame, good))
        abort();
    return 0;
}
