/* SPDX-License-Identifier: Apache-2.0 */
/* Body parts are written as streams, which strict encoding does not see. The dump does. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/show/show.h"

/* Does the dump mark anything in this content, as malformed or as outside its constraints? */
static inline bool has_marks(struct slice content)
{
    bool quoted = false, found = false;
    struct buf text;

    buf_init(&text, content.len * 256 + 65536);
    ipm_dump(content, 0, 0, &text);
    for (size_t i = 0; i + 1 < text.len && !found; i++) {
        quoted ^= text.p[i] == '"';
        found = !quoted && text.p[i] == '!' && text.p[i + 1] == '!';
    }
    buf_free(&text);
    return found;
}
