/* SPDX-License-Identifier: Apache-2.0 */
/* Generates a program's help from its command table, and reports unknown commands. A family is a
 * set of commands with the same first word, such as "queue". */
#include "cli/options/help.h"

#include "base/limits.h"
#include "base/words.h"
#include "cli/options/guess.h"

#include <string.h>

enum { NAME_WIDTH = 32, SHORT_NAME_WIDTH = 14, OPTION_WIDTH = 24, WORDS_MAX = 4096 };

/* Widens a column to fit an entry. Shell completion requires each description to start on the same
 * line as its entry. */
static void widen(int *width, struct phrase entry)
{
    if ((int)strlen(entry.text) > *width)
        *width = (int)strlen(entry.text);
}

static struct phrase option_usage(const struct option_spec *o)
{
    return phrase_of("--%s%s%s", o->name, o->argument ? " " : "", o->argument ? o->argument : "");
}

static void list_options(const struct option_spec *options, size_t most)
{
    int width = OPTION_WIDTH;

    for (size_t i = 0; i < most && options[i].name; i++)
        widen(&width, option_usage(&options[i]));
    for (size_t i = 0; i < most && options[i].name; i++)
        print_wrapped(options[i].doc, printf("  %-*s ", width, option_usage(&options[i]).text));
}

static void list_global_options(const struct args *args)
{
    printf("\noptions of every command:\n");
    list_options(args->program->global_options, SIZE_MAX);
}

/* ---- families and groups --------------------------------------------------------------------- */

static struct slice first_word(const struct command *c)
{
    return slice_make(c->name, strcspn(c->name, " "));
}

/* Returns "list" of "queue list", or NULL if the command is not of the family or has one word. */
static const char *second_word(const struct command *c, struct slice family)
{
    return slice_eq(first_word(c), family) && c->name[family.len] ? c->name + family.len + 1 : NULL;
}

/* Appends the second words of a family. */
static void put_members(const struct args *args, struct slice family, const char *separator,
                        struct buf *out)
{
    for (const struct command *c = args->program->commands; c->name; c++) {
        if (second_word(c, family))
            buf_printf(out, "%s%s", out->len ? separator : "", second_word(c, family));
    }
}

static bool is_family(const struct args *args, const char *name)
{
    for (const struct command *c = args->program->commands; c->name; c++)
        if (second_word(c, slice_str(name)))
            return true;
    return false;
}

static unsigned group_of(const struct args *args, const struct command *c)
{
    while (c > args->program->commands && c->group == 0)
        c--;
    return c->group;
}

/* ---- help ------------------------------------------------------------------------------------ */

static bool is_listed_together(const struct args *args, const struct command *c,
                               const struct command *other, const char *family)
{
    if (family)
        return second_word(other, slice_str(family)) != NULL;
    return group_of(args, other) == group_of(args, c);
}

/* Prints a command, aligned with the rest of its family, or of its group if family is NULL. */
static void list_command(const struct args *args, const struct command *c, const char *family)
{
    int width = NAME_WIDTH;

    for (const struct command *other = args->program->commands; other->name; other++) {
        if (is_listed_together(args, c, other, family))
            widen(&width, phrase_of("%s %s", other->name, other->words));
    }
    print_wrapped(c->doc, printf("  %-*s ", width, phrase_of("%s %s", c->name, c->words).text));
}

/* A family gets one line, at the first of its commands. */
static void list_in_short(const struct args *args, const struct command *c)
{
    const struct slice family = first_word(c);
    const struct command *alone = NULL; /* the command that is called like the family */
    struct buf text;

    for (const struct command *other = args->program->commands; other->name; other++) {
        if (other < c && slice_eq(first_word(other), family))
            return;
        alone = slice_eq(slice_str(other->name), family) ? other : alone;
    }
    buf_init(&text, WORDS_MAX);
    put_members(args, family, " | ", &text);
    if (alone)
        print_wrapped(alone->doc, printf("  %-*s ", SHORT_NAME_WIDTH, alone->name));
    if (text.len && buf_cstr(&text))
        print_wrapped(buf_cstr(&text), printf("  %.*s %-*s ", SLICE_ARG(family),
                                              SHORT_NAME_WIDTH - 1 - (int)family.len, "..."));
    buf_free(&text);
}

/* Completion and other programs read the whole list, so only people get the short one. */
static void help_overview(const struct args *args, bool is_short)
{
    printf("usage: %s [options] COMMAND ...\n%s", program_name, is_short ? "" : "\ncommands:\n");
    for (unsigned group = 1; args->program->headings[group]; group++) {
        printf("\n%s\n", args->program->headings[group]);
        for (const struct command *c = args->program->commands; c->name; c++) {
            if (group_of(args, c) == group && is_short)
                list_in_short(args, c);
            else if (group_of(args, c) == group)
                list_command(args, c, NULL);
        }
    }
    if (!is_short)
        list_global_options(args);
    printf("\nexamples:\n%s\nSee %s help COMMAND", args->program->examples, program_name);
    if (is_short)
        printf(", %s help all,", program_name);
    printf(" and %s(1).\n", program_name);
}

