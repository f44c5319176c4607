/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and validates the configuration file, x400drop.conf(5). */
#include "prog/x400drop/settings/settings.h"
#include "base/hash.h"
#include "conf/directory/index/typed_address.h"
#include "conf/node/drop.h"
#include "conf/node/keys.h"
#include "conf/schema/values.h"
#include "io/file.h"
#include "prog/x400drop/settings/name_pattern.h"

#include <assert.h>
#include <stdio.h>

enum { PARTNERS_MAX = 10000, PARTNER_NAME_MAX = 64, TURN_MS = 2000, STATION_TURN_MS = 500 };

/* Partners may share the address of a clearing centre if their edi-ids distinguish their mail. One
 * of them may omit edi-ids, and then receives all other mail from that address. */
static void check_shared_address(struct drop *d, struct conf_spot spot,
                                 const struct partner *partner, const struct or_address *address)
{
    if (conf_count(&partner->settings, "edi-ids") > 0)
        return;
    for (const struct partner *other = d->partners; other < partner; other++) {
        if (!partner_has_edi_ids(other) && partner_has_address(other, address))
            conf_error_add(&spot,
                           "the partner %s already uses this address; to share it, set edi-ids for "
                           "the partners",
                           other->name);
    }
}

static void read_addresses(struct drop *d, struct conf_spot spot, struct partner *partner)
{
    const size_t count = conf_count(&partner->settings, "addresses");

    partner->addresses = arena_array(&d->permanent, count, sizeof(*partner->addresses));
    for (size_t i = 0; i < count; i++) {
        const struct slice text = slice_str(conf_item(&partner->settings, "addresses", i));

        if (!partner->addresses ||
            or_address_parse(text, &d->permanent, &partner->addresses[i], NULL)) {
            conf_error_add(&spot, "invalid O/R address");
            return;
        }
        check_shared_address(d, spot, partner, &partner->addresses[i]);
        partner->address_count++;
    }
}

/* Only x400d can resolve a contact's name or an AFTN address. Until it has done so,
 * each is replaced with a placeholder that matches no real address. */
static void insert_placeholders(struct partner *partner, json_t *settings)
{
    json_t *items = conf_list_items(CONF_ORADDRS, json_object_get(settings, "addresses"));

    partner->configured_addresses = json_deep_copy(items);
    for (size_t n = 0; n < json_array_size(partner->configured_addresses); n++) {
        const char *text = json_string_value(json_array_get(partner->configured_addresses, n));

        if (text && conf_typed_kind(text) != CONF_TYPED_OR_ADDRESS) {
            json_array_set_new(items, n, json_sprintf("S=%u; A= ; C=ZZ", hash32(slice_str(text))));
            json_object_set(settings, "addresses", items);
        }
    }
    json_decref(items);
}

static void read_edi_ids(struct drop *d, struct conf_spot spot, const struct partner *partner)
{
    for (size_t i = 0; !spot.errors->count && i < conf_count(&partner->settings, "edi-ids"); i++) {
        const char *id = conf_item(&partner->settings, "edi-ids", i);

        if (!d->edi_ids)
            d->edi_ids = json_object();
        if (json_object_get(d->edi_ids, id))
            conf_error_add(&spot, "the partner %s already uses %s",
                           d->partners[x4_json_int(d->edi_ids, id)].name, id);
        else if (json_object_set_new(d->edi_ids, id, json_integer(partner - d->partners)))
            conf_error_add(&spot, "out of memory");
    }
}

static void check_bulletin_to(const struct drop *d, struct conf_spot spot,
                              const struct partner *partner)
{
    for (size_t i = 0; !spot.errors->count && i < conf_count(&partner->settings, "bulletin-to");
         i++) {
        const char *address = conf_item(&partner->settings, "bulletin-to", i);

        if (partner != d->station)
            conf_error_add(&spot, "this setting requires send-as: ats");
        else if (!conf_is_aftn_address(address))
            conf_error_add(&spot, "invalid AFTN address %s: expected eight capital letters",
                           address);
    }
}

static const char *marker_check(const char *ending)
{
    const bool is_suffix = *ending == '.' && strcmp(safe_name(ending + 1).text, ending + 1) == 0;
    const bool is_reserved = name_ends_in(ending, ".json") || name_ends_in(ending, ".data");

    if (!is_suffix || is_reserved)
        return "must be a suffix such as .ok, but not .json or .data";
    return NULL;
}

