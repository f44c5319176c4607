/* SPDX-License-Identifier: Apache-2.0 */
/* All that is decided by the head of a request, and what must still hold while its body comes. */
#pragma once

#include "prog/x400-admin/http/request.h"

/* Sets path, handler and person. False after a reply. */
bool validate_head(struct request *request);
/* Is the body, as announced and as received so far, within the limit? False after a reply. */
bool validate_length(struct request *request, uint64_t max);
/* Is the session that it has begun in still open? A slow body can take an hour. False after a
 * reply. */
bool validate_session(struct request *request);
