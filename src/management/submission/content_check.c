/* SPDX-License-Identifier: Apache-2.0 */
/* Compares a submitted content with its declared content type (content_check.h). */
#include "management/submission/content_check.h"

#include "base/limits.h"
#include "ipm/open/open.h"
#include "mts/content_type.h"

enum { CHECKED_MAX = 16 * 1024 };

void content_check_begin(struct content_check *check, const json_t *envelope)
{
    const int64_t type =
        mts_content_type_number_of_text(x4_json_text_or(envelope, "content-type", "p22"));

    buf_init(&check->beginning, CHECKED_MAX);
    if (type == MTS_CONTENT_P2 || type == MTS_CONTENT_P22)
        check->expected = CONTENT_INTERPERSONAL;
    else if (type == MTS_CONTENT_EDI)
        check->expected = CONTENT_EDI;
}

void content_check_add(struct content_check *check, struct slice octets)
{
    if (check->expected != CONTENT_UNCHECKED)
        buf_slice(&check->beginning, slice_sub(octets, 0, CHECKED_MAX - check->beginning.len));
}

static bool is_mismatch(const struct content_check *check)
{
    const struct slice octets = buf_view(&check->beginning);
    const bool is_whole = octets.len < CHECKED_MAX;
    struct ipm_opened opened;
    struct arena arena;
    int error;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    if (is_whole)
        error = ipm_open_slice(octets, &arena, &opened);
    else
        error = ipm_open_beginning(octets, &arena, &opened);
    if (!error && (opened.edi != NULL) != (check->expected == CONTENT_EDI))
        error = X4_ESYNTAX;
    arena_free(&arena);
    if (error == X4_EAGAIN)
        return is_whole;
    return error && error != X4_ENOMEM && error != X4_ELIMIT;
}

json_t *content_check_warnings(const struct content_check *check)
{
    if (check->expected == CONTENT_UNCHECKED || check->beginning.error || !is_mismatch(check))
        return NULL;
    return json_pack(
        "[o]",
        json_sprintf("content: not a BER-encoded %s, so recipients may be unable to read it. "
                     "To send a text or a file, use POST /api/v1/mail/send of x400-admin, "
                     "or set content-type to unidentified",
                     check->expected == CONTENT_EDI ? "EDI message (X.435)"
                                                    : "interpersonal message (X.420)"));
}
