/* SPDX-License-Identifier: Apache-2.0 */
/* HTML as a sequence of characters and tags, read through a window. Comments, declarations,
 * scripts, styles and the title are passed over. Private to mime/. */
#pragma once

#include "ipm/pieces.h"

enum { HTML_WINDOW = 16 * 1024, HTML_NAME_MAX = 15, HTML_VALUE_MAX = 4096 };

enum html_attribute { HTML_HREF, HTML_ALT, HTML_STYLE, HTML_CLASS, HTML_START, HTML_ATTRIBUTES };
enum html_token { HTML_END, HTML_CHARACTER, HTML_OPENING, HTML_CLOSING };

struct html_value {
    uint8_t octets[HTML_VALUE_MAX];
    size_t len;
};

/* It begins zeroed but for the source. */
struct html_reader {
    const struct ipm_source *source;
    int error;                    /* of reading, which ends the tokens */
    uint32_t code;                /* of a character */
    char name[HTML_NAME_MAX + 1]; /* of a tag, in lower case */
    struct html_value values[HTML_ATTRIBUTES];
    uint8_t window[HTML_WINDOW];
    struct slice rest; /* of the window */
    uint64_t read;
};

enum html_token html_next(struct html_reader *r);
/* Of the last tag; empty if it has none, or one that is too long. */
struct slice html_attribute(const struct html_reader *r, enum html_attribute which);
/* The character that "&name;" stands for; 0: none that we know. */
uint32_t html_entity(struct slice name);
