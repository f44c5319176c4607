/* SPDX-License-Identifier: Apache-2.0 */
/* The APDUs of a robot: letters that it writes, and what it reads of those that come. */
#include "base/error.h"
#include "base/limits.h"
#include "cause.h"
#include "convert.h"
#include "list_circle.h"
#include "mts/amend.h"
#include "p1/p1_in.h"
#include "p1/p1_out.h"
#include "returns.h"
#include "robot_report.h"
#include "world.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { APDU_MAX = 64 * 1024 * 1024, MODE_1984 = 2, LOCAL_ID = 32, DISCLOSE = 0x80, RETURN = 0x10 };

/* ---- writing --------------------------------------------------------------------------------- */

struct writing {
    struct sim_robot *robot;
    struct sim_letter *letter;
    struct arena arena;
    struct or_name originator, name[SIM_TO];
    struct mts_submit_recipient recipient[SIM_TO];
    uint32_t all[SIM_TO];
    struct mts_identity own;
    char local_id[LOCAL_ID], content_id[MTS_UB_CONTENT_ID + 1];
    int64_t now_ms;
};

static void parse_name(struct writing *w, int recipient, struct or_name *out)
{
    char text[SIM_ADDRESS];

    sim_site_address(w->robot->world->plan, recipient, text);
    if (or_name_parse(arena_dup(&w->arena, slice_str(text)), &w->arena, out, NULL))
        abort();
}

static void fill_in(struct writing *w)
{
    const struct sim_robot *r = w->robot;
    const struct sim_entry *e = w->letter->entry;

    w->now_ms = w->letter->written_ms;
    w->own.mta_name = slice_str(r->name);
    w->own.gdi = mts_gdi_make("GB", " ", r->name);
    parse_name(w, (int)(sim_get(e, "node") * 100 + sim_get(e, "from")), &w->originator);
    for (unsigned i = 0; i < e->to_count; i++) {
        parse_name(w, e->to[i], &w->name[i]);
        w->all[i] = i;
        w->recipient[i] = (struct mts_submit_recipient){
            .name = &w->name[i],
            .report = (enum mts_originator_report_request)(sim_get(e, "report") % 3)};
    }
    if (sim_get(e, "id")) /* as those do who make identifiers from the clock */
        snprintf(w->local_id, sizeof(w->local_id), "%s.at.%" PRId64, r->name, sim_get(e, "id"));
    else
        snprintf(w->local_id, sizeof(w->local_id), "%s.%u", r->name, w->letter->serial);
    snprintf(w->content_id, sizeof(w->content_id), "SIM %u", w->letter->serial);
}

static void put_stored(const struct writing *w, struct buf *out)
{
    const struct sim_entry *e = w->letter->entry;
    const bool probe = sim_get(e, "probe") != 0;
    const bool is_opaque =
        sim_has_converters(w->robot->world->plan) && !sim_is_in_list_circle(w->letter);
    const struct mts_submission s = {
        .kind = probe ? MTS_PROBE : MTS_MESSAGE,
        .own = &w->own,
        .identifier = {.gdi = w->own.gdi, .local = slice_str(w->local_id)},
        .now_ms = sim_get(w->robot->entry, "restamps") ? w->robot->io->ops->wall(w->robot->io)
                                                       : w->now_ms,
        .originator = &w->originator,
        .recipients = w->recipient,
        .recipient_count = e->to_count,
        .content_type = {.which = MTS_CONTENT_BUILT_IN,
                         .built_in = is_opaque ? SIM_OPAQUE_CONTENT : MTS_CONTENT_P2},
        .content_identifier = slice_str(w->content_id),
        .correlator = sim_get(e, "correlator") ? SLICE_LIT("mine") : SLICE_NONE,
        .priority = (enum mts_priority)(sim_get(e, "priority") % 3),
        .indicators = (uint8_t)((sim_get(e, "disclose") ? DISCLOSE : 0) |
                                (sim_get(e, "return") ? RETURN : 0)),
        .deferred_ms = sim_get(e, "defer") ? w->now_ms + sim_get(e, "defer") : MTS_NO_TIME,
        .latest_ms = sim_get(e, "latest") ? w->now_ms + sim_get(e, "latest") : MTS_NO_TIME,
        .content_length = probe ? sim_get(e, "size") : -1,
    };
    struct buf id;

    if (mts_submit(&s, out))
        abort();
    buf_init(&id, sizeof(w->letter->mts_id));
    mts_identifier_print(&s.identifier, &id);
    snprintf(w->letter->mts_id, sizeof(w->letter->mts_id), "%s", buf_cstr(&id));
    buf_free(&id);
}

