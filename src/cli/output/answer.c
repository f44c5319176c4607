/* SPDX-License-Identifier: Apache-2.0 */
/* Lays out an answer in sentences: the verdict, a column of facts, and what to do. */
#include "cli/output/answer.h"

#include "base/duration.h"
#include "base/shell_word.h"
#include "os/clock/clock.h"
#include "os/terminal/terminal.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { INDENT = 2, LABEL_WIDTH = 12, TEXT_MAX = 64 * 1024 };

static bool needs_blank_line = true, has_advice;
static const char *suggested_socket;

void verdict_set(struct verdict *v, const char *tone, const char *format, ...)
{
    v->tone = tone;
    FORMAT_ARGUMENTS(v->text, sizeof(v->text), format);
}

static bool shows_colours(void)
{
    const char *term = getenv("TERM"), *no_colour = getenv("NO_COLOR");

    return isatty(STDOUT_FILENO) && term && strcmp(term, "dumb") != 0 && !(no_colour && *no_colour);
}

static const char *style_of_tone(const char *tone)
{
    if (strcmp(tone, "ok") == 0)
        return "\033[1;32m"; /* bold green */
    if (strcmp(tone, "warn") == 0)
        return "\033[1;33m"; /* bold yellow */
    if (strcmp(tone, "bad") == 0)
        return "\033[1;31m"; /* bold red */
    return "\033[1m";
}

void print_verdict(const char *tone, const char *format, ...)
{
    const char *style = style_of_tone(tone);
    struct verdict v;

    FORMAT_ARGUMENTS(v.text, sizeof(v.text), format);
    if (shows_colours())
        terminal_command(stdout, style);
    print_wrapped(v.text, 0);
    if (shows_colours())
        terminal_command(stdout, "\033[m");
    needs_blank_line = true;
}

/* ---- facts ----------------------------------------------------------------------------------- */

void begin_paragraph(void)
{
    needs_blank_line = true;
}

void print_fact(const char *label, const char *format, ...)
{
    va_list args;
    char *text;

    va_start(args, format);
    if (vasprintf(&text, format, args) < 0)
        text = NULL;
    va_end(args);
    if (text && *text) {
        fputs(needs_blank_line ? "\n" : "", stdout);
        needs_blank_line = false;
        print_wrapped(text, printf("%*s%-*s ", INDENT, "", LABEL_WIDTH - 1, caption(label)));
    }
    free(text);
}

void print_member_fact(const char *label, const json_t *object, const char *name)
{
    struct buf text;

    buf_init(&text, TEXT_MAX);
    value_text(json_object_get(object, name), &text);
    print_fact(label, "%.*s", SLICE_ARG(buf_view(&text)));
    buf_free(&text);
}

/* duration_text() rounds down, which would turn a time entered as +8h into "in 7 h". */
static int64_t rounded_span(int64_t ms)
{
    const int64_t step = ms < MINUTE_MS ? SECOND_MS : MINUTE_MS;

    return (ms + step / 2) / step * step;
}

void print_time_fact(const char *label, int64_t ms)
{
    const int64_t ahead = ms - clock_wall_ms();
    char span[DURATION_TEXT];

    if (!ms)
        return;
    if (llabs(ahead) < SECOND_MS)
        print_fact(label, "%s, now", short_time_text(ms).text);
    else
        print_fact(label, ahead > 0 ? "%s, in %s" : "%s, %s ago", short_time_text(ms).text,
                   duration_text(rounded_span(llabs(ahead)), span));
}

const char *plural_s(long long count)
{
    return count == 1 ? "" : "s";
}

/* ---- what to do ------------------------------------------------------------------------------ */

static void begin_advice(void)
{
    printf("%s%*s", has_advice ? "" : "\nWhat to do:\n", INDENT, "");
    has_advice = true;
}

void print_advice(const char *text)
{
    if (!text || !*text)
        return;
    begin_advice();
    print_wrapped(text, INDENT);
}

void suggest_with_socket(const char *path)
{
    suggested_socket = path;
}

/* A command is never wrapped, because a line break would end it. Nor does it go through
 * print_line(), which would rewrite its addresses after they have been quoted. If its comment does
 * not fit beside it, that stands above. */
static void print_command(const char *command, const char *why)
{
    enum { COMMAND_WIDTH = 44 };
    const size_t len = strlen(command) > COMMAND_WIDTH ? strlen(command) : COMMAND_WIDTH;

    begin_advice();
    if (output_width() && INDENT + len + strlen("  # ") + strlen(why) > (size_t)output_width()) {
        printf("# %s\n%*s", why, INDENT, "");
        print_safe(stdout, command);
        printf("\n");
    } else {
        print_safe(stdout, command);
        printf("%*s  # %s\n", (int)(len - strlen(command)), "", why);
    }
}

void suggest_command(const char *why, ...)
{
    const char *word;
    struct buf line;
    va_list words;

    buf_init(&line, TEXT_MAX);
    buf_text(&line, program_name);
    if (suggested_socket) {
        buf_text(&line, " --socket");
        put_shell_word(suggested_socket, &line);
    }
    va_start(words, why);
    while ((word = va_arg(words, const char *)) != NULL)
        put_shell_word(word, &line);
    va_end(words);
    if (buf_cstr(&line))
        print_command(buf_cstr(&line), why);
    buf_free(&line);
}

void suggest_shell(const char *before, const char *word, const char *after)
{
    struct buf quoted;

    buf_init(&quoted, TEXT_MAX);
    put_shell_word(word, &quoted);
    if (buf_cstr(&quoted)) {
        begin_advice();
        printf("%s", before);
        print_safe(stdout, buf_cstr(&quoted) + strlen(" "));
        printf("%s\n", after);
    }
    buf_free(&quoted);
}
