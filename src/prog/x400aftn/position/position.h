/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's part of the control position (Doc 9880 4.2.6): the cases that an operator must
 * review, journal search and export, and operator commands.
 *
 * Operators never connect to the gateway. x400d checks their rights and queues their requests, and
 * requests.c polls for them. cases.c stores the cases with the journal, and actions.c defines the
 * actions, of which obstacles.c withholds those that cannot work at present. commands.c executes an
 * action and records its completion in one transaction. Read cases.h first. */
#pragma once

#include "prog/x400aftn/channel/channel.h"

struct mtcu_result;
struct position_case;

/* Both functions are called within the entry's journal transaction, after its serial has been
 * assigned. position_note() must be called for every conversion in either direction, even without
 * cases, because it tracks distress messages and their acknowledgements. position_fault()
 * implements channel_user.fault(). */
int position_note(const struct gateway *g, const struct journal_entry *entry,
                  const struct mtcu_result *r);
int position_fault(const struct gateway *g, enum channel_fault fault,
                   const struct journal_entry *entry, const char *words);

/* Encodes the alarm notice for a case (unreported.h). A repeated call gives the same octets, so the
 * MTA recognizes a repeated transfer. */
int position_encode_alarm_notice(const struct gateway *g, const struct position_case *c,
                                 struct arena *arena, struct slice *apdu, const char **mts_id);

/* Callbacks of struct channel_user. */
enum channel_case position_case_state(const struct gateway *g, int64_t serial);
int position_move_case(const struct gateway *g, int64_t from, int64_t to);
int position_resolve_case(const struct gateway *g, int64_t serial);

/* Processes one distress message whose deadline has passed, and opens a case if an acknowledgement
 * is missing. Returns X4_ENOTFOUND if no deadline has passed. It may block while querying other
 * gateways. */
int position_watch_distress(const struct gateway *g);
/* A thread that answers x400d's requests until g->stop becomes readable. */
void position_keep_answering(const struct gateway *g);
/* A thread that indexes the journal and deletes expired entries (text_index.h), until g->stop
 * becomes readable. */
void position_keep_indexing(const struct gateway *g);

/* The callbacks doubt(), limit_doubt(), renew_doubt() and close_doubt() of struct channel_user. */
int position_doubt(const struct gateway *g, enum channel_fault fault, struct journal_span span,
                   const char *words, int64_t *case_id);
int position_limit_doubt(const struct gateway *g, int64_t case_id, int64_t last);
int position_renew_doubt(const struct gateway *g, int64_t *case_id);
int position_close_doubt(const struct gateway *g, int64_t case_id, const char *how);