/* The stored form of a message whose envelope has been changed. */
static struct slice encode_anew(struct mts_apdu *apdu, struct arena *arena)
{
    struct slice stored;

    apdu->raw = apdu->message.raw = apdu->message.envelope.raw = SLICE_NONE;
    if (mts_encode(&ber_type_mts_apdu, apdu, arena, &stored))
        abort();
    return stored;
}

static bool has_label(const struct sim_letter *l)
{
    return sim_get(l->entry, "label") && !sim_get(l->entry, "probe");
}

/* It is not marked as critical, so that nothing but its meaning protects it. */
static struct slice with_label(struct writing *w, struct slice stored)
{
    struct mts_extension *label;
    struct mts_apdu apdu;

    if (mts_apdu_decode(stored, &w->arena, &apdu, NULL))
        abort();
    label = mts_list_append(&apdu.message.envelope.extensions, sizeof(*label), &w->arena);
    if (!label)
        abort();
    label->type = SLICE_LIT("\x80\x01\x14");
    label->value = SIM_LABEL;
    return encode_anew(&apdu, &w->arena);
}

static void put_content(const struct writing *w, uint64_t len, struct buf *out)
{
    uint8_t *at = buf_grow(out, len);

    if (!at)
        abort();
    sim_ledger_fill(w->robot->world, w->letter, 0, at, len);
}

/* A member that every envelope must have gets a tag that nobody knows: who sent it to whom can
 * still be read. */
static void lose_member(struct writing *w, struct buf *apdu)
{
    enum { CONSTRUCTED = 0x20, UNKNOWN = 0x40 | 29 };
    struct mts_apdu read;
    struct slice type;

    if (mts_apdu_decode(buf_view(apdu), &w->arena, &read, NULL))
        abort();
    type = mts_apdu_envelope(&read)->content_type.raw;
    apdu->p[type.p - apdu->p] = (uint8_t)((type.p[0] & CONSTRUCTED) | UNKNOWN);
}

static void lose_end(struct writing *w, struct buf *apdu)
{
    apdu->len -= 1 + sim_robot_draw(w->robot) % (apdu->len / 2);
}

static void lose_sense(struct writing *w, struct buf *apdu)
{
    for (size_t i = 0; i < apdu->len; i++)
        apdu->p[i] ^= 0xa5;
    (void)w;
}

/* By argument "broken" of an entry. */
static void (*const breaks[])(struct writing *w, struct buf *apdu) = {
    [SIM_WHOLE] = NULL,
    [SIM_NO_MEMBER] = lose_member,
    [SIM_NO_END] = lose_end,
    [SIM_NO_SENSE] = lose_sense,
};

struct p1_relay sim_robot_relay(const struct sim_robot *r, const struct mts_passage *passage)
{
    return (struct p1_relay){
        .passage = passage,
        .internal = sim_get(r->entry, "pp") == SIM_PP ? P1_INTERNAL_ALL : P1_INTERNAL_NONE,
        .extensions = sim_get(r->entry, "pp") ? P1_EXTENSIONS_EXPLICIT : P1_EXTENSIONS_ALL,
        .to_1984 = sim_get(r->entry, "mode") % 3 == MODE_1984,
    };
}

void sim_robot_write(struct sim_robot *r, struct sim_letter *l, struct buf *out)
{
    struct writing w = {.robot = r, .letter = l};
    const uint64_t len = sim_get(l->entry, "probe") ? 0 : (uint64_t)sim_get(l->entry, "size");
    const struct mts_passage passage = {
        .own = &w.own, .arrival_ms = w.now_ms, .deferred_ms = MTS_NO_TIME};
    struct p1_relay relay = sim_robot_relay(r, &passage);
    struct buf stored;

    relay.recipients = w.all;
    relay.recipient_count = l->entry->to_count;
    arena_init(&w.arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&stored, LIMIT_ENVELOPE);
    fill_in(&w);
    put_stored(&w, &stored);
    l->is_labelled = has_label(l) && !relay.to_1984;
    if (p1_out_prefix(has_label(l) ? with_label(&w, buf_view(&stored)) : buf_view(&stored), len,
                      &relay, out))
        abort();
    put_content(&w, len, out);
    if (breaks[sim_broken(l->entry)])
        breaks[sim_broken(l->entry)](&w, out);
    buf_free(&stored);
    arena_free(&w.arena);
}

