/* SPDX-License-Identifier: Apache-2.0 */
/* Detects lists whose members all forward back to the list. The returning copies would be dropped
 * as duplicates, so the message would reach nobody and its originator would get no report. There
 * are two cases: the message returns without its histories, or the list is the forwarding recipient
 * of its own members. The recipient fails if no member accepts the message. */
#pragma once

#include "mta/work/work.h"

#define MTA_MEMBERS_LEAD_BACK                                                                      \
    "the list's members forward back to it, so the message may not have reached anyone"

/* ---- list_loop.c ----------------------------------------------------------------------------- */

/* If all members of the list are behind one connector within our domain, records that the list has
 * sent the message to that connector. */
void mta_list_claim_route(struct mta_work *work, uint32_t recipient,
                          const struct conf_object *list);
/* If the message has returned to the list without its history, and may have reached no member,
 * fails the recipient as a loop and returns true. */
bool mta_list_end_hidden_loop(struct mta_work *work, uint32_t recipient,
                              const struct conf_object *list);
/* The same for a recipient for which the list makes no new copy. This applies only to a message
 * that was admitted under R2.6j. */
bool mta_list_end_fruitless_revisit(struct mta_work *work, uint32_t recipient,
                                    const struct conf_object *list);

/* ---- list_deputy.c --------------------------------------------------------------------------- */

/* A member may forward its mail to the list, so that the member's copy returns to the list. This is
 * not a failure as long as another member accepts the message. Returns false if all members forward
 * back to the list. */
bool mta_list_deputy_has_taker(struct mta_work *work, uint32_t recipient,
                               const struct conf_object *list);
/* Returns true if the mail of at least one member ends at this MTA. */
bool mta_list_has_local_taker(struct mta_work *work, const struct conf_object *list);
/* Returns true if an earlier transaction has expanded the list for this message. */
bool mta_list_was_expanded(struct mta_work *work, uint32_t recipient,
                           const struct conf_object *list);
/* Records that the originator has exempted this party from all lists. */
void mta_list_claim_exempted(struct mta_work *work, const struct mta_party *party);
/* Records that the list is being expanded for this recipient. */
void mta_list_deputy_note_expansion(struct mta_work *work, uint32_t recipient,
                                    const struct conf_object *list);
/* Checks a recipient that is the list or forwards to it, and that may be a member's copy whose
 * histories were dropped by 1984 P1. If only members at other MTAs could still accept the message,
 * fails the recipient and returns true. */
bool mta_list_deputy_fail_unnamed(struct mta_work *work, uint32_t recipient,
                                  const struct conf_object *list);
