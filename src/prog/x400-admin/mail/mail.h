/* SPDX-License-Identifier: Apache-2.0 */
/* The handlers of /decode and /compose; web/src/mail.d.ts describes them. */
#pragma once

#include "prog/x400-admin/http/request.h"

enum { COMPOSE_BODY_MAX = 16 * 1024 * 1024 };

void decode_tree(struct request *request);
void decode_reading(struct request *request);
void decode_part(struct request *request);
void decode_subjects(struct request *request);
void compose_and_submit(struct request *request);
