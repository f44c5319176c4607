/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway's single channel to its AFTN centre. It runs the procedures of
 * aviation/aftn/procedure.h on top of the journal and a medium, which is either a TCP connection
 * (tcp.c) or a pair of folders (files.c). It is independent of X.400: inbound messages are passed
 * to the callbacks of struct channel_user.
 *
 * One thread reads (receive.c), one acknowledges, and one sends the messages that are queued for
 * the centre. The sending thread and the threads of the MTA's associations take turns at sending
 * (turn.c, send.c, unconfirmed.c, in_flight.c). probation.c, outage.c and echo.c detect a circuit
 * that is connected but does not work, and impairment.c reports it. Any thread may call these
 * functions. */
#pragma once

#include "aviation/aftn/text.h"
#include "prog/x400aftn/journal/journal.h"

struct channel;

enum channel_fault {
    CHANNEL_UNREADABLE, /* an incomplete or unreadable message */
    /* An unreadable message was not relayed, and no repetition was requested. */
    CHANNEL_STRANDED,
    CHANNEL_CHARACTERS, /* A message contained octets that are not valid characters. */
    /* The centre is missing messages, but its request cannot be parsed. */
    CHANNEL_UNCLEAR_REQUEST,
    CHANNEL_FOR_OPERATOR,   /* a service message that an operator must handle */
    CHANNEL_SERVICE_HELD,   /* A service message for other stations was not relayed. */
    CHANNEL_NOT_IN_JOURNAL, /* The centre requested a message that cannot be repeated. */
    /* The centre still cannot read one of our messages after several repetitions. */
    CHANNEL_REJECTED,
    CHANNEL_UNANSWERED,  /* The centre is not acknowledging any messages. */
    CHANNEL_UNCONFIRMED, /* The circuit has failed with this message in flight. */
    /* Like CHANNEL_UNCONFIRMED, for the subsequent messages. They raise no separate alarm. */
    CHANNEL_ALSO_UNCONFIRMED,
    /* The MTA has bounced or deleted a message that the centre may have received. */
    CHANNEL_WITHDRAWN,
    CHANNEL_NUMBERS,      /* The sequence numbers are ambiguous, so messages may be missing. */
    CHANNEL_SILENCE,      /* A channel check is missing. */
    CHANNEL_NOT_RECEIVED, /* The centre's last received number is overdue. */
    CHANNEL_IN_DOUBT,     /* Messages were sent while the circuit was known to be failing. */
    CHANNEL_LOOPED,       /* The line returns our own output. */
    CHANNEL_MTA_AWAY,
    CHANNEL_RESTORED, /* The state directory has been copied or restored from a backup. */
};

enum channel_case {
    CHANNEL_CASE_NONE,
    CHANNEL_CASE_OPEN,
    CHANNEL_CASE_CLOSED,
    CHANNEL_CASE_RESENT, /* closed by an operator who has sent a copy of the message */
};

struct channel_user {
    /* Gets the gateway's own AFTN address. While it returns false, inbound messages are not
     * accepted. */
    bool (*address)(const struct gateway *g, char out[AFTN_ADDRESS + 1]);
    /* convert() and fault() are called within a journal transaction. convert() fills in the rest of
     * the entry, allocating from the arena. The entry passed to fault() may be NULL. */
    int (*convert)(const struct gateway *g, const struct aftn_message *m,
                   struct journal_entry *entry, struct arena *arena);
    int (*fault)(const struct gateway *g, enum channel_fault fault,
                 const struct journal_entry *entry, const char *words);
    /* Like fault(), for a case that lists the messages of `span` as in doubt. limit_doubt() ends
     * that list at the entry `last`. If an operator has already closed the case, it opens another
     * for the messages that were sent since. close_doubt() then returns X4_ESTATE. */
    int (*doubt)(const struct gateway *g, enum channel_fault fault, struct journal_span span,
                 const char *words, int64_t *case_id);
    int (*limit_doubt)(const struct gateway *g, int64_t case_id, int64_t last);
    /* While the outage lasts: if the case has been closed and later messages are in doubt, opens
     * another case for them, and updates *case_id. */
    int (*renew_doubt)(const struct gateway *g, int64_t *case_id);
    int (*close_doubt)(const struct gateway *g, int64_t case_id, const char *how);
    /* Returns true if the MTA has since bounced or deleted this entry's message, and false if that
     * is unknown. It may block. */
    bool (*is_withdrawn)(const struct gateway *g, const struct journal_entry *entry);

    /* The remaining callbacks concern messages in flight, and are called within a transaction.
     * sent() reports that the centre has confirmed the message of the APDU with this digest. */
    int (*sent)(const struct gateway *g, const struct journal_entry *entry, struct slice apdu,
                struct arena *arena);
    /* Reports that an operator has abandoned the message. `envelope` is the value that was passed
     * to channel_take_over(). */
    int (*given_up)(const struct gateway *g, const struct journal_entry *entry,
                    struct slice envelope, struct arena *arena);
    /* These look up the "unconfirmed" case of an entry, move it to the entry that repeats the
     * message, and close it after the confirmation. An entry need not have such a case. */
    enum channel_case (*case_state)(const struct gateway *g, int64_t serial);
    int (*move_case)(const struct gateway *g, int64_t from, int64_t to);
    int (*resolve_case)(const struct gateway *g, int64_t serial);
};

struct aftn_agreement channel_agreement(const struct gateway *g);
struct aftn_text_rules channel_text_rules(const struct gateway *g);

int channel_open(const struct gateway *g, struct journal *journal, const struct channel_user *user,
                 struct channel **out, struct why *why);
