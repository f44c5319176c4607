/* SPDX-License-Identifier: Apache-2.0 */
/* Converts contents and envelopes to JSON for the web console (see the types in web/src/mail.d.ts):
 * as a readable message, as a tree of BER values, or only the subject. It also extracts body parts
 * for download. Any input produces a result, even a truncated content. NULL means that memory has
 * run out. */
#pragma once

#include "ipm/open/interchange.h"

#include <jansson.h>

enum ua_syntax {
    UA_ANY, /* an IPM if it can be parsed as one, otherwise plain BER */
    UA_IPM, /* an IPM, however malformed it is */
    UA_APDU,
};
/* Returns a list of TreeNode, with parents before their children. The input may be truncated;
 * length is the full length of the value. */
json_t *ua_tree(struct slice in, uint64_t length, enum ua_syntax syntax, int64_t now_ms);
/* Returns the content as the API's type DecodedMessage. now_ms determines the century of two-digit
 * years. */
json_t *ua_reading(struct slice content, int64_t now_ms);
/* Returns the subject as a string, or JSON's null if the content is not interpersonal or has
 * none. */
json_t *ua_subject(struct slice content);
bool ua_is_interpersonal(struct slice content);
/* Adds the members "military" and "signature" of a Reading, if the content has them. */
void ua_put_military(json_t *out, const struct ipm_opened *c, int64_t now_ms, struct arena *arena);
/* Returns the fields of a parsed EDI content (X.435), or NULL if edi is NULL. */
json_t *ua_edi_json(const struct edim_opened *edi);

struct ua_part {
    const struct ipm_opened_part *part;
    size_t index; /* the position in the enclosing body, starting at 0 */
    size_t count; /* of the parts in that body */
};

/* Finds a body part by the path that a Reading and ipm_show() give: "2", or "2.1" within a
 * forwarded message. The parts of a notification are those of the message that it returns. Returns
 * X4_ENOTFOUND if there is no such part. */
int ua_find_part(struct slice content, const char *path, struct arena *arena, struct ua_part *out);
/* Moves *found from the part at found_path to the part at path, without opening the content again.
 * Returns false, and changes nothing, unless both parts are in the same body. */
bool ua_find_sibling(struct ua_part *found, const char *found_path, const char *path);

struct ua_download {
    const char *name;
    struct ipm_verbatim data; /* has a charset only for a text */
};
/* Extracts a body part with ipm_extract_verbatim(). */
int ua_extract(const struct ua_part *found, struct arena *arena, struct ua_download *out);
