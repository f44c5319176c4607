/* SPDX-License-Identifier: Apache-2.0 */
/* Takes the subject and the identifier out of an interpersonal message, and matches filters against
 * them. An identifier may be typed as an Internet Message-ID or as this-IPM of X.420, and both find
 * the same message. */
#include "management/search/heading.h"

#include "base/ascii.h"
#include "base/error.h"
#include "base/limits.h"
#include "conf/directory/index/gateway.h"
#include "internet/mixer/address/message_id.h"
#include "ipm/open/excerpt.h"
#include "management/search/clues.h"
#include "mta/retain/stored_mail.h"
#include "mta/retain/track.h"
#include "oraddr/charset.h"
#include "text/utf8.h"

enum { WORK_OF_A_HEADING = 10 };

/* ---- reading --------------------------------------------------------------------------------- */

struct mts_marking heading_labels(struct search *s, const struct store_row *stored)
{
    struct mta_stored_content content = {s->reader, stored->object.id, stored->head};
    const struct ipm_source source =
        mta_stored_source(&content, stored->head.len ? stored->object.content_len : 0);
    const struct mts_marking marking = ipm_content_marking(&source);

    s->work += content.read / SEARCH_COPIED_PER_WORK;
    return marking;
}

/* This runs for every message in a search for a word, where printf() would be too slow. */
static const char *in_angle_brackets(struct slice id, struct arena *arena)
{
    char *text = arena_alloc(arena, id.len + sizeof("<>"));

    if (!text)
        return NULL;
    text[0] = '<';
    memcpy(text + 1, id.p, id.len);
    text[id.len + 1] = '>';
    return text;
}

/* Returns the Message-ID that a gateway makes of this identifier. If the identifier is only the
 * digest of a long Message-ID, that cannot be recovered and the result is NULL. Such a message is
 * found by mapping the typed Message-ID instead. */
static const char *message_id_of(struct search *s, const struct ipm_identifier *id,
                                 struct arena *arena)
{
    const struct conf_object *gateway = directory_next(s->directory, CONF_GATEWAY, NULL);
    const struct address_map *map = gateway ? conf_gateway_map(s->directory, gateway) : NULL;
    const struct slice local = id->user_relative_identifier;
    struct slice internet = SLICE_NONE;
    const char *text = NULL;
    struct buf made;

    buf_init(&made, LIMIT_ENVELOPE);
    if (!id->user && or_printable_to_ascii(local, arena, &internet) == X4_OK &&
        message_id_is_from_internet(internet))
        text = in_angle_brackets(internet, arena);
    else if (!message_id_is_hashed(local) &&
             !message_id_spell(local, id->user, map ? address_map_domain(map) : "", &made))
        text = in_angle_brackets(buf_view(&made), arena);
    buf_free(&made);
    return text;
}

static const char *keep_escaped(struct search *s, struct slice text, struct arena *arena)
{
    const bool is_plain = text.len > 0 && text.len <= MESSAGE_ID_LOCAL_MAX &&
                          slice_is_visible(text) && !memchr(text.p, '\\', text.len);
    const char *copy = is_plain ? arena_str(arena, text) : NULL;

    return copy ? copy : search_keep_string(s, control_text(text), arena);
}

static void read_identifier(struct search *s, const struct ipm_identifier *id, struct arena *arena,
                            struct heading *h)
{
    if (!id->user && id->user_relative_identifier.len == 0)
        return;
    h->local = keep_escaped(s, id->user_relative_identifier, arena);
    if (id->user)
        h->user = search_keep_string(s, control_address(&id->user->address), arena);
    h->message_id = message_id_of(s, id, arena);
}

struct heading heading_of(struct search *s, const struct ipm_opened *ipm, struct arena *arena)
{
    const struct ipm_identifier *id = ipm->ipn       ? &ipm->ipn->subject_ipm
                                      : ipm->heading ? &ipm->heading->this_ipm
                                                     : NULL;
    struct heading h = {.subject = NULL};

    s->work += WORK_OF_A_HEADING;
    h.subject = search_copy(s, ipm->subject, arena);
    if (id)
        read_identifier(s, id, arena, &h);
    return h;
}

