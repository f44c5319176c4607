/* SPDX-License-Identifier: Apache-2.0 */
/* All that is decided by the head of a request. */
#pragma once

#include "prog/x400-admin/request.h"

/* Sets path, handler and person. False after a reply. */
bool admit_request(struct request *request);
/* Is the body, as announced and as received so far, within the limit? False after a reply. */
bool admit_length(struct request *request, uint64_t max);
