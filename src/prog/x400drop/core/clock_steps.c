/* SPDX-License-Identifier: Apache-2.0 */
/* Measures how far the clock has been set back; see clock_steps.h. */
#include "prog/x400drop/core/clock_steps.h"

#include "base/units.h"
#include "os/clock/clock.h"
#include "prog/x400drop/core/files.h"

/* The two clocks are not read at the same instant, so their offset varies a little. */
enum { STEP_MIN_MS = 100 };

static void add_step(struct clock_steps *steps, int64_t back_ms)
{
    if (back_ms >= STEP_MIN_MS)
        steps->set_back_s += back_ms / SECOND_MS + 1;
}

void clock_steps_begin_listing(struct clock_steps *steps, bool is_first)
{
    const int64_t offset_ms = clock_wall_ms() - clock_ms();

    add_step(steps, steps->future_ms);
    steps->future_ms = 0;
    steps->earlier_set_back_s = steps->set_back_s;
    if (!is_first)
        add_step(steps, steps->offset_ms - offset_ms);
    steps->offset_ms = offset_ms;
}

void clock_steps_note_old_file(struct clock_steps *steps, const struct stat *about)
{
    const int64_t future_ms = file_changed_ms(about) - clock_wall_ms();

    if (future_ms > steps->future_ms)
        steps->future_ms = future_ms;
}

int64_t clock_steps_before_file(const struct clock_steps *steps, const struct stat *about)
{
    /* A time in the future shows that the file was written before the last step. */
    return file_changed_ms(about) > clock_wall_ms() ? steps->earlier_set_back_s : steps->set_back_s;
}
