/* SPDX-License-Identifier: Apache-2.0 */
/* Receives an APDU from the MTA, and sends one AMQP message to each of its recipients' targets. The
 * APDU is acknowledged after the broker has accepted all these messages, and the MTA has accepted
 * the report and the notice.
 *
 * x400d normally sends a separate APDU for each target. An APDU can still have several targets,
 * after a change of the settings. P1 can only defer it for all its recipients. So
 * if one target fails, the recipients at the other targets are recorded as settled
 * (gateway/state/progress.h), and are skipped when the MTA sends the APDU again. */
#include "gateway/core/observations.h"
#include "gateway/settings/in_force.h"
#include "gateway/state/pack.h"
#include "gateway/state/progress.h"
#include "gateway/state/quarantine.h"
#include "p1/p1_unedited.h"
#include "prog/x400swim/passage/conversion.h"
#include "prog/x400swim/passage/links.h"
#include "prog/x400swim/passage/loop_guard.h"
#include "prog/x400swim/passage/passage.h"
#include "prog/x400swim/passage/targets.h"

enum { ID_OCTETS = 16 }; /* how much of a digest is used in a message-id */

/* The state of passing one APDU to the broker. */
struct passage {
    const struct gateway *gateway;
    struct conversion conversion;
    struct mts_apdu apdu;
    struct slice original;  /* the APDU as received; its content is truncated if it is too long */
    int64_t missing_octets; /* how much was cut from the original */
    const char *mts_id;
    struct progress progress;
    bool has_new_refusals;
    bool is_deferred; /* A target has failed, so the MTA will send the APDU again. */
};

/* ---- reading and converting the APDU --------------------------------------------------------- */

/* The content is used in place within p->original, because it may be large. */
static int read_octets(struct passage *p, const struct p1_in_result *received,
                       struct spool *content)
{
    struct conversion *c = &p->conversion;
    const bool is_too_long = received->content_len > content->len ||
                             content->len > c->mtcu.max_size + CONVERSION_OVERHEAD;
    const struct ipm_source source = spool_source(content);
    struct run rest = {&source, 0, is_too_long && source.len > PIECE ? PIECE : source.len};
    uint8_t piece[PIECE];
    struct buf octets;
    size_t head_len;

    if (is_too_long)
        p->missing_octets = (int64_t)(received->content_len - rest.len);
    buf_init(&octets, PACKED_MAX + (size_t)rest.len);
    if (received->has_content)
        buf_fail(&octets, p1_unedited_prefix(received->stored, received->content_len, &octets));
    else
        buf_slice(&octets, received->stored);
    head_len = octets.len;
    buf_reserve(&octets, (size_t)rest.len);
    while (rest.len > 0 && !octets.error) {
        const struct slice taken = run_take(&rest, piece, sizeof(piece));

        buf_fail(&octets, taken.p ? X4_OK : X4_EIO);
        buf_slice(&octets, taken);
    }
    if (!octets.error)
        p->original = arena_adopt(&c->arena, &octets);
    buf_free(&octets);
    if (!p->original.p)
        return why_set(&c->why, X4_EIO, "the gateway cannot read the message from its spool");
    if (is_too_long || !received->has_content)
        return X4_OK;
    if (received->kind == MTS_MESSAGE)
        p->apdu.message.content = slice_from(p->original, head_len);
    else
        p->apdu.report.content.returned_content = slice_from(p->original, head_len);
    return X4_OK;
}

static int convert(struct passage *p)
{
    struct conversion *c = &p->conversion;
    const struct mtcu_amhs_input input = {
        &p->apdu, p->original, p->progress.outcomes, {c->time_ms}, p->is_deferred};
    const int error = mtcu_amhs_to_swim(&c->mtcu, &input, &c->arena, &c->result);

    return error ? conversion_explain(c, error) : X4_OK;
}

/* ---- the AMQP messages ----------------------------------------------------------------------- */

/* Needed beside 0.9, which may take over the state and cannot read the later outcomes. They need
 * not be stored, because another attempt finds them again. */
#define LAST_STORED_OUTCOME MTCU_SWIM_EXPIRED

static void pack_outcome(struct buf *out, const void *outcome)
{
    pack_number(out, *(const enum mtcu_swim_outcome *)outcome);
}

static void unpack_outcome(struct cursor *in, void *outcome)
{
    *(enum mtcu_swim_outcome *)outcome =
        (enum mtcu_swim_outcome)unpack_number(in, MTCU_SWIM_PASSED, MTCU_SWIM_LOOPING);
}

static const struct outcome_type outcome_type = {sizeof(enum mtcu_swim_outcome), pack_outcome,
                                                 unpack_outcome};

/* Settles the copy's recipients that are still open. */
static void settle(struct passage *p, const struct mtcu_swim_copy *copy,
                   enum mtcu_swim_outcome outcome)
{
    enum mtcu_swim_outcome *outcomes = p->progress.outcomes;

