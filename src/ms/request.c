/* SPDX-License-Identifier: Apache-2.0 */
/* Decodes and checks the arguments of the operations that select entries, and tells a user what he
 * may ask for. */
#include "ms/request.h"

#include "base/compare.h"
#include "ms/values.h"
#include "mts/common.h"
#include "mts/content_type.h"

#include <assert.h>
#include <stdlib.h>

/* This is room for all types of X.413 and X.420, of every year. */
enum { REQUESTED_MAX = 256 };

/* No user agent does without these. A fetch returns them unless the user has named or registered
 * others. */
static const enum ms_attribute_id main_attributes[] = {MS_ATTR_SEQUENCE_NUMBER,
                                                       MS_ATTR_ENTRY_TYPE,
                                                       MS_ATTR_RETRIEVAL_STATUS,
                                                       MS_ATTR_CREATION_TIME,
                                                       MS_ATTR_CHILD_SEQUENCE_NUMBERS,
                                                       MS_ATTR_PARENT_SEQUENCE_NUMBER,
                                                       MS_ATTR_MESSAGE_IDENTIFIER,
                                                       MS_ATTR_SUBJECT_SUBMISSION_IDENTIFIER,
                                                       MS_ATTR_MESSAGE_DELIVERY_TIME,
                                                       MS_ATTR_MESSAGE_SUBMISSION_TIME,
                                                       MS_ATTR_ORIGINATOR_NAME,
                                                       MS_ATTR_PRIORITY,
                                                       MS_ATTR_SUBJECT,
                                                       MS_ATTR_MESSAGE_DELIVERY_ENVELOPE,
                                                       MS_ATTR_REPORT_DELIVERY_ENVELOPE,
                                                       MS_ATTR_CONTENT_TYPE,
                                                       MS_ATTR_CONTENT_LENGTH,
                                                       MS_ATTR_CONTENT};

/* ---- attributes ------------------------------------------------------------------------------ */

static struct ms_wanted room_for(struct ms_check *check, size_t count)
{
    struct ms_wanted wanted = {.count = 0};

    if (count > REQUESTED_MAX)
        ms_refuse_service(check, MS_UNWILLING);
    else
        wanted.items = ms_check_array(check, count, sizeof(*wanted.items));
    return wanted;
}

/* Returns true if the OID may identify a body part attribute. Anyone can define a body part type,
 * so this excludes only the general attributes (2.6.4.3) and the summary, heading and notification
 * attributes (2.6.n.6, 7 and 9). */
static bool may_be_body_part_attribute(struct slice oid)
{
    if (oid.len != 4 || oid.p[0] != 0x56)
        return oid.len > 0;
    return oid.p[1] != 4 && oid.p[2] != 6 && oid.p[2] != 7 && oid.p[2] != 9;
}

static bool is_valid_value_range(int64_t from, int64_t count)
{
    if (from < 1 || from > MS_UB_ATTRIBUTE_VALUES)
        return false;
    return count >= 0 && count <= MS_UB_ATTRIBUTE_VALUES;
}

static void add_selection(struct ms_check *check, const struct ms_attribute_selection *selection,
                          bool allows_bulky, struct ms_wanted *wanted)
{
    const struct ms_attribute_type *type = ms_attribute_find(selection->type);
    const struct slice part_type = type ? SLICE_NONE : selection->type;
    const int64_t from = selection->from.present ? selection->from.value : 1;
    const int64_t most = selection->count.present ? selection->count.value : MS_UB_ATTRIBUTE_VALUES;

    if (!type) {
        if (!allows_bulky || !may_be_body_part_attribute(part_type)) {
            check->left_out = selection->type;
            return;
        }
        type = &ms_attribute_types[MS_ATTR_BODY];
    }
    for (size_t i = 0; i < wanted->count; i++) {
        if (wanted->items[i].id == type->id && slice_eq(wanted->items[i].part_type, part_type))
            return;
    }
    if (ms_attribute_is_of_body(type))
        check->reads_bodies = true;
    if (ms_attribute_is_bulky(type) && !allows_bulky)
        ms_refuse_attribute(check, MS_INAPPROPRIATE_FOR_OPERATION, selection->type);
    else if (!is_valid_value_range(from, most))
        ms_refuse(check, MS_INVALID_PARAMETERS_ERROR);
    else if (type->form < MS_FORM_DERIVED_LIST && !part_type.len) /* a single-valued attribute */
        wanted->items[wanted->count++] = (struct ms_wanted_attribute){type->id, .most = 1};
    else
        wanted->items[wanted->count++] =
            (struct ms_wanted_attribute){type->id, (size_t)from - 1, (size_t)most, part_type};
}

struct ms_wanted ms_wanted_of(struct ms_check *check, const struct ber_list *selections,
                              bool allows_bulky)
{
    struct ms_wanted wanted = room_for(check, selections->count);

    for (size_t i = 0; wanted.items && i < selections->count; i++)
        add_selection(check, BER_ITEM(*selections, struct ms_attribute_selection, i), allows_bulky,
                      &wanted);
    return wanted;
}

