/* SPDX-License-Identifier: Apache-2.0 */
/* MTABind: opens associations, and accepts or refuses those that other MTAs open. */
#pragma once

#include "connector/x400/failure.h"
#include "connector/x400/recovery.h"
#include "connector/x400/x400.h"
#include "link/link.h"

/* OPEN_IND: identifies the caller and responds; false: refused. */
void x400_accept(struct x400_assoc *a, const struct stack_open *open);
/* OPENED: is it the MTA that we wanted? */
void x400_opened(struct x400_assoc *a, const struct stack_open *open);
/* Checks the bind result: without a text if it is from the expected MTA. Texts may lie in
 * space. */
struct x400_failure x400_result_problem(const struct x400_profile *p, struct slice bind,
                                        struct buf *space);
/* Opens an association after TCP has connected. An enum
 * x4_error. */
int x400_start_open(struct x400 *x, struct link *line, const struct x400_profile *p,
                    const struct x400_opening *opening);
