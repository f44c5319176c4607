/* SPDX-License-Identifier: Apache-2.0 */
/* Repeats a message that was not confirmed. It is sent before any other message, unless the MTA has
 * given up on it. On a circuit with acknowledgements it is repeated unchanged, so that the AFTN
 * centre can recognise the duplicate. On a plain connection it gets a new number, and can arrive
 * twice.
 *
 * The link has no negative acknowledgement: a centre that rejects a message stays silent or
 * disconnects, just like a centre that has failed. We send a test message to distinguish the two
 * cases. If the centre accepts the test but still not the message, the message is set aside for the
 * operator. As long as the centre accepts neither, the two are sent alternately, and all other
 * messages stay queued in the MTA. */
#include "prog/x400aftn/channel/internal.h"

#include "gateway/state/digest.h"

/* A connection can break by chance, so that counts less than a silence. */
enum { BREAK_MISSES = 1, SILENCE_MISSES = 2, MISSES_BEFORE_TEST = 4 };

static bool is_miss(int result)
{
    return result == X4_ETIMEOUT || result == X4_ESTATE;
}

void channel_note_attempt(struct channel *c, int result)
{
    struct attempts *a = &c->attempts;

    if (result == X4_OK) {
        *a = (struct attempts){.follows_repetition = a->misses > 0};
    } else if (is_miss(result)) {
        a->misses += result == X4_ETIMEOUT ? SILENCE_MISSES : BREAK_MISSES;
        a->is_test_due = a->misses >= MISSES_BEFORE_TEST && !a->is_test_taken;
    }
    channel_set_unanswered(c, a->misses >= MISSES_BEFORE_TEST);
}

/* ---- giving up on an unconfirmed message ----------------------------------------------------- */

/* Opens a case and ends the caller's transaction. The message is kept until an operator closes the
 * case. */
static int end_with_case(struct channel *c, enum channel_fault fault,
                         const struct journal_entry *entry, const char *words, struct why *why)
{
    if (journal_end(c->journal, c->user->fault(c->gateway, fault, entry, words)))
        return why_no_state(why);
    if (entry)
        channel_note_attempt(c, X4_OK);
    return journal_flush(c->journal) ? why_no_state(why) : X4_OK;
}

static int note_rejection(struct channel *c, struct slice apdu, struct slice octets,
                          struct arena *arena)
{
    struct aftn_message m;
    int result = aftn_read(octets, arena, &m);

    for (size_t i = 0; result >= 0 && i < m.addressee_count; i++)
        result = state_run(c->gateway->state,
                           SQL("UPDATE plans SET rejected_addressees = rejected_addressees || ?1"
                               " || ' ' WHERE apdu = ?2 AND NOT instr(rejected_addressees, ?1)",
                               SQL_VAR(m.addressees[i]), SQL_BLOB(apdu)));
    return result < 0 ? result : X4_OK;
}

#define SET_ASIDE                                                                                  \
    "The centre acknowledges test messages, but not this message. The message was set aside so "   \
    "that others can be sent."

/* The report is made when the MTA offers the APDU again. An answer to a subject was a receipt or
 * report in the AMHS, whose sender hears nothing. */
static int set_aside(struct channel *c, struct journal_entry *entry, struct arena *arena,
                     struct why *why)
{
    const struct journal_head *head = journal_begin(c->journal);
    const struct slice apdu = slice_make(head->unconfirmed_apdu, DIGEST_OCTETS);
    const bool has_apdu = !channel_sends_queued(head);
    const int error = has_apdu ? note_rejection(c, apdu, entry->octets, arena) : X4_OK;

    if (error)
        return journal_end(c->journal, error);
    entry->state = JOURNAL_SET_ASIDE;
    channel_conclude(c, entry);
    return end_with_case(c, CHANNEL_REJECTED, entry,
                         has_apdu && !entry->subject_mts_id.len
                             ? SET_ASIDE " The originator will receive a non-delivery report."
                             : SET_ASIDE " The originator has not been notified.",
                         why);
}

/* The part stays in its plan, so it goes if the MTA does offer its APDU again. */
static int withdraw(struct channel *c, struct journal_entry *entry, struct why *why)
{
    journal_begin(c->journal)->unconfirmed = 0;
    entry->state = JOURNAL_SET_ASIDE;
    journal_put(c->journal, entry);
    return end_with_case(c, CHANNEL_WITHDRAWN, entry,
                         "The MTA has bounced or deleted this message, so it will not be resent. "
                         "The centre has not confirmed it, but may have received it.",
                         why);
}

