/* SPDX-License-Identifier: Apache-2.0 */
/* The routing diff lists the mail whose route or backup route is affected by a change. Private to
 * impact/.
 *
 *   route_samples.c   derives sample addresses from the connectors and recipients that differ
 *   letter_samples.c  does the same for AFTN addresses
 *   alias_samples.c   does the same for aliases from the LDAP sync, and checks new aliases
 *   station_samples.c finds AFTN addresses that represent address spaces
 *   route_diff.c      routes each sample in both configurations, and finds the differences
 *   route_lines.c     describes and lists the differences
 *   route_warnings.c  decides which of the differences are warnings
 *
 * All routes come from the real router. The samples only determine which addresses are tried, so a
 * sampling mistake can omit a line, but cannot produce a wrong one. */
#pragma once

#include "management/impact/checks.h"
#include "mta/forecast/offline.h"

enum route_scope {
    SCOPE_ADDRESS, /* one address of a mailbox, list, contact or synced alias */
    SCOPE_UNIT,    /* the addresses in an organizational unit that are not local recipients */
    SCOPE_SPACE,   /* an address space */
    SCOPE_LETTERS, /* AFTN addresses with a given prefix */
};

/* The maximum number of message variants tried for one sample. Each variant has a sender or a size
 * taken from a connector's restrictions. */
enum { ROUTE_CONDITIONS = 24 };

/* The routing results for one sample. */
struct route_findings {
    /* For each variant, a hash of the old and new route, and one of the backup routes. */
    uint64_t outcomes[2 * (1 + ROUTE_CONDITIONS)];
    size_t count;
    bool is_local; /* The sample is in the same organizational unit as a local recipient. */
    bool has_warned;
    bool has_warned_of_backup;
};

/* An example address that represents a set of addresses. */
struct route_sample {
    enum route_scope scope;
    const char *addresses; /* the address, address space or AFTN prefix that is represented */
    const char *example;   /* the O/R address or AFTN address that is routed */
    const struct conf_object *cause;
    /* The results of a wider sample that includes this one, or NULL. Differences found there are
     * not reported again. */
    const struct route_findings *wider;
};

/* Identifies the addresses of a sample. The spellings of an address space all have one example. */
static inline const char *route_sample_key(const struct route_sample *sample)
{
    return sample->scope == SCOPE_SPACE ? sample->example : sample->addresses;
}

/* The routes of one test message to a sample address, before and after the change. */
struct route_outcome {
    const struct route_sample *sample;
    const struct or_address *to; /* recipient before the change; NULL if it cannot be mapped */
    const char *sender;          /* an item of accept-from or reject-from, or NULL */
    bool is_unlisted;            /* The sender is in neither accept-from nor reject-from. */
    const char *sender_address;  /* the O/R address that was tried for `sender` */
    uint64_t size;
    struct mta_offline_route before, after;
    /* The only connector that gets the mail after the change, if it is enabled. Otherwise NULL, and
     * backup routes are not compared. */
    const struct mta_next_hop *main;
    struct mta_offline_route backup_before, backup_after;
    /* The following are set if the change maps the sample's AFTN address differently. */
    const char *remapped; /* description of the new mapping */
    const char *domain;   /* the row of the domain table that matched before the change */
};

struct route_lines {
    json_t *warned; /* the lines that have a warning */
    json_t *others;
    size_t unlisted; /* number of lines omitted because the list is full */
};

struct route_diff {
    struct impact *impact;
    const struct mta *mta;
    struct mta_offline_router *before, *after;
    int64_t at_ms;      /* simulated sending time of the test messages */
    struct arena texts; /* reset for each changed address space or unit */
    struct arena arena; /* reset for each sample */
    json_t *seen;       /* samples and lines already handled (route_diff_is_new()) */
    struct route_lines changes, backups;
    size_t rows_scanned;             /* routes scanned so far for overlapping address spaces */
    struct letter_rows *letter_rows; /* cached rows of the AFTN address tables, or NULL */
    struct stations *stations;       /* cached by station_samples.c, or NULL */
    bool has_aftn_space; /* Only AFTN addresses were tried for some address space or unit. */
    bool is_incomplete;  /* Some samples were left out to bound the time. */
};

/* route_diff.c */
struct route_diff *route_diff_new(struct impact *h, const struct mta *mta);
/* Frees the diff. Returns a value of the API type RoutingDiff, or NULL if no route changes. */
json_t *route_diff_finish(struct route_diff **diff);
/* Returns true only on the first call for each text. A NULL text is recorded as out of memory. */
bool route_diff_is_new(struct route_diff *d, const char *text);
/* Returns true for X4_OK, and otherwise records that a sample is missing. */
bool route_diff_is_ok(struct route_diff *d, int error);
/* Returns true if two DNs, from before and after the change, name the same object. */
bool route_diff_is_same_object(const struct route_diff *d, const char *before, const char *after);
/* Looks up a connector, by its DN before the change, among the connectors chosen after the change.
 * Returns NULL if it is not among them. */
const struct mta_offline_candidate *route_diff_find_chosen(const struct route_diff *d,
                                                           const struct mta_offline_route *after,
                                                           const char *dn_before);
