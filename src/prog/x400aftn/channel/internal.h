/* SPDX-License-Identifier: Apache-2.0 */
/* Private definitions that the source files of the channel module share. */
#pragma once

#include "aviation/aftn/framer.h"
#include "base/list.h"
#include "base/probation.h"
#include "base/throttle.h"
#include "gateway/core/connection.h"
#include "prog/x400aftn/channel/channel.h"

#include <poll.h>
#include <stdatomic.h>

enum {
    CHANNEL_TICK_MS = 250,
    CHANNEL_POLL_MS = 20, /* the interval between checks for a TCP acknowledgement */
    CHANNEL_IN_FLIGHT_MAX = 32,
    /* the time that a status report needs to reach all cluster nodes */
    CHANNEL_SPREAD_MS = 3 * SECOND_MS,
    /* Every message that tests a new connection uses a sequence number. If a long outage used them
     * all, the centre could no longer request the messages that it has missed. */
    CHANNEL_TEST_BURST = 5,
    CHANNEL_TEST_PERIOD_MS = 10 * MINUTE_MS,
};
#define CHANNEL_IS_CLOSED                                                                          \
    (&(const struct why){"closed until an operator opens it", FAULT_CHANNEL_CLOSED})
#define CHANNEL_IS_LOOPED          "the line is looped back and returns our own messages"
#define CHANNEL_REPEATED           "repeated on request"
#define CHANNEL_FAILED_UNCONFIRMED "the circuit failed before the centre confirmed the message"

/* The operations of a channel's transport, which is TCP or files. All except stage(), write(),
 * unacknowledged() and is_window_full() are called by the receiving thread. */
struct medium {
    size_t size; /* the size of the medium's private state, c->link, which is initially zero */
    int (*open)(struct channel *c, struct why *why);
    /* Waits for input for up to CHANNEL_TICK_MS, or until c->wake is readable. Returns the number
     * of octets, X4_EAGAIN, 0 at the end of a file, or an error if the circuit is down. If `to` is
     * NULL, it only checks that the circuit is up. */
    int (*read)(struct channel *c, uint8_t to[PIECE], struct why *why);
    /* Files only. Called when all messages of a completely read file are durable. */
    int (*release)(struct channel *c, struct why *why);
    /* Optional. Prepares the output before its entry is committed, so that write() can be retried
     * without creating a duplicate. */
    int (*stage)(struct channel *c, struct slice octets, struct why *why);
    int (*write)(struct channel *c, int64_t serial, struct slice octets, struct why *why);
    /* TCP only. Returns the number of written bytes that the centre has not acknowledged, or -1. */
    int64_t (*unacknowledged)(const struct channel *c);
    /* TCP only. Returns true if written bytes are waiting for the centre's window to open. */
    bool (*is_window_full)(const struct channel *c);
    /* TCP only. Returns true if the centre has closed the connection without a reset. */
    bool (*is_closed_by_centre)(const struct channel *c);
    /* Optional. Reads pending input that close() would discard. Called until no input is left. */
    int (*drain)(struct channel *c, uint8_t to[PIECE]);
    void (*close)(struct channel *c);
    /* Optional. Frees the resources that the medium keeps between close() and the next open(). */
    void (*destroy)(struct channel *c);
};
extern const struct medium tcp_medium, files_medium;

/* The attempts to send the unconfirmed message since the gateway started; see unconfirmed.c. */
struct attempts {
    unsigned misses;
    int64_t test; /* the entry of the test message, or 0 */
    bool is_test_due, is_test_taken, has_alarmed;
    bool follows_repetition; /* The previous message was sent more than once. */
};

/* Output counters of the latest connection. TCP acknowledgements are only tracked on a plain
 * circuit (TCP without ACK). */
struct tcp_progress {
    unsigned connection;           /* counts the connections from 1 */
    int64_t written, acknowledged; /* in bytes */
    int64_t acknowledged_ms;       /* when "acknowledged" last grew */
    int64_t pending_since_ms;      /* the time since which pending output has made no progress */
    int64_t connected_ms;
    int64_t line_free_us;  /* when a line with line-speed will have carried all output */
    int64_t idle_since_ms; /* the time of the last write, or connected_ms */
};

