/* SPDX-License-Identifier: Apache-2.0 */
/* Counts and prints the senders and recipients of a bulk command's selection; see affected.h. */
#include "prog/x400ctl/request/affected.h"

static struct tally new_tally(struct ctl *ctl)
{
    return (struct tally){keep(ctl, json_object()), keep(ctl, json_object())};
}

struct affected affected_begin(struct ctl *ctl, const char *list)
{
    return (struct affected){ctl, list, new_tally(ctl), new_tally(ctl)};
}

/* ---- counting -------------------------------------------------------------------------------- */

static void count(struct affected *a, struct tally *tally, const char *address)
{
    if (address && (tally_count(tally, address, 1) != X4_OK || tally->has_evicted))
        a->is_approximate = true;
}

void affected_add_entry(struct affected *a, const json_t *entry)
{
    if (x4_json_text_is(entry, "kind", "report"))
        count(a, &a->from, "");
    else if (x4_json_text(entry, "originator"))
        count(a, &a->from, x4_json_text(entry, "originator"));
    else
        a->unexamined++;
}

void affected_add_archived(struct affected *a, const json_t *entry)
{
    const json_t *listed = json_object_get(entry, "to");

    affected_add_entry(a, entry);
    JSON_FOR(address, listed)
        count(a, &a->to, json_string_value(address));
    if (x4_json_text_is(entry, "direction", "sent") &&
        x4_json_int(entry, "recipients") > (json_int_t)json_array_size(listed))
        a->is_approximate = true;
}

/* The origin is the filing time, a space and the originator. */
void affected_add_aftn(struct affected *a, const json_t *entry)
{
    const char *originator = strrchr(x4_json_text_or(entry, "origin", ""), ' ');

    count(a, &a->from, originator ? originator + 1 : NULL);
    for (struct slice rest = slice_str(x4_json_text(entry, "addressees")); rest.len;) {
        const struct slice address = slice_take_until(&rest, ' ');

        count(a, &a->to, phrase_of("%.*s", SLICE_ARG(address)).text);
    }
}

/* ---- describing ------------------------------------------------------------------------------ */

json_t *affected_describe(const struct affected *a)
{
    struct request r = request_begin(a->ctl, "POST", "/v1/affected");

    request_set_json(&r, json_pack("{s:s, s:O*, s:O*, s:b, s:I}", "list", a->list, "from",
                                   a->from.counts, "to", a->to.counts, "approximate",
                                   a->is_approximate, "unexamined", (json_int_t)a->unexamined));
    return request_fetch(&r, NULL);
}

static void show_commonest(FILE *out, const json_t *description, const char *role, const char *noun)
{
    const json_t *parties = json_object_get(description, role);
    const long long others = x4_json_int(parties, "others");

    JSON_FOR(party, json_object_get(parties, "commonest"))
        print_line(out, "%8lld %s %s", x4_json_int(party, "count"), role,
                   x4_json_text_or(party, "name", ""));
    if (others)
        fprintf(out, "%8s and %lld more %s%s\n", "", others, noun, others == 1 ? "" : "s");
}

void affected_show(const json_t *description)
{
    FILE *out = output_is_for_people() ? stdout : stderr;

    fflush(stdout);
    show_commonest(out, description, "from", "sender");
    show_commonest(out, description, "to", "recipient");
    JSON_FOR(note, json_object_get(description, "notes"))
        print_line(out, "%s", json_string_value(note));
}
