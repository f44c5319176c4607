/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes a sender address that a reader would take for that of a local mailbox or list. */
#pragma once

#include "mta/config/lists.h"

struct mta;

/* Sets *out to the mailbox or list whose address the party has, apart from additional attributes,
 * the ADMD and the notation of the country. Sets it to NULL if there is none, if the party is in
 * the directory itself, or if its address is routed to a particular partner. X4_ENOMEM. */
int mta_find_imitated(struct mta *mta, const struct mta_party *party,
                      const struct conf_object **out);
