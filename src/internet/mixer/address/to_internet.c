/* SPDX-License-Identifier: Apache-2.0 */
/* Maps an O/R address to an Internet address (RFC 2156 4.3.5) by the first rule that applies, and
 * refuses a recipient whose mail would come straight back to X.400.
 *
 * An address is made only if it maps back to the same O/R address, so that a reply never reaches a
 * stranger. That test fails if a subdomain has a mapping of its own, an alias has taken the name,
 * or the name looks like another form. Then a plainer form is tried, and as the last resort a short
 * address (short.c). */
#include "base/scan.h"
#include "internet/mixer/address/internal.h"

struct task {
    struct address_task base;
    const struct or_address *x400;
    struct or_attributes attributes;
    struct address_prefix prefix;
    struct slice prefix_key;
    bool avoids_quotes; /* see struct address_mapper */
};

/* Returns X4_ENOTFOUND if the two addresses differ. */
static int match(const struct or_address *a, const struct or_address *b)
{
    bool equal;
    const int error = or_address_compare(a, b, &equal);

    return error || equal ? error : X4_ENOTFOUND;
}

/* A recipient's address is never replaced, and in a heading only one that leads to this gateway is.
 * Any other address may be that of a real Internet mailbox. */
static bool has_unwanted_quotes(const struct task *t, struct slice printed)
{
    if (!t->avoids_quotes || printed.p[0] != '"' || t->base.role == ADDRESS_RECIPIENT)
        return false;
    return t->base.role == ADDRESS_ORIGINATOR ||
           address_is_x400_domain(t->base.map, t->base.mailbox.domain);
}

/* Checks that t->base.mailbox is valid and maps back to the O/R address. line is the or-to-domain
 * mapping that has made it, or NULL. For this test it counts as if it also applied in the other
 * direction. */
static int try_mailbox(const struct task *t, const struct address_row *line)
{
    struct address_task back = {
        .map = t->base.map, .arena = t->base.arena, .mailbox = t->base.mailbox};
    struct or_address expected = *t->x400;
    struct slice text;
    int error = address_mailbox_print(&back.mailbox, back.arena, &text);

    if (error)
        return error;
    if (!or_text_valid(text) || back.mailbox.domain.len > MAILBOX_DOMAIN_MAX ||
        (text.len - back.mailbox.domain.len - 1 > MAILBOX_LOCAL_MAX &&
         !back.map->long_local_parts && t->base.role != ADDRESS_RECIPIENT))
        return X4_ENOTFOUND;
    if (has_unwanted_quotes(t, text))
        return X4_ENOTFOUND;
    back.row = address_find_domain(back.map, ADDRESS_DOMAIN_TO_OR, back.mailbox.domain);
    if (line && (!back.row || back.row->internet.len <= line->internet.len))
        back.row = line;
    if (line) /* the tables treat a country's numeric and letter codes as equal */
        expected.standard.country_name = or_domain_name_make(line->prefix->level[OR_C]);
    error = address_recognize(&back);
    if (error)
        return error;
    return back.result.refusal ? X4_ENOTFOUND : match(&back.result.x400.address, &expected);
}

static int by_dda(struct task *t)
{
    int error;

    if (!address_has_dda(&t->attributes))
        return X4_ENOTFOUND;
    error = address_read_dda(&t->attributes, t->base.arena, &t->base.mailbox);
    if (error != X4_ENOTFOUND || t->base.role != ADDRESS_RECIPIENT)
        return error;
    t->base.result.refusal = &address_malformed;
    return X4_OK;
}

static int by_null_sender(struct task *t)
{
    t->base.mailbox = (struct address_mailbox){SLICE_LIT("MAILER-DAEMON"), t->base.map->domain};
    return match(t->x400, &t->base.map->null_sender);
}

static int by_alias(struct task *t)
{
    struct slice key;

    if (address_key(t->x400, t->base.arena, &key))
        return X4_ENOMEM;
    t->base.row = address_find(t->base.map, ADDRESS_ALIAS_TO_INTERNET, key);
    return t->base.row
               ? address_mailbox_parse(t->base.row->internet, t->base.arena, &t->base.mailbox)
               : X4_ENOTFOUND;
}

/* Tries the address in which the levels above depth form the domain, and the other attributes the
 * local part. */
static int try_depth(struct task *t, unsigned depth)
{
    const struct address_row *line = t->base.row;
    struct address_mailbox *mailbox = &t->base.mailbox;
    struct or_attributes left = t->attributes;
    struct buf domain;
    int error;

    for (; left.count && address_level(left.items) < depth; left.count--)
        left.items++;
    if (!left.count)
        return X4_ENOTFOUND;
    buf_init(&domain, LIMIT_ORADDR_TEXT);
    for (unsigned i = depth; i > line->prefix->depth; i--)
        buf_printf(&domain, "%.*s.", SLICE_ARG(t->prefix.level[i - 1]));
    buf_slice(&domain, line->internet);
    error = address_keep(&domain, t->base.arena, &mailbox->domain);
    if (error || !scan_has_any(mailbox->domain, ".")) /* 4.3.5 (3): it leads to no gateway */
        return error ? error : X4_ENOTFOUND;
    error = address_write_name(&left, t->base.arena, &mailbox->local);
    if (!error)
        error = try_mailbox(t, line);
    if (error != X4_ENOTFOUND)
        return error;
    error = address_write_std(&left, t->base.arena, &mailbox->local);
    return error ? error : try_mailbox(t, line);
}

