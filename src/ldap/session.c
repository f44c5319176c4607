/* SPDX-License-Identifier: Apache-2.0 */
/* Connects, binds and searches with libldap (session.h). */
#include "ldap/session.h"

#include "base/words.h"
#include "conf/directory/directory.h"
#include "conf/node/keys.h"
#include "conf/schema/values.h"
#include "ldap/certificate.h"
#include "os/net/dead_peer.h"
#include "text/caseless.h"
#include "text/control.h"
#include "text/utf8.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <ldap.h>
#include <stdlib.h>
#include <sys/time.h>

/* Each value and response adds a fixed overhead to the byte count, so that an endless stream of
 * empty responses also reaches READ_MAX. */
enum { PAGE = 500, READ_MAX = 8 * CONF_FILE_MAX, VALUE_COST = 100, ANSWER_COST = 4096, GUID = 16 };

/* libldap is loaded with dlopen(), because its ber_* symbols would clash with our BER codec. */
/* clang-format off */
#define FUNCTIONS(X)                                                                               \
    X(ldap_initialize) X(ldap_set_option) X(ldap_get_option) X(ldap_connect) X(ldap_install_tls)   \
    X(ldap_start_tls_s) X(ldap_sasl_bind) X(ldap_unbind_ext) X(ldap_err2string) X(ldap_memfree)    \
    X(ldap_url_parse) X(ldap_free_urldesc) X(ldap_search_ext_s) X(ldap_parse_result) X(ber_free)   \
    X(ldap_first_entry) X(ldap_next_entry) X(ldap_get_dn_ber) X(ldap_get_attribute_ber)            \
    X(ldap_create_page_control) X(ldap_parse_pageresponse_control) X(ldap_control_find)            \
    X(ldap_control_free) X(ldap_controls_free) X(ldap_msgfree) X(ldap_dn_normalize)                \
    X(ldap_result) X(ldap_parse_passwordpolicy_control) X(ldap_passwordpolicy_err2txt)
/* clang-format on */

static struct {
#define POINTER(name) typeof(name) *(name);
    FUNCTIONS(POINTER)
} lib;

const char *ldap_session_start(void)
{
    void *library;

    setenv("LDAPNOINIT", "1", 1); /* Ignore ldap.conf, which could disable certificate checks. */
    library = dlopen("libldap.so.2", RTLD_NOW);
    if (!library)
        library = dlopen("libldap-2.5.so.0", RTLD_NOW);
#define FIND(name) &&(*(void **)&lib.name = dlsym(library, #name))
    if (!(library FUNCTIONS(FIND)))
        return "libldap 2.5 or later is not installed";
    /* Trigger the library's initialization now, because it is not thread-safe. */
    lib.ldap_get_option(NULL, LDAP_OPT_PROTOCOL_VERSION, &(int){0});
    return NULL;
}

static int error_of(int result)
{
    switch (result) {
    case LDAP_NO_SUCH_OBJECT:
    case LDAP_INVALID_DN_SYNTAX:
    case LDAP_FILTER_ERROR:
    case LDAP_REFERRAL: return X4_ENOTFOUND;
    case LDAP_X_CONNECTING: return X4_EBUSY;
    case LDAP_INVALID_CREDENTIALS: return X4_EINVAL;
    case LDAP_CONSTRAINT_VIOLATION:
    case LDAP_INAPPROPRIATE_AUTH:
    case LDAP_INSUFFICIENT_ACCESS:
    case LDAP_UNWILLING_TO_PERFORM: return X4_EDENIED;
    default: return X4_ENET;
    }
}

/* Converts libldap's result to our error value, and describes a failure in s->why. */
static int check_result(struct ldap_session *s, int result, const char *step)
{
    char *more = NULL;

    if (result == LDAP_SUCCESS)
        return X4_OK;
    if (s->ld)
        lib.ldap_get_option(s->ld, LDAP_OPT_DIAGNOSTIC_MESSAGE, (void *)&more);
    snprintf(s->why, sizeof(s->why), "%.200s: %.400s: %.80s%s%.200s", s->url, step,
             lib.ldap_err2string(result), more && *more ? "; " : "", more ? more : "");
    lib.ldap_memfree(more);
    return error_of(result);
}

