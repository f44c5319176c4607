/* SPDX-License-Identifier: Apache-2.0 */
/* Writing outcomes. Texts are cut to fit, and only printing ASCII stays in them. */
#pragma once

#include "mixer/mixer.h"

void mixer_outcome_fail(struct mixer_outcome *out, int reason, int diagnostic, const char *format,
                        ...) __attribute__((format(printf, 4, 5)));
/* Any other fate. */
void mixer_outcome_set(struct mixer_outcome *out, enum mixer_fate fate, const char *text);
