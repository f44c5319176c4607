/* SPDX-License-Identifier: Apache-2.0 */
/* Changes to a decoded envelope, for the copy that goes on after a redirection or an expansion. A
 * list that is changed gets new items in the arena, so the envelope it came from stays as it is.
 * Results: X4_OK, X4_ENOMEM, and the errors of ber_encode(). */
#pragma once

#include "mts/envelope.h"

/* Replaces or adds a standard extension. value: as for mts_extension_get(); NULL removes it. */
int mts_extension_set(struct ber_list *extensions, int number, const void *value,
                      struct arena *arena);
/* Records a passage in the trace, and in the internal trace among the extensions. begun: the
 * object was made by this MTA, so the last internal element is of this passage. */
int mts_record_passage(const struct mts_passage *passage, bool begun, struct ber_list *trace,
                       struct ber_list *extensions, struct arena *arena);
/* Encodes a value into the arena. */
int mts_encode(const struct ber_type *type, const void *value, struct arena *arena,
               struct slice *out);
/* The first eight bits, which are all that indicators define. */
uint8_t mts_first_bits(const struct ber_bits *bits);
/* Gives a list a further item, zeroed. NULL: out of memory. */
void *mts_list_append(struct ber_list *list, size_t item_size, struct arena *arena);
