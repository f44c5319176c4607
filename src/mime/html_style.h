/* SPDX-License-Identifier: Apache-2.0 */
/* The part of CSS that matters when HTML is rendered as plain text, because it hides words or
 * changes their meaning. Private to mime/. */
#pragma once

#include "base/slice.h"

enum html_trait {
    HTML_UNDISPLAYED = 1 << 0,
    HTML_INVISIBLE = 1 << 1,
    HTML_TRANSPARENT = 1 << 2,
    HTML_FLAT = 1 << 3,    /* it has no height, */
    HTML_CLIPPED = 1 << 4, /* and what does not fit is not shown */
    HTML_TINY = 1 << 5,    /* its letters have no size */
    HTML_STRUCK = 1 << 6,
    HTML_RAISED = 1 << 7,
    HTML_LOWERED = 1 << 8,
    HTML_BLOCK = 1 << 9,
    HTML_INLINE = 1 << 10,
    HTML_BOX = 1 << 11,    /* it stands apart within its line, */
    HTML_PADDED = 1 << 12, /* or has room beside it */
    HTML_OVERRIDE = 1 << 13,
    HTML_RIGHT_TO_LEFT = 1 << 14,
    HTML_KEEPS_BLANKS = 1 << 15,
    HTML_ARRANGES = 1 << 16, /* its children stand apart */
    HTML_UNUSUAL = 1 << 17,  /* it has a property that is not known to be harmless */
    HTML_SYMBOLS = 1 << 18,  /* its font: see html_font.h */
    HTML_WINGDINGS = 1 << 19,
    HTML_PICTURES = 1 << 20,
    HTML_CAPPED = 1 << 21, /* as HTML_FLAT, by its greatest height */
    HTML_HIDING = HTML_UNDISPLAYED | HTML_INVISIBLE | HTML_TRANSPARENT | HTML_FLAT | HTML_CAPPED |
                  HTML_CLIPPED | HTML_TINY,
    HTML_FONTS = HTML_SYMBOLS | HTML_WINGDINGS | HTML_PICTURES,
};

struct html_style {
    unsigned traits, stated; /* of the latter it is known whether it has them */
    unsigned lifted;         /* of HTML_HIDING, those that some rule may take away */
    char numbering;          /* of a list, as the attribute "type" has it, or '*'; 0: not stated */
    bool is_relative;        /* its size is to that of its parent */
    uint64_t size;           /* of its letters, as a hash; 0: not stated */
};

/* Rules for one tag, class or identifier. Of others, and of those for certain media, it is only
 * noted which elements they may make unusual, or show. */
enum { HTML_RULES = 256 };
struct html_sheet {
    struct html_rule {
        uint64_t tag, name; /* hashes; 0: any */
        bool is_id;
        struct html_style style;
    } rules[HTML_RULES];
    size_t count;
    bool has_more;
    unsigned lifted; /* by those further rules */
};

/* Of a name in any case; never 0. */
uint64_t html_hash(struct slice name);
/* "display: none; color: red" overrules what the style has. */
void html_style_read(struct slice declarations, struct html_style *style);
/* Likewise the attributes of the tag "font", which may be empty. */
void html_style_font(struct slice face, struct slice size, struct html_style *style);
/* The same for two elements only if their letters have the same size. */
uint64_t html_style_size(const struct html_style *style, uint64_t of_parent);
void html_sheet_read(struct slice css, struct html_sheet *sheet);
/* Returns how often it went through a rule. */
size_t html_sheet_apply(const struct html_sheet *sheet, uint64_t tag, struct slice classes,
                        struct slice id, struct html_style *style);
