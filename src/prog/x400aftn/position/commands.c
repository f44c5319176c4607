/* SPDX-License-Identifier: Apache-2.0 */
/* Executes an operator's command. The message that the command sends, the closing of its case and
 * the response are stored in one transaction, with the digest of the command as the key of the
 * response. A client that got no response can therefore repeat the command, which is executed
 * exactly once. */
#include "prog/x400aftn/position/request.h"
#include "prog/x400aftn/position/unreported.h"

#include "aviation/mtcu/mtcu.h"
#include "gateway/core/connection.h"
#include "prog/x400aftn/position/awaited.h"
#include "prog/x400aftn/position/in_doubt.h"
#include "text/control.h"
#include "text/utf8.h"

#include <stdlib.h>

enum { COMMENT_MAX = 500 };
enum { ALIKE_AHEAD = 16, ALIKE_MS = 3 * SECOND_MS };

#define GIVEN_UP   "abandoned the message"
#define STAYS_OPEN "; the case remains open until the message is sent or abandoned"

static bool has_control(struct slice text)
{
    while (text.len) {
        if (text_is_control(utf8_next(&text)))
            return true;
    }
    return false;
}

static int check_form(struct request *r)
{
    const char *comment = x4_json_text_or(r->command, "comment", "");
    json_error_t json_error;

    if (json_unpack_ex(r->command, &json_error, JSON_VALIDATE_ONLY | JSON_STRICT,
                       "{s:s, s?s, s?s, s?I, s?I, s?s, s?s, s?{s?s, s?s, s?s, s?s, s?s, s?s, s?s}}",
                       "action", "case", "entry", "next-in", "next-out", "comment", "key", "draft",
                       "into", "priority", "addressees", "originator", "filing-time",
                       "optional-data", "text"))
        return REFUSE("invalid AftnOrder: %s", json_error.text);
    if (strlen(comment) > COMMENT_MAX || has_control(slice_str(comment)))
        return REFUSE("comment: must be one line of at most %d bytes", COMMENT_MAX);
    return X4_OK;
}

int say_done(struct request *r, const char *words)
{
    r->answer = json_pack("{s:s}", "done", words);
    return r->answer ? X4_OK : X4_ENOMEM;
}

/* ---- before the transaction ------------------------------------------------------------------ */

/* Completes the reason for an obstacle in r->why. */
static int refuse_for_now(struct request *r, int error)
{
    const struct why obstacle = r->why;

    return error == X4_ESTATE ? why_set(&r->why, error, "%s; nothing was sent", obstacle.text)
                              : error;
}

static const char *words_for(struct request *r, const struct action *a, const struct draft *d)
{
    struct why down;
    const bool waits = !d->into_amhs && channel_check_up(station_of(r->g)->channel, &down) != X4_OK;

    return arena_printf(
        &r->arena, "%s %.*s %.*s %.*s to %.*s%s in the %s%s", a->done, SLICE_ARG(d->m.priority),
        SLICE_ARG(d->m.filing_time), SLICE_ARG(d->m.originator), SLICE_ARG(d->m.addressees[0]),
        d->m.addressee_count > 1 ? " and others" : "", d->into_amhs ? "AMHS" : "AFTN",
        waits ? " (queued until the channel is up)" : "");
}

/* Completes and checks the draft before the transaction, and sets *sent to the words for it. */
static int make_ready(struct request *r, const struct topic *t, const struct action *a,
                      struct draft *d, const char **sent)
{
    struct why obstacle = {.text = ""};
    int error = draft_complete(r, a, d);

    if (error)
        return error;
    error = obstacles_check_draft(r, t, a, d, &obstacle);
    if (error) {
        r->why = obstacle;
        return refuse_for_now(r, error);
    }
    *sent = words_for(r, a, d);
    if (*sent && *obstacle.text) {
        d->caveat = arena_str(&r->arena, slice_str(obstacle.text));
        *sent = arena_printf(&r->arena, "%s (but %s)", *sent, obstacle.text);
    }
    return *sent ? X4_OK : X4_ENOMEM;
}

/* ---- within the transaction ------------------------------------------------------------------ */

/* What goes into the AMHS is converted, and so is watched like any other message. The alarm offers
 * to send its entry again, so it gets one only if that has this very text. */
