/* SPDX-License-Identifier: Apache-2.0 */
/* The procedures of a station on one channel: numbering outbound messages, checking inbound
 * sequence numbers, answering malformed messages and service messages, and exchanging channel
 * checks. The caller supplies the wall-clock time in milliseconds, and carries out the returned
 * struct aftn_reaction. */
#pragma once

#include "aviation/aftn/service.h"
#include "base/throttle.h"

/* The channel parameters that are agreed between the two stations. */
struct aftn_agreement {
    char circuit_in[4], circuit_out[4];
    /* The length of a sequence number. With 0, there are no headings, sequence numbers or channel
     * checks. */
    unsigned digits;
    int64_t check_interval_ms; /* 0 if there are no checks */
    int64_t check_tolerance_ms;
    bool has_ack; /* The link acknowledges each message. */
};

/* The sequence numbers of one direction of a channel. */
struct aftn_series {
    unsigned next;
    int64_t day;     /* the day that the numbers belong to, in days since 1970 */
    unsigned last;   /* the number used last; only valid if last_ms is not 0 */
    int64_t last_ms; /* the time at which `last` was used */
};

/* Unresolved ambiguities in the sequence numbers, as explained in numbers.c. 0 means none. */
struct aftn_doubts {
    unsigned next_of_yesterday; /* the number that was expected when the new day began */
    /* the number that was expected at a gap that may include the daily restart */
    unsigned next_at_gap;
    unsigned next_at_step_back; /* the number that was expected when a lower one arrived */
    bool is_day_presumed;       /* The daily restart of the numbers was inferred, not seen. */
    bool is_last_asked;         /* We have requested a repetition of the last message received. */
    bool is_interrupted;        /* Input may have been lost since the last message received. */
    /* the time at which we requested numbers that may have been reused after midnight */
    int64_t asked_ms;
    int64_t unchecked_day; /* a day on which the circuit failed after our last outbound message */
};

struct aftn_procedure {
    struct aftn_agreement agreed;
    /* The caller must preserve the next four members across a restart. */
    struct aftn_series in, out;
    struct aftn_doubts doubts;
    int64_t check_received_ms;

    int64_t checked_ms; /* the time of the last aftn_procedure_tick() */
    int64_t heard_ms;   /* The channel's idle time is measured from this time. */
    /* the time of a missed channel check; our service message points to this buffer */
    char missed[AFTN_TIME + 1];
    bool is_silent;      /* A missing check has been reported, and nothing has arrived since. */
    bool ends_abruptly;  /* This centre is known to send ETX without a preceding line end or VT. */
    bool is_last_unseen; /* in.last is from aftn_procedure_catch_up(), so we lack its message. */
    /* These flags limit the warnings about duplicates and reused numbers to one for each repetition
     * request. */
    bool has_reported_copies, has_reported_old_numbers;
    struct throttle_log noise_log, fault_log, case_log;
};

/* The reason why an operator must review a message or the channel. */
enum aftn_fault {
    AFTN_NO_FAULT,
    AFTN_UNREADABLE,
    AFTN_MAYBE_GARBLED, /* The message looks garbled, but has been relayed anyway. */
    AFTN_FOR_OPERATOR,
    AFTN_THIRD_PARTY,
    AFTN_SILENCE
};

enum { AFTN_ANSWERS = 3 };

/* The centre's report of the last message that it has received from us. */
struct aftn_last_received {
    struct aftn_id id;    /* without digits if there is no report */
    bool is_total;        /* The report covers only the day on which that message was sent. */
    bool is_of_yesterday; /* That day is known to be yesterday. */
};

