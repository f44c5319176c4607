/* SPDX-License-Identifier: Apache-2.0 */
/* Converts a mailbox entry into the files for a partner's "in" folder. */
#pragma once

#include "ipm/open/ats.h"
#include "prog/x400drop/core/folders.h"

/* The JSON file that lists the other files of an arrival, along with its partner, fingerprints and
 * mts-id. Its name cannot collide with theirs, because those always contain digits. */
#define MANIFEST "manifest"

struct arrival {
    const json_t *entry; /* the mailbox entry, in the JSON format of the API */
    struct path key;     /* begins with the time of delivery, and is never used for another entry */
    struct ipm_source content;
    struct ipm_opened opened; /* all zero unless the content can be read as X.420 or X.435 */
    struct ats ats;           /* all zero unless this is an ATS message for drop.station */
    /* See duplicates.h. Both are empty for a report. */
    struct path fingerprint, message_fingerprint;
    bool is_further_copy;    /* The message has arrived already, for another recipient. */
    struct slice envelope;   /* the delivery envelope; only with P7 */
    bool was_fetched_before; /* Another client fetched it; see previously_fetched.h. */
    bool was_unfetched;      /* The provider states that no client has fetched it. */
};

/* The key of a mailbox entry. It includes the delivery time, because a new store uses the same
 * entry numbers again. Keys sort by time. */
struct path arrival_key(const json_t *entry);
struct path arrival_key_at(int64_t delivered_ms, long long number);
/* Whether the content type in the envelope is X.435. */
bool arrival_is_edi(const struct arrival *arrival);
/* Returns true if an error in parsing a content was caused by the system (I/O or memory), and not
 * by an invalid or oversized content. */
bool unpack_is_system_error(const struct drop *d, int error);
/* Fills the folder UNPACKING with a file for each body part, its JSON file, and the MANIFEST. A
 * further copy gets only the MANIFEST. */
int unpack(struct drop *d, const struct arrival *arrival);
/* Adds the AFTN address, origin and ending to the text of an ATS message. */
int ats_file_frame(struct drop *d, const struct arrival *a, struct ipm_source *text);
