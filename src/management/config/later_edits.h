/* SPDX-License-Identifier: Apache-2.0 */
/* Reads from the history the changes that were made by other means than a site file, so that
 * management/impact can tell whether a file undoes them. For a revert it reads who was erased. */
#pragma once

#include "management/config/revision.h"
#include "management/impact/impact.h"

/* Each erased mailbox has such a note, with its "dn" and the "revision" of its removal. */
#define ERASED_TOPIC SLICE_LIT("erased")

struct later_edits {
    struct revision_reader reader;
    struct impact *impact;
    const struct conf_diff *difference; /* that the file makes; NULL once the impact has it */
    bool removes_unnamed;
    int64_t reverts; /* 0: it is no revert, or the erasures have been read */
    int64_t next;    /* the revision to read; 1 and below: all have been read */
};

/* Call this on the event loop. The impact and the difference of the change are borrowed. */
void later_edits_init(struct later_edits *edits, const struct control *c,
                      const struct admin_change *change, struct impact *impact);
void later_edits_free(struct later_edits *edits);
/* Reads the next portion, on a reading thread. A history that is damaged ends the search and is no
 * error, because it must not keep anybody from changing the configuration. */
int later_edits_read(struct later_edits *edits, struct store *store);

static inline bool later_edits_are_read(const struct later_edits *edits)
{
    return edits->next <= 1 && !edits->reverts;
}