static int watch_distress(struct request *r, const struct action *a, const struct draft *d)
{
    const struct aftn_service s = aftn_service_read(d->m.text);
    char origin[ORIGIN_SIZE];

    if (!d->into_amhs && s.kind == AFTN_SVC_RECEIPT) {
        snprintf(origin, sizeof(origin), "%.*s %.*s", SLICE_ARG(s.filing_time),
                 SLICE_ARG(s.originator));
        return awaited_settle(r->g, JOURNAL_IN, origin, d->m.originator, true);
    }
    if (d->into_amhs || !aftn_is_distress(&d->m) || s.kind != AFTN_NO_SERVICE)
        return X4_OK;
    return awaited_add(r->g, JOURNAL_OUT, &d->m, 1,
                       a->effect == SENDS_AGAIN && d->cause ? d->cause->kept.serial : 0);
}

static int send_draft(struct request *r, const struct action *a, const struct draft *d)
{
    const struct station *station = station_of(r->g);
    const struct aftn_text_rules rules = channel_text_rules(r->g);
    const long long cause = d->cause ? d->cause->kept.serial : 0;
    const char *action =
        cause ? arena_printf(&r->arena, "%s by %s (see entry %lld)", a->done, r->user, cause)
              : arena_printf(&r->arena, "%s by %s", a->done, r->user);
    struct aftn_message *parts = NULL;
    int64_t result;

    if (!action)
        return X4_ENOMEM;
    if (d->into_amhs)
        result = channel_inject(station->channel, &d->m, cause, action, &r->why);
    else
        result = aftn_split(&d->m, &rules, &r->arena, &parts);
    for (int64_t i = 0, count = parts ? result : 0; i < count && result >= 0; i++)
        result = channel_enqueue(station->channel, &parts[i], cause, action);
    if (result == X4_EINVAL || result == X4_ELIMIT)
        return REFUSE("cannot format the message for the AFTN; correct its text");
    return result < 0 ? (int)result : watch_distress(r, a, d);
}

/* Sets *sent to a description of what was abandoned, followed by its previous value. */
static int abandon(struct request *r, const struct position_case *c, const char **sent)
{
    if (case_kind_of(c)->offers & OFFER_IN_DOUBT) {
        const int count = in_doubt_abandon(r->g, c->id);

        if (count < 0)
            return count;
        *sent = arena_printf(&r->arena, "abandoned %d message%s", count, count == 1 ? "" : "s");
    } else {
        *sent = *sent ? arena_printf(&r->arena, GIVEN_UP ", %s", *sent) : GIVEN_UP;
    }
    return *sent ? X4_OK : X4_ENOMEM;
}

/* Closes or silences the case. `sent` describes the message that was sent for it, or is NULL. */
static int settle_case(struct request *r, const struct action *a, const struct position_case *c,
                       const char *sent)
{
    const char *comment = x4_json_text_or(r->command, "comment", "");
    const char *separator = *comment ? ": " : "";
    const char *title = case_kind_of(c)->title;
    const bool is_silencing = a->effect == SILENCES;
    const char *how;
    int error = X4_OK;

    /* A reply neither delivers nor abandons the message that the case holds. */
    if (a->offer == OFFER_ANSWER && (case_kind_of(c)->offers & OFFER_GIVE_UP))
        return say_done(r, arena_printf(&r->arena, "%s" STAYS_OPEN, sent));
    if (a->offer & (OFFER_GIVE_UP | OFFER_TELL_ORIGINATOR) && !is_silencing)
        error = abandon(r, c, &sent);
    if (error)
        return error;
    if (sent)
        how = arena_printf(&r->arena, "%s%s%s", sent, separator, comment);
    else
        how = arena_printf(&r->arena, "%s it%s%s", a->done, separator, comment);
    if (!how)
        return X4_ENOMEM;
    if (is_silencing)
        error = case_silence(r->g, c->id, r->user, how);
    else
        error = case_close(r->g, c->id, r->user, how);
    if (error)
        return error;
    return say_done(r, arena_printf(&r->arena, "%s%s case %lld (%s)%s", sent ? sent : "",
                                    sent ? ", and closed" : a->done, (long long)c->id, title,
                                    is_silencing ? STAYS_OPEN : ""));
}

