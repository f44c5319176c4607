/* SPDX-License-Identifier: Apache-2.0 */
/* The settings that control the conversion between Internet mail and X.400.
 * internet/mixer/configured fills them from the configuration. Zero is the default for every
 * option. */
#pragma once

#include "mts/common.h"

struct address_map;

enum mixer_attachments { MIXER_ATTACH_FTBP, MIXER_ATTACH_BP14, MIXER_ATTACH_MIME };

struct mixer_settings {
    const struct address_map *map; /* the gateway's addresses, tables, aliases and relay rules */
    const char *domain;            /* the gateway's Internet domain */
    struct mts_identity own;       /* the gateway's MTA identity */
    /* maximum X.400 content size in either direction; 0 is unlimited */
    uint64_t max_content;

    /* Settings for mail to X.400. */
    enum mixer_attachments attachments;
    bool strict;          /* nest body parts as in RFC 2157 instead of flattening them */
    bool no_extra_fields; /* omit rfc-822-field-list from headings */
    bool utf8_text;       /* peers accept UTF-8 general-text; otherwise it is sent as a file */
    bool keep_signed;     /* carry multipart/signed unchanged in an ia5-text (RFC 1496) */
    bool full_trace;      /* add a trace element for every Received field */
    bool relayed_as_ipm;  /* convert "relayed" and "expanded" DSNs to messages, not reports */
    /* Authentication-Results fields from this host are copied into the field list. */
    const char *authentication_host;

    /* Settings for mail to the Internet. */
    int label_limit; /* drop-labels-up-to, see mts_may_drop() */
    bool all_x400_headers;
    bool heading_comments; /* add telephone numbers and "Reply requested" after addresses */

    /* The character set assumed for unlabelled text that is not UTF-8. NULL means windows-1252. */
    const char *fallback_charset;
};
