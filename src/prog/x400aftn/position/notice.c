/* SPDX-License-Identifier: Apache-2.0 */
/* Notices what needs a person: the cases of a conversion, the channel's troubles, and distress
 * messages that nobody acknowledges. Each case also goes as a message to the mailbox of the control
 * position, where it can be read at a terminal, and when the gateway's machine is down. */
#include "prog/x400aftn/position/position.h"

#include "base/hash.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/pack.h"
#include "ipm/write/write.h"
#include "mtcu/mtcu.h"
#include "mts/amend.h"
#include "mts/submit.h"
#include "prog/x400aftn/passage/settings.h"
#include "prog/x400aftn/position/cases.h"

#include <stdio.h>

enum { ACKNOWLEDGE_MINUTES = 5, LINE_SIZE = 256, AWAITED_KEY = ORIGIN_SIZE - 1 + sizeof(int64_t) };

/* Distress messages without an acknowledgement. The key is the origin and the serial, and the value
 * the time at which that becomes an alarm. */
static const struct state_table awaited = {"distress", STATE_FOREVER};

/* ---- the copy for the mailbox ---------------------------------------------------------------- */

struct copy {
    const struct position_case *c;
    const struct entry *e; /* or NULL */
    /* One message may have hundreds of cases, so only the first has its octets. */
    bool is_first;
    struct arena *arena;
    const char *address;
    char id[MTS_UB_LOCAL_ID + 1];
};

static struct slice text_of(const struct copy *copy)
{
    json_t *shown = case_json(copy->c),
           *entry = copy->e ? entry_json(copy->e, copy->is_first) : NULL;
    struct buf text;

    buf_init(&text, POSITION_ARENA);
    buf_printf(&text, "%s\n\n", x4_json_text_or(shown, "text", ""));
    if (entry)
        entry_print(entry, &text);
    buf_printf(&text, "\nThis is a copy. Act on it in the console, or see x400ctl aftn case %lld\n",
               (long long)copy->c->id);
    json_decref(shown);
    json_decref(entry);
    return arena_keep(copy->arena, &text);
}

static struct slice content_of(const struct copy *copy, const char *gateway)
{
    const struct slice octets = copy->e && copy->is_first ? copy->e->kept.octets : SLICE_NONE;
    const bool is_apdu = copy->e && copy->e->kept.direction == JOURNAL_AMHS;
    const struct ipm_new_part parts[] = {
        {IPM_PART_TEXT, text_of(copy)},
        {IPM_PART_FILE, octets, is_apdu ? "apdu.ber" : "message.aftn"}};
    const struct ipm_message message = {
        .this_ipm = {.local = copy->id},
        .originator = &(struct ipm_person){.free_form_name = gateway},
        .to = {&(struct ipm_person){.address = copy->address}, 1},
        .subject = arena_printf(copy->arena, "Case %lld: %s", (long long)copy->c->id,
                                case_kind_of(copy->c)->title),
        .importance = copy->c->is_alarm ? IPM_IMPORTANCE_HIGH : IPM_IMPORTANCE_NORMAL,
        .extensions.auto_submitted = IPM_AUTO_GENERATED,
        .parts = parts,
        .part_count = octets.len ? 2 : 1};
    struct buf content;

    buf_init(&content, POSITION_ARENA);
    buf_fail(&content, ipm_compose(&message, &content));
    return arena_keep(copy->arena, &content);
}

/* The mailbox is also the originator. A report that came back to the gateway would be the next
 * case, and so on for ever. */
