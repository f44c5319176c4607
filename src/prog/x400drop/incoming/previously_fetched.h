/* SPDX-License-Identifier: Apache-2.0 */
/* Recognises the entries that another client has fetched from a provider's mailbox.
 *
 * Some clients leave fetched mail in the mailbox. Those orders have been processed already, so they
 * must not appear in "in". Our own interrupted fetches get the same retrieval status, so we claim
 * entries on disk just before we fetch them. A fetched entry without a claim is another client's.
 *
 * If a provider reports no retrieval status, the entries of our first listing count as fetched. */
#pragma once

#include "prog/x400drop/mailbox/mailbox.h"

/* Creates or loads the record of previously fetched entries. Call this with the first page of each
 * pass through the mailbox, before fetching anything. */
int previously_fetched_update(struct drop *d, const json_t *first_page, bool has_more);
/* Claims the entries that are about to be fetched. If that fails, it sets their errors. */
void previously_fetched_claim(struct drop *d, struct fetch *all, size_t count);
/* Drops the claim on an entry that has been deleted. */
void previously_fetched_release(struct drop *d, const json_t *listed);
bool is_previously_fetched(const struct drop *d, const json_t *listed);
