/* SPDX-License-Identifier: Apache-2.0 */
/* Concatenates the primitive values of a body (body_sample.h). Tags and lengths are left out, so
 * the form of the lengths and the segmentation of strings make no difference. */
#include "ipm/open/body_sample.h"

#include "ipm/open/skim.h"

#include <string.h>

enum { END_OF_CONTENTS = 2 };

/* Removes the next header from *body, and returns the value if that is primitive. A SET holds
 * parameters or a heading, and is skipped, because an encoder may reorder its members and add
 * default values. */
static struct slice next_value(struct slice *body)
{
    struct ber_header header;
    struct ber_tlv set;
    struct slice value;

    if (body->p[0] == 0) {
        *body = slice_from(*body, END_OF_CONTENTS);
        return SLICE_NONE;
    }
    if (ber_header(*body, &header) || header.tag == BER_T_SET) {
        if (!skim_next(body, &set))
            *body = SLICE_NONE;
        return SLICE_NONE;
    }
    *body = slice_from(*body, header.header_len);
    if (header.constructed)
        return SLICE_NONE;
    value = slice_sub(*body, 0, header.len < body->len ? (size_t)header.len : body->len);
    *body = slice_from(*body, value.len);
    return value;
}

size_t ipm_body_sample(struct slice beginning, uint8_t to[IPM_BODY_SAMPLE_MAX])
{
    struct ber_tlv heading;
    size_t len = 0;

    if (!skim_enter(&beginning, BER_CONTEXT(0)) || !skim_next(&beginning, &heading))
        return 0;
    while (beginning.len > 0 && len < IPM_BODY_SAMPLE_MAX) {
        const struct slice value = slice_sub(next_value(&beginning), 0, IPM_BODY_SAMPLE_MAX - len);

        if (value.len > 0)
            memcpy(to + len, value.p, value.len);
        len += value.len;
    }
    return len;
}
