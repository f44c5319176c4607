/* SPDX-License-Identifier: Apache-2.0 */
/* Writes a text body part around octets that must not change, such as an EDI interchange. Nothing
 * is recoded, and line ends stay. ipm_verbatim() of ipm/open/interchange.h is the way back. */
#pragma once

#include "ipm/source/source.h"
#include "text/charset.h"

/* Finds the set that the octets are in: ASCII if they fit, else the one that an EDIFACT header
 * names, else UTF-8 if they are well-formed, else ISO 8859-1. */
int ipm_verbatim_set(const struct ipm_source *octets, enum charset *set);
/* Makes the TLV of the body part, for an IPM_PART_OTHER. With CHARSET_ASCII it is ia5-text,
 * whatever the octets are; with any other set it is general-text. */
int ipm_verbatim_text(const struct ipm_source *octets, enum charset set, struct arena *arena,
                      struct ipm_source *tlv);
