/* SPDX-License-Identifier: Apache-2.0 */
#include "pki.h"

#include "world.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <stdlib.h>

enum { KEY_LEN = 32, PURPOSE = 509, PERCENT_OF_PLANS = 4, HELD_BACK_MS = 15000 };

#define AUTHORITY "authority"
#define SINCE     "200101000000Z"
#define UNTIL     "491231000000Z"

/* ---- the files ------------------------------------------------------------------------------- */

static EVP_PKEY *key_of(const char *name)
{
    char secret[KEY_LEN] = "";

    snprintf(secret, sizeof(secret), "%s", name);
    return EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, (uint8_t *)secret, sizeof(secret));
}

static void set_name(X509_NAME *name, const char *text)
{
    X509_NAME_add_entry_by_txt(name, "CN", MBSTRING_ASC, (const uint8_t *)text, -1, -1, 0);
}

/* Its serial number tells how it is. Version 1 needs no extensions, not even for a root. */
static void put_certificate(BIO *out, const char *name, enum sim_certificate how)
{
    EVP_PKEY *key = key_of(name), *signer = key_of(how == SIM_FORGED ? "forger" : AUTHORITY);
    X509 *certificate = X509_new();

    ASN1_INTEGER_set(X509_get_serialNumber(certificate), how);
    set_name(X509_get_subject_name(certificate), how == SIM_MISNAMED ? "somebody" : name);
    set_name(X509_get_issuer_name(certificate), AUTHORITY);
    ASN1_TIME_set_string(X509_getm_notBefore(certificate), SINCE);
    ASN1_TIME_set_string(X509_getm_notAfter(certificate), UNTIL);
    X509_set_pubkey(certificate, key);
    X509_sign(certificate, signer, NULL);
    PEM_write_bio_X509(out, certificate);
    if (how != SIM_DAMAGED)
        PEM_write_bio_PrivateKey(out, key, NULL, NULL, 0, NULL, NULL);
    X509_free(certificate);
    EVP_PKEY_free(key);
    EVP_PKEY_free(signer);
}

static void put_list(BIO *out)
{
    EVP_PKEY *signer = key_of(AUTHORITY);
    X509_CRL *list = X509_CRL_new();
    X509_REVOKED *entry = X509_REVOKED_new();
    ASN1_INTEGER *serial = ASN1_INTEGER_new();
    ASN1_TIME *since = ASN1_TIME_new();

    ASN1_INTEGER_set(serial, SIM_REVOKED);
    ASN1_TIME_set_string(since, SINCE);
    X509_REVOKED_set_serialNumber(entry, serial);
    X509_REVOKED_set_revocationDate(entry, since);
    X509_CRL_add0_revoked(list, entry);
    set_name(X509_CRL_get_issuer(list), AUTHORITY);
    X509_CRL_set1_lastUpdate(list, since);
    X509_CRL_sign(list, signer, NULL);
    PEM_write_bio_X509_CRL(out, list);
    ASN1_TIME_free(since);
    ASN1_INTEGER_free(serial);
    X509_CRL_free(list);
    EVP_PKEY_free(signer);
}

static uint64_t read_file(void *ctx, const char *path, struct buf *text)
{
    const struct sim_node *n = ctx;
    const bool own = strcmp(path, "/tls/own") == 0;

    if (text) {
        BIO *out = BIO_new(BIO_s_mem());
        char *octets;
        long len;

        if (strcmp(path, "/tls/lists") == 0)
            put_list(out);
        else
            put_certificate(out, own ? n->name : AUTHORITY, own ? n->certificate : SIM_GOOD);
        len = BIO_get_mem_data(out, &octets);
        buf_append(text, octets, (size_t)len);
        BIO_free(out);
    }
    return own ? n->renewals : 0;
}

void sim_pki_install(struct sim_node *n, enum sim_certificate how)
{
    n->certificate = how;
    n->renewals++;
    for (unsigned i = 0; i < SIM_HOSTS; i++)
        sim_host_files(n->host[i], read_file, n);
}

void sim_pki_replace(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_node *n = sim_named(w, e, "node");

    if (n)
        sim_pki_install(n, (enum sim_certificate)((uint64_t)sim_get(e, "how") % SIM_CERTIFICATES));
}

/* ---- the sites ------------------------------------------------------------------------------- */

static bool is_kind(const struct sim_entry *e, const char *kind)
{
    return !e->off && strcmp(e->kind->name, kind) == 0;
}

static bool calls_with_tls(const struct sim_plan *plan, int caller, int called)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i];

        if (is_kind(e, "tls") && sim_get(e, "a") == caller && sim_get(e, "b") == called)
            return true;
    }
    return false;
}

bool sim_pki_is_strong(const struct sim_plan *plan, int a, int b)
{
    for (size_t i = 0; i < plan->count; i++) {
        const struct sim_entry *e = &plan->entry[i], *link;

        if (!is_kind(e, "strong"))
            continue;
        link = sim_site_link(plan, (int)sim_get(e, "a"), (int)sim_get(e, "b"));
        if (link && link == sim_site_link(plan, a, b))
            return sim_get(link, "mode") < CONF_1984 && sim_get(link, "back") < CONF_1984;
    }
    return false;
}

const char *sim_pki_stack(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (is_kind(&plan->entry[i], "tls") || is_kind(&plan->entry[i], "strong"))
            return ", tls: optional, certificate: /tls/own, trust-anchors: /tls/anchors, "
                   "revocation-lists: /tls/lists";
    }
    return "";
}

