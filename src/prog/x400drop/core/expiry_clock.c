/* SPDX-License-Identifier: Apache-2.0 */
/* Supplies the clock guard with readings, reports its changes, and saves it (expiry_clock.h). */
#include "prog/x400drop/core/expiry_clock.h"

#include "prog/x400drop/core/fault.h"
#include "prog/x400drop/core/files.h"

#define CLOCK_FILE WORK "/clock"

static struct clock_reading read_clocks(void)
{
    return (struct clock_reading){.wall_ms = clock_wall_ms(), .running_ms = clock_ms()};
}

static void log_change(struct drop *d, enum clock_change change)
{
    char text[CLOCK_GUARD_TEXT];

    if (change == CLOCK_JUMPED)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_CLOCK_JUMPED, EV_INT("ms", d->clock.jump_ms),
                  EV_STR("detail", clock_guard_describe(&d->clock, text)));
    if (change == CLOCK_WAIT_ENDED)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_CLOCK_ACCEPTED, EV_INT("ms", d->clock.jump_ms));
}

/* With --once the program runs only for moments, so the pauses between its runs have to count as
 * running time. Otherwise nothing would ever expire. */
static int64_t longest_pause_ms(const struct drop *d)
{
    const int64_t silence_ms = conf_int(&d->settings, "silence-alarm") * MINUTE_MS;

    if (!d->once)
        return 0;
    return silence_ms > CLOCK_USUAL_DOWNTIME_MS ? silence_ms : CLOCK_USUAL_DOWNTIME_MS;
}

void expiry_clock_start(struct drop *d)
{
    const struct failure earlier_failure = d->context->failure;
    json_t *saved;

    /* If the file cannot be read, the guard starts as it does in new folders. */
    file_load_json(d->context, path_of(CLOCK_FILE), &saved);
    d->context->failure = earlier_failure;
    log_change(d, clock_guard_start(&d->clock, slice_str(x4_json_text_or(saved, "guard", "")),
                                    read_clocks(), longest_pause_ms(d)));
    json_decref(saved);
}

const struct clock_guard *expiry_clock(struct drop *d)
{
    log_change(d, clock_guard_update(&d->clock, read_clocks()));
    return &d->clock;
}

bool expiry_clock_is_older_than(struct drop *d, time_t changed_s, int64_t days)
{
    return clock_guard_has_expired(expiry_clock(d), (int64_t)changed_s * SECOND_MS, days * DAY_MS);
}

bool expiry_clock_is_too_old(struct drop *d, time_t changed_s)
{
    return expiry_clock_is_older_than(d, changed_s, conf_int(&d->settings, "keep"));
}

/* A failure is not reported here, because a full disk also affects the files that matter more. */
static void save(struct drop *d)
{
    char text[CLOCK_GUARD_TEXT];
    json_t *saved;

    clock_guard_save(&d->clock, text);
    saved = json_pack("{s:s}", "guard", text);
    file_save_json(d->context, path_of(CLOCK_FILE), saved);
    json_decref(saved);
}

void expiry_clock_keep(struct drop *d)
{
    const struct clock_guard *clock = expiry_clock(d);
    /* A local x400d has the same clock, and raises the alert itself. */
    const bool needs_warning =
        clock_guard_is_waiting(clock) && clock_guard_suspects_clock(clock) && drop_has_provider(d);
    char text[CLOCK_GUARD_TEXT];

    if (clock_guard_needs_saving(clock))
        save(d);
    if (needs_warning)
        drop_fail(d, X4_ESTATE, "%s; if the time is wrong, correct it",
                  clock_guard_describe(clock, text));
    fault_set(d, FAULT_CLOCK_JUMP, "", needs_warning);
}