/* Checks that keep a connection on probation from being closed as idle. */
struct keepalive {
    int64_t idle_limit_ms; /* how long the previous connection had been idle when it ended */
    int64_t sent_at;
    int64_t paused_until, pause_ms; /* after a connection has failed in spite of these checks */
};

/* The messages that a plain circuit has sent on probation. */
struct probation_doubt {
    int64_t after;       /* Entries up to this one are older, or an operator has dealt with them. */
    int64_t last_listed; /* the newest entry that a case has covered, or `after` */
    int64_t case_id;     /* that case, or 0 */
    /* the entries of the connection whose failure began the probation, until a case lists them */
    struct journal_span first_losses;
};

/* The state of probation.c, apart from the count of failures. */
struct stability {
    _Atomic int64_t probation_since; /* when the probation began, or 0 */
    atomic_bool has_failed_write;
    atomic_uint proven_connection; /* the latest plain connection that is known to have worked */
    /* the greatest age that a connection on probation has reached */
    _Atomic int64_t longest_failed_ms;
    /* Only the receiving thread uses the remaining members. */
    bool has_heard_centre, needs_opening_check; /* on this connection */
    struct probation_doubt doubt;
    int64_t next_check_at; /* rate limiter state for the check on a new connection */
    struct keepalive keepalive;
};

/* The in-memory state of the queue JOURNAL_IN_FLIGHT. */
struct in_flight {
    /* the connection on which the messages were written; 0 after a restart */
    atomic_uint connection;
    /* The end offset of each message in that connection's output, indexed by queue position. */
    _Atomic int64_t ends[CHANNEL_IN_FLIGHT_MAX];
    atomic_bool is_polled; /* The receiving thread checks for acknowledgements. */
    /* Only the thread that holds the turn to send may use the remaining members. */
    int64_t newest; /* the queue position of the most recently added message */
    /* the time of the next review of the messages' cases; 0 while the circuit works */
    int64_t list_at;
};

/* The in-memory state of the queue JOURNAL_UNPROVEN, for the thread that holds the turn to send. */
struct unproven {
    unsigned connection;    /* the connection of the latest turn; 0 after a restart */
    int64_t first_position; /* Earlier rows of the queue belong to connections that have failed. */
    int64_t next_repetition_at; /* rate limiter state */
};

/* The state of echo.c. The sending thread uses only the atomic members. */
struct echo {
    int64_t review_at;
    int64_t bytes_read;    /* channel.bytes_read at the last review */
    bool has_heard_echo;   /* since the last review */
    bool has_heard_centre; /* since the last echo */
    atomic_bool is_test_due;
    atomic_uint tested_connection; /* the connection of a line test since the last review, or 0 */
};

struct message_in_flight {
    struct journal_entry entry;
    /* The APDU's digest and envelope. Both are empty for a message of the gateway's own. */
    struct slice apdu, envelope;
};

struct channel {
    const struct gateway *gateway;
    struct journal *journal;
    const struct channel_user *user;
    const struct medium *medium;
    void *link;
    char name[sizeof("BIA/IBA")];
    enum aftn_format format;
    size_t heading_digits; /* the number of digits of the time in outbound headings */
    bool has_ack;
    bool is_plain; /* TCP without ACK */
    int64_t patience_ms;
    int64_t line_speed;      /* in bit/s, or 0 if it is unknown */
    int64_t slowest_byte_ms; /* the time that timeouts allow for each byte */
    /* uniquely identifies the file that the receiving thread is reading */
    int64_t file_mark;
    int64_t file_name_base;   /* added to a serial for the name of its file; see restored.c */
    int64_t overdue_entry_ms; /* the time of the entry that has raised the alarm about the MTA */
    struct attempts attempts; /* only used by the thread that holds the turn to send */
    /* An entry that a test message has overtaken, so the centre may report it as missing. */
    _Atomic int64_t overtaken;

    unsigned turn_connection; /* the connection on which the current turn to send began */
    bool is_turn_restricted;  /* That turn began during the probation of a plain circuit. */
    bool is_turn_for_distress;
    int64_t last_before_connection; /* the newest entry when the circuit last came up */
    struct in_flight in_flight;
    struct unproven unproven;
    /* Ordinary mail waits until this time, so that the MTA can offer lost distress messages first.
     */
    _Atomic int64_t awaits_distress_until;
    struct stability stability;
    struct echo echo;
    _Atomic int64_t stalled_since; /* when the output was reported as stalled, or 0 */
    /* Mail has waited too long for a line with line-speed, which has been busy ever since. */
    atomic_bool is_congested;
    const char *reported_impairment; /* only used by the receiving thread */
    _Atomic int64_t bytes_read;
    atomic_bool is_closing; /* The channel is closing, so no thread may start to send. */

