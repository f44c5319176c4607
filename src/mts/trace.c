/* SPDX-License-Identifier: Apache-2.0 */
#include "mts/trace.h"

#include "base/limits.h"
#include "ber/shorthand.h"
#include "mts/extension.h"
#include "mts/table.h"

/* ---- tables (X.411 MTAAbstractService) ------------------------------------------------------- */

ENUMERATED(mts_type_routing_action, "RoutingAction", {MTS_RELAYED, "relayed"},
           {MTS_REROUTED, "rerouted"});

static const struct ber_name action_names[] = {
    {0, "redirected"},
    {1, "dl-operation"},
    {0, NULL},
};
BER_BITS_TYPE(mts_type_other_actions, "OtherActions", BER_T_BIT_STRING, 0, MTS_UB_BIT_OPTIONS,
              action_names);

#define OF struct mts_supplied
static SET(domain_supplied, "DomainSuppliedInformation",
           MEMBER("arrival-time", arrival_time, &ber_type_utctime, BER_CONTEXT(0), BER_MANDATORY),
           MEMBER("routing-action", routing_action, &mts_type_routing_action, BER_CONTEXT(2),
                  BER_MANDATORY),
           MEMBER("attempted-domain", attempted_domain, &ber_type_global_domain_identifier,
                  BER_TAG_NONE, BER_OPTIONAL),
           MEMBER("deferred-time", deferred_time, &ber_type_utctime, BER_CONTEXT(1), BER_OPTIONAL),
           MEMBER("converted-encoded-information-types", converted_eits,
                  &ber_type_encoded_information_types, BER_TAG_NONE, BER_OPTIONAL),
           MEMBER("other-actions", other_actions, &mts_type_other_actions, BER_CONTEXT(3),
                  BER_DEFAULT));
#undef OF

#define OF struct mts_trace_element
SEQUENCE(ber_type_trace_information_element, "TraceInformationElement",
         UNTAGGED("global-domain-identifier", gdi, &ber_type_global_domain_identifier),
         UNTAGGED("domain-supplied-information", info, &domain_supplied));
#undef OF

BER_LIST_TYPE(ber_type_trace_information, "TraceInformation", BER_SEQUENCE_OF, BER_APPLICATION(9),
              &ber_type_trace_information_element, 1, MTS_UB_TRANSFERS);

#define OF struct mts_attempted
static CHOICE(attempted, "attempted", UNTAGGED("mta", mta, &ber_type_mta_name),
              UNTAGGED("domain", domain, &ber_type_global_domain_identifier));
#undef OF

#define OF struct mts_supplied
static SET(mta_supplied, "MTASuppliedInformation",
           MEMBER("arrival-time", arrival_time, &ber_type_utctime, BER_CONTEXT(0), BER_MANDATORY),
           MEMBER("routing-action", routing_action, &mts_type_routing_action, BER_CONTEXT(2),
                  BER_MANDATORY),
           MEMBER("attempted", attempted, &attempted, BER_TAG_NONE, BER_OPTIONAL),
           MEMBER("deferred-time", deferred_time, &ber_type_utctime, BER_CONTEXT(1), BER_OPTIONAL),
           MEMBER("converted-encoded-information-types", converted_eits,
                  &ber_type_encoded_information_types, BER_TAG_NONE, BER_OPTIONAL),
           MEMBER("other-actions", other_actions, &mts_type_other_actions, BER_CONTEXT(3),
                  BER_DEFAULT));
#undef OF

#define OF struct mts_trace_element
SEQUENCE(ber_type_internal_trace_information_element, "InternalTraceInformationElement",
         UNTAGGED("global-domain-identifier", gdi, &ber_type_global_domain_identifier),
         UNTAGGED("mta-name", mta_name, &ber_type_mta_name),
         UNTAGGED("mta-supplied-information", info, &mta_supplied));
#undef OF

SEQUENCE_OF(ber_type_internal_trace_information, "InternalTraceInformation",
            &ber_type_internal_trace_information_element, 1, MTS_UB_TRANSFERS);

/* ---- questions ------------------------------------------------------------------------------- */

bool mts_has_actions(const struct ber_bits *other_actions)
{
    for (unsigned n = 0; n < MTS_UB_BIT_OPTIONS; n++) {
        if (ber_bit(other_actions, n))
            return true;
    }
    return false;
}

const struct mts_eits *mts_converted_eits(const struct ber_list *trace)
{
    for (size_t i = trace->count; i > 0; i--) {
        const struct mts_trace_element *e = BER_ITEM(*trace, struct mts_trace_element, i - 1);

        if (e->info.converted_eits)
            return e->info.converted_eits;
    }
    return NULL;
}

bool mts_trace_ends_with(const struct ber_list *trace, const struct mts_gdi *own)
{
    return trace->count > 0 &&
           mts_gdi_equal(&BER_ITEM(*trace, struct mts_trace_element, trace->count - 1)->gdi, own);
}

