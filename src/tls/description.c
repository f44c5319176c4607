/* SPDX-License-Identifier: Apache-2.0 */
/* Turns certificates and revocation lists into the JSON with which the API shows them: whose they
 * are, who has issued them, and when they are valid. */
#include "tls/description.h"

#include "tls/internal.h"

static json_t *time_json(int64_t ms)
{
    return ms == INT64_MAX ? NULL : json_integer(ms);
}

/* The names of an authority are never compared with anything, so they are left out. A self-signed
 * certificate of our own often claims to be one. */
static json_t *names_json(X509 *certificate, bool is_ours)
{
    struct buf names;
    json_t *text = NULL;

    buf_init(&names, TLS_TEXT);
    if (is_ours || !(X509_get_extension_flags(certificate) & EXFLAG_CA) ||
        X509_get_ext_by_NID(certificate, NID_subject_alt_name, -1) >= 0)
        tls_names_print(certificate, &names);
    for (size_t i = 0; i < names.len; i++)
        names.p[i] = names.p[i] >= ' ' && names.p[i] <= '~' ? names.p[i] : '?';
    if (names.len)
        text = json_sprintf("%.*s%s", SLICE_ARG(buf_view(&names)), names.error ? "..." : "");
    buf_free(&names);
    return text;
}

static json_t *certificate_json(const struct tls_bundle *b, int n)
{
    X509 *certificate = tls_bundle_certificate(b, n);
    struct tls_summary summary;

    tls_summarize(certificate, &summary);
    return json_pack("{s:s, s:s, s:o*, s:o*, s:o*, s:s}", "subject", summary.subject, "issuer",
                     summary.issuer, "names",
                     names_json(certificate, b->content == TLS_IDENTITY && n == 0), "begins-ms",
                     time_json(tls_time_ms(X509_get0_notBefore(certificate))), "ends-ms",
                     time_json(summary.ends_ms), "fingerprint", summary.fingerprint);
}

static json_t *list_json(X509_CRL *list)
{
    const int revoked = sk_X509_REVOKED_num(X509_CRL_get_REVOKED(list));
    char issuer[TLS_TEXT];

    tls_name_print(X509_CRL_get_issuer(list), issuer);
    return json_pack("{s:s, s:o*, s:o*, s:i}", "issuer", issuer, "begins-ms",
                     time_json(tls_time_ms(X509_CRL_get0_lastUpdate(list))), "ends-ms",
                     time_json(tls_time_ms(X509_CRL_get0_nextUpdate(list))), "revoked",
                     revoked > 0 ? revoked : 0);
}

json_t *tls_bundle_describe(const struct tls_bundle *b, int most)
{
    const bool has_lists = b && b->content == TLS_REVOCATIONS;
    const int count = has_lists ? sk_X509_CRL_num(b->lists) : b ? sk_X509_num(b->certificates) : 0;
    json_t *contents = json_array();

    for (int i = 0; i < count && i < most; i++)
        json_array_append_new(contents, has_lists ? list_json(sk_X509_CRL_value(b->lists, i))
                                                  : certificate_json(b, i));
    ERR_clear_error();
    return json_pack("{s:o, s:o*}", "contents", contents, "more-contents",
                     count > most ? json_integer(count - most) : NULL);
}

void tls_describe_lifetime(const struct tls_bundle *bundle, json_t *file)
{
    struct lifetime life;

    if (!bundle)
        return;
    life = tls_bundle_lifetime(bundle);
    if (life.ends_ms == INT64_MAX)
        return;
    json_object_set_new(file, "begins-ms", time_json(life.begins_ms));
    json_object_set_new(file, "ends-ms", time_json(life.ends_ms));
}
