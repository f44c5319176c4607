/* SPDX-License-Identifier: Apache-2.0 */
/* The journal holds a copy of every message received or sent on the circuit, with the action taken
 * and its AFTN and AMHS identifiers (Doc 9880 4.2.1.8 to 4.2.1.11, and 4.3.1). Its entries are rows
 * of state.db, numbered from 1 without gaps, and expire after journal-retention.
 *
 * A message and all its effects are written in one transaction: its entry, the channel's sequence
 * numbers, and the resulting queue entries for the MTA and the centre. A crash therefore preserves
 * all of them or none. Any thread may call these functions. */
#pragma once

#include "aviation/aftn/procedure.h"
#include "gateway/state/sql.h"

/* The values of the next two enums are stored in the database, so they must not change. */
enum journal_direction {
    JOURNAL_IN,  /* received from the circuit, or injected by an operator */
    JOURNAL_OUT, /* sent to the circuit */
    /* An APDU from the MTA that produced no AFTN message. `octets` holds the start of the APDU. */
    JOURNAL_AMHS,
};
enum journal_state {
    JOURNAL_DONE,
    JOURNAL_OPEN, /* The MTA or the centre has not accepted the message yet. */
    /* The circuit failed during transmission. The message is resent as a new entry. */
    JOURNAL_BROKEN,
    JOURNAL_SET_ASIDE, /* The message was never confirmed, and is not resent automatically. */
};

struct journal_entry {
    int64_t serial, time_ms;
    enum journal_direction direction;
    enum journal_state state;
    struct aftn_id id;
    struct slice octets; /* the message as transmitted; parse it with aftn_read() */
    struct slice action; /* a human-readable description of what was done */
    struct slice origin; /* "181030 AAAAMHAA" */
    struct slice mts_id, ipm_id;
    /* Identify the message that a receipt or report refers to. */
    struct slice subject_origin, subject_mts_id;
    int64_t cause;      /* the entry that it answers, repeats or corrects, or 0 */
    bool is_conversion; /* This is the first entry of a conversion, so an answer may refer to it. */
    /* The entry's number is part of the channel's sequence, so journal_find() can find it. */
    bool is_counted;
};

/* Each destination has a queue. The centre has two, so that an SS message does not wait behind a
 * long series of repetitions. */
enum destination {
    JOURNAL_MTA,
    JOURNAL_AFTN,
    JOURNAL_AFTN_DISTRESS,
    /* Entries that the centre's TCP has yet to acknowledge (channel/in_flight.c). The octets of a
     * queue entry are the digest and the envelope of its APDU, or empty for a message of the
     * gateway's own. */
    JOURNAL_IN_FLIGHT,
    /* Distress that was sent on probation (channel/unproven.c). The octets are the APDU's digest.
     */
    JOURNAL_UNPROVEN,
    JOURNAL_QUEUES
};

struct queue_entry {
    int64_t serial; /* the journal entry that caused this queue entry, or 0 */
    int64_t time_ms;
    struct slice octets; /* an APDU, or an AFTN message without its number */
    struct slice action; /* the action to record in the journal when the message is sent */
};

/* The entries whose serials are greater than `after`, up to and including `last`. */
struct journal_span {
    int64_t after, last;
};

/* What the channel procedures have shown about the circuit. channel/outage.c stores it. */
struct journal_outage {
    bool is_silent, is_overdue, is_looped;
    bool is_until_midnight; /* The overdue number came from yesterday's totals. */
    int64_t case_id;        /* the case that lists the messages in doubt, or 0 */
    /* the newest entry that the centre has named, its number, and when it was first named */
    int64_t received, received_number, reported_ms;
    int64_t complaint_ms; /* when the centre last reported its last received number */
};

/* The channel state that is stored with the entries. A failed transaction leaves it unchanged. */
struct journal_head {
    int64_t last; /* the serial of the newest entry */
    struct aftn_procedure procedure;
    struct journal_outage outage;
    bool is_closed;   /* An operator has closed the channel. */
    bool is_mta_away; /* The alarm for an unreachable MTA has been raised. */
    struct {
        int64_t first, length; /* `first` is the position of the oldest queue entry. */
    } queues[JOURNAL_QUEUES];
    int64_t unconfirmed; /* the entry that is being written or waits for its ACK, or 0 */
    /* The digest of the APDU that the unconfirmed entry belongs to. If it is all zeros, the entry
     * is the first one in the queue unconfirmed_destination. */
    uint8_t unconfirmed_apdu[32];
    enum destination unconfirmed_destination;
    /* The identity of the current input file, and how many of its frames are already in the
     * journal. */
    int64_t file_mark, file_frames;
    int64_t confirmations; /* the number of outbound messages completed since startup; not stored */
};

