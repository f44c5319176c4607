/* SPDX-License-Identifier: Apache-2.0 */
/* Walks the TLVs of a content that is not in memory. An element is a set of offsets into the
 * source, and its value is loaded only on request. */
#pragma once

#include "ber/ber.h"
#include "ipm/source/pieces.h"

enum { IPM_WINDOW = 4096 };

struct ipm_elements {
    const struct ipm_source *source;
    struct arena *arena; /* for what the functions of ipm/open/part_members.h load */
    /* Set this if no other work waits for the thread. Deeper nesting is then allowed, and the limit
     * on the number of headers grows with the length of the source. */
    bool patient;
    bool skims;     /* Texts and files are left unopened, so that their size costs nothing. */
    bool only_x420; /* The body parts of P772 count as unknown, so that they keep their octets. */
    uint8_t window[IPM_WINDOW]; /* what was read last */
    uint64_t window_at;
    size_t window_len;
    uint64_t looked_at; /* the number of headers read, which is limited */
};

/* One TLV: offsets in the content. */
struct ipm_element {
    uint32_t tag;
    bool constructed;
    uint64_t at, value, value_end, end;
};

/* Finds the element that begins at offset at and ends at or before limit. X4_ETRUNC also if at
 * equals limit. */
int ipm_element_at(struct ipm_elements *e, uint64_t at, uint64_t limit, struct ipm_element *out);
/* Finds the element that takes up the whole source. */
int ipm_element_only(struct ipm_elements *e, struct ipm_element *out);
/* Moves *child to the next element in parent, or to the first if *child is zeroed. X4_ENOTFOUND:
 * there are no more. */
int ipm_element_next(struct ipm_elements *e, const struct ipm_element *parent,
                     struct ipm_element *child);
/* Loads a whole element into the arena. X4_ELIMIT: it has more than max octets. */
int ipm_element_load(struct ipm_elements *e, const struct ipm_element *element, size_t max,
                     struct arena *arena, struct slice *out);

/* Tells whether an error is the fault of the content, rather than a lack of memory or a failure to
 * read. */
bool ipm_is_malformed(int error);
