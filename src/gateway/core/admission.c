/* SPDX-License-Identifier: Apache-2.0 */
/* Explains why a gateway that x400d has not admitted passes no mail (admission.h). */
#include "gateway/core/admission.h"

int admission_check(const struct gateway *g, struct why *why)
{
    const enum admission admission = g->admission ? *g->admission : ADMISSION_GRANTED;

    if (admission == ADMISSION_GRANTED)
        return X4_OK;
    if (why)
        *why = (struct why){"x400d has not confirmed that this copy of the gateway is the one in "
                            "service; see the gateway's log for details",
                            FAULT_NO_SETTINGS};
    return X4_EBUSY;
}
