/* SPDX-License-Identifier: Apache-2.0 */
/* Checks an entry against the fetch-restrictions of a bind, and against this store's own
 * limitations. */
#include "ms/request.h"

#include "mts/common.h"
#include "mts/content_type.h"

#define MESSAGE_BODY_PARTS SLICE_LIT("\x56\x01\x08\x08")

/* Returns the OIDs among an attribute's values that are not in the allowed list. */
static struct ber_list offending(struct ms_check *check, struct ms_values values,
                                 const struct ber_list *allowed)
{
    const size_t count = values.count < MS_UB_PER_ENTRY ? values.count : MS_UB_PER_ENTRY;
    struct ber_list found = {.items = ms_check_array(check, count, sizeof(struct slice))};

    for (size_t i = 0; found.items && i < count; i++) {
        struct ber_tlv oid;

        if (!ber_single(values.items[i].octets, &oid) && !ber_has_oid(allowed, oid.value))
            *BER_ITEM(found, struct slice, found.count++) = oid.value;
    }
    return found;
}

/* In 1988 the limit is on the content. So only the content and its parts count here, and the user
 * can still learn from the envelope what it is that he cannot take. */
static int64_t longest_attribute(struct ms_entry *entry, const struct ms_wanted *wanted)
{
    uint64_t longest = 0;

    for (size_t i = 0; i < wanted->count; i++) {
        const struct ms_values values = ms_entry_wanted_values(entry, &wanted->items[i]);
        uint64_t len = 0;

        for (size_t k = 0; k < values.count; k++)
            len += values.items[k].len;
        longest = len > longest ? len : longest;
    }
    return (int64_t)longest;
}

static bool is_edi(struct ms_entry *entry)
{
    const struct ms_values type = ms_entry_values(entry, MS_ATTR_CONTENT_TYPE);
    struct ber_tlv oid;

    if (!type.count || ber_single(type.items[0].octets, &oid) != X4_OK)
        return false;
    return slice_eq(oid.value, mts_content_type_oid(MTS_CONTENT_EDI));
}

/* Refuses requests for body parts that we cannot extract. If we returned nothing instead, the user
 * might delete the entry unread. There is no such risk if the whole content is fetched too. */
static void check_parts(struct ms_check *check, const struct ms_wanted *wanted,
                        struct ms_entry *entry)
{
    const bool gets_forwarded =
        ms_wants(wanted, MS_ATTR_BODY) || ms_wants(wanted, MS_ATTR_MESSAGE_DATA);

    if (ms_wants(wanted, MS_ATTR_CONTENT))
        return;
    for (size_t i = 0; i < wanted->count; i++) {
        const struct slice type = wanted->items[i].part_type;
        bool is_unavailable;

        if (slice_eq(type, MESSAGE_BODY_PARTS))
            is_unavailable = !gets_forwarded && ms_entry_values(entry, MS_ATTR_MESSAGE_DATA).count;
        else
            is_unavailable = type.len && is_edi(entry);
        if (is_unavailable)
            ms_refuse_attribute(check, MS_UNAVAILABLE_TYPE, type);
    }
}

void ms_check_restrictions(struct ms_check *check, const struct ms_restrictions *restrictions,
                           const struct ms_request *request, struct ms_entry *entry)
{
    struct ber_list types = {.count = 0}, eits = {.count = 0};
    struct ms_problem problems[3];
    int64_t length = 0;
    size_t count = 0;

    if (entry->type == MS_DELIVERED_REPORT)
        return;
    check_parts(check, &request->wanted, entry);
    if (restrictions->content_types.count &&
        !ber_bit(&request->override, MS_OVERRIDE_CONTENT_TYPES))
        types = offending(check, ms_entry_values(entry, MS_ATTR_CONTENT_TYPE),
                          &restrictions->content_types);
    if (restrictions->eits.count && !ber_bit(&request->override, MS_OVERRIDE_EITS))
        eits =
            offending(check, ms_entry_values(entry, MS_ATTR_DELIVERED_EITS), &restrictions->eits);
    if (restrictions->maximum_length.present && !ber_bit(&request->override, MS_OVERRIDE_LENGTH))
        length = longest_attribute(entry, &request->wanted);

    if (types.count)
        problems[count++] = (struct ms_problem){.problem = MS_CONTENT_TYPE_PROBLEM,
                                                .type = *BER_ITEM(types, struct slice, 0)};
    if (eits.count)
        problems[count++] = (struct ms_problem){.problem = MS_EIT_PROBLEM, .eits = eits};
    if (length && length > restrictions->maximum_length.value)
        problems[count++] =
            (struct ms_problem){.problem = MS_LENGTH_PROBLEM, .length = {true, length}};
    if (count)
        ms_refuse_problems(check, MS_FETCH_RESTRICTION_ERROR, problems, count);
}
