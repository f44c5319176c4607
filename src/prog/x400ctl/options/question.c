/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the person at a terminal before a command does something that cannot be taken lightly. */
#include "prog/x400ctl/options/options.h"

#include <string.h>
#include <unistd.h>

bool may_ask(const struct ctl *ctl)
{
    return isatty(STDIN_FILENO) && isatty(STDOUT_FILENO) && isatty(STDERR_FILENO) && !ctl->json &&
           !args_option(&ctl->args, "yes");
}

bool ask_yes(const char *question)
{
    char line[ANSWER_SIZE];
    struct slice word;

    fflush(stdout);
    fprintf(stderr, "%s ", question);
    if (!ask("[y/N]", line))
        return false;
    word = slice_make(line, strcspn(line, " "));
    return slice_eq_nocase(word, SLICE_LIT("y")) || slice_eq_nocase(word, SLICE_LIT("yes"));
}
