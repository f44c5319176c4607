/* SPDX-License-Identifier: Apache-2.0 */
/* What the checks of this room are given, and how they report a warning. Private to the room. */
#pragma once

#include "management/impact/impact.h"
#include "mta/config/settings.h"

/* In the order in which they are shown, the gravest first. */
enum harm_kind {
    HARM_ADDRESSES_CLAIMED,
    HARM_ROUTE_LOST,
    HARM_SECURITY_LOWERED,
    HARM_WRONG_DIRECTION,
    HARM_IDENTITY_CHANGED,
    HARM_IMPLAUSIBLE,
    HARM_CALLS_ITSELF,
    HARM_ARCHIVE_CUT,
    HARM_MAILBOX_CUT,
    HARM_UNDONE,
    HARM_AFTN_UNREACHABLE,
    HARM_AFTN_MOVED,
    HARM_AFTN_DUTY,
    HARM_FOLDERS_SHARED,
    HARM_MEMBERS_LOST,
    HARM_FOREIGN_DOMAIN,
    HARM_LOOK_ALIKE,
    HARM_LEADS_NOWHERE,
    HARM_DEPUTY_CIRCLE,
    HARM_RECEIPTS_DOUBLED,
    HARM_KINDS
};

enum { HARMS_TOLD = 3 }; /* of one kind; the others are only counted */

struct harms {
    const struct mta_settings *before, *after; /* The event loop uses `before` meanwhile. */
    const struct conf_object *renamed;         /* under its old name, if the change is a rename */
    const struct conf_object *heir;            /* see harms_find() */
    int64_t now_ms;
    struct io *io;      /* only for reading files */
    struct arena arena; /* for one address at a time, see harm_read_address() */
    struct buf key;
    json_t *examined;       /* the texts that harm_is_first() has had, and certificates by path */
    json_t *lost_addresses; /* {key: DN of the former holder} */
    json_t *open_changes;   /* see undone.c */
    bool is_short_of_memory;

    json_t *told[HARM_KINDS];
    size_t untold[HARM_KINDS];
};

/* Reports a warning. The text follows the class and name of the object: "mailbox ann: ...". */
void harm_report(struct harms *h, enum harm_kind kind, const struct conf_object *object,
                 const char *format, ...) __attribute__((format(printf, 4, 5)));
/* True only the first time for each kind and text, so that a cause which many objects share is
 * examined and told once. */
bool harm_is_first(struct harms *h, enum harm_kind kind, struct slice text);

/* Calls each() for the values of an attribute that the object did not have before, if it existed.
 * Of an address space it gives the pattern, and of an assignment the recipient. */
struct harm_value {
    const struct conf_object *object;
    const char *attribute, *text;
};
typedef void harm_value_fn(struct harms *h, const struct harm_value *value);
void harm_each_new_value(struct harms *h, const struct conf_object *before,
                         const struct conf_object *after, const char *attribute,
                         harm_value_fn *each);

struct harm_address {
    struct or_address address;
    const char *key; /* of or_address_key() */
};
/* False: the text is no O/R address. The result is valid until the arena is reset, which happens
 * before each object and each value. */
bool harm_read_address(struct harms *h, const char *text, struct harm_address *out);
const char *harm_show_address(struct harms *h, const struct or_address *address);
/* The best row of a routing table for an address, or NULL. */
const struct route_candidate *harm_route(struct harms *h, const struct mta_settings *settings,
                                         const struct or_address *address);
bool harm_space_is_shared(const struct mta_settings *settings);

/* A check is called for each object that differs; before or after is NULL if it is added or
 * removed. */
typedef void harm_check_fn(struct harms *h, const struct conf_object *before,
                           const struct conf_object *after);
harm_check_fn harm_check_claims, harm_check_routes, harm_check_direction; /* spaces.c */
harm_check_fn harm_check_security, harm_check_numbers, harm_check_archive,
    harm_check_retention;                                                  /* settings.c */
harm_check_fn harm_check_receipts, harm_check_partner;                     /* settings.c */
harm_check_fn harm_check_folders;                                          /* settings.c */
harm_check_fn harm_check_members, harm_check_parties, harm_check_deputies; /* recipients.c */
harm_check_fn harm_check_identity;                                         /* identity.c */
harm_check_fn harm_check_spelling;                                         /* spelling.c */
harm_check_fn harm_check_aftn_tables, harm_check_aftn_duties;              /* aftn.c */
/* Called once, after all objects. */
void harm_check_lost_addresses(struct harms *h);
void harm_check_control_positions(struct harms *h);
void harm_check_users_hosts(struct harms *h);
void harm_check_site_space(struct harms *h);
