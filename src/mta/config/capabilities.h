/* SPDX-License-Identifier: Apache-2.0 */
/* The capabilities of a next hop: which content types, body parts and character sets of
 * interpersonal messages it accepts. A zeroed struct means that it accepts everything. */
#pragma once

/* Says when content type 22 (interpersonal messages of 1988) is converted to type 2 (1984). These
 * numbers are stored, and must not change. */
enum mta_downgrade { MTA_DOWNGRADE_WITH_P1, MTA_DOWNGRADE_ALWAYS, MTA_DOWNGRADE_NEVER };

struct mta_capabilities {
    enum mta_downgrade downgrade;
    unsigned refused_forms, refused_sets; /* as in struct ipm_target */
    bool keeps_unconvertible;             /* likewise */
    bool preserves_text, keeps_octets;    /* likewise; set only in the rules of an item */
    bool learns_encoding;                 /* The encoding of extensions is not configured. */
};

static inline bool mta_downgrades(enum mta_downgrade downgrade, bool p1_of_1984)
{
    return downgrade == MTA_DOWNGRADE_ALWAYS || (downgrade == MTA_DOWNGRADE_WITH_P1 && p1_of_1984);
}
