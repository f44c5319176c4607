/* SPDX-License-Identifier: Apache-2.0 */
/* Message identifiers on both sides (RFC 2156 4.6.3, 4.7.3). What crosses and comes back has the
 * same octets, whatever its length: threads and receipts depend on it.
 *
 * Results are in the arena. Errors: X4_ENOMEM, those of the memory. */
#pragma once

#include "ipm/ipm.h"
#include "ipm/types/types.h"
#include "mixer/mixer.h"

/* id: with or without < >. */
int mixer_id_to_x400(const struct mixer *m, struct slice id, struct ipm_id *out);

/* *out: with < >; printing ASCII that fits into a line. */
int mixer_id_to_internet(const struct mixer *m, const struct ipm_identifier *id, const char **out);

/* An X.400 reply mostly names its parent alone, but mail programs thread by all of References
 * (RFC 5322 3.6.4). id: with or without < >. *references: empty if none are known. */
int mixer_note_thread(const struct mixer *m, struct slice id, struct slice references);
int mixer_find_thread(const struct mixer *m, struct slice id, struct slice *references);

/* A Message-ID, with < >, for what has none: the same for the same seed and number. */
int mixer_made_message_id(const struct mixer *m, struct slice seed, unsigned number,
                          const char **out);
/* Likewise an MTS identifier of our domain. seed: the mail's digest; number: 0, or that of a blind
 * copy. This is a stored format: by it a later release finds what an earlier one has sent. */
enum { MIXER_BLIND_COPIES = 10 };
int mixer_made_mts_id(const struct mixer *m, struct slice seed, unsigned number,
                      struct mts_identifier *out);
/* The ENVID, not yet as xtext, by which a DSN finds the X.400 message. */
int mixer_envelope_id(const struct mixer *m, const struct mts_identifier *id, const char **out);
