/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the syntax of working days, and deadlines across weekends and daylight saving time. */
#include "base/working_days.h"

#include "base/units.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <time.h>

#include <cmocka.h>

#define BERLIN   "CET-1CEST,M3.5.0,M10.5.0/3"
#define SANTIAGO "<-04>4<-03>,M9.1.6/24,M4.1.6/24" /* changes its clocks at midnight */

static void days_and_ranges_are_parsed(void **state)
{
    static const struct {
        const char *text;
        unsigned days_off;
    } cases[] = {{NULL, 0},         {"daily", 0},  {"Mon-Fri", 0x60},
                 {"sun-thu", 0x30}, {"wed", 0x7b}, {"mon , wed-sat,thu", 0x42}};
    struct working_days days;

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        assert_true(working_days_parse(cases[i].text, &days));
        assert_int_equal(days.days_off, cases[i].days_off);
    }
}

static void invalid_text_means_every_day(void **state)
{
    static const char *const texts[] = {"",      "mon,",    "mon-",   "mo",
                                        "never", "mon fri", "monday", "mon-fri 08:00-18:00"};

    (void)state;
    for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
        struct working_days days = {.days_off = 1};

        assert_false(working_days_parse(texts[i], &days));
        assert_int_equal(days.days_off, 0);
    }
}

static int64_t local_ms(const char *text)
{
    struct tm tm = {.tm_isdst = -1};

    assert_non_null(strptime(text, "%Y-%m-%d %H:%M", &tm));
    return (int64_t)mktime(&tm) * SECOND_MS;
}

static void deadlines_skip_the_days_off(void **state)
{
    static const struct {
        const char *name, *zone, *days, *from;
        int64_t hours;
        const char *deadline;
    } cases[] = {
        {"every day", "UTC0", NULL, "2026-01-02 06:00", 25, "2026-01-03 07:00"},
        {"from Thursday", "UTC0", "mon-fri", "2026-01-01 06:00", 25, "2026-01-02 07:00"},
        {"from Friday", BERLIN, "mon-fri", "2026-01-02 06:00", 25, "2026-01-05 07:00"},
        {"from Saturday", BERLIN, "mon-fri", "2026-01-03 10:00", 24, "2026-01-06 00:00"},
        {"not on Saturday", BERLIN, "mon-fri", "2026-01-02 23:00", 1, "2026-01-05 00:00"},
        {"no limit", BERLIN, "mon-fri", "2026-01-03 10:00", 0, "2026-01-05 00:00"},
        {"several weeks", BERLIN, "thu", "2026-01-01 12:00", 72, "2026-01-22 12:00"},
        {"short day off", BERLIN, "mon-fri", "2026-03-27 06:00", 25, "2026-03-30 07:00"},
        {"long day off", BERLIN, "mon-fri", "2026-10-23 06:00", 25, "2026-10-26 07:00"},
        {"short working day", BERLIN, "sun-thu", "2026-03-27 06:00", 24, "2026-03-30 01:00"},
        {"long working day", BERLIN, "sun", "2026-10-23 06:00", 24, "2026-10-25 23:00"},
        {"skipped midnight", SANTIAGO, "sun-thu", "2026-09-05 23:30", 1, "2026-09-06 02:00"},
        {"delayed midnight", SANTIAGO, "sun-thu", "2026-04-04 12:00", 1, "2026-04-05 01:00"},
    };
    struct working_days days;

    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
        setenv("TZ", cases[i].zone, 1);
        tzset();
        assert_true(working_days_parse(cases[i].days, &days));
        if (working_days_deadline(days, local_ms(cases[i].from), cases[i].hours * HOUR_MS) !=
            local_ms(cases[i].deadline))
            fail_msg("%s", cases[i].name);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(days_and_ranges_are_parsed),
        cmocka_unit_test(invalid_text_means_every_day),
        cmocka_unit_test(deadlines_skip_the_days_off),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
