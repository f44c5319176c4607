/* SPDX-License-Identifier: Apache-2.0 */
/* Activates and clears faults, and ranks them by severity. */
#include "prog/x400drop/core/fault.h"

static bool has_cause(const struct fault *fault, const struct failure *cause)
{
    return fault->is_active &&
           strcmp(failure_text(&fault->cause).text, failure_text(cause).text) == 0;
}

/* A lost connection makes both reading the mailbox and the next login fail. Returns true if the
 * fault is such a login failure, which should not be reported separately. */
static bool repeats_receive_fault(const struct drop *d, const struct fault *fault)
{
    return fault == &d->login_fault && has_cause(&d->receive_fault, &fault->cause);
}

void fault_set(struct drop *d, struct fault *fault, bool is_active)
{
    const bool has_changed = is_active ? !has_cause(fault, &d->context->failure) : fault->is_active;

    fault->is_active = is_active;
    if (is_active)
        fault->cause = d->context->failure;
    if (!has_changed)
        return;
    d->faults_changed = true;
    if (repeats_receive_fault(d, fault))
        return;
    if (is_active)
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_TROUBLE,
                  EV_STR("detail", failure_text(&fault->cause).text));
    else
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_TROUBLE_OVER,
                  EV_STR("detail", failure_text(&fault->cause).text));
}

/* The pause eventually exceeds the back-off of the connection. Otherwise a file that breaks the
 * connection would always be tried first, and would starve the others. */
int64_t fault_retry_at(const struct drop *d, int64_t *pause_ms)
{
    if (!*pause_ms || !drop_has_provider(d))
        *pause_ms = d->pause_ms;
    else if (*pause_ms <= conf_int(&d->provider.settings, "poll") * SECOND_MS)
        *pause_ms *= 2;
    return clock_ms() + *pause_ms;
}

/* ---- severities ------------------------------------------------------------------------------ */

static void add_fault(struct fault_summary *s, const struct fault *fault,
                      enum alert_severity severity, bool is_in_grace)
{
    const struct fault **first = severity == ALERT_CRITICAL ? &s->critical : &s->warning;

    if (!fault->is_active)
        return;
    if (fault->cause.is_transient && is_in_grace)
        first = &s->notice;
    if (!*first)
        *first = fault;
    if (!fault->cause.is_transient || !s->has_transient)
        s->count++;
    if (fault->cause.is_transient)
        s->has_transient = true;
}

/* Adds all faults except a failed login. Within a severity, the most important comes first. */
static void add_all(struct fault_summary *s, const struct drop *d, bool is_in_grace)
{
    const struct partner *end = d->partners + d->partner_count;

    add_fault(s, &d->displaced_fault, ALERT_CRITICAL, is_in_grace);
    /* Report a pending restart first, because the new configuration may fix the other warnings. */
    add_fault(s, &d->restart_fault, ALERT_WARNING, is_in_grace);
    add_fault(s, &d->clock_fault, ALERT_WARNING, is_in_grace);
    for (const struct partner *p = d->partners; p < end; p++) {
        add_fault(s, &p->distress_fault, ALERT_CRITICAL, is_in_grace);
        add_fault(s, &p->send_fault, ALERT_CRITICAL, is_in_grace);
        add_fault(s, &p->doubt_fault, ALERT_WARNING, is_in_grace);
        if (!p->is_held_only_for_name)
            add_fault(s, &p->held_fault, ALERT_WARNING, is_in_grace);
        add_fault(s, &p->review_fault, ALERT_WARNING, is_in_grace);
        add_fault(s, &p->old_files_fault, ALERT_WARNING, is_in_grace);
    }
    add_fault(s, &d->large_fetch_fault, ALERT_CRITICAL, is_in_grace);
    add_fault(s, &d->receive_fault, ALERT_CRITICAL, is_in_grace);
    add_fault(s, &d->overdue_fault, ALERT_WARNING, is_in_grace);
    add_fault(s, &d->notification_fault, ALERT_WARNING, is_in_grace);
    add_fault(s, &d->cleanup_fault, ALERT_WARNING, is_in_grace);
    for (const struct partner *p = d->partners; p < end; p++) {
        if (p->is_held_only_for_name)
            add_fault(s, &p->held_fault, ALERT_WARNING, is_in_grace);
    }
}

struct fault_summary fault_summarize(const struct drop *d, bool is_in_grace)
{
    struct fault_summary s = {.count = 0};

    if (!repeats_receive_fault(d, &d->login_fault))
        add_fault(&s, &d->login_fault, ALERT_CRITICAL, is_in_grace);
    add_all(&s, d, is_in_grace);
    return s;
}

const struct fault *fault_first_critical(const struct drop *d)
{
    struct fault_summary s = {.count = 0};

    add_all(&s, d, false);
    return s.critical;
}

const struct fault *fault_first_warning(const struct drop *d)
{
    return fault_summarize(d, false).warning;
}