static struct heading read_excerpt(struct search *s, struct slice excerpt, struct arena *arena)
{
    const struct slice reference = ipm_excerpt_references(excerpt);
    struct heading h = {.subject = NULL};
    struct ipm_opened ipm;
    struct arena decoded;
    int error;

    arena_init(&decoded, LIMIT_ENVELOPE_ARENA);
    error = excerpt.len ? ipm_open_beginning(excerpt, &decoded, &ipm) : X4_ESYNTAX;
    if (!error)
        h = heading_of(s, &ipm, arena);
    if (reference.len)
        h.reference = search_keep_string(s, control_text(reference), arena);
    search_check(s, error == X4_ENOMEM ? error : X4_OK);
    arena_free(&decoded);
    return h;
}

struct heading heading_read(struct search *s, struct slice beginning, struct arena *arena)
{
    uint8_t excerpt[IPM_EXCERPT_MAX];

    return read_excerpt(s, slice_make(excerpt, ipm_excerpt(beginning, excerpt)), arena);
}

struct heading heading_tracked(struct search *s, const struct store_track *record,
                               struct arena *arena)
{
    uint8_t excerpt[IPM_EXCERPT_MAX];

    return read_excerpt(s, slice_make(excerpt, mta_track_excerpt(record->detail, excerpt)), arena);
}

/* ---- subjects -------------------------------------------------------------------------------- */

bool heading_subject_matches(const struct filter_term *term, const struct heading *h)
{
    struct slice rest = slice_str(h->subject);
    size_t characters = 0;

    if (rest.len < IPM_EXTENDED_SUBJECT_MAX)
        return search_text_matches(term, h->subject);
    for (; rest.len; characters++)
        (void)utf8_next(&rest);
    return characters == IPM_EXTENDED_SUBJECT_MAX ? filter_cut_text(term, slice_str(h->subject))
                                                  : search_text_matches(term, h->subject);
}

/* X12 pads control numbers with leading zeros, which users omit when searching. */
bool heading_reference_matches(const struct filter_term *term, const struct heading *h)
{
    for (struct slice rest = slice_str(h->reference); rest.len;) {
        const struct slice one = ipm_excerpt_next_reference(&rest);

        if (filter_text(term, one) ||
            filter_text(term, slice_from(one, strspn((const char *)one.p, "0"))))
            return true;
    }
    return search_text_matches(term, h->reference);
}

/* ---- identifiers ----------------------------------------------------------------------------- */

/* The IPM identifier that a value of the filter stands for. */
struct id_pattern {
    struct slice local;
    struct or_address *user; /* NULL: it has none */
};

/* Reads the identifier of a message that began in X.400: "LOCAL of ADDRESS" as x400ctl prints it,
 * or "LOCAL*ADDRESS@MHS" as any gateway may spell it. */
static bool read_x400_born(struct search *s, struct slice text, struct id_pattern *out)
{
    const uint8_t *of = slice_find(text, SLICE_LIT(" of "));
    struct slice user = of ? slice_from(text, (size_t)(of - text.p) + strlen(" of ")) : SLICE_NONE;

    if (of)
        out->local = slice_sub(text, 0, (size_t)(of - text.p));
    else if (!message_id_split(text, &out->local, &user))
        return false;
    out->user = user.len ? arena_alloc(&s->task.arena, sizeof(*out->user)) : NULL;
    return !user.len ||
           (out->user && or_address_parse(user, &s->task.arena, out->user, NULL) == X4_OK);
}

static const struct id_pattern *pattern_of(struct search *s, const struct filter_value *value)
{
    const struct slice id = message_id_without_brackets(value->text);
    struct id_pattern *p = s->ids[value->index];

    if (p)
        return p;
    p = s->ids[value->index] = arena_alloc(&s->task.arena, sizeof(*p));
    search_check(s, p ? X4_OK : X4_ENOMEM);
    if (p && !read_x400_born(s, id, p)) {
        p->user = NULL;
        search_check(s, message_id_to_local(id, &s->task.arena, &p->local));
    }
    return p;
}

