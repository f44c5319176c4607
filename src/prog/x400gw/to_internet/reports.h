/* SPDX-License-Identifier: Apache-2.0 */
/* Questions about an X.400 report that the converter cannot answer from the gateway's records. */
#pragma once

#include "gateway/core/core.h"
#include "mts/report.h"

/* Returns true if the report has a failure that the originator has asked to be told of. */
bool report_is_bounce(const struct mts_report *report);
/* Sets *is_confirmed if x400d's tracking shows that the report's message arrived over this
 * connector, from the report's destination. It is false if the gateway runs without x400d's API, or
 * if connector is NULL. After an error, the answer is unknown. */
int report_confirm_subject(const struct gateway *g, const char *connector,
                           const struct mts_report *report, bool *is_confirmed, struct why *why);
