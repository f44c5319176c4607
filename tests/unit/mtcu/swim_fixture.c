/* SPDX-License-Identifier: Apache-2.0 */
/* See swim_fixture.h. */
#include "swim_fixture.h"

#include "ipm/open/ats.h"

static struct arena arenas[2];
size_t swim_memory_limit;

static const char *target_of(void *ctx, const char *letters)
{
    (void)ctx;
    if (strncmp(letters, "IUTA", 4) == 0)
        return "/queues/a";
    return strncmp(letters, "IUTB", 4) == 0 ? "/queues/b" : NULL;
}

static bool is_extended(void *ctx, const char *letters)
{
    (void)ctx;
    return strncmp(letters, "AAAAE", 5) == 0;
}

static int find_subject(void *ctx, const char *mts_id, const char *ipm_id, struct arena *into,
                        struct mtcu_swim_subject *out)
{
    static const struct {
        const char *mts_id, *ipm_id;
        struct mtcu_swim_subject subject;
    } known[] = {{"[/PRMD=IUTLAND/ADMD=ICAO/C=XX/;SS1]", "SS1", {"SS", "amqp-ss"}},
                 {"[/PRMD=IUTLAND/ADMD=ICAO/C=XX/;DD1]", "DD1", {"DD", "amqp-dd"}}};

    (void)ctx, (void)into;
    MUST(!mts_id != !ipm_id);
    for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
        if (mts_id ? strcmp(mts_id, known[i].mts_id) == 0 : strcmp(ipm_id, known[i].ipm_id) == 0) {
            *out = known[i].subject;
            return X4_OK;
        }
    }
    return X4_ENOTFOUND;
}

struct mtcu_swim swim_gateway(void)
{
    const struct mtcu *aftn = &fixture_new()->mtcu;

    return (struct mtcu_swim){
        .common = {.own = aftn->own, .tables = aftn->tables, .is_extended = is_extended},
        .name = "SWIM",
        .control_position = CONTROL_POSITION,
        .default_originator = "IUTASWIM",
        .own_id_prefix = "x400swim-0123abcd-",
        .max_size = 4096,
        .max_recipients = 512,
        .target_of = target_of,
        .find_subject = find_subject};
}

size_t swim_memory_used(void)
{
    return arenas[0].used;
}

static struct arena *fresh_arena(const struct mtcu_swim *gateway, size_t run)
{
    arena_free(&arenas[run]);
    arena_init(&arenas[run], swim_memory_limit ? swim_memory_limit : mtcu_swim_memory(gateway));
    return &arenas[run];
}

static struct slice encoded(struct swim_message message)
{
    struct buf octets;

    message.id = SLICE_LIT("id");
    buf_init(&octets, SIZE_MAX);
    MUST(!swim_message_encode(&message, &octets));
    return arena_keep(&arena, &octets);
}

static void check_copy(const struct mtcu_swim_copy *copy, const struct mtcu_swim_copy *again)
{
    const struct swim_message *m = &copy->message;
    const struct slice octets = encoded(*m);
    struct swim_message read;
    const char *fault;

    MUST(slice_eq(octets, encoded(again->message)));
    MUST(!swim_message_decode(octets, &arena, &read, &fault));
    MUST(read.body_kind == m->body_kind && slice_eq(read.body, m->body));
    MUST(m->body_kind == SWIM_DATA_BODY || utf8_valid(m->body));
    for (size_t i = 0; i < SWIM_PROPERTY_COUNT; i++)
        MUST(slice_eq(read.properties[i], m->properties[i]) && utf8_valid(m->properties[i]));
    MUST(copy->recipient_count == slice_count(m->properties[SWIM_RECIPIENTS], ',') + 1);
}

static void check_apdu(struct slice octets, bool is_notice, const char *priority)
{
    struct ipm_opened ipm;
    struct mts_apdu apdu;
    struct ats ats;

    MUST(!mts_apdu_decode(octets, &arena, &apdu, NULL));
    MUST(mts_apdu_identifier(&apdu)->local.len <= MTS_UB_LOCAL_ID);
    MUST(mts_trace_begins_with(mts_apdu_trace(&apdu), &mts_apdu_identifier(&apdu)->gdi));
    if (mts_apdu_kind(&apdu) == MTS_REPORT)
        return;
    MUST(!ipm_open_slice(apdu.message.content, &arena, &ipm));
    for (size_t i = 0; i < ipm.part_count; i++)
        MUST(!ipm.parts[i].about.problem);
    /* This is how x400d finds the priority, and recognises a distress message. */
    ats = ats_peek(apdu.message.content);
    if (is_notice)
        MUST(ats_is_distress(&ats) == (strcmp(priority, "SS") == 0));
    else
        MUST(ats.priority && ats.priority == ats_priority_find(slice_str(priority)));
}

static struct mtcu_swim_result checked(const struct mtcu_swim *gateway,
                                       const struct mtcu_swim_result r[2])
{
    const char *const texts[] = {r->action, r->priority, r->originator, r->mts_id, r->ipm_id};

    MUST(r[0].apdu_count == r[1].apdu_count && r[0].copy_count == r[1].copy_count);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        MUST(texts[i] && slice_is_visible(slice_str(texts[i])));
    MUST(!r->notice || (r->apdu_count && slice_is_visible(slice_str(r->notice))));
    MUST(!r->is_refused || r->notice || strstr(r->action, "earlier notice"));
    for (size_t i = 0; i < r->apdu_count; i++) {
        MUST(slice_eq(r[0].apdus[i], r[1].apdus[i]));
        check_apdu(r->apdus[i], r->notice && i + 1 == r->apdu_count, r->priority);
    }
    for (size_t i = 0; i < r->copy_count; i++)
        check_copy(&r[0].copies[i], &r[1].copies[i]);
    /* The refusal after a failure raises the limit. With enough memory, it would hide a bug. */
    MUST(swim_memory_limit || arenas[0].max == mtcu_swim_memory(gateway));
    return r[0];
}

struct mtcu_swim_result amhs_to_swim(const struct mtcu_swim *gateway, struct slice apdu,
                                     const enum mtcu_swim_outcome *outcomes)
{
    struct mts_apdu decoded;
    const struct mtcu_amhs_input input = {&decoded, apdu, outcomes, {.time_ms = NOW_MS}};
    struct mtcu_swim_result r[2];

    MUST(!mts_apdu_decode(apdu, &arena, &decoded, NULL));
    for (size_t i = 0; i < 2; i++)
        MUST(!mtcu_amhs_to_swim(gateway, &input, fresh_arena(gateway, i), &r[i]));
    return checked(gateway, r);
}

struct mtcu_swim_result swim_to_amhs(const struct mtcu_swim *gateway, struct mtcu_swim_input input)
{
    struct mtcu_swim_result r[2];

    input.source = "/queues/in";
    input.arrival = (struct mtcu_arrival){.time_ms = NOW_MS, .label = "S7"};
    for (size_t i = 0; i < 2; i++)
        MUST(!mtcu_swim_to_amhs(gateway, &input, fresh_arena(gateway, i), &r[i]));
    MUST(r->apdu_count > 0 && r->copy_count == 0);
    return checked(gateway, r);
}