    int wake;        /* an eventfd that wakes the receiving thread */
    atomic_int call; /* a connection that the centre has opened, or -1 */
    /* The receiving thread is waiting for space in the queue to the MTA. */
    atomic_bool wants_room;
    _Atomic int64_t taken_ms; /* when the MTA last accepted an APDU */
    pthread_mutex_t writing;  /* held while writing to the medium or closing it */

    pthread_mutex_t lock; /* guards the remaining members */
    pthread_cond_t changed;
    struct channel_status status; /* channel_status() fills in is_on_probation. */
    struct probation probation;
    struct tcp_progress progress;
    struct list waiters; /* the senders that wait for the turn, in order of arrival */
    bool is_turn_taken;
    struct aftn_id awaited; /* the message whose ACK is awaited; cleared when the ACK arrives */
    struct throttle_log refusal_log;      /* for rejected connections */
    struct throttle_log reconnection_log; /* for the connections of a probation */
    bool is_connection_muted;             /* The latest connection was not logged. */
};

/* channel.c: logs the current connection if it was muted and the probation has ended. Otherwise a
 * monitor that pairs the events for "down" and "up" would show a working circuit as down. */
void channel_log_proven_connection(struct channel *c);
/* channel.c: problem is NULL when the circuit has come up. */
void channel_set_state(struct channel *c, const struct why *problem);
void channel_set_unanswered(struct channel *c, bool is_unanswered);
/* Like channel_check_up(), but ignores channel_blockage(). */
int channel_check_link(struct channel *c, struct why *why);
/* Formats an origin such as "181030 AAAAMHAA". The result is empty if there is no originator. */
struct slice channel_origin(struct slice filing_time, struct slice originator, struct arena *arena);

/* receive.c: waits like poll(), but ends when the thread is woken or the gateway stops. */
bool channel_wait(struct channel *c, int fd, short events, int wait_ms);

/* restored.c: closes the channel if the state directory has been copied or restored. Call it before
 * any thread starts. */
int channel_check_seal(struct channel *c, struct why *why);
/* Records, within a transaction, that the inbound number is no longer that of a copy. */
int channel_note_current_number(struct channel *c);

/* tcp_progress.c: the caller of the first two functions must hold c->lock. The others acquire it
 * themselves. */
void channel_update_progress(struct channel *c);
/* Returns true if the next message must wait for the centre's TCP window or for the line. */
bool channel_is_output_full(const struct channel *c);
struct tcp_progress channel_progress(struct channel *c);
void channel_count_written(struct channel *c, size_t bytes);
/* Waits until TCP has acknowledged all output. Returns false if the connection closes first. The
 * caller must hold the turn to send. */
bool channel_await_tcp(struct channel *c);
/* Before the circuit is closed on purpose: sets is_closing, and waits briefly for outstanding
 * acknowledgements, so that no message has to be repeated. */
void channel_finish_sending(struct channel *c);

/* probation.c: call channel_load_probation() before any thread starts. The receiving thread calls
 * channel_review_probation() regularly, and channel_count_failure() before it closes a failed
 * medium. */
void channel_load_probation(struct channel *c);
void channel_review_probation(struct channel *c);
void channel_count_failure(struct channel *c);
void channel_end_probation(struct channel *c);
void channel_note_connecting(struct channel *c);
void channel_note_centre_heard(struct channel *c);
bool channel_has_outlived_failures(const struct channel *c, const struct tcp_progress *progress);
/* Returns true if the receiving thread must now queue a check to test the connection. */
bool channel_claim_check(struct channel *c);

/* impairment.c: the receiving thread calls this regularly. */
void channel_report_impairment(struct channel *c);

/* turn.c */
int channel_take_own_turn(struct channel *c, struct why *why);
bool channel_has_waiting_mail(struct channel *c);

/* in_flight.c */
bool channel_has_in_flight(struct channel *c);
int channel_read_in_flight(struct channel *c, int64_t position, struct arena *arena,
                           struct message_in_flight *out);
