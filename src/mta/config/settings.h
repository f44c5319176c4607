/* SPDX-License-Identifier: Apache-2.0 */
/* The settings that the MTA derives from its directory (the configuration): identity, limits,
 * retention times and routing table. They are prepared once for each change, in a form that is
 * quick to read for every message. */
#pragma once

#include "conf/directory/index/parties.h"
#include "mta/config/config.h"
#include "mta/config/next_hop.h"
#include "mts/report.h"
#include "route/route.h"

enum { MTA_SENDERS = 2 }; /* maximum senders per message; see restrictions.h */

/* All settings derived from the configuration. mta_adopt() replaces them atomically. */
struct mta_settings {
    struct directory *directory;
    struct arena arena;
    const struct conf_object *server;
    struct mts_identity identity;
    struct mts_age_limits ages;
    uint64_t size_limit;      /* maximum content size in octets; 0: no limit */
    const char *dead_letters; /* DN of the mailbox, NULL: none */
    size_t queue_alarm;       /* queue length that is reported, 0: never */
    int64_t min_free;         /* octets of disk that must stay free */
    uint64_t return_max;      /* contents larger than this are not returned */
    int64_t duplicate_ms;     /* how long digests are kept */
    /* cached, because connectors need them for every transfer */
    int64_t answer_ms, minimum_rate, receive_memory;
    int64_t track_ms, events_ms;
    bool keep_message_events;
    bool track_subjects;
    bool has_lists, has_contacts;
    int sender_lists; /* number of objects with accept-from, originators or relay-from */
    bool archive;
    int64_t archive_ms;
    char token[9]; /* prefix of local identifiers, derived from the MTA name */
    struct route_table *routes;
    const struct mta_letter_table *letter_tables; /* NULL if there are no AFTN routes */
    struct conf_rules *mail_rules;                /* NULL if the site has none */
    struct or_name rule_copier; /* the name from which their copies are redirected */
    bool has_swim_gateway, has_air_traffic;
    struct mta_next_hop *next_hops; /* indexed by route target */
    size_t next_hop_count;
    struct slice *own_names; /* per-connector names of this MTA; see mta_has_own_name() */
    size_t own_name_count;
    struct conf_sender senders[MTA_SENDERS]; /* caches the senders that were checked last */
    struct conf_sender redirector; /* caches the forwarding mailbox that was checked last */
};

const struct mta_settings *mta_settings_in_force(const struct mta *mta);
/* Builds the routing table, reusing the unchanged parts of the current settings. */
int mta_routes_make(const struct mta *mta, struct mta_settings *s, char *text, size_t size);
/* Returns true if any connector uses this name for our MTA in the trace. */
bool mta_has_own_name(const struct mta_settings *s, struct slice name);
