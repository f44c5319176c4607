/* SPDX-License-Identifier: Apache-2.0 */
/* Relays mail from the Internet to X.400. The mail server connects by LMTP (lmtp.c), and Postfix
 * checks recipients in advance through the policy service (postfix_policy.c). admission.c checks
 * the addresses, and to_x400.c transfers the message to the MTA. A recipient gets a 250 reply only
 * after the MTA has acknowledged the message. All of this runs on the thread that serves the mail
 * server's connection. Read lmtp.c first. */
#pragma once

#include "conf/node/node.h"
#include "gateway/state/spool.h"
#include "internet/smtp/envelope.h"

/* Each of these serves one connection from the mail server, and closes it. */
void serve_lmtp(const struct gateway *g, int fd);
void serve_policy(const struct gateway *g, int fd);
/* Gets the address at which Postfix expects the policy service. Returns false if the service is not
 * used. */
bool find_policy_socket(const struct gateway *g, struct conf_listener *out);
/* Fails only if Postfix itself reports that it cannot connect to the policy socket. */
int test_policy_socket(const struct gateway *g, struct why *why);
/* Returns true if Postfix calls every client in mynetworks local. These often include a relay for
 * mail from the whole Internet, so no sender then counts as verified. */
bool postfix_trusts_mynetworks(const struct gateway *g);

enum mail_stage {
    MAIL_OFFERED,    /* The mail server has not accepted the message yet. */
    MAIL_QUEUED,     /* The message is in the mail server's queue. */
    MAIL_BACKLOGGED, /* The message is queued, and is not the first on this connection. */
};

struct recipient_answer {
    struct smtp_reply reply;
    /* The reply is a rejection that must be postponed until to_x400_pass(). A queued message may be
     * a retry that was already delivered before the reason for the rejection arose, and this can
     * only be detected from the message data. */
    bool after_data;
    /* If not empty, the rewritten recipient address, with its extension removed. */
    char address[LIMIT_SMTP_LINE];
};

struct smtp_reply to_x400_check_sender(const struct gateway *g, const struct smtp_envelope *mail);
/* Also rejects any sender that to_x400_check_sender() would reject. */
struct recipient_answer to_x400_check_recipient(const struct gateway *g,
                                                const struct smtp_envelope *mail,
                                                const char *recipient, enum mail_stage stage);
/* Converts the message and transfers it to the MTA. verdicts has one entry per recipient, initially
 * zeroed. refusals is NULL or has the same length. An entry in refusals with a non-zero code
 * becomes that recipient's reply, unless the recipient has already received the message. */
void to_x400_pass(const struct gateway *g, const struct smtp_envelope *envelope, struct spool *data,
                  const struct smtp_reply *refusals, struct smtp_reply *verdicts);
