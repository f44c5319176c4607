/* SPDX-License-Identifier: Apache-2.0 */
/* The message store, with both of its strangers: a script gives the envelope and the content of an
 * entry, and then a user's arguments. Every result must decode. A summary must give the values that
 * the object gives, and the bounds of a query must select what its filter does. */
/* needs: dep_lib_ms dep_mutate */
/* slow: 16 */
#include "base/limits.h"
#include "ipm/open/open.h"
#include "ipm/types/types.h"
#include "ms/ms.h"
#include "mts/envelope.h"
#include "mutate.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed);

enum { ENVELOPE, CONTENT, SUMMARIZE, LIST, FETCH, DELETE, REGISTER, BIND, KINDS };
#define NOW_MS INT64_C(1797613260500)

struct scene {
    struct arena arena;
    struct slice envelope, content, registered;
    struct ms_restrictions restrictions;
    unsigned variant; /* the type and the status of the entry */
};

static int load(void *ctx, struct ms_object *out)
{
    struct scene *s = ctx;

    *out = (struct ms_object){s->envelope, 0, NOW_MS, ipm_source_of(&s->content)};
    return X4_OK;
}

static struct ms_entry entry_of(struct scene *s)
{
    return (struct ms_entry){.number = 7,
                             .type = s->variant % 3,
                             .status = s->variant / 3 % 3,
                             .created_ms = NOW_MS,
                             .arena = &s->arena,
                             .load = load,
                             .ctx = s};
}

static void must_decode(struct scene *s, const struct ber_type *type, struct slice tlv)
{
    void *value = arena_alloc(&s->arena, type->size);

    if (value && ber_decode(type, tlv, &s->arena, value, NULL, NULL) && !s->arena.full)
        abort();
}

static struct slice information(struct scene *s, struct ms_entry *entry,
                                const struct ms_wanted *wanted)
{
    struct ipm_source source = ipm_source_of(&s->content);
    struct ipm_pieces pieces;
    struct slice tlv = SLICE_NONE;

    ipm_pieces_init(&pieces, &source, &s->arena);
    ms_entry_put_pieces(entry, wanted, &pieces);
    if ((entry->error || ipm_pieces_source(&pieces, &source) ||
         ipm_source_load(&source, SIZE_MAX, &s->arena, &tlv)) &&
        !s->arena.full)
        abort();
    must_decode(s, &ms_type_entry_information, tlv);
    return tlv;
}

static void show_everything(struct scene *s)
{
    struct ms_wanted_attribute all[MS_ATTRIBUTES + 4];
    const struct ms_wanted wanted = {all, MS_ATTRIBUTES + 4};
    struct ms_entry plain = entry_of(s), summarized = entry_of(s);

    for (enum ms_attribute_id id = 0; id < MS_ATTRIBUTES; id++)
        all[id] = (struct ms_wanted_attribute){id, .most = MS_UB_ATTRIBUTE_VALUES};
    for (unsigned i = 0; i < 4; i++)
        all[MS_ATTRIBUTES + i] = (struct ms_wanted_attribute){
            MS_ATTR_BODY, 0, MS_UB_ATTRIBUTE_VALUES,
            ipm_extended_oid(i < 2 ? IPM_EXT_IA5_TEXT : IPM_EXT_FILE_TRANSFER, i % 2)};
    summarized.summary = ms_entry_summarize(&plain);
    if (!slice_eq(information(s, &plain, &wanted), information(s, &summarized, &wanted)) &&
        !s->arena.full)
        abort();
}

static bool selects(const struct ms_query *q, struct ms_entry *e)
{
    return e->number >= q->first && e->number <= q->last && e->created_ms >= q->since_ms &&
           e->created_ms <= q->until_ms && q->statuses & 1U << e->status &&
           ms_condition_holds(q->condition, e);
}

static void compare_with_filter(struct scene *s, struct ms_check *check, struct slice argument)
{
    struct ms_entry entry = entry_of(s);
    struct ms_list_argument list;
    struct ms_query query;

    if (!ms_check_decode(check, &ms_type_list_argument, argument, &list))
        return;
    query = ms_query_of(check, &(struct ms_selector){.filter = list.selector.filter});
    if (selects(&query, &entry) !=
            ms_condition_holds(ms_condition_of(check, &list.selector.filter), &entry) &&
        !entry.error && !s->arena.full)
        abort();
}

