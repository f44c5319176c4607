/* SPDX-License-Identifier: Apache-2.0 */
/* Parts of envelopes as JSON, in the forms of api/spec/types/mail.d.ts. The MTA describes what it
 * has stored with them, and a user agent what it was given. now decides the century of times. */
#pragma once

#include "mts/envelope.h"
#include "mts/label.h"

#include <jansson.h>

/* Milliseconds since 1970, or JSON's null. */
json_t *ua_time(struct slice utctime, int64_t now);
/* NULL: there were none. */
json_t *ua_redirections(const struct ber_list *extensions, int64_t now);
/* What a report says of one recipient. It takes over supplementary, the reporter's own words, which
 * may be NULL. */
json_t *ua_reported(const struct mts_reported_recipient *r, json_t *supplementary, int64_t now);
json_t *ua_mts_id(const struct mts_identifier *identifier);
/* The words of a marking; NULL: there is no label. */
json_t *ua_marking(struct mts_marking marking);
/* Adds a marking, in words and as a reply repeats it (mts_marking_field()). X4_ENOMEM. */
int ua_put_label(json_t *out, struct mts_marking marking, const struct ber_list *extensions,
                 struct arena *arena);
/* Adds the distribution lists that the object has passed. */
void ua_put_lists(json_t *out, const struct ber_list *extensions, bool of_report,
                  struct arena *arena, int64_t now);
/* Marks the description of a message as signed but not verified. */
void ua_put_signature(json_t *out);
