/* SPDX-License-Identifier: Apache-2.0 */
/* The tests that a message and each of its recipients must pass, as far as they depend only on the
 * envelope and the server's settings. Other tests belong to a connector (routing/candidates.h), a
 * list (config/lists.h) or a mailbox (core/local.h). */
#pragma once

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
/* Tests any other recipient. */
struct mta_refusal mta_test_transfer(const struct mts_recipient *recipient);
