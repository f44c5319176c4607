/* SPDX-License-Identifier: Apache-2.0 */
/* One request of an operator, as the files of this folder work on it. */
#pragma once

#include "prog/x400aftn/passage/settings.h"
#include "prog/x400aftn/position/cases.h"

struct request {
    const struct gateway *g;
    const struct aftn_settings *settings;
    int64_t id;
    json_t *params, *command;
    const char *user;
    bool sees_contents;
    struct arena arena;

    json_t *answer;
    struct why why; /* after an error; empty if the error says it all */
};

/* Each sets the answer or returns an error. X4_ETIMEOUT means that a command is in doubt. */
typedef int request_fn(struct request *r);
request_fn answer_journal, answer_export; /* search.c */
request_fn answer_command;                /* commands.c */

request_fn answer_preview; /* preview.c */

/* ---- actions.c ------------------------------------------------------------------------------- */

/* What a command or an answer is about. Each of the three may be absent, and then has 0 as its id
 * or serial. */
struct topic {
    struct position_case c;
    struct entry entry, subject;
};
int topic_of_case(struct request *r, int64_t id, struct topic *out);
int topic_of_entry(struct request *r, int64_t serial, struct topic *out);

struct draft {
    bool into_amhs;
    struct aftn_message m;
    const struct entry *cause; /* or NULL */
};
/* Takes the addressees from words with blanks between them. Returns whether there are any. */
bool draft_to(struct request *r, struct draft *d, struct slice words);

struct action {
    const char *name, *label;
    const char *done; /* in the past participle */
    enum {
        SENDS_NEW,
        SENDS_AGAIN,
        SENDS_CORRECTED,
        SILENCES,
        CLOSES,
        CLOSES_ALIKE,
        SENDS_ALIKE
    } effect;
    enum case_offer offer;
    /* Returns whether the action fits the topic, and fills in what it would send. */
    bool (*prepare)(struct request *r, const struct topic *t, struct draft *d);
};
/* Returns NULL, and says in r->why what there is, if the topic does not offer that action. */
const struct action *action_find(struct request *r, const struct topic *t, const char *name,
                                 struct draft *d);
/* Returns how many open cases an action for all like this one would cover. */
size_t action_count_alike(const struct request *r, const struct position_case *c);
/* Returns a list of the API's type AftnAction. */
json_t *actions_json(struct request *r, const struct topic *t);

/* ---- commands.c ------------------------------------------------------------------------------ */

/* Makes what the command would send, or refuses it, and changes nothing. d borrows from t. */
int command_rehearse(struct request *r, struct topic *t, struct draft *d);
