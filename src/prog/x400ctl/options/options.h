/* SPDX-License-Identifier: Apache-2.0 */
/* The command line of x400ctl. The table in commands.c says what each command takes; args.c
 * parses by it, and help.c makes the help from it. Every value is checked before a command runs
 * (values.c), so a command can read its options without looking for errors. */
#pragma once

#include "api/client/client.h"
#include "filter/filter.h"
#include "prog/x400ctl/output/output.h"

struct option_spec {
    const char *name;     /* without "--"; NULL ends the list */
    const char *argument; /* "FILE", NULL: a switch */
    const char *doc;
    const char *words; /* "low|normal|high": the values there are; NULL: as argument says */
};

struct command;

enum { ARGS_MAX = 4096 };
struct args {
    const struct command *commands; /* all there are; the last has no name */
    const struct command *command;
    struct given_option {
        const struct option_spec *spec;
        const char *value; /* "" for a switch */
    } option[ARGS_MAX];
    size_t option_count;
    char *word[ARGS_MAX]; /* what is not an option, as it stands in argv */
    size_t word_count;
    char filter[2 * FILTER_TEXT_MAX]; /* that options spell */
};

struct ctl {
    const char *socket;
    bool json;
    bool follows_events; /* has shown some, so a daemon that does not answer has stopped */
    struct api_connection *connection;
    struct args args;
    struct arena names;          /* the DNs that short names have turned out to mean */
    struct slice quoted_subject; /* of a reply: see struct ipm_message */
};

typedef int command_fn(struct ctl *ctl);
enum { COMMAND_OPTIONS = 40 };
/* The headings under which the help lists the commands, in this order. */
enum command_group {
    GROUP_AS_ABOVE,   /* that of the row before */
    GROUP_WATCH,      /* whether all is well, and where a message is */
    GROUP_SETUP,      /* making and changing the configuration */
    GROUP_PEOPLE,     /* mailboxes, lists and contacts */
    GROUP_MAIL,       /* writing and reading */
    GROUP_FLOW,       /* connectors, routes, gateways and the queue */
    GROUP_MAINTENANCE /* revisions, backups and nodes */
};
struct command {
    const char *name;  /* "queue list" */
    const char *words; /* "MAILBOX [ENTRY...]": [ ] may be left out, ... may be repeated */
    command_fn *run;
    const char *doc;
    const char *example; /* a command line */
    struct option_spec option[COMMAND_OPTIONS];
    enum command_group group;
};

/* Sorts the arguments out; false after a message. Options and words may be mixed; "--" ends the
 * options. Global options are taken everywhere. */
bool args_parse(struct ctl *ctl, int argc, char **argv);
/* The last value given, NULL: not given. */
const char *args_option(const struct args *args, const char *name);
/* The same as the value of a parameter of the API, where a switch is "1". */
const char *args_parameter(const struct args *args, const char *name);
/* Calls with n = 0, 1, ... give all values of an option that may be repeated, then NULL. */
const char *args_each(const struct args *args, const char *name, size_t n);
/* An option "N"; otherwise when it was not given. */
int64_t args_int(const struct args *args, const char *name, int64_t otherwise);
/* Which of its words an option is, 0 the first; otherwise when it was not given. */
int args_word(const struct args *args, const char *name, int otherwise);
/* An option "TIME", milliseconds since 1970; 0: not given. */
int64_t args_time(const struct args *args, const char *name);

/* ---- questions (question.c) ------------------------------------------------------------------ */

/* Is a person at a terminal who has not given --yes or --json? A script is never asked. */
bool may_ask(const struct ctl *ctl);
/* Asks, and returns whether the answer is yes. Anything else, and the end of input, mean no. */
bool ask_yes(const char *question);

/* ---- values (values.c) ----------------------------------------------------------------------- */

/* Is it what its placeholder says, such as "ADDRESS" or "N"? what: "--from", for the message after
 * which this is false. Other placeholders take anything. */
bool value_check(const char *what, const char *placeholder, const char *value);
/* The same for all words of the command, which must be "N". */
bool value_check_numbers(const char *what, const struct args *args);
/* Can it be the number of an item or entry, which has 63 bits? text may be NULL. */
bool value_is_id(const char *text);
/* The same for an option; one of its words gets the case of the table. */
bool value_check_option(const struct option_spec *spec, char *value);
/* "+90s", "+30m", "+2h", "+1d", "2026-11-22T19:30" (local time) or "...Z"; false: none of them. */
bool value_time(const char *text, int64_t *ms);
