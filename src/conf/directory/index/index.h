/* SPDX-License-Identifier: Apache-2.0 */
/* Finds objects by other things than their DNs: by O/R address and by whom they name (parties.h),
 * by Internet address (gateway.h), by AFTN address (aftn.h), and by whatever a person has typed
 * (typed_address.h). The indexes are made with their snapshot, so that no message waits for a
 * search, and any thread may read them. This header is for making them. Read index.c first. */
#pragma once

#include "conf/directory/conf_internal.h"
#include "conf/directory/index/parties.h"

/* An entry with its keys, and with the DN, class, fallback and revision of `like`. Takes over json.
 * NULL: out of memory. */
struct entry *conf_entry_new(const struct conf_object *like, json_t *json);

/* Gives a new snapshot one index. What is wrong with the objects, such as two with the same
 * address, becomes an error. X4_OK, X4_ENOMEM. */
int conf_build_index(enum conf_index_id id, const struct directory *before, struct directory *after,
                     struct conf_errors *errors);
/* For the table of indexes. */
typedef int conf_index_fn(struct conf_index *index, const struct directory *before,
                          const struct directory *after, struct conf_errors *errors);
conf_index_fn conf_index_gateways, conf_index_aftn;
void conf_clear_gateways(struct conf_index *index);
void conf_clear_aftn(struct conf_index *index);

/* Turns a key of or_address_key() into the text of a key in INDEX_ADDRESSES. */
void conf_address_key(char *text);
/* And back. */
void conf_plain_key(const char *text, char *key, size_t size);
