/* SPDX-License-Identifier: Apache-2.0 */
/* Builds paths, safe file names and identifiers. */
#include "prog/x400drop/core/path.h"

#include "base/ascii.h"
#include "base/buf.h"
#include "base/words.h"
#include "os/clock/clock.h"
#include "text/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

enum { SAFE_NAME_MAX = 128, ENDING_MAX = 16 };

struct path path_of(const char *format, ...)
{
    struct path path;

    FORMAT_ARGUMENTS(path.text, sizeof(path.text), format);
    return path;
}

struct path safe_name(const char *name)
{
    struct slice rest = slice_str(name);
    struct path plain = {"_"};

    for (size_t len = 0; rest.len > 0; len++) {
        const uint32_t code = utf8_next(&rest);
        const uint8_t c = code < 0x80 ? (uint8_t)code : '_';
        const bool is_safe_punctuation = len > 0 && strchr(".-", c);
        const bool is_safe = ascii_is_alpha(c) || ascii_is_digit(c) || is_safe_punctuation;

        plain.text[len] = (char)(is_safe ? c : '_');
        /* Shorten a long name in the middle, because its extension shows the file type. */
        if (len + 1 == SAFE_NAME_MAX - ENDING_MAX && rest.len > ENDING_MAX)
            rest = slice_from(rest, rest.len - ENDING_MAX);
    }
    return plain;
}

bool name_ends_in(const char *name, const char *ending)
{
    return ending && strlen(name) >= strlen(ending) &&
           strcasecmp(name + strlen(name) - strlen(ending), ending) == 0;
}

bool name_is_temporary(const char *name)
{
    return *name == '.' || name_ends_in(name, "~") ||
           words_index(".tmp|.temp|.part|.partial|.filepart|.crdownload|.uploading",
                       strrchr(name, '.')) >= 0;
}

static const char digits[] = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

bool is_id(const char *text)
{
    return strspn(text, digits) == ID_LENGTH && text[ID_LENGTH] == '\0';
}

struct path new_id(void)
{
    enum { TIME_DIGITS = 9, BASE = 32 };
    uint64_t now = (uint64_t)clock_wall_ms();
    uint64_t random_bits;
    struct path id = {""};

    if (getentropy(&random_bits, sizeof(random_bits)))
        abort(); /* Without randomness, two files could get the same id. */
    for (size_t i = TIME_DIGITS; i-- > 0; now /= BASE)
        id.text[i] = digits[now % BASE];
    for (size_t i = TIME_DIGITS; i < ID_LENGTH; i++, random_bits /= BASE)
        id.text[i] = digits[random_bits % BASE];
    return id;
}
