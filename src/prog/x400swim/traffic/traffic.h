/* SPDX-License-Identifier: Apache-2.0 */
/* The traffic log, which records both sides of every conversion for at least 30 days (ICAO EUR Doc
 * 047, 2.5 and 4.3.1). It is the table "traffic" in the gateway's database. The gateway also uses
 * it to recognise a repeated message, to find the subject of a receipt, and to list the messages
 * that x400d has lost in a restore.
 *
 * traffic.c stores and finds entries, and listing.h shows them to an operator. Any thread may call
 * these functions. They return X4_ENOTFOUND if there is no such entry. */
#pragma once

#include "gateway/state/state.h"

enum { TRAFFIC_SCHEMA_VERSION = 2 }; /* Version 1 is a gateway's state without tables of its own. */
enum { TRAFFIC_SUMMARY_MEMORY = 16 * MIB }; /* enough for an entry without its octets */
enum traffic_direction { TRAFFIC_TO_SWIM, TRAFFIC_TO_AMHS }; /* These values are stored. */

/* Texts that do not apply are empty. */
struct traffic_entry {
    int64_t number, time_ms;
    unsigned direction;     /* enum traffic_direction */
    const char *address;    /* the AMQP target or source */
    const char *message_id; /* of the AMQP message, or the subject of a report or notification */
    const char *recipients; /* separated by commas */
    const char *mts_id, *ipm_id, *originator, *priority, *action, *notice;
    int64_t missing_octets; /* how much of the end of an oversized input was discarded */

    /* The searches for a listing or a subject do not read the remaining members. */
    struct slice amqp, amhs; /* the octets of each side; empty if there was no such message */
    /* The APDUs of the report and the notice that the input has caused, each packed with
     * pack_octets(). */
    struct slice answers;
};

/* These implement migrate() and keep_house() of struct gateway_program. */
int traffic_create_tables(const struct gateway *g, int found, struct why *why);
void traffic_delete_expired(const struct gateway *g);

/* Adds an entry, which is durable after state_flush(). `digest` identifies the input if a
 * repetition must be answered from this entry, and is otherwise empty. */
int traffic_add(struct state *s, const struct traffic_entry *entry, struct slice digest);
/* Fails if entries with this many octets in total would leave less than minimum-free-disk. The log
 * may share its disk with x400d, and must not fill it. */
int traffic_check_room(const struct gateway *g, uint64_t octets, struct why *why);
/* Reads the whole entry with this number. */
int traffic_get(struct state *s, int64_t number, struct arena *arena, struct traffic_entry *out);
/* Reads the whole entry that was added with this digest. */
int traffic_find_repeated(struct state *s, struct slice digest, struct arena *arena,
                          struct traffic_entry *out);
/* Reads only `number` and `amqp` of the last converted message to the AMHS that has this
 * message-id, and a number below `before`. */
int traffic_find_previous(struct state *s, const char *message_id, int64_t before,
                          struct arena *arena, struct traffic_entry *out);
/* Finds a message to the AMHS by one of its identifiers. The other identifier is NULL. */
int traffic_find_subject(struct state *s, const char *mts_id, const char *ipm_id,
                         struct arena *arena, struct traffic_entry *out);

/* Reads entries in the order of their times. No database lock is held between two entries. */
struct traffic_search {
    struct time_span span; /* from_ms advances as entries are read */
    const char *text;      /* must occur in an identifier, originator or recipient; may be NULL */
    int64_t last_number;   /* initially 0 */
};
int traffic_next(struct state *s, struct traffic_search *search, struct arena *arena,
                 struct traffic_entry *out);

/* Implements list_lost() of struct gateway_program. */
int traffic_list_lost(const struct gateway *g, struct time_span span, struct buf *lines,
                      struct why *why);
