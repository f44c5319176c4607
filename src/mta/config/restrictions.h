/* SPDX-License-Identifier: Apache-2.0 */
/* Delivery restrictions: who may send to a mailbox or list, or over a connector. */
#pragma once

#include "mta/config/config.h"

enum mta_permission {
    MTA_PERMITTED,
    MTA_REJECTED,     /* by reject-from */
    MTA_NOT_ACCEPTED, /* by accept-from */
    MTA_PERMISSION_NOMEM,
};

bool mta_has_restrictions(const struct conf_object *object);
/* A message has up to two senders: its originator, and the list that expanded it last. Neither may
 * be in the object's reject-from, and one must be in accept-from unless that is empty. */
enum mta_permission mta_permission(struct mta *mta, const struct conf_object *object,
                                   const struct mts_envelope *envelope);
/* The recipients that redirections have led to the lists of a member's copy. The copy's own history
 * begins anew, so this is known only within the transaction that expands the lists. */
struct mta_redirectors {
    const struct mts_recipient *recipient;
    const struct mta_redirectors *before;
};

/* For a connector. Whoever has handed the recipient's mail to a deputy sends it too, and must not
 * be in reject-from either. */
enum mta_permission mta_permission_redirected(struct mta *mta, const struct conf_object *connector,
                                              const struct mts_recipient *recipient);
/* The same for those who have handed it to a list; redirectors may be NULL. */
enum mta_permission mta_permission_redirectors(struct mta *mta, const struct conf_object *connector,
                                               const struct mta_redirectors *redirectors);
/* For operators: "the sender is in reject-from". */
const char *mta_permission_text(enum mta_permission permission);