struct aftn_reaction {
    const char *action; /* for the journal; NULL if the octets are dropped as noise */
    bool acknowledge;   /* Send a link-level acknowledgement, if the link uses them. */
    bool is_counted;    /* The message's sequence number has been recorded for the channel. */
    bool is_asked;      /* We request a repetition of the message from the centre. */
    /* a warning for the operator if the sequence numbers are ambiguous, or NULL */
    const char *doubt;
    bool convert;
    bool send_check;
    enum aftn_fault fault;
    const char *remark;                        /* describes a sequence error, or is NULL */
    struct aftn_service answers[AFTN_ANSWERS]; /* service messages to send to the centre */
    size_t answer_count;
    /* Identifies the outbound messages to retransmit. Its kind is AFTN_NO_SERVICE if there are
     * none. */
    struct aftn_service repeat;
    struct aftn_last_received last_received;
    /* An outbound number that the centre has found missing, garbled or too low. It can only notice
     * that if it is receiving. */
    struct aftn_id reached;
};

enum aftn_tally {
    AFTN_COPIES_DUE,  /* the duplicates of a message that our repetition requests will cause */
    AFTN_TIMES_ASKED, /* the repetition requests for a message that looked garbled */
    AFTN_OLD_NUMBER,  /* the requests for a number that may be reused; keyed by day and number */
};

/* Callbacks for the caller's persistent storage. Messages are identified by aftn_fingerprint(). */
struct aftn_memory {
    /* Returns the fingerprint of the last message recorded with this sequence number, or 0. */
    uint64_t (*recall)(void *ctx, unsigned number);
    /* Adds `amount` to a counter and returns its previous value. A counter never drops below 0, and
     * is kept for a day. */
    int (*add)(void *ctx, enum aftn_tally tally, uint64_t fingerprint, int amount);
    void *ctx;
};

struct aftn_arrival {
    enum aftn_form form;
    const struct aftn_message *message;
    int64_t now_ms;
    const struct aftn_memory *memory;
    bool is_file;        /* The message was submitted as a file, so it is never treated as noise. */
    bool is_third_party; /* The message is not from the adjacent centre to this station. */
};

void aftn_procedure_init(struct aftn_procedure *p, const struct aftn_agreement *agreed,
                         int64_t now_ms);
struct aftn_reaction aftn_procedure_receive(struct aftn_procedure *p, const struct aftn_arrival *a);
/* Call this about once a second. Channel checks are only sent and expected while the circuit is in
 * use. */
struct aftn_reaction aftn_procedure_tick(struct aftn_procedure *p, bool in_use, int64_t now_ms);
/* Call this when a circuit without acknowledgements reconnects, since messages may have been lost
 * in both directions. */
void aftn_procedure_resume(struct aftn_procedure *p);
/* Continues after a number that another copy of this station has received, if that was later than
 * our own last number. The time is accurate to a second. */
void aftn_procedure_catch_up(struct aftn_procedure *p, unsigned number, int64_t received_ms);
/* Returns a request for the inbound numbers that are skipped if `next` is expected from now on. Its
 * kind is AFTN_NO_SERVICE if there are none. */
struct aftn_service aftn_procedure_skipped(const struct aftn_procedure *p, unsigned next,
                                           int64_t now_ms);
/* Allocates the next outbound sequence number. */
struct aftn_id aftn_procedure_number(struct aftn_procedure *p, int64_t now_ms);

struct aftn_id aftn_procedure_id_in(const struct aftn_procedure *p, unsigned number);
struct aftn_id aftn_procedure_id_out(const struct aftn_procedure *p, unsigned number);
/* Sequence numbers are reused. Returns true if a request for `id` would still refer to the message
 * that we sent at sent_ms. */
bool aftn_is_current(const struct aftn_procedure *p, struct aftn_id id, int64_t sent_ms);
/* 999 is followed by 000 and then 001, but 9999 by 0001. */
unsigned aftn_number_after(unsigned number, unsigned digits);
/* Returns the count of numbers from `first` to `last` inclusive: 1 if `last` is absent, and 0 if
 * the range is reversed. */
int aftn_range_length(struct aftn_id first, struct aftn_id last);
