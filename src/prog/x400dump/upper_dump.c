/* SPDX-License-Identifier: Apache-2.0 */
/* ACSE and RTSE APDUs and the MTA's bind. */
#include "prog/x400dump/assoc.h"

#include "base/error.h"
#include "osi/acse/acse.h"
#include "osi/rtse/apdu.h"
#include "p1/p1_bind.h"
#include "p1/p1_strong.h"
#include "prog/x400dump/apdu_dump.h"

enum {
    RTORQ = 16,
    RTOAC = 17,
    RTORJ = 18,
    RTAB = 22,
    OID_TEXT = 256,
    PP_PROTOCOL_12 = 12 << 8,
};

static void unreadable(struct assoc *a, const char *what, int error)
{
    out_problem(a->out, &a->where, "%s cannot be read: %s", what, x4_strerror(error));
}

/* The caller has chosen the type. The PDU may have another tag: in X.410 mode the members of an
 * RTSE APDU stand in a SET of another one. */
static bool read_pdu(struct assoc *a, const char *what, const struct ber_type *type,
                     struct slice pdu, void *out)
{
    struct ber_tlv tlv;
    int error = ber_single(pdu, &tlv);

    if (!error)
        error = rtse_take(type, tlv.tag, pdu, &a->arena, out);
    if (error)
        unreadable(a, what, error);
    return !error;
}

/* ---- MTABind -------------------------------------------------------------------------------- */

static const char *credentials_text(enum p1_credentials credentials)
{
    switch (credentials) {
    case P1_CREDENTIALS_NONE: return "none";
    case P1_CREDENTIALS_IA5: return "simple, IA5String";
    case P1_CREDENTIALS_OCTETS: return "simple, OCTET STRING";
    case P1_CREDENTIALS_STRONG: return "strong";
    case P1_CREDENTIALS_PROTECTED: return "protected";
    }
    return "unknown";
}

static void bind_error(struct assoc *a, struct slice tlv)
{
    struct ber_tlv integer;
    int64_t value = -1;

    if (ber_single(tlv, &integer) || ber_integer_value(integer.value, &value)) {
        unreadable(a, "MTABindError", X4_ESYNTAX);
        return;
    }
    out_begin(a->out, &a->where, "mts", "MTABindError", NULL);
    out_field(a->out, "error", "%s (%lld)", p1_bind_error_text((int)value), (long long)value);
    out_end(a->out);
}

void assoc_bind(struct assoc *a, const char *name, struct slice tlv, bool error)
{
    struct p1_bind bind;
    int result;

    if (error) {
        bind_error(a, tlv);
        return;
    }
    result = p1_bind_parse(tlv, &a->arena, &bind);
    if (result) {
        unreadable(a, name, result);
        return;
    }
    out_begin(a->out, &a->where, "mts", name, NULL);
    out_octets(a->out, "MTA-name", bind.mta_name);
    out_field(a->out, "credentials", "%s", credentials_text(bind.credentials));
    if (slice_present(bind.password) && !a->out->options.show_secrets)
        out_field(a->out, "password", "(hidden)");
    else
        out_octets(a->out, "password", bind.password);
    if (slice_present(bind.strong))
        tree_block(a->out, &a->where, "strong-credentials", &ber_type_strong_credentials,
                   bind.strong);
    if (bind.security_context)
        out_field(a->out, "security-context", "present");
    out_breaches(a->out, &ber_type_mta_bind, tlv);
    out_end(a->out);
}

/* The user data of RTORQ, RTOAC, RTORJ or RTAB: in normal mode the bind in its wrapper. */
static void user_bind(struct assoc *a, const char *name, struct slice tlv)
{
    struct ber_tlv outer;

    if (!slice_present(tlv))
        return;
    if (ber_single(tlv, &outer)) {
        unreadable(a, name, X4_ESYNTAX);
        return;
    }
    if (a->access.context)
        access_bind(a, tlv);
    else if (outer.tag == BER_CONTEXT(BIND_INVOKE) || outer.tag == BER_CONTEXT(BIND_RESULT))
        assoc_bind(a, name, outer.value, false);
    else if (outer.tag == BER_CONTEXT(BIND_ERROR))
        assoc_bind(a, name, outer.value, true);
    else
        assoc_bind(a, name, tlv, outer.tag == BER_T_INTEGER);
}

/* ---- RTSE ----------------------------------------------------------------------------------- */

