/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers for sessions and accounts; web/src/server.d.ts has their bodies and answers. */
#pragma once

#include "prog/x400-admin/http/request.h"

void auth_show_session(struct request *request);
void auth_sign_in(struct request *request);
void auth_sign_out(struct request *request);
/* A person has acted. Only the page can tell: it also asks for much by itself. */
void auth_note_activity(struct request *request);

void auth_list_sessions(struct request *request);
void auth_end_session(struct request *request);
void auth_set_password(struct request *request);
void auth_offer_totp(struct request *request);
void auth_set_totp(struct request *request);
void auth_set_preferences(struct request *request);
