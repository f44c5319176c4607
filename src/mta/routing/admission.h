/* SPDX-License-Identifier: Apache-2.0 */
/* The tests that a message and each of its recipients must pass, as far as they depend only on the
 * envelope and the configuration. Real mail (decide/decide.c) and the predictions for operators
 * (forecast/resolve.c) both call these functions, so a test that is added here applies to both.
 *
 * The other shared tests are those of a connector (candidates.h), a list (config/lists.h), a
 * mailbox (core/local.h), a redirection (redirection.h), the originator (name_owner.h) and the mail
 * rules (rule_search.h). Only tests of a message's past, such as those for duplicates, belong in
 * decide/. */
#pragma once

#include "mta/config/lists.h"
#include "mta/config/settings.h"
#include "mts/envelope.h"

/* The contents of a non-delivery report. */
struct mta_refusal {
    int64_t reason, diagnostic;
    const char *text;                        /* NULL: the tests have passed */
    const struct mts_extension *unsupported; /* the critical extension that is the cause, or NULL */
};

struct mta_tested_message {
    const struct mta_settings *settings;
    const struct mts_envelope *envelope;
    uint64_t content_len;
    int64_t arrival_ms;
    int64_t decided_ms; /* later than the arrival for a message released from quarantine */
    bool is_copy;       /* for a forwarding recipient, or made by a mail rule */
};

/* These two test the whole message. R2.1 puts the test of the trace between them. */
struct mta_refusal mta_test_envelope(const struct mta_tested_message *message);
struct mta_refusal mta_test_limits(const struct mta_tested_message *message);

/* Tests a recipient that has a local mailbox. */
struct mta_refusal mta_test_delivery(const struct mts_envelope *envelope,
                                     const struct mts_recipient *recipient);

/* What happens to a recipient that has no mailbox, after the mail rules have let it pass. */
struct mta_disposition {
    enum { MTA_REFUSE, MTA_EXPAND_LIST, MTA_FORWARD_TO_CONTACT, MTA_RELAY } action;
    struct mta_refusal refusal;       /* for MTA_REFUSE */
    const struct conf_object *object; /* the list or the contact */
    struct mta_verdict forwarding;    /* for a contact */
};

/* Returns X4_OK or X4_ENOMEM. */
int mta_find_disposition(const struct mta_settings *settings, const struct mts_recipient *recipient,
                         struct arena *arena, struct mta_disposition *out);

struct mta_list_arrival {
    const struct directory *directory;
    const struct conf_object *list;
    struct ber_list expansions; /* the lists that the mail has passed */
    bool is_redirected;
    /* Like mta_list_reaches_nobody(), but may leave out exempted members and cache its results. */
    int (*reaches_nobody)(void *ctx, const struct conf_object *list);
    void *ctx;
};

/* Returns 1 if the mail bounces because it would reach nobody, 0 if not, or X4_ENOMEM. An empty
 * list within another list causes no bounce as long as the outer list reaches somebody. */
int mta_test_empty_list(const struct mta_list_arrival *arrival);
