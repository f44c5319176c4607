/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses the names of arriving files, and moves the files into "in" under those names. */
#include "prog/x400drop/incoming/in_names.h"

#include "conf/node/drop.h"
#include "ipm/open/edi_scan.h"
#include "prog/x400drop/core/restored.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/settings/name_pattern.h"

/* The suffix of a marker file until it is published. safe_name() never produces '+'. */
#define MARKER "+marker"

/* The counter is flushed before it is used, so a crash can skip a number but never repeat one.
 *
 * A restored counter may be out of date, and so may any fixed step beyond it if the same copy is
 * restored again. x400-backup therefore sets a floor, the time of the restore in milliseconds,
 * which grows faster than files can arrive. */
static int next_counter(struct drop *d, struct path *value)
{
    const struct path path = {WORK "/counter"};
    json_t *counter;
    int error = file_load_json(d->context, path, &counter);
    const int64_t last = x4_json_int(counter, "last");
    const int64_t floor = restored_counter_floor(d, d->client->mailbox);
    const json_int_t number = (last > floor ? last : floor) + 1;

    json_decref(counter);
    counter = json_pack("{s:I}", "last", number);
    if (!error || error == X4_ENOTFOUND)
        error = file_save_json(d->context, path, counter);
    json_decref(counter);
    *value = path_of("%08lld", number);
    return error;
}

static const char *pattern_for(const struct drop *d, const struct partner *partner,
                               const struct arrival *arrival)
{
    if (partner->address_count && conf_str(&partner->settings, "in-name"))
        return conf_str(&partner->settings, "in-name");
    return arrival->ats.priority ? "{counter}.{name}" : conf_str(&d->settings, "in-name");
}

int in_name_choose(struct drop *d, const struct partner *partner, const struct arrival *arrival,
                   struct named_part part, struct path *name)
{
    static const enum edi_field header_fields[] = {EDI_TYPE, EDI_SENDER, EDI_RECIPIENT,
                                                   EDI_REFERENCE};
    const char *key = arrival->key.text;
    const char *marker = conf_str(&d->settings, "in-marker");
    const char *pattern = pattern_for(d, partner, arrival);
    struct path values[FIELD_COUNT] = {[FIELD_ID] = path_of("%s-%03zu", key, part.number),
                                       [FIELD_DATE] = path_of("%.8s", key),
                                       [FIELD_TIME] = path_of("%.6s", key + strlen("20301224T")),
                                       [FIELD_NAME] = safe_name(part.name)};
    const unsigned used = name_pattern_fill(pattern, values, name);
    const bool uses_header = used >> FIELD_TYPE != 0;
    struct edi_header header = {EDI_NONE};
    bool lacks_header;
    int error = X4_OK;

    if (uses_header && edi_read_header(part.octets, &header))
        return drop_fail(d, X4_EIO, "a body part cannot be read");
    for (size_t i = FIELD_TYPE; i < FIELD_COUNT; i++)
        values[i] = path_of("%s", header.field[header_fields[i - FIELD_TYPE]]);
    /* Non-EDI files get the default name, so that a covering letter is not mistaken for an order.
     */
    lacks_header = uses_header && header.standard == EDI_NONE;
    if (part.is_placeholder || lacks_header)
        pattern = DEFAULT_NAME_PATTERN;
    else if (used & 1u << FIELD_COUNTER)
        error = next_counter(d, &values[FIELD_COUNTER]);
    name_pattern_fill(pattern, values, name);
    if (part.is_notice)
        *name = path_of("%s" NOTICE, name->text);
    else if (name_ends_in(name->text, ".json") || name_ends_in(name->text, marker))
        *name = path_of("%s.data", name->text);
    if (!error)
        error = file_check_absent(d->context, path_of(UNPACKING "/%s", name->text));
    if (!error && marker && !part.is_notice)
        error = file_save(d->context, path_of(UNPACKING "/%s" MARKER, name->text),
                          &(struct ipm_source){.len = 0});
    return error;
}

/* The description is moved first and the marker last. An application that sees the file can
 * therefore read its description, and one that sees the marker can read both. */
int in_name_publish(struct drop *d, struct path from, struct path to, const char *name,
                    bool *has_appeared)
{
    const char *marker = conf_str(&d->settings, "in-marker");
    const struct path file = path_of("%s/%s", from.text, name);
    const struct path target = path_of("%s/%s", to.text, name);
    int error = file_check_absent(d->context, file);

    *has_appeared = false;
    if (error == X4_EEXIST) {
        /* Check first, so that our description is never placed beside an unrelated file. */
        error = file_check_absent(d->context, target);
        if (!error && conf_bool(&d->settings, "descriptions-apart")) {
            to = path_of("%.*s/descriptions", (int)strcspn(to.text, "/"), to.text);
            error = folder_make(d->context, to, 0770);
        }
        if (!error)
            error = file_move_new(d->context, path_of("%s.json", file.text),
                                  path_of("%s/%s.json", to.text, name));
        if (!error)
            error = file_move_new(d->context, file, target);
        *has_appeared = !error;
    }
    if (!error && marker)
        error = file_move_new(d->context, path_of("%s" MARKER, file.text),
                              path_of("%s%s", target.text, marker));
    return error;
}