    for (size_t i = 0; i < copy->recipient_count; i++) {
        const size_t recipient = copy->recipients[i];

        if (outcomes[recipient] != MTCU_SWIM_OPEN)
            continue;
        outcomes[recipient] = outcome;
        if (outcome <= LAST_STORED_OUTCOME)
            progress_settle(&p->progress, recipient);
        if (outcome != MTCU_SWIM_PASSED)
            p->has_new_refusals = true;
    }
}

/* The message-id depends only on the APDU, the target and the copy's recipients. If a crash makes
 * the gateway send a message twice, consumers can therefore detect the duplicate. After a change of
 * the targets, one target can get a second copy for other recipients, which is no duplicate. */
static const char *message_id_for(struct passage *p, const struct mtcu_swim_copy *copy)
{
    struct digest digest;
    struct buf text;

    buf_init(&text, PACKED_MAX);
    buf_slice(&text, digest_view(&p->progress.apdu));
    buf_slice(&text, copy->message.properties[SWIM_RECIPIENTS]);
    buf_printf(&text, ";%s", copy->target);
    buf_fail(&text, digest_of(buf_view(&text), &digest));
    if (!text.error) {
        buf_reset(&text);
        buf_text(&text, p->conversion.id_prefix);
        buf_hex(&text, slice_make(digest.octets, ID_OCTETS));
    }
    return arena_keep_str(&p->conversion.arena, &text);
}

/* The broker has the message, so a failure to record it must not defer the APDU. */
static void record_copy(struct passage *p, const struct mtcu_swim_copy *copy, const char *id,
                        struct slice octets)
{
    const struct gateway *g = p->gateway;
    struct traffic_entry entry = conversion_entry(&p->conversion, TRAFFIC_TO_SWIM);
    const char *recipients =
        arena_str(&p->conversion.arena, copy->message.properties[SWIM_RECIPIENTS]);
    struct why words;
    int log_error, progress_error;

    if (p->conversion.result.is_refused) /* The refusal gets an entry of its own. */
        entry.action = "converted";
    entry.address = copy->target;
    entry.message_id = id;
    if (recipients) /* Without memory, the entry names the recipients at all targets. */
        entry.recipients = recipients;
    entry.amqp = octets;
    entry.amhs = p->original;
    log_error = traffic_add(g->state, &entry, SLICE_NONE);
    settle(p, copy, MTCU_SWIM_PASSED);
    progress_error = progress_flush(&p->progress);
    if (log_error || progress_error)
        context_of(g)->is_log_failing = true;

    GATEWAY_EVENT(g, EVENT_SWIM_FROM_AMHS, EV_STR("mts-id", p->mts_id),
                  EV_STR("address", copy->target), EV_STR("message-id", id));
    why_set(&words, X4_OK, "%s; the broker has accepted it for %s with the message-id %s",
            entry.action, copy->target, id);
    observe_success(g, FAULT_OUTBOUND);
    observe_reply(g, (struct observed_reply){slice_str(p->mts_id), REPLY_PASSED, words.text});
}

static bool is_distress(const struct passage *p)
{
    return strcmp(p->conversion.result.priority, "SS") == 0;
}

static int send_copy(struct passage *p, const struct mtcu_swim_copy *copy, struct why *why)
{
    const char *id = message_id_for(p, copy);
    struct swim_message message = copy->message;
    struct loop_guard guard;
    struct buf octets;
    int error;

    if (!id)
        return why_no_memory(why);
    error = loop_guard_check(&p->conversion, &message, &guard, why);
    if (error)
        return error;
    if (guard.is_looping) {
        settle(p, copy, MTCU_SWIM_LOOPING);
        return X4_OK;
    }
    message.id = slice_str(id);
    buf_init(&octets, p->conversion.arena.max);
    error = swim_message_encode(&message, &octets) ? why_no_memory(why) : X4_OK;
    if (!error) /* The message can only be logged after it has been sent. */
        error = traffic_check_room(p->gateway, octets.len + p->original.len, why);
    if (!error)
        error = target_send(p->gateway, copy->target,
                            (struct target_message){message.id, buf_view(&octets), is_distress(p)},
                            why);
    if (!error) {
        loop_guard_count(&p->conversion, &guard);
        record_copy(p, copy, id, buf_view(&octets));
    }
    buf_free(&octets);
    if (!broker_is_permanent(error))
        return error;
    settle(p, copy, error == X4_ELIMIT ? MTCU_SWIM_TOO_LARGE : MTCU_SWIM_REJECTED);
    return X4_OK;
}

