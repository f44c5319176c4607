/* SPDX-License-Identifier: Apache-2.0 */
/* "x400ctl aftn import" makes an edition of the address tables from the AMC's files. It starts from
 * the edition that would otherwise hold at that time, so a table whose file is not given stays as
 * it is, and the difference shows what will change at that moment. */
#include "prog/x400ctl/aviation/aviation.h"

#include "base/units.h"
#include "cli/mail/amc_files.h"
#include "cli/output/answer.h"
#include "conf/directory/index/aftn.h"
#include "conf/schema/dn.h"
#include "conf/schema/schema.h"
#include "conf/schema/values.h"
#include "prog/x400ctl/aviation/aftn_route_names.h"
#include "prog/x400ctl/config/new_file.h"

#include <stdlib.h>

enum { ROWS_SHOWN = 20 };

struct import {
    struct ctl *ctl;
    const char *at; /* NULL: the edition in force is changed */
    int64_t at_ms;
    json_t *tables;  /* the rows of the files */
    json_t *base;    /* the attributes of the edition from which it starts; may be NULL */
    json_t *objects; /* of the document */
};

static bool has_ended_by(const json_t *edition, int64_t ms)
{
    return json_object_get(edition, "until") && x4_json_int(edition, "until") <= ms;
}

static int put_edition(struct import *im, const char *site, const json_t *base)
{
    const bool replaces = base && (!im->at || x4_json_int(base, "from") == im->at_ms);
    const char *dn = replaces
                         ? x4_json_text(base, "object")
                         : arena_printf(&im->ctl->names, "%s/cn=Configuration/cn=AFTN Tables/cn=%s",
                                        site, im->at ? im->at : "initial");
    json_t *edition = im->base ? json_copy(im->base) : json_object();

    if (json_object_set_new(im->objects, dn, edition) || json_object_update(edition, im->tables) ||
        (!replaces && im->at && json_object_set_new(edition, "from", json_string(im->at))))
        return complain(EXIT_TEMPORARY, "out of memory");
    return EXIT_DONE;
}

/* Raises the server settings to the AFTN minimums. The first import makes a site a COM centre, even
 * if it never gets a gateway. Later imports leave these settings to the operator. */
static int raise_to_aftn_minimums(struct import *im, const char *site)
{
    struct request r = request_begin(im->ctl, "GET", "/v1/objects?class=server");
    int status = EXIT_DONE;
    json_t *servers = json_object_get(request_fetch(&r, &status), "objects");

    JSON_FOR_MEMBER(dn, server, servers) {
        if (!conf_dn_is_below(dn, site))
            continue;
        if (conf_aftn_raise_to_minimums(server) || json_object_set(im->objects, dn, server))
            return complain(EXIT_TEMPORARY, "out of memory");
    }
    return status;
}

/* Editions that ended more than a day ago are removed. They remain in the revision history. */
static int make_document(struct import *im)
{
    struct request r = request_begin(im->ctl, "GET", "/v1/aftn/tables");
    json_t *editions = request_send(&r) ? json_object_get(r.json, "editions") : NULL;
    const int64_t now_ms = x4_json_int(r.json, "now");
    json_t *base = NULL;

    im->at_ms = im->at ? instant_read(im->at, 0, 0).ms : now_ms;
    JSON_FOR(edition, editions) {
        const char *dn = x4_json_text_or(edition, "object", "");

        if (x4_json_int(edition, "from") <= im->at_ms)
            base = edition;
        else if (x4_json_text_is(edition, "state", "in-force"))
            r.status = complain(EXIT_REFUSED,
                                "these tables would never take effect, because the later edition "
                                "%s is already in effect; nothing was changed",
                                conf_dn_leaf(dn));
        else if (x4_json_text_is(edition, "state", "coming"))
            complain(0, "the edition %s is unchanged, and will supersede these tables later",
                     conf_dn_leaf(dn));
        if (has_ended_by(edition, now_ms - DAY_MS))
            json_object_set_new(im->objects, dn, json_null());
    }
    if (r.status == EXIT_DONE && im->at_ms < now_ms - MINUTE_MS)
        complain(0, "%s is in the past, so these tables take effect immediately", im->at);
    if (base)
        im->base = json_object_get(
            fetch(im->ctl, "/v1/objects", x4_json_text(base, "object"), &r.status), "object");
    json_object_del(im->base, "defaults");
    if (r.status == EXIT_DONE)
        r.status = aftn_check_route_names(im->tables, im->base);
    if (r.status == EXIT_DONE)
        r.status = put_edition(im, x4_json_text_or(r.json, "site", ""), base);
    if (r.status == EXIT_DONE && json_array_size(editions) == 0)
        r.status = raise_to_aftn_minimums(im, x4_json_text_or(r.json, "site", ""));
    return request_end(&r);
}

