/* SPDX-License-Identifier: Apache-2.0 */
/* The stateless part of the conversion between Message-IDs and IPM identifiers (RFC 2156 4.7.3). It
 * is separate from internet/mixer/identifier.c, which uses the gateway's stored tables, because
 * x400d's search also needs this part. */
#include "internet/mixer/address/message_id.h"

#include "base/scan.h"
#include "internet/mixer/address/address.h"
#include "oraddr/charset.h"

#define HASHED "x4h."

enum { TAG_LEN = 16, TAGGED_END = sizeof("@.MHS") - 1 + TAG_LEN };
enum { ID_MAX = 975 }; /* the longest ID that fits on one line after "Original-Message-ID: " */

bool message_id_is_writable(struct slice id)
{
    return id.len > 0 && id.len <= ID_MAX && slice_is_visible(id) && !scan_has_any(id, "<>");
}

static bool is_local_identifier(struct slice text)
{
    return text.len <= MESSAGE_ID_LOCAL_MAX && or_text_is_printable(text);
}

struct slice message_id_without_brackets(struct slice id)
{
    return id.len >= 2 && id.p[0] == '<' && id.p[id.len - 1] == '>' ? slice_sub(id, 1, id.len - 2)
                                                                    : id;
}

static bool ends_in_mhs(struct slice id)
{
    return id.len > 4 && scan_is(slice_from(id, id.len - 4), "@MHS");
}

/* This accepts more than RFC 5322 allows, because real mail has such Message-IDs. */
bool message_id_is_from_internet(struct slice id)
{
    return message_id_is_writable(id) && id.len > 2 && memchr(id.p + 1, '@', id.len - 2) &&
           !memchr(id.p, ' ', id.len) && !ends_in_mhs(id);
}

bool message_id_is_short_digest(struct slice text)
{
    return text.len == MESSAGE_ID_SHORT_DIGEST &&
           scan_has_only(text, "abcdefghijklmnopqrstuvwxyz234567");
}

bool message_id_is_hashed(struct slice local)
{
    return local.len == strlen(HASHED) + MESSAGE_ID_LONG_DIGEST && slice_has_prefix(local, HASHED);
}

int message_id_to_local(struct slice id, struct arena *arena, struct slice *local)
{
    char hashed[sizeof(HASHED) + MESSAGE_ID_LONG_DIGEST] = HASHED;
    int error;

    *local = SLICE_NONE;
    error = message_id_is_from_internet(id) ? or_ascii_escape(id, arena, local) : X4_OK;
    if (error || (local->len > 0 && local->len <= MESSAGE_ID_LOCAL_MAX))
        return error;
    error = address_digest(id, MESSAGE_ID_LONG_DIGEST, hashed + strlen(HASHED));
    *local = arena_dup(arena, slice_str(hashed));
    return slice_present(*local) ? error : X4_ENOMEM;
}

/* This follows RFC 2156 4.7.3.2, except that RFC 5322 3.6.4 no longer allows quotes in a
 * Message-ID. An identifier that would need them is replaced by a digest. */
int message_id_spell(struct slice local, const struct or_name *name, const char *domain,
                     struct buf *out)
{
    const struct or_address *user =
        name && !or_address_absent(&name->address) ? &name->address : NULL;
    char digest[MESSAGE_ID_SHORT_DIGEST + 1] = "";
    int error;

    buf_slice(out, local);
    buf_u8(out, '*');
    error = user ? address_print_std(user, false, out) : X4_OK;
    if (!error && is_local_identifier(local) && out->len + 4 <= ID_MAX &&
        address_is_dot_atom(buf_view(out))) {
        buf_text(out, "@MHS");
    } else if (error != X4_ENOMEM && out->error != X4_ENOMEM) {
        if (user && error)
            buf_slice(out, user->raw);
        error = address_digest(buf_view(out), MESSAGE_ID_SHORT_DIGEST, digest);
        buf_reset(out);
        buf_printf(out, MESSAGE_ID_MADE "%s@%s", digest, domain);
    }
    return error ? error : out->error;
}

int message_id_add_tag(struct slice id, struct slice seed, struct buf *out)
{
    char tag[TAG_LEN + 1];
    const int error = address_digest(seed, TAG_LEN, tag);
    size_t domain = id.len;

    if (error)
        return error;
    while (domain > 0 && id.p[domain - 1] != '@')
        domain--;
    buf_printf(out, "%.*s%s.%.*s", SLICE_ARG(slice_sub(id, 0, domain)), tag,
               SLICE_ARG(slice_from(id, domain)));
    return out->error;
}

bool message_id_is_tagged(struct slice id)
{
    if (id.len <= TAGGED_END || id.p[id.len - TAGGED_END] != '@')
        return false;
    id = slice_from(id, id.len - TAGGED_END + 1);
    return scan_has_only(slice_sub(id, 0, TAG_LEN), SCAN_ALNUM) &&
           scan_is(slice_from(id, TAG_LEN), ".MHS");
}

/* RFC 2156 4.7.3.3 */
bool message_id_split(struct slice id, struct slice *local, struct slice *user)
{
    const bool is_tagged = message_id_is_tagged(id);
    struct slice left = slice_sub(id, 0, id.len - (is_tagged ? TAGGED_END : strlen("@MHS")));

    if (!(is_tagged || ends_in_mhs(id)) || !message_id_is_writable(id))
        return false;
    if (left.len > 2 && left.p[0] == '"' && left.p[left.len - 1] == '"')
        left = slice_sub(left, 1, left.len - 2);
    *local = slice_take_until(&left, '*');
    *user = left;
    return slice_present(left) && is_local_identifier(*local);
}