/* The TLS policy of the connector: 0 for off, 1 for outgoing, 2 for required. */
static int strictness(const struct sim_plan *plan, int node, int peer)
{
    if (!calls_with_tls(plan, node, peer))
        return 0;
    return calls_with_tls(plan, peer, node) ? 2 : 1;
}

const char *sim_pki_connector(const struct sim_plan *plan, int node, int peer)
{
    static const char *const lines[] = {"", "    tls: outgoing,\n", "    tls: required,\n"};

    return lines[strictness(plan, node, peer)];
}

/* ---- the invariants -------------------------------------------------------------------------- */

static bool is_good(const X509 *certificate)
{
    return certificate && ASN1_INTEGER_get(X509_get0_serialNumber(certificate)) == SIM_GOOD;
}

static void judge(const struct sim_node *n, const struct x400_assoc *a)
{
    const char *name = conf_dn_leaf(a->connector->base.dn);
    const int peer = *name == 'N' ? (int)strtol(name + 1, NULL, 10) : 0;
    const X509 *shown =
        a->tcp_link.tls ? tls_bundle_certificate(tls_peer(a->tcp_link.tls), 0) : NULL;

    if (!shown && calls_with_tls(n->world->plan, a->initiator ? n->number : peer,
                                 a->initiator ? peer : n->number))
        sim_violated(n->world, "encrypted", 0, "%s talks to %s in the clear", n->name, name);
    if (sim_pki_is_strong(n->world->plan, n->number, peer) &&
        !is_good(tls_bundle_certificate(a->signer, 0)))
        sim_violated(n->world, "signed", 0, "%s has no well signed bind of %s", n->name, name);
    if (shown && !is_good(shown))
        sim_violated(n->world, "certified", 0, "%s accepts a bad certificate of %s", n->name, name);
}

void sim_pki_watch(const struct sim_node *n, int64_t association)
{
    LIST_EACH(it, &n->x400->associations)
    {
        const struct x400_assoc *a = LIST_ITEM(it, struct x400_assoc, link);

        if (a->number == association)
            judge(n, a);
    }
}

/* Only its peers know which name they expect. */
void sim_pki_taken_into_use(struct sim_node *n)
{
    if (n->uses_good_certificate && n->certificate != SIM_GOOD && n->certificate != SIM_MISNAMED)
        sim_violated(n->world, "tried-first", 0, "%s gives up a good certificate for a bad one",
                     n->name);
    n->uses_good_certificate = n->certificate == SIM_GOOD;
}

/* ---- plans ----------------------------------------------------------------------------------- */

static void add_direction(struct sim_plan *plan, size_t link, const char *caller,
                          const char *called)
{
    struct sim_entry *e = sim_plan_add(plan, 0, "tls");

    *sim_arg(e, "a") = sim_get(&plan->entry[link], caller);
    *sim_arg(e, "b") = sim_get(&plan->entry[link], called);
}

/* Not where clocks are set: they stay wrong, and no token would pass. */
static void add_strong_binds(struct sim_plan *plan, struct sim_rng *rng)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (is_kind(&plan->entry[i], "clock"))
            return;
    }
    for (size_t i = 0, count = plan->count; i < count; i++) {
        struct sim_entry *e;

        if (!is_kind(&plan->entry[i], "link") || !sim_rng_percent(rng, 70))
            continue;
        e = sim_plan_add(plan, 0, "strong");
        *sim_arg(e, "a") = sim_get(&plan->entry[i], "a");
        *sim_arg(e, "b") = sim_get(&plan->entry[i], "b");
    }
}

/* A node holds a forged or revoked certificate back. Its peers see one only after a start. */
static void add_renewal(struct sim_plan *plan, struct sim_rng *rng, int64_t span)
{
    const int64_t at = sim_rng_between(rng, 0, span);
    const int64_t node = sim_rng_between(rng, 1, sim_site_nodes(plan));
    const int64_t how = sim_rng_between(rng, 0, SIM_CERTIFICATES - 1);
    struct sim_entry *e = sim_plan_add(plan, at, "certificate");

    *sim_arg(e, "node") = node;
    *sim_arg(e, "how") = how;
    if (how < SIM_FORGED)
        return;
    e = sim_plan_add(plan, at + HELD_BACK_MS, "stop");
    *sim_arg(e, "node") = node;
    *sim_arg(e, "down") = 1;
}

void sim_pki_generate(struct sim_plan *plan, int64_t span, bool faults)
{
    struct sim_rng rng = sim_rng_make(plan->seed, PURPOSE);

    if (!sim_rng_percent(&rng, PERCENT_OF_PLANS))
        return;
    for (size_t i = 0, count = plan->count; i < count; i++) {
        if (is_kind(&plan->entry[i], "link") && sim_rng_percent(&rng, 70))
            add_direction(plan, i, "a", "b");
        if (is_kind(&plan->entry[i], "link") && sim_rng_percent(&rng, 70))
            add_direction(plan, i, "b", "a");
        if (is_kind(&plan->entry[i], "collect"))
            faults = false; /* blocks after refused calls outlast what "collected" allows */
    }
    for (int64_t n = faults ? sim_rng_between(&rng, 0, 5) : 0; n; n--)
        add_renewal(plan, &rng, span);
    add_strong_binds(plan, &rng);
}
