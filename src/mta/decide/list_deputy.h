/* SPDX-License-Identifier: Apache-2.0 */
/* A list as the deputy of its own members. The copy of a member who is away comes back to the list,
 * which is no failure as long as another member takes the message. */
#pragma once

#include "mta/work/work.h"

/* For a recipient that has been redirected to a list which has the message already. False: all
 * members lead back to the list, so nobody has it. */
bool mta_list_deputy_has_taker(struct mta_work *work, uint32_t recipient,
                               const struct conf_object *list);
/* The list is being expanded for this recipient. */
void mta_list_deputy_note_expansion(struct mta_work *work, uint32_t recipient,
                                    const struct conf_object *list);
/* For a recipient that is the list or leads to it, and may be a member's copy whose histories 1984
 * P1 has dropped. True: the list has counted on members elsewhere, so the recipient has failed. */
bool mta_list_deputy_fail_unnamed(struct mta_work *work, uint32_t recipient,
                                  const struct conf_object *list);