/* Sends all copies, even after one has failed. */
static int send_copies(struct passage *p)
{
    struct conversion *c = &p->conversion;
    int deferral = X4_OK;

    for (size_t i = 0; i < c->result.copy_count; i++) {
        struct why why;
        const int error = send_copy(p, &c->result.copies[i], &why);

        if (error && !deferral)
            deferral = why_set(&c->why, error, "%s", why.text);
    }
    if (!deferral)
        return X4_OK;
    p->is_deferred = !progress_is_last_chance(&p->progress, mts_apdu_envelope(&p->apdu));
    if (p->is_deferred)
        return deferral;
    for (size_t i = 0; i < c->result.copy_count; i++)
        settle(p, &c->result.copies[i], MTCU_SWIM_EXPIRED);
    return X4_OK;
}

/* ---- the report and the notice --------------------------------------------------------------- */

static void log_refusal(const struct passage *p)
{
    const char *action = p->conversion.result.action;

    GATEWAY_EVENT(p->gateway, EVENT_SWIM_RETURNED, EV_STR("mts-id", p->mts_id),
                  EV_STR("action", action));
    observe_reply(p->gateway, (struct observed_reply){slice_str(p->mts_id), REPLY_REFUSED, action});
}

static const char *describe_answers(const struct mtcu_swim_result *result)
{
    if (!result->notice)
        return "report sent to the originator";
    if (result->apdu_count == 1)
        return "notice sent to the control position";
    return "report sent to the originator, and notice to the control position";
}

/* The APDUs are logged before they are sent. If the MTA then repeats its APDU, it gets the same
 * octets again, and discards them as duplicates. */
static int answer(struct passage *p)
{
    struct conversion *c = &p->conversion;
    struct state *state = p->gateway->state;
    struct traffic_entry entry = conversion_entry(c, TRAFFIC_TO_SWIM);
    const bool has_copies = p->progress.since_ms != 0;
    int error;

    if (has_copies && c->result.apdu_count == 0)
        return X4_OK;
    error = conversion_add_answers(c, 0, &entry);
    if (error)
        return error;
    if (c->result.is_refused || !has_copies) {
        entry.amhs = p->original;
        entry.missing_octets = p->missing_octets;
    } else { /* An earlier entry has the conversion and its octets. */
        entry.action = describe_answers(&c->result);
    }
    error = traffic_add(state, &entry, digest_view(&p->progress.apdu));
    if (error || state_flush(state)) {
        context_of(p->gateway)->is_log_failing = true;
        /* If nothing has been sent yet, the APDU can wait until the log works again. */
        if (!has_copies)
            return why_no_state(&c->why);
    }
    if (c->result.is_refused)
        log_refusal(p);
    return conversion_send_answers(c, &entry);
}

static size_t count_passed(const struct passage *p)
{
    const enum mtcu_swim_outcome *outcomes = p->progress.outcomes;
    size_t count = 0;

    for (size_t i = 0; i < p->progress.count; i++) {
        if (outcomes[i] == MTCU_SWIM_PASSED)
            count++;
    }
    return count;
}

/* Sends a notice about the recipients that have passed, unless the log has an entry for `key`. The
 * entry is written last, so after a failure or a crash the MTA's next attempt sends it again. */
static void send_interim_notice(struct passage *p, struct slice key)
{
    struct conversion *c = &p->conversion;
    struct state *state = p->gateway->state;
    struct traffic_entry entry;

    if (traffic_find_repeated(state, key, &c->arena, &entry) == X4_OK)
        return;
    if (convert(p) || !c->result.notice)
        return;
    entry = conversion_entry(c, TRAFFIC_TO_SWIM);
    if (conversion_add_answers(c, 0, &entry) || conversion_send_answers(c, &entry)) {
        /* There may be no next attempt, so the operator must at least get the warning. */
        GATEWAY_EVENT(p->gateway, EVENT_SWIM_NOTICE, EV_STR("detail", c->result.notice));
        return;
    }
    if (traffic_add(state, &entry, key) || state_flush(state))
        context_of(p->gateway)->is_log_failing = true;
}

/* An operator must acknowledge a distress message for the recipients that have it. That notice
 * cannot wait for a failed target, and the MTA may even reroute the APDU instead of sending it
 * again. A further notice is sent only when more recipients have passed. */
static void announce_deferred_distress(struct passage *p)
{
    const size_t passed = count_passed(p);
    const struct why deferral = p->conversion.why;
    struct buf key;

    if (passed == 0 || !is_distress(p))
        return;
    buf_init(&key, PACKED_MAX);
    buf_slice(&key, digest_view(&p->progress.apdu));
    pack_number(&key, (int64_t)passed);
    if (!key.error)
        send_interim_notice(p, buf_view(&key));
    buf_free(&key);
    p->conversion.why = deferral;
}

/* ---- an APDU --------------------------------------------------------------------------------- */