bool mts_trace_begins_with(const struct ber_list *trace, const struct mts_gdi *gdi)
{
    return trace->count > 0 &&
           mts_gdi_equal(&BER_ITEM(*trace, struct mts_trace_element, 0)->gdi, gdi);
}

/* ---- own elements (R2.5, R2.14) -------------------------------------------------------------- */

/* The members that both kinds of element share; they live while one is encoded. */
struct passage_values {
    char deferred[MTS_UTCTIME_LEN + 1];
    uint8_t actions[MTS_UB_BIT_OPTIONS / 8];
    struct mts_eits converted;
};

/* A named bit list: no trailing zero bits, left out when empty. */
static struct ber_bits join_actions(uint8_t *octets, const struct ber_bits *before,
                                    unsigned actions)
{
    unsigned bits = 0;

    memset(octets, 0, MTS_UB_BIT_OPTIONS / 8);
    for (unsigned n = 0; n < MTS_UB_BIT_OPTIONS; n++) {
        if (!ber_bit(before, n) && !(actions & 1u << n))
            continue;
        octets[n / 8] |= (uint8_t)(0x80 >> n % 8);
        bits = n + 1;
    }
    if (bits == 0)
        return (struct ber_bits){.octets = SLICE_NONE};
    return (struct ber_bits){
        .octets = slice_make(octets, (bits + 7) / 8),
        .unused = (uint8_t)((8 - bits % 8) % 8),
    };
}

static struct mts_trace_element
amended(const struct mts_passage *p, const struct mts_trace_element *last, struct passage_values *v)
{
    struct mts_trace_element e = *last;

    e.raw = SLICE_NONE;
    e.info.raw = SLICE_NONE;
    e.info.other_actions = join_actions(v->actions, &last->info.other_actions, p->actions);
    if (p->deferred_ms != MTS_NO_TIME)
        e.info.deferred_time = mts_utctime_print(p->deferred_ms, v->deferred);
    if (slice_present(p->converted_eits)) {
        v->converted = (struct mts_eits){.raw = p->converted_eits};
        e.info.converted_eits = &v->converted;
    }
    return e;
}

int mts_amend_trace_element(const struct mts_passage *p, const struct mts_trace_element *last,
                            struct buf *out)
{
    struct passage_values v;
    struct mts_gdi attempted_copy;
    struct mts_trace_element e = amended(p, last, &v);

    /* For the domain only another domain was attempted (R2.14a). */
    if (p->attempted_domain && !mts_gdi_equal(p->attempted_domain, &p->own->gdi)) {
        attempted_copy = *p->attempted_domain;
        e.info.routing_action = MTS_REROUTED;
        e.info.attempted_domain = &attempted_copy;
    }
    return ber_encode(&ber_type_trace_information_element, &e, out, NULL);
}

static void set_attempted(const struct mts_passage *p, struct mts_supplied *info)
{
    if (!p->attempted_domain && !slice_present(p->attempted_mta))
        return;
    info->routing_action = MTS_REROUTED;
    info->attempted = (struct mts_attempted){.which = MTS_ATTEMPTED_MTA, .mta = p->attempted_mta};
    if (!slice_present(p->attempted_mta)) {
        info->attempted.which = MTS_ATTEMPTED_DOMAIN;
        info->attempted.domain = *p->attempted_domain;
    }
}

int mts_amend_internal_element(const struct mts_passage *p, const struct mts_trace_element *last,
                               struct buf *out)
{
    struct passage_values v;
    struct mts_trace_element e = amended(p, last, &v);

    set_attempted(p, &e.info);
    return ber_encode(&ber_type_internal_trace_information_element, &e, out, NULL);
}

int mts_put_trace_element(const struct mts_passage *p, struct buf *out)
{
    char arrival[MTS_UTCTIME_LEN + 1];
    struct mts_trace_element e = {.gdi = p->own->gdi};

    e.info.arrival_time = mts_utctime_print(p->arrival_ms, arrival);
    return mts_amend_trace_element(p, &e, out);
}

int mts_put_internal_element(const struct mts_passage *p, struct buf *out)
{
    char arrival[MTS_UTCTIME_LEN + 1];
    struct mts_trace_element e = {.gdi = p->own->gdi, .mta_name = p->own->mta_name};

    e.info.arrival_time = mts_utctime_print(p->arrival_ms, arrival);
    return mts_amend_internal_element(p, &e, out);
}

int mts_put_internal_extension(const struct mts_passage *passage, struct buf *out)
{
    struct buf element;
    struct buf list;
    int error;

    buf_init(&element, LIMIT_ENVELOPE);
    buf_init(&list, LIMIT_ENVELOPE);
    error = mts_put_internal_element(passage, &element);
    ber_put_tlv(&list, BER_T_SEQUENCE, true, buf_view(&element));
    if (!error)
        error = list.error;
    if (!error)
        mts_put_extension(out, MTS_EXT_INTERNAL_TRACE_INFORMATION, buf_view(&list));
    buf_free(&list);
    buf_free(&element);
    return error ? error : out->error;
}
