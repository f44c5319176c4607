/* SPDX-License-Identifier: Apache-2.0 */
/* The columns of the lists of queued items and of connectors, and the filters of the queue. x400d
 * builds its JSON from these rows and x400ctl its tables and options, so the two cannot disagree.
 *
 * X(name, value, title, cell)
 *   name   the name of the JSON member
 *   value  an expression that returns a json_t, or NULL if the value is unknown. It is expanded
 *          only in the file that is named above each list.
 *   title  the heading in x400ctl's table, with a layout prefix (enum table_kind); NULL: JSON only.
 *          At a terminal, the queue has a shorter table (x400ctl/operate/queue_table.c).
 *   cell   the x400ctl function that prints the value (cli/output/output.h)
 *
 * The order of the rows is the order in the table and in x400ctl's "show". */
#pragma once

#include <strings.h>

/* The values of "priority" and "state", as lists for base/words.h. The position of a priority in
 * its list is its enum mta_rank. */
#define API_PRIORITIES  "urgent|normal|non-urgent"
#define API_ITEM_STATES "ready|held|deferred|sending"

/* People see the state "ready" as "queued", and may type either name. Returns the name that JSON
 * uses, and that the nodes of every release understand. `typed` may be NULL. */
static inline const char *api_item_state(const char *typed)
{
    return typed && strcasecmp(typed, "queued") == 0 ? "ready" : typed;
}

#define JSON_NUMBER(n) json_integer((json_int_t)(n))

/* The values are expanded in management/queue/item_columns.c, where q is a struct shown. */
#define QUEUE_COLUMNS(X)                                                                           \
    X("item", JSON_NUMBER(q->item->id), ">ITEM", table_add_member)                                 \
    X("id", control_id(q->item->id), NULL, NULL)                                                   \
    X("connector", json_string(q->item->queue->dn), NULL, NULL)                                    \
    X("kind", envelope_member(q, "kind"), "=KIND", table_add_member)                               \
    X("priority", priority_of(q), "=PRIORITY", table_add_member)                                   \
    X("rank", json_string(control_rank_name(q->item->rank)), NULL, NULL)                           \
    X("state", json_string(control_place_name(q->item->place)), "=STATE", table_add_member)        \
    X("originator", envelope_member(q, "originator"), "FROM", table_add_person)                    \
    X("recipient", json_incref(recipient_at(q->envelope, q->row, 0)), "TO", table_add_person)      \
    X("to", first_recipients(q), NULL, NULL)                                                       \
    X("arrival-ms", envelope_member(q, "arrival-ms"), "=SINCE", table_add_time)                    \
    X("attempts", JSON_NUMBER(mta_item_attempts(q->item)), "+TRIES", table_add_member)             \
    X("next-ms", JSON_NUMBER(q->item->next_ms), NULL, NULL)                                        \
    X("expires-ms", JSON_NUMBER(end_of(q)), NULL, NULL)                                            \
    X("waits-for", json_string(q->waits.text), "+WAITS FOR", table_add_waiting)                    \
    X("until-ms", JSON_NUMBER(q->waits.until), NULL, NULL)                                         \
    X("reason", reason_of(q), NULL, NULL)                                                          \
    X("mts-id", envelope_member(q, "mts-id"), "+MTS-ID", table_add_mts_id)                         \
    X("security-label", envelope_member(q, "security-label"), NULL, NULL)                          \
    X("source", envelope_member(q, "source"), NULL, NULL)                                          \
    X("from", envelope_member(q, "source"), NULL, NULL) /* the same; scripts may use it */         \
    X("content-length", envelope_member(q, "content-length"), NULL, NULL)                          \
    X("recipients", q->listed ? JSON_NUMBER(mta_recipients_count(q->row->recipients)) : NULL,      \
      NULL, NULL)

/* The filters that select the items of a listing or a command. Each is a parameter of the API and
 * an option of x400ctl.
 *
 * X(name, placeholder, words, doc, index)
 *   placeholder  "N", "TIME"... (cli/options/values.c). For CONNECTOR x400ctl accepts short
 *                names.
 *   words        "a|b": the allowed values; NULL: any.
 *   index        the position in admin_queue_filter.value.
 *
 * To add a criterion, add a field of the filter language in management/queue/item_search.c, and not
 * a row here. */
#define QUEUE_FILTERS(X)                                                                           \
    X("connector", "CONNECTOR", NULL, "only items queued for the named connector",                 \
      QUEUE_BY_CONNECTOR)                                                                          \
    X("state", "STATE", "queued|" API_ITEM_STATES,                                                 \
      "only items in this state: queued, deferred, held or sending", QUEUE_BY_STATE)               \
    X("filter", "FILTER", NULL, "only matching items, e.g. 'to:smith priority:urgent age>10m'",    \
      QUEUE_BY_FILTER)

#define INDEX(name, placeholder, words, doc, index) index,
enum { QUEUE_FILTERS(INDEX) QUEUE_FILTER_COUNT };
#undef INDEX

/* The values are expanded in connector/common/operations.c, which has the variables c (the
 * connector), figures and view. */
#define CONNECTOR_COLUMNS(X)                                                                       \
    X("connector", json_string(c->dn), NULL, NULL)                                                 \
    X("name", json_string(conf_dn_leaf(c->dn)), "CONNECTOR", table_add_member)                     \
    X("state", json_string(view.state), "=STATE", table_add_member)                                \
    X("home", NULL, "?=HOME", table_add_member) /* set in management/monitor/connectors.c */       \
    X("schedule", json_string(view.schedule), "SCHEDULE", table_add_member)                        \
    X("enabled", json_boolean(c->enabled), NULL, NULL)                                             \
    X("conformance", json_string(view.conformance), NULL, NULL)                                    \
    X("remote-mta-name", json_string(view.remote_name), NULL, NULL)                                \
    X("associations", JSON_NUMBER(figures.associations), ">ASSOC", table_add_member)               \
    X("queued", JSON_NUMBER(c->queue->count), ">QUEUED", table_add_member)                         \
    X("queued-octets", JSON_NUMBER(c->queue->octets), NULL, NULL)                                  \
    X("ready", JSON_NUMBER(c->queue->ready_count), NULL, NULL)                                     \
    X("held", JSON_NUMBER(c->queue->held_count), NULL, NULL)                                       \
    X("oldest-ms", JSON_NUMBER(mta_queue_oldest(c->queue)), "=OLDEST", table_add_time)             \
    X("next-open-ms", JSON_NUMBER(view.next_open_ms), "=NEXT OPEN", table_add_time)                \
    X("open-attempts", JSON_NUMBER(view.open_attempts), NULL, NULL)                                \
    X("last-error", json_string(view.last_error), "+LAST ERROR", table_add_member)                 \
    X("failure", json_deep_copy(figures.failure), NULL, NULL)                                      \
    X("failing-since-ms", figures.failure ? JSON_NUMBER(figures.failing_since_ms) : NULL, NULL,    \
      NULL)                                                                                        \
    X("pause", pause_json(connector_current_pause(c)), NULL, NULL)                                 \
    X("planned-pause", pause_json(connector_planned_pause(c)), NULL, NULL)                         \
    X("collecting", view.collecting, NULL, NULL)                                                   \
    X("two-way-refused", view.two_way_refused, NULL, NULL)                                         \
    X("learned", mta_profile_json(&c->queue->profile), NULL, NULL)                                 \
    X("sent", JSON_NUMBER(c->sent), NULL, NULL)                                                    \
    X("received", JSON_NUMBER(c->received), NULL, NULL)                                            \
    X("refused", JSON_NUMBER(c->refused), NULL, NULL)
