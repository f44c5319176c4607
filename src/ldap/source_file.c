/* SPDX-License-Identifier: Apache-2.0 */
/* Loads the settings file of a source, which x400-sync.conf(5) describes (people.h). */
#include "conf/node/keys.h"
#include "ldap/reading.h"

/* The default attributes of a field, as strings. */
#define FIELD(name, ...) KEY(name, TEXTS, 1, NAMES_MAX, "[" #__VA_ARGS__ "]", "")

static const char *const schema_names[] = {"openldap", "active-directory", NULL};
static const struct conf_attribute schemas[][FIELDS] = {
    {
        [ID] = FIELD("key", "entryUUID"),
        [NAME] = FIELD("name", "uid"),
        [LIST_NAME] = FIELD("list-name", "cn"),
        [DISPLAY_NAME] = FIELD("display-name", "cn"),
        [SURNAME] = FIELD("surname", "sn"),
        [GIVEN_NAME] = FIELD("given-name", "givenName"),
        [ADDRESSES] = FIELD("addresses", "textEncodedORAddress", "mail"),
        [MEMBERS] = FIELD("members", "member", "uniqueMember", "roleOccupant", "memberUid",
                          "gidNumber", "memberURL"),
        [OWNER] = FIELD("owner", "owner"),
        [LOGINS] = FIELD("logins", "krbPrincipalName"),
    },
    {
        [ID] = FIELD("key", "objectGUID"),
        [NAME] = FIELD("name", "sAMAccountName"),
        [LIST_NAME] = FIELD("list-name", "sAMAccountName"),
        [DISPLAY_NAME] = FIELD("display-name", "displayName"),
        [SURNAME] = FIELD("surname", "sn"),
        [GIVEN_NAME] = FIELD("given-name", "givenName"),
        [ADDRESSES] = FIELD("addresses", "proxyAddresses"),
        [MEMBERS] = FIELD("members", "member;range=0-*", "primaryGroupToken"),
        [OWNER] = FIELD("owner", "managedBy"),
        [LOGINS] = FIELD("logins", "userPrincipalName"),
    },
};
static const struct conf_attribute top_keys[] = {
    NESTED("mailboxes"), /* These five are in the order of enum ldap_part. */
    NESTED("aliases"),
    NESTED("lists"),
    NESTED("roles"),
    NESTED("attributes"),
    NEEDED("source", IA5, 32, "a short name for this directory"),
    NEEDED_ENDPOINT("servers", TEXTS, 8, "server URLs, such as ldaps://dc1.example.com"),
    {.name = "schema", .type = CONF_ENUM, .values = schema_names, .def = "\"openldap\""},
    PATH("trust-anchors", NULL),
    KEY("bind-dn", TEXT, 1, 1024, NULL, ""),
    PATH("password-file", NULL),
    KEY("site", TEXT, 1, CONF_DN_MAX, NULL, ""),
    KEY("timeout", INT, 1, 600, "30", "s"),
    KEY("alarm", INT, 1, INT32_MAX, "3600", "s"),
};
static const struct conf_attribute search_keys[] = {
    NEEDED("base", TEXT, 1024, "the base DN of the search"),
    NEEDED("filter", TEXT, 4000, "an LDAP filter, such as (objectClass=person)"),
};
static const struct conf_attribute role_keys[] = {
    KEY("administrator", TEXT, 1, 1024, NULL, ""), /* in descending order of privilege */
    KEY("operator", TEXT, 1, 1024, NULL, ""),
    KEY("viewer", TEXT, 1, 1024, NULL, ""),
};
static const struct conf_class top_class = CLASS("source", top_keys);
static const struct conf_class search_class = CLASS("search", search_keys);
static const struct conf_class role_class = CLASS("roles", role_keys);
static const struct conf_class schema_classes[] = {CLASS("attributes", schemas[0]),
                                                   CLASS("attributes", schemas[1])};
static const struct conf_section sections[] = {
    {"mailboxes", &search_class}, {"aliases", &search_class},         {"lists", &search_class},
    {"roles", &role_class},       {"attributes", &schema_classes[0]}, {NULL},
};
const struct conf_file ldap_source_file = {&top_class, sections};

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
