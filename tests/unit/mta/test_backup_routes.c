/* SPDX-License-Identifier: Apache-2.0 */
/* When mail may leave its route. Berlin is a partner, and Paris is a provider with the default
 * route. Every reason to leave is tried with and without an equally specific route to Paris. */
#include "cached.h"
#include "fixture.h"

#include "mta/requeue/diversion.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define CONTENT    SLICE_LIT("content")
#define MAX        "/S=Max/O=Wien/PRMD=WALZER/ADMD= /C=AT/"
#define POSTAL_EVA "/PD-PN=Eva/PD-PC=10115/PD-C=DE/ADMD= /C=DE/"
#define DEFAULT    "'*'"
#define BACKUP     "'*', {'space': 'C=DE', 'cost': 50}"

enum { MINUTE_MS = 60 * 1000, ATTEMPTS = 20 };

static const struct policy {
    const char *provider_spaces;
    bool uses_provider;
} policies[] = {{DEFAULT, false}, {BACKUP, true}};

static void set(struct bench *b, const char *dn, const char *members)
{
    char *json = arena_printf(&b->arena, "{%s}", members);

    for (char *quote = json; (quote = strchr(quote, '\''));)
        *quote = '"';
    bench_change(b, dn, json);
}

static struct bench *site_with(const struct policy *p)
{
    struct bench *b = bench_new("");

    set(b, TO_PARIS,
        arena_printf(&b->arena, "'address-spaces': [%s], 'remote-gdi': null", p->provider_spaces));
    return b;
}

static void submit(struct bench *b, const char *to, struct slice content)
{
    bench_submit(
        b,
        &(struct letter){.originator = ANN, .report = MTS_NON_DELIVERY_REPORT, .recipients = {to}},
        content);
}

static void fail_connections(struct bench *b, const char *dn)
{
    for (int i = 0; i < ATTEMPTS; i++) {
        mta_queue_open_failed(b->mta, mta_find_queue(b->mta, dn), MTA_OPENS_UNLIMITED, "refused");
        bench_advance(b, MINUTE_MS);
    }
}

static struct mta_item *first_item(struct bench *b)
{
    bench_cache_queue(b, TO_BERLIN);
    return mta_queue_first(mta_find_queue(b->mta, TO_BERLIN), MTA_RANK_NON_URGENT);
}

/* ---- reasons to leave the route -------------------------------------------------------------- */

static void outage(struct bench *b)
{
    submit(b, EVA, CONTENT);
    fail_connections(b, TO_BERLIN);
}

static void report_in_outage(struct bench *b)
{
    const struct letter letter = {.originator = EVA, .recipients = {NOBODY}};

    assert_int_equal(bench_receive(b, TO_BERLIN, bench_foreign(b, &letter, CONTENT)), X4_OK);
    fail_connections(b, TO_BERLIN);
}

static void refusals(struct bench *b)
{
    submit(b, EVA, CONTENT);
    for (int i = 0; i < ATTEMPTS && bench_queued(b, TO_BERLIN); i++) {
        struct mta_out *out = bench_open(b, TO_BERLIN, &(struct mta_peer){.size_limit = 0});

        mta_out_failed(&out, &(struct mta_failed){.what = MTA_FAIL_RETRY,
                                                  .delay_ms = 1000,
                                                  .max_attempts = -1,
                                                  .refused = true,
                                                  .text = "refused"});
        bench_advance(b, 10 * MINUTE_MS);
    }
}

static void stalled_distress(struct bench *b)
{
    submit(b, EVA, CONTENT);
    first_item(b)->is_distress = true;
    mta_distress_divert(b->mta, first_item(b), "not confirmed");
}

static void too_large(struct bench *b)
{
    static const uint8_t content[200 * 1024];

    submit(b, EVA, slice_make(content, sizeof(content)));
}

static void too_large_for_association(struct bench *b)
{
    submit(b, EVA, CONTENT);
    assert_null(bench_open(b, TO_BERLIN, &(struct mta_peer){.size_limit = 1}));
}

static void restricted_sender(struct bench *b)
{
    set(b, TO_BERLIN, "'reject-from': ['ann']");
    submit(b, EVA, CONTENT);
}

static void no_1984_form(struct bench *b)
{
    set(b, TO_BERLIN, "'conformance': '1984'");
    submit(b, POSTAL_EVA, CONTENT);
}

static const struct reason {
    void (*happen)(struct bench *b);
    int64_t bounce_reason, diagnostic; /* without another route; -1: the mail remains queued */
} reasons[] = {
    {outage, -1},
    {report_in_outage, -1},
    {refusals, -1},
    {stalled_distress, -1},
    {too_large, MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG},
    {too_large_for_association, MTS_UNABLE_TO_TRANSFER, MTS_CONTENT_TOO_LONG},
    {restricted_sender, MTS_RESTRICTED_DELIVERY},
    {no_1984_form, MTS_UNABLE_TO_TRANSFER, MTS_UNABLE_TO_DOWNGRADE},
};

static void check(const struct reason *r, const struct policy *p)
{
    const bool bounces = !p->uses_provider && r->bounce_reason >= 0;
    struct bench *b = site_with(p);

    r->happen(b);
    bench_settle(b);
    if (bench_queued(b, TO_PARIS) != p->uses_provider)
        fail_msg("reason %td, policy %td", r - reasons, p - policies);
    assert_int_equal(bench_queued(b, TO_BERLIN), !p->uses_provider && !bounces);
    assert_int_equal(bench_entries(b, BOX_ANN), bounces);
    if (bounces)
        bench_assert_failed(bench_only_result(bench_entry(b, BOX_ANN, 0)), r->bounce_reason,
                            r->diagnostic);
    bench_free(&b);
}

static void every_reason_follows_the_policy(void **state)
{
    (void)state;
    for (size_t r = 0; r < sizeof(reasons) / sizeof(reasons[0]); r++) {
        for (size_t p = 0; p < sizeof(policies) / sizeof(policies[0]); p++)
            check(&reasons[r], &policies[p]);
    }
}

static void mail_that_the_partner_passes_on_takes_the_default_route(void **state)
{
    const struct letter letter = {.originator = MAX, .recipients = {EVA}};

    (void)state;
    for (size_t p = 0; p < sizeof(policies) / sizeof(policies[0]); p++) {
        struct bench *b = site_with(&policies[p]);

        assert_int_equal(bench_receive(b, TO_BERLIN, bench_foreign(b, &letter, CONTENT)), X4_OK);
        assert_int_equal(bench_queued(b, TO_PARIS), 1);
        bench_free(&b);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_reason_follows_the_policy),
        cmocka_unit_test(mail_that_the_partner_passes_on_takes_the_default_route),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
