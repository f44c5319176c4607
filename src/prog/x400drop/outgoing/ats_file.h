/* SPDX-License-Identifier: Apache-2.0 */
/* With "send-as: ats", the folders belong to an air traffic services station (drop.station). Each
 * file is an AFTN message, and contains its own priority and addressees. */
#pragma once

#include "ipm/open/ats.h"
#include "prog/x400drop/core/core.h"
#include "ua/form.h"

/* Returns true if the file is a weather bulletin (IWXXM) instead of an AFTN message. It is sent
 * unchanged to the addressees in the setting bulletin-to. */
bool ats_file_is_bulletin(const struct drop *d, const char *name);
/* Reads a file in "out", and records its priority and whether it has an end-of-message signal. */
int ats_file_peek(struct drop *d, struct watched_file *file);
/* Adds "ats" and the mapped "addressees" to the new record of a file in "out", so that a retry does
 * not depend on the address tables. If the file cannot be sent, the reason is stored as "refusal"
 * in "own". */
int ats_file_record(struct drop *d, const char *name, json_t *submission);
/* Fills in the form for an ATS message, and prepares it. */
int ats_file_compose(struct context *context, const json_t *submission,
                     const struct ipm_source *file, struct ua_form *form);