static void check_text(struct conf_spot spot, const struct conf_object *settings, const char *key,
                       const char *(*check)(const char *))
{
    const char *text = spot.errors->count ? NULL : conf_str(settings, key);

    spot = conf_at_key(spot, key);
    if (text && check(text))
        conf_error_add(&spot, "%s", check(text));
}

static void read_partner(struct drop *d, struct conf_spot spot, const char *name, json_t *value)
{
    struct partner *partner = &d->partners[d->partner_count++];

    partner->name = arena_str(&d->permanent, slice_str(name));
    if (!drop_has_provider(d))
        insert_placeholders(partner, value);
    if (x4_json_text_is(value, "send-as", "ats")) {
        d->station = partner;
        d->station_address = json_string_value(json_array_get(partner->configured_addresses, 0));
        if (drop_has_provider(d))
            conf_error_add(&spot,
                           "send-as: ats requires x400d; a provider cannot map AFTN addresses");
        else if (json_array_size(partner->configured_addresses) != 1 ||
                 !conf_is_aftn_address(d->station_address))
            conf_error_add(
                &spot,
                "with send-as: ats, 'addresses' must contain only the mailbox's own AFTN address");
    }
    partner->settings = conf_read_mapping(spot, &conf_drop_partner_keys, value);
    if (!partner->name || strlen(name) > PARTNER_NAME_MAX ||
        strcmp(safe_name(name).text, name) != 0)
        conf_error_add(&spot,
                       "invalid partner folder name: use up to %d letters, digits, '-' and '_'",
                       PARTNER_NAME_MAX);
    else if (strcmp(name, UNKNOWN_PARTNER) == 0)
        conf_error_add(&spot, "this folder name is reserved for mail from unknown senders");
    if (spot.errors->count == 0)
        read_addresses(d, conf_at_key(spot, "addresses"), partner);
    read_edi_ids(d, conf_at_key(spot, "edi-ids"), partner);
    check_bulletin_to(d, conf_at_key(spot, "bulletin-to"), partner);
    check_text(spot, &partner->settings, "in-name", name_pattern_check);
}

static void read_provider(struct drop *d, struct conf_spot spot, json_t *value)
{
    struct provider *p = &d->provider;

    p->settings = conf_read_mapping(spot, &conf_drop_provider_keys, value);
    if (spot.errors->count)
        return;
    p->account =
        (struct account){p->settings.json, conf_str(&d->settings, "mailbox"),
                         .timeout_ms = (uint32_t)conf_int(&p->settings, "timeout") * SECOND_MS,
                         .trace = d->trace.file};
    if (!account_derive(&p->account, &d->permanent))
        conf_error_add(&spot, "%s", p->account.why);
    else if (strpbrk(p->account.server, "/@? "))
        conf_error_add(&spot, "server: expected HOST or HOST:PORT, without a scheme, user or path");
    for (const struct conf_attribute *key =
             &conf_drop_provider_keys.attributes[conf_drop_provider_keys.count - 1];
         strcmp(key->name, "tls") != 0; key--) {
        if (x4_json_text_is(p->settings.json, "tls", "off") && json_object_get(value, key->name))
            conf_error_add(&spot, "%s has no effect while tls is off", key->name);
    }
}

static void read_working_days(struct drop *d, struct conf_spot spot)
{
    const char *text = spot.errors->count ? NULL : conf_str(&d->settings, "working-days");

    if (text && !drop_has_provider(d))
        conf_error_add(
            &spot,
            "this setting requires a provider; set working-days on the server in x400d instead");
    else if (!working_days_parse(text, &d->working_days))
        conf_error_add(&spot, WORKING_DAYS_EXPECTED);
}

static int read_document(struct drop *d, const struct conf_document *document,
                         struct conf_errors *errors)
{
    const struct conf_spot top = {errors, document->where, NULL, NULL};
    const struct conf_spot spot = conf_at_key(top, "partners");
    json_t *partners = json_object_get(document->root, "partners");
    json_t *value;
    const size_t count = json_object_size(partners);
    const char *name;

