/* SPDX-License-Identifier: Apache-2.0 */
#include "convert.h"

#include "base/error.h"
#include "cause.h"
#include "ipm/open/open.h"
#include "operate.h"

#include <stdio.h>
#include <stdlib.h>

enum { COMPOSED = 1, FINISHED = 2, STREAM = 8420, ACUTE = 0xc2, PERIOD = 7 };

/* An IPM up to its one page. Each length of three octets reaches to the end. */
static const char head[] = "\xa0\x83..."
                           "\x31\x05\x6b\x03\x13\x01T"
                           "\x30\x83..."
                           "\xa5\x83..."
                           "\x31\x00"
                           "\x30\x83..."
                           "\x14\x83...";
enum { HEAD = sizeof(head) - 1 };

static bool is_of(const struct sim_entry *e, const char *kind, int64_t node)
{
    return !e->off && strcmp(e->kind->name, kind) == 0 && sim_get(e, "node") == node;
}

/* ---- plans ----------------------------------------------------------------------------------- */

/* 0: it has several. */
static int only_neighbour(const struct sim_plan *plan, int node)
{
    int found = 0, count = 0;

    for (int peer = 1; peer <= (int)sim_site_nodes(plan); peer++) {
        if (peer != node && sim_site_link(plan, node, peer)) {
            found = peer;
            count++;
        }
    }
    return count == 1 ? found : 0;
}

static void add_takes(struct sim_plan *plan, int64_t at, int node, bool ia5)
{
    struct sim_entry *e = sim_plan_add(plan, at, "takes");

    *sim_arg(e, "node") = node;
    *sim_arg(e, "peer") = only_neighbour(plan, node);
    *sim_arg(e, "ia5") = ia5;
}

/* Connectors change only where there is one way out: over two with different terms, a copy in doubt
 * may arrive twice. */
void sim_convert_generate(struct sim_plan *plan)
{
    struct sim_rng rng = sim_rng_make(plan->seed, STREAM);
    const size_t count = plan->count;

    if (sim_rng_percent(&rng, 66))
        return;
    for (int node = 1; node <= (int)sim_site_nodes(plan); node++) {
        const bool changes = only_neighbour(plan, node);

        add_takes(plan, 0, node, sim_rng_percent(&rng, 66));
        for (size_t i = 0; i < count; i++) {
            struct sim_entry *e = &plan->entry[i];

            if (!is_of(e, "send", node))
                continue;
            *sim_arg(e, "text") = sim_rng_percent(&rng, 75) ? COMPOSED : FINISHED;
            if (changes && sim_rng_percent(&rng, 50)) {
                const int64_t at = e->at + 1 + sim_rng_between(&rng, 0, 3000);

                add_takes(plan, at, node, sim_rng_percent(&rng, 50));
            }
        }
    }
}

static bool begins_with_ia5(const struct sim_plan *plan, int64_t node)
{
    for (size_t i = 0; i < plan->count && plan->entry[i].at == 0; i++) {
        if (is_of(&plan->entry[i], "takes", node))
            return sim_get(&plan->entry[i], "ia5");
    }
    return false;
}

bool sim_has_converters(const struct sim_plan *plan)
{
    for (size_t i = 0; i < plan->count; i++) {
        if (plan->entry[i].kind == sim_kind_find("takes"))
            return true;
    }
    return false;
}

void sim_convert_site(const struct sim_plan *plan, int node, struct buf *out)
{
    if (begins_with_ia5(plan, node))
        buf_text(out, "    body-parts: [ia5-text],\n");
}

void sim_convert_change(struct sim_world *w, const struct sim_entry *e)
{
    struct sim_node *n = sim_running(w, e, "node");
    char dn[SIM_DN];

    snprintf(dn, sizeof(dn), SIM_CONNECTIONS "N%d", (int)sim_get(e, "peer"));
    if (n && e->at > 0 && directory_find(mta_directory(n->mta), dn))
        sim_operate_set(n, dn, "body-parts",
                        sim_get(e, "ia5") ? json_pack("[s]", "ia5-text") : json_null());
}

/* ---- letters --------------------------------------------------------------------------------- */

bool sim_is_text(const struct sim_letter *l)
{
    return sim_get(l->entry, "text") && sim_get(l->entry, "size") >= HEAD;
}

void sim_text_envelope(const struct sim_letter *l, json_t *envelope)
{
    json_object_set_new(envelope, "content-type", json_string("p2"));
    json_object_set_new(envelope, "encoded-information-types", json_pack("[s]", "teletex"));
    json_object_set_new(envelope, "composed", json_boolean(sim_get(l->entry, "text") == COMPOSED));
}