/* ---- connecting ------------------------------------------------------------------------------ */

/* Older versions of libldap apply a TLS handshake timeout only in asynchronous mode, and newer
 * versions only in synchronous mode. A newer version is detected when it returns in asynchronous
 * mode with the handshake unfinished. */
static _Atomic bool is_newer_library;

static int start_tls(struct ldap_session *s, bool is_implicit_tls, int verify_mode)
{
    if (lib.ldap_set_option(s->ld, LDAP_OPT_X_TLS_REQUIRE_CERT, &verify_mode) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_X_TLS_CACERTFILE, s->trust_anchors) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_X_TLS_NEWCTX, &(int){0}))
        return LDAP_LOCAL_ERROR;
    return is_implicit_tls ? lib.ldap_install_tls(s->ld) : lib.ldap_start_tls_s(s->ld, NULL, NULL);
}

/* With a blocking socket, libldap could hang for ever in the middle of a handshake or response. */
static int set_nonblocking(struct ldap_session *s)
{
    int fd = -1;

    if (lib.ldap_get_option(s->ld, LDAP_OPT_DESC, &fd) || fcntl(fd, F_SETFL, O_NONBLOCK))
        return LDAP_LOCAL_ERROR;
    return lib.ldap_set_option(s->ld, LDAP_OPT_CONNECT_ASYNC, is_newer_library ? NULL : &(int){1});
}

/* If libldap connected without blocking, it would try only the first address of a host. */
static int connect_to(struct ldap_session *s, const char *host, int port)
{
    const struct timeval timeout = {s->patience_s};
    char url[CONF_DN_MAX];
    int fd = -1;
    int result;

    snprintf(url, sizeof(url), strchr(host, ':') ? "ldap://[%s]:%d" : "ldap://%s:%d", host, port);
    if (lib.ldap_initialize(&s->ld, url) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_PROTOCOL_VERSION, &(int){LDAP_VERSION3}) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_REFERRALS, LDAP_OPT_OFF) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_NETWORK_TIMEOUT, &timeout) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_TIMEOUT, &timeout))
        return LDAP_LOCAL_ERROR;
    result = lib.ldap_connect(s->ld);
    if (result)
        return result;
    lib.ldap_get_option(s->ld, LDAP_OPT_DESC, &fd);
    net_keep_alive_unwatched(fd, net_timing_for(NET_DEAD_MS));
    return set_nonblocking(s);
}

/* libldap discards a certificate that it rejects. So a second connection fetches it without
 * checking it, and is closed before anything else is sent. */
static void explain_certificate(const struct ldap_session *s, const LDAPURLDesc *url, bool is_ldaps,
                                struct buf *why)
{
    struct ldap_session probe = {s->url, s->trust_anchors, s->patience_s};
    struct berval der = {0};

    if (connect_to(&probe, url->lud_host, url->lud_port) == LDAP_SUCCESS &&
        start_tls(&probe, is_ldaps, LDAP_OPT_X_TLS_NEVER) == LDAP_SUCCESS)
        lib.ldap_get_option(probe.ld, LDAP_OPT_X_TLS_PEERCERT, &der);
    if (der.bv_len)
        ldap_explain_certificate(slice_make(der.bv_val, der.bv_len), url->lud_host,
                                 s->trust_anchors, why);
    lib.ldap_memfree(der.bv_val);
    ldap_session_close(&probe);
}

