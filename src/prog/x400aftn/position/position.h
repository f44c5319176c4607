/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's half of the control position (Doc 9880 4.2.6): the cases that need a person, the
 * search and export of the journal, and the operator's commands.
 *
 * People never speak to the gateway. x400d checks their rights, and hands their requests to
 * requests.c, which polls for them. cases.c keeps the cases beside the journal, actions.c says what
 * can be done about each, and commands.c does it in one transaction with the note that it is done.
 * Read cases.h first. */
#pragma once

#include "prog/x400aftn/channel/channel.h"

struct mtcu_result;

/* These two are called within the journal's transaction for the entry, which has its serial. The
 * first is for every conversion in either direction, also one without cases, because it follows
 * distress messages and their acknowledgements. The second is for struct channel_user. */
int position_note(const struct gateway *g, const struct journal_entry *entry,
                  const struct mtcu_result *r);
int position_fault(const struct gateway *g, enum channel_fault fault,
                   const struct journal_entry *entry, const char *words);

/* For struct channel_user. */
enum channel_case position_case_state(const struct gateway *g, int64_t serial);
int position_move_case(const struct gateway *g, int64_t from, int64_t to);
int position_resolve_case(const struct gateway *g, int64_t serial);

/* Ends the wait for one distress message whose time is over, with a case if an acknowledgement is
 * missing. Returns X4_ENOTFOUND if there is none. It may wait for other gateways. */
int position_watch_distress(const struct gateway *g);
/* A thread that answers x400d's requests until g->stop becomes readable. */
void position_keep_answering(const struct gateway *g);
/* A thread that indexes and sweeps the journal (text_index.h), until the same. */
void position_keep_indexing(const struct gateway *g);
