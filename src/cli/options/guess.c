/* SPDX-License-Identifier: Apache-2.0 */
/* Looks up an unknown command in the program's table of guesses. The correction is only printed,
 * and never run, so that scripts cannot come to depend on a guess. */
#include "cli/options/guess.h"

#include "base/shell_word.h"
#include "base/words.h"
#include "cli/output/answer.h"
#include "os/terminal/terminal.h"

#include <string.h>

enum { CORRECTION_MAX = 1024 };

/* Returns the noun if the first two words are a verb and a noun of the guess, or else NULL. */
static const char *find_noun(const struct args *args, const struct guess *guess)
{
    if (!guess->nouns || args->word_count < 2)
        return NULL;
    for (size_t verb = 0; verb < 2; verb++) {
        const char *noun = args->word[1 - verb];

        if (words_index(guess->verbs, args->word[verb]) >= 0 &&
            words_index(guess->nouns, noun) >= 0)
            return noun;
    }
    return NULL;
}

static bool is_positional(const struct args *args, const struct guess *guess, char **argument)
{
    return strncmp(*argument, "--", 2) != 0 &&
           !args_takes_value(args->program, guess->command, argument[-1]);
}

/* All other arguments are kept, because without --dry-run or --socket the pasted line would do
 * something else. noun is NULL if the guess has only a verb. */
static void put_correction(const struct args *args, const struct guess *guess, const char *noun,
                           struct buf *out)
{
    struct buf words;

    buf_init(&words, CORRECTION_MAX);
    for (char **argument = args->argv + 1; *argument; argument++) {
        if (noun && *argument == args->word[1])
            continue;
        if (*argument == args->word[0]) {
            buf_printf(out, " %s", guess->command);
            if (guess->appends_noun && noun)
                put_shell_word(noun, out);
        } else if (guess->words_option && is_positional(args, guess, argument)) {
            buf_printf(&words, "%s%s", words.len ? " " : "", *argument);
        } else {
            put_shell_word(*argument, out);
        }
    }
    if (!buf_cstr(&words)) {
        out->error = words.error;
    } else if (words.len) {
        put_shell_word(guess->words_option, out);
        put_shell_word(buf_cstr(&words), out);
    }
    if (guess->last_argument)
        put_shell_word(guess->last_argument, out);
    buf_free(&words);
}

/* Does not use complain(), which would rewrite addresses after they have been quoted. */
static bool print_correction(const struct args *args, const struct guess *guess, const char *noun)
{
    struct buf line;
    bool fits;

    buf_init(&line, CORRECTION_MAX);
    if (guess->advice) {
        buf_text(&line, guess->advice);
    } else {
        buf_printf(&line, "use: %s", program_name);
        put_correction(args, guess, noun, &line);
    }
    fits = buf_cstr(&line) != NULL;
    if (fits)
        terminal_error("%s: %s%s%s: no such command; %s", program_name, args->word[0],
                       noun ? " " : "", noun ? args->word[1] : "", buf_cstr(&line));
    buf_free(&line);
    return fits;
}

bool guess_correct(const struct args *args)
{
    if (args->word_count == 0)
        return false;
    for (const struct guess *guess = args->program->guesses; guess && guess->verbs; guess++) {
        const char *noun = find_noun(args, guess);
        const bool is_verb_alone = !guess->nouns && words_index(guess->verbs, args->word[0]) >= 0;

        if (noun || is_verb_alone)
            return print_correction(args, guess, noun);
    }
    return false;
}
