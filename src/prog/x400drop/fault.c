/* SPDX-License-Identifier: Apache-2.0 */
/* Words errors, and keeps track of what is wrong, so that each fault is logged once however often
 * the work is tried again. */
#include "prog/x400drop/drop.h"

#include <stdio.h>

int drop_fail(struct drop *d, int error, const char *format, ...)
{
    char text[DROP_WHY_SIZE]; /* One of the arguments may be drop.why. */

    FORMAT_ARGUMENTS(text, sizeof(text), format);
    /* The name of a file may have a line feed, which would end the status for systemd. */
    for (char *c = text; *c; c++) {
        if ((unsigned char)*c < ' ')
            *c = '?';
    }
    memcpy(d->why, text, strlen(text) + 1);
    return error;
}

/* A file's name becomes a subject, which viewers may not read. It stands behind two folders, as in
 * "cannot open bob/out/NAME: why", so all from there to the reason is left out. */
static void withhold_name(const char *text, char told[DROP_WHY_SIZE])
{
    const char *slash = strchr(text, '/'), *name = slash ? strchr(slash + 1, '/') : NULL;
    const char *why = name && strlen(text) < DROP_WHY_SIZE - 1 ? strrchr(name, ':') : NULL;

    snprintf(told, DROP_WHY_SIZE, "%.*s%s%s", name ? (int)(name - text) : DROP_WHY_SIZE - 1, text,
             name ? "/..." : "", why ? why : "");
}

void fault_set(struct drop *d, struct fault *fault, bool holds)
{
    const char *text = holds ? d->why : "";

    if (strcmp(fault->text, text) == 0)
        return;
    if (holds)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_TROUBLE, EV_STR("detail", text));
    else
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_TROUBLE_OVER, EV_STR("detail", fault->text));
    d->fault_count += !!*text - !!*fault->text;
    memcpy(fault->text, text, strlen(text) + 1);
    withhold_name(text, fault->told);
    d->must_observe = true;
}

/* The pause gets longer than that before a new bind, or the same file would always be first. */
int64_t fault_retry_at(const struct drop *d, int64_t *pause_ms)
{
    if (!*pause_ms || !d->provider.settings.json)
        *pause_ms = d->pause_ms;
    else if (*pause_ms <= conf_int(&d->provider.settings, "poll") * SECOND_MS)
        *pause_ms *= 2;
    return clock_ms() + *pause_ms;
}

const char *fault_that_stops(const struct drop *d)
{
    if (*d->displaced.text)
        return d->displaced.text;
    for (size_t i = 0; i < d->partner_count; i++) {
        if (*d->partners[i].distress.text)
            return d->partners[i].distress.told;
        if (*d->partners[i].stuck.text)
            return d->partners[i].stuck.told;
    }
    if (*d->large_unread.text)
        return d->large_unread.told;
    return *d->unread.text ? d->unread.told : NULL;
}

const char *fault_to_look_at(const struct drop *d)
{
    const char *least = NULL;

    for (size_t i = 0; i < d->partner_count; i++) {
        if (*d->partners[i].in_doubt.text)
            return d->partners[i].in_doubt.told;
        if (*d->partners[i].left_in_out.text && d->partners[i].is_only_misnamed)
            least = d->partners[i].left_in_out.told;
        else if (*d->partners[i].left_in_out.text)
            return d->partners[i].left_in_out.told;
        if (*d->partners[i].left_for_a_person.text)
            return d->partners[i].left_for_a_person.told;
        if (*d->partners[i].uncollected.text)
            return d->partners[i].uncollected.told;
    }
    return *d->overdue.text ? d->overdue.told : *d->untidy.text ? d->untidy.told : least;
}