/* The text is vowels, some with an accent. */
static uint8_t octet_at(unsigned serial, uint64_t size, uint64_t at)
{
    if (at < HEAD) {
        const size_t left = strspn(&head[at], ".");

        return (uint8_t)(left ? (size - at - left) >> 8 * (left - 1) : (uint8_t)head[at]);
    }
    if (at % PERIOD == 0 && at + 1 < size)
        return ACUTE;
    return (uint8_t) "aeiouAEIOU"[(serial + at + (at >> 8) + (at >> 14)) % 10];
}

void sim_text_fill(const struct sim_letter *l, uint64_t offset, uint8_t *to, size_t len)
{
    const uint64_t size = (uint64_t)sim_get(l->entry, "size");

    for (size_t i = 0; i < len; i++)
        to[i] = octet_at(l->serial, size, offset + i);
}

/* The whole content, or its text without accents. */
static bool matches(const struct sim_letter *l, struct slice octets, bool plain)
{
    const uint64_t size = (uint64_t)sim_get(l->entry, "size");
    size_t i = 0;

    for (uint64_t at = plain ? HEAD : 0; at < size; at++) {
        const uint8_t octet = octet_at(l->serial, size, at);

        if (!(plain && octet == ACUTE) && (i == octets.len || octets.p[i++] != octet))
            return false;
    }
    return i == octets.len;
}

static bool is_converted(const struct sim_letter *l, struct slice content)
{
    struct ipm_opened ipm;
    struct arena arena;
    struct slice text;
    bool is;

    arena_init(&arena, SIZE_MAX / 2);
    is = ipm_open_slice(content, &arena, &ipm) == X4_OK && ipm.part_count == 1 &&
         strcmp(ipm.parts[0].about.type, "ia5-text") == 0 &&
         ipm_source_load(&ipm.parts[0].undecoded, SIZE_MAX, &arena, &text) == X4_OK &&
         matches(l, text, true);
    arena_free(&arena);
    return is;
}

/* Did its node have these terms when it was accepted, or else at some time between its submission
 * and a transfer of it? A submission is decided at an unknown moment before its commit. An item
 * takes on new terms without an event, and keeps them once it is in doubt. */
static bool had_terms(struct sim_world *w, const struct sim_letter *l, bool ia5_only)
{
    const uint64_t id = sim_letter_id(l);
    bool is_accepted = false, had = false;

    SIM_NOTES(n, w)
    {
        const bool has = n->ia5_only == ia5_only;

        if (n->node != sim_get(l->entry, "node") || !n->process)
            continue;
        if (n->id != id && n->at <= l->entry->at)
            had = has;
        else if (n->id == id || n->seen == SIM_CONFIGURED)
            had |= has;
        if (n->id != id)
            continue;
        if (has && !is_accepted)
            return true;
        if (had && n->seen == SIM_BEGUN)
            return sim_excuse(w, SIM_X_TERMS_CHANGED, l->serial);
        is_accepted = true;
    }
    return false;
}

/* Did it pass another MTA whose neighbours then took only IA5? */
static bool passed_a_converter(struct sim_world *w, const struct sim_letter *l)
{
    SIM_NOTES(n, w)
    {
        if (n->process && n->id == sim_letter_id(l) && n->ia5_only &&
            n->node != sim_get(l->entry, "node"))
            return true;
    }
    return false;
}

void sim_text_check(struct sim_world *w, const struct sim_letter *l, struct slice content, int node)
{
    const int64_t origin = sim_get(l->entry, "node");

    if (matches(l, content, false)) {
        if (node > 0 && node != origin && !had_terms(w, l, false))
            sim_violated(w, "as-taken", l->serial, "teletex went to a peer that takes none");
    } else if (!is_converted(l, content)) {
        sim_violated(w, "as-taken", l->serial, "it is neither the original nor its text in IA5");
    } else if (node != SIM_RULE_COPY && !passed_a_converter(w, l) && !had_terms(w, l, true)) {
        sim_violated(w, "as-taken", l->serial, "it was converted for a peer that takes teletex");
    }
}

void sim_text_check_stream(struct sim_world *w, const struct sim_letter *l,
                           const struct admin_stream *stream, int node)
{
    uint8_t *content = malloc((size_t)stream->length + 1);
    size_t at = 0, got = 1;

    if (!content)
        abort();
    while (got && at < stream->length &&
           stream->read(stream->ctx, at, content + at, (size_t)stream->length - at, &got) == X4_OK)
        at += got;
    sim_text_check(w, l, slice_make(content, at), node);
    free(content);
}