static int by_table(struct task *t)
{
    const struct address_row *line =
        address_find_prefix(t->base.map, ADDRESS_OR_TO_DOMAIN, t->prefix_key);
    int error = X4_ENOTFOUND;
    unsigned depth;

    if (!line || or_attributes_form(&t->attributes, NULL) != OR_FORM_MNEMONIC)
        return X4_ENOTFOUND;
    t->base.row = line;
    for (depth = line->prefix->depth;
         depth < ADDRESS_LEVELS && address_is_label(t->prefix.level[depth]);)
        depth++;
    for (; error == X4_ENOTFOUND && depth >= line->prefix->depth; depth--)
        error = try_depth(t, depth);
    return error;
}

static int try_whole(struct task *t, struct slice domain)
{
    int error = address_write_std(&t->attributes, t->base.arena, &t->base.mailbox.local);

    t->base.mailbox.domain = domain;
    return error ? error : try_mailbox(t, NULL);
}

static int by_preferred_gateway(struct task *t)
{
    t->base.row = address_find_prefix(t->base.map, ADDRESS_OR_TO_GATEWAY, t->prefix_key);
    return t->base.row && t->base.role == ADDRESS_HEADING ? try_whole(t, t->base.row->internet)
                                                          : X4_ENOTFOUND;
}

static int by_local_part(struct task *t)
{
    address_drop_blank_admd(&t->attributes);
    return try_whole(t, t->base.map->domain);
}

static int by_short(struct task *t)
{
    const struct mixer_memory *memory = t->base.role == ADDRESS_RECIPIENT ? NULL : t->base.memory;

    t->base.mailbox.domain = t->base.map->domain;
    return address_write_short(memory, t->x400, t->base.arena, &t->base.mailbox.local);
}

static int apply_rules(struct task *t)
{
    static const struct {
        enum address_rule rule;
        int (*apply)(struct task *t);
    } rules[] = {
        {ADDRESS_BY_DDA, by_dda},
        {ADDRESS_BY_NULL_SENDER, by_null_sender},
        {ADDRESS_BY_ALIAS, by_alias},
        {ADDRESS_BY_TABLE, by_table},
        {ADDRESS_BY_PREFERRED_GATEWAY, by_preferred_gateway},
        {ADDRESS_BY_LOCAL_PART, by_local_part},
        {ADDRESS_BY_SHORT, by_short},
    };
    int error = X4_ENOTFOUND;

    for (size_t i = 0; error == X4_ENOTFOUND && i < sizeof(rules) / sizeof(rules[0]); i++) {
        t->base.row = NULL;
        t->base.result.rule = rules[i].rule;
        error = rules[i].apply(t);
    }
    t->base.result.line = t->base.row ? t->base.row->name : NULL;
    return error;
}

/* Refuses a recipient whose Internet address leads back to X.400 (RFC 2156 4.4.1), because the mail
 * would go round in a circle. It may pass if it comes back as another, real O/R address, as a reply
 * to a colleague's Internet address does. */
static int check_recipient(struct task *t)
{
    const struct address_mapper mapper = {t->base.map, t->base.memory};
    struct address_result *result = &t->base.result, back;
    int error;

    if (result->rule == ADDRESS_BY_LOCAL_PART || result->rule == ADDRESS_BY_SHORT)
        result->refusal = &address_leads_back;
    if (result->refusal || !address_is_x400_domain(mapper.map, t->base.mailbox.domain))
        return X4_OK;
    error = address_to_x400(&mapper, result->internet, ADDRESS_RECIPIENT, t->base.arena, &back);
    if (!error && result->rule != ADDRESS_BY_TABLE && !back.refusal)
        error = match(&back.x400.address, t->x400);
    if (!error)
        result->refusal = &address_leads_back;
    return error == X4_ENOTFOUND ? X4_OK : error;
}

/* An address that is empty or far beyond all bounds is refused, rather than given a short address
 * in the memory. */
static bool is_address(const struct or_attributes *attributes)
{
    size_t size = 0;

    for (size_t i = 0; i < attributes->count; i++)
        size += 1 + attributes->items[i].type.len + attributes->items[i].text.len;
    return size && size <= LIMIT_ORADDR_TEXT;
}

static int map(struct task *t, struct arena *arena)
{
    struct address_result *result = &t->base.result;
    int error = or_address_attributes(t->x400, t->base.arena, &t->attributes);

    if (error && !t->base.arena->full)
        return error;
    if (error || !is_address(&t->attributes)) {
        result->refusal = &address_malformed;
        return X4_OK;
    }
    t->prefix = address_prefix_of(&t->attributes);
    t->prefix.depth = ADDRESS_LEVELS; /* a line may end in omitted levels */
    error = address_prefix_key(&t->prefix, t->base.arena, &t->prefix_key);
    if (!error)
        error = apply_rules(t);
    if (error || result->refusal ||
        (result->rule == ADDRESS_BY_NULL_SENDER && t->base.role != ADDRESS_HEADING))
        return error;
    error = address_mailbox_print(&t->base.mailbox, arena, &result->internet);
    return error || t->base.role != ADDRESS_RECIPIENT ? error : check_recipient(t);
}

int address_to_internet(const struct address_mapper *mapper, const struct or_address *x400,
                        enum address_role role, struct arena *arena, struct address_result *out)
{
    struct arena scratch;
    struct task t = {
        .base = {.map = mapper->map, .memory = mapper->memory, .role = role, .arena = &scratch},
        .x400 = x400,
        .avoids_quotes = mapper->avoids_quotes};
    int error;

    t.base.result = (struct address_result){.x400.address = *x400, .internet = SLICE_LIT("")};
    t.base.result.x400.raw = SLICE_NONE;
    arena_init(&scratch, LIMIT_ENVELOPE_ARENA);
    error = map(&t, arena);
    arena_free(&scratch);
    *out = t.base.result;
    return error;
}
