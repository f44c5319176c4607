/* SPDX-License-Identifier: Apache-2.0 */
/* The file of a source, its searches, and the rows that its entries become (people.h). */
#include "ldap/people.h"

#include "conf/directory/directory.h"
#include "conf/node/keys.h"
#include "conf/sheet/cells.h"

#include <stdlib.h>

enum { NAMES_MAX = 4, DISABLED_IN_AD = 2 };
enum field {
    ID,
    NAME,
    LIST_NAME,
    DISPLAY_NAME,
    SURNAME,
    GIVEN_NAME,
    ADDRESSES,
    MEMBERS,
    OWNER,
    FIELDS
};

#define TITLES                                                                                     \
    "Obj-Class,key,Directory Name,display name,surname,given "                                     \
    "name,Proxy-Addresses,members,owner,role,ldap-dn\n"
#define FIELD(name, attributes) KEY(name, TEXTS, 1, NAMES_MAX, "[\"" attributes "\"]", "")
#define SCHEMA(key, name, list_name, display_name, addresses, members, owner)                      \
    {                                                                                              \
        FIELD("key", key), FIELD("name", name), FIELD("list-name", list_name),                     \
            FIELD("display-name", display_name), FIELD("surname", "sn"),                           \
            FIELD("given-name", "givenName"), FIELD("addresses", addresses),                       \
            FIELD("members", members), FIELD("owner", owner)                                       \
    }

static const char *const schema_names[] = {"openldap", "active-directory", NULL};
static const struct conf_attribute schemas[][FIELDS] = {
    SCHEMA("entryUUID", "uid", "cn", "cn", "textEncodedORAddress\",\"mail", "member", "owner"),
    SCHEMA("objectGUID", "sAMAccountName", "sAMAccountName", "displayName", "proxyAddresses",
           "member;range=0-*", "managedBy"),
};
static const struct conf_attribute top_keys[] = {
    NESTED("mailboxes"), /* These five are in the order of enum ldap_part. */
    NESTED("aliases"),
    NESTED("lists"),
    NESTED("roles"),
    NESTED("attributes"),
    NEEDED("source", IA5, 32, "a short name for this directory"),
    NEEDED("servers", TEXTS, 8, "such as ldaps://dc1.example.com"),
    {.name = "schema", .type = CONF_ENUM, .values = schema_names, .def = "\"openldap\""},
    PATH("trust-anchors", NULL),
    KEY("bind-dn", TEXT, 1, 1024, NULL, ""),
    PATH("password-file", NULL),
    KEY("site", TEXT, 1, CONF_DN_MAX, NULL, ""),
    KEY("timeout", INT, 1, 600, "30", "s"),
    KEY("alarm", INT, 1, INT32_MAX, "3600", "s"),
};
static const struct conf_attribute search_keys[] = {
    NEEDED("base", TEXT, 1024, "the entry below which is searched"),
    NEEDED("filter", TEXT, 4000, "such as (objectClass=person)"),
};
static const struct conf_attribute role_keys[] = {
    KEY("administrator", TEXT, 1, 1024, NULL, ""), /* The highest comes first. */
    KEY("operator", TEXT, 1, 1024, NULL, ""),
    KEY("viewer", TEXT, 1, 1024, NULL, ""),
};
static const struct conf_class top_class = CLASS("source", top_keys),
                               search_class = CLASS("search", search_keys),
                               role_class = CLASS("roles", role_keys),
                               schema_classes[] = {CLASS("attributes", schemas[0]),
                                                   CLASS("attributes", schemas[1])};

bool ldap_source_load(struct ldap_source *source, struct conf_errors *errors)
{
    struct conf_document file = {.root = NULL};
    const int error = conf_document_load(errors->file, &file, errors);
    const struct conf_spot spot = {errors, file.where};

    if (!error)
        source->top = conf_read_mapping(spot, &top_class, file.root);
    for (int i = 0; i < LDAP_PARTS && !error && !errors->count; i++) {
        json_t *part = json_object_get(file.root, top_keys[i].name);
        const struct conf_class *class_ = i < LDAP_ROLES ? &search_class : &role_class;

        if (i == LDAP_ATTRIBUTES)
            class_ = &schema_classes[conf_enum(&source->top, "schema")];
        if (part || i >= LDAP_ROLES)
            source->parts[i] = conf_read_mapping(conf_at_key(spot, top_keys[i].name), class_, part);
    }
    conf_document_free(&file);
    return !error && !errors->count;
}