static int secure(struct ldap_session *s, const LDAPURLDesc *url, bool is_ldaps)
{
    const int result = start_tls(s, is_ldaps, LDAP_OPT_X_TLS_DEMAND);
    const int error =
        check_result(s, result, is_ldaps ? "TLS handshake failed" : "StartTLS failed");
    struct buf why;

    if (!error || error == X4_EBUSY)
        return error;
    buf_init(&why, CONF_FILE_MAX);
    if (!ldap_explain_anchors(s->trust_anchors, &why) && result == LDAP_CONNECT_ERROR)
        explain_certificate(s, url, is_ldaps, &why);
    if (why.len)
        snprintf(s->why, sizeof(s->why), "%.200s: cannot establish TLS: %.*s", s->url,
                 SLICE_ARG(slice_sub(buf_view(&why), 0, sizeof(s->why) / 2)));
    buf_free(&why);
    return X4_ENET;
}

/* ---- binding --------------------------------------------------------------------------------- */

/* Active Directory answers every refusal with "invalid credentials", and adds a Windows error code
 * to the diagnostic message. */
static const char *cause_in_diagnostic(const char *diagnostic)
{
    static const struct {
        const char *code, *cause;
    } causes[] = {
        {"data 530,", "the user may not log on at this time"},
        {"data 531,", "the user may not log on from this host"},
        {"data 532,", "the password has expired"},
        {"data 533,", "the account is disabled"},
        {"data 52f,", "an account restriction forbids this kind of logon"},
        {"data 701,", "the account has expired"},
        {"data 773,", "the password must be changed"},
        {"data 775,", "the account is locked out"},
    };

    for (size_t i = 0; diagnostic && i < sizeof(causes) / sizeof(causes[0]); i++) {
        if (strstr(diagnostic, causes[i].code))
            return causes[i].cause;
    }
    return NULL;
}

/* OpenLDAP's ppolicy gives the cause in a control. After a password reset the bind succeeds, but
 * the session may only change the password. */
static const char *cause_in_controls(struct ldap_session *s, int result, LDAPControl **controls)
{
    LDAPControl *policy =
        lib.ldap_control_find(LDAP_CONTROL_PASSWORDPOLICYRESPONSE, controls, NULL);
    LDAPPasswordPolicyError error = PP_noError;

    if (!policy || lib.ldap_parse_passwordpolicy_control(s->ld, policy, NULL, NULL, &error))
        return NULL;
    if (error == PP_noError)
        return NULL;
    if (result == LDAP_SUCCESS && error != PP_changeAfterReset)
        return NULL;
    return lib.ldap_passwordpolicy_err2txt(error);
}

/* Returns true if the server gives a reason other than a wrong password ("data 52e" in Active
 * Directory). */
static bool has_other_cause(const char *diagnostic)
{
    return diagnostic && *diagnostic && !strstr(diagnostic, "data 52e,");
}

static int check_bind_response(struct ldap_session *s, LDAPMessage *answer)
{
    LDAPControl **controls = NULL;
    char *diagnostic = NULL;
    const char *cause;
    int result, error;

    if (lib.ldap_parse_result(s->ld, answer, &result, NULL, &diagnostic, NULL, &controls, 0))
        return check_result(s, LDAP_DECODING_ERROR, "binding");
    error = check_result(s, result, "binding");
    cause = error ? cause_in_diagnostic(diagnostic) : NULL;
    if (!cause)
        cause = cause_in_controls(s, result, controls);
    if (cause) {
        snprintf(s->why, sizeof(s->why), "%.200s rejected the user: %s", s->url, cause);
        error = X4_EDENIED;
    } else if (error == X4_EINVAL && has_other_cause(diagnostic)) {
        error = X4_EDENIED;
    }
    lib.ldap_controls_free(controls);
    lib.ldap_memfree(diagnostic);
    return error;
}

