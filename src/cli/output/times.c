/* SPDX-License-Identifier: Apache-2.0 */
/* Formats times in the local zone. Only a terminal is shown the name of the zone, because
 * scripts that read the output rely on its form. */
#include "cli/output/output.h"

#include "base/quantity.h"

#include <string.h>
#include <time.h>

void time_text(int64_t ms, char text[32])
{
    time_t seconds = (time_t)(ms / 1000);
    struct tm tm;

    if (ms == 0 || !localtime_r(&seconds, &tm))
        snprintf(text, 32, "-");
    else
        strftime(text, 32, "%Y-%m-%d %H:%M:%S", &tm);
}

static void put_by_day(int64_t ms, bool is_step, char text[32])
{
    const time_t now = time(NULL), then = (time_t)(ms / 1000);
    struct tm today, tm;

    if (!localtime_r(&now, &today) || !localtime_r(&then, &tm))
        snprintf(text, 32, "-");
    else if (today.tm_yday == tm.tm_yday && today.tm_year == tm.tm_year)
        strftime(text, 32, is_step ? "%H:%M:%S" : "%H:%M", &tm);
    else
        strftime(text, 32, is_step ? "%m-%d %H:%M" : "%Y-%m-%d %H:%M", &tm);
}

void short_time_text(int64_t ms, char text[32])
{
    put_by_day(ms, false, text);
}

void step_time_text(int64_t ms, char text[32])
{
    put_by_day(ms, true, text);
}

void time_zone(int64_t ms, char zone[ZONE_MAX])
{
    const time_t seconds = (time_t)(ms / 1000);
    struct tm tm;

    if (!localtime_r(&seconds, &tm) || strftime(zone, ZONE_MAX, "%Z", &tm) == 0)
        *zone = '\0';
}

void zoned_time_text(int64_t ms, char text[32])
{
    char zone[ZONE_MAX];
    size_t len;

    time_text(ms, text);
    if (ms == 0 || !output_is_for_people())
        return;
    time_zone(ms, zone);
    len = strlen(text);
    snprintf(text + len, 32 - len, " %s", zone);
}

void event_time_text(const char *utc, char text[32])
{
    const struct instant at = instant_read(utc ? utc : "", 0, 0);

    if (output_is_for_people() && at.is_valid)
        zoned_time_text(at.ms, text);
    else
        snprintf(text, 32, "%s", utc ? utc : "-");
}