void ldap_source_free(struct ldap_source *source)
{
    conf_node_free(&source->top);
    for (int i = 0; i < LDAP_PARTS; i++)
        conf_node_free(&source->parts[i]);
}

/* ---- rows ------------------------------------------------------------------------------------ */

struct reading {
    const struct ldap_source *source;
    struct ldap_session *session;
    const char *wanted[FIELDS * NAMES_MAX + 3];
    char types[FIELDS][NAMES_MAX][CONF_DN_MAX + 1]; /* the same as an entry has them */
    json_t *recipients, *visited;                   /* {ldap_name_key(): entry, or true} */
    struct buf *sheet, cell, name;
};

/* The nth of the values that all attributes of a field have together, or NULL. */
static const char *value_of(const struct reading *r, const json_t *entry, enum field field,
                            size_t n)
{
    for (size_t i = 0; i < NAMES_MAX; i++) {
        const json_t *values = json_object_get(entry, r->types[field][i]);

        if (n < json_array_size(values))
            return json_string_value(json_array_get(values, n));
        n -= json_array_size(values);
    }
    return NULL;
}

static void put_cell(struct reading *r, const char *text, const char *otherwise)
{
    buf_u8(r->sheet, ',');
    sheet_write_cell(slice_str(text && *text ? text : otherwise), r->sheet);
}

/* Other entries are named by their keys. An unknown one keeps its name, for x400d's report. */
static void put_values(struct reading *r, const json_t *entry, enum field field, size_t most)
{
    const char *value;

    buf_reset(&r->cell);
    for (size_t n = 0; n < most && (value = value_of(r, entry, field, n)); n++) {
        const json_t *named =
            field < MEMBERS ? NULL : json_object_get(r->recipients, ldap_name_key(value, &r->name));
        const char *key = value_of(r, named, ID, 0);

        sheet_put_value(key ? key : value, false, &r->cell);
    }
    put_cell(r, buf_cstr(&r->cell), "~DEL");
    if (r->cell.error || r->name.error)
        buf_fail(r->sheet, X4_ENOMEM);
}

static void put_row(struct reading *r, const json_t *entry, const char *class_name,
                    const char *role)
{
    const bool is_list = strcmp(class_name, "list") == 0;

    buf_text(r->sheet, class_name);
    put_cell(r, value_of(r, entry, ID, 0), "");
    put_cell(r, value_of(r, entry, is_list ? LIST_NAME : NAME, 0), "");
    put_cell(r, value_of(r, entry, DISPLAY_NAME, 0), "~DEL");
    put_cell(r, value_of(r, entry, SURNAME, 0), "");
    put_cell(r, value_of(r, entry, GIVEN_NAME, 0), "");
    put_values(r, entry, ADDRESSES, role ? 0 : SIZE_MAX);
    put_values(r, entry, MEMBERS, is_list ? SIZE_MAX : 0);
    put_values(r, entry, OWNER, is_list ? 1 : 0);
    put_cell(r, role, "");
    put_cell(r, role ? x4_json_text(entry, "dn") : NULL, "");
    buf_u8(r->sheet, '\n');
}

/* ---- searches -------------------------------------------------------------------------------- */

