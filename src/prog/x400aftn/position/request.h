/* SPDX-License-Identifier: Apache-2.0 */
/* The state of one operator request, shared by the files of this module. */
#pragma once

#include "gateway/amhs/amhs.h"
#include "prog/x400aftn/position/cases.h"

struct request {
    const struct gateway *g;
    const struct amhs_settings *settings;
    int64_t id;
    json_t *params, *command;
    const char *user;
    bool sees_contents;
    struct arena arena;

    json_t *answer;
    struct why why; /* the error message; empty if the error code is sufficient */
};

/* Rejects the request `r` as invalid. */
#define REFUSE(...) why_set(&r->why, X4_EINVAL, __VA_ARGS__)

/* A request handler sets r->answer or returns an error. X4_ETIMEOUT means that a command may or may
 * not have taken effect. */
typedef int request_fn(struct request *r);
request_fn answer_journal, answer_export; /* search.c */
request_fn answer_command;                /* commands.c */

request_fn answer_cases;   /* case_search.c */
request_fn answer_preview; /* preview.c */

/* ---- actions.c ------------------------------------------------------------------------------- */

/* The case and the journal entries that a request refers to. An absent member has an id or serial
 * of 0. */
struct topic {
    struct position_case c;
    struct entry entry, subject;
};
int topic_of_case(struct request *r, int64_t id, struct topic *out);
int topic_of_entry(struct request *r, int64_t serial, struct topic *out);

struct draft {
    bool into_amhs;
    struct aftn_message m;
    const struct entry *cause; /* the entry that the draft answers or corrects, or NULL */
    const char *caveat;        /* describes a copy that will bounce, or is NULL */
};
/* Returns the message that an action on the topic would send. */
const struct entry *acted_on(const struct topic *t);
/* Returns true if the topic is a case of a kind that lists messages in doubt (in_doubt.h). */
bool may_list_messages(const struct topic *t);
/* Sets the draft's addressees from a blank-separated list. Returns false if there are none. */
bool draft_to(struct request *r, struct draft *d, struct slice words);

struct action {
    const char *name, *label;
    const char *done; /* the verb for result messages, as a past participle */
    enum {
        SENDS_NEW,
        SENDS_AGAIN,
        SENDS_CORRECTED,
        REPEATS_IN_DOUBT,
        DIVERTS_IN_DOUBT,
        SILENCES,
        CLOSES,
        CLOSES_ALIKE,
        CONFIRMS_ALIKE,
        SENDS_ALIKE
    } effect;
    enum case_offer offer;
    /* Returns true if the action applies to the topic, and fills in the draft that it would
     * send. */
    bool (*prepare)(struct request *r, const struct topic *t, struct draft *d);
};

static inline bool action_is_for_alike(const struct action *a)
{
    return a->effect == CLOSES_ALIKE || a->effect == CONFIRMS_ALIKE || a->effect == SENDS_ALIKE;
}

/* Looks up an action by name. If it does not apply to the topic, returns NULL and lists the
 * available actions in r->why. The caller must still check for obstacles. */
const struct action *action_find(struct request *r, const struct topic *t, const char *name,
                                 struct draft *d);
/* Returns the number of open cases that a bulk action on cases similar to `c` would affect. */
size_t action_count_alike(const struct request *r, const struct position_case *c);
/* Adds the members "actions" and "unavailable" to the JSON of a case or entry. */
void actions_describe(struct request *r, const struct topic *t, json_t *out);
/* Adds "bulk-actions", which may be applied to many cases at once, and "unavailable". */
void actions_describe_for_bulk(struct request *r, const struct topic *t, json_t *out);
/* Returns why an entry is skipped when many messages are resent, or NULL if it is not skipped. */
const char *bulk_skip_reason(const struct entry *e);

/* ---- drafts.c -------------------------------------------------------------------------------- */

/* Returns a member of the command's AftnDraft, or NULL. */
const char *draft_typed(const struct request *r, const char *name);
/* Returns a text as an editor shows it: lines end with a line feed, and other control characters
 * are question marks. */
const char *draft_editable(struct request *r, struct slice text);
struct aftn_text_rules draft_text_rules(const struct request *r, const struct draft *d);
int draft_complete(struct request *r, const struct action *a, struct draft *d);

/* ---- obstacles.c ----------------------------------------------------------------------------- */

/* Fails if the action cannot send this draft at present. After a success, `why` may describe a copy
 * that will bounce. */
int obstacles_check_draft(struct request *r, const struct topic *t, const struct action *a,
                          const struct draft *d, struct why *why);
/* Fails if the action should not be offered at present. `d` is the draft that it proposes. */
int obstacles_check_offer(struct request *r, const struct topic *t, const struct action *a,
                          const struct draft *d, struct why *why);

/* ---- commands.c ------------------------------------------------------------------------------ */

/* A dry run: validates the command and builds the draft that it would send, without changing
 * anything. *d points into *t. */
int command_dry_run(struct request *r, struct topic *t, struct draft *d);
/* Sets the response to a command. The words complete the sentence "You have ...". */
int say_done(struct request *r, const char *words);

/* ---- channel_commands.c ---------------------------------------------------------------------- */

int command_set_numbers(struct request *r);
int command_set_closed(struct request *r, bool is_closed);

/* The action "again" or "divert" for the messages that a case lists. */
struct resending {
    int64_t *serials; /* the entries that can be diverted */
    size_t count;
    struct why obstacle; /* why the first of the other messages cannot be diverted */
};
/* Call this before the transaction, because it queries x400d. Fails if no message can be sent. */
int resending_prepare(struct request *r, const struct action *a, int64_t case_id,
                      struct resending *out);
/* Within a transaction: sends the messages, and sets *sent to a description. Returns the number of
 * messages that remain listed, or an error. */
int resending_execute(struct request *r, const struct action *a, int64_t case_id,
                      const struct resending *plan, const char **sent);
