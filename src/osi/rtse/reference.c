/* SPDX-License-Identifier: Apache-2.0 */
/* Builds and compares the identifiers of session connections and activities, by which RTSE finds an
 * interrupted transfer again. Peers encode the same identifier in different ways, so only its text
 * is compared. */
#include "osi/rtse/reference.h"

#include "base/error.h"
#include "ber/ber.h"

enum { HEADER = 2 };

struct rt_reference rt_reference_of(struct slice octets)
{
    struct rt_reference r = {.present = slice_present(octets) && octets.len <= LIMIT_SESSION_REF};

    r.len = r.present ? (uint8_t)octets.len : 0;
    if (r.len)
        memcpy(r.octets, octets.p, r.len);
    return r;
}

struct rt_reference rt_reference_make(uint32_t tag, struct slice text)
{
    struct rt_reference r = {.present = slice_present(text)};

    if (!r.present)
        return r;
    text = slice_sub(text, 0, sizeof(r.octets) - HEADER);
    r.octets[0] = (uint8_t)tag;
    r.octets[1] = (uint8_t)text.len;
    if (text.len)
        memcpy(r.octets + HEADER, text.p, text.len);
    r.len = (uint8_t)(text.len + HEADER);
    return r;
}

struct slice rt_reference_octets(const struct rt_reference *r)
{
    return r->present ? slice_make(r->octets, r->len) : SLICE_NONE;
}

struct slice rt_reference_text(const struct rt_reference *r)
{
    const struct slice octets = rt_reference_octets(r);
    struct ber_tlv tlv;

    return octets.len && ber_single(octets, &tlv) == X4_OK && !tlv.constructed ? tlv.value : octets;
}

struct slice rt_connection_key(const struct rt_connection *c, uint8_t space[RT_CONNECTION_KEY])
{
    const struct slice parts[] = {rt_reference_text(&c->calling), rt_reference_text(&c->common),
                                  rt_reference_text(&c->additional)};
    size_t len = 0;

    if (!c->calling.present || parts[1].len == 0)
        return SLICE_LIT("");
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        space[len++] = (uint8_t)parts[i].len;
        if (parts[i].len)
            memcpy(space + len, parts[i].p, parts[i].len);
        len += parts[i].len;
    }
    return slice_make(space, len);
}

bool rt_connection_equal(const struct rt_connection *a, const struct rt_connection *b)
{
    uint8_t of_a[RT_CONNECTION_KEY], of_b[RT_CONNECTION_KEY];

    return slice_eq(rt_connection_key(a, of_a), rt_connection_key(b, of_b));
}
