/* SPDX-License-Identifier: Apache-2.0 */
/* Checks a certificate and its issuers against the certificate revocation lists (RFC 5280 5), and
 * compares such lists with each other. Every list counts, whether complete or delta and whatever
 * its dates, because a revocation does not end with the list that reports it. This file also merges
 * sets of lists, and finds when they expire. */
#include "tls/internal.h"

static bool has_list(STACK_OF(X509_CRL) * lists, const X509_CRL *list)
{
    for (int i = 0; i < sk_X509_CRL_num(lists); i++) {
        if (X509_CRL_match(sk_X509_CRL_value(lists, i), list) == 0)
            return true;
    }
    return false;
}

bool tls_lists_join(STACK_OF(X509_CRL) * lists, STACK_OF(X509_CRL) * more,
                    STACK_OF(X509_CRL) * except)
{
    for (int i = 0; i < sk_X509_CRL_num(more); i++) {
        X509_CRL *list = sk_X509_CRL_value(more, i);

        if (!has_list(lists, list) && !has_list(except, list) &&
            (sk_X509_CRL_push(lists, list) <= 0 || !X509_CRL_up_ref(list)))
            return false;
    }
    return true;
}

bool tls_list_is_delta(const X509_CRL *list)
{
    return X509_CRL_get_ext_by_NID(list, NID_delta_crl, -1) >= 0;
}

static const ASN1_OCTET_STRING *extension_of(const X509_CRL *list, int nid)
{
    const int at = X509_CRL_get_ext_by_NID(list, nid, -1);

    return at < 0 ? NULL : X509_EXTENSION_get_data(X509_CRL_get_ext(list, at));
}

static bool differ_in(const X509_CRL *a, const X509_CRL *b, int nid)
{
    const ASN1_OCTET_STRING *of_a = extension_of(a, nid), *of_b = extension_of(b, nid);

    return of_a && of_b && ASN1_OCTET_STRING_cmp(of_a, of_b) != 0;
}

bool tls_lists_are_alike(const X509_CRL *a, const X509_CRL *b)
{
    return X509_NAME_cmp(X509_CRL_get_issuer(a), X509_CRL_get_issuer(b)) == 0 &&
           !differ_in(a, b, NID_authority_key_identifier) &&
           !differ_in(a, b, NID_issuing_distribution_point);
}

/* An issuer numbers the lists of each scope separately, but complete lists and deltas in one
 * sequence (5.2.3). */
int tls_lists_compare_numbers(const X509_CRL *a, const X509_CRL *b)
{
    const bool one_scope = !extension_of(a, NID_issuing_distribution_point) ==
                           !extension_of(b, NID_issuing_distribution_point);
    ASN1_INTEGER *of_a = X509_CRL_get_ext_d2i(a, NID_crl_number, NULL, NULL);
    ASN1_INTEGER *of_b = X509_CRL_get_ext_d2i(b, NID_crl_number, NULL, NULL);
    const int order = one_scope && of_a && of_b ? ASN1_INTEGER_cmp(of_a, of_b) : 0;

    ASN1_INTEGER_free(of_a);
    ASN1_INTEGER_free(of_b);
    return order;
}

/* Returns the validity of the last list with this issuer and scope, counting deltas and complete
 * lists apart. A list that has a successor in the bundle need not be replaced. */
static struct lifetime last_of_kind(const struct tls_bundle *b, const X509_CRL *list)
{
    struct lifetime last = {.ends_ms = INT64_MIN};

    for (int i = 0; i < sk_X509_CRL_num(b->lists); i++) {
        const X509_CRL *other = sk_X509_CRL_value(b->lists, i);

        if (tls_lists_are_alike(list, other) &&
            tls_list_is_delta(list) == tls_list_is_delta(other) &&
            tls_time_ms(X509_CRL_get0_nextUpdate(other)) > last.ends_ms)
            last = (struct lifetime){tls_time_ms(X509_CRL_get0_lastUpdate(other)),
                                     tls_time_ms(X509_CRL_get0_nextUpdate(other))};
    }
    return last;
}

struct lifetime tls_lists_lifetime(const struct tls_bundle *b)
{
    struct lifetime first = {.ends_ms = INT64_MAX};

    for (int i = 0; i < sk_X509_CRL_num(b->lists); i++) {
        const struct lifetime life = last_of_kind(b, sk_X509_CRL_value(b->lists, i));

        if (life.ends_ms < first.ends_ms)
            first = life;
    }
    return first;
}

static long reason_of(const X509_REVOKED *entry)
{
    ASN1_ENUMERATED *code = X509_REVOKED_get_ext_d2i(entry, NID_crl_reason, NULL, NULL);
    const long reason = code ? ASN1_ENUMERATED_get(code) : CRL_REASON_UNSPECIFIED;

    ASN1_ENUMERATED_free(code);
    return reason;
}

/* Only a hold can be taken back, by a later delta list (5.3.1). Where we do not have the issuer, as
 * above an anchor, a list that revokes is believed because the operator has put it there. */
static bool is_revoked(X509 *certificate, const X509 *issuer, const struct tls_bundle *b)
{
    int64_t held = INT64_MIN, released = INT64_MIN;

    for (int i = 0; i < sk_X509_CRL_num(b->lists); i++) {
        X509_CRL *list = sk_X509_CRL_value(b->lists, i);
        X509_REVOKED *entry;
        int64_t issued;
        long reason;

        if (!X509_CRL_get0_by_cert(list, &entry, certificate) ||
            (issuer && X509_CRL_verify(list, X509_get0_pubkey(issuer)) != 1))
            continue;
        issued = tls_time_ms(X509_CRL_get0_lastUpdate(list));
        reason = reason_of(entry);
        if (reason == CRL_REASON_CERTIFICATE_HOLD)
            held = issued > held ? issued : held;
        else if (reason != CRL_REASON_REMOVE_FROM_CRL)
            return true;
        else if (issuer && issued > released)
            released = issued;
    }
    return held != INT64_MIN && held >= released;
}

static X509 *issuer_among(STACK_OF(X509) * candidates, X509 *certificate)
{
    for (int i = 0; i < sk_X509_num(candidates); i++) {
        X509 *candidate = sk_X509_value(candidates, i);

        if (X509_NAME_cmp(X509_get_subject_name(candidate), X509_get_issuer_name(certificate)) ==
                0 &&
            X509_verify(certificate, X509_get0_pubkey(candidate)) == 1)
            return candidate;
    }
    return NULL;
}

/* The path does not end at the first anchor: a file of anchors often has an intermediate beside the
 * root that may revoke it. */
bool tls_check_not_revoked(X509 *certificate, STACK_OF(X509) * issuers,
                           const struct tls_expected *e, struct tls_verdict *verdict)
{
    for (int depth = 0; e->revocations && certificate && depth <= 2 * TLS_ISSUERS_MAX; depth++) {
        X509 *issuer = issuer_among(issuers, certificate);
        char subject[TLS_TEXT], from[TLS_TEXT];

        if (!issuer && e->anchors)
            issuer = issuer_among(e->anchors->certificates, certificate);
        if (!is_revoked(certificate, issuer, e->revocations)) {
            certificate = issuer == certificate ? NULL : issuer;
            continue;
        }
        tls_name_print(X509_get_subject_name(certificate), subject);
        tls_name_print(X509_get_issuer_name(certificate), from);
        return tls_fail(verdict, TLS_CHECK_REVOKED,
                        "certificate %.80s issued by %.80s: it is revoked", subject, from);
    }
    return true;
}