    /* Files from release 0.8 and earlier may have these keys. Both checks are now always made. */
    json_object_del(document->root, "hold-repeats");
    json_object_del(document->root, "skip-leftovers");
    d->settings = conf_read_mapping(top, &conf_drop_keys, document->root);
    if (json_object_get(document->root, "provider"))
        read_provider(d, conf_at_key(top, "provider"), json_object_get(document->root, "provider"));
    read_working_days(d, conf_at_key(top, "working-days"));
    check_text(top, &d->settings, "in-name", name_pattern_check);
    check_text(top, &d->settings, "in-marker", marker_check);
    check_text(top, &d->settings, "out-marker", marker_check);
    if (count < 1 || count > PARTNERS_MAX) {
        conf_error_add(&spot, "must be a mapping of 1 to %d names, each with its addresses",
                       PARTNERS_MAX);
        return X4_ECONFIG;
    }
    d->partners = arena_array(&d->permanent, count + 1, sizeof(*d->partners));
    if (!d->partners)
        return X4_ENOMEM;
    json_object_foreach(partners, name, value)
    {
        read_partner(d, conf_at_key(spot, name), name, value);
    }
    if (d->station && count > 1)
        conf_error_add(&spot, "a partner with send-as: ats must be the only partner, so that "
                              "distress messages are not delayed");
    d->overtake = (enum overtake)conf_enum(&d->settings, "overtake");
    d->turn_ms = d->station ? STATION_TURN_MS : TURN_MS;
    d->pause_ms = d->station ? 0 : DROP_RETRY_MS;
    d->partners[d->partner_count++].name = UNKNOWN_PARTNER;
    return errors->count ? X4_ECONFIG : X4_OK;
}

static void print_and_free_errors(struct conf_errors *errors)
{
    for (size_t i = 0; i < errors->count && i < CONF_ERRORS; i++) {
        char text[CONF_ERROR_TEXT];

        conf_error_print(errors, i, text);
        fprintf(stderr, "x400drop: %s\n", text);
    }
    conf_errors_free(errors);
}

int settings_read_text(struct drop *d, const char *file, struct slice text)
{
    struct conf_document document = {.root = NULL};
    struct conf_errors errors;
    int error;

    conf_errors_init(&errors, file);
    d->settings_file.path = file;
    d->settings_file.stamp = io_file_stamp(file);
    if (slice_present(text))
        error = conf_document_parse(text, &document, &errors);
    else
        error = conf_document_load(file, &document, &errors);
    d->settings_file.tree = json_deep_copy(document.root);
    error = error ? X4_ECONFIG : read_document(d, &document, &errors);
    print_and_free_errors(&errors);
    conf_document_free(&document);
    return error;
}

int settings_read(struct drop *d, const char *file)
{
    return settings_read_text(d, file, SLICE_NONE);
}

json_t *settings_parse(const char *file, struct slice text)
{
    struct conf_document document = {.root = NULL};
    struct conf_errors errors;
    json_t *tree = NULL;

    conf_errors_init(&errors, file);
    if (conf_document_parse(text, &document, &errors) == X4_OK)
        tree = json_incref(document.root);
    print_and_free_errors(&errors);
    conf_document_free(&document);
    return tree;
}

bool settings_file_has_changed(struct drop *d)
{
    const uint64_t stamp = io_file_stamp(d->settings_file.path);
    struct conf_document document = {.root = NULL};
    struct conf_errors errors;

    if (stamp == d->settings_file.stamp)
        return d->settings_file.has_changed;
    conf_errors_init(&errors, d->settings_file.path);
    d->settings_file.stamp = stamp;
    d->settings_file.has_changed =
        conf_document_load(d->settings_file.path, &document, &errors) != X4_OK ||
        !json_equal(document.root, d->settings_file.tree);
    conf_document_free(&document);
    conf_errors_free(&errors);
    return d->settings_file.has_changed;
}

void settings_free(struct drop *d)
{
    json_decref(d->settings_file.tree);
    for (size_t i = 0; i < d->partner_count; i++) {
        conf_node_free(&d->partners[i].settings);
        json_decref(d->partners[i].configured_addresses);
        watched_files_clear(&d->partners[i].watched);
        arena_free(&d->partners[i].xml_memory);
    }
    conf_node_free(&d->provider.settings);
    json_decref(d->edi_ids);
    conf_node_free(&d->settings);
}
