/* SPDX-License-Identifier: Apache-2.0 */
/* Shows an administrator how a gateway would map an address, and map the result back, without
 * sending any mail. It serves "x400ctl gateway map" and the web interface. */
#include "base/limits.h"
#include "conf/directory/index/gateway.h"
#include "conf/directory/index/typed_address.h"

/* The table of short addresses is in the state of x400gw, which is not at hand here. key and value
 * stand in for it with a single row, so that a short address that was just made can be mapped back.
 */
struct explanation {
    struct address_mapper mapper;
    struct arena arena;
    struct slice key, value;
    bool to_x400;
    struct address_result given;
};

static int get(void *ctx, enum mixer_table table, struct slice key, struct arena *arena,
               struct slice *value)
{
    const struct explanation *t = ctx;

    (void)table;
    (void)arena;
    *value = t->value;
    return slice_eq(key, t->key) ? X4_OK : X4_ENOTFOUND;
}

static int put(void *ctx, enum mixer_table table, struct slice key, struct slice value)
{
    struct explanation *t = ctx;

    (void)table;
    t->key = arena_dup(&t->arena, key);
    t->value = arena_dup(&t->arena, value);
    return slice_present(t->key) && slice_present(t->value) ? X4_OK : X4_ENOMEM;
}

static json_t *step_json(struct arena *arena, const struct address_result *result, bool to_x400)
{
    const struct address_refusal *rejection = result->refusal;
    const char *rule = address_rule_name(result->rule);
    const char *internet = result->internet.len ? (const char *)result->internet.p : "<>";

    if (rejection && to_x400 && result->rule == ADDRESS_BY_SHORT)
        return json_pack("{s:s, s:s}", "rule", rule, "why",
                         "short addresses can be resolved only by x400gw");
    if (rejection)
        return json_pack(
            "{s:s, s:s, s:o}", "rule", rule, "why", rejection->text, "refused",
            json_sprintf("%u.%u.%u", rejection->class_, rejection->subject, rejection->detail));
    return json_pack("{s:s, s:s, s:s, s:s*}", "address",
                     to_x400 ? or_address_text(&result->x400.address, OR_TEXT_A, arena) : internet,
                     "rule", rule, "why", address_rule_text(result->rule), "object", result->line);
}

static int map_address(struct explanation *t, bool to_x400, const struct address_result *from,
                       enum address_role role, struct address_result *out)
{
    return to_x400 ? address_to_x400(&t->mapper, from->internet, role, &t->arena, out)
                   : address_to_internet(&t->mapper, &from->x400.address, role, &t->arena, out);
}

static json_t *role_json(struct explanation *t, enum address_role role, const char *name)
{
    const enum address_role reverse_role = role == ADDRESS_RECIPIENT ? ADDRESS_ORIGINATOR : role;
    struct address_result there, back;

    if (map_address(t, t->to_x400, &t->given, role, &there))
        return NULL;
    if (!there.refusal && t->to_x400 && role == ADDRESS_ORIGINATOR)
        there.refusal = address_check_sender(t->mapper.map, there.internet);
    if (there.refusal || there.rule == ADDRESS_BY_NULL_SENDER)
        return json_pack("{s:s, s:o}", "role", name, "there",
                         step_json(&t->arena, &there, t->to_x400));
    if (map_address(t, !t->to_x400, &there, reverse_role, &back))
        return NULL;
    return json_pack("{s:s, s:o, s:o}", "role", name, "there",
                     step_json(&t->arena, &there, t->to_x400), "back",
                     step_json(&t->arena, &back, !t->to_x400));
}

/* Both Internet and O/R addresses may contain "@" and "=". A text that is valid as an Internet
 * address is taken for one. */
static int read_address(struct explanation *t, struct slice text, struct buf *why)
{
    struct address_result tried;
    int error;

    if (text.len >= 2 && text.p[0] == '<' && text.p[text.len - 1] == '>')
        text = slice_sub(text, 1, text.len - 2);
    t->given.internet = text;
    error = map_address(t, true, &t->given, ADDRESS_HEADING, &tried);
    t->to_x400 = !tried.refusal || tried.internet.len;
    if (error || t->to_x400)
        return error;
    if (!slice_find(text, SLICE_LIT("="))) {
        buf_text(why, "neither an Internet address such as ann@example.com nor an O/R address such "
                      "as S=Smith; P=ACME; C=GB");
        return X4_ESYNTAX;
    }
    error = or_name_check(text, &t->arena, &t->given.x400, why);
    return error && error != X4_ENOMEM ? X4_ESYNTAX : error;
}

int conf_gateway_explain(const struct directory *directory, const struct conf_object *gateway,
                         const char *address, json_t **out, struct buf *why)
{
    struct explanation t = {.mapper.map = conf_gateway_map(directory, gateway)};
    const struct mixer_memory memory = {.get = get, .put = put, .ctx = &t};
    int error;

    t.mapper.memory = &memory;
    t.mapper.avoids_quotes = true;
    arena_init(&t.arena, LIMIT_ENVELOPE_ARENA);
    error = conf_typed_kind(address) == CONF_TYPED_NAME && *address && strcmp(address, "<>") != 0
                ? conf_meant_name(directory, (struct conf_typed){address, ADDRESS_HEADING},
                                  &t.arena, &t.given.x400, why)
                : read_address(&t, slice_str(address), why);
    *out = error ? NULL
                 : json_pack("{s:s, s:s, s:[o, o, o]}", "gateway", gateway->dn, "direction",
                             t.to_x400 ? "to-x400" : "to-internet", "roles",
                             role_json(&t, ADDRESS_ORIGINATOR, "originator"),
                             role_json(&t, ADDRESS_HEADING, "heading"),
                             role_json(&t, ADDRESS_RECIPIENT, "recipient"));
    arena_free(&t.arena);
    if (!*out && error != X4_ESYNTAX)
        buf_text(why, x4_strerror(X4_ENOMEM));
    return error || *out ? error : X4_ENOMEM;
}
