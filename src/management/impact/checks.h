/* SPDX-License-Identifier: Apache-2.0 */
/* The state that the impact checks share, and the functions with which they report warnings.
 * Private to this module. */
#pragma once

#include "management/impact/impact.h"
#include "mta/config/letter_routes.h"
#include "oraddr/attr.h"

/* The kinds of warning in display order, with the most serious first. */
enum impact_kind {
    IMPACT_MANY_GO,
    IMPACT_RELINKED,
    IMPACT_ADDRESSES_CLAIMED,
    IMPACT_ROUTE_LOST,
    IMPACT_STATION_CUT_OFF,
    IMPACT_ROUTE_MOVED,
    IMPACT_MAIL_STOPPED,
    IMPACT_MAIL_DIVERTED,
    IMPACT_BACKUP_LOST,
    IMPACT_RESTRICTION_BYPASSED,
    IMPACT_SECURITY_LOWERED,
    IMPACT_WRONG_DIRECTION,
    IMPACT_IDENTITY_CHANGED,
    IMPACT_IMPLAUSIBLE,
    IMPACT_CALLS_ITSELF,
    IMPACT_ARCHIVE_CUT,
    IMPACT_MAILBOX_CUT,
    IMPACT_RECORDS_CUT,
    IMPACT_QUOTA_LOWERED,
    IMPACT_UNDONE,
    IMPACT_ERASED_RETURNS,
    IMPACT_COPY_CHANGED,
    IMPACT_AFTN_UNREACHABLE,
    IMPACT_AFTN_MOVED,
    IMPACT_AFTN_HIDDEN,
    IMPACT_AFTN_UNMAPPED,
    IMPACT_AFTN_DUTY,
    IMPACT_SWIM_UNROUTED,
    IMPACT_FOLDERS_SHARED,
    IMPACT_MEMBERS_LOST,
    IMPACT_FOREIGN_DOMAIN,
    IMPACT_LOOK_ALIKE,
    IMPACT_WILDCARD,
    IMPACT_RULE_CONDITION,
    IMPACT_REFERENCE_LOST,
    IMPACT_LEADS_NOWHERE,
    IMPACT_PARTNERS_BLOCKED,
    IMPACT_RECEIPTS_DOUBLED,
    IMPACT_BOUNCES_OFF_SITE,
    IMPACT_DOMAIN_CHANGED,
    IMPACT_KINDS
};

enum { WARNINGS_LISTED = 3 }; /* limit for each kind; further warnings are only counted */

struct impact {
    const struct mta_settings *before, *after; /* The event loop uses `before` concurrently. */
    const struct conf_object *renamed;         /* the renamed object under its old name, or NULL */
    const struct conf_object *renamed_to;      /* the renamed object under its new name */
    struct slice last_unit;                    /* organizational unit of the last address checked */
    const struct conf_object *target;          /* receives the entries of removed mailboxes */
    int64_t now_ms;
    struct io *io;      /* only for reading files */
    struct arena arena; /* scratch memory for one address; see impact_read_address() */
    struct buf key;
    json_t *examined;           /* keys seen by impact_is_first(), and certificate names by path */
    json_t *lost_addresses;     /* {key: DN of the former holder} */
    json_t *partner_attributes; /* {connector DN: the attributes named in its warning} */
    json_t *open_changes;       /* changes still to be compared with the history (undone.c) */
    bool is_out_of_memory;
    struct route_diff *route_diff; /* exists only while the checks run */
    json_t *routing;               /* the finished routing diff, or NULL */
    json_t *rule_previews;         /* NULL if no rule is added or changed */
    size_t followed_recipients;    /* bounds the work of partner_mail.c */
    bool is_sync;                  /* An LDAP sync withholds the entries that cause a warning. */
    bool is_leave;
    json_t *remarks; /* see impact_remarks() */

    json_t *warnings[IMPACT_KINDS];
    size_t unlisted[IMPACT_KINDS];
};

/* Reports a warning. The text follows the class and name of the object: "mailbox ann: ...". */
void impact_report(struct impact *h, enum impact_kind kind, const struct conf_object *object,
                   const char *format, ...) __attribute__((format(printf, 4, 5)));
/* Adds a changed object to the causes of the last warning of this kind. impact_report() has already
 * added the warning's own object, if that object was changed. */
void impact_add_cause(struct impact *h, enum impact_kind kind, const char *dn);
/* Lets several changed objects share one warning. If a warning of this kind exists for the subject,
 * adds the object to its causes and returns true. Otherwise returns false, and the caller must
 * report the warning next. */
bool impact_join_warning(struct impact *h, enum impact_kind kind, const char *subject,
                         const struct conf_object *object);
