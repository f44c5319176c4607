/* SPDX-License-Identifier: Apache-2.0 */
/* Connects, binds and searches with libldap (session.h). */
#include "ldap/session.h"

#include "base/words.h"
#include "conf/directory/directory.h"
#include "conf/node/keys.h"
#include "conf/schema/values.h"
#include "net/dead_peer.h"
#include "text/caseless.h"
#include "text/control.h"
#include "text/utf8.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <ldap.h>
#include <stdlib.h>
#include <sys/time.h>

/* Each value and each answer counts as some octets more, so that empty ones reach the limit too. */
enum { PAGE = 500, READ_MAX = 8 * CONF_FILE_MAX, VALUE_COST = 100, ANSWER_COST = 4096, GUID = 16 };

/* The library is not linked, because its names begin with ber_ like those of our own codec. */
/* clang-format off */
#define FUNCTIONS(X)                                                                               \
    X(ldap_initialize) X(ldap_set_option) X(ldap_get_option) X(ldap_connect) X(ldap_install_tls)   \
    X(ldap_start_tls_s) X(ldap_sasl_bind_s) X(ldap_unbind_ext) X(ldap_err2string) X(ldap_memfree)  \
    X(ldap_url_parse) X(ldap_free_urldesc) X(ldap_search_ext_s) X(ldap_parse_result) X(ber_free)   \
    X(ldap_first_entry) X(ldap_next_entry) X(ldap_get_dn_ber) X(ldap_get_attribute_ber)            \
    X(ldap_create_page_control) X(ldap_parse_pageresponse_control) X(ldap_control_find)            \
    X(ldap_control_free) X(ldap_controls_free) X(ldap_msgfree) X(ldap_dn_normalize)
/* clang-format on */

static struct {
#define POINTER(name) __typeof__(name) *(name);
    FUNCTIONS(POINTER)
} lib;

const char *ldap_session_start(void)
{
    void *library;

    setenv("LDAPNOINIT", "1", 1); /* An ldap.conf could turn the check of certificates off. */
    library = dlopen("libldap.so.2", RTLD_NOW);
    library = library ? library : dlopen("libldap-2.5.so.0", RTLD_NOW);
#define FIND(name) &&(*(void **)&lib.name = dlsym(library, #name))
    if (!(library FUNCTIONS(FIND)))
        return "libldap 2.5 or later is not installed";
    /* The first call sets the library up, which is not safe among threads. */
    lib.ldap_get_option(NULL, LDAP_OPT_PROTOCOL_VERSION, &(int){0});
    return NULL;
}

/* Makes our error of libldap's result, and the words for it. */
static int judge(struct ldap_session *s, int result, const char *step)
{
    char *more = NULL;

    if (result == LDAP_SUCCESS)
        return X4_OK;
    if (s->ld)
        lib.ldap_get_option(s->ld, LDAP_OPT_DIAGNOSTIC_MESSAGE, (void *)&more);
    snprintf(s->why, sizeof(s->why), "%.200s: %.400s: %.80s%s%.200s", s->url, step,
             lib.ldap_err2string(result), more && *more ? "; " : "", more ? more : "");
    lib.ldap_memfree(more);
    if (result == LDAP_NO_SUCH_OBJECT || result == LDAP_REFERRAL)
        return X4_ENOTFOUND;
    if (result == LDAP_X_CONNECTING)
        return X4_EBUSY;
    return result == LDAP_INVALID_CREDENTIALS ? X4_EINVAL : X4_ENET;
}

/* ---- connecting ------------------------------------------------------------------------------ */

/* Older versions of libldap limit a handshake's time only in their asynchronous mode. Newer ones do
 * so only outside it, and in it return with the handshake unfinished, by which we tell them apart.
 */
static _Atomic bool is_newer_library;