/* Binds asynchronously, because libldap's synchronous bind discards the response controls. */
static int bind_as(struct ldap_session *s, const char *dn, const char *password)
{
    char oid[] = LDAP_CONTROL_PASSWORDPOLICYREQUEST;
    LDAPControl policy = {.ldctl_oid = oid};
    struct berval secret = {strlen(password), (char *)(uintptr_t)password};
    LDAPMessage *answer = NULL;
    int id, kind, error;
    int result = lib.ldap_sasl_bind(s->ld, dn, LDAP_SASL_SIMPLE, &secret,
                                    (LDAPControl *[]){&policy, NULL}, NULL, &id);

    if (result)
        return check_result(s, result, "binding");
    kind = lib.ldap_result(s->ld, id, LDAP_MSG_ALL, &(struct timeval){s->patience_s}, &answer);
    if (kind == LDAP_RES_BIND)
        error = check_bind_response(s, answer);
    else
        error = check_result(s, kind == 0 ? LDAP_TIMEOUT : LDAP_SERVER_DOWN, "binding");
    lib.ldap_msgfree(answer);
    return error;
}

/* Only ldap:// connections to a loopback address may be unencrypted. */
static bool requires_tls(const LDAPURLDesc *url, bool is_ldaps)
{
    return is_ldaps || !conf_is_address(url->lud_host) || !conf_is_local(url->lud_host);
}

static int open_once(struct ldap_session *s, const char *dn, const char *password)
{
    LDAPURLDesc *url = NULL;
    const int is_ldaps =
        lib.ldap_url_parse(s->url, &url) ? -1 : words_index("ldap|ldaps", url->lud_scheme);
    int error;

    if (is_ldaps < 0 || !url->lud_host)
        error = check_result(s, LDAP_PARAM_ERROR,
                             "expected a server URL such as ldaps://dc1.example.com");
    else if (!s->trust_anchors && requires_tls(url, is_ldaps))
        error = check_result(s, LDAP_CONFIDENTIALITY_REQUIRED, "trust-anchors is missing");
    else if (dn && !*password) /* Servers would accept an empty password as an anonymous bind. */
        error = check_result(s, LDAP_INVALID_CREDENTIALS, "the password is empty");
    else
        error = check_result(s, connect_to(s, url->lud_host, url->lud_port), "connecting");
    if (!error && s->trust_anchors)
        error = secure(s, url, is_ldaps);
    lib.ldap_free_urldesc(url);
    if (!error) /* The handshake leaves the socket blocking. */
        error = check_result(s, set_nonblocking(s), "connecting");
    return error ? error : bind_as(s, dn, password);
}

int ldap_session_open(struct ldap_session *s, const char *dn, const char *password)
{
    const int error = open_once(s, dn, password);

    if (error != X4_EBUSY)
        return error;
    is_newer_library = true;
    ldap_session_close(s);
    return open_once(s, dn, password);
}

void ldap_session_close(struct ldap_session *s)
{
    if (s->ld)
        lib.ldap_unbind_ext(s->ld, NULL, NULL);
    s->ld = NULL;
}

/* ---- searching ------------------------------------------------------------------------------- */

/* Formats a binary GUID as Windows displays it, with the first three groups byte-swapped. */
static void put_guid(const uint8_t guid[GUID], struct buf *out)
{
    static const uint8_t order[GUID] = {3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15};

    for (size_t i = 0; i < GUID; i++) {
        const bool starts_group = i >= 4 && i <= 10 && i % 2 == 0;

        buf_printf(out, "%s%02x", starts_group ? "-" : "", guid[order[i]]);
    }
}

/* Converts a value to a single line of valid UTF-8, so that it cannot corrupt the CSV file. */
static json_t *text_of(struct ldap_session *s, const char *attribute, const struct berval *value)
{
    struct slice rest = slice_make(value->bv_val, value->bv_len);
    const bool is_guid = rest.len == GUID && strstr(attribute, "guid");
    struct buf text;
    json_t *json;

    s->octets += rest.len + VALUE_COST;
    buf_init(&text, CONF_FILE_MAX);
    if (is_guid)
        put_guid(rest.p, &text);
    while (!is_guid && rest.len) {
        const uint32_t code = utf8_next(&rest);

        utf8_put(text_is_control(code) ? ' ' : code, &text);
    }
    json = text.error ? NULL : json_string(buf_cstr(&text));
    buf_free(&text);
    return json;
}

