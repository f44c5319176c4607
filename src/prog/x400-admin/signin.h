/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for sessions and passwords; web/src/server.d.ts has their bodies and answers. */
#pragma once

#include "prog/x400-admin/request.h"

void signin_show(struct request *request);
void signin_enter(struct request *request);
void signin_leave(struct request *request);
/* Console.Session for this request. */
json_t *signin_json(const struct request *request);

void signin_list(struct request *request);
void signin_end_other(struct request *request);
void signin_set_password(struct request *request);
