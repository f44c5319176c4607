/* SPDX-License-Identifier: Apache-2.0 */
/* Opens cases for events that need an operator: conversion problems, channel faults, and
 * unacknowledged distress messages. Each case is also sent as a message to the mailbox of the
 * control position, where it can be read with a user agent, even while the gateway's host is
 * down. */
#include "prog/x400aftn/position/position.h"

#include "api/spec/alarm_notice.h"
#include "aviation/mtcu/mtcu.h"
#include "aviation/mtcu/notice.h"
#include "base/hash.h"
#include "base/shell_word.h"
#include "gateway/amhs/amhs.h"
#include "gateway/settings/in_force.h"
#include "prog/x400aftn/position/awaited.h"
#include "prog/x400aftn/position/cases.h"
#include "prog/x400aftn/position/in_doubt.h"
#include "prog/x400aftn/position/unreported.h"

#include <stdio.h>

enum { LINE_SIZE = 256 };

/* ---- the copy for the mailbox ---------------------------------------------------------------- */

struct copy {
    const struct position_case *c;
    const struct entry *e; /* or NULL */
    /* One message may have hundreds of cases, so only the first has its octets. */
    bool is_first;
    struct arena *arena;
    bool is_alarm_notice; /* This second copy has the priority SS; see unreported.h. */
};

static struct slice text_of(const struct gateway *g, const struct copy *copy,
                            const struct settings *settings)
{
    json_t *shown = in_doubt_case_json(g, copy->c),
           *entry = copy->e ? entry_json(copy->e, copy->is_first) : NULL;
    struct buf text;

    buf_init(&text, POSITION_ARENA);
    if (copy->is_alarm_notice)
        buf_text(&text,
                 "The gateway cannot report this alarm to the x400d on its host. The control "
                 "position is unavailable until that x400d is running again.\n\n");
    buf_printf(&text, "%s\n\n", x4_json_text_or(shown, "text", ""));
    if (entry)
        entry_print(entry, &text);
    buf_printf(&text,
               "\nThis is a copy of the case. Handle it in the web console, or run: x400ctl aftn "
               "case %lld --gateway",
               (long long)copy->c->id);
    put_shell_word(settings->name, &text);
    buf_text(&text, "\n");
    json_decref(shown);
    json_decref(entry);
    return arena_keep(copy->arena, &text);
}

static const char *local_id_of(const struct copy *copy, const struct settings *settings,
                               char id[MTS_UB_LOCAL_ID + 1])
{
    const struct position_case *c = copy->c;
    const unsigned long long unique =
        hash_octets(HASH_START, slice_str(settings->object)) + (uint64_t)c->time_ms;
    /* Several cases can be opened in the same millisecond. */
    unsigned long long subject = hash_unit(hash_unit(HASH_START, unique), (uint64_t)c->id);

    if (strcmp(c->kind, "distress") == 0 && copy->e && copy->e->kept.mts_id.len)
        subject = alarm_subject_of_message(copy->e->kept.mts_id);
    if (copy->is_alarm_notice)
        snprintf(id, MTS_UB_LOCAL_ID + 1, ALARM_NOTICE_ID, subject,
                 (unsigned)c->id % ALARM_NOTICE_CASES);
    else
        snprintf(id, MTS_UB_LOCAL_ID + 1, "case.%u.%016llx", (unsigned)c->id, unique);
    return id;
}

static int apdu_of(const struct gateway *g, const struct copy *copy,
                   const struct settings *settings, struct slice *out)
{
    const struct amhs_settings *s = settings->derived;
    const bool is_apdu = copy->e && copy->e->kept.direction == JOURNAL_AMHS;
    char id[MTS_UB_LOCAL_ID + 1];
    const struct mtcu_notice notice = {
        .own = &s->own,
        .time_ms = copy->c->time_ms,
        .id = local_id_of(copy, settings, id),
        .mailbox = conf_str(s->object, "control-position"),
        .gateway = settings->name,
        .subject = arena_printf(copy->arena, "Case %lld: %s", (long long)copy->c->id,
                                case_kind_of(copy->c)->title),
        .text = text_of(g, copy, settings),
        .original = copy->e && copy->is_first ? copy->e->kept.octets : SLICE_NONE,
        .original_name = is_apdu ? "apdu.ber" : "message.aftn",
        .is_alarm = copy->c->is_alarm,
        .is_distress = copy->is_alarm_notice};

    return mtcu_notice_encode(&notice, copy->arena, out);
}