static int apdu_of(struct copy *copy, const struct settings *settings, struct slice *out)
{
    const struct aftn_settings *s = settings->derived;
    struct mts_apdu apdu = {.which = MTS_MESSAGE + 1};
    struct or_name name = {.raw = SLICE_NONE};
    struct mts_submission submission = {
        .own = &s->own,
        .now_ms = copy->c->time_ms,
        .originator = &name,
        .recipients = &(struct mts_submit_recipient){.name = &name, .report = MTS_NO_REPORT},
        .recipient_count = 1,
        .content_type = {.which = MTS_CONTENT_BUILT_IN, .built_in = MTS_CONTENT_P22},
        .priority = copy->c->is_alarm ? MTS_URGENT : MTS_NORMAL,
        .deferred_ms = MTS_NO_TIME,
        .latest_ms = MTS_NO_TIME};
    struct ber_tlv envelope;
    struct buf stored;
    int error;

    copy->address = conf_str(s->object, "control-position");
    snprintf(copy->id, sizeof(copy->id), "case.%u.%016llx", (unsigned)copy->c->id,
             (unsigned long long)hash_octets(HASH_START, slice_str(settings->object)) +
                 (uint64_t)copy->c->time_ms);
    submission.identifier =
        (struct mts_identifier){.gdi = s->own.gdi, .local = slice_str(copy->id)};
    error = or_address_parse(slice_str(copy->address), copy->arena, &name.address, NULL);
    if (error)
        return error;
    buf_init(&stored, LIMIT_ENVELOPE);
    buf_fail(&stored, mts_submit(&submission, &stored));
    error = ber_single(arena_keep(copy->arena, &stored), &envelope);
    if (error)
        return error;
    apdu.message.envelope.raw = envelope.value;
    apdu.message.content = content_of(copy, settings->name);
    return apdu.message.content.p ? mts_encode(&ber_type_mts_apdu, &apdu, copy->arena, out)
                                  : X4_EINVAL;
}

/* A copy that cannot be made must not stop the channel, for the case is kept anyway. */
static void mail(const struct gateway *g, struct copy copy)
{
    struct journal_debt debt = {.time_ms = copy.c->time_ms};
    struct why why;
    struct settings *settings = in_force_get(g, &why);
    const int error = settings ? apdu_of(&copy, settings, &debt.octets) : X4_ECONFIG;

    if (error)
        GATEWAY_EVENT(g, EVENT_AFTN_POSITION_FAILED, EV_STR("what", "mail a case"),
                      EV_STR("detail", settings ? x4_strerror(error) : why.text));
    else
        journal_owe(station_of(g)->journal, JOURNAL_MTA, debt);
    settings_unref(&settings);
}

static int notice(const struct gateway *g, struct position_case c,
                  const struct journal_entry *entry, bool is_first)
{
    struct entry e = {.form = AFTN_NOISE};
    struct arena arena;
    int error;

    arena_init(&arena, POSITION_ARENA);
    error = entry ? entry_read(entry, &arena, &e) : X4_OK;
    c.is_distress |= aftn_is_distress(&e.message);
    c.is_alarm |= c.is_distress;
    if (!error)
        error = case_open(g, &c, entry);
    if (!error) {
        mail(g, (struct copy){&c, entry ? &e : NULL, is_first, &arena});
        GATEWAY_EVENT(g, EVENT_AFTN_CASE_OPENED, EV_INT("case", c.id), EV_STR("kind", c.kind),
                      EV_STR("detail", c.text));
    }
    arena_free(&arena);
    return error;
}

/* ---- distress -------------------------------------------------------------------------------- */

struct awaited_search {
    int64_t due_ms;
    uint8_t key[AWAITED_KEY];
    bool is_found;
};

static bool find_due(void *ctx, struct slice key, struct slice value)
{
    struct awaited_search *s = ctx;

    s->is_found = key.len == AWAITED_KEY && (int64_t)slice_big_endian(value) <= s->due_ms;
    if (s->is_found)
        memcpy(s->key, key.p, AWAITED_KEY);
    return !s->is_found;
}

/* Ends the wait for one message that is due, of any origin if that is empty. */
static bool take_awaited(const struct gateway *g, const char *origin, struct awaited_search *s)
{
    s->is_found = false;
    return !state_scan(g->state, &awaited, slice_str(origin), find_due, s) && s->is_found &&
           !state_delete(g->state, &awaited, slice_make(s->key, sizeof(s->key)));
}

int position_await(const struct gateway *g, const char *origin, int64_t serial)
{
    struct buf row;
    int error;

    buf_init(&row, PACKED_MAX);
    buf_printf(&row, "%*.*s", ORIGIN_SIZE - 1, ORIGIN_SIZE - 1, origin);
    pack_number(&row, serial);
    pack_number(&row, clock_wall_ms() + (int64_t)ACKNOWLEDGE_MINUTES * MINUTE_MS);
    error = row.error ? row.error
                      : state_put(g->state, &awaited, slice_sub(buf_view(&row), 0, AWAITED_KEY),
                                  slice_from(buf_view(&row), AWAITED_KEY));
    buf_free(&row);
    return error;
}

