/* SPDX-License-Identifier: Apache-2.0 */
/* SQL fragments that store and look up the checksums of envelopes and contents (store/checksum.h).
 * The checksums are rows of the table `notes`. */
#pragma once

#include "store/checksum.h"

/* clang-format off */

/* Each object has one checksum note, as in SQLite. */
#define PG_SUMS_TOPIC      "'" SQL_OBJECT_SUMS "'"
#define PG_SUMS_NAME(id)   id "::TEXT::BYTEA"
#define PG_ARE_SUMS_OF(id) " topic = " PG_SUMS_TOPIC " AND name = " PG_SUMS_NAME(id)
/* Selects a part of an object's list of sums, beginning at octet `from`, counted from 1.
 * NULL if the object has no list. */
#define PG_SUMS(id, from, octets)                                                                  \
    " (SELECT substr(json, " from ", " octets ") FROM notes WHERE" PG_ARE_SUMS_OF(id) ")"
/* Deletes the sums of the objects whose ids the clause `from` gives in its column id. With "name =
 * ANY" a plan made for an empty table would go through the whole topic. */
#define PG_DELETE_SUMS(from)                                                                       \
    "(DELETE FROM notes WHERE ctid = ANY (ARRAY(SELECT"                                            \
    " (SELECT ctid FROM notes WHERE" PG_ARE_SUMS_OF("id") ")" from ")))"

/* While a message is being received, each chunk and the tail of the partial have their own notes,
 * which expire after two weeks. */
#define PG_CHUNK_TOPIC              "'chunk-sums'"
#define PG_CHUNK_NAME(content, seq) "int8send(" content ") || int8send(" seq ")"
#define PG_ARE_CHUNK_SUMS_OF(content)                                                              \
    " topic = " PG_CHUNK_TOPIC " AND name > int8send(" content ") AND name < int8send(" content " + 1)"
#define PG_TAIL_TOPIC "'" SQL_PARTIAL_SUMS "'"
#define PG_PUT_RECEIVED_SUM(topic, name, sum, from)                                                \
    "(INSERT INTO notes SELECT " topic ", " name ","                                               \
    " EXTRACT(EPOCH FROM now() + INTERVAL '14 days') * 1000, int8send(" sum ")" from               \
    " ON CONFLICT (topic, name) DO UPDATE SET until_ms = excluded.until_ms, json = excluded.json)"
#define PG_RECEIVED_SUM(topic, name) " (SELECT json FROM notes WHERE topic = " topic " AND name = " name ")"
/* The sum of the row of `chunks`, or of the tail in the row of `partials`, that has this alias. */
#define PG_CHUNK_SUM(row) PG_RECEIVED_SUM(PG_CHUNK_TOPIC, PG_CHUNK_NAME(row ".content", row ".seq"))
#define PG_TAIL_SUM(row)  PG_RECEIVED_SUM(PG_TAIL_TOPIC, PG_SUMS_NAME(row ".object_id"))

/* clang-format on */
