/* SPDX-License-Identifier: Apache-2.0 */
/* The client side of x400-admin. It connects to x400d, and to the consoles of the peers (the other
 * MTAs in its configuration).
 *
 * The poller fetches x400d's state once a second, regardless of the number of browsers. It fills
 * the feed that the browsers read (live_feed.h), keeps the accounts up to date, and delivers the
 * audit events. It owns three more threads, which follow the events and the deliveries of x400d,
 * and check the peers. A user's requests are made on the thread of that user's connection (call.h).
 * This module also ends expired sessions, and stores preferences and used one-time codes in x400d.
 * Read status_poller.c first. */
#pragma once

#include "prog/x400-admin/common/common.h"
#include "prog/x400-admin/upstream/call.h"

/* ---- status_poller.c ------------------------------------------------------------------------- */

/* Sets console->poller, and returns after the first poll. Returns false if a thread cannot be
 * started; poller_stop() must still be called. */
bool poller_start(struct console *console);
/* Set console->stopping first. */
void poller_stop(struct poller **poller);
bool poller_mta_is_up(const struct poller *poller);
/* Triggers an early poll, after a request has changed the MTA's state. */
void poller_poll_soon(struct poller *poller);
/* These count the browsers that read the feed. While there is none, the poller does not fetch the
 * lists of connectors and associations, so adding a reader waits briefly for a fresh poll. */
void poller_add_reader(struct poller *poller);
void poller_remove_reader(struct poller *poller);

/* ---- the poller's other threads, which run until the console stops --------------------------- */

void *follow_events(void *console);
void *monitor_peers(void *console);
/* Sleeps until clock_ms() has reached until_ms. Returns false if the console stops. */
bool poller_sleep(struct poller *poller, int64_t until_ms);
/* Records the state of a peer, and takes ownership of "observed" (an ObservedPeer). index is the
 * peer's position in the configuration; the first calls must be made in that order. */
void poller_set_peer(struct poller *poller, size_t index, json_t *observed);

/* ---- account_sync.c -------------------------------------------------------------------------- */

/* Fetches the accounts from x400d, and ends the sessions of changed or removed accounts. */
void account_sync_fetch(struct console *console, struct api_result *result);
/* Stores the Api.AccountNotes of an account in x400d. Takes ownership of notes. */
void account_sync_put_notes(struct console *console, const char *dn, json_t *notes,
                            struct api_result *result);
/* Marks the one-time codes up to this time step as used, for all consoles of the MTA. Returns false
 * if they were already used. */
bool account_sync_spend_code(struct console *console, const char *dn, const char *secret,
                             int64_t step);
/* Ends the sessions that have expired or whose account has changed. */
void account_sync_sweep_sessions(struct console *console);
/* Ends one session and logs an event. The caller must save the state file. */
void account_sync_end_session(struct console *console, const char *key, const char *why);
/* If x400d is known to have no account, returns the command that creates one, as a JSON string.
 * Otherwise it returns NULL. */
json_t *account_sync_first_account_hint(struct console *console);
