/* SPDX-License-Identifier: Apache-2.0 */
/* Detects when most recent mail bounces, and when delivery has recovered (bounce_history.h). */
#include "management/attention/watch/bounce_history.h"

#include "base/json.h"
#include "base/json_time.h"
#include "base/units.h"
#include "mts/report.h"
#include "ua/failure_cause.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum {
    RECENT_MS = 15 * MINUTE_MS, /* All mail within this window counts as recent. */
    MIN_BOUNCES = 5,            /* Fewer bounced messages may just be mistyped addresses. */
    MIN_BOUNCES_IF_NO_TYPO = 3, /* for a full mailbox, and for the copies of a rule */
    MIN_PASSED = 3,             /* successful recipients needed for a partner's recovery */
    SETTLE_MS = 5 * MINUTE_MS,
    MAX_REPORT_DELAY_MS = DAY_MS,
    BUSY_RECIPIENTS = 20,
    /* A busy partner has recovered if at most 1 in this many recipients bounces. */
    HEALTHY_RATIO = 4,
};

/* ---- recording ------------------------------------------------------------------------------- */

static struct bounce_totals *current_totals(struct bounce_history *h, int64_t now_ms)
{
    if (llabs(now_ms - h->periods[0].start_ms) >= MINUTE_MS) {
        memmove(&h->periods[1], &h->periods[0], sizeof(h->periods) - sizeof(*h->periods));
        h->periods[0] = (struct bounce_period){.start_ms = now_ms};
    }
    return &h->periods[0].totals;
}

void bounce_history_add_mail(struct bounce_history *h, int64_t now_ms, int64_t recipients)
{
    bool has_enough_passed;

    if (!recipients)
        return;
    current_totals(h, now_ms)->recipients += recipients;
    h->mail_ms = now_ms;
    h->passed += recipients;
    has_enough_passed = h->is_mailbox || h->passed >= MIN_PASSED;
    if (!h->passed_ms && has_enough_passed)
        h->passed_ms = now_ms;
}

void bounce_history_remove_mail(struct bounce_history *h, int64_t recipients)
{
    struct bounce_totals *totals = &h->periods[0].totals;

    if (totals->recipients - recipients >= totals->bounced)
        totals->recipients -= recipients;
}

void bounce_history_adopt(struct bounce_history *h, int64_t bounced_ms, bool is_remote)
{
    h->bounced_ms = bounced_ms;
    h->passed = h->passed_ms = 0;
    h->report_wait_ms = is_remote ? SETTLE_MS : 0;
}

/* The text may come from another MTA. Reduce it to printable ASCII, which is safe to truncate at
 * any position. */
static void copy_printable(char *to, size_t size, const char *text)
{
    snprintf(to, size, "%s", text ? text : "");
    for (; *to; to++) {
        if (*to < ' ' || *to > '~')
            *to = '?';
    }
}

bool bounce_history_has_message(const struct bounce_history *h, uint64_t message)
{
    for (size_t i = 0; i < BOUNCE_CAUSES; i++) {
        if (h->causes[i].message == message)
            return true;
    }
    return false;
}

void bounce_history_add_bounce(struct bounce_history *h, int64_t now_ms,
                               const struct mta_bounce *bounce)
{
    struct bounce_totals *totals = current_totals(h, now_ms);
    struct bounce_cause *cause = &h->causes[0];
    const int64_t report_delay_ms = now_ms - h->mail_ms;

    totals->bounced += bounce->recipients;
    bounce_history_adopt(h, now_ms, bounce->is_remote);
    if (bounce->is_remote && report_delay_ms > 0 && report_delay_ms <= MAX_REPORT_DELAY_MS)
        h->report_wait_ms += report_delay_ms;
    /* Some MTAs send a separate report for each recipient of a message. */
    if (bounce_history_has_message(h, bounce->message))
        return;
    totals->messages++;
    memmove(cause + 1, cause, sizeof(h->causes) - sizeof(*cause));
    *cause = (struct bounce_cause){bounce->message, bounce->reason, bounce->diagnostic};
    copy_printable(cause->detail, sizeof(cause->detail), bounce->detail);
    copy_printable(cause->address, sizeof(cause->address), bounce->address);
}

/* ---- evaluating ------------------------------------------------------------------------------ */

/* With little traffic, the window is extended into the past until it contains enough bounces.
 * Reports arrive later than their messages were sent, so it is also extended until it contains at
 * least as many recipients as bounces. */
