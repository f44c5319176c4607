/* SPDX-License-Identifier: Apache-2.0 */
/* Delivery restrictions: the attributes accept-from and reject-from say who may send to a mailbox
 * or list, or over a connector. These functions check a message's senders against them, and put a
 * refusal into words. For a connector, a mailbox that has redirected the message counts as a sender
 * too. */
#pragma once

#include "mta/config/config.h"
#include "mta/core/local.h"

enum mta_permission {
    MTA_PERMITTED,
    MTA_REJECTED,     /* by reject-from */
    MTA_NOT_ACCEPTED, /* by accept-from */
    MTA_BORROWED,     /* accept-from has only a name that is borrowed */
    MTA_PERMISSION_NOMEM,
};

bool mta_has_restrictions(const struct conf_object *object);
/* A message has up to two senders: its originator, and the list that expanded it last. Neither may
 * be in the object's reject-from, and one whose name is not borrowed must be in accept-from unless
 * that is empty. */
enum mta_permission mta_permission(struct mta *mta, const struct conf_object *object,
                                   struct mta_senders senders);
/* When a recipient is redirected to a list, the copies for the members begin a new redirection
 * history, which no longer shows who has redirected. This chain keeps those earlier recipients. It
 * exists only within the transaction that expands the lists. */
struct mta_redirectors {
    const struct mts_recipient *recipient;
    const struct mta_redirectors *before;
};

/* May a recipient that has been redirected use this connector? A mailbox that passes its mail to a
 * deputy counts as a sender too, so it must not be in the connector's reject-from. */
enum mta_permission mta_permission_redirected(struct mta *mta, const struct conf_object *connector,
                                              const struct mts_recipient *recipient);
/* Like mta_permission_redirected(), for each recipient of the chain, which may be NULL. */
enum mta_permission mta_permission_redirectors(struct mta *mta, const struct conf_object *connector,
                                               const struct mta_redirectors *redirectors);
/* For operators: "the sender is in reject-from". */
const char *mta_permission_text(enum mta_permission permission);