static void connection_data(struct assoc *a, const char *bind, struct slice tlv)
{
    struct rt_connection_data cd;
    int error = rtse_take_connection_data(tlv, &a->arena, &cd);

    if (error) {
        out_field(a->out, "connectionData", "malformed");
        out_end(a->out);
        unreadable(a, "connectionData", error);
        return;
    }
    out_field(a->out, "connectionData", cd.recover ? "recover" : "open");
    if (cd.recover) {
        out_octets(a->out, "old calling SS-user reference", cd.old_id.calling);
        out_octets(a->out, "old common reference", cd.old_id.common);
        out_octets(a->out, "old additional reference", cd.old_id.additional);
    }
    out_end(a->out);
    if (!cd.recover)
        user_bind(a, bind, cd.user_data);
}

static void dump_rtorq(struct assoc *a, struct slice apdu)
{
    struct rtorq rq;

    if (!read_pdu(a, "RTORQ", &rtse_type_rtorq, apdu, &rq))
        return;
    out_begin(a->out, &a->where, "rtse", "RTORQ", "OPEN REQUEST");
    out_field(a->out, "checkpointSize", "%lld", (long long)rq.checkpoint_size);
    out_field(a->out, "windowSize", "%lld", (long long)rq.window_size);
    out_field(a->out, "dialogueMode", "%s",
              rq.dialogue_mode == RT_MONOLOGUE ? "monologue"
              : rq.dialogue_mode == RT_TWA     ? "twa"
                                               : "unknown");
    if (rq.application_protocol.present)
        out_field(a->out, "applicationProtocol", "%lld%s", (long long)rq.application_protocol.value,
                  rq.application_protocol.value == PP_PROTOCOL_12 ? " (so PP writes 12)" : "");
    connection_data(a, "MTABindArgument", rq.connection_data);
}

static void dump_rtoac(struct assoc *a, struct slice apdu)
{
    struct rtoac ac;

    if (!read_pdu(a, "RTOAC", &rtse_type_rtoac, apdu, &ac))
        return;
    out_begin(a->out, &a->where, "rtse", "RTOAC", "OPEN ACCEPT");
    out_field(a->out, "checkpointSize", "%lld", (long long)ac.checkpoint_size);
    out_field(a->out, "windowSize", "%lld", (long long)ac.window_size);
    connection_data(a, "MTABindResult", ac.connection_data);
}

static void dump_rtorj(struct assoc *a, struct slice apdu)
{
    struct rtorj rj;

    if (!read_pdu(a, "RTORJ", &rtse_type_rtorj, apdu, &rj))
        return;
    out_begin(a->out, &a->where, "rtse", "RTORJ", "OPEN REJECT");
    if (rj.refuse_reason.present)
        out_named(a->out, "refuseReason", &rtse_type_refuse_reason, rj.refuse_reason.value);
    out_end(a->out);
    user_bind(a, "MTABindError", rj.user_data);
}

static void dump_rtab(struct assoc *a, struct slice apdu)
{
    struct rtab ab;

    if (!read_pdu(a, "RTAB", &rtse_type_rtab, apdu, &ab))
        return;
    out_begin(a->out, &a->where, "rtse", "RTAB", "ABORT");
    if (ab.reason.present)
        out_named(a->out, "abortReason", &rtse_type_abort_reason, ab.reason.value);
    out_octets(a->out, "reflectedParameter", ab.reflected.octets);
    out_end(a->out);
    user_bind(a, "MTABindError", ab.user_data);
}

void assoc_rtse(struct assoc *a, uint32_t tag, struct slice apdu)
{
    struct ber_tlv tlv;

    if (ber_single(apdu, &tlv)) {
        unreadable(a, "the RTSE APDU", X4_ESYNTAX);
        return;
    }
    switch (tag & 0xff) {
    case RTORQ: dump_rtorq(a, apdu); break;
    case RTOAC: dump_rtoac(a, apdu); break;
    case RTORJ: dump_rtorj(a, apdu); break;
    case RTAB: dump_rtab(a, apdu); break;
    default: unreadable(a, "the RTSE APDU", X4_EUNSUPP); break;
    }
}

/* ---- ACSE ----------------------------------------------------------------------------------- */

static void user_information(struct assoc *a, const struct ber_list *list)
{
    struct acse_value value;
    struct ber_tlv tlv;

    if (list->count == 0 || acse_user_information(list, &value) || !slice_present(value.tlv) ||
        ber_single(value.tlv, &tlv))
        return;
    if (a->access.context && !a->access.has_rtse) {
        access_bind(a, value.tlv);
        return;
    }
    /* ISODE tags the RTAB of a provider abort as a universal type. */
    assoc_rtse(a, tlv.tag == BER_UNIVERSAL(RTAB) ? BER_CONTEXT(RTAB) : tlv.tag, value.tlv);
}