/* ---- reading --------------------------------------------------------------------------------- */

struct reading {
    struct sim_robot *robot;
    struct arena arena;
    struct mts_apdu apdu;
    struct buf content;
    struct sim_letter *letter;
    uint64_t report; /* sim_id() of a report itself */
};

static void note(struct reading *r, int64_t number, struct sim_taken taken)
{
    struct sim_robot *robot = r->robot;
    struct sim_taken *all = realloc(robot->taken, (robot->taken_count + 1) * sizeof(*robot->taken));

    if (!all)
        abort();
    if (number < 1 || number > r->letter->entry->to_count) {
        sim_violated(robot->world, "nothing-unknown", r->letter->serial, "recipient %lld at %s",
                     (long long)number, robot->name);
        number = 1;
    }
    taken.serial = r->letter->serial;
    taken.number = number;
    sim_journal_add(robot->world, NULL,
                    (struct sim_note){.seen = SIM_ROBOT_TOOK,
                                      .serial = taken.serial,
                                      .recipient = number,
                                      .node = (int)sim_get(robot->entry, "a"),
                                      .report = r->report,
                                      .reason = taken.delivered ? SIM_NO_FAILURE : taken.reason});
    robot->taken = all;
    robot->taken[robot->taken_count++] = taken;
}

static const char *print_id(struct reading *r, const struct mts_identifier *id)
{
    struct buf printed;
    const char *text;

    buf_init(&printed, sizeof(r->letter->mts_id));
    mts_identifier_print(id, &printed);
    text = arena_str(&r->arena, buf_view(&printed));
    buf_free(&printed);
    return text ? text : "-";
}

/* Its submission may never have been answered, so that its identifier is new to the ledger. */
static void find_letter(struct reading *r, const struct mts_identifier *id, struct slice content_id)
{
    char text[MTS_UB_CONTENT_ID + 1];

    snprintf(text, sizeof(text), "%.*s", SLICE_ARG(content_id));
    r->letter = sim_ledger_find(r->robot->world, text, r->robot->name);
    if (r->letter && !*r->letter->mts_id)
        snprintf(r->letter->mts_id, sizeof(r->letter->mts_id), "%s", print_id(r, id));
}

static void read_report(struct reading *r)
{
    const struct mts_report_content *c = &r->apdu.report.content;

    find_letter(r, &c->subject, c->content_identifier);
    if (!r->letter)
        return;
    r->report = sim_id(slice_str(print_id(r, &r->apdu.report.envelope.identifier)));
    if (sim_robot_at(r->robot->world, sim_get(r->letter->entry, "node")) != r->robot)
        sim_violated(r->robot->world, "right-mailbox", r->letter->serial, "%s got a report on it",
                     r->robot->name);
    for (size_t i = 0; i < c->recipients.count; i++) {
        const struct mts_reported_recipient *one =
            BER_ITEM(c->recipients, struct mts_reported_recipient, i);
        const struct mts_report_type *type = &one->last_trace.report_type;
        const bool delivered = type->which == MTS_REPORT_DELIVERY;

        if (!mts_report_wanted_by_user(one))
            continue;
        sim_robot_say(r->robot, "hears that recipient %lld of letter %u %s", (long long)one->number,
                      r->letter->serial, delivered ? "has it" : "does not get it");
        note(r, one->number,
             (struct sim_taken){.is_report = true,
                                .delivered = delivered,
                                .reason = delivered ? 0 : type->non_delivery.reason,
                                .diagnostic = !delivered && type->non_delivery.diagnostic.present
                                                  ? type->non_delivery.diagnostic.value
                                                  : MTS_NO_DIAGNOSTIC});
    }
}

/* Gives a recipient the address of that user, with a step in his history. */
static void rename_recipient(struct reading *r, struct mts_recipient *one, int to, int64_t now_ms)
{
    char address[SIM_ADDRESS], now[MTS_UTCTIME_LEN + 1];
    struct mts_redirection step = {.intended.name = one->name};
    const struct ber_list history = {.items = &step, .count = 1};

    mts_utctime_print(now_ms, now);
    step.intended.time = slice_str(now);
    sim_site_address(r->robot->world->plan, to, address);
    one->raw = SLICE_NONE;
    if (mts_extension_set(&one->extensions, MTS_EXT_REDIRECTION_HISTORY, &history, &r->arena) ||
        or_name_parse(arena_dup(&r->arena, slice_str(address)), &r->arena, &one->name, NULL))
        abort();
}