/* An entry that several searches find belongs to the first. */
static int find_recipients(struct reading *r, enum ldap_part part)
{
    static const char *const classes[] = {"mailbox", "alias", "list"};
    const struct conf_object *search = &r->source->parts[part];
    const struct ldap_query query = {conf_str(search, "base"), conf_str(search, "filter"),
                                     r->wanted};
    json_t *entries = json_array(), *entry;
    int error = ldap_session_search(r->session, &query, entries);

    for (size_t i = 0; !error && (entry = json_array_get(entries, i)); i++) {
        const char *name = ldap_name_key(x4_json_text(entry, "dn"), &r->name);

        if (json_object_set_new(entry, "class", json_string(classes[part])) ||
            (!json_object_get(r->recipients, name) && json_object_set(r->recipients, name, entry)))
            error = X4_ENOMEM;
    }
    /* An access rule can hide everybody without an error. Having no lists is ordinary. */
    if (!error && !json_array_size(entries) && !r->source->may_be_empty &&
        (part != LDAP_LISTS || !json_object_size(r->recipients))) {
        snprintf(r->session->why, sizeof(r->session->why),
                 "%.200s has no %s; if that is right, use --force", r->session->url,
                 top_keys[part].name);
        error = X4_ENOTFOUND;
    }
    json_decref(entries);
    return error;
}

static bool may_sign_in(const struct reading *r, const json_t *entry)
{
    const char *flags =
        json_string_value(json_array_get(json_object_get(entry, "useraccountcontrol"), 0));

    return value_of(r, entry, NAME, 0) && !value_of(r, entry, MEMBERS, 0) &&
           !json_object_get(entry, "grouptype") &&
           !(flags && strtol(flags, NULL, 10) & DISABLED_IN_AD);
}

/* Appends an entry unless it has been read before, in a circle of groups or for a higher role. */
static int visit(struct reading *r, const char *dn, json_t *entries)
{
    const char *name = ldap_name_key(dn, &r->name);

    if (!dn || json_object_get(r->visited, name))
        return X4_OK;
    if (json_object_set_new(r->visited, name, json_true()))
        return X4_ENOMEM;
    return ldap_session_search(r->session, &(struct ldap_query){dn, NULL, r->wanted}, entries);
}

static int put_accounts(struct reading *r, const char *role)
{
    json_t *entries = json_array(), *entry;
    int error = visit(r, conf_str(&r->source->parts[LDAP_ROLES], role), entries);

    for (size_t i = 0; !error && (entry = json_array_get(entries, i)); i++) {
        if (may_sign_in(r, entry))
            put_row(r, entry, "account", role);
        for (size_t n = 0; !error && value_of(r, entry, MEMBERS, n); n++) {
            error = visit(r, value_of(r, entry, MEMBERS, n), entries);
            error = error == X4_ENOTFOUND ? X4_OK : error; /* Groups keep the names of leavers. */
        }
    }
    json_decref(entries);
    return error;
}

int ldap_source_read(const struct ldap_source *source, struct ldap_session *s, struct buf *sheet)
{
    struct reading r = {source,
                        s,
                        {"userAccountControl", "groupType"},
                        .recipients = json_object(),
                        .visited = json_object(),
                        .sheet = sheet};
    const char *name;
    int error = X4_OK;
    json_t *entry;

    for (size_t f = 0, count = 2; f < FIELDS; f++) {
        for (size_t i = 0;
             (name = conf_item(&source->parts[LDAP_ATTRIBUTES], schemas[0][f].name, i)); i++) {
            conf_dn_key(slice_make(name, f == MEMBERS ? strcspn(name, ";") : strlen(name)),
                        r.types[f][i]);
            r.wanted[count++] = name;
        }
    }
    buf_init(&r.cell, CONF_FILE_MAX);
    buf_init(&r.name, CONF_FILE_MAX);
    buf_reset(sheet);
    buf_text(sheet, TITLES);
    for (enum ldap_part part = 0; !error && part < LDAP_ROLES; part++)
        error = source->parts[part].class_ ? find_recipients(&r, part) : X4_OK;
    json_object_foreach(r.recipients, name, entry)
        put_row(&r, entry, x4_json_text_or(entry, "class", ""), NULL);
    for (size_t i = 0; !error && i < role_class.count; i++)
        error = put_accounts(&r, role_keys[i].name);
    if (error == X4_ENOMEM || sheet->error)
        snprintf(s->why, sizeof(s->why), "the directory is too large");
    json_decref(r.recipients);
    json_decref(r.visited);
    buf_free(&r.cell);
    buf_free(&r.name);
    return error ? error : sheet->error;
}
