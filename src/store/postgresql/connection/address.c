/* SPDX-License-Identifier: Apache-2.0 */
/* Takes our parameter "schema" out of the address of a database, looks up libpq's parameters in it,
 * and prints an address for messages without its password. */
#include "store/postgresql/connection/address.h"

#include "base/buf.h"
#include "base/error.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Only names that mean the same in SQL with and without quotes are allowed. */
static bool is_schema_name(const char *name, size_t len)
{
    return len > 0 && len <= PG_SCHEMA_NAME_MAX && *name >= 'a' && strncmp(name, "pg_", 3) != 0 &&
           strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789_") == len;
}

/* The '?' or '&' before our parameter, or NULL. */
static char *find_schema(char *uri, const char *key)
{
    char *at = strchr(uri, '?');

    while (at && strncmp(at + 1, key, strlen(key)) != 0)
        at = strchr(at + 1, '&');
    return at;
}

int pg_split_address(const char *address, struct pg_address *out)
{
    static const char key[] = "schema=";
    const char *name;
    size_t len;
    char *at;

    *out = (struct pg_address){strdup(address), PG_DEFAULT_SCHEMA};
    if (!out->uri)
        return X4_ENOMEM;
    at = find_schema(out->uri, key);
    if (!at)
        return X4_OK;
    name = at + 1 + strlen(key);
    len = strcspn(name, "&");
    if (!is_schema_name(name, len)) {
        free(out->uri);
        out->uri = NULL;
        return X4_ECONFIG;
    }
    snprintf(out->schema, sizeof(out->schema), "%.*s", (int)len, name);
    if (name[len])
        memmove(at + 1, name + len + 1, strlen(name + len));
    else
        *at = '\0';
    return X4_OK;
}

const char *pg_option(const PQconninfoOption *options, const char *keyword)
{
    for (; options->keyword; options++)
        if (options->val && strcmp(options->keyword, keyword) == 0)
            return options->val;
    return "";
}

/* libpq has a list of hosts, and either one port for all or a list of those, with gaps. */
static void print_servers(const PQconninfoOption *options, struct buf *out)
{
    const char *host = pg_option(options, "host");
    const char *port = pg_option(options, "port");

    if (*host == '/')
        return;
    while (*host) {
        const size_t len = strcspn(host, ",");
        const size_t digits = strspn(port, "0123456789");
        const bool has_port = digits > 0 && digits == strcspn(port, ",");
        const bool needs_brackets = has_port && memchr(host, ':', len);

        buf_printf(out, "%s%.*s%s", needs_brackets ? "[" : "", (int)len, host,
                   needs_brackets ? "]" : "");
        if (has_port)
            buf_printf(out, ":%.*s", (int)digits, port);
        host += len;
        if (*host)
            buf_u8(out, (uint8_t)*host++);
        if (strchr(port, ','))
            port = strchr(port, ',') + 1;
    }
}

/* An address with an unescaped '/' or '@' in its password is refused, because parts of the password
 * would count as host or database, and be shown. libpq's error messages quote the address, so they
 * are not passed on. */
int pg_describe(const char *address, char *text, size_t size)
{
    struct pg_address split;
    const int rc = pg_split_address(address, &split);
    PQconninfoOption *options = rc ? NULL : PQconninfoParse(split.uri, NULL);
    const char *slashes = strstr(address, "//");
    const char *at = strrchr(address, '@');
    const bool good = options && slashes && (!at || at == strpbrk(slashes + 2, "@/?"));
    const bool is_default = strcmp(split.schema, PG_DEFAULT_SCHEMA) == 0;
    struct buf servers;

    buf_init(&servers, SIZE_MAX); /* the address limits it */
    if (good)
        print_servers(options, &servers);
    if (good)
        snprintf(text, size, "postgresql://%s/%s%s%s", buf_cstr(&servers) ? buf_cstr(&servers) : "",
                 pg_option(options, "dbname"),
                 is_default ? "" : "?schema=", is_default ? "" : split.schema);
    else if (rc == X4_ECONFIG)
        snprintf(text, size,
                 "invalid schema name: expected up to %d characters (a-z, 0-9, _), starting with a "
                 "letter and not with pg_",
                 PG_SCHEMA_NAME_MAX);
    else
        snprintf(text, size,
                 "must have the form postgresql://USER@HOST:PORT,HOST:PORT/DATABASE?NAME=VALUE "
                 "with libpq parameters; encode @ / ? & %% in values as %%XX");
    PQconninfoFree(options);
    free(split.uri);
    buf_free(&servers);
    return good ? X4_OK : X4_ECONFIG;
}

void pg_parameter(const char *address, const char *keyword, char *text, size_t size)
{
    struct pg_address split;
    PQconninfoOption *options =
        pg_split_address(address, &split) ? NULL : PQconninfoParse(split.uri, NULL);
    const char *value = NULL;

    for (const PQconninfoOption *o = options; o && o->keyword; o++) {
        if (strcmp(o->keyword, keyword) == 0)
            value = o->val || !o->envvar ? o->val : getenv(o->envvar);
    }
    snprintf(text, size, "%s", value ? value : "");
    PQconninfoFree(options);
    free(split.uri);
}
