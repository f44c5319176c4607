/* SPDX-License-Identifier: Apache-2.0 */
/* Derives the settings of the conversion (mixer/) from the gateway object of the configuration. It
 * also defines the tables of the gateway's database in which the conversion remembers identifiers,
 * sent messages and short addresses, and in which earlier settings are kept. */
#include "prog/x400gw/converter/mapping.h"

#include "base/json.h"
#include "conf/directory/index/gateway.h"
#include "internet/mixer/configured/configured.h"

static_assert((int)MIXER_DIGEST == (int)DIGEST_OCTETS, "the mapping gets the gateway's digests");

static int derive(struct settings *s, struct directory *objects, struct why *why)
{
    const struct conf_object *object;
    struct mixer_settings *mixer;
    struct buf text;
    int error = X4_OK;

    buf_init(&text, LIMIT_EVENT_TEXT);
    object = conf_gateway_find(objects, x4_json_text(s->extract, "gateway"), &text);
    if (object && mixer_settings_make(objects, object, &mixer, &text) == X4_OK) {
        mixer->own.mta_name = slice_str(x4_json_text(s->extract, "mta-name"));
        mixer->max_content = (uint64_t)x4_json_int(s->extract, "max-content");
        s->derived = mixer;
        s->name = mixer->domain;
        s->object = object->dn; /* The mixer keeps the objects. */
    } else {
        error = directory_next(objects, CONF_GATEWAY, NULL) ? X4_ECONFIG : X4_ENOTFOUND;
        why_set(why, error, "%.*s", SLICE_ARG(buf_view(&text)));
    }
    buf_free(&text);
    return error;
}

static void release(void *derived)
{
    struct mixer_settings *mixer = derived;

    mixer_settings_free(&mixer);
}

static const char *const classes[] = {"organization", "site",      "gateway", "alias",
                                      "mapping",      "connector", NULL};
const struct settings_type mapping_settings = {classes, derive, release};

/* ---- the memory ------------------------------------------------------------------------------ */

const struct state_table mapping_tables[MIXER_TABLES] = {
    [MIXER_IDS] = {"ids", STATE_DAYS(MIXER_IDS_DAYS)},
    [MIXER_SENT] = {"sent", STATE_DAYS(MIXER_SENT_DAYS)},
    [MIXER_ALIASES] = {"aliases", STATE_FOREVER},
};
/* A version of the settings is written again every day while it is in use. So it outlasts the
 * records of attempts that name it, which are kept for 14 days (to_x400/attempt.c). */
const struct state_table versions_table = {"versions", STATE_DAYS(15)};

static int memory_get(void *ctx, enum mixer_table table, struct slice key, struct arena *arena,
                      struct slice *value)
{
    return state_get(ctx, &mapping_tables[table], key, arena, value);
}

static int memory_put(void *ctx, enum mixer_table table, struct slice key, struct slice value)
{
    return state_put(ctx, &mapping_tables[table], key, value);
}

struct mixer_memory mapping_memory(struct state *s)
{
    return (struct mixer_memory){.get = memory_get, .put = memory_put, .ctx = s};
}
