/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the messages and reports behind a portion of entries, on a reading thread. Most operations
 * need none of them, and some need all. So nothing is read before it is asked for, and each read
 * takes more of the following ones along, because a database may be far away. */
#pragma once

#include "ms/ms.h"
#include "mta/retain/stored_mail.h"
#include "store/batch.h"
#include "store/numbered.h"

enum { RETRIEVAL_PORTION = STORE_NUMBERING_PORTION }; /* entries */

struct retrieval_objects {
    struct store *reader;
    struct slice mailbox;
    const int64_t *delivery_ids;
    size_t count;
    size_t ahead; /* how many the next read takes */

    struct store_row *rows; /* those that were read last */
    size_t first, row_count;
    int error;
    int64_t damaged_object; /* the last one that was found, or 0 */
    struct arena row_arena, entry_arena;
    size_t work; /* in octets that could have been copied in the same time */
};

struct retrieval_entry {
    struct ms_entry ms;
    const struct store_numbered *row;
    struct retrieval_objects *objects;
    size_t index;
    struct mta_stored_content content; /* once the object has been loaded */
};

/* The caller has set the members up to ahead in a struct of zeros. */
void retrieval_objects_open(struct retrieval_objects *objects);
void retrieval_objects_close(struct retrieval_objects *objects);
/* Has this read gone on for long enough? */
bool retrieval_objects_tired(const struct retrieval_objects *objects);
/* *out is valid until a later one is asked for, and is also set after X4_EDAMAGED.
 * X4_ENOTFOUND: the delivery is no longer in this mailbox. */
int retrieval_object(struct retrieval_objects *objects, size_t index, const struct store_row **out);

/* Only one entry is open at a time. */
void retrieval_entry_open(struct retrieval_entry *entry, struct retrieval_objects *objects,
                          size_t index, const struct store_numbered *row);
void retrieval_entry_close(struct retrieval_entry *entry);