static void help_family(const struct args *args, const char *family)
{
    printf("usage: %s [options] %s COMMAND ...\n\ncommands:\n", program_name, family);
    for (const struct command *c = args->program->commands; c->name; c++) {
        if (second_word(c, slice_str(family)))
            list_command(args, c, family);
    }
    list_global_options(args);
    printf("\nexamples:\n");
    for (const struct command *c = args->program->commands; c->name; c++) {
        if (second_word(c, slice_str(family)))
            printf("  $ %s\n", c->example);
    }
}

static void help_command(const struct args *args, const struct command *command)
{
    printf("usage: %s %s%s%s%s\n\n%s.\n", program_name, command->name, *command->words ? " " : "",
           command->words, command->option[0].name ? " [options]" : "", command->doc);
    printf("\nexample:\n  %s\n", command->example);
    if (command->option[0].name) {
        printf("\noptions:\n");
        list_options(command->option, COMMAND_OPTIONS);
    }
    list_global_options(args);
}

bool help_show(const struct args *args, const struct command *command)
{
    if (command)
        help_command(args, command);
    else if (args->word_count == 0 || strcmp(args->word[0], "all") == 0)
        help_overview(args, args->word_count == 0 && output_is_for_people());
    else if (is_family(args, args->word[0]))
        help_family(args, args->word[0]);
    else
        return help_refuse_command(args);
    return true;
}

/* ---- mistakes -------------------------------------------------------------------------------- */

static void refuse_member(const struct args *args, const char *family, const char *typed)
{
    struct buf members;
    struct slice meant;

    buf_init(&members, WORDS_MAX);
    put_members(args, slice_str(family), "|", &members);
    meant = typed && buf_cstr(&members) ? words_nearest(buf_cstr(&members), slice_str(typed))
                                        : SLICE_NONE;
    if (meant.len) {
        complain(0, "%s %s: no such command; did you mean %s %.*s?", family, typed, family,
                 SLICE_ARG(meant));
    } else {
        buf_reset(&members);
        put_members(args, slice_str(family), ", ", &members);
        complain(0, "%s%s%s: no such command; available %s commands: %.*s", family,
                 typed ? " " : "", typed ? typed : "", family, SLICE_ARG(buf_view(&members)));
    }
    buf_free(&members);
}

/* Appends the commands that were probably meant: those of which only the second word was typed, as
 * in "hold", or else the nearest first word. */
static void put_meant(const struct args *args, const char *typed, struct buf *out)
{
    struct buf words;

    buf_init(&words, WORDS_MAX);
    for (const struct command *c = args->program->commands; c->name; c++) {
        const char *second = second_word(c, first_word(c));

        if (second && strcmp(second, typed) == 0)
            buf_printf(out, "%s%s", out->len ? " or " : "", c->name);
        buf_printf(&words, "%s%.*s", words.len ? "|" : "", SLICE_ARG(first_word(c)));
    }
    if (!out->len && buf_cstr(&words))
        buf_slice(out, words_nearest(buf_cstr(&words), slice_str(typed)));
    buf_free(&words);
}

/* Prints on standard error, because a script that omits the command has made a mistake. */
static void refuse_no_command(const struct program *program)
{
    if (!program->everyday) {
        complain(0, "no command specified; see %s --help", program_name);
        return;
    }
    fprintf(stderr, "usage: %s [options] COMMAND ...\n\nEveryday commands:\n%s\n", program_name,
            program->everyday);
    fprintf(stderr, "%s help lists all commands, and %s help COMMAND describes one.\n",
            program_name, program_name);
}

bool help_refuse_command(const struct args *args)
{
    const char *typed = args->word_count ? args->word[0] : NULL;
    struct buf meant;

    if (guess_correct(args))
        return false;
    buf_init(&meant, LIMIT_EVENT_TEXT);
    if (typed)
        put_meant(args, typed, &meant);
    if (!typed)
        refuse_no_command(args->program);
    else if (is_family(args, typed))
        refuse_member(args, typed, args->word_count > 1 ? args->word[1] : NULL);
    else if (meant.len)
        complain(0, "%s: no such command; did you mean %.*s?", typed, SLICE_ARG(buf_view(&meant)));
    else
        complain(0, "%s: no such command; see %s --help", typed, program_name);
    buf_free(&meant);
    return false;
}
