/* SPDX-License-Identifier: Apache-2.0 */
/* The routes that manage the tokens of applications, and those on which x400-admin builds the mail
 * API of applications.inc. ../routes.inc explains the rows. */

CALL(GET, "/v1/tokens", VIEW, NONE, JSON, tokens, HERE(STORE),
     "List the tokens of applications, without their secrets")
CALL(POST, "/v1/tokens", EVERYTHING, JSON, JSON, token_create, HERE(STORE),
     "Create a token; only this response contains its secret", CONFIRM(TOKEN))
CALL(DELETE, "/v1/tokens/{id}", CONFIGURE, NONE, JSON, token_revoke, HERE(STORE),
     "Revoke a token permanently, on all nodes")
CALL(POST, "/v1/tokens/check", CONSOLE, JSON, JSON, token_check, HERE(STORE),
     "Verify a token, record its use, and get its mailboxes")
CALL(GET, "/v1/mailboxes{dn}/new", CONTENTS, NONE, JSON, new_entries, HERE(STORE),
     "List the entries after a cursor, including entries moved here from another mailbox",
     OF_CLASS("mailbox"), PARAMS(MAIL_AFTER, MAIL_LIMIT))
CALL(GET, "/v1/mailboxes/stream", CONSOLE, NONE, EVENTS, delivery_stream, HERE(ALWAYS),
     "Stream a notification for each mailbox that receives an entry")
CALL(GET, "/v1/track/status", VIEW, NONE, JSON, delivery_status, HERE(STORE),
     "Get the delivery status of a submitted message, as its sender may see it",
     PARAMS(MAIL_SENT_ID))
