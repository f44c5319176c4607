/* SPDX-License-Identifier: Apache-2.0 */
/* Reads distribution lists in the directory: who their members and owners are, whom they accept
 * mail from, and which results they report (X.411 clause 14, R3.4, R4.4, R4.7). It also finds the
 * mailbox or list that an address stands for, tells whether a list reaches nobody, and adds a list
 * to the expansion history of an envelope. Lists are expanded in decide/expand.c. */
#pragma once

#include "mta/config/config.h"
#include "mta/core/local.h"
#include "mts/report.h"

enum {
    MTA_LIST_DEPTH = 20, /* lists that a message may pass one after the other */
    /* Members in one message, and in one step of an expansion. Gateways of air navigation accept
       512 recipients at most. */
    MTA_MEMBERS_AT_ONCE = 256,
};

/* A party is whoever a member, an owner or a recipient stands for. Several addresses may mean the
 * same mailbox or list, so parties are compared by their keys. */
struct mta_party {
    struct or_name name;
    const struct conf_object *object; /* who has this address here; NULL: nobody */
    const char *key;                  /* the object's DN, or else the canonical address */
};
/* These find the party of a value in an attribute of a list, or of a name. The results are in the
 * arena. X4_OK, X4_ENOMEM. */
int mta_party_read(const struct directory *directory, const struct conf_object *list,
                   const char *item, struct arena *arena, struct mta_party *out);
int mta_party_of(const struct directory *directory, const struct or_name *name, struct arena *arena,
                 struct mta_party *out);
bool mta_party_is_list(const struct mta_party *party);
/* If the party is a local address of a contact, returns true and the verdict that sends its mail on
 * to the contact's target, like that of a mailbox with a deputy. */
bool mta_party_forwards(const struct mta_party *party, struct mta_verdict *verdict);

/* Returns 1 if the list is empty, or contains only lists that reach nobody either. Otherwise it
 * returns 0, or X4_ENOMEM. To bound the cost, it reads at most MTA_MEMBERS_AT_ONCE members and then
 * returns 0. */
int mta_list_reaches_nobody(const struct directory *directory, const struct conf_object *list);
#define MTA_TO_AN_EMPTY_LIST "redirected to a list without members"

/* Appends the list to the history, and makes that the dl-expansion-history of the copy. */
int mta_list_record(const struct conf_object *list, int64_t now_ms, struct ber_list history,
                    struct mts_envelope *copy, struct arena *arena);

/* Which results a list reports. */
struct mta_list_policy {
    bool own_delivery;   /* the arrival at the list is reported to the sender */
    bool deliveries;     /* so are deliveries to members */
    bool failures;       /* so are failures of members */
    bool owner_failures; /* failures of members are reported to the owner */
};
struct mta_list_policy mta_list_policy(const struct conf_object *list);

/* What we need to know of a list in order to pass on reports about its members. Such reports may
 * still arrive after the list has been removed. */
struct mta_reporting_list {
    const char *dn;
    const char *owner; /* O/R address; NULL: it has none */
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
