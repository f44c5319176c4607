/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the person at a terminal before a command does something that cannot be taken lightly. */
#include "prog/x400ctl/options/options.h"

#include <string.h>
#include <unistd.h>

bool may_ask(const struct ctl *ctl)
{
    return isatty(STDIN_FILENO) && isatty(STDOUT_FILENO) && !ctl->json &&
           !args_option(&ctl->args, "yes");
}

bool ask_yes(const char *question)
{
    char line[256];
    struct slice word;

    printf("%s [y/N] ", question);
    fflush(stdout);
    if (!fgets(line, sizeof(line), stdin)) {
        printf("\n");
        return false;
    }
    word = slice_make(line, strcspn(line, " \r\n"));
    return slice_eq_nocase(word, SLICE_LIT("y")) || slice_eq_nocase(word, SLICE_LIT("yes"));
}
