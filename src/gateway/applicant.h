/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway as an applicant for admission by x400d (core/admission.h): its identity, and what it
 * does without an answer. Only the observer uses it, on one thread at a time. */
#pragma once

#include "gateway/core/core.h"

struct applicant {
    const struct gateway *gateway;
    json_t *instance;  /* the API type ServiceInstance */
    struct why logged; /* the reason for the present refusal, so that it is logged only once */
    bool is_saved_as_admitted;
};

void applicant_begin(struct applicant *a, const struct gateway *g);
/* These record an answer of x400d. */
void applicant_admit(struct applicant *a);
void applicant_refuse(struct applicant *a, const char *reason);
/* Call this after the first report. Without an answer, a gateway that was merely restarted keeps
 * working, so that an outage of x400d does not silence it. After a boot it waits for x400d, because
 * the host may be a clone, or may have been replaced while it was off. A gateway that x400d has
 * never answered, as after an upgrade from release 0.8, does not wait. */
void applicant_continue_unanswered(struct applicant *a);
