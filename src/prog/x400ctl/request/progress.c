/* SPDX-License-Identifier: Apache-2.0 */
/* The progress line of a search. Ctrl-C needs no handler, because x400d stops searching when its
 * client disconnects. */
#include "prog/x400ctl/request/progress.h"

#include "base/units.h"
#include "cli/output/output.h"
#include "os/clock/clock.h"
#include "os/terminal/terminal.h"

#include <unistd.h>

void progress_begin(struct progress *progress)
{
    *progress = (struct progress){.began_ms = isatty(STDERR_FILENO) ? clock_ms() : 0};
}

void progress_show(struct progress *progress)
{
    const long long seconds = (clock_ms() - progress->began_ms) / SECOND_MS;
    struct phrase reached = {""}, line;

    if (!progress->began_ms || seconds == 0)
        return;
    if (progress->reached_ms)
        reached = phrase_of(", now at %s", zoned_time_text(progress->reached_ms).text);
    line = phrase_of("Searching for %lld s%s (Ctrl-C to cancel) ", seconds, reached.text);
    progress_hide(progress);
    /* A line that wraps could not be erased. Without a width, the precision -1 prints it all. */
    fprintf(stderr, "%.*s", output_width() - 1, line.text);
    fflush(stderr);
    progress->is_visible = true;
}

void progress_hide(struct progress *progress)
{
    if (progress->is_visible)
        terminal_command(stderr, "\r\033[K");
    progress->is_visible = false;
}
