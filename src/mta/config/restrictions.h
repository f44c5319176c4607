/* SPDX-License-Identifier: Apache-2.0 */
/* Delivery restrictions: the attributes accept-from and reject-from specify who may send to a
 * mailbox or list, or over a connector. These functions check a message's senders against the
 * attributes, and describe the reason for a rejection. For a connector, a mailbox that has
 * redirected the message also counts as a sender. */
#pragma once

#include "mta/config/config.h"
#include "mta/core/local.h"

enum mta_permission {
    MTA_PERMITTED,
    MTA_REJECTED,     /* a sender is in reject-from */
    MTA_NOT_ACCEPTED, /* no sender is in accept-from */
    MTA_BORROWED,     /* only a spoofed sender is in accept-from */
    MTA_PERMISSION_NOMEM,
};

bool mta_has_restrictions(const struct conf_object *object);
/* A message has up to two senders: its originator, and the list that expanded it last. Neither may
 * be in the object's reject-from. If accept-from is not empty, it must contain at least one sender
 * that is not spoofed. */
enum mta_permission mta_permission(struct mta *mta, const struct conf_object *object,
                                   struct mta_senders senders);
/* When a recipient is redirected to a list, the copies for the members begin a new redirection
 * history, which no longer shows who has redirected. This chain keeps those earlier recipients. It
 * exists only within the transaction that expands the lists, and in an item that a rule holds. */
struct mta_redirectors {
    const struct mts_recipient *recipient;
    const struct mta_redirectors *before;
};

/* Convert a chain to octets and back. An empty chain (NULL) is an absent slice. The decoded chain
 * points into the octets. Both return X4_OK or an error of the BER codec. */
int mta_redirectors_encode(const struct mta_redirectors *chain, struct arena *arena,
                           struct slice *out);
int mta_redirectors_decode(struct slice octets, struct arena *arena,
                           const struct mta_redirectors **out);

/* Checks whether a redirected recipient may use this connector. A mailbox that forwards its mail
 * counts as a sender, so it must not be in the connector's reject-from. */
enum mta_permission mta_permission_redirected(struct mta *mta, const struct conf_object *connector,
                                              const struct mts_recipient *recipient);
/* Like mta_permission_redirected(), for each recipient of the chain, which may be NULL. */
enum mta_permission mta_permission_redirectors(struct mta *mta, const struct conf_object *connector,
                                               const struct mta_redirectors *redirectors);
/* Returns an explanation for operators, such as "the sender is in reject-from". */
const char *mta_permission_text(enum mta_permission permission);