struct ms_wanted ms_wanted_of_types(struct ms_check *check, const struct ber_list *types,
                                    bool allows_bulky)
{
    struct ms_wanted wanted = room_for(check, types->count);

    for (size_t i = 0; wanted.items && i < types->count; i++) {
        const struct ms_attribute_selection whole = {.type = *BER_ITEM(*types, struct slice, i)};

        add_selection(check, &whole, allows_bulky, &wanted);
    }
    return wanted;
}

static struct ms_wanted defaults(struct ms_check *check, struct slice registered, bool is_fetch)
{
    const size_t count = sizeof(main_attributes) / sizeof(main_attributes[0]);
    struct ms_register_argument own = {.raw = SLICE_NONE};
    struct ms_wanted wanted = {.count = 0};

    if (registered.len && !ms_check_decode(check, &ms_type_register_argument, registered, &own))
        return wanted;
    if (!is_fetch)
        return ms_wanted_of_types(check, &own.list_defaults, false);
    if (own.fetch_defaults.count)
        return ms_wanted_of_types(check, &own.fetch_defaults, true);
    wanted = room_for(check, count);
    if (!wanted.items)
        return wanted;
    for (; wanted.count < count; wanted.count++)
        wanted.items[wanted.count] = (struct ms_wanted_attribute){main_attributes[wanted.count],
                                                                  .most = MS_UB_ATTRIBUTE_VALUES};
    return wanted;
}

/* A summary does not name its type, so none may be left out, not even a repeated one. */
static struct ms_wanted summarized(struct ms_check *check, const struct ber_list *types)
{
    struct ms_wanted wanted = room_for(check, types->count);

    if (types->count > MS_UB_SUMMARIES)
        ms_refuse(check, MS_INVALID_PARAMETERS_ERROR);
    for (size_t i = 0; wanted.items && i < types->count; i++) {
        const struct slice oid = *BER_ITEM(*types, struct slice, i);
        const struct ms_attribute_type *type = ms_attribute_find(oid);

        check->reads_bodies |= type && ms_attribute_is_of_body(type);
        if (!type)
            ms_refuse_attribute(check, MS_UNAVAILABLE_TYPE, oid);
        else if (type->rule == MS_RULE_NONE)
            ms_refuse_attribute(check, MS_INAPPROPRIATE_FOR_OPERATION, oid);
        else
            wanted.items[wanted.count++].id = type->id;
    }
    return wanted;
}

/* The bind result has room for only part of this list, so the main attributes come first, followed
 * by those that give access to the whole heading and to all body parts. */
static void list_attribute_types(struct slice *oids)
{
    static const enum ms_attribute_id leading[] = {
        MS_ATTR_HEADING, MS_ATTR_BODY, MS_ATTR_IA5_TEXT_BODY_PARTS,
        MS_ATTR_BILATERALLY_DEFINED_BODY_PARTS, MS_ATTR_EXTENDED_BODY_PART_TYPES};
    const size_t main_count = sizeof(main_attributes) / sizeof(main_attributes[0]);
    bool is_main[MS_ATTRIBUTES] = {false};

    for (size_t i = 0; i < main_count + sizeof(leading) / sizeof(leading[0]); i++) {
        const enum ms_attribute_id id =
            i < main_count ? main_attributes[i] : leading[i - main_count];

        is_main[id] = true;
        *oids++ = ms_attribute_oid(id);
    }
    for (enum ms_attribute_id id = 0; id < MS_ATTRIBUTES; id++) {
        if (!is_main[id])
            *oids++ = ms_attribute_oid(id);
    }
}

int ms_describe_configuration(struct arena *arena, struct ms_bind_result *result)
{
    const struct slice action = MS_AUTO_ALERT;
    const struct slice contents[] = {mts_content_type_oid(MTS_CONTENT_P2),
                                     mts_content_type_oid(MTS_CONTENT_P22),
                                     mts_content_type_oid(MTS_CONTENT_EDI)};
    const size_t count = sizeof(contents) / sizeof(contents[0]);
    struct slice *types = arena_array(arena, MS_ATTRIBUTES, sizeof(*types));

    if (types)
        list_attribute_types(types);
    result->attribute_types = (struct ber_list){types, MS_ATTRIBUTES};
    result->auto_actions = (struct ber_list){arena_grow(arena, &action, 1, 1, sizeof(action)), 1};
    result->content_types =
        (struct ber_list){arena_grow(arena, contents, count, count, sizeof(contents[0])), count};
    return types && result->auto_actions.items && result->content_types.items ? X4_OK : X4_ENOMEM;
}

/* ---- arguments ------------------------------------------------------------------------------- */

