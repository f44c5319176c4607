/* SPDX-License-Identifier: Apache-2.0 */
/* Contents as JSON for the Administrator; web/src/mail.d.ts describes it. Any input gives a result,
 * also the mere beginning of a content. NULL: out of memory. */
#pragma once

#include "ipm/open/open.h"

#include <jansson.h>

enum ua_syntax {
    UA_ANY, /* an IPM if it reads as one, else plain BER */
    UA_IPM, /* however malformed */
    UA_APDU,
};
/* A list of TreeNode, parents before their children. length: of the whole that in begins. */
json_t *ua_tree(struct slice in, uint64_t length, enum ua_syntax syntax, int64_t now_ms);
/* A Reading. now_ms decides the century of its times. */
json_t *ua_reading(struct slice content, int64_t now_ms);
/* A string; null if it has none, or is not interpersonal. */
json_t *ua_subject(struct slice content);
bool ua_is_interpersonal(struct slice content);

struct ua_part {
    const struct ipm_opened_part *part;
    size_t index; /* in its body, 0 the first */
};

/* By the path that a Reading and ipm_show() give: "2", or "2.1" within a forwarded message. The
 * parts of a notification are those of the message that it returns. X4_ENOTFOUND: there is none. */
int ua_find_part(struct slice content, const char *path, struct arena *arena, struct ua_part *out);
/* As ipm_extract(), by such a path. */
int ua_extract(struct slice content, const char *path, struct arena *arena, const char **name,
               struct ipm_source *octets);
