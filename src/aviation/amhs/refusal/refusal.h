/* SPDX-License-Identifier: Apache-2.0 */
/* The codes and texts in the reports of AFTN and SWIM gateways. The gateways write them, and
 * tracking recognizes them. */
#pragma once

#include "mts/report.h"

/* The network on the other side of the gateway. */
enum mtcu_network { MTCU_AFTN, MTCU_SWIM, MTCU_NETWORK_COUNT };

/* The reasons to reject a recipient. */
enum refusal {
    REFUSE_CONTENT_TYPE,
    REFUSE_CRITICAL,
    REFUSE_LABEL,
    REFUSE_PHYSICAL,
    REFUSE_TOO_LATE,
    REFUSE_MALFORMED,
    REFUSE_INFORMATION_TYPES,
    REFUSE_CONVERSION,
    REFUSE_SEVERAL_PARTS,
    REFUSE_PART_TYPE,
    REFUSE_HEADER,
    REFUSE_LONG_LINE,
    REFUSE_SIGN,
    REFUSE_LETTER,
    REFUSE_SEVERAL_LOSSES,
    REFUSE_TEXT_LENGTH,
    REFUSE_PROBE_LENGTH,
    REFUSE_RECIPIENT_COUNT,
    REFUSE_ORIGINATOR,
    REFUSE_RECIPIENT,
    REFUSE_MISROUTED,
    REFUSE_LOOP,
    REFUSE_NOT_TAKEN,
    /* These apply only to SWIM. */
    REFUSE_PART_COMBINATION,
    REFUSE_LOSS,
    REFUSE_CONTENT_SIZE,
    REFUSE_NO_TARGET,
    REFUSE_BROKER_LIMIT,
    REFUSE_BROKER_REJECTION,
    REFUSE_GIVEN_UP,
    REFUSE_FAILED,
    REFUSAL_COUNT,
};

struct amhs_refusal {
    enum mts_reason reason;
    enum mts_diagnostic diagnostic;
    const char *supplementary[MTCU_NETWORK_COUNT];
};

extern const struct amhs_refusal amhs_refusals[REFUSAL_COUNT];
extern const char *const amhs_converted[MTCU_NETWORK_COUNT];

/* Returns true if a report's supplementary information has the text of this refusal. */
bool amhs_reports_refusal(const char *supplementary, enum refusal refusal);
