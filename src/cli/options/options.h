/* SPDX-License-Identifier: Apache-2.0 */
/* The command line of a program with commands. The program's table says what each command takes;
 * args.c parses by it, and help.c makes the help from it. Every value is checked before a command
 * runs (values.c), so a command can read its options without looking for errors. */
#pragma once

#include "base/quantity.h"
#include "cli/output/output.h"
#include "filter/filter.h"

struct option_spec {
    const char *name;     /* without "--"; NULL ends the list */
    const char *argument; /* "FILE", NULL: a switch */
    const char *doc;
    const char *words; /* "low|normal|high": the values there are; NULL: as argument says */
};

struct command;

/* The name that a release gave to a command. It is still accepted, but no help shows it. */
struct synonym {
    char *former, *present;
};

struct program {
    const struct command *commands;           /* the last has no name */
    const struct option_spec *global_options; /* likewise */
    const char *const *headings;              /* of the help, by group; NULL after the last */
    const char *examples;                     /* lines for the help */
    const struct synonym *synonyms;           /* NULL, or the last is empty */
};

enum { ARGS_MAX = 4096 };
struct args {
    const struct program *program;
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

struct ctl; /* what a command works with; each program has its own */
typedef int command_fn(struct ctl *ctl);
enum { COMMAND_OPTIONS = 48 };
struct command {
    const char *name;  /* "queue list" */
    const char *words; /* "MAILBOX [ENTRY...]": [ ] may be left out, ... may be repeated */
    command_fn *run;
    const char *doc;
    const char *example; /* a command line */
    struct option_spec option[COMMAND_OPTIONS];
    unsigned group; /* its heading in the help, from 1; 0: that of the row before */
};

/* Sorts the arguments out; false after a message. Options and words may be mixed; "--" ends the
 * options. Global options are taken everywhere. There is no command after help or the version has
 * been printed. */
bool args_parse(struct args *args, const struct program *program, int argc, char **argv);
/* The second word of the command's name, by which commands that share a function differ. */
const char *args_verb(const struct args *args);
/* The last value given, NULL: not given. */
const char *args_option(const struct args *args, const char *name);
/* The same as the value of a parameter of the API, where a switch is "1". */
const char *args_parameter(const struct args *args, const char *name);
/* Calls with n = 0, 1, ... give all values of an option that may be repeated, then NULL. */
const char *args_each(const struct args *args, const char *name, size_t n);
/* An option "N", a "DURATION" in seconds, or a time in milliseconds since 1970; otherwise when it
 * was not given. */
int64_t args_int(const struct args *args, const char *name, int64_t otherwise);
/* The name of the first given option that is among these, "from|to", or NULL. */
const char *args_any(const struct args *args, const char *names);
/* Copies those of these options that were given into an object: "comment|from=originator" names
 * two, and another member for the second. A switch becomes true, and what args_int() reads a
 * number. Behind "[]", as in "[]host=hosts", all values become an array. False after a message. */
bool args_put(const struct args *args, const char *names, json_t *object);
/* Which of its words an option is, 0 the first; otherwise when it was not given. */
int args_word(const struct args *args, const char *name, int otherwise);

/* ---- values (values.c) ----------------------------------------------------------------------- */

/* Is it what its placeholder says, such as "ADDRESS" or "N"? what: "--from", for the message after
 * which this is false. Other placeholders take anything. */
bool value_check(const char *what, const char *placeholder, const char *value);
/* The same for all words of the command, which must be "N". */
bool value_check_numbers(const char *what, const struct args *args);
/* Can it be the number of an item or entry, which has 63 bits? text may be NULL. */
bool value_is_id(const char *text);
/* Can it be read as an O/R address, even one that breaks a bound? */
bool value_is_address(const char *text);
/* Like value_check() for an option; one of its words gets the case of the table. */
bool value_check_option(const struct option_spec *spec, char *value);
/* Reads a "TIME" (local, to come), a "WHEN" (local, past) or a "DATE" (UTC, to come). With any
 * other placeholder the result is not valid. */
struct instant value_time(const char *placeholder, const char *text);
/* Says on standard error in which zone each time of the command line is taken that names none. */
void value_tell_zones(const struct args *args);