/* Its element of the trace has no other-actions. */
static void redirect_back(struct reading *r, struct mts_recipient one, int to)
{
    struct sim_robot *robot = r->robot;
    const struct mts_identity own = {mts_gdi_make("GB", " ", robot->name), slice_str(robot->name)};
    const struct mts_passage passage = {
        .own = &own, .arrival_ms = robot->io->ops->wall(robot->io), .deferred_ms = MTS_NO_TIME};
    const uint32_t first = 0;
    struct p1_relay relay = sim_robot_relay(robot, &passage);
    struct sim_post *post = sim_robot_post(robot);
    struct mts_apdu apdu = r->apdu;

    rename_recipient(r, &one, to, passage.arrival_ms);
    apdu.message.envelope.recipients = (struct ber_list){.items = &one, .count = 1};
    relay.recipients = &first;
    relay.recipient_count = 1;
    relay.add_external = relay.add_internal = true;
    if (p1_out_prefix(encode_anew(&apdu, &r->arena), r->content.len, &relay, &post->apdu))
        abort();
    buf_slice(&post->apdu, buf_view(&r->content));
}

static void check_label(const struct reading *r, const struct mts_envelope *env)
{
    struct sim_world *w = r->robot->world;

    if (!r->letter->is_labelled ||
        mts_extension_find(&env->extensions, MTS_EXT_MESSAGE_SECURITY_LABEL))
        return;
    sim_violated(w, "label-kept", r->letter->serial, "%s gets it without its security label",
                 r->robot->name);
}

/* The correlator is an extension that is not critical, and only 1984 P1 may lose it. */
static void check_unstripped(const struct reading *r, const struct mts_envelope *env)
{
    struct sim_world *w = r->robot->world;

    if (sim_get(r->letter->entry, "correlator") &&
        !mts_extension_find(&env->extensions, MTS_EXT_CONTENT_CORRELATOR) &&
        !(sim_went_by_1984(w, sim_letter_id(r->letter), false) &&
          sim_excuse(w, SIM_X_HISTORY_LOST, r->letter->serial)))
        sim_violated(w, "unstripped", r->letter->serial, "%s gets it without its correlator",
                     r->robot->name);
}

static void take_recipient(struct reading *r, const struct mts_recipient *one)
{
    const struct sim_entry *e = r->letter->entry;
    const int to = one->number >= 1 && one->number <= e->to_count ? e->to[one->number - 1] : 0;
    struct sim_robot *robot = r->robot;

    sim_robot_say(robot, "takes letter %u for recipient %lld", r->letter->serial,
                  (long long)one->number);
    if (sim_is_round(r->letter))
        sim_circle_turn(robot, r->letter);
    else if (to / 100 != SIM_ROBOT_NODE + robot->number)
        sim_violated(robot->world, "right-mailbox", r->letter->serial,
                     "%s is to answer for recipient %lld", robot->name, (long long)one->number);
    else if (to % 100 == SIM_REDIRECTING_USER && mts_apdu_kind(&r->apdu) == MTS_MESSAGE)
        redirect_back(r, *one, sim_returns_lead(robot->world->plan, to));
    else
        note(r, one->number, (struct sim_taken){.delivered = true});
}

static bool is_encoding_test(const struct mts_envelope *env)
{
    const struct or_personal_name *to =
        BER_ITEM(env->recipients, struct mts_recipient, 0)->name.address.standard.personal_name;

    return to && slice_eq(to->surname, SLICE_LIT("x400d-encoding-test"));
}

static void read_message(struct reading *r, const struct mts_envelope *env)
{
    if (is_encoding_test(env)) {
        sim_robot_answer_test(r->robot, &r->apdu, &r->arena);
        return;
    }
    find_letter(r, &env->identifier, env->content_identifier);
    if (!r->letter)
        return;
    check_label(r, env);
    check_unstripped(r, env);
    if (mts_apdu_kind(&r->apdu) == MTS_MESSAGE)
        sim_ledger_compare(r->robot->world, r->letter, buf_view(&r->content), r->robot->name);
    for (size_t i = 0; i < env->recipients.count; i++) {
        const struct mts_recipient *one = BER_ITEM(env->recipients, struct mts_recipient, i);

        if (mts_responsible(one))
            take_recipient(r, one);
    }
    if (mts_apdu_kind(&r->apdu) == MTS_MESSAGE)
        sim_robot_report(r->robot, r->letter, &r->apdu, &r->arena);
}

