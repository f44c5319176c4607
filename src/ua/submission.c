/* SPDX-License-Identifier: Apache-2.0 */
/* Makes identifiers, checks subjects, and chooses body parts. */
#include "ua/submission.h"

#include "base/error.h"
#include "base/json.h"
#include "ipm/open/interchange.h"
#include "ipm/open/open.h"
#include "ipm/open/vda.h"
#include "ipm/write/write.h"
#include "oraddr/charset.h"
#include "text/ascii_text.h"
#include "text/utf8.h"
#include "ua/encoding_check.h"

#include <sys/random.h>
#include <time.h>
#include <unistd.h>

void ua_new_identifier(char text[UA_IDENTIFIER_MAX + 1])
{
    uint32_t chance[2] = {0, 0};
    time_t now = time(NULL);
    struct tm tm;

    gmtime_r(&now, &tm);
    if (getrandom(chance, sizeof(chance), 0) < 0) {
        chance[0] = (uint32_t)getpid();
        chance[1] = (uint32_t)clock();
    }
    snprintf(text, UA_IDENTIFIER_MAX + 1, "%04d%02d%02d%02d%02d%02dZ-%08X%08X", tm.tm_year + 1900,
             tm.tm_mon + 1, tm.tm_mday, tm.tm_hour, tm.tm_min, tm.tm_sec, chance[0], chance[1]);
}

bool ua_is_identifier(const char *text)
{
    return or_text_is_printable(slice_str(text)) && strlen(text) <= UA_IDENTIFIER_MAX;
}

bool ua_subject_fits(const char *subject)
{
    struct slice rest = slice_str(subject);

    for (int n = 0; n < UA_SUBJECT_MAX && rest.len > 0; n++)
        utf8_next(&rest);
    return rest.len == 0;
}

bool ua_subject_is_teletex(const char *subject)
{
    struct spelling_cost cost;
    struct buf spelt;

    buf_init(&spelt, SPELLING_GROWTH * slice_str(subject).len + 1);
    cost = spelling_write(slice_str(subject), CHARSET_T61, spelt.max, &spelt);
    buf_free(&spelt);
    return cost.lost == 0;
}

struct ipm_new_part ua_text_part(struct slice utf8, enum ua_text_origin origin)
{
    const struct ipm_source text = ipm_source_of(&utf8);
    struct ipm_new_part part = {.kind = IPM_PART_TEXT, .data = utf8};
    struct ipm_interchange_head head;
    const struct ua_encoding_check check = ua_check_text_encoding(utf8);
    const bool is_convertible = check.declared.set != CHARSET_NONE && !*check.problem;

    part.is_data = vda_is_file(&text);
    if (ipm_interchange_head(&text, &head) || !(head.is_one || check.declared.is_xml))
        return part;
    part.is_data = head.is_one; /* XML parsers accept the usual CR LF. */
    part.sets = 1u << CHARSET_ASCII | 1u << CHARSET_UTF8;
    if (origin == UA_TYPED && is_convertible && !text_is_ascii(utf8))
        part.sets = 1u << check.declared.set;
    /* In a general text body part, ESC, SO and SI would switch the character set, so such data is
     * sent as a file. */
    if (!text_is_ascii(utf8) && ua_has_set_switch(utf8))
        return (struct ipm_new_part){
            .kind = IPM_PART_FILE, .data = utf8, .name = "interchange.edi"};
    return part;
}

int ua_set_forwarded_kind(struct ipm_new_part *part)
{
    struct ipm_opened content;
    struct arena arena;
    int error;

    arena_init(&arena, UA_ARENA_MAX);
    error = ipm_open_slice(part->data, &arena, &content);
    part->kind = content.ipn ? IPM_PART_NOTIFICATION : IPM_PART_MESSAGE;
    arena_free(&arena);
    return content.edi || content.is_signed ? X4_ESYNTAX : error;
}

int ua_envelope_line(json_t *envelope, int64_t length, struct buf *out)
{
    json_object_set_new(envelope, "content-length", json_integer(length));
    x4_json_print(envelope, out);
    buf_u8(out, '\n');
    return out->error;
}