static const char *mts_id_of(const struct copy *copy, const struct settings *settings)
{
    const struct amhs_settings *s = settings->derived;
    char id[MTS_UB_LOCAL_ID + 1];
    const struct mts_identifier identifier = {.gdi = s->own.gdi,
                                              .local = slice_str(local_id_of(copy, settings, id))};
    struct buf text;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(&identifier, &text);
    return arena_str(copy->arena, arena_keep(copy->arena, &text));
}

int position_encode_alarm_notice(const struct gateway *g, const struct position_case *c,
                                 struct arena *arena, struct slice *apdu, const char **mts_id)
{
    struct entry e;
    const bool has_entry = case_get_entry(g, c, arena, &e) == X4_OK;
    const struct copy copy = {c, has_entry ? &e : NULL, true, arena, .is_alarm_notice = true};
    struct why why;
    struct settings *settings = in_force_get(g, &why);
    int error = settings ? apdu_of(g, &copy, settings, apdu) : X4_ECONFIG;

    if (!error) {
        *mts_id = mts_id_of(&copy, settings);
        error = *mts_id ? X4_OK : X4_ENOMEM;
    }
    settings_unref(&settings);
    return error;
}

/* Mails a copy of a case. A failure is only logged and does not stop the channel, because the case
 * itself is stored anyway. */
static void mail_case(const struct gateway *g, struct copy copy)
{
    struct queue_entry queued = {.time_ms = copy.c->time_ms};
    struct why why;
    struct settings *settings = in_force_get(g, &why);
    const int error = settings ? apdu_of(g, &copy, settings, &queued.octets) : X4_ECONFIG;

    if (error)
        GATEWAY_EVENT(g, EVENT_AFTN_POSITION_FAILED,
                      EV_STR("what", "send a copy of a case to its mailbox"),
                      EV_STR("detail", settings ? x4_strerror(error) : why.text));
    else
        journal_enqueue(station_of(g)->journal, JOURNAL_MTA, queued);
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
    if (!error && c.doubt.last)
        error = in_doubt_store(g, c.id, c.doubt);
    if (!error && case_is_critical(&c))
        error = unreported_add(g, &c);
    if (!error) {
        mail_case(g, (struct copy){&c, entry ? &e : NULL, is_first, &arena});
        GATEWAY_EVENT(g, EVENT_AFTN_CASE_OPENED, EV_INT("case", c.id),
                      EV_STR("kind", case_kind_name(&c)), EV_STR("detail", c.text));
    }
    arena_free(&arena);
    return error;
}

/* ---- distress -------------------------------------------------------------------------------- */

static int notice_unacknowledged(const struct gateway *g, const struct awaited *a,
                                 struct arena *arena)
{
    const struct slice missing = slice_trim(a->missing, " ");
    const struct position_case c = {
        .kind = "unacknowledged",
        arena_printf(arena,
                     "The distress message %.*s has not been acknowledged within %d minutes by "
                     "%.*s. Contact them by other means.",
                     SLICE_ARG(a->origin), ACKNOWLEDGE_MINUTES, SLICE_ARG(missing)),
        arena_str(arena, missing),
        .is_distress = true};
    struct entry e;

    if (!c.text || !c.address)
        return X4_ENOMEM;
    if (entry_get(g, a->serial, arena, &e))
        return notice(g, c, NULL, true);
    return notice(g, c, &e.kept, true);
}