/* The rows come before the change is sent, so that they are on the screen if a question follows. */
static void show_rows(const struct import *im)
{
    const size_t most = args_option(&im->ctl->args, "dry-run") ? SIZE_MAX : ROWS_SHOWN;

    JSON_FOR_MEMBER(name, rows, im->tables) {
        const json_t *old = json_object_get(im->base, name);

        printf("%s: %zu -> %zu rows\n", name, json_array_size(old), json_array_size(rows));
        if (!old)
            continue;
        show_missing(old, rows, "    ", '-', most);
        show_missing(rows, old, "    ", '+', most);
    }
}

static void show_import(const json_t *json)
{
    const json_t *changes = json_object_get(json, "changes");

    if (!json_array_size(changes))
        print_no_change("");
    JSON_FOR(change, changes) {
        const char *from = json_string_value(new_value(change, "from"));

        if (x4_json_text_is(change, "class", "server"))
            continue;
        if (x4_json_text_is(change, "change", "removed"))
            print_change_verdict(json, "Removed", "remove", "the expired edition '%s'",
                                 changed_name(change));
        else if (from)
            print_change_verdict(json, "Imported", "import", "tables effective from %s%s", from,
                                 strchr(from, ':') ? "" : ", 0000 UTC");
        else
            print_change_verdict(json, "Imported", "import", "the tables as the edition '%s'",
                                 changed_name(change));
    }
    show_raised_settings(json);
    show_consequences(json);
    suggest_revert(json);
}

static int send_document(const struct import *im)
{
    const char *at = args_option(&im->ctl->args, "at");
    char *text = yaml_of_new(json_pack("{s:O}", "objects", im->objects));
    struct request r = request_begin(im->ctl, "POST", "/v1/apply");

    if (!text)
        r.status = complain(EXIT_TEMPORARY, "out of memory");
    if (!im->ctl->json)
        show_rows(im);
    r.upload = (struct upload){.content_type = "application/yaml", .body = slice_str(text)};
    if (request_change(&r, show_import) && !im->ctl->json && !x4_json_flag(r.json, "dry-run")) {
        if (at)
            suggest_command("check the routes of this edition", "aftn", "tables", "--at", at, NULL);
        offer_aftn_routes(im->ctl, "CONNECTOR");
    }
    free(text);
    return request_end(&r);
}

/* The daemon would name a line of our document, which the operator has never seen. */
static int check_sizes(json_t *tables)
{
    JSON_FOR_MEMBER(name, rows, tables) {
        const long long most = conf_attribute_find(conf_class_find("aftn-tables"), name)->max;

        if ((long long)json_array_size(rows) > most)
            return complain(EXIT_CONFIG, "the files contain %zu rows of %s, but the limit is %lld",
                            json_array_size(rows), name, most);
    }
    return EXIT_DONE;
}

int cmd_aftn_import(struct ctl *ctl)
{
    const char *typed = args_option(&ctl->args, "at");
    json_t *at = typed ? keep(ctl, conf_stored_time(typed, false)) : NULL;
    struct import im = {ctl, json_string_value(at)};
    int status = EXIT_DONE;

    if (typed && !at)
        return complain(EXIT_USAGE,
                        "--at: invalid date '%s': expected a date such as 2030-01-17 or "
                        "'2030-01-17 11:00' (UTC)",
                        typed);
    im.tables = keep(ctl, json_object());
    im.objects = keep(ctl, json_object());
    for (size_t i = 0; i < ctl->args.word_count; i++) {
        const int result = amc_files_read(ctl->args.word[i], im.tables, true);

        if (status == EXIT_DONE)
            status = result;
    }
    if (status == EXIT_DONE)
        status = check_sizes(im.tables);
    if (status != EXIT_DONE)
        return complain(status, "nothing was changed");
    status = make_document(&im);
    if (status != EXIT_DONE)
        return status;
    return send_document(&im);
}