/* The MTA needs the identifiers to clear its own alerts for a distress message and for an alarm
 * notice. */
static void name_confirmed_message(struct request *r, const struct topic *t)
{
    const char *notice = t->c.id ? announcement_of(r->g, &t->c, &r->arena) : NULL;

    if (notice)
        json_object_set_new(r->answer, "confirmed-notices", json_pack("[s]", notice));
    if (t->c.id && strcmp(t->c.kind, "distress") == 0)
        json_object_set_new(r->answer, "confirmed", position_text_json(t->entry.kept.mts_id));
}

/* ---- all cases that are alike ---------------------------------------------------------------- */

/* Each case has a transaction of its own, so traffic passes between them. */
static int settle_one(struct request *r, const struct action *all, int64_t id)
{
    struct journal *journal = station_of(r->g)->journal;
    const struct action *a = all;
    const char *sent = NULL;
    struct draft d = {.cause = NULL};
    struct topic t;
    int error = topic_of_case(r, id, &t);

    if (!error && all->effect == SENDS_ALIKE) {
        a = action_find(r, &t, "again", &d);
        error = a ? make_ready(r, &t, a, &d, &sent) : X4_EINVAL;
    }
    if (!error && !all->offer && may_list_messages(&t) && in_doubt_has_messages(r->g, id))
        return why_set(&r->why, X4_ESTATE, "it still lists messages");
    if (!error && in_doubt_has_distress(r->g, &t.c))
        return why_set(&r->why, X4_ESTATE, "it lists a distress message");
    if (error)
        return error;
    journal_begin(journal);
    error = sent ? send_draft(r, a, &d) : X4_OK;
    if (!error)
        error = settle_case(r, a, &t.c, sent);
    if (!error)
        name_confirmed_message(r, &t);
    return journal_end(journal, error);
}

/* Waits until the MTA has accepted all queued APDUs. That queue has no priorities, so a backlog
 * would delay distress messages. */
static bool await_mta_queue(struct journal *journal, int stop, int64_t deadline)
{
    const struct journal_head was = journal_head(journal);
    const int64_t end = was.queues[JOURNAL_MTA].first + was.queues[JOURNAL_MTA].length;

    if (journal_flush(journal))
        return false;
    while (journal_head(journal).queues[JOURNAL_MTA].first < end) {
        if (clock_ms() >= deadline || !connection_is_quiet(stop, clock_ms() + 2))
            return false;
    }
    return true;
}

/* A client that resends many messages must not build up a backlog either. */
static void slow_down_for_mta(struct journal *journal, int stop)
{
    if (journal_head(journal).queues[JOURNAL_MTA].length >= ALIKE_AHEAD)
        (void)await_mta_queue(journal, stop, clock_ms() + SECOND_MS);
}

static const char *summary_prefix(const struct action *a)
{
    if (a->effect == SENDS_ALIKE)
        return "resent the messages and ";
    if (a->effect == CONFIRMS_ALIKE)
        return "confirmed and ";
    return a->offer ? GIVEN_UP "s, and " : "";
}

/* Applies an action to all similar cases, oldest first. A case remains open if its message cannot
 * be sent. The response is not cached, because repeating the command must process the remaining
 * cases. */
