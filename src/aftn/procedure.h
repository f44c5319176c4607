/* SPDX-License-Identifier: Apache-2.0 */
/* What a station does on one channel: it numbers what it sends, checks the numbers that it
 * receives, answers faulty messages and service messages, and keeps up the channel checks. The
 * caller gives the time (of the wall clock, in milliseconds), and carries out the reactions. */
#pragma once

#include "aftn/service.h"

/* What the two ends have agreed. */
struct aftn_agreement {
    char circuit_in[4], circuit_out[4];
    unsigned digits;           /* 0 if messages have no heading line, and so no numbers or checks */
    int64_t check_interval_ms; /* 0 if there are no checks */
    int64_t check_tolerance_ms;
};

/* The numbers of one direction. */
struct aftn_series {
    unsigned next;
    int64_t day;     /* to which they belong, counted from 1970 */
    unsigned last;   /* the number used last; only valid if last_ms is not 0 */
    int64_t last_ms; /* when that was */
};

struct aftn_procedure {
    struct aftn_agreement agreed;
    /* The caller keeps these four across a restart. */
    struct aftn_series in, out;
    unsigned next_of_yesterday; /* what was expected when the new day began */
    int64_t check_received_ms;

    int64_t checked_ms;         /* the last tick */
    int64_t heard_ms;           /* Silence is counted from this time. */
    char missed[AFTN_TIME + 1]; /* the time of the missing check, which an answer borrows */
    bool is_silent; /* A missing check has been reported, and nothing has arrived since. */
    int64_t noise_ms, fault_ms, case_ms; /* for base/throttle.h */
};

/* Why a person is needed. */
enum aftn_trouble {
    AFTN_NO_TROUBLE,
    AFTN_UNREADABLE,
    AFTN_FOR_OPERATOR,
    AFTN_THIRD_PARTY,
    AFTN_SILENCE
};

enum { AFTN_ANSWERS = 2 };

struct aftn_reaction {
    const char *action; /* for the journal; NULL if the octets are only counted as noise */
    bool acknowledge;   /* on a link that has acknowledgements */
    bool is_counted;    /* Its number has been taken as the channel's. */
    const char *doubt;  /* If the number can be read in two ways, this tells a person so. */
    bool convert;
    bool send_check;
    enum aftn_trouble trouble;
    const char *remark;                        /* what is odd about the numbers, or NULL */
    struct aftn_service answers[AFTN_ANSWERS]; /* for the centre */
    size_t answer_count;
    /* Unless its kind is AFTN_NO_SERVICE, it names messages of ours that are to go again. */
    struct aftn_service repeat;
};

struct aftn_arrival {
    enum aftn_form form;
    const struct aftn_message *message;
    int64_t now_ms;
    bool is_in_journal;  /* The last message with this number had the same octets. */
    bool is_file;        /* Somebody has meant it as a message, so it is never taken for noise. */
    bool is_third_party; /* It is not a message from the centre to this station. */
};

void aftn_procedure_init(struct aftn_procedure *p, const struct aftn_agreement *agreed,
                         int64_t now_ms);
struct aftn_reaction aftn_procedure_receive(struct aftn_procedure *p, const struct aftn_arrival *a);
/* Is called about once a second. Checks are neither sent nor missed unless the line is in use. */
struct aftn_reaction aftn_procedure_tick(struct aftn_procedure *p, bool in_use, int64_t now_ms);
/* Uses up the next number for sending. */
struct aftn_id aftn_procedure_number(struct aftn_procedure *p, int64_t now_ms);

struct aftn_id aftn_procedure_id_in(const struct aftn_procedure *p, unsigned number);
struct aftn_id aftn_procedure_id_out(const struct aftn_procedure *p, unsigned number);
/* 999 is followed by 000 and then 001, but 9999 by 0001. */
unsigned aftn_number_after(unsigned number, unsigned digits);
/* How many numbers there are from first to last, which may be absent; 0 if it runs backwards. */
int aftn_range_length(struct aftn_id first, struct aftn_id last);
