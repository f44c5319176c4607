/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the first character that contradicts a declared encoding (encoding_check.h). */
#include "ua/encoding_check.h"

#include "base/error.h"
#include "text/ascii_text.h"
#include "text/control.h"
#include "text/iso2022.h"

#include <stdio.h>

enum { ASCII_END = 0x80, C1_END = 0xa0 };

struct character_name {
    char text[96];
};

bool ua_has_set_switch(struct slice text)
{
    return text.len && (memchr(text.p, ESC, text.len) || memchr(text.p, SHIFT_OUT, text.len) ||
                        memchr(text.p, SHIFT_IN, text.len));
}

/* Names the first character of a UTF-8 text that the set lacks, or its first invalid byte. The name
 * is empty if there is neither. */
static struct character_name first_outside(struct slice utf8, enum charset set)
{
    struct character_name name = {""};

    for (struct slice rest = utf8; rest.len && !*name.text;) {
        const size_t at = utf8.len - rest.len;
        uint8_t octets[UTF8_MAX];
        uint32_t code;

        if (!utf8_take(&rest, &code)) {
            snprintf(name.text, sizeof(name.text), "the byte 0x%02X at offset %zu", utf8.p[at], at);
        } else if (code >= ASCII_END && !charset_encode(code, set, octets)) {
            const int len = (int)utf8_write(text_is_control(code) ? '?' : code, octets);

            snprintf(name.text, sizeof(name.text), "'%.*s' (U+%04X) at offset %zu", len,
                     (const char *)octets, code, at);
        }
    }
    return name;
}

/* ISO 8859 has no characters in this range. The Windows code pages have dashes and quotes there. */
static struct character_name first_windows_byte(struct slice octets)
{
    struct character_name name = {""};

    for (size_t at = 0; at < octets.len && !*name.text; at++) {
        if (octets.p[at] >= ASCII_END && octets.p[at] < C1_END)
            snprintf(name.text, sizeof(name.text),
                     "the byte 0x%02X (U+%04X in Windows-1252) at offset %zu", octets.p[at],
                     charset_windows_1252(octets.p[at]), at);
    }
    return name;
}

/* Does nothing if the character's name is empty. */
static void explain(struct ua_encoding_check *check, const char *fault,
                    struct character_name character, const char *fix)
{
    const char *alternative = check->declared.is_xml
                                  ? ", or use UTF-8 and declare encoding=\"UTF-8\""
                                  : ", or use UTF-8 and declare UNOW";

    if (*character.text)
        snprintf(check->problem, sizeof(check->problem), "declares %s, %s %s; %s%s",
                 check->declared.name, fault, character.text, fix,
                 check->declared.set == CHARSET_UTF8 ? "" : alternative);
}

/* Reads the declaration. Returns true if the characters have to be examined. */
static bool begin_check(struct slice data, struct ua_encoding_check *check)
{
    const struct ipm_source source = ipm_source_of(&data);

    *check->problem = '\0';
    if (ipm_declared_encoding(&source, &check->declared) || !*check->declared.name)
        return false;
    if (check->declared.is_utf16) {
        snprintf(check->problem, sizeof(check->problem),
                 "declares UTF-16, but is not in UTF-16; use UTF-8 and declare encoding=\"UTF-8\"");
        return false;
    }
    return !text_is_ascii(data);
}

struct ua_encoding_check ua_check_text_encoding(struct slice utf8)
{
    struct ua_encoding_check check;

    if (!begin_check(utf8, &check) || check.declared.set == CHARSET_UTF8)
        return check;
    if (check.declared.set == CHARSET_NONE || ua_has_set_switch(utf8))
        explain(&check, "to which x400d cannot convert", first_outside(utf8, CHARSET_ASCII),
                "encode the data yourself and attach it");
    else
        explain(&check, "which lacks", first_outside(utf8, check.declared.set),
                "replace that character");
    return check;
}

struct ua_encoding_check ua_check_file_encoding(struct slice octets)
{
    static const char lacks[] = "which does not allow", replace[] = "replace that character";
    struct ua_encoding_check check;

    if (!begin_check(octets, &check) || check.declared.set == CHARSET_NONE)
        return check;
    if (check.declared.set == CHARSET_UTF8) {
        explain(&check, lacks, first_outside(octets, CHARSET_UTF8), "convert the file to UTF-8");
    } else if (check.declared.set == CHARSET_ASCII) {
        explain(&check, lacks, first_outside(octets, CHARSET_ASCII), replace);
    } else if (!utf8_valid(octets)) {
        explain(&check, lacks, first_windows_byte(octets), replace);
    } else {
        explain(&check, "but is in UTF-8, and the declared encoding lacks",
                first_outside(octets, check.declared.set),
                "replace that character and convert the file");
        if (!*check.problem)
            explain(&check, "but uses UTF-8 for", first_outside(octets, CHARSET_ASCII),
                    "convert the file to the declared encoding");
    }
    return check;
}
