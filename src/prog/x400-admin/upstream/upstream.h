/* SPDX-License-Identifier: Apache-2.0 */
/* The side of x400-admin that is a client: of x400d, and of the consoles of the peers, which are
 * the other MTAs that its configuration names.
 *
 * However many browsers there are, x400d is asked for its state only once a second, by the poller.
 * The poller fills the feed from which the browsers read (live_feed.h), keeps the accounts up to
 * date, and delivers the audit events. It owns two more threads: one follows the events of x400d,
 * and one checks the peers. Requests on behalf of a person are made by the thread of that person's
 * connection (call.h). This room also ends the sessions that are over, and has x400d store
 * preferences and used one-time codes. Read status_poller.c first. */
#pragma once

#include "prog/x400-admin/common/common.h"
#include "prog/x400-admin/upstream/call.h"

/* ---- status_poller.c ------------------------------------------------------------------------- */

/* Sets console->poller, and returns after the first poll. Returns false if a thread cannot be
 * started; poller_stop() must follow all the same. */
bool poller_start(struct console *console);
/* Set console->stopping first. */
void poller_stop(struct poller **poller);
bool poller_mta_is_up(const struct poller *poller);
/* Brings the next poll forward, because somebody has changed something. */
void poller_hurry(struct poller *poller);
/* These count the browsers that read the feed. While there is none, the poller does not fetch the
 * lists of connectors and associations, so adding a reader waits briefly for a fresh poll. */
void poller_add_reader(struct poller *poller);
void poller_remove_reader(struct poller *poller);

/* ---- the poller's other threads, which run until the console stops --------------------------- */

void *follow_events(void *console);
void *monitor_peers(void *console);
/* Sleeps until clock_ms() has reached until_ms. Returns false if the console stops. */
bool poller_sleep(struct poller *poller, int64_t until_ms);
/* Takes the reference of observed, an ObservedPeer. index is the peer's position in the
 * configuration, and the first calls must come in that order. */
void poller_set_peer(struct poller *poller, size_t index, json_t *observed);

/* ---- account_sync.c -------------------------------------------------------------------------- */

/* Asks x400d for the accounts, and ends the sessions of those that have changed or gone. */
void account_sync_fetch(struct console *console, struct api_result *result);
/* Has x400d store the Api.AccountNotes of an account. Takes the reference of notes. */
void account_sync_put_notes(struct console *console, const char *dn, json_t *notes,
                            struct api_result *result);
/* Uses up the one-time codes up to this step, here and for the other consoles of the MTA. Returns
 * false if they were used up already. */
bool account_sync_spend_code(struct console *console, const char *dn, const char *secret,
                             int64_t step);
/* Ends the sessions whose time is up or whose account has changed. */
void account_sync_sweep_sessions(struct console *console);
/* Ends one session, with an event. The caller saves the state file. */
void account_sync_end_session(struct console *console, const char *key, const char *why);
/* If x400d is known to have no account, returns the command that makes one, as a JSON string.
 * Otherwise it returns NULL. */
json_t *account_sync_first_account_hint(struct console *console);
