/* SPDX-License-Identifier: Apache-2.0 */
#include "base/slice.h"

#include "base/ascii.h"

#include <stdlib.h>

bool slice_eq_nocase(struct slice a, struct slice b)
{
    if (a.len != b.len)
        return false;
    for (size_t i = 0; i < a.len; i++) {
        if (a.p[i] != b.p[i] && ascii_lower(a.p[i]) != ascii_lower(b.p[i]))
            return false;
    }
    return true;
}

const uint8_t *slice_find(struct slice s, struct slice part)
{
    return s.p && part.p ? memmem(s.p, s.len, part.p, part.len) : NULL;
}

char *slice_strdup(struct slice s)
{
    char *copy = malloc(s.len + 1);

    if (!copy)
        return NULL;
    if (s.len)
        memcpy(copy, s.p, s.len);
    copy[s.len] = '\0';
    return copy;
}

struct slice slice_trim(struct slice s, const char *characters)
{
    while (s.len && s.p[0] && strchr(characters, s.p[0]))
        s = slice_from(s, 1);
    while (s.len && s.p[s.len - 1] && strchr(characters, s.p[s.len - 1]))
        s.len--;
    return s;
}

struct slice slice_take_until(struct slice *s, char mark)
{
    const uint8_t *at = s->len ? memchr(s->p, mark, s->len) : NULL;
    const struct slice taken = slice_sub(*s, 0, at ? (size_t)(at - s->p) : s->len);

    *s = at ? slice_from(*s, taken.len + 1) : SLICE_NONE;
    return taken;
}