static void dump_associate(struct assoc *a, struct slice apdu, bool request)
{
    struct acse_associate acse;
    char oid[OID_TEXT];

    if (!read_pdu(a, request ? "AARQ" : "AARE", request ? &acse_type_aarq : &acse_type_aare, apdu,
                  &acse))
        return;
    out_begin(a->out, &a->where, "acse", request ? "AARQ" : "AARE",
              request ? "A-ASSOCIATE-REQUEST" : "A-ASSOCIATE-RESPONSE");
    if (ber_oid_print(acse.context_name, oid, sizeof(oid)) > 0)
        out_field(a->out, "application-context-name", "%s", oid);
    if (access_oid_name(acse.context_name))
        out_field(a->out, "protocol", "%s", access_oid_name(acse.context_name));
    if (!request) {
        bool user = acse.diagnostic.which == ACSE_SERVICE_USER;

        out_named(a->out, "result", &acse_type_result, acse.result);
        out_field(a->out, "diagnostic", "%s %lld", user ? "service-user" : "service-provider",
                  (long long)(user ? acse.diagnostic.user : acse.diagnostic.provider));
    }
    out_octets(a->out, "called AP-title", acse.called_ap_title);
    out_octets(a->out, "called AE-qualifier", acse.called_ae_qualifier);
    out_octets(a->out, "calling AP-title", acse.calling_ap_title);
    out_octets(a->out, "calling AE-qualifier", acse.calling_ae_qualifier);
    out_breaches(a->out, request ? &acse_type_aarq : &acse_type_aare, apdu);
    out_end(a->out);
    access_note_name(&a->access, acse.context_name);
    user_information(a, &acse.user_information);
}

static void dump_release(struct assoc *a, struct slice apdu, bool request)
{
    struct acse_release release;

    if (!read_pdu(a, request ? "RLRQ" : "RLRE", request ? &acse_type_rlrq : &acse_type_rlre, apdu,
                  &release))
        return;
    out_begin(a->out, &a->where, "acse", request ? "RLRQ" : "RLRE",
              request ? "A-RELEASE-REQUEST" : "A-RELEASE-RESPONSE");
    if (release.reason.present)
        out_field(a->out, "reason", release.reason.value == 0 ? "normal (%lld)" : "%lld",
                  (long long)release.reason.value);
    out_breaches(a->out, request ? &acse_type_rlrq : &acse_type_rlre, apdu);
    out_end(a->out);
    user_information(a, &release.user_information);
}

static void dump_abrt(struct assoc *a, struct slice apdu)
{
    struct acse_abort abrt;

    if (!read_pdu(a, "ABRT", &acse_type_abrt, apdu, &abrt))
        return;
    out_begin(a->out, &a->where, "acse", "ABRT", "A-ABORT");
    out_field(a->out, "source", "%s", abrt.source == 0 ? "service-user" : "service-provider");
    if (abrt.diagnostic.present)
        out_field(a->out, "diagnostic", "%lld", (long long)abrt.diagnostic.value);
    out_breaches(a->out, &acse_type_abrt, apdu);
    out_end(a->out);
    user_information(a, &abrt.user_information);
}

static void dump_turn_please(struct assoc *a, struct slice value)
{
    int64_t priority;

    if (ber_integer_value(value, &priority)) {
        unreadable(a, "RTTP", X4_ESYNTAX);
        return;
    }
    out_begin(a->out, &a->where, "rtse", "RTTP", "TURN PLEASE");
    out_field(a->out, "priority", "%lld", (long long)priority);
    out_end(a->out);
}

/* An ACSE APDU and what is in it. */
static void assoc_acse(struct assoc *a, struct slice apdu)
{
    struct ber_tlv tlv;

    if (ber_single(apdu, &tlv)) {
        unreadable(a, "the presentation data value", X4_ESYNTAX);
        return;
    }
    switch (tlv.tag) {
    case BER_APPLICATION(0): dump_associate(a, apdu, true); break;
    case BER_APPLICATION(1): dump_associate(a, apdu, false); break;
    case BER_APPLICATION(2): dump_release(a, apdu, true); break;
    case BER_APPLICATION(3): dump_release(a, apdu, false); break;
    case BER_APPLICATION(4): dump_abrt(a, apdu); break;
    case BER_T_INTEGER: dump_turn_please(a, tlv.value); break;
    default:
        out_begin(a->out, &a->where, "presentation", "PDV", "of an unknown kind");
        tree_block(a->out, &a->where, "value", NULL, apdu);
        out_end(a->out);
        break;
    }
}