enum {
    JOURNAL_MEMORY = 16 * MIB, /* the arena limit for reading and converting one message */
};

struct journal;

int journal_open(const struct gateway *g, const struct aftn_agreement *agreed, struct journal **out,
                 struct why *why);
void journal_close(struct journal **journal);

/* ---- reading --------------------------------------------------------------------------------- */

/* Reads the first result of a query that begins with JOURNAL_SELECT. Expired entries remain in the
 * table for a while. The condition JOURNAL_LIVE excludes them, and requires JOURNAL_NOW() as
 * parameter ?1. */
int journal_select(struct state *s, struct sql sql, struct arena *arena, struct journal_entry *out);
#define JOURNAL_SELECT "SELECT * FROM journal WHERE "
#define JOURNAL_LIVE   "ifnull(expires_ms > ?1, true)"
#define JOURNAL_NOW(g) SQL_INT(journal_expiry_time(g))
/* Returns the current time for expiring entries, cases, plans and memos. It differs from the wall
 * clock after that has jumped. */
int64_t journal_expiry_time(const struct gateway *g);

struct journal_head journal_head(struct journal *j);
/* Returns X4_ENOTFOUND if the entry has expired, so a backward scan can stop at that point. */
int journal_get(struct journal *j, int64_t serial, struct arena *arena, struct journal_entry *out);
/* Finds the newest entry with this sequence number. */
int journal_find(struct journal *j, enum journal_direction direction, unsigned number,
                 struct arena *arena, struct journal_entry *out);
/* Reads the oldest entry of a queue. Returns X4_ENOTFOUND if the queue is empty. */
int journal_peek(struct journal *j, enum destination to, struct arena *arena,
                 struct queue_entry *out);
int journal_get_queued(struct journal *j, enum destination to, int64_t position,
                       struct arena *arena, struct queue_entry *out);
/* Returns the serial of the oldest entry that the centre has yet to confirm, or 0. */
int64_t journal_oldest_unconfirmed(struct journal *j);
/* Returns X4_OK if a message of the APDU with this digest is in the queue, or X4_ENOTFOUND. */
int journal_find_apdu(struct journal *j, enum destination queue, struct slice apdu);
/* Finds the first message of the span that was sent to the centre, and of which no copy has been
 * sent or queued for the same addressees. Channel checks are skipped, and so is distress that the
 * MTA still has. */
int journal_next_unrepeated(struct journal *j, struct journal_span span, struct arena *arena,
                            struct journal_entry *out);
bool journal_has_copy(struct journal *j, const struct journal_entry *entry);
/* Reads an entry of the MTA's queue, skipping the first `skipped` entries. Returns X4_ENOTFOUND
 * unless that entry is flushed within wait_ms. Only the thread that sends to the MTA may call
 * this. */
int journal_read_due(struct journal *j, int skipped, struct arena *arena, int64_t wait_ms,
                     struct queue_entry *out);
/* Returns the total length of the centre's two queues. */
int64_t journal_aftn_backlog(const struct journal_head *head);
/* Returns which of the centre's two queues to send from next. */
enum destination journal_aftn_queue(struct journal *j);
/* Waits up to wait_ms for a flushed queue entry, and returns true if there is one. JOURNAL_AFTN
 * means both of the centre's queues. */
bool journal_await_due(struct journal *j, enum destination to, int64_t wait_ms);
/* Wakes all threads that are waiting for a queue entry. */
void journal_wake(struct journal *j);

/* ---- writing --------------------------------------------------------------------------------- */

/* Begins a transaction, which includes this thread's other database writes and blocks all other
 * users of the database. The returned head may be modified until journal_end(). Transactions may be
 * nested, but not inside state_begin(). */
struct journal_head *journal_begin(struct journal *j);
/* Commits the transaction, unless `error` is set or a write has failed; it then returns that error.
 * Committed data survives a process crash. */
int journal_end(struct journal *j, int error);
/* Makes committed data survive a power failure, and releases its queue entries for sending. No
 * transaction may be open. */
int journal_flush(struct journal *j);
/* Calls journal_end() and journal_flush(). Only for the outermost transaction. */
int journal_end_durably(struct journal *j, int error);

/* The remaining functions require a transaction, and journal_end() returns their errors.
 * journal_put() assigns the next serial to an entry that has none. For an existing entry, it only
 * updates the state and the action. */
void journal_put(struct journal *j, struct journal_entry *entry);
/* Marks an open inbound entry as accepted by the MTA. Other entries are left unchanged. */
void journal_note_taken(struct journal *j, int64_t serial);
void journal_enqueue(struct journal *j, enum destination to, struct queue_entry queued);
/* Removes the oldest queue entry. */
void journal_dequeue(struct journal *j, enum destination to);
