/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the encoding that data declares for itself, in an EDIFACT syntax identifier or an XML
 * declaration. The recipient's parser obeys that declaration and not the label of the body part,
 * so recoding such data corrupts it. */
#pragma once

#include "ipm/source/source.h"
#include "text/charset.h"

struct ipm_declared_encoding {
    char name[41];    /* such as "UNOC" or "ISO-8859-1"; empty if the data declares nothing */
    enum charset set; /* CHARSET_NONE if we cannot write that encoding */
    bool is_xml;
    /* Such a declaration is false, since it was readable as ASCII. The StringWriter of .NET
     * declares UTF-16, however its string is encoded later. */
    bool is_utf16;
};

/* Only declarations in an ASCII-compatible encoding are found. Errors from read() are passed on. */
int ipm_declared_encoding(const struct ipm_source *data, struct ipm_declared_encoding *out);