void channel_close(struct channel **channel);
/* The two thread functions, which run until g->stop becomes readable. */
void channel_keep_receiving(struct channel *c);
void channel_keep_sending(struct channel *c);
/* Takes ownership of a connection that was accepted on the "listen" socket. If it comes from the
 * centre, it replaces the current connection. */
void channel_accept(struct channel *c, int fd);
/* Reports whether the MTA has accepted an APDU, which may free queue space for the next inbound
 * message. */
void channel_note_transfer(struct channel *c, bool is_taken);

/* ---- messages from the MTA ------------------------------------------------------------------- */

int channel_check_up(struct channel *c, struct why *why);
/* Fails if mail would have to wait for the circuit, and x400d may not know that yet. */
int channel_check_impairment(struct channel *c, struct why *why);
/* Writes a message without its sequence number into an empty buffer. The queues and
 * channel_prepare() use this format. */
void channel_print(const struct channel *c, const struct aftn_message *m, struct buf *out);
enum channel_traffic { CHANNEL_ORDINARY, CHANNEL_SERVICE, CHANNEL_DISTRESS };
/* Waits for the turn, which is the exclusive right to send. Fails if the message had better wait in
 * the MTA. On success, the caller must release the turn with channel_end_turn(). */
int channel_take_turn(struct channel *c, enum channel_traffic traffic, struct why *why);
void channel_end_turn(struct channel *c);
/* Assigns a sequence number to the next message of the APDU with this digest, and adds it to the
 * journal. The caller must hold the turn. Once the centre has accepted or rejected the message, it
 * is counted as done in the APDU's row in "plans". The addressees of a rejected message are
 * appended to that row, each followed by a blank. The entry's new strings are allocated in the
 * arena. */
int channel_prepare(struct channel *c, struct journal_entry *entry, struct slice apdu,
                    struct arena *arena);
/* Flushes and sends a prepared entry, and returns X4_OK once the centre has accepted it. Call it
 * outside any transaction. */
int channel_transmit(struct channel *c, struct journal_entry entry, struct why *why);
/* On a file channel, waits until the centre has collected this entry's file, or the deadline. */
void channel_await_collection(const struct channel *c, int64_t serial, int64_t deadline);
/* Makes the gateway responsible for an APDU's only message, if the circuit is plain TCP, and is
 * busy. Call it in the same transaction as channel_prepare(). If it returns true,
 * call channel_write_ahead() instead of channel_transmit(). That function returns X4_OK once the
 * message is durable, without waiting for the centre; channel_user.sent() is called later. The
 * envelope is kept for a non-delivery report, and is empty for the gateway's own messages. */
bool channel_take_over(struct channel *c, struct slice envelope);
int channel_write_ahead(struct channel *c, const struct journal_entry *entry, struct why *why);

/* ---- operator commands; journal_head() has the sequence numbers ------------------------------ */

struct channel_status {
    bool is_up;
    bool is_on_probation;
    bool is_unanswered; /* No new message can be sent, even if the circuit is up. */
    bool is_looped;     /* The line returns our own output. */
    struct why problem; /* why the circuit is down */
};
struct channel_status channel_status(struct channel *c);
/* Returns why the circuit takes no new message although it is connected, or NULL. */
const char *channel_blockage(const struct channel *c, const struct channel_status *status);
/* Returns why mail should avoid the circuit even if it is up, or NULL. */
const char *channel_impairment(struct channel *c);
/* Fails if the circuit is down, or is connected but known not to carry messages to the centre. */
int channel_check_carrying(struct channel *c, struct why *why);
/* Fails if the disk of files-out is full. The channel's status does not show this, because the
 * channel reopens after each failed write. */
int channel_test_disk_space(const struct gateway *g, struct why *why);
/* Returns the serial of the oldest message that is still in files-out, or 0. */
int64_t channel_oldest_untaken(const struct channel *c);

/* Returns true from a restore until channel_catch_up() is called, or the inbound number is set. */
bool channel_has_stale_number(const struct channel *c);
/* Continues after the last message that x400d has from this channel. A time of 0 means that there
 * is none. */
int channel_catch_up(struct channel *c, unsigned number, int64_t received_ms, struct why *why);
/* Both changes are durable on return. A negative argument leaves that sequence number unchanged;
 * other values must be valid for the channel. `skipped` is the text of a case to open, or NULL. */
int channel_set_numbers(struct channel *c, int next_in, int next_out, const char *skipped,
                        struct why *why);
int channel_set_closed(struct channel *c, bool is_closed, struct why *why);
/* Queues a message for the centre, to be sent with a new sequence number. `cause` is the entry that
 * it answers or repeats, or 0. Returns X4_EINVAL if the message is invalid. Call journal_flush()
 * afterwards. */
int channel_enqueue(struct channel *c, const struct aftn_message *m, int64_t cause,
                    const char *action);
/* Converts a message as if it had arrived from the centre without a sequence number. Returns the
 * serial of its journal entry, whose action begins with `action`, or an error. Call journal_flush()
 * afterwards. */
int64_t channel_inject(struct channel *c, const struct aftn_message *m, int64_t cause,
                       const char *action, struct why *why);
/* Finds the first message for users in the span that was sent and has not been repeated, or returns
 * X4_ENOTFOUND. It advances the span past that message, and resets the arena. */
int channel_next_in_doubt(struct channel *c, struct journal_span *span, struct arena *arena,
                          struct journal_entry *entry);
bool channel_has_in_doubt(struct channel *c, struct journal_span span);
/* Within a transaction: passes all such messages to channel_enqueue() or channel_inject(). Returns
 * their count, or an error. */
int channel_resend(struct channel *c, struct journal_span span, bool into_amhs, const char *action);
