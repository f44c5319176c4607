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
/* Decodes the value of the extension extended-subject, and gives its text in UTF-8. Any error but
 * X4_ENOMEM means that the value is malformed. */
int ipm_extended_subject(struct slice value, struct arena *arena, struct slice *out);

/* Returns the octets of an EXTERNAL whose encoding can hold a TLV; else they are absent. */
struct slice ipm_external_octets(const struct ber_external *external);

/* Returns a new decoder for a text of this type. sets are the parameters of a general text. */
struct text_decoder ipm_text_decoder(enum ipm_extended type, const struct ber_list *sets);

/* In dots; *out stays if it is malformed. X4_ENOMEM. */
int ipm_oid_text(struct slice oid, struct arena *arena, const char **out);
/* A string of all octets but the NULs, which would hide what follows them; NULL: no memory. */
const char *ipm_string(struct slice in, struct arena *arena);

/* Text in arena, as UTF-8; absent stays absent, also when memory runs out. */
struct slice ipm_text(struct slice in, enum charset upper, struct arena *arena);
/* A list of GraphicStrings, joined by the separator. */
struct slice ipm_joined(const struct ber_list *strings, char separator, struct arena *arena);