static int convert_and_send(struct passage *p)
{
    struct conversion *c = &p->conversion;
    struct traffic_entry earlier;
    int error = traffic_find_repeated(p->gateway->state, digest_view(&p->progress.apdu), &c->arena,
                                      &earlier);

    if (!error)
        return conversion_send_answers(c, &earlier);
    if (error != X4_ENOTFOUND)
        return why_no_state(&c->why);
    error = convert(p);
    if (!error && conversion_is_outdated(c))
        error = convert(p);
    if (!error)
        error = send_copies(p);
    if (p->is_deferred)
        announce_deferred_distress(p);
    if (!error && p->has_new_refusals)
        error = convert(p);
    return error ? error : answer(p);
}

/* The MTA only relays APDUs that it can decode itself, so this should never happen. */
static int quarantine_apdu(struct passage *p, struct p1_in *in, struct spool *content, int fault)
{
    const struct quarantine_copy copy = {&p->progress.apdu, ".p1", p1_in_head(in), content};
    struct why *why = &p->conversion.why;

    why_set(why, fault, "an APDU cannot be decoded: %s", x4_strerror(fault));
    return fault != X4_ENOMEM && quarantine(p->gateway, &copy, why->text) ? X4_OK : fault;
}

static int identify(struct passage *p)
{
    const struct mts_envelope *envelope = mts_apdu_envelope(&p->apdu);
    struct buf text;
    const char *mts_id;

    buf_init(&text, LIMIT_ORADDR_TEXT);
    mts_identifier_print(mts_apdu_identifier(&p->apdu), &text);
    /* The text is only for events, so an overlong identifier is cut. */
    mts_id = arena_str(&p->conversion.arena, buf_view(&text));
    buf_free(&text);
    if (!mts_id)
        return why_no_memory(&p->conversion.why);
    p->mts_id = mts_id;
    p->progress.count = envelope ? envelope->recipients.count : 0;
    return X4_OK;
}

/* Every message must be in the traffic log, so none is sent while the log cannot be written. */
static int check_log(const struct gateway *g, struct why *why)
{
    if (traffic_check_room(g, 0, why))
        return X4_EIO;
    if (!context_of(g)->is_log_failing)
        return X4_OK;
    if (state_test_write(g->state, why))
        return X4_EIO;
    context_of(g)->is_log_failing = false;
    return X4_OK;
}

static int pass(struct passage *p, struct p1_in *in, struct spool *content)
{
    struct conversion *c = &p->conversion;
    struct p1_in_result received;
    int error = digest_make(p1_in_head(in), content, &p->progress.apdu, &c->why);

    if (error)
        return error;
    error = p1_in_finish(in, &received);
    if (!error)
        error = mts_apdu_decode(received.stored, &c->arena, &p->apdu, NULL);
    if (error)
        return quarantine_apdu(p, in, content, error);
    error = identify(p);
    if (!error)
        error = check_log(p->gateway, &c->why);
    if (!error)
        error = read_octets(p, &received, content);
    if (error)
        return error;
    error = progress_begin(&p->progress, slice_str(p->mts_id), &c->arena, &c->why);
    if (!error)
        error = convert_and_send(p);
    progress_end(&p->progress);
    return error;
}

/* ---- what gateway/ calls --------------------------------------------------------------------- */

static int on_bind(const struct gateway *g, void *session, struct why *why)
{
    struct settings *settings = in_force_get(g, why);

    (void)session;
    if (!settings)
        return X4_ECONFIG;
    settings_unref(&settings);
    if (check_log(g, why))
        return X4_EIO;
    return swim_links_check_targets(g, why) ? X4_ENET : X4_OK;
}

/* A message is deferred even if the broker may have it. After P1_IN_DOUBT, the MTA would take
 * the connection for broken, and delay the messages for all other targets. */
static int on_apdu(const struct gateway *g, void *session, struct p1_in *apdu,
                   struct spool *content)
{
    struct passage p = {g, .mts_id = "", .progress = {g, &outcome_type}};
    const char *reason = p.conversion.why.text;
    int error = conversion_begin(&p.conversion, g);

    (void)session;
    if (!error)
        error = pass(&p, apdu, content);
    if (error) {
        GATEWAY_EVENT(g, EVENT_GATEWAY_DEFERRED, EV_STR("mts-id", p.mts_id),
                      EV_STR("detail", reason));
        observe_reply(g, (struct observed_reply){slice_str(p.mts_id), REPLY_DEFERRED, reason});
    }
    conversion_end(&p.conversion);
    return error;
}

/* An association holds nothing between two APDUs. */
static void on_idle(void *session)
{
    (void)session;
}

/* The MTA does not reroute an ordinary message that the gateway has deferred. So while no target
 * can be reached, it must not be able to send one. */
const struct p1_receiver passage_to_swim = {1, on_bind, on_apdu, on_idle,
                                            .aborts_unless_ready = true};