static int end_wait(const struct gateway *g, struct awaited *a, struct arena *arena)
{
    struct journal *journal = station_of(g)->journal;
    int error;

    journal_begin(journal);
    error = awaited_take(g, arena, a);
    if (error || !a->missing.len)
        return journal_end(journal, error);
    return journal_end_durably(journal, notice_unacknowledged(g, a, arena));
}

int position_watch_distress(const struct gateway *g)
{
    struct arena arena;
    struct awaited a;
    int error;

    arena_init(&arena, POSITION_ARENA);
    error = awaited_find_due(g, &arena, &a);
    if (!error && a.missing.len)
        error = awaited_ask_siblings(g, &a, &arena);
    if (!error)
        error = end_wait(g, &a, &arena);
    arena_free(&arena);
    return error;
}

/* Begins or ends the wait, for a distress message or an acknowledgement that has passed. An
 * addressee whom the tables do not know has an alarm already, and is not waited for. Nor is one to
 * whom a list sends the message back into the AFTN, because that acknowledgement does not pass the
 * gateway. */
static int follow_distress(const struct gateway *g, const struct journal_entry *entry,
                           const struct mtcu_result *r)
{
    const bool is_in = entry->direction == JOURNAL_IN;
    struct arena arena;
    struct entry e;
    const struct aftn_message *parts = is_in ? &e.message : r->messages;
    int error;

    arena_init(&arena, POSITION_ARENA);
    error = is_in ? entry_read(entry, &arena, &e) : X4_OK;
    if (!error && r->is_distress && (is_in || !awaited_has(g, JOURNAL_IN, r->origin)))
        error =
            awaited_add(g, entry->direction, parts, is_in ? 1 : r->message_count, entry->serial);
    else if (!error && r->is_acknowledgement && *r->subject_origin)
        error =
            awaited_settle(g, is_in ? JOURNAL_OUT : JOURNAL_IN, r->subject_origin,
                           r->acknowledged_for ? slice_str(r->acknowledged_for) : parts->originator,
                           !r->acknowledged_for);
    for (size_t i = 0; !error && is_in && r->is_distress && i < r->case_count; i++) {
        if (r->cases[i].kind == MTCU_UNKNOWN_ADDRESSEE && r->cases[i].address)
            error = awaited_settle(g, JOURNAL_IN, r->origin, slice_str(r->cases[i].address), false);
    }
    arena_free(&arena);
    return error;
}

/* ---- what the others tell -------------------------------------------------------------------- */

static bool is_for_operator(const struct mtcu_result *r)
{
    for (size_t i = 0; i < r->case_count; i++) {
        if (r->cases[i].kind == MTCU_FOR_OPERATOR)
            return true;
    }
    return false;
}

static struct case_answer answer_of(const struct aftn_message *m)
{
    return m ? (struct case_answer){m->priority, m->addressees[0], m->originator, m->text}
             : (struct case_answer){.text = SLICE_NONE};
}

int position_note(const struct gateway *g, const struct journal_entry *entry,
                  const struct mtcu_result *r)
{
    const bool has_passed = entry->direction == JOURNAL_IN ? r->apdu_count : r->message_count;
    const char *otherwise =
        is_for_operator(r) ? "is addressed to the operator" : "could NOT be relayed";
    int error = (has_passed || is_for_operator(r)) && (r->is_distress || r->is_acknowledgement)
                    ? follow_distress(g, entry, r)
                    : X4_OK;
    char text[LINE_SIZE];

    if (!error && r->is_distress && entry->direction == JOURNAL_IN) {
        snprintf(text, sizeof(text), "The distress message %s was received from the AFTN and %s.",
                 r->origin, has_passed ? "is being relayed to the AMHS" : otherwise);
        error = notice(g, (struct position_case){.kind = "distress", text}, entry, true);
    }
    for (size_t i = 0; !error && i < r->case_count; i++) {
        const struct mtcu_case *c = &r->cases[i];

        error = notice(g,
                       (struct position_case){.kind = c->name,
                                              c->text,
                                              c->address,
                                              c->is_alarm,
                                              strcmp(r->priority, "SS") == 0 ||
                                                  c->kind == MTCU_IRREGULAR_DISTRESS,
                                              .answer = answer_of(c->answer)},
                       entry, i == 0);
    }
    return error;
}