static int notice_unacknowledged(const struct gateway *g, struct slice key)
{
    const int64_t serial = (int64_t)slice_big_endian(slice_from(key, ORIGIN_SIZE - 1));
    char text[LINE_SIZE];
    struct arena arena;
    struct entry e;
    bool is_there;
    int error;

    arena_init(&arena, POSITION_ARENA);
    is_there = !entry_get(g, serial, &arena, &e);
    snprintf(text, sizeof(text),
             "Nobody has acknowledged the distress message %.*s within %d minutes. Reach its "
             "addressees by other means.",
             SLICE_ARG(slice_sub(key, 0, ORIGIN_SIZE - 1)), ACKNOWLEDGE_MINUTES);
    error = notice(g, (struct position_case){.kind = "unacknowledged", text, .is_distress = true},
                   is_there ? &e.kept : NULL, true);
    arena_free(&arena);
    return error;
}

void position_keep_house(const struct gateway *g)
{
    struct journal *journal = station_of(g)->journal;
    struct awaited_search s = {clock_wall_ms()};
    int error = state_scan(g->state, &awaited, SLICE_LIT(""), find_due, &s);

    if (error || !s.is_found)
        return;
    journal_begin(journal);
    while (!error && take_awaited(g, "", &s))
        error = notice_unacknowledged(g, slice_make(s.key, sizeof(s.key)));
    if (!journal_end(journal, error))
        journal_flush(journal);
}

/* ---- what the others tell -------------------------------------------------------------------- */

int position_note(const struct gateway *g, const struct journal_entry *entry,
                  const struct mtcu_result *r)
{
    const bool has_passed = entry->direction == JOURNAL_IN ? r->apdu_count : r->message_count;
    int error = r->is_distress && has_passed ? position_await(g, r->origin, entry->serial) : X4_OK;
    char text[LINE_SIZE];

    entries_mark(g, r->origin, entry->serial);
    entries_mark(g, r->subject_origin, entry->serial);
    if (r->is_acknowledgement && has_passed && *r->subject_origin)
        take_awaited(g, r->subject_origin, &(struct awaited_search){INT64_MAX});
    if (!error && r->is_distress && entry->direction == JOURNAL_IN) {
        snprintf(text, sizeof(text), "The distress message %s has come from the AFTN, and %s.",
                 r->origin, has_passed ? "goes on into the AMHS" : "could NOT be passed on");
        error = notice(g, (struct position_case){.kind = "distress", text}, entry, true);
    }
    for (size_t i = 0; !error && i < r->case_count; i++) {
        const struct mtcu_case *c = &r->cases[i];

        error = notice(
            g,
            (struct position_case){
                .kind = c->name, c->text, c->address, c->is_alarm, strcmp(r->priority, "SS") == 0},
            entry, i == 0);
    }
    return error;
}

int position_trouble(const struct gateway *g, enum channel_trouble trouble,
                     const struct journal_entry *entry, const char *words)
{
    static const struct position_case cases[] = {
        [CHANNEL_UNREADABLE] = {.kind = "unreadable"},
        [CHANNEL_FOR_OPERATOR] = {.kind = "service"},
        [CHANNEL_NOT_IN_JOURNAL] = {.kind = "repetition-missing"},
        [CHANNEL_REJECTED] = {.kind = "rejected", .is_alarm = true},
        [CHANNEL_NUMBERS] = {.kind = "numbers", .is_alarm = true},
        [CHANNEL_SILENCE] = {.kind = "silence", .is_alarm = true},
        [CHANNEL_RESTORED] = {.kind = "restored", .is_alarm = true},
        [CHANNEL_MTA_AWAY] = {.kind = "mta-away", .is_alarm = true},
    };
    struct position_case c = cases[trouble];

    c.text = words && *words ? words : case_kind_of(&c)->title;
    return notice(g, c, entry, true);
}