static void operate(struct scene *s, struct ms_check *check, unsigned kind, struct slice argument)
{
    const struct ms_request r =
        ms_request_of(check, MS_SUMMARIZE + kind - SUMMARIZE, argument, s->registered);
    struct ms_tally tally = {.wanted = &r.wanted, .arena = &s->arena};
    struct ms_entry entry = entry_of(s);
    struct buf out;

    if (check->refusal.code)
        return;
    if (kind == LIST)
        compare_with_filter(s, check, argument);
    if (!selects(&r.query, &entry) || entry.error)
        return;
    if (kind == FETCH)
        ms_check_restrictions(check, &s->restrictions, &r, &entry);
    (void)information(s, &entry, &r.wanted);
    buf_init(&out, LIMIT_ENVELOPE);
    if (kind == SUMMARIZE && !ms_tally_add(&tally, &entry, 1, entry.number) &&
        !ms_tally_put(&tally, 0, &out))
        must_decode(s, &ms_type_summarize_result, buf_view(&out));
    buf_free(&out);
}

static void register_and_alert(struct scene *s, struct ms_check *check, struct slice argument)
{
    struct ms_entry entry = entry_of(s);
    struct ms_register_argument change;
    struct ms_alerts alerts;
    struct ber_tlv alert;
    struct slice changed;
    struct buf out;

    if (!ms_check_decode(check, &ms_type_register_argument, argument, &change))
        return;
    changed = ms_registration_change(check, s->registered, &change);
    if (check->refusal.code)
        return;
    s->registered = changed;
    ms_registration_alerts(check, changed, &alerts);
    if (check->refusal.code && !s->arena.full)
        abort();
    buf_init(&out, LIMIT_ENVELOPE);
    if (!check->refusal.code && !ms_alerts_put(&alerts, &entry, &out)) {
        for (struct slice rest = buf_view(&out); !ber_next(&rest, &alert);)
            must_decode(s, &ms_type_alert_argument, alert.raw);
    }
    buf_free(&out);
}

static void play(struct scene *s, unsigned kind, struct slice record)
{
    struct ms_check check = {.arena = &s->arena, .now_ms = NOW_MS};
    struct ms_bind_argument bind;

    switch (kind) {
    case ENVELOPE: s->envelope = record; break;
    case CONTENT: s->content = record; break;
    case REGISTER: register_and_alert(s, &check, record); break;
    case BIND:
        if (ms_check_decode(&check, &ms_type_bind_argument, record, &bind) &&
            bind.fetch_restrictions)
            s->restrictions = *bind.fetch_restrictions;
        break;
    default: operate(s, &check, kind, record); break;
    }
    if (check.refusal.code > 0)
        must_decode(s, rose_find_error(&ms_retrieval_syntax, check.refusal.code)->parameter,
                    check.refusal.parameter);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice script = slice_from(slice_make(data, size), 1), record;
    struct scene s = {.variant = size ? data[0] : 0};
    unsigned kind;

    arena_init(&s.arena, LIMIT_ENVELOPE_ARENA);
    while (!s.arena.full && mutate_next_record(&script, &kind, &record))
        play(&s, kind % KINDS, record);
    show_everything(&s);
    arena_free(&s.arena);
    return 0;
}

size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t max, unsigned seed)
{
    static const struct mutate_record records[KINDS] = {
        [ENVELOPE] = {RECORD_BER, 0, &ber_type_mts_apdu},
        [CONTENT] = {RECORD_BER, 0, &ipm_type_information_object},
        [SUMMARIZE] = {RECORD_BER, 0, &ms_type_summarize_argument},
        [LIST] = {RECORD_BER, 0, &ms_type_list_argument},
        [FETCH] = {RECORD_BER, 0, &ms_type_fetch_argument},
        [DELETE] = {RECORD_BER, 0, &ms_type_delete_argument},
        [REGISTER] = {RECORD_BER, 0, &ms_type_register_argument},
        [BIND] = {RECORD_BER, 0, &ms_type_bind_argument},
    };

    return mutate_script(&(struct mutate_script){1, KINDS, records}, data, size, max, seed);
}