static bool is_user(const struct or_address *wanted, const char *user)
{
    struct or_address address;
    struct arena arena;
    bool is;

    if (!wanted || !user)
        return !wanted && !user;
    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    is = or_address_parse(slice_str(user), &arena, &address, NULL) == X4_OK &&
         or_address_equal(wanted, &address);
    arena_free(&arena);
    return is;
}

/* In a Message-ID of the form "x4i.DIGEST@DOMAIN" the digest is the same at every gateway, so the
 * domain is ignored. */
static bool has_same_digest(struct slice typed, struct slice ours)
{
    const uint8_t *at = slice_find(ours, SLICE_LIT("@"));
    const struct slice left = slice_sub(ours, 0, at ? (size_t)(at - ours.p) + 1 : 0);

    return slice_has_prefix(left, MESSAGE_ID_MADE) &&
           slice_eq_nocase(slice_sub(typed, 0, left.len), left);
}

/* A Message-ID may contain the author's address. A word without a field that matches there is a
 * term for a person, and an action must check it as one (selection.h). */
static bool message_id_matches(struct search *s, const struct filter_term *term,
                               const struct heading *h)
{
    if (!search_text_matches(term, h->message_id))
        return false;
    if (term->field == FILTER_ANY_FIELD && search_text_matches(term, h->user))
        return search_address_matches(s, term, h->user);
    return true;
}

bool heading_id_matches(struct search *s, const struct filter_term *term, const struct heading *h)
{
    const struct slice bare = message_id_without_brackets(slice_str(h->message_id));

    if (!h->local)
        return false;
    if (search_text_matches(term, h->local) || message_id_matches(s, term, h) ||
        (term->whole && filter_text(term, bare)))
        return true;
    for (const struct filter_value *v = term->values; v; v = v->next) {
        const struct id_pattern *p = pattern_of(s, v);

        if (has_same_digest(message_id_without_brackets(v->text), bare) ||
            (p && slice_eq(p->local, slice_str(h->local)) && is_user(p->user, h->user)))
            return true;
    }
    return false;
}

/* Returns the local part of an encoded identifier, if it has no user and its Message-ID is
 * "LOCAL*@MHS". A local part that looks like a digest is left out. */
static struct slice plain_local_part(struct slice identifier)
{
    struct ber_tlv whole, local;

    if (ber_single(identifier, &whole) || ber_single(whole.value, &local) || local.constructed)
        return SLICE_NONE;
    if (local.value.len > MESSAGE_ID_LOCAL_MAX || slice_has_prefix(local.value, MESSAGE_ID_MADE) ||
        message_id_is_hashed(local.value))
        return SLICE_NONE;
    for (size_t i = 0; i < local.value.len; i++) {
        const uint8_t c = local.value.p[i];
        const bool is_inner_dot = c == '.' && i > 0 && local.value.p[i - 1] != '.';

        if (!ascii_is_alnum(c) && c != '-' && !is_inner_dot)
            return SLICE_NONE;
    }
    return local.value;
}

/* Returns false if the identifier cannot match. This saves computing its Message-ID. */
static bool may_match_plain_id(struct search *s, const struct filter_term *term, struct slice local)
{
    static const char ending[] = "*@MHS";
    uint8_t id[MESSAGE_ID_LOCAL_MAX + sizeof(ending)];

    for (const struct filter_value *v = term->values; v; v = v->next) {
        const struct id_pattern *p = pattern_of(s, v);

        if (!p || slice_eq(p->local, local))
            return true;
    }
    memcpy(mempcpy(id, local.p, local.len), ending, sizeof(ending));
    return clues_are_in(clues_of_text(s, term), slice_make(id, local.len + strlen(ending)));
}

bool heading_encoded_id_matches(struct search *s, const struct filter_term *term,
                                struct slice identifier, struct arena *arena)
{
    struct heading h = {.subject = NULL};
    const struct slice local = plain_local_part(identifier);
    struct ipm_identifier id;
    int error;

    if (local.len && !may_match_plain_id(s, term, local))
        return false;
    error = ber_decode(&ipm_type_identifier, identifier, arena, &id, NULL, NULL);
    search_check(s, error == X4_ENOMEM ? error : X4_OK);
    if (error)
        return false;
    search_charge(s, identifier.len);
    read_identifier(s, &id, arena, &h);
    return heading_id_matches(s, term, &h);
}
