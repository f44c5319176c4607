/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that EDIFACT or XML data can be sent in the encoding that it declares. */
#pragma once

#include "ipm/open/declared_encoding.h"

struct ua_encoding_check {
    struct ipm_declared_encoding declared;
    char problem[320]; /* names the character and the fix; empty if the data fits */
};

/* For a text that is to be converted from UTF-8 to the declared encoding. */
struct ua_encoding_check ua_check_text_encoding(struct slice utf8);
/* For a file whose bytes are sent unchanged. */
struct ua_encoding_check ua_check_file_encoding(struct slice octets);
/* Returns true if the text has ESC, SO or SI, which switch the character set in general text. */
bool ua_has_set_switch(struct slice text);