/* Returns true if a warning of this kind is about the object, or has it among its causes. */
bool impact_has_warned(const struct impact *h, enum impact_kind kind,
                       const struct conf_object *object);
/* Returns true if the change adds, alters or removes the object. */
bool impact_is_changed(const struct impact *h, const struct conf_object *object);
/* Returns true if the object is removed by a leave, or if its entry is missing in a sync. The
 * object may be NULL. */
bool impact_has_left(const struct impact *h, const struct conf_object *object);
/* Returns the API name of a kind of warning, or NULL for IMPACT_KINDS. */
const char *impact_kind_name(enum impact_kind kind);
/* Returns true only on the first call for each kind and text, so that a cause shared by many
 * objects is examined and reported once. */
bool impact_is_first(struct impact *h, enum impact_kind kind, struct slice text);

/* One value of an attribute. impact_each_new_value() calls each() for every value that the change
 * adds. For an address space the text is its pattern, and for an assignment its recipient. */
struct impact_value {
    const struct conf_object *object;
    const char *attribute, *text;
    size_t index;
};
typedef void impact_value_fn(struct impact *h, const struct impact_value *value);
void impact_each_new_value(struct impact *h, const struct conf_object *before,
                           const struct conf_object *after, const char *attribute,
                           impact_value_fn *each);

struct impact_address {
    struct or_address address;
    const char *key; /* lookup key from or_address_key() */
};
/* Parses an O/R address, and returns false if it is invalid. The result is valid until the arena is
 * reset, which happens before each object and each value. */
bool impact_read_address(struct impact *h, const char *text, struct impact_address *out);
const char *impact_show_address(struct impact *h, const struct or_address *address);
/* Returns the best route for an address, by AFTN prefix or by address space, or NULL. */
const struct route_candidate *impact_route(struct impact *h, const struct mta_settings *settings,
                                           const struct or_address *address);
bool impact_space_is_shared(const struct mta_settings *settings);

/* spaces.c */
/* Formats an address's attributes from the country down to `last`. Returns NULL if out of
 * memory. */
const char *impact_show_unit(const struct or_address *address, enum or_attr last,
                             struct arena *arena);
/* Returns the edit distance between the domain of an address and the closest domain of our sites
 * and servers: 0 for an exact match, and WORDS_FAR if no domain is similar. */
unsigned impact_domain_distance(const struct impact *h, const struct or_address *address);
/* Returns true if a local recipient had an address in this domain before the change. */
bool impact_had_domain(struct impact *h, const struct or_address *address);
/* Returns a local recipient in the organizational unit of the address, or NULL. */
const struct conf_object *impact_find_unit(struct impact *h, const struct mta_settings *settings,
                                           const struct or_address *address);
/* If the address's organizational unit gains its first local recipient or loses its last, returns
 * that recipient. Otherwise returns NULL. */
const struct conf_object *impact_find_unit_change(const struct impact *h, const char *key);

/* stations.c */
/* Returns the kind of warning for a recipient that has the address of an AFTN station after the
 * change, or IMPACT_KINDS if there is no warning. */
enum impact_kind impact_judge_station(struct impact *h, const struct conf_object *recipient,
                                      const struct or_address *address);
/* Returns true if the address has an AFTN address before or after the change. */
bool impact_is_station(struct impact *h, const struct or_address *address);

/* A check is called for each object that differs; before or after is NULL if it is added or
 * removed. */
typedef void impact_check_fn(struct impact *h, const struct conf_object *before,
                             const struct conf_object *after);
impact_check_fn impact_check_claims, impact_check_domains, impact_check_direction; /* spaces.c */
impact_check_fn impact_check_security, impact_check_numbers, impact_check_records,
    impact_check_retention;                                                        /* settings.c */
impact_check_fn impact_check_receipts, impact_check_partner;                       /* settings.c */
impact_check_fn impact_check_folders, impact_check_quota, impact_check_allow_list; /* settings.c */
impact_check_fn impact_check_members, impact_check_parties;         /* recipients.c */
impact_check_fn impact_check_identity;                              /* identity.c */
impact_check_fn impact_check_spelling, impact_check_wildcards;      /* spelling.c */
impact_check_fn impact_check_aftn_tables, impact_check_aftn_duties; /* aftn.c */
impact_check_fn impact_check_swim_targets;                          /* aftn.c */
impact_check_fn impact_check_stations;                              /* stations.c */
/* internet_senders.c */
impact_check_fn impact_check_alias_domain;
impact_check_fn impact_check_internet_domain;
/* These checks are called once, after all changed objects have been checked. */
void impact_check_lost_addresses(struct impact *h);
void impact_check_control_positions(struct impact *h);
void impact_check_users_hosts(struct impact *h);
void impact_check_site_space(struct impact *h);
void impact_check_references(struct impact *h, const struct conf_diff *changes);