static int settle_alike(struct request *r, const struct action *a, const struct position_case *c)
{
    const int64_t deadline = clock_ms() + ALIKE_MS;
    struct alike_cases alike;
    int error = cases_find_alike(r->g, c, &alike);
    const char *rest = "";
    size_t done = 0;
    bool is_beyond_batch;
    json_auto_t *confirmed = json_array(), *notices = json_array();

    if (error)
        return error;
    is_beyond_batch = alike.count == CASE_IDS && c->id > alike.ids[CASE_IDS - 1];
    if (a->effect == CLOSES_ALIKE && !c->closed_ms && is_beyond_batch)
        alike.ids[CASE_IDS - 1] = c->id;
    for (size_t i = 0; i < alike.count; i++) {
        struct request one = {r->g, r->settings, .command = r->command, .user = r->user};
        int result;

        if (a->effect == SENDS_ALIKE && i % ALIKE_AHEAD == 0 &&
            !await_mta_queue(station_of(r->g)->journal, r->g->stop, deadline))
            break;
        arena_init(&one.arena, POSITION_ARENA);
        result = settle_one(&one, a, alike.ids[i]);
        if (result == X4_OK)
            done++;
        else if (!error)
            error = why_set(&r->why, result, "case %lld: %s", (long long)alike.ids[i],
                            *one.why.text ? one.why.text : x4_strerror(result));
        if (result == X4_OK) {
            json_array_append(confirmed, json_object_get(one.answer, "confirmed"));
            json_array_extend(notices, json_object_get(one.answer, "confirmed-notices"));
        }
        json_decref(one.answer);
        arena_free(&one.arena);
    }
    if (error && !done)
        return error;
    if (done < alike.total)
        rest = arena_printf(&r->arena, "; %zu still open (%s)", alike.total - done,
                            error ? r->why.text : "repeat the command");
    error = say_done(r, arena_printf(&r->arena, "%sclosed %zu case%s similar to case %lld (%s)%s",
                                     summary_prefix(a), done, done == 1 ? "" : "s",
                                     (long long)c->id, case_kind_of(c)->title, rest ? rest : ""));
    if (!error && a->effect == CONFIRMS_ALIKE)
        json_object_set(r->answer, "confirmed-alike", confirmed);
    if (!error && json_array_size(notices))
        json_object_set(r->answer, "confirmed-notices", notices);
    return error;
}

/* The new row would let the other messages of that address pass too, but some may be out of date,
 * so the operator decides. */
static void mention_alike(struct request *r, const struct position_case *c)
{
    const size_t left = action_count_alike(r, c);

    if (left && !c->is_distress)
        json_object_set_new(r->answer, "done",
                            json_sprintf("%s; similar cases still open: %zu (use the 'again-alike' "
                                         "action to resend their messages)",
                                         x4_json_text(r->answer, "done"), left));
}

/* ---- exactly once ---------------------------------------------------------------------------- */

static struct state_table answers_table(const struct request *r)
{
    return (struct state_table){"order", json_object_get(r->command, "key") ? DAY_MS : HOUR_MS};
}

static int digest_command(const struct request *r, struct digest *out)
{
    struct buf text;
    int error;

    buf_init(&text, POSITION_ARENA);
    buf_text(&text, r->user);
    if (json_dump_callback(r->command, x4_json_append, &text, JSON_SORT_KEYS))
        error = X4_ENOMEM;
    else
        error = digest_of(buf_view(&text), out);
    buf_free(&text);
    return error;
}

static int remember_answer(struct request *r, const struct digest *digest)
{
    const struct state_table table = answers_table(r);
    struct buf row;
    int error;

    buf_init(&row, POSITION_ARENA);
    x4_json_print_new(json_pack("{s:O, s:O*, s:O*, s:I}", "done",
                                json_object_get(r->answer, "done"), "confirmed",
                                json_object_get(r->answer, "confirmed"), "confirmed-notices",
                                json_object_get(r->answer, "confirmed-notices"), "already-ms",
                                (json_int_t)clock_wall_ms()),
                      &row);
    error =
        row.error ? row.error : state_put(r->g->state, &table, digest_view(digest), buf_view(&row));
    buf_free(&row);
    return error;
}

static int64_t number_of(const char *digits)
{
    return digits[strspn(digits, "0123456789")] ? 0 : strtoll(digits, NULL, 10);
}

static int find_topic(struct request *r, struct topic *t)
{
    const char *id = x4_json_text(r->command, "case"), *serial = x4_json_text(r->command, "entry");
    int error = X4_OK;

    *t = (struct topic){.entry.form = AFTN_NOISE};
    if (id && serial)
        return REFUSE("specify either a case or a journal entry, not both");
    if (id || serial)
        error = id ? topic_of_case(r, number_of(id), t) : topic_of_entry(r, number_of(serial), t);
    return error;
}