/* ---- user data of other primitives ---------------------------------------------------------- */

void assoc_values(struct assoc *a, const struct p_user_data *data)
{
    if (data->which == 1)
        assoc_acse(a, data->simple);
    for (size_t i = 0; data->which == 2 && i < data->full.count; i++) {
        const struct p_pdv_list *pdv = BER_ITEM(data->full, struct p_pdv_list, i);

        if (pdv->values.which == 1)
            assoc_acse(a, pdv->values.single);
    }
}

void assoc_user_data(struct assoc *a, struct slice data)
{
    struct p_user_data user;
    struct ber_tlv tlv;

    if (!slice_present(data) || data.len == 0)
        return;
    if (ber_single(data, &tlv) == X4_OK && tlv.tag == BER_T_INTEGER)
        dump_turn_please(a, tlv.value);
    else if (ber_decode(&p_type_user_data, data, &a->arena, &user, NULL, NULL) == X4_OK)
        assoc_values(a, &user);
    else
        out_problem(a->out, &a->where, "the user data cannot be read");
}

static void provider_abort(struct assoc *a, struct slice data)
{
    struct p_arp arp;

    if (!read_pdu(a, "the ARP PPDU", &p_type_arp, data, &arp))
        return;
    out_begin(a->out, &a->where, "presentation", "ARP", "ABNORMAL RELEASE PROVIDER");
    if (arp.provider_reason.present)
        out_field(a->out, "provider-reason", "%lld", (long long)arp.provider_reason.value);
    if (arp.event.present)
        out_field(a->out, "event-identifier", "%lld", (long long)arp.event.value);
    out_end(a->out);
}

void assoc_abort_data(struct assoc *a, struct slice data)
{
    struct p_aru aru;
    struct ber_tlv tlv;

    if (!slice_present(data) || data.len == 0)
        return;
    if (ber_single(data, &tlv)) {
        unreadable(a, "the abort's user data", X4_ESYNTAX);
    } else if (tlv.tag == BER_T_SET) {
        assoc_rtse(a, BER_CONTEXT(RTAB), data);
    } else if (tlv.tag == BER_T_SEQUENCE) {
        provider_abort(a, data);
    } else if (ber_decode(&p_type_aru, data, &a->arena, &aru, NULL, NULL) == X4_OK) {
        out_begin(a->out, &a->where, "presentation", "ARU", "ABNORMAL RELEASE USER");
        out_breaches(a->out, &p_type_aru, data);
        out_end(a->out);
        assoc_values(a, &aru.user_data);
    } else {
        unreadable(a, "the ARU PPDU", X4_ESYNTAX);
    }
}

/* ---- transfer ------------------------------------------------------------------------------- */

/* The OCTET STRINGs in the values of a PDV-list; false: there is something else. */
static bool add_rttr(struct assoc *a, const struct p_values *values, struct arena_run *run)
{
    struct slice rest = values->which == 2 ? values->octets : values->single;
    struct ber_tlv rttr;
    struct slice octets;

    do {
        if (ber_next(&rest, &rttr) != X4_OK || rttr.tag != BER_T_OCTET_STRING ||
            ber_string_value(&rttr, &a->arena, &octets) != X4_OK ||
            arena_run_add(&a->arena, run, octets) != X4_OK)
            return false;
    } while (rest.len > 0);
    return true;
}

struct slice assoc_transfer_octets(struct assoc *a, struct slice data)
{
    struct arena_run run = {.octets = SLICE_LIT(""), .max = data.len};
    struct p_user_data user;
    int error;

    if (a->mode == ASSOC_MODE_X410)
        return data;
    error = ber_decode(&p_type_user_data, data, &a->arena, &user, NULL, NULL);
    /* The capture began after the bind: only normal mode has presentation data around each piece.
     */
    if (a->mode == ASSOC_MODE_UNKNOWN)
        a->mode = error == X4_OK && user.which == 2 ? ASSOC_MODE_NORMAL : ASSOC_MODE_X410;
    if (a->mode == ASSOC_MODE_X410)
        return data;
    if (error || user.which != 2 || user.full.count == 0) {
        out_problem(a->out, &a->where, "the presentation data cannot be read");
        return SLICE_NONE;
    }
    for (size_t i = 0; i < user.full.count; i++) {
        if (add_rttr(a, &BER_ITEM(user.full, struct p_pdv_list, i)->values, &run))
            continue;
        if (!access_data(a, &user))
            assoc_values(a, &user);
        return SLICE_NONE;
    }
    return run.octets;
}
