/* SPDX-License-Identifier: Apache-2.0 */
/* The difference of two snapshots, as a client of the API reads it. */
#pragma once

#include "base/json.h"
#include "conf/directory/directory.h"

/* NULL: out of memory, or what was printed is not JSON. */
static inline json_t *directory_diff_json(const struct directory *before,
                                          const struct directory *after)
{
    struct conf_diff *diff = conf_diff_new(before, after);
    struct buf text;
    json_t *list;

    if (!diff)
        return NULL;
    buf_init(&text, SIZE_MAX / 2);
    buf_u8(&text, '[');
    for (size_t i = 0; i < diff->count; i++) {
        buf_text(&text, i ? "," : "");
        conf_diff_print(diff, i, &text);
    }
    buf_u8(&text, ']');
    list = x4_json_parse(buf_view(&text));
    buf_free(&text);
    conf_diff_unref(diff);
    return list;
}