/* Active Directory returns large attributes in ranges, such as "member;range=0-1499". The attribute
 * is kept in `unfinished` until a range ends in "*". */
static int add_values(struct ldap_session *s, LDAPMessage *message, json_t *entry,
                      json_t *unfinished)
{
    struct berval name, *values = NULL;
    BerElement *ber = NULL;
    bool failed = !message || lib.ldap_get_dn_ber(s->ld, message, &ber, &name) ||
                  json_object_set_new(entry, "dn", text_of(s, "dn", &name));

    while (!failed) {
        char type[CONF_DN_MAX + 1], *range;

        failed = lib.ldap_get_attribute_ber(s->ld, message, ber, &name, &values) != LDAP_SUCCESS;
        if (failed || !name.bv_val)
            break;
        conf_dn_key(slice_make(name.bv_val, name.bv_len), type);
        range = strstr(type, ";range=");
        if (range) {
            *range++ = '\0';
            json_object_del(unfinished, type);
            failed = !strchr(range, '*') && json_object_set_new(unfinished, type, json_true());
        }
        if (!json_object_get(entry, type))
            json_object_set_new(entry, type, json_array());
        for (const struct berval *v = values; v && v->bv_val; v++)
            failed |= json_array_append_new(json_object_get(entry, type), text_of(s, type, v)) != 0;
        lib.ldap_memfree(values);
    }
    lib.ber_free(ber, 0);
    return failed ? LDAP_DECODING_ERROR : LDAP_SUCCESS;
}

static int send_search(struct ldap_session *s, const struct ldap_query *q, LDAPControl *page,
                       LDAPMessage **answer)
{
    static const int scopes[] = {[LDAP_ALL_LEVELS] = LDAP_SCOPE_SUBTREE,
                                 [LDAP_CHILDREN] = LDAP_SCOPE_ONELEVEL,
                                 [LDAP_ONLY_BASE] = LDAP_SCOPE_BASE};

    s->octets += ANSWER_COST;
    if (s->octets > READ_MAX)
        return LDAP_RESULTS_TOO_LARGE;
    return lib.ldap_search_ext_s(s->ld, q->base, q->filter ? scopes[q->depth] : LDAP_SCOPE_BASE,
                                 q->filter, (char **)(uintptr_t)q->attributes, 0,
                                 (LDAPControl *[]){page, NULL}, NULL, NULL, 0, answer);
}

static int add_entry(struct ldap_session *s, LDAPMessage *message, json_t *entries)
{
    json_t *entry = json_object();
    json_t *unfinished = json_object();
    int result = LDAP_NO_MEMORY;

    if (json_array_append_new(entries, entry) == 0)
        result = add_values(s, message, entry, unfinished);
    while (!result && json_object_size(unfinished)) {
        const char *type = json_object_iter_key(json_object_iter(unfinished));
        const json_t *values = json_object_get(entry, type);
        const size_t old_count = json_array_size(values);
        char rest[2 * CONF_DN_MAX];
        const struct ldap_query query = {x4_json_text(entry, "dn"), NULL,
                                         (const char *[]){rest, NULL}};
        LDAPMessage *answer = NULL;

        snprintf(rest, sizeof(rest), "%s;range=%zu-*", type, old_count);
        if (send_search(s, &query, NULL, &answer) ||
            add_values(s, lib.ldap_first_entry(s->ld, answer), entry, unfinished) ||
            json_array_size(values) == old_count)
            result = LDAP_MORE_RESULTS_TO_RETURN;
        lib.ldap_msgfree(answer);
    }
    json_decref(unfinished);
    return result;
}