static struct position_case case_of_fault(enum channel_fault fault, const char *words)
{
    static const struct position_case cases[] = {
        [CHANNEL_UNREADABLE] = {.kind = "unreadable"},
        [CHANNEL_STRANDED] = {.kind = "stranded"},
        [CHANNEL_CHARACTERS] = {.kind = "characters"},
        [CHANNEL_UNCLEAR_REQUEST] = {.kind = "service", .is_alarm = true},
        [CHANNEL_FOR_OPERATOR] = {.kind = "service"},
        [CHANNEL_SERVICE_HELD] = {.kind = "service-held", .is_alarm = true},
        [CHANNEL_NOT_IN_JOURNAL] = {.kind = "repetition-missing"},
        [CHANNEL_REJECTED] = {.kind = "rejected", .is_alarm = true},
        [CHANNEL_UNANSWERED] = {.kind = "unanswered", .is_alarm = true},
        [CHANNEL_UNCONFIRMED] = {.kind = "unconfirmed", .is_alarm = true},
        [CHANNEL_ALSO_UNCONFIRMED] = {.kind = "unconfirmed"},
        [CHANNEL_WITHDRAWN] = {.kind = "withdrawn"},
        [CHANNEL_NUMBERS] = {.kind = "numbers", .is_alarm = true},
        [CHANNEL_SILENCE] = {.kind = "silence", .is_alarm = true},
        [CHANNEL_NOT_RECEIVED] = {.kind = "not-received", .is_alarm = true},
        [CHANNEL_IN_DOUBT] = {.kind = "in-doubt", .is_alarm = true},
        [CHANNEL_LOOPED] = {.kind = "looped-line", .is_alarm = true},
        [CHANNEL_RESTORED] = {.kind = "restored", .is_alarm = true},
        [CHANNEL_MTA_AWAY] = {.kind = "mta-away", .is_alarm = true},
    };
    struct position_case c = cases[fault];

    c.text = words && *words ? words : case_kind_of(&c)->title;
    return c;
}

/* The commands name the gateway or its connector, because a site may have several. */
static void put_advice(enum channel_fault fault, const struct settings *s, struct buf *text)
{
    if (fault == CHANNEL_RESTORED) {
        buf_text(text,
                 " When the channel is opened, it continues after the last message that x400d "
                 "has received, and requests any later ones. Make sure that no other copy of "
                 "this gateway is running, and run: x400ctl aftn open --gateway");
        put_shell_word(s->name, text);
    } else if (fault == CHANNEL_UNANSWERED && s->connector) {
        buf_text(text, " The unconfirmed message may arrive twice if you move it to an alternate "
                       "circuit. To do so, run: x400ctl queue reroute --in-doubt --connector");
        put_shell_word(conf_dn_leaf(s->connector), text);
    }
}

int position_fault(const struct gateway *g, enum channel_fault fault,
                   const struct journal_entry *entry, const char *words)
{
    struct position_case c = case_of_fault(fault, words);
    struct why why;
    struct settings *settings = in_force_get(g, &why);
    struct buf text;
    int error;

    buf_init(&text, POSITION_ARENA);
    buf_text(&text, c.text);
    if (settings)
        put_advice(fault, settings, &text);
    settings_unref(&settings);
    c.text = buf_cstr(&text);
    error = c.text ? notice(g, c, entry, true) : X4_ENOMEM;
    buf_free(&text);
    return error;
}

int position_doubt(const struct gateway *g, enum channel_fault fault, struct journal_span span,
                   const char *words, int64_t *case_id)
{
    struct position_case c = case_of_fault(fault, words);
    int error;

    c.doubt = span;
    error = notice(g, c, NULL, true);
    if (error)
        return error;
    /* The caller's transaction keeps other threads from opening a case. */
    return state_row(g->state, SQL("SELECT max(id) FROM cases"), NULL, SQL_INTO(SQL_VAR(*case_id)));
}