static int start_tls(struct ldap_session *s, bool at_once)
{
    if (lib.ldap_set_option(s->ld, LDAP_OPT_X_TLS_REQUIRE_CERT, &(int){LDAP_OPT_X_TLS_DEMAND}) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_X_TLS_CACERTFILE, s->trust_anchors) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_X_TLS_NEWCTX, &(int){0}))
        return judge(s, LDAP_LOCAL_ERROR, "reading trust-anchors");
    return judge(s, at_once ? lib.ldap_install_tls(s->ld) : lib.ldap_start_tls_s(s->ld, NULL, NULL),
                 "no TLS with a certificate for this name that trust-anchors vouches for");
}

/* On a blocking socket libldap would wait for ever within a handshake or an answer. */
static int unblock(struct ldap_session *s)
{
    int fd = -1;

    if (lib.ldap_get_option(s->ld, LDAP_OPT_DESC, &fd) || fcntl(fd, F_SETFL, O_NONBLOCK))
        return LDAP_LOCAL_ERROR;
    return lib.ldap_set_option(s->ld, LDAP_OPT_CONNECT_ASYNC, is_newer_library ? NULL : &(int){1});
}

/* If libldap connected without blocking, it would try only the first address of a host. */
static int connect_to(struct ldap_session *s, const char *host, int port)
{
    const struct timeval patience = {s->patience_s};
    char url[CONF_DN_MAX];
    int result, fd = -1;

    snprintf(url, sizeof(url), strchr(host, ':') ? "ldap://[%s]:%d" : "ldap://%s:%d", host, port);
    if (lib.ldap_initialize(&s->ld, url) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_PROTOCOL_VERSION, &(int){LDAP_VERSION3}) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_REFERRALS, LDAP_OPT_OFF) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_NETWORK_TIMEOUT, &patience) ||
        lib.ldap_set_option(s->ld, LDAP_OPT_TIMEOUT, &patience))
        return LDAP_LOCAL_ERROR;
    result = lib.ldap_connect(s->ld);
    if (result)
        return result;
    lib.ldap_get_option(s->ld, LDAP_OPT_DESC, &fd);
    net_keep_alive_unwatched(fd);
    return unblock(s);
}

