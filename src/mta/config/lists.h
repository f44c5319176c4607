/* SPDX-License-Identifier: Apache-2.0 */
/* Reads distribution lists from the configuration: their members, owners, permitted senders and
 * reporting policy (X.411 clause 14, R3.4, R4.4, R4.7). Also resolves an address to its mailbox or
 * list, detects lists without recipients, and adds a list to the expansion history of an envelope.
 * Lists are expanded in decide/expand.c. */
#pragma once

#include "mta/config/config.h"
#include "mta/core/local.h"
#include "mts/report.h"

enum {
    MTA_LIST_DEPTH = 20, /* maximum nesting depth of lists */
    /* Maximum number of members per message and per expansion step. Aviation gateways accept at
     * most 512 recipients. */
    MTA_MEMBERS_AT_ONCE = 256,
};

/* The resolved identity of a list member, list owner or recipient. Several addresses may refer to
 * the same mailbox or list, so parties are compared by key. */
struct mta_party {
    struct or_name name;
    const struct conf_object *object; /* the local object with this address, or NULL */
    const char *key;                  /* the object's DN, or else the canonical address */
};
/* Resolve a value of a list attribute, or an O/R name, to a party. The results are allocated in the
 * arena. Both return X4_OK or X4_ENOMEM. */
int mta_party_read(const struct directory *directory, const struct conf_object *list,
                   const char *item, struct arena *arena, struct mta_party *out);
int mta_party_of(const struct directory *directory, const struct or_name *name, struct arena *arena,
                 struct mta_party *out);
bool mta_party_is_list(const struct mta_party *party);
/* If the party is a local address of a contact, returns true and sets *verdict to redirect the mail
 * to the contact's target, as for a mailbox with a forwarding recipient. */
bool mta_party_forwards(const struct mta_party *party, struct mta_verdict *verdict);

/* Returns 1 if the list is empty, or contains only lists that reach nobody either. Otherwise it
 * returns 0, or X4_ENOMEM. */
int mta_list_reaches_nobody(const struct directory *directory, const struct conf_object *list);
struct mta_member_filter {
    bool (*is_left_out)(void *ctx, const struct mta_party *member);
    void *ctx;
};
/* The same, without the members that the filter leaves out. */
int mta_list_reaches_nobody_with(const struct directory *directory, const struct conf_object *list,
                                 struct mta_member_filter filter);
#define MTA_TO_AN_EMPTY_LIST "the list has no members who can receive the message"
/* If an expansion history ends with local lists, sets *list to the first of these. An empty list
 * causes a bounce only if that outer list reaches nobody either. X4_ENOMEM. */
int mta_list_outermost(const struct directory *directory, struct ber_list history,
                       const struct conf_object **list);

/* Appends the list to the history, and makes that the dl-expansion-history of the copy. */
int mta_list_record(const struct conf_object *list, int64_t now_ms, struct ber_list history,
                    struct mts_envelope *copy, struct arena *arena);

/* Which results a list reports. */
struct mta_list_policy {
    bool own_delivery;   /* the arrival at the list is reported to the sender */
    bool deliveries;     /* report deliveries to members to the sender */
    bool failures;       /* report failed deliveries to members to the sender */
    bool owner_failures; /* report failed deliveries to members to the list owner */
};
struct mta_list_policy mta_list_policy(const struct conf_object *list);

/* The list data needed to forward reports about list members. Such reports may still arrive after
 * the list has been removed. */
struct mta_reporting_list {
    const char *dn;
    const char *owner; /* O/R address, or NULL if the list has no owner */
    struct mta_list_policy policy;
};
struct mta_reporting_list mta_reporting_list_of(const struct directory *directory,
                                                const struct conf_object *list);

/* Why a list does not accept a message that has already passed `depth` lists. */
struct mta_list_refusal {
    int64_t diagnostic;
    const char *why; /* NULL: the list accepts the message */
    int error;       /* X4_OK, X4_ENOMEM */
};
struct mta_list_refusal mta_list_refusal(struct mta *mta, const struct conf_object *list,
                                         struct mta_senders senders, uint64_t length, size_t depth);
