/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the encoding that EDIFACT and XML data declare (declared_encoding.h). */
#include "ipm/open/declared_encoding.h"

#include "base/ascii.h"
#include "base/error.h"
#include "ipm/open/interchange.h"

#include <stdio.h>

enum { HEAD = 256 };

/* Ignores case and punctuation, so that "iso_8859-1" equals "ISO 8859-1". */
static bool is_same_name(const char *a, const char *b)
{
    for (;; a++, b++) {
        a += strspn(a, " -_");
        b += strspn(b, " -_");
        if (ascii_lower((uint8_t)*a) != ascii_lower((uint8_t)*b))
            return false;
        if (!*a)
            return true;
    }
}

static enum charset set_named(const char *name)
{
    for (enum charset set = CHARSET_ASCII; set < CHARSET_COUNT; set++) {
        if (set != CHARSET_T61 && is_same_name(name, charset_name(set)))
            return set;
    }
    return is_same_name(name, "latin1") ? CHARSET_8859_1 : CHARSET_NONE;
}

/* A declaration without an encoding means UTF-8 (XML 1.0, 4.3.3). */
static void read_xml_declaration(char *head, struct ipm_declared_encoding *out)
{
    static const char bom[] = "\xef\xbb\xbf", opening[] = "<?xml", attribute[] = "encoding";
    const char *name;
    size_t len = 0;

    if (strncmp(head, bom, strlen(bom)) == 0)
        head += strlen(bom);
    if (strncmp(head, opening, strlen(opening)) != 0)
        return;
    head[strcspn(head, ">")] = '\0';
    name = strstr(head, attribute);
    name = name ? name + strlen(attribute) : "UTF-8";
    name += strspn(name, " \t\r\n=\"'");
    while (ascii_is_alnum((uint8_t)name[len]) || name[len] == '-' || name[len] == '_')
        len++;
    snprintf(out->name, sizeof(out->name), "%.*s", (int)len, name);
    out->set = set_named(out->name);
    out->is_xml = true;
    out->is_utf16 = slice_starts_with_nocase(slice_str(out->name), SLICE_LIT("UTF-16"));
}

int ipm_declared_encoding(const struct ipm_source *data, struct ipm_declared_encoding *out)
{
    struct ipm_interchange_head interchange;
    char head[HEAD + 1] = "";
    int error = ipm_interchange_head(data, &interchange);

    *out = (struct ipm_declared_encoding){.set = CHARSET_NONE};
    if (error)
        return error;
    if (interchange.level) {
        snprintf(out->name, sizeof(out->name), "UNO%c", interchange.level);
        /* UNOY means ISO 10646, which in practice is UTF-8. */
        out->set = interchange.level == 'Y' ? CHARSET_UTF8 : ipm_interchange_set(interchange.level);
        return X4_OK;
    }
    error = ipm_source_read(data, 0, head, data->len < HEAD ? (size_t)data->len : HEAD);
    if (!error)
        read_xml_declaration(head + interchange.lead, out);
    return error;
}