static int open_once(struct ldap_session *s, const char *dn, const char *password)
{
    struct berval secret = {strlen(password), (char *)(uintptr_t)password};
    LDAPURLDesc *url = NULL;
    const int is_ldaps =
        lib.ldap_url_parse(s->url, &url) ? -1 : words_index("ldap|ldaps", url->lud_scheme);
    int error;

    if (is_ldaps < 0 || !url->lud_host)
        error = judge(s, LDAP_PARAM_ERROR, "a server is written like ldaps://dc1.example.com");
    else if (!s->trust_anchors &&
             (is_ldaps || !conf_is_address(url->lud_host) || !conf_is_local(url->lud_host)))
        error = judge(s, LDAP_CONFIDENTIALITY_REQUIRED, "trust-anchors is missing");
    else if (dn && !*password) /* Servers take that for an anonymous bind, and answer success. */
        error = judge(s, LDAP_INVALID_CREDENTIALS, "the password is empty");
    else
        error = judge(s, connect_to(s, url->lud_host, url->lud_port), "connecting");
    lib.ldap_free_urldesc(url);
    if (!error && s->trust_anchors)
        error = start_tls(s, is_ldaps);
    if (!error) /* The handshake leaves the socket blocking. */
        error = judge(s, unblock(s), "connecting");
    if (error)
        return error;
    return judge(s, lib.ldap_sasl_bind_s(s->ld, dn, LDAP_SASL_SIMPLE, &secret, NULL, NULL, NULL),
                 "binding");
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

/* One line of valid UTF-8, so that no value can spoil a sheet. A GUID reads as Windows shows it. */
static json_t *text_of(struct ldap_session *s, const char *attribute, const struct berval *value)
{
    static const uint8_t order[GUID] = {3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15};
    struct slice rest = slice_make(value->bv_val, value->bv_len);
    const bool is_guid = rest.len == GUID && strstr(attribute, "guid");
    struct buf text;
    json_t *json;

    s->octets += rest.len + VALUE_COST;
    buf_init(&text, CONF_FILE_MAX);
    for (size_t i = 0; is_guid && i < GUID; i++)
        buf_printf(&text, "%s%02x", i >= 4 && i <= 10 && i % 2 == 0 ? "-" : "", rest.p[order[i]]);
    while (!is_guid && rest.len) {
        const uint32_t code = utf8_next(&rest);

        utf8_put(text_is_control(code) ? ' ' : code, &text);
    }
    json = text.error ? NULL : json_string(buf_cstr(&text));
    buf_free(&text);
    return json;
}

/* Active Directory gives many values in parts, such as "member;range=0-1499". Until one ends in
 * "*", the attribute is a key of `unfinished`. */
static int add_values(struct ldap_session *s, LDAPMessage *message, json_t *entry,
                      json_t *unfinished)
{
    struct berval name, *values = NULL;
    BerElement *ber = NULL;
    bool failed = !message || lib.ldap_get_dn_ber(s->ld, message, &ber, &name) ||
                  json_object_set_new(entry, "dn", text_of(s, "dn", &name));

    while (!failed && !(failed = lib.ldap_get_attribute_ber(s->ld, message, ber, &name, &values)) &&
           name.bv_val) {
        char type[CONF_DN_MAX + 1], *range;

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

static int ask(struct ldap_session *s, const struct ldap_query *q, LDAPControl *page,
               LDAPMessage **answer)
{
    s->octets += ANSWER_COST;
    if (s->octets > READ_MAX)
        return LDAP_RESULTS_TOO_LARGE;
    return lib.ldap_search_ext_s(s->ld, q->base, q->filter ? LDAP_SCOPE_SUBTREE : LDAP_SCOPE_BASE,
                                 q->filter, (char **)(uintptr_t)q->attributes, 0,
                                 (LDAPControl *[]){page, NULL}, NULL, NULL, 0, answer);
}

static int add_entry(struct ldap_session *s, LDAPMessage *message, json_t *entries)
{
    json_t *entry = json_object(), *unfinished = json_object();
    int result = json_array_append_new(entries, entry) ? LDAP_NO_MEMORY
                                                       : add_values(s, message, entry, unfinished);

    while (!result && json_object_size(unfinished)) {
        const char *type = json_object_iter_key(json_object_iter(unfinished));
        const json_t *values = json_object_get(entry, type);
        const size_t had = json_array_size(values);
        char rest[2 * CONF_DN_MAX];
        const struct ldap_query query = {x4_json_text(entry, "dn"), NULL,
                                         (const char *[]){rest, NULL}};
        LDAPMessage *answer = NULL;

        snprintf(rest, sizeof(rest), "%s;range=%zu-*", type, had);
        if (ask(s, &query, NULL, &answer) ||
            add_values(s, lib.ldap_first_entry(s->ld, answer), entry, unfinished) ||
            json_array_size(values) == had)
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
    LDAPControl *page = NULL, **controls = NULL;
    LDAPMessage *answer = NULL;
    int result = q->filter ? lib.ldap_create_page_control(s->ld, PAGE, cookie, 0, &page) : 0;

    lib.ldap_memfree(cookie->bv_val);
    *cookie = (struct berval){0};
    if (!result)
        result = ask(s, q, page, &answer);
    lib.ldap_control_free(page);
    if (!result && !q->filter && !lib.ldap_first_entry(s->ld, answer))
        result = LDAP_NO_SUCH_OBJECT; /* An access rule hides it. */
    if (!result)
        result = lib.ldap_parse_result(s->ld, answer, NULL, NULL, NULL, NULL, &controls, 0);
    if (!result && (page = lib.ldap_control_find(LDAP_CONTROL_PAGEDRESULTS, controls, NULL)))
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
    return judge(s, result, query->base);
}

int ldap_session_check_key(struct ldap_session *s, const char *dn, const char *attribute,
                           const char *key)
{
    const char *usual[] = {"entryUUID", "objectGUID", NULL}, *chosen[] = {attribute, NULL}, *name;
    const struct ldap_query query = {dn, NULL, attribute ? chosen : usual};
    json_t *entries = json_array(), *wanted = json_string(key), *values;
    int error = ldap_session_search(s, &query, entries) == X4_ENET ? X4_ENET : X4_EINVAL;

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
