/* SPDX-License-Identifier: Apache-2.0 */
/* The strings and parameters that describe a body part. Private to ipm/. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/types/names.h"
#include "ipm/types/types.h"
#include "text/decoder.h"

enum { IPM_NESTING_MAX = 16 /* forwarded messages inside of each other that are shown */ };

/* Sets the members of *out that the parameters of a file have; X4_ENOMEM. */
int ipm_file_describe(const struct ipm_file_parameters *p, struct arena *arena,
                      struct ipm_part *out);
/* The only error is X4_ENOMEM. */
int ipm_extensions_read(const struct ber_list *list, struct arena *arena,
                        struct ipm_extensions *out);
/* In dots; *out stays if it is malformed. X4_ENOMEM. */
int ipm_oid_text(struct slice oid, struct arena *arena, const char **out);
/* A string of all octets but the NULs, which would hide what follows them; NULL: no memory. */
const char *ipm_string(struct slice in, struct arena *arena);

/* Text in arena, as UTF-8; absent stays absent, also when memory runs out. */
struct slice ipm_text(struct slice in, enum charset upper, struct arena *arena);
/* A list of GraphicStrings, joined by the separator. */
struct slice ipm_joined(const struct ber_list *strings, char separator, struct arena *arena);
