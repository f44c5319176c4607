/* SPDX-License-Identifier: Apache-2.0 */
/* Packs a file into the type of body part that a partner expects, without changing its bytes. It
 * implements "send-as" for x400drop and the mail API. ipm_extract_verbatim() unpacks the file. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/source/source.h"
#include "text/charset.h"

#define UA_SEND_AS_VALUES "text|ia5|file|binary|x435"
#define UA_NOT_TEXT                                                                                \
    "sending the file as text would lose control characters; use send-as: file or binary"

struct ua_file {
    const char *send_as; /* one of UA_SEND_AS_VALUES */
    const char *name;
    const struct ipm_source *octets; /* must outlive the part */
    enum charset set; /* the label of a text that is not ASCII; CHARSET_NONE to detect it */
};

/* Returns X4_EUNSUPP (see UA_NOT_TEXT) if the recipient would not get the same bytes. */
int ua_pack_file(struct ua_file file, struct arena *arena, struct ipm_new_part *out);
