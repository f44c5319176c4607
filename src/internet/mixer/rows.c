/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes single rows of the tables in which the gateway remembers identifiers and sent
 * messages (address/memory.h). It chooses the table by the kind of the row, and makes a key of
 * fixed length from the row's name. */
#include "internet/mixer/rows.h"

#include "internet/mixer/address/mailbox.h"

enum { KEY_DIGEST = 32 };

static enum mixer_table table_of(enum mixer_row kind)
{
    switch (kind) {
    case MIXER_ROW_IPM_ID:
    case MIXER_ROW_MESSAGE_ID:
    case MIXER_ROW_THREAD:
    case MIXER_ROW_FIRST_USE:
    case MIXER_ROW_TAGGED_ID: return MIXER_IDS;
    default: return MIXER_SENT;
    }
}

int mixer_get_row(const struct mixer *m, enum mixer_row kind, struct slice name,
                  struct slice *value)
{
    char key[KEY_DIGEST + 2] = {(char)kind};
    int error = address_digest(name, KEY_DIGEST, key + 1);

    if (!error && !m->memory)
        error = X4_ENOTFOUND;
    if (!error)
        error = m->memory->get(m->memory->ctx, table_of(kind), slice_str(key), m->arena, value);
    if (error)
        *value = SLICE_NONE;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

int mixer_put_row(const struct mixer *m, enum mixer_row kind, struct slice name, struct slice value)
{
    char key[KEY_DIGEST + 2] = {(char)kind};
    const int error = address_digest(name, KEY_DIGEST, key + 1);

    if (error || !m->memory)
        return error;
    return m->memory->put(m->memory->ctx, table_of(kind), slice_str(key), value);
}

int mixer_keep(const struct mixer *m, struct buf *built, struct slice *out)
{
    const int error = built->error, kept = address_keep(built, m->arena, out);

    return error ? error : kept;
}