/* ---- the test -------------------------------------------------------------------------------- */

static int make_test(struct channel *c, const struct journal_entry *about, struct arena *arena,
                     struct journal_entry *test)
{
    const struct slice centre = slice_str(conf_str(&c->gateway->node, "centre-address"));
    char own[AFTN_ADDRESS + 1], now[AFTN_TIME + 1], id[AFTN_ID_TEXT];
    struct aftn_message m = {.priority = SLICE_LIT("FF"),
                             .addressees = &centre,
                             .addressee_count = 1,
                             .filing_time = aftn_filing_time(clock_wall_ms(), now)};
    struct buf octets;

    if (!c->user->address(c->gateway, own))
        return X4_ECONFIG;
    m.originator = slice_str(own);
    m.text = slice_str(arena_printf(arena, "SVC TEST NO ACK FOR %s", aftn_id_print(about->id, id)));
    buf_init(&octets, AFTN_MESSAGE);
    channel_print(c, &m, &octets);
    *test = (struct journal_entry){.octets = arena_keep(arena, &octets),
                                   .action = SLICE_LIT("link test"),
                                   .cause = about->serial};
    return m.text.p && test->octets.p ? channel_number(c, test, arena) : X4_ENOMEM;
}

static int send_test(struct channel *c, const struct journal_entry *about, struct arena *arena,
                     struct why *why)
{
    struct attempts *a = &c->attempts;
    struct journal_entry test;
    int error = a->test ? journal_get(c->journal, a->test, arena, &test) : X4_ENOTFOUND;

    if (error == X4_ENOTFOUND)
        error = make_test(c, about, arena, &test);
    if (error || journal_flush(c->journal))
        return why_no_state(why);
    a->test = test.serial;
    c->overtaken = about->serial;
    error = channel_write_and_wait(c, &test, why);
    a->is_test_due = false;
    a->is_test_taken = !error;
    if (is_miss(error) && !a->has_alarmed && !channel_status(c).is_looped) {
        journal_begin(c->journal);
        a->has_alarmed = !end_with_case(
            c, CHANNEL_UNANSWERED, NULL,
            "The centre is not acknowledging messages or link tests. Messages remain queued in the "
            "MTA. Contact the centre, and check the settings ack, heading-time, digits and "
            "circuit-out.",
            why);
    }
    return error;
}

/* ---- repeating ------------------------------------------------------------------------------- */

static int renumber(struct channel *c, struct journal_entry *entry, struct arena *arena)
{
    struct journal_head *head = journal_begin(c->journal);
    const int error = channel_renumber(c, entry, arena);

    head->unconfirmed = entry->serial;
    return journal_end(c->journal, error);
}

static int repeat(struct channel *c, struct journal_entry *entry, struct arena *arena,
                  struct why *why)
{
    const bool keeps_number = c->has_ack || c->medium->stage;
    int error;

    if (!keeps_number && renumber(c, entry, arena))
        return why_no_state(why);
    if (c->attempts.is_test_due) {
        error = send_test(c, entry, arena, why);
        if (error)
            return error;
    }
    error = channel_transmit(c, *entry, why);
    if (is_miss(error) && c->attempts.is_test_taken)
        set_aside(c, entry, arena, why); /* Ignore errors: the circuit is down in any case. */
    return error;
}

int channel_put_back(struct channel *c, struct arena *arena)
{
    struct journal_head *head = journal_begin(c->journal);
    struct journal_entry entry;
    const int error = journal_get(c->journal, head->unconfirmed, arena, &entry);

    if (!error) {
        entry.state = JOURNAL_BROKEN;
        journal_put(c->journal, &entry);
        head->unconfirmed = 0;
    }
    return journal_end(c->journal, error);
}

int channel_settle(struct channel *c, struct why *why)
{
    const struct journal_head head = journal_head(c->journal);
    struct journal_entry entry;
    struct arena arena;
    int error;

    arena_init(&arena, JOURNAL_MEMORY);
    if (journal_get(c->journal, head.unconfirmed, &arena, &entry))
        error = why_no_state(why);
    else if (!channel_sends_queued(&head) && c->user->is_withdrawn(c->gateway, &entry))
        error = withdraw(c, &entry, why);
    else if (c->is_turn_restricted)
        error = channel_put_back(c, &arena) ? why_no_state(why) : X4_OK;
    else
        error = repeat(c, &entry, &arena, why);
    arena_free(&arena);
    return error;
}
