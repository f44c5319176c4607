/* SPDX-License-Identifier: Apache-2.0 */
/* Matches a report to its message and recipient (report_match.h). */
#include "mts/report_match.h"

#include "base/hash.h"
#include "base/limits.h"
#include "mts/extension.h"
#include "oraddr/compare.h"

bool mts_is_same_message(struct slice printed, struct slice other)
{
    struct mts_identifier a, b;
    struct arena arena;
    bool is_same;

    if (slice_eq(printed, other))
        return true;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is_same = !mts_identifier_parse(printed, &arena, &a) &&
              !mts_identifier_parse(other, &arena, &b) && mts_identifier_equal(&a, &b);
    arena_free(&arena);
    return is_same;
}

uint64_t mts_message_hash(struct slice printed)
{
    struct mts_identifier id;
    struct arena arena;
    struct buf key;
    uint64_t hash;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&key, LIMIT_ORADDR_TEXT);
    if (mts_identifier_parse(printed, &arena, &id))
        id = (struct mts_identifier){.local = printed};
    or_domain_name_key(&id.gdi.country, &key);
    buf_u8(&key, ';');
    or_domain_name_key(&id.gdi.admd, &key);
    buf_u8(&key, ';');
    or_domain_name_key(&id.gdi.prmd, &key);
    buf_u8(&key, ';');
    hash = hash_octets(hash_octets(HASH_START, buf_view(&key)), id.local);
    buf_free(&key);
    arena_free(&arena);
    return hash;
}

struct mts_numbered_address mts_numbered_address_parse(const char *text, int64_t number,
                                                       struct arena *arena)
{
    struct or_address *address = text ? arena_alloc(arena, sizeof(*address)) : NULL;

    if (address && or_address_parse(slice_str(text), arena, address, NULL))
        address = NULL;
    return (struct mts_numbered_address){address, number};
}

bool mts_report_is_about_members(const struct ber_list *extensions)
{
    return mts_extension_find(extensions, MTS_EXT_ORIGINATOR_AND_DL_EXPANSION_HISTORY) ||
           mts_extension_find(extensions, MTS_EXT_REPORTING_DL_NAME);
}

/* From weakest to strongest. The number alone is weak, because some MTAs renumber recipients. The
 * address alone cannot distinguish recipients that differ only in a dropped attribute. */
enum evidence { NO_EVIDENCE, NUMBER_ONLY, ADDRESS_ONLY, NUMBER_AND_ADDRESS };

static enum evidence weigh(struct mts_numbered_address sent, struct mts_numbered_address reported,
                           enum mts_membership membership)
{
    const bool has_number =
        membership != MTS_MEMBER && sent.number > 0 && sent.number == reported.number;
    const bool are_readable = sent.address && reported.address;
    enum or_resemblance resemblance;

    if (are_readable && or_address_equal(sent.address, reported.address))
        return has_number ? NUMBER_AND_ADDRESS : ADDRESS_ONLY;
    if (!has_number)
        return NO_EVIDENCE;
    resemblance =
        are_readable ? or_address_resemblance(sent.address, reported.address) : OR_UNRELATED;
    if (resemblance == OR_NOTHING_ADDED)
        return NUMBER_AND_ADDRESS;
    /* With the added attributes, this may be the exact address of another recipient. */
    if (resemblance == OR_ATTRIBUTES_ADDED)
        return NUMBER_ONLY;
    return membership == MTS_NOT_MEMBER ? NUMBER_ONLY : NO_EVIDENCE;
}

size_t mts_match_recipient(const struct mts_numbered_address *recipients, size_t count,
                           struct mts_numbered_address reported, enum mts_membership membership)
{
    enum evidence strongest = NO_EVIDENCE;
    size_t match = count;

    for (size_t i = 0; i < count && strongest != NUMBER_AND_ADDRESS; i++) {
        const enum evidence evidence = weigh(recipients[i], reported, membership);

        if (evidence > strongest) {
            strongest = evidence;
            match = i;
        }
    }
    return match;
}
