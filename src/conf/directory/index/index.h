/* SPDX-License-Identifier: Apache-2.0 */
/* Secondary indexes, which find objects by O/R address or by the recipients that they refer to
 * (parties.h), by Internet address (gateway.h), by AFTN address (aftn.h), and by free-form user
 * input (typed_address.h). The indexes are built with their snapshot, so that no message is delayed
 * by a search, and any thread may read them. This header declares the functions that build them.
 * Read index.c first. */
#pragma once

#include "conf/directory/conf_internal.h"
#include "conf/directory/index/parties.h"

/* Creates an entry and its index keys, copying the DN, class, fallback and revision from `like`.
 * Takes ownership of `json`. Returns NULL if out of memory. */
struct entry *conf_entry_new(const struct conf_object *like, json_t *json);

/* Sets the hashes of an entry's name and display name. Returns false if out of memory. */
bool conf_hash_names(struct entry *entry);
/* Sets the hash of the personal name in a recipient's address, given as text and as a key. */
void conf_hash_personal_name(struct entry *entry, const char *address, const char *key);

/* Builds one index of a new snapshot. Configuration problems, such as duplicate addresses, are
 * added to `errors`. Returns X4_OK or X4_ENOMEM. */
int conf_build_index(enum conf_index_id id, const struct directory *before, struct directory *after,
                     struct conf_errors *errors);
/* Callbacks for the table of indexes in index.c. */
typedef int conf_index_fn(struct conf_index *index, const struct directory *before,
                          const struct directory *after, struct conf_errors *errors);
conf_index_fn conf_index_gateways, conf_index_aftn;
void conf_clear_gateways(struct conf_index *index);
void conf_clear_aftn(struct conf_index *index);

/* In a key of INDEX_ADDRESSES, this ends the attributes of the unit. It sorts before all text. */
enum { CONF_UNIT_END = 1 };
/* Converts a key from or_address_key() in place to the format used in INDEX_ADDRESSES. */
void conf_address_key(char *text);
/* The inverse of conf_address_key(). */
void conf_plain_key(const char *text, char *key, size_t size);