bool route_diff_is_same_route(const struct route_diff *d, const struct route_outcome *o);
/* Routes a sample under both configurations, and records the differences. */
struct route_findings route_diff_compare(struct route_diff *d, const struct route_sample *sample);

/* route_lines.c */
/* Describes the affected mail, for use after the words "mail for". Example: "P=BISTRO; A= ; C=FR
 * from ann". */
const char *route_diff_describe_mail(struct route_diff *d, const struct route_outcome *o);
/* Describes the affected mail and its old and new route. Example: "P=BISTRO; A= ; C=FR from ann:
 * was Paris, now Berne". */
const char *route_diff_describe(struct route_diff *d, const struct route_outcome *o);
/* Returns "Paris", "Berne or Paris" and so on. The list must not be empty. */
const char *route_diff_name_connectors(struct route_diff *d,
                                       const struct mta_offline_candidates *connectors);
/* Describes why an AFTN address has lost its route. `is` may be a failed mapping. */
const char *route_diff_describe_remapping(struct route_diff *d, const struct amhs_mapped *is);
void route_lines_add_change(struct route_diff *d, const struct route_outcome *o,
                            enum impact_kind warning);
void route_lines_add_backup(struct route_diff *d, const struct route_outcome *o,
                            enum impact_kind warning);
/* Frees the lines, and returns the result of route_diff_finish(). */
json_t *route_lines_finish(struct route_diff *d);

/* route_warnings.c */
/* Returns true if the mail moves from a route other than "*" to one with a higher cost. */
bool route_costs_more(const struct route_diff *d, const struct route_outcome *o);
/* Each of the following functions reports at most one warning, and returns its kind, or
 * IMPACT_KINDS if there is no warning. */
/* Checks the changed route of a message to which no restriction applies. */
enum impact_kind route_warn_of_change(struct route_diff *d, const struct route_outcome *o);
/* Checks the changed backup route of such a message. */
enum impact_kind route_warn_of_backup(struct route_diff *d, const struct route_outcome *o);
/* Checks whether such a message has a route with TLS, and gets another route without it. */
void route_warn_of_plain_text(struct route_diff *d, const struct route_outcome *o);
/* Checks whether such a message stays queued because the change closes its last open connector. */
void route_warn_of_closure(struct route_diff *d, const struct route_outcome *o);
/* Checks whether a message bypasses a sender or size restriction by taking another route. */
enum impact_kind route_warn_of_bypass(struct route_diff *d, const struct route_outcome *plain,
                                      const struct route_outcome *o);

/* route_samples.c */
void route_sample_change(struct route_diff *d, const struct conf_diff *diff);
/* Returns true if the connector has a sender or size restriction. A message that it rejects may
 * then take a less specific route. */
bool route_hop_can_refuse(const struct mta_next_hop *hop);

/* station_samples.c */
/* Returns true if the address space is for AFTN addresses, so that `made_up`, its example from
 * route_space_example(), cannot occur. In either case, *letters is an AFTN address that represents
 * the space, or NULL if it has none or if other samples cover them all. */
bool station_find_example(struct route_diff *d, const char *space, const char *made_up,
                          const char **letters);
/* If the organizational unit of a local address is an AFTN location or station, samples its other
 * stations and returns true. Otherwise *out is left unchanged. */
bool station_sample_unit(struct route_diff *d, const struct or_address *local,
                         const struct conf_object *cause, struct route_findings *out);
/* Samples the addresses without an AFTN address that the configuration names in AMHS domains. */
void station_sample_named_addresses(struct route_diff *d, const struct conf_object *cause);
void station_cache_free(struct stations **stations);

/* alias_samples.c */
/* Samples the synced aliases that are added, changed or removed. */
void alias_sample_changes(struct route_diff *d, const struct conf_diff *diff);
/* Samples one unchanged alias in each organizational unit. If cause is NULL, only the units that
 * gain their first local recipient or lose their last are sampled. */
void alias_sample_units(struct route_diff *d, const struct conf_object *cause);

/* letter_samples.c */
/* Samples the AFTN routes of one connector. `hop` is the connector's entry in `settings`. */
void letter_sample_connector(struct route_diff *d, const struct mta_settings *settings,
                             const struct mta_next_hop *hop, const struct conf_object *cause);
/* Samples all AFTN routes, or with only_refusing just those whose connectors have restrictions. */
void letter_sample_routes(struct route_diff *d, bool only_refusing,
                          const struct conf_object *cause);
/* Samples one address with this prefix. */
struct route_findings letter_sample_address(struct route_diff *d, const char *letters,
                                            const struct conf_object *cause);
/* Calls each() with an address of each domain and location in the address tables, and with some of
 * their users. It prefers addresses that have no AFTN route. */
void letter_each_example(struct route_diff *d,
                         void (*each)(struct route_diff *d, const char *letters));
/* Samples all addresses that are affected when different AFTN tables take effect at at_ms. */
void letter_sample_edition(struct route_diff *d, const struct conf_object *cause, int64_t at_ms);