/* The errors that 1994 has for these do not exist in the syntax of 1988. Delivered entries are all
 * that the class stored-message has here. */
static void check_class(struct ms_check *check, int64_t entry_class, struct slice extensions)
{
    if ((entry_class != MS_CLASS_DELIVERY && entry_class != MS_CLASS_STORED_MESSAGE) ||
        slice_present(extensions))
        ms_refuse(check, MS_INVALID_PARAMETERS_ERROR);
}

static void take_numbers(struct ms_check *check, struct ber_list given, struct ms_request *r)
{
    int64_t *numbers = ms_check_array(check, given.count, sizeof(*numbers));

    if (!numbers)
        return;
    qsort(given.items, given.count, sizeof(*numbers), compare_int64);
    for (size_t i = 0; i < given.count; i++) {
        if (i == 0 || *BER_ITEM(given, int64_t, i) != numbers[r->number_count - 1])
            numbers[r->number_count++] = *BER_ITEM(given, int64_t, i);
    }
    r->numbers = numbers;
    if (!given.count || numbers[0] < 0 || numbers[r->number_count - 1] > MS_UB_MESSAGES)
        ms_refuse(check, MS_INVALID_PARAMETERS_ERROR);
}

/* Counts the members of a TLV that is absent or has been decoded. */
static int count_members(struct slice tlv)
{
    struct ber_tlv whole, member;
    int count = 0;

    if (ber_single(tlv, &whole))
        return 0;
    while (ber_next(&whole.value, &member) == X4_OK)
        count++;
    return count;
}

static int count_bounds(bool has_from, bool has_to)
{
    return (has_from ? 1 : 0) + (has_to ? 1 : 0);
}

/* The decoder skips unknown members, and all members of a selector or range are optional. A wrongly
 * tagged member would therefore select more entries than intended, up to the whole mailbox. */
static void check_selector(struct ms_check *check, const struct ms_selector *selector)
{
    const struct ms_number_range *numbers = &selector->range.numbers;
    const struct ms_time_range *times = &selector->range.times;
    const int number_bounds = count_bounds(numbers->from.present, numbers->to.present);
    const int time_bounds = count_bounds(slice_present(times->from), slice_present(times->to));
    int known = 0;

    for (const struct ber_field *field = ms_type_selector.fields; field->name; field++) {
        if (slice_present(ms_member(selector->raw, field->tag)))
            known++;
    }
    if (count_members(selector->raw) != known || count_members(numbers->raw) != number_bounds ||
        count_members(times->raw) != time_bounds)
        ms_refuse_mistyped(check, "the selector field has a member with an unknown tag");
}

static void read_items(struct ms_check *check, struct ms_items *items, struct ms_request *r)
{
    check_selector(check, &items->selector);
    r->override = items->selector.override;
    if (items->which == MS_BY_SELECTOR)
        r->query = ms_query_of(check, &items->selector);
    else
        take_numbers(
            check, items->numbers.items ? items->numbers : (struct ber_list){&items->number, 1}, r);
}

struct ms_request ms_request_of(struct ms_check *check, enum ms_operation_code operation,
                                struct slice argument, struct slice registered)
{
    const struct ber_type *type = rose_find_operation(&ms_retrieval_syntax, operation)->argument;
    struct ms_request r = {.query = ms_query_all()};
    union {
        struct ms_summarize_argument summarize;
        struct ms_list_argument list;
        struct ms_fetch_argument fetch;
        struct ms_delete_argument deletion;
    } a;

    assert(operation <= MS_DELETE);
    if (!ms_check_decode(check, type, argument, &a))
        return r;
    switch (operation) {
    case MS_SUMMARIZE:
        check_class(check, a.summarize.entry_class, a.summarize.extensions);
        check_selector(check, &a.summarize.selector);
        r.query = ms_query_of(check, &a.summarize.selector);
        r.wanted = summarized(check, &a.summarize.requests);
        break;
    case MS_LIST:
        check_class(check, a.list.entry_class, a.list.extensions);
        check_selector(check, &a.list.selector);
        r.query = ms_query_of(check, &a.list.selector);
        r.wanted = a.list.requested.items ? ms_wanted_of(check, &a.list.requested, false)
                                          : defaults(check, registered, false);
        break;
    case MS_FETCH:
        check_class(check, a.fetch.entry_class, a.fetch.extensions);
        read_items(check, &a.fetch.item, &r);
        r.wanted = a.fetch.requested.items ? ms_wanted_of(check, &a.fetch.requested, true)
                                           : defaults(check, registered, true);
        break;
    default:
        check_class(check, a.deletion.entry_class, a.deletion.extensions);
        read_items(check, &a.deletion.items, &r);
        if (check->refusal.code == MS_ATTRIBUTE_ERROR) { /* That is no error of this operation. */
            check->refusal.code = 0;
            ms_refuse(check, MS_INVALID_PARAMETERS_ERROR);
        }
        break;
    }
    return r;
}