bool bounce_history_is_failing(const struct bounce_history *h, int64_t now_ms,
                               struct bounce_totals *recent)
{
    const bool is_full = h->is_mailbox && h->causes[0].diagnostic == MTS_RECIPIENT_UNAVAILABLE;
    const int64_t needed = is_full || h->is_rule ? MIN_BOUNCES_IF_NO_TYPO : MIN_BOUNCES;

    *recent = (struct bounce_totals){.recipients = 0};
    for (const struct bounce_period *p = h->periods; p < h->periods + BOUNCE_PERIODS; p++) {
        const bool has_enough = recent->messages >= needed && recent->recipients >= recent->bounced;

        if (has_enough && now_ms - p->start_ms >= RECENT_MS)
            break;
        recent->recipients += p->totals.recipients;
        recent->bounced += p->totals.bounced;
        recent->messages += p->totals.messages;
    }
    /* Some of the bounced mail may have been sent before the history began. */
    if (recent->bounced > recent->recipients)
        recent->bounced = recent->recipients;
    return recent->messages >= needed && recent->bounced >= needed &&
           2 * recent->bounced > recent->recipients;
}

/* A busy partner always has some mistyped addresses, so it may never go long without a bounce. Use
 * its bounce rate instead. */
static bool is_busy_and_healthy(const struct bounce_history *h, int64_t now_ms)
{
    int64_t settled = 0;
    int64_t bounced = 0;

    for (const struct bounce_period *p = h->periods; p < h->periods + BOUNCE_PERIODS; p++) {
        if (now_ms - p->start_ms >= RECENT_MS)
            break;
        bounced += p->totals.bounced;
        if (now_ms - p->start_ms >= h->report_wait_ms)
            settled += p->totals.recipients;
    }
    return bounced && settled >= BUSY_RECIPIENTS && HEALTHY_RATIO * bounced <= settled;
}

bool bounce_history_has_recovered(const struct bounce_history *h, int64_t now_ms)
{
    struct bounce_totals recent;

    if (is_busy_and_healthy(h, now_ms))
        return true;
    if (!h->passed_ms)
        return false;
    if (h->report_wait_ms)
        return now_ms - h->passed_ms >= h->report_wait_ms;
    /* A few deliveries among many bounces may be chance, so wait to see if the bounces continue. */
    bounce_history_is_failing(h, now_ms, &recent);
    return h->passed >= recent.bounced || now_ms - h->passed_ms >= SETTLE_MS;
}

/* ---- describing ------------------------------------------------------------------------------ */

static const struct bounce_cause *most_common_cause(const struct bounce_history *h,
                                                    int64_t messages)
{
    const struct bounce_cause *end =
        h->causes + (messages < BOUNCE_CAUSES ? messages : BOUNCE_CAUSES);
    const struct bounce_cause *best = h->causes;
    int best_count = 0;

    for (const struct bounce_cause *cause = h->causes; cause < end; cause++) {
        int count = 0;

        for (const struct bounce_cause *other = cause; other < end; other++) {
            if (other->reason == cause->reason && other->diagnostic == cause->diagnostic)
                count++;
        }
        if (count > best_count) {
            best = cause;
            best_count = count;
        }
    }
    return best;
}

/* The text is stored with the alert, and is still shown after later deliveries have succeeded. It
 * therefore says when the figures applied. */
void bounce_history_describe(const struct bounce_history *h, const struct bounce_totals *recent,
                             struct buf *out)
{
    const struct bounce_cause *cause = most_common_cause(h, recent->messages);
    const char *diagnostic =
        cause->diagnostic == MTS_NO_DIAGNOSTIC ? NULL : mts_diagnostic_text(cause->diagnostic);
    json_t *words = ua_failure_cause(mts_reason_text(cause->reason), diagnostic, cause->detail);

    buf_printf(out, "%" PRId64 " of the last %" PRId64 " deliveries failed, as of %s",
               recent->bounced, recent->recipients, utc_text(h->bounced_ms).text);
    buf_printf(out, ". Most common reason: %s", x4_json_text_or(words, "text", "unknown"));
    if (*cause->detail)
        buf_printf(out, " (%s)", cause->detail);
    if (!h->is_mailbox)
        buf_printf(out, ". Example recipient: %s", cause->address);
    json_decref(words);
}