int command_dry_run(struct request *r, struct topic *t, struct draft *d)
{
    json_t *draft = json_object_get(r->command, "draft");
    const struct action *a;
    const char *sent;
    int error = check_form(r);

    if (!error)
        error = find_topic(r, t);
    if (error)
        return error;
    a = action_find(r, t, x4_json_text_or(r->command, "action", ""), d);
    /* Only preview text that the user entered. Reading a stored message requires a right and is
     * audited. */
    if (!a || !a->prepare || !draft_typed(r, "text"))
        return REFUSE("a preview requires an action that sends text you have entered");
    /* An editor sends only what was changed, so an unchanged text is previewed as it is stored. */
    if (a->effect != SENDS_NEW && r->sees_contents &&
        x4_json_text_is(draft, "text", draft_editable(r, d->m.text)))
        json_object_del(draft, "text");
    return make_ready(r, t, a, d, &sent);
}

/* A partial result is not remembered, because repeating the command must try the remaining
 * messages. */
static int resend_listed(struct request *r, const struct action *a, const struct topic *t,
                         const struct digest *digest)
{
    struct journal *journal = station_of(r->g)->journal;
    struct resending plan;
    const char *sent;
    int error = refuse_for_now(r, resending_prepare(r, a, t->c.id, &plan));
    int left;

    if (error)
        return error;
    journal_begin(journal);
    left = resending_execute(r, a, t->c.id, &plan, &sent);
    if (left > 0) {
        error = say_done(r, arena_printf(&r->arena, "%s; case %lld still lists %d, because %s",
                                         sent, (long long)t->c.id, left,
                                         *plan.obstacle.text ? plan.obstacle.text
                                                             : "more were sent in the meantime"));
        return journal_end(journal, error);
    }
    error = left < 0 ? left : settle_case(r, a, &t->c, sent);
    return journal_end(journal, error ? error : remember_answer(r, digest));
}

/* Only this thread closes cases, so the topic can be read before the transaction. */
static int carry_out(struct request *r, const struct digest *digest)
{
    struct journal *journal = station_of(r->g)->journal;
    const struct action *a;
    const char *sent = NULL;
    struct draft d = {.cause = NULL};
    struct topic t;
    int error = find_topic(r, &t);

    if (error)
        return error;
    a = action_find(r, &t, x4_json_text_or(r->command, "action", ""), &d);
    if (!a && t.c.closed_ms)
        return why_set(&r->why, X4_ESTATE, "case %lld is closed: %s has %s", (long long)t.c.id,
                       t.c.closed_by, t.c.closed_how);
    if (!a)
        return X4_EINVAL;
    if (!a->prepare && json_object_size(json_object_get(r->command, "draft")))
        return REFUSE("%s does not accept a text or an address", a->name);
    if (action_is_for_alike(a))
        return settle_alike(r, a, &t.c);
    if (a->offer == OFFER_IN_DOUBT)
        return resend_listed(r, a, &t, digest);
    if (a->prepare && (error = make_ready(r, &t, a, &d, &sent)))
        return error;
    if (a->prepare && d.into_amhs && !aftn_is_distress(&d.m))
        slow_down_for_mta(journal, r->g->stop);
    journal_begin(journal);
    if (a->prepare)
        error = send_draft(r, a, &d);
    if (!error)
        error = t.c.id ? settle_case(r, a, &t.c, sent) : say_done(r, sent);
    if (!error)
        name_confirmed_message(r, &t);
    if (!error && a->offer == OFFER_ADD_USER)
        mention_alike(r, &t.c);
    if (!error)
        error = remember_answer(r, digest);
    return journal_end(journal, error);
}

int answer_command(struct request *r)
{
    const struct state_table answers = answers_table(r);
    struct digest digest;
    struct slice earlier;
    int error = check_form(r);

    if (!error)
        error = digest_command(r, &digest);
    if (error)
        return error;
    if (x4_json_text_is(r->command, "action", "numbers"))
        return command_set_numbers(r);
    if (x4_json_text_is(r->command, "action", "open-channel"))
        return command_set_closed(r, false);
    if (x4_json_text_is(r->command, "action", "close-channel"))
        return command_set_closed(r, true);
    error = state_get(r->g->state, &answers, digest_view(&digest), &r->arena, &earlier);
    if (!error)
        r->answer = x4_json_parse(earlier);
    else if (error == X4_ENOTFOUND)
        error = carry_out(r, &digest);
    if (!error && journal_flush(station_of(r->g)->journal))
        return why_set(&r->why, X4_ETIMEOUT, "the gateway cannot flush its journal");
    return error;
}
