/* SPDX-License-Identifier: Apache-2.0 */
/* Distribution lists (X.411 clause 14, R3.4, R4.4, R4.7). */
#pragma once

#include "mta/config/config.h"
#include "mts/report.h"

enum {
    MTA_LIST_DEPTH = 20, /* lists that a message may pass one after the other */
    /* In one message, and in one portion. Gateways of air navigation take 512 at most. */
    MTA_MEMBERS_AT_ONCE = 256,
};

/* Who is meant by a member, an owner or a recipient. */
struct mta_party {
    struct or_name name;
    const struct conf_object *object; /* the mailbox or list; NULL: there is none here */
    const char *key;                  /* the same for all that mean the same: DN or address */
};
/* From an item of an attribute of a list, or from a name. The results are in the arena. X4_OK,
 * X4_ENOMEM. */
int mta_party_read(const struct directory *directory, const struct conf_object *list,
                   const char *item, struct arena *arena, struct mta_party *out);
int mta_party_of(const struct directory *directory, const struct or_name *name, struct arena *arena,
                 struct mta_party *out);
bool mta_party_is_list(const struct mta_party *party);

/* Has neither the list nor any within it a member that is no list? Reads a portion of members at
 * most. 1, 0, or X4_ENOMEM. */
int mta_list_reaches_nobody(const struct directory *directory, const struct conf_object *list);
#define MTA_TO_AN_EMPTY_LIST "redirected to a list without members"

/* Gives the copy of an envelope this history, with the list at its end. */
int mta_list_record(const struct conf_object *list, int64_t now_ms, struct ber_list history,
                    struct mts_envelope *copy, struct arena *arena);

/* Which results a list reports. */
struct mta_list_policy {
    bool own_delivery;   /* to the originator, or the list before: */
    bool deliveries;     /* of members, likewise */
    bool failures;       /* of members, likewise */
    bool owner_failures; /* of members, to the owner */
};
struct mta_list_policy mta_list_policy(const struct conf_object *list);

/* What it takes to pass on the reports on a list's members, which may come after its removal. */
struct mta_reporting_list {
    const char *dn;
    const char *owner; /* O/R address; NULL: it has none */
    struct mta_list_policy policy;
};
struct mta_reporting_list mta_reporting_list_of(const struct directory *directory,
                                                const struct conf_object *list);

/* Why a list does not take a message that has passed depth lists. envelope NULL: of any sender. */
struct mta_list_refusal {
    int64_t diagnostic;
    const char *why; /* NULL: it does */
    int error;       /* X4_OK, X4_ENOMEM */
};
struct mta_list_refusal mta_list_refusal(struct mta *mta, const struct conf_object *list,
                                         const struct mts_envelope *envelope, uint64_t length,
                                         size_t depth);
