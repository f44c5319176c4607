/* SPDX-License-Identifier: Apache-2.0 */
/* Connects the converter to the gateway's settings, traffic log and associations. */
#include "prog/x400swim/passage/conversion.h"

#include "base/hash.h"
#include "conf/directory/index/aftn.h"
#include "conf/directory/index/swim.h"
#include "gateway/amhs/amhs.h"
#include "gateway/p1/p1.h"
#include "gateway/state/pack.h"

enum { PRINTABLE_MAX = 512, ANSWERS_MAX = 64 * MIB };

/* ---- the converter's settings ---------------------------------------------------------------- */

static const struct conf_object *own_object(const struct conversion *c)
{
    return ((const struct amhs_settings *)c->settings->derived)->object;
}

size_t conversion_max_size(const struct settings *settings)
{
    const struct amhs_settings *s = settings->derived;

    return (size_t)conf_int(s->object, "max-size") * KIB;
}

static bool is_extended(void *ctx, const char *letters)
{
    return conf_aftn_is_extended(own_object(ctx), letters);
}

static const char *target_of(void *ctx, const char *letters)
{
    return conf_swim_target(own_object(ctx), letters);
}

static int find_subject(void *ctx, const char *mts_id, const char *ipm_id, struct arena *arena,
                        struct mtcu_swim_subject *out)
{
    const struct conversion *c = ctx;
    struct traffic_entry entry;
    const int error = traffic_find_subject(c->gateway->state, mts_id, ipm_id, arena, &entry);

    if (!error)
        *out = (struct mtcu_swim_subject){entry.priority, entry.message_id};
    return error;
}

/* The prefix lets the gateway recognise its own messages. Those of another site's x400swim are
 * ordinary traffic, so the prefix depends on the gateway's domain and MTA name. */
static int derive_id_prefix(struct conversion *c, const struct mts_identity *own)
{
    struct buf name;
    int error;

    buf_init(&name, LIMIT_ORADDR_TEXT);
    mts_identifier_print(&(struct mts_identifier){.gdi = own->gdi, .local = own->mta_name}, &name);
    snprintf(c->id_prefix, sizeof(c->id_prefix), "x400swim-%08x-",
             (unsigned)hash_octets(HASH_START, buf_view(&name)));
    error = name.error;
    buf_free(&name);
    return error ? why_no_memory(&c->why) : X4_OK;
}

static int apply_settings(struct conversion *c)
{
    const struct amhs_settings *s = c->settings->derived;

    c->mtcu =
        (struct mtcu_swim){.common = {.own = s->own,
                                      .tables = conf_aftn_edition(s->directory, c->time_ms).tables,
                                      .label_limit = conf_enum(s->object, "drop-labels-up-to"),
                                      .is_extended = is_extended,
                                      .ctx = c},
                           .name = c->settings->name,
                           .control_position = conf_str(s->object, "control-position"),
                           .default_originator = conf_str(s->object, "default-originator"),
                           .own_id_prefix = c->id_prefix,
                           .level = (enum mtcu_swim_level)conf_enum(s->object, "service-level"),
                           .max_size = conversion_max_size(c->settings),
                           .max_recipients = (size_t)conf_int(s->object, "max-recipients"),
                           .target_of = target_of,
                           .find_subject = find_subject};
    return derive_id_prefix(c, &s->own);
}

int conversion_begin(struct conversion *c, const struct gateway *g)
{
    /* An input may be converted three times: again with newer settings, and again for a report or
     * a notice. The arena also holds the input itself, and a stored entry. */
    enum { CONVERSIONS = 3, OTHER_MEMORY = 512 * MIB };
    int error;

    *c = (struct conversion){g, .time_ms = clock_wall_ms()};
    arena_init(&c->arena, 0);
    c->settings = in_force_get(g, &c->why);
    if (!c->settings)
        return X4_ECONFIG;
    error = apply_settings(c);
    arena_init(&c->arena, CONVERSIONS * mtcu_swim_memory(&c->mtcu) + OTHER_MEMORY);
    return error;
}

void conversion_end(struct conversion *c)
{
    arena_free(&c->arena);
    settings_unref(&c->settings);
}

bool conversion_is_outdated(struct conversion *c)
{
    struct settings *newest;
    struct why why;

    if (!c->result.notice)
        return false;
    in_force_renew(c->gateway, false);
    newest = in_force_get(c->gateway, &why);
    if (!newest || newest == c->settings) {
        settings_unref(&newest);
        return false;
    }
    settings_unref(&c->settings);
    c->settings = newest;
    apply_settings(c); /* It can only fail to renew the prefix, which rarely changes. */
    return true;
}

int conversion_explain(struct conversion *c, int error)
{
    if (error == X4_EIO)
        return why_no_state(&c->why);
    if (error == X4_ECONFIG)
        return why_set(&c->why, error, "control-position is not a valid O/R address");
    return why_set(&c->why, error, "the conversion failed: %s", x4_strerror(error));
}

/* ---- the result ------------------------------------------------------------------------------ */

const char *conversion_printable(struct conversion *c, struct slice text)
{
    struct buf escaped;
    const char *result;

    buf_init(&escaped, LIMIT_EVENT_TEXT);
    event_escape(&escaped, slice_sub(text, 0, PRINTABLE_MAX));
    result = arena_keep_str(&c->arena, &escaped);
    return result ? result : "";
}

struct traffic_entry conversion_entry(const struct conversion *c, enum traffic_direction direction)
{
    return (struct traffic_entry){.time_ms = c->time_ms,
                                  .direction = direction,
                                  .address = "",
                                  .message_id = c->result.subject_id,
                                  .recipients = c->result.recipients,
                                  .mts_id = c->result.mts_id,
                                  .ipm_id = c->result.ipm_id,
                                  .originator = c->result.originator,
                                  .priority = c->result.priority,
                                  .action = c->result.action,
                                  .notice = ""};
}

int conversion_add_answers(struct conversion *c, size_t first, struct traffic_entry *entry)
{
    struct buf packed;

    if (first == c->result.apdu_count)
        return X4_OK;
    buf_init(&packed, ANSWERS_MAX);
    for (size_t i = first; i < c->result.apdu_count; i++)
        pack_octets(&packed, c->result.apdus[i]);
    entry->answers = arena_keep(&c->arena, &packed);
    if (c->result.notice)
        entry->notice = c->result.notice;
    return entry->answers.p ? X4_OK : why_no_memory(&c->why);
}

int conversion_send_answers(struct conversion *c, const struct traffic_entry *entry)
{
    const struct gateway *g = c->gateway;

    for (struct cursor in = cursor_make(entry->answers); cursor_left(&in) > 0;) {
        const struct slice apdu = cursor_take(&in, (size_t)unpack_number(&in, 0, ANSWERS_MAX));
        int error;

        if (in.error)
            return why_no_state(&c->why);
        error = p1_pool_send(g->pool, apdu, (struct run){NULL}, gateway_deadline(g), &c->why);
        if (error)
            return error;
    }
    if (*entry->notice)
        GATEWAY_EVENT(g, EVENT_SWIM_NOTICE, EV_STR("detail", entry->notice));
    return X4_OK;
}
