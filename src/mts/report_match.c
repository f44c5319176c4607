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

const struct or_name *mts_report_first_list(const struct ber_list *extensions, struct arena *arena)
{
    struct ber_list history; /* begins with the originator */

    if (mts_extension_get(extensions, MTS_EXT_ORIGINATOR_AND_DL_EXPANSION_HISTORY, arena, &history))
        return NULL;
    return history.count > 1 ? &BER_ITEM(history, struct mts_dl_expansion, 1)->name : NULL;
}

bool mts_is_handover(const struct mts_report_type *type)
{
    return type->which == MTS_REPORT_DELIVERY && type->delivery.type_of_user == MTS_USER_OTHER;
}

/* From weakest to strongest. The address alone cannot distinguish recipients that differ only in an
 * attribute that the reporting MTA has dropped. */
enum agreement { NO_AGREEMENT, NUMBER_ONLY, ADDRESS_ONLY, NUMBER_AND_ADDRESS };

static enum agreement weigh(struct mts_numbered_address sent, struct mts_numbered_address reported)
{
    const bool has_number = sent.number > 0 && sent.number == reported.number;
    const bool are_readable = sent.address && reported.address;

    if (are_readable && or_address_equal(sent.address, reported.address))
        return has_number ? NUMBER_AND_ADDRESS : ADDRESS_ONLY;
    if (!has_number)
        return NO_AGREEMENT;
    /* An address with added attributes may be that of another recipient, or of a list member. */
    if (are_readable && or_address_resemblance(sent.address, reported.address) == OR_NOTHING_ADDED)
        return NUMBER_AND_ADDRESS;
    return NUMBER_ONLY;
}

struct mts_match mts_match_recipient(const struct mts_numbered_address *recipients, size_t count,
                                     struct mts_numbered_address reported)
{
    enum agreement strongest = NO_AGREEMENT;
    struct mts_match match = {MTS_NO_EVIDENCE, count};

    for (size_t i = 0; i < count && strongest != NUMBER_AND_ADDRESS; i++) {
        const enum agreement agreement = weigh(recipients[i], reported);

        if (agreement <= strongest)
            continue;
        strongest = agreement;
        match.evidence = agreement == NUMBER_ONLY ? MTS_INDIRECT_EVIDENCE : MTS_DIRECT_EVIDENCE;
        match.index = i;
    }
    return match;
}