/* RFC 2696. The cookie is empty before the first page and after the last. */
static int read_page(struct ldap_session *s, const struct ldap_query *q, struct berval *cookie,
                     json_t *entries)
{
    LDAPControl *page = NULL;
    LDAPControl **controls = NULL;
    LDAPMessage *answer = NULL;
    int result = q->filter ? lib.ldap_create_page_control(s->ld, PAGE, cookie, 0, &page) : 0;

    lib.ldap_memfree(cookie->bv_val);
    *cookie = (struct berval){0};
    if (!result)
        result = send_search(s, q, page, &answer);
    lib.ldap_control_free(page);
    if (!result && !q->filter && !lib.ldap_first_entry(s->ld, answer))
        result = LDAP_NO_SUCH_OBJECT; /* An access rule hides the entry. */
    if (!result)
        result = lib.ldap_parse_result(s->ld, answer, NULL, NULL, NULL, NULL, &controls, 0);
    page = result ? NULL : lib.ldap_control_find(LDAP_CONTROL_PAGEDRESULTS, controls, NULL);
    if (page)
        result = lib.ldap_parse_pageresponse_control(s->ld, page, &(ber_int_t){0}, cookie);
    for (LDAPMessage *m = result ? NULL : lib.ldap_first_entry(s->ld, answer); m && !result;
         m = lib.ldap_next_entry(s->ld, m))
        result = add_entry(s, m, entries);
    lib.ldap_controls_free(controls);
    lib.ldap_msgfree(answer);
    return result;
}

int ldap_session_search(struct ldap_session *s, const struct ldap_query *query, json_t *entries)
{
    struct berval cookie = {0};
    int result;

    do
        result = read_page(s, query, &cookie, entries);
    while (!result && cookie.bv_len);
    lib.ldap_memfree(cookie.bv_val);
    return check_result(s, result, query->base);
}

int ldap_session_search_url(struct ldap_session *s, const char *url, const char **attributes,
                            json_t *entries)
{
    LDAPURLDesc *parts = NULL;
    int error = X4_ENOTFOUND;

    if (lib.ldap_url_parse(url, &parts) == 0 && !(parts->lud_host && *parts->lud_host) &&
        parts->lud_dn) {
        struct ldap_query query = {
            parts->lud_dn, parts->lud_filter ? parts->lud_filter : "(objectClass=*)", attributes};

        if (parts->lud_scope == LDAP_SCOPE_ONELEVEL)
            query.depth = LDAP_CHILDREN;
        else if (parts->lud_scope <= LDAP_SCOPE_BASE)
            query.depth = LDAP_ONLY_BASE;
        error = ldap_session_search(s, &query, entries);
    }
    lib.ldap_free_urldesc(parts);
    return error;
}

int ldap_session_check_key(struct ldap_session *s, const char *dn, const char *attribute,
                           const char *key)
{
    const char *usual[] = {"entryUUID", "objectGUID", NULL};
    const char *chosen[] = {attribute, NULL};
    const char *name;
    const struct ldap_query query = {dn, NULL, attribute ? chosen : usual};
    json_t *entries = json_array();
    json_t *wanted = json_string(key);
    json_t *values;
    int error = ldap_session_search(s, &query, entries);

    if (error != X4_ENET && error != X4_EDENIED)
        error = X4_EINVAL;
    json_object_foreach(json_array_get(entries, 0), name, values)
    {
        if (json_equal(json_array_get(values, 0), wanted))
            error = X4_OK;
    }
    json_decref(wanted);
    json_decref(entries);
    return error;
}

const char *ldap_name_key(const char *dn, struct buf *out)
{
    char *normal = NULL;

    lib.ldap_dn_normalize(dn, LDAP_DN_FORMAT_LDAP, &normal, LDAP_DN_FORMAT_LDAPV3 | LDAP_DN_PRETTY);
    buf_reset(out);
    caseless_put(slice_str(normal ? normal : dn), out);
    lib.ldap_memfree(normal);
    return buf_cstr(out);
}
