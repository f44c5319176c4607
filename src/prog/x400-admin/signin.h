/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for sessions and accounts; web/src/server.d.ts has their bodies and answers. */
#pragma once

#include "prog/x400-admin/request.h"

void signin_show(struct request *request);
void signin_enter(struct request *request);
void signin_leave(struct request *request);
/* A person has acted. Only the page can tell: it also asks for much by itself. */
void signin_stay(struct request *request);
/* Console.Session for this request. */
json_t *signin_json(const struct request *request);

void signin_list(struct request *request);
void signin_end_other(struct request *request);
void signin_set_password(struct request *request);
void signin_offer_totp(struct request *request);
void signin_set_totp(struct request *request);
void signin_set_preferences(struct request *request);
