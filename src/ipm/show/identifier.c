/* SPDX-License-Identifier: Apache-2.0 */
/* The text form of an IPM identifier (identifier.h). */
#include "ipm/show/identifier.h"

#include "base/error.h"
#include "base/limits.h"
#include "oraddr/charset.h"
#include "text/charset.h"
#include "text/transfer.h"

/* Returns true if --in-reply-to can reconstruct the identifier from its text. */
static bool can_be_typed(struct slice local, const char *user, struct arena *arena)
{
    enum { LOCAL_MAX = 64 };
    const bool resembles_address = slice_find(local, SLICE_LIT(" of ")) && slice_count(local, '=');
    struct or_name parsed;

    if (!local.len || local.len > LOCAL_MAX || !or_text_is_printable(local))
        return false;
    if (resembles_address || slice_trim(local, " ").len != local.len)
        return false;
    return !user || or_name_parse(slice_str(user), arena, &parsed, NULL) == X4_OK;
}

/* An irregular identifier is followed by its encoding, so that a reply can quote it exactly. */
void ipm_show_identifier(const struct ipm_identifier *id, unsigned indent, struct buf *out)
{
    enum { ENCODING_MAX = 1024 };
    uint8_t digits[2 * ENCODING_MAX];
    const char *user = NULL;
    struct arena arena;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (id->user && !or_address_absent(&id->user->address))
        user = or_address_text(&id->user->address, OR_TEXT_A, &arena);
    utf8_put_safe(id->user_relative_identifier, indent, out);
    if (user)
        buf_printf(out, " of %s", user);
    if (id->raw.len <= ENCODING_MAX && !can_be_typed(id->user_relative_identifier, user, &arena)) {
        buf_text(out, " #");
        buf_append(out, digits, base64_write(id->raw, digits));
    }
    arena_free(&arena);
}