/* Within a transaction: removes the first message in flight without counting it as sent. */
void channel_drop_in_flight(struct channel *c, const struct message_in_flight *m);
/* Marks acknowledged messages as sent. If that fails, they stay in flight for the next call. */
void channel_confirm_in_flight(struct channel *c);
/* Repeats the messages that an earlier connection has left in flight. The caller must hold the turn
 * to send. */
int channel_repeat_in_flight(struct channel *c, struct why *why);
/* Call this, holding the turn to send, if the messages in flight cannot be repeated. After a grace
 * period it opens a case for each, and abandons the messages whose cases an operator has closed. */
void channel_list_in_flight(struct channel *c);

/* unproven.c: call this at the start of each turn on a circuit that is up. */
int channel_review_unproven(struct channel *c, struct why *why);
/* Within a transaction: lists the unconfirmed message, which has just been sent, as unproven. */
void channel_note_unproven(struct channel *c, const struct journal_head *head);

/* send.c */
/* Makes the receiving thread close the circuit, and returns X4_ENET. */
int channel_give_up_link(struct channel *c, const struct why *why);
void channel_note_acknowledgement(struct channel *c, struct aftn_id id);
int channel_write(struct channel *c, int64_t serial, struct slice octets, struct why *why);
/* Stores `entry` as a new journal entry with the next sequence number. Its new octets are allocated
 * in the arena. */
int channel_number(struct channel *c, struct journal_entry *entry, struct arena *arena);
/* Within a transaction: marks the entry as broken, and replaces it with a new, open entry that has
 * the next sequence number. */
int channel_renumber(struct channel *c, struct journal_entry *entry, struct arena *arena);
/* Returns X4_ETIMEOUT or X4_ESTATE if the message was written, but the wait timed out or the
 * connection closed before its ACK arrived. */
int channel_write_and_wait(struct channel *c, const struct journal_entry *entry, struct why *why);
/* Stores the final state of the unconfirmed entry, and calls channel_advance(). */
int channel_conclude(struct channel *c, struct journal_entry *entry);
/* Within a transaction: advances from the unconfirmed message to the next message of its APDU or
 * queue. */
void channel_advance(struct channel *c, struct journal_head *head);
/* Resets the APDU's count of sent messages, so that a resent APDU gets no false delivery report. */
void channel_restart_plan(struct channel *c, struct slice apdu);
bool channel_sends_queued(const struct journal_head *head);

/* unconfirmed.c: records the result of channel_write_and_wait(). The caller must hold the turn to
 * send. */
void channel_note_attempt(struct channel *c, int result);
/* Marks the unconfirmed message as not sent. It remains in its plan or queue. */
int channel_put_back(struct channel *c, struct arena *arena);
/* Tries to resolve the unconfirmed message. Returns X4_OK once no message is unconfirmed. */
int channel_settle(struct channel *c, struct why *why);

/* react.c: channel_react() and channel_tick() require a transaction. channel_react() appends any
 * ACK that must be sent to `acks`. */
struct reception {
    struct channel *channel;
    struct journal_head *head;
    struct arena arena;
    char own[AFTN_ADDRESS + 1];
    /* how long the frame may have waited behind other input, on a slow line or for the MTA */
    int64_t longest_delay_ms;
    bool is_input_held; /* Input is waiting for the MTA, so its absence proves nothing. */
};
int channel_react(struct reception *r, struct slice frame, bool is_file, struct buf *acks);
int channel_tick(struct reception *r, bool in_use);

/* outage.c: call channel_load_outage() before any thread starts. */
int channel_load_outage(struct channel *c);
int channel_note_silence(struct reception *r);
int channel_note_last_received(struct reception *r, const struct aftn_last_received *report);
/* Records that the line has carried our output as far as this number. */
int channel_note_reception(struct reception *r, struct aftn_id id);
int channel_review_outage(struct reception *r);
/* `echoed` is the first entry that has come back. */
int channel_begin_looped_outage(struct reception *r, const struct journal_entry *echoed);
int channel_end_looped_outage(struct reception *r);

/* echo.c: channel_take_echo() returns X4_ENOTFOUND unless the frame is our own. */
int channel_take_echo(struct reception *r, const struct aftn_arrival *a, struct slice frame);
int channel_review_loop(struct reception *r);
/* Sends a line test if one is due. The caller must hold the turn to send. */
void channel_send_line_test(struct channel *c);