static void keep_content(void *ctx, struct slice octets)
{
    buf_slice(ctx, octets);
}

static bool decode(struct reading *r, struct slice octets)
{
    struct p1_in in;
    struct p1_in_result result;
    int error;

    p1_in_init(&in, keep_content, &r->content);
    p1_in_put(&in, octets);
    error = p1_in_finish(&in, &result);
    if (!error)
        error = mts_apdu_decode(arena_dup(&r->arena, result.stored), &r->arena, &r->apdu, NULL);
    if (error)
        sim_violated(r->robot->world, "well-formed", 0, "%s got an APDU that cannot be read: %s",
                     r->robot->name, x4_strerror(error));
    p1_in_free(&in);
    return !error;
}

static bool all_are(const struct ber_list *extensions, bool explicit)
{
    for (size_t i = 0; i < extensions->count; i++) {
        struct ber_tlv type;

        if (ber_single(BER_ITEM(*extensions, struct mts_extension, i)->type, &type) ||
            type.constructed != explicit)
            return false;
    }
    return true;
}

/* PP reads the type of an extension only with an explicit tag, which is malformed for all others.
 */
static bool suits_robot(const struct reading *r)
{
    const bool is_pp = sim_get(r->robot->entry, "pp");
    const struct mts_envelope *env = mts_apdu_envelope(&r->apdu);
    const struct mts_report_content *c = &r->apdu.report.content;
    bool suits =
        all_are(mts_apdu_extensions(&r->apdu), is_pp) && (env || all_are(&c->extensions, is_pp));

    for (size_t i = 0; suits && i < (env ? env->recipients.count : c->recipients.count); i++)
        suits =
            all_are(env ? &BER_ITEM(env->recipients, struct mts_recipient, i)->extensions
                        : &BER_ITEM(c->recipients, struct mts_reported_recipient, i)->extensions,
                    is_pp);
    if (!suits && !is_pp)
        sim_violated(r->robot->world, "well-formed", 0, "%s is offered the explicit tags of PP",
                     r->robot->name);
    return suits;
}

void sim_robot_inspect(struct sim_robot *robot, struct slice apdu)
{
    struct reading r = {.robot = robot};

    arena_init(&r.arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&r.content, APDU_MAX);
    if (decode(&r, apdu))
        suits_robot(&r);
    buf_free(&r.content);
    arena_free(&r.arena);
}

static bool is_new(struct sim_robot *r, struct slice apdu)
{
    uint64_t digest = 0xcbf29ce484222325u; /* FNV-1a */

    for (size_t i = 0; i < apdu.len; i++)
        digest = (digest ^ apdu.p[i]) * 0x100000001b3u;
    for (size_t i = 0; i < r->digest_count; i++) {
        if (r->digest[i] == digest)
            return false;
    }
    r->digest = realloc(r->digest, (r->digest_count + 1) * sizeof(*r->digest));
    if (!r->digest)
        abort();
    r->digest[r->digest_count++] = digest;
    return true;
}

/* Like every MTA it knows by their octets those that it has taken. */
bool sim_robot_take(struct sim_robot *robot, struct slice apdu)
{
    struct reading r = {.robot = robot};
    bool decoded, readable;

    arena_init(&r.arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&r.content, APDU_MAX);
    decoded = decode(&r, apdu);
    readable = !decoded || suits_robot(&r);
    if (!readable)
        sim_robot_say(robot, "cannot read the extensions of this APDU");
    else if (!is_new(robot, apdu))
        sim_robot_say(robot, "has had this APDU before");
    else if (decoded && mts_apdu_kind(&r.apdu) == MTS_REPORT)
        read_report(&r);
    else if (decoded)
        read_message(&r, mts_apdu_envelope(&r.apdu));
    buf_free(&r.content);
    arena_free(&r.arena);
    return readable;
}

/* What PP cannot read it aborts in normal mode, and confirms in X.410 mode. */
void sim_visit_take(struct sim_visit *v)
{
    if (!sim_robot_take(v->robot, buf_view(&v->apdu)) &&
        sim_get(v->robot->entry, "mode") % 3 == 0) {
        stack_abort(v->peer.stack, RT_ABORT_USER_ERROR, sim_peer_now(&v->peer));
        return;
    }
    stack_receive_secured(v->peer.stack, sim_peer_now(&v->peer));
}
