/* SPDX-License-Identifier: Apache-2.0 */
/* Reads one line that a command needs from whoever runs it: the answer to a question at a terminal,
 * or a password, which must be neither on the command line nor on the screen. */
#include "cli/output/output.h"

#include <signal.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

static struct termios usual; /* how the terminal was before its echo was switched off */

static void restore_and_end(int number)
{
    tcsetattr(STDIN_FILENO, TCSANOW, &usual);
    signal(number, SIG_DFL);
    raise(number);
}

static bool read_line(char line[ANSWER_SIZE])
{
    if (!fgets(line, ANSWER_SIZE, stdin))
        return false;
    line[strcspn(line, "\r\n")] = '\0';
    return true;
}

bool ask(const char *question, char line[ANSWER_SIZE])
{
    fprintf(stderr, "%s ", question);
    fflush(stderr);
    if (read_line(line))
        return true;
    fputc('\n', stderr);
    return false;
}

bool ask_password(const char *question, char line[ANSWER_SIZE])
{
    struct termios quiet;
    bool is_given;

    if (tcgetattr(STDIN_FILENO, &usual) != 0)
        return read_line(line);
    quiet = usual;
    quiet.c_lflag = (quiet.c_lflag & ~(tcflag_t)ECHO) | ECHONL;
    signal(SIGINT, restore_and_end);
    tcsetattr(STDIN_FILENO, TCSANOW, &quiet);
    is_given = ask(question, line);
    tcsetattr(STDIN_FILENO, TCSANOW, &usual);
    signal(SIGINT, SIG_DFL);
    return is_given;
}
