/* SPDX-License-Identifier: Apache-2.0 */
/* Answers MTS-bind (X.411 8.1.1.1) and MS-bind (X.413 7.1), and opens the ports. Until a caller has
 * given the right password, it must not learn whether a mailbox exists or what it allows. So every
 * bind takes the same steps, even if its refusal is certain from the first one, and only the event
 * has the true reason. bind.c has the steps. */
#pragma once

#include "connector/user/frame/state.h"

void user_bind_begin(struct user_connection *c, struct slice argument);
/* Takes the steps that are possible now, while c->binding is set. Returns the monotonic time by
 * which it must be called again. */
int64_t user_bind_continue(struct user_connection *c);
/* Ends a bind that has not been accepted. The ports must have been closed. */
void user_bind_end(struct user_connection *c);
/* Has the refusal of its bind been logged? */
bool user_bind_is_refused(const struct user_connection *c);

/* Why may nobody use this mailbox with this protocol, whatever the password? It may be NULL. */
enum user_refusal user_admission(const struct conf_object *mailbox, enum user_protocol protocol);
const char *user_refusal_name(enum user_refusal refusal); /* "wrong-password" */
const char *user_refusal_text(enum user_refusal refusal);
