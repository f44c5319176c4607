/* SPDX-License-Identifier: Apache-2.0 */
/* Command-line parsing for programs with subcommands. The program's table defines the arguments of
 * each command; args.c uses it for parsing, and help.c for the help. Every value is validated
 * before a command runs (values.c), so commands need not check their options for errors. */
#pragma once

#include "base/quantity.h"
#include "cli/output/output.h"
#include "filter/filter.h"

struct option_spec {
    const char *name;     /* without "--"; NULL ends the list */
    const char *argument; /* placeholder such as "FILE"; NULL: the option has no value */
    const char *doc;
    const char *words; /* allowed values, as "low|normal|high"; NULL: depends on "argument" */
};

struct command;

/* A command that does not exist but that users are likely to try, with its correction. */
struct guess {
    const char *verbs; /* "delete|remove" */
    const char *nouns; /* one of these precedes or follows the verb; NULL: only the verb is typed */
    const char *command;       /* replaces the verb and the noun */
    bool appends_noun;         /* The noun follows the command, as in "delete --class rule". */
    const char *last_argument; /* added at the end of the line; may be NULL */
    const char *words_option;  /* if set, the positional arguments become this option's value */
    const char *advice;        /* printed instead if no single command is equivalent */
};

struct program {
    const struct command *commands;           /* terminated by an entry without a name */
    const struct option_spec *global_options; /* terminated by an entry without a name */
    const char *const *headings;              /* help heading of each group; NULL-terminated */
    const char *examples;                     /* lines for the help */
    const struct guess *guesses;              /* optional; ends with an empty entry */
    const char *everyday;                     /* optional; lines to show if no command is given */
};

enum { ARGS_MAX = 4096 };
struct args {
    const struct program *program;
    char **argv; /* the whole command line, NULL-terminated */
    const struct command *command;
    struct given_option {
        const struct option_spec *spec;
        const char *value; /* "" for a switch */
    } option[ARGS_MAX];
    size_t option_count;
    char *word[ARGS_MAX]; /* the positional arguments, pointing into argv */
    size_t word_count;
    char filter[2 * FILTER_TEXT_MAX]; /* the filter expression built from the options */
};

struct ctl; /* the context of a command; each program defines its own */
typedef int command_fn(struct ctl *ctl);
enum { COMMAND_OPTIONS = 48 };
struct command {
    const char *name;  /* "queue list" */
    const char *words; /* "MAILBOX [ENTRY...]": [ ] may be left out, ... may be repeated */
    command_fn *run;
    const char *doc;
    const char *example; /* a command line */
    struct option_spec option[COMMAND_OPTIONS];
    unsigned group; /* 1-based index of the help heading; 0: same as the previous row */
};

/* Parses the command line. On failure, prints an error and returns false. Options and positional
 * arguments may be mixed, "--" ends the options, and global options are accepted anywhere.
 * args->command is NULL if the help or the version was printed. */
bool args_parse(struct args *args, const struct program *program, int argc, char **argv);
/* Returns true if the argument is an option of this command that takes the next one as value. */
bool args_takes_value(const struct program *program, const char *command, const char *argument);
/* Returns the second word of the command's name, which distinguishes commands that share a
 * function. */
const char *args_verb(const struct args *args);
/* Returns the last value of an option, or NULL if the option is absent. */
const char *args_option(const struct args *args, const char *name);
/* Like args_option(), but formatted as an API parameter: a switch has the value "1". */
const char *args_parameter(const struct args *args, const char *name);
/* Returns value number n (from 0) of a repeatable option, or NULL after the last value. */
const char *args_each(const struct args *args, const char *name, size_t n);
/* Returns an option as an integer: a number ("N"), a "SIZE" in bytes, a "DURATION" in seconds, or a
 * time in milliseconds since 1970. Returns "otherwise" if the option is absent. */
int64_t args_int(const struct args *args, const char *name, int64_t otherwise);
/* Returns the first option on the command line that is in names ("from|to"), or NULL. */
const char *args_any(const struct args *args, const char *names);
/* Copies the listed options, if present, into a JSON object. For example, "comment|from=originator"
 * copies --comment, and copies --from as "originator". A switch becomes true, and an option that
 * args_int() can read becomes a number. The prefix "[]", as in "[]host=hosts", collects all values
 * in an array. On failure, prints an error and returns false. */
bool args_put(const struct args *args, const char *names, json_t *object);
/* Returns the index of an option's value among its allowed values, or "otherwise" if the option is
 * absent. */
int args_word(const struct args *args, const char *name, int otherwise);

/* ---- values (values.c) ----------------------------------------------------------------------- */

/* Validates a value against its placeholder, such as "ADDRESS" or "N". Unknown placeholders accept
 * any value. On failure, prints an error that names "what" (such as "--from") and returns false. */
bool value_check(const char *what, const char *placeholder, const char *value);
/* Like value_check() with the placeholder "N", for all positional arguments. */
bool value_check_numbers(const char *what, const struct args *args);
/* Returns true if the text is a valid item or entry number (63 bits). text may be NULL. */
bool value_is_id(const char *text);
/* Returns true if the text parses as an O/R address, even one that exceeds a length limit. */
bool value_is_address(const char *text);
/* Like value_check() for an option. An enumerated value is rewritten in the case that the table
 * uses. */
bool value_check_option(const struct option_spec *spec, char *value);
/* Parses a "TIME" (local, future), a "WHEN" (local, past) or a "DATE" (UTC, future). With any other
 * placeholder the result is invalid. */
struct instant value_time(const char *placeholder, const char *text);
/* For each time on the command line that has no time zone, prints the assumed zone on standard
 * error. */
void value_tell_zones(const struct args *args);

/* ---- questions (question.c) ------------------------------------------------------------------ */

/* Returns true at a terminal, unless --yes or --json is specified. A script is never asked. */
bool may_ask(const struct args *args);
/* Asks a question if may_ask(). Returns EXIT_DONE if the command may proceed. After any answer but
 * yes, reports that nothing was changed and returns EXIT_REFUSED. */
int confirm(const struct args *args, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Like confirm(), before entries are deleted from a place such as "the archive". Does not ask if
 * the count is 0. */
int confirm_deletion(const struct args *args, long long entries, const char *place);
