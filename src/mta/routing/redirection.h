/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps a recipient's redirection history, and finds loops in it (R3.3). Also finds the default
 * recipient for an unknown name. */
#pragma once

#include "mta/config/lists.h"
#include "mts/envelope.h"

struct mta;

enum { MTA_REDIRECTIONS = 16 }; /* limit per recipient; more count as a loop */

#define MTA_REDIRECTION_LOOP "the redirections form a loop"

/* Sets *out to the recipient's history with one more step, which has the recipient's present name.
 * A history that cannot be read is replaced. Returns X4_OK or X4_ENOMEM. */
int mta_redirection_record(const struct mts_recipient *recipient,
                           enum mts_redirection_reason reason, int64_t now_ms, struct arena *arena,
                           struct ber_list *out);

/* Returns 1 if mail with this history must not go on to the name, 0 if it may, or X4_ENOMEM.
 * is_copy means that a recipient has already kept the message. */
int mta_redirection_loops(const struct directory *directory, const struct ber_list *history,
                          const struct or_name *to, bool is_copy, struct arena *arena);

/* Sets *out to the address of the default recipient for an unknown name, or to NULL. Returns X4_OK
 * or X4_ENOMEM. */
int mta_default_recipient(const struct mta *mta, const struct or_address *unknown,
                          const char **out);
