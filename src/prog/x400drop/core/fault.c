/* SPDX-License-Identifier: Apache-2.0 */
/* Activates and clears faults, and lists them for x400d and for "x400drop status". */
#include "prog/x400drop/core/fault.h"

#include "base/retry.h"
#include "ua/json_text.h"

#include <stdlib.h>

enum { LISTED_PER_CAUSE = 10 };

static enum fault_cause cause_of(const struct fault *fault)
{
    return fault->failure.common_cause == FAULT_OTHER ? fault->check : fault->failure.common_cause;
}

static int compare(const struct fault *fault, enum fault_cause check, const char *object)
{
    return fault->check == check ? strcmp(fault->object.text, object)
                                 : (int)fault->check - (int)check;
}

/* Returns the index at which the fault is, or would be inserted. */
static size_t position_of(const struct drop *d, enum fault_cause check, const char *object)
{
    size_t low = 0, high = d->fault_count;

    while (low < high) {
        const size_t middle = (low + high) / 2;

        if (compare(d->faults[middle], check, object) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct fault *fault_find(const struct drop *d, enum fault_cause check, const char *object)
{
    const size_t at = position_of(d, check, object);

    return at < d->fault_count && compare(d->faults[at], check, object) == 0 ? d->faults[at] : NULL;
}

/* A new fault never displaces a listed one, whose alert would then appear to be resolved. At
 * startup, the faults that the previous run listed therefore keep their places. */
static bool has_place_in_list(const struct drop *d, enum fault_cause check, const char *object)
{
    const json_t *previous = d->has_checked_everything ? NULL : d->health.previous_faults;
    size_t taken = 0;

    JSON_FOR(json, previous) {
        const struct service_fault fault = service_fault_from_json(json);

        if (fault.cause != check || !fault.object)
            continue;
        if (strcmp(fault.object, object) == 0)
            return true;
        if (!fault_find(d, check, fault.object))
            taken++;
    }
    for (size_t i = 0; i < d->fault_count && taken < LISTED_PER_CAUSE; i++) {
        if (cause_of(d->faults[i]) == check && !d->faults[i]->is_excess)
            taken++;
    }
    return taken < LISTED_PER_CAUSE;
}

static struct fault *add_fault(struct drop *d, enum fault_cause check, const char *object)
{
    const size_t at = position_of(d, check, object);
    struct fault **all = reallocarray(d->faults, d->fault_count + 1, sizeof(struct fault *));
    struct fault *fault;

    if (!all)
        return NULL;
    d->faults = all;
    fault = malloc(sizeof(*fault));
    if (!fault)
        return NULL;
    *fault = (struct fault){check, path_of("%s", object)};
    fault->is_excess = !has_place_in_list(d, check, object);
    fault->found_ms = d->has_checked_everything ? clock_wall_ms() : 1;
    memmove(all + at + 1, all + at, (d->fault_count++ - at) * sizeof(struct fault *));
    all[at] = fault;
    return fault;
}

static void note_change(struct drop *d, const struct fault *fault, bool is_active)
{
    const struct fault *reading = fault_find(d, FAULT_READING, "");

    d->faults_changed = true;
    /* A lost connection makes both reading the mailbox and the next login fail. */
    if (fault->check == FAULT_NO_MAILBOX && reading && cause_of(reading) == cause_of(fault))
        return;
    LOG_EVENT(d->log, clock_wall_ms(), is_active ? EVENT_DROP_TROUBLE : EVENT_DROP_TROUBLE_OVER,
              EV_STR("detail", failure_text(&fault->failure).text));
}

static void remove_fault(struct drop *d, size_t at)
{
    note_change(d, d->faults[at], false);
    free(d->faults[at]);
    memmove(d->faults + at, d->faults + at + 1, (--d->fault_count - at) * sizeof(struct fault *));
}

struct fault *fault_set(struct drop *d, enum fault_cause check, const char *object, bool is_active)
{
    const struct failure *failure = &d->context->failure;
    struct fault *fault = fault_find(d, check, object);
    bool is_logged;

    if (drop_is_stopping(d)) /* A cancelled request is no fault. */
        return NULL;
    if (fault && !is_active)
        remove_fault(d, position_of(d, check, object));
    if (!fault && is_active)
        fault = add_fault(d, check, object);
    if (!is_active || !fault)
        return NULL;
    is_logged = strcmp(failure_text(&fault->failure).text, failure_text(failure).text) == 0;
    if (failure->newest_ms > fault->failure.newest_ms)
        d->faults_changed = true;
    fault->failure = *failure;
    fault->is_stale = false;
    fault->failed_at = clock_ms();
    if (fault_find(d, FAULT_NO_MAILBOX, ""))
        d->outage_seen_at = fault->failed_at;
    if (!is_logged)
        note_change(d, fault, true);
    return fault;
}

void faults_mark_stale(struct drop *d, enum fault_cause check)
{
    for (size_t i = 0; i < d->fault_count; i++) {
        if (d->faults[i]->check == check)
            d->faults[i]->is_stale = true;
    }
}

void faults_clear_stale(struct drop *d, enum fault_cause check)
{
    for (size_t i = d->fault_count; i-- > 0;) {
        if (d->faults[i]->check == check && d->faults[i]->is_stale)
            fault_set(d, check, d->faults[i]->object.text, false);
    }
}

void faults_free(struct drop *d)
{
    while (d->fault_count)
        free(d->faults[--d->fault_count]);
    free(d->faults);
    x4_json_replace(&d->health.previous_faults, NULL);
}

/* A server that is restarting is retried promptly, but a provider only once, because it may charge
 * for each login.
 *
 * The pause eventually exceeds the back-off of the connection. Otherwise a file that breaks the
 * connection would always be tried first, and would starve the others. */
int64_t fault_retry_at(const struct drop *d, int64_t *pause_ms)
{
    const enum fault_cause cause = d->context->failure.common_cause;
    const bool may_be_restarting = cause == FAULT_NO_MAILBOX || cause == FAULT_MAILBOX_BUSY;
    const bool may_retry_promptly = !drop_has_provider(d) || *pause_ms == 0;

    if (may_be_restarting && may_retry_promptly && d->pause_ms > RETRY_SHORTEST_MS)
        *pause_ms = RETRY_SHORTEST_MS;
    else if (*pause_ms < d->pause_ms || !drop_has_provider(d))
        *pause_ms = d->pause_ms;
    else if (*pause_ms <= conf_int(&d->provider.settings, "poll") * SECOND_MS)
        *pause_ms *= 2;
    return clock_ms() + *pause_ms;
}

/* ---- reporting ------------------------------------------------------------------------------- */

enum alert_severity fault_severity(const struct drop *d, enum fault_cause cause)
{
    if (fault_kinds[cause].effect == EFFECT_MAY_CLEAR && !d->health.is_grace_over)
        return ALERT_NOTICE;
    return fault_kinds[cause].effect == EFFECT_NEEDS_REVIEW ? ALERT_WARNING : ALERT_CRITICAL;
}

const struct fault *fault_first(const struct drop *d)
{
    return d->fault_count ? d->faults[0] : NULL;
}

bool faults_have_cause(const struct drop *d, enum fault_cause cause)
{
    for (size_t i = 0; i < d->fault_count; i++) {
        if (cause_of(d->faults[i]) == cause)
            return true;
    }
    return false;
}

static json_t *fault_json(const struct fault *fault, enum fault_reader reader)
{
    const enum fault_cause cause = cause_of(fault);
    const bool has_object = cause == fault->check && *fault->object.text;
    json_t *object = has_object ? ua_text(slice_str(fault->object.text)) : NULL;
    char text[FAILURE_TEXT_SIZE + sizeof(fault->files)];
    json_t *json =
        service_fault_json(&(struct service_fault){.cause = cause,
                                                   .direction = fault_kinds[cause].direction,
                                                   .object = json_string_value(object),
                                                   .text = "",
                                                   .newest_ms = fault->failure.newest_ms});

    if (reader == FOR_STATUS)
        snprintf(text, sizeof(text), "%s%s", failure_text(&fault->failure).text, fault->files.text);
    else
        snprintf(text, sizeof(text), "%s", failure_text_without_name(&fault->failure).text);
    json_object_set_new(json, "text", ua_text(slice_str(text))); /* Names need not be UTF-8. */
    json_decref(object);
    return json;
}

/* If x400d receives the report, its own outage is over, although the work that failed during the
 * outage may not have been retried yet. */
static bool is_due_to_outage(const struct drop *d, const struct fault *fault)
{
    if (fault->check == FAULT_NO_MAILBOX)
        return true;
    return cause_of(fault) == FAULT_NO_MAILBOX && fault->failed_at <= d->outage_seen_at;
}

static void list_cause(const struct drop *d, enum fault_cause cause, enum fault_reader reader,
                       json_t *list)
{
    struct service_fault rest = {.cause = cause,
                                 .direction = fault_kinds[cause].direction,
                                 .object = FAULT_OF_OTHER_FOLDERS};
    size_t listed = 0, unlisted = 0;
    struct path text;

    for (size_t i = 0; i < d->fault_count; i++) {
        const struct fault *fault = d->faults[i];

        if (cause_of(fault) != cause || (reader == FOR_X400D && is_due_to_outage(d, fault)))
            continue;
        if (fault->failure.common_cause == cause) {
            if (listed++ == 0)
                json_array_append_new(list, fault_json(fault, reader));
        } else if (!fault->is_excess && listed++ < LISTED_PER_CAUSE) {
            json_array_append_new(list, fault_json(fault, reader));
        } else {
            const int64_t newest_ms =
                fault->failure.newest_ms ? fault->failure.newest_ms : fault->found_ms;

            if (newest_ms > rest.newest_ms)
                rest.newest_ms = newest_ms;
            unlisted++;
        }
    }
    if (!unlisted)
        return;
    text = path_of("other folders that %s: %zu, named in the log", fault_kinds[cause].headline,
                   unlisted);
    rest.text = text.text;
    json_array_append_new(list, service_fault_json(&rest));
}

json_t *faults_list(const struct drop *d, enum fault_reader reader)
{
    const int least = reader == FOR_STATUS ? ALERT_NOTICE : ALERT_WARNING;
    json_t *list = json_array();

    for (int severity = ALERT_CRITICAL; severity >= least; severity--) {
        for (enum fault_cause cause = 0; cause < FAULT_CAUSES; cause++) {
            if ((int)fault_severity(d, cause) == severity)
                list_cause(d, cause, reader, list);
        }
    }
    return list;
}
