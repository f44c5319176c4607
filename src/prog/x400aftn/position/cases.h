/* SPDX-License-Identifier: Apache-2.0 */
/* The cases of the control position: problems that an operator must review. A case is opened in the
 * transaction of the message that causes it. The case and that message are kept until the case is
 * closed. A closed case expires after journal-retention. Any thread may call these functions. */
#pragma once

#include "prog/x400aftn/position/entries.h"

/* An AFTN reply that the conversion suggests to the operator. `text` is empty if there is none. */
struct case_answer {
    struct slice priority, addressee, originator, text;
};

struct position_case {
    int64_t id, time_ms;
    int64_t serial; /* the journal entry that the case is about, or 0 */
    const char *kind, *text;
    const char *address; /* the AFTN addresses concerned, separated by blanks, or NULL */
    bool is_alarm;
    bool is_distress;  /* The message has priority SS. */
    int64_t closed_ms; /* 0 while the case is open */
    const char *closed_by, *closed_how;
    struct case_answer answer;
    struct journal_span doubt; /* only while the case is being opened: the entries that it lists */
};

/* After the action "correct", closed_how begins with these words. */
#define CASE_CORRECTED "corrected and sent"

/* The actions that are available for a case, other than closing it; see actions.c. */
enum case_offer {
    OFFER_ADD_USER = 1,
    OFFER_AGAIN = 2,
    OFFER_CORRECT = 4,
    OFFER_TELL_ORIGINATOR = 8,
    OFFER_ASK_ORIGINATOR = 16,
    OFFER_ASK_REPETITION = 32,
    OFFER_ANSWER = 64,
    OFFER_PASS_ON = 128,
    /* The message is undelivered, so closing the case means abandoning the message. */
    OFFER_GIVE_UP = 256,
    OFFER_IN_DOUBT = 512, /* The case may list messages in doubt (in_doubt.h). */
};

struct case_kind {
    const char *name, *title;
    unsigned offers;
    /* Actions apply to the original message, not to the report or receipt that caused the case. */
    bool acts_on_subject;
    /* Only the addressees in position_case.address have not received the message. */
    bool is_of_addressee;
    /* Informational: not ranked as distress, even if the message has priority SS. */
    bool is_remark;
    const char *shown_as; /* the kind name to display instead of `name`, or NULL */
};
const struct case_kind *case_kind_of(const struct position_case *c);
const char *case_kind_name(const struct position_case *c);
/* Returns true if the case concerns a distress message and is not merely informational. Such cases
 * are listed first. */
bool case_is_critical(const struct position_case *c);

struct case_counts {
    /* `held` counts the distress cases whose alarm has been silenced. */
    int64_t open, alarms, held;
};
int cases_count(const struct gateway *g, struct case_counts *out);
/* Returns true if a circuit failure caused all open alarms or, if `alarms` is false, all other open
 * cases. Distress cases never count as circuit failures. Returns false after an error. */
bool cases_are_caused_by_circuit(const struct gateway *g, bool alarms);

/* Both functions require a transaction if the case has an entry. case_open() sets c->id, and its
 * `entry` may be NULL. */
int case_open(const struct gateway *g, struct position_case *c, const struct journal_entry *entry);
int case_close(const struct gateway *g, int64_t id, const char *by, const char *how);
/* Silences the case's alarm but leaves the case open. The operator's name is added to its text. */
int case_silence(const struct gateway *g, int64_t id, const char *by, const char *how);

int case_get(const struct gateway *g, int64_t id, struct arena *arena, struct position_case *out);
int case_get_entry(const struct gateway *g, const struct position_case *c, struct arena *arena,
                   struct entry *out);
/* Returns the API's type AftnCase, without its message. */
json_t *case_json(const struct position_case *c);

enum { CASE_IDS = 1000 };
struct case_page {
    /* In: 0 for the first page. Out: the cursor of the next page, or 0 after the last. */
    int64_t cursor;
    size_t limit, count;
    int64_t ids[CASE_IDS];
};
/* Lists cases, newest first. Among open cases, distress comes first, followed by other alarms. */
int cases_list(const struct gateway *g, bool closed, struct case_page *page);

struct alike_cases {
    size_t total, count;
    int64_t ids[CASE_IDS]; /* the oldest matching cases, in order of creation */
};
/* Finds the open cases with the same kind and address as `c`. Distress cases only match each other.
 * Those that are newer than `c` are excluded, because the operator may not have seen them. */
int cases_find_alike(const struct gateway *g, const struct position_case *c,
                     struct alike_cases *out);
/* Returns a list of AftnCase, or NULL after an error. */
json_t *cases_of_entry(const struct gateway *g, int64_t serial);
