/* SPDX-License-Identifier: Apache-2.0 */
/* The mail API, with which applications and the web console send and receive mail without ASN.1.
 * x400-admin serves these routes, and they are the only ones that accept a token. The right in a
 * row is the one that a signed-in account needs. ../routes.inc explains the rows. */

#define MAIL_MAILBOX {"mailbox", "string", \
                      "name or DN of the mailbox; may be omitted if the token has only one"}
#define MAIL_AFTER {"after", "string", "the 'next' value of an earlier response; default: start " \
                                       "with the oldest entry"}
#define MAIL_LIMIT {"limit", "integer", "maximum number of entries; default 100", 1, 1000}
#define MAIL_SENT_ID {"id", "string", "the 'id' that was returned when the message was sent", \
                      .need = API_REQUIRED}

MAIL(POST, "/v1/mail/send", OPERATE, JSON, JSON, mail_send, HERE(ALWAYS),
     "Send a message; responds once the message is on stable storage")
MAIL(GET, "/v1/mail/status", VIEW, NONE, JSON, mail_status, HERE(ALWAYS),
     "Get the delivery status of each recipient of a sent message", PARAMS(MAIL_SENT_ID))
MAIL(GET, "/v1/mail/inbox", CONTENTS, NONE, JSON, mail_list, HERE(ALWAYS),
     "List the entries of a mailbox, oldest first, optionally waiting for the next one",
     PARAMS(MAIL_MAILBOX, MAIL_AFTER, MAIL_LIMIT,
            {"wait", "integer", "seconds to wait if there is no entry yet; default 0", 0,
             API_MAIL_WAIT_MAX_S}))
MAIL(GET, "/v1/mail/inbox/{id}", CONTENTS, NONE, JSON, mail_get, HERE(ALWAYS),
     "Get a message, receipt or report; the entry is not changed", PARAMS(MAIL_MAILBOX))
MAIL(GET, "/v1/mail/inbox/{id}/part", CONTENTS, NONE, OCTETS, mail_get_part, HERE(ALWAYS),
     "Download an attachment or another body part, with the bytes that the sender has sent",
     PARAMS(MAIL_MAILBOX, {"path", "string", "the part's 'path', such as 2", .need = API_REQUIRED}))
MAIL(GET, "/v1/mail/inbox/{id}/content", CONTENTS, NONE, OCTETS, mail_get_content, HERE(ALWAYS),
     "Download the undecoded content, whatever its type and size", PARAMS(MAIL_MAILBOX))
MAIL(POST, "/v1/mail/inbox/{id}/receipt", MAILBOX, NONE, JSON, mail_send_receipt, HERE(ALWAYS),
     "Send the requested receipt notification; returns 409 if not requested or already sent",
     PARAMS(MAIL_MAILBOX))
MAIL(DELETE, "/v1/mail/inbox/{id}", MAILBOX, NONE, JSON, mail_delete, HERE(ALWAYS),
     "Delete an entry that has been processed; it counts as read", PARAMS(MAIL_MAILBOX))
