/* SPDX-License-Identifier: Apache-2.0 */
/* Makes MTS identifiers, and recognizes our own, even those from before a change of the MTA's name
 * or domain. For that it keeps the former names in memory and in the store. A local identifier has
 * the first letters of the MTA name (the "token") and the store's next id, which is never reused,
 * even after a crash (R8.2, R8.6). */
#include "mta/config/identifiers.h"

#include "base/json.h"
#include "mta/config/settings.h"
#include "mta/core/notes.h"
#include "mta/core/state.h"
#include "mts/copy_identifier.h"

#define TOPIC "former-name"

int mta_new_identifier(struct mta *mta, struct arena *arena, struct mts_identifier *out)
{
    const struct mta_settings *s = mta->settings;
    char *local =
        arena_printf(arena, "%s.%llx", s->token, (unsigned long long)store_new_id(mta->store));

    if (!local)
        return X4_ENOMEM;
    *out = (struct mts_identifier){.gdi = s->identity.gdi, .local = slice_str(local)};
    return X4_OK;
}

int mta_new_copy_identifier(struct mta *mta, struct arena *arena, struct mts_identifier *out)
{
    const int error = mta_new_identifier(mta, arena, out);

    if (error)
        return error;
    out->local = slice_str(arena_printf(arena, "%.*s" MTS_COPY_SUFFIX, SLICE_ARG(out->local)));
    return out->local.len ? X4_OK : X4_ENOMEM;
}

/* ---- former names ---------------------------------------------------------------------------- */

static bool is_renamed(const struct mta_settings *before, const struct mta_settings *after)
{
    return before && (strcmp(before->token, after->token) != 0 ||
                      !mts_gdi_equal(&before->identity.gdi, &after->identity.gdi));
}

static json_t *part_json(const struct or_domain_name *part)
{
    return part->value.len ? json_stringn((const char *)part->value.p, part->value.len)
                           : json_string("");
}

/* A name is the array [token, country, ADMD, PRMD]. Its text is both key and value of its note, so
 * that a name which is given up twice has only one. NULL: out of memory. */
static char *text_of_name(const struct mta_settings *s)
{
    const struct mts_gdi *gdi = &s->identity.gdi;
    json_t *name = json_pack("[s, o, o, o]", s->token, part_json(&gdi->country),
                             part_json(&gdi->admd), part_json(&gdi->prmd));
    char *text = name ? json_dumps(name, JSON_COMPACT) : NULL;

    json_decref(name);
    return text;
}

void mta_identifiers_note(struct store_txn *txn, const struct mta *mta,
                          const struct mta_settings *next, int64_t now_ms)
{
    char *text;

    if (!is_renamed(mta->settings, next))
        return;
    text = text_of_name(mta->settings);
    if (!text) {
        store_fail(txn, X4_ENOMEM);
        return;
    }
    store_put_note(txn, &(struct store_note){SLICE_LIT(TOPIC), slice_str(text),
                                             now_ms + MTA_FORMER_MS, slice_str(text)});
    conf_json_text_free(text);
}

/* If memory is short the name is forgotten. That only makes its identifiers count as foreign. */
void mta_identifiers_follow(struct mta *mta, const struct mta_settings *before)
{
    char *text = is_renamed(before, mta->settings) ? text_of_name(before) : NULL;

    if (!text)
        return;
    json_object_set_new(mta->former_names, text, x4_json_parse(slice_str(text)));
    conf_json_text_free(text);
}

int mta_identifiers_load(struct mta *mta)
{
    return mta_notes_read(mta->store, TOPIC, mta->former_names);
}

/* ---- recognising them ------------------------------------------------------------------------ */

/* If gdi is NULL, the domain of the identifier is not compared. */
static bool is_made_by(const struct mts_identifier *id, const char *token,
                       const struct mts_gdi *gdi)
{
    const size_t len = strlen(token);

    return id->local.len > len && memcmp(id->local.p, token, len) == 0 && id->local.p[len] == '.' &&
           (!gdi || mts_gdi_equal(&id->gdi, gdi));
}

static bool is_ours(const struct mta *mta, const struct mts_identifier *id, bool in_any_domain)
{
    const char *token, *country, *admd, *prmd;

    if (is_made_by(id, mta->settings->token, in_any_domain ? NULL : &mta->settings->identity.gdi))
        return true;
    JSON_FOR_MEMBER(key, name, mta->former_names) {
        struct mts_gdi gdi;

        if (json_unpack(name, "[s, s, s, s]", &token, &country, &admd, &prmd))
            continue;
        gdi = mts_gdi_make(country, admd, prmd);
        if (is_made_by(id, token, in_any_domain ? NULL : &gdi))
            return true;
    }
    return false;
}

bool mta_has_own_token(const struct mta *mta, const struct mts_identifier *id)
{
    return is_ours(mta, id, true);
}

bool mta_is_own_identifier(const struct mta *mta, const struct mts_identifier *id)
{
    return is_ours(mta, id, false);
}
