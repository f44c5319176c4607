/* SPDX-License-Identifier: Apache-2.0 */
/* Assigns each report to its recipients, and then weighs the evidence (recipient_outcome.h). */
#include "mts/recipient_outcome.h"

#include "base/bisect.h"
#include "base/compare.h"
#include "base/error.h"
#include "base/limits.h"
#include "mts/report.h"

#include <stdlib.h>
#include <string.h>

enum { REDIRECTIONS_FOLLOWED = 32 }; /* The records of a forwarding loop form a circle. */

/* An entry of a sorted index. The index by number leaves the texts empty, and the indexes by
 * address leave the number 0. */
struct entry {
    int64_t number;
    const char *key; /* the same for all equivalent spellings of an address */
    const char *text;
    size_t index;
};

struct index {
    struct entry *entries;
    size_t count;
};

/* What the reports for other addresses say about one recipient. */
struct indirect_evidence {
    const struct mts_reported_result *report; /* NULL if there is none */
    bool is_list, has_failure, has_success;
    bool has_several_addresses;
    bool may_have_members; /* One of the reports has no redirection history. */
    bool has_second_copy;  /* A list or a redirection has also led to its address. */
    bool was_forwarded;    /* A delivery report names it as the intended recipient. */
};

struct solver {
    struct mts_message_evidence *message;
    struct arena *arena, scratch;
    struct index by_number, by_address; /* by_address is built only when it is needed. */
    size_t only_recipient;              /* MTS_NO_RECIPIENT unless the originator specified one */
    size_t only_remote_recipient;       /* see find_only_remote_recipient() */
    struct indirect_evidence *indirect; /* for each recipient */
    int error;
};

enum mts_result mts_result_of_failure(const char *reason, const char *diagnostic)
{
    if (reason && strcmp(reason, mts_reason_text(MTS_TRANSFER_FAILURE)) == 0)
        return MTS_RESULT_ABANDONED;
    if (diagnostic && strcmp(diagnostic, mts_diagnostic_text(MTS_MAXIMUM_TIME_EXPIRED)) == 0)
        return MTS_RESULT_ABANDONED;
    /* The copy that has looped may be a second one, such as a list has sent to itself. */
    if (diagnostic && strcmp(diagnostic, mts_diagnostic_text(MTS_LOOP_DETECTED)) == 0)
        return MTS_RESULT_ABANDONED;
    return MTS_RESULT_FAILED;
}

/* ---- indexes --------------------------------------------------------------------------------- */

static int compare_entries(const void *first, const void *second)
{
    const struct entry *a = first, *b = second;
    int order = COMPARE(a->number, b->number);

    if (!order)
        order = strcmp(a->key, b->key);
    if (!order)
        order = strcmp(a->text, b->text);
    return order ? order : COMPARE(a->index, b->index);
}

static struct index new_index(struct solver *s, size_t capacity)
{
    const struct index index = {arena_array(s->arena, capacity, sizeof(struct entry))};

    if (!index.entries)
        s->error = X4_ENOMEM;
    return index;
}

static void sort_index(struct index *index)
{
    if (index->count > 1)
        qsort(index->entries, index->count, sizeof(*index->entries), compare_entries);
}

/* Returns the first entry with the wanted number and key whose text is not less than the wanted
 * text, or NULL. */
static const struct entry *find_entry(const struct index *index, struct entry wanted)
{
    const size_t at =
        bisect(&wanted, index->entries, index->count, sizeof(wanted), compare_entries);
    const struct entry *found;

    if (at == index->count)
        return NULL;
    found = &index->entries[at];
    return found->number == wanted.number && strcmp(found->key, wanted.key) == 0 ? found : NULL;
}

/* An address that cannot be read is equivalent only to the same text. */
static const char *key_of(struct solver *s, const char *text)
{
    struct or_address address;
    const char *kept;
    struct buf key;

    arena_reset(&s->scratch);
    if (or_address_parse(slice_str(text), &s->scratch, &address, NULL))
        return text;
    buf_init(&key, LIMIT_ORADDR_TEXT);
    buf_fail(&key, or_address_key(&address, &key));
    kept = arena_keep_str(s->arena, &key);
    return kept ? kept : text;
}

static void index_numbers(struct solver *s)
{
    const struct mts_message_evidence *m = s->message;
    size_t specified_count = 0;

    s->by_number = new_index(s, m->recipient_count);
    for (size_t i = 0; !s->error && i < m->recipient_count; i++) {
        const struct mts_recipient_outcome *r = &m->recipients[i];

        if (r->role != MTS_ROLE_SPECIFIED)
            continue;
        s->only_recipient = i;
        specified_count++;
        if (r->number > 0)
            s->by_number.entries[s->by_number.count++] = (struct entry){r->number, "", "", i};
    }
    sort_index(&s->by_number);
    if (specified_count != 1 || !m->has_all_recipients)
        s->only_recipient = MTS_NO_RECIPIENT;
}

static void index_addresses(struct solver *s)
{
    const struct mts_message_evidence *m = s->message;

    s->by_address = new_index(s, m->recipient_count);
    for (size_t i = 0; !s->error && i < m->recipient_count; i++) {
        const char *text = m->recipients[i].address;

        s->by_address.entries[s->by_address.count++] = (struct entry){0, key_of(s, text), text, i};
    }
    sort_index(&s->by_address);
}

/* ---- finding a report's recipients ----------------------------------------------------------- */

/* Returns the recipient that has taken this one's place, after any redirections by this MTA. */
static size_t successor_of(const struct solver *s, size_t recipient)
{
    for (int i = 0; i < REDIRECTIONS_FOLLOWED && recipient != MTS_NO_RECIPIENT; i++) {
        const size_t next = s->message->recipients[recipient].redirected_to;

        if (next == MTS_NO_RECIPIENT)
            break;
        recipient = next;
    }
    return recipient;
}

/* The members of a list may arrive at a relay with one number, which then identifies nobody. */
static size_t find_by_number(const struct solver *s, int64_t number)
{
    const struct entry *found = find_entry(&s->by_number, (struct entry){number, "", ""});

    if (!found || find_entry(&s->by_number, (struct entry){number, "", "", found->index + 1}))
        return MTS_NO_RECIPIENT;
    return found->index;
}

/* The same text is preferred, because a message may have several spellings of one address. */
static size_t find_by_address(struct solver *s, const char *text)
{
    const char *key = key_of(s, text);
    const struct entry *found;

    if (!s->by_address.entries)
        index_addresses(s);
    found = find_entry(&s->by_address, (struct entry){0, key, text});
    if (!found || strcmp(found->text, text) != 0)
        found = find_entry(&s->by_address, (struct entry){0, key, ""});
    return found ? found->index : MTS_NO_RECIPIENT;
}

static bool is_direct_match(struct solver *s, size_t numbered, const char *text)
{
    struct mts_numbered_address sent, reported;

    if (numbered == MTS_NO_RECIPIENT)
        return false;
    if (strcmp(s->message->recipients[numbered].address, text) == 0)
        return true;
    arena_reset(&s->scratch);
    sent = mts_numbered_address_parse(s->message->recipients[numbered].address, 1, &s->scratch);
    reported = mts_numbered_address_parse(text, 1, &s->scratch);
    return mts_match_recipient(&sent, 1, reported).evidence == MTS_DIRECT_EVIDENCE;
}

/* Returns the recipient that this address names. `numbered` has the report's number. */
static size_t find_named(struct solver *s, const char *text, size_t numbered)
{
    if (!text)
        return MTS_NO_RECIPIENT;
    if (is_direct_match(s, numbered, text))
        return numbered;
    return find_by_address(s, text);
}

static bool is_redirected(struct solver *s, const struct mts_reported_result *report)
{
    if (!report->intended || strcmp(report->intended, report->address) == 0)
        return false;
    return strcmp(key_of(s, report->intended), key_of(s, report->address)) != 0;
}

/* This MTA may have stopped or abandoned a recipient after a transfer that was not confirmed. */
static bool may_have_left(enum mts_result result)
{
    return result == MTS_RESULT_RELAYED || result == MTS_RESULT_STOPPED ||
           result == MTS_RESULT_ABANDONED;
}

/* Returns the specified recipient whose copy is the only one that another MTA can have expanded,
 * because all other recipients have ended at this MTA. */
static size_t find_only_remote_recipient(const struct mts_message_evidence *m)
{
    size_t found = MTS_NO_RECIPIENT;

    for (size_t i = 0; m->has_all_recipients && i < m->recipient_count; i++) {
        const struct mts_recipient_outcome *r = &m->recipients[i];
        const bool has_ended_here = r->result != MTS_RESULT_PENDING && !may_have_left(r->result);

        if (has_ended_here || r->role == MTS_ROLE_FOREIGN || r->redirected_to != MTS_NO_RECIPIENT)
            continue;
        if (found != MTS_NO_RECIPIENT || r->role != MTS_ROLE_SPECIFIED || r->was_addressed_again)
            return MTS_NO_RECIPIENT;
        found = i;
    }
    return found;
}

/* Returns the recipient for whom a report with an unexpected address has come. A recipient that has
 * not left this MTA is ruled out, because the reporting MTA may have renumbered another one. */
static size_t find_by_elimination(const struct solver *s, size_t numbered, bool is_about_member)
{
    const size_t successor = successor_of(s, numbered);

    if (s->only_recipient != MTS_NO_RECIPIENT)
        return s->only_recipient;
    if (is_about_member)
        return s->only_remote_recipient;
    if (successor == MTS_NO_RECIPIENT)
        return MTS_NO_RECIPIENT;
    return may_have_left(s->message->recipients[successor].result) ? numbered : MTS_NO_RECIPIENT;
}

/* A recipient that the originator has specified has a copy of its own, which may still arrive when
 * the copy from a list or a redirection has failed. */
static void note_second_copy(struct solver *s, size_t recipient)
{
    if (recipient == MTS_NO_RECIPIENT || !s->message->has_all_recipients)
        return;
    if (s->message->recipients[recipient].role == MTS_ROLE_SPECIFIED)
        s->indirect[recipient].has_second_copy = true;
}

static void assign_report(struct solver *s, struct mts_reported_result *report)
{
    const struct mts_recipient_outcome *recipients = s->message->recipients;
    const size_t numbered = find_by_number(s, report->is_about_member ? 0 : report->number);
    const size_t successor = successor_of(s, numbered);
    const size_t intended =
        is_redirected(s, report) ? find_named(s, report->intended, numbered) : MTS_NO_RECIPIENT;
    /* After a redirection, the address is somebody else's even if it resembles the intended one. */
    const size_t named =
        find_named(s, report->address, successor == intended ? MTS_NO_RECIPIENT : successor);
    const size_t list = successor_of(s, find_named(s, report->list, MTS_NO_RECIPIENT));
    bool shows_list = report->is_about_member;
    size_t on_behalf = intended;

    /* The member of a list can be redirected too, but the originator did not specify a member. */
    if (intended != MTS_NO_RECIPIENT)
        shows_list &=
            s->message->has_all_recipients && recipients[intended].role == MTS_ROLE_SPECIFIED;
    else
        on_behalf = list;
    if (on_behalf == MTS_NO_RECIPIENT &&
        (named == MTS_NO_RECIPIENT || recipients[named].role == MTS_ROLE_FOREIGN))
        on_behalf = find_by_elimination(s, numbered, report->is_about_member);

    report->named = successor_of(s, named);
    report->on_behalf = successor_of(s, on_behalf);
    if (report->on_behalf == report->named)
        report->on_behalf = MTS_NO_RECIPIENT;
    if (list != MTS_NO_RECIPIENT)
        s->indirect[list].is_list = true;
    if (report->is_about_member || report->on_behalf != MTS_NO_RECIPIENT)
        note_second_copy(s, report->named);
    if (report->on_behalf == MTS_NO_RECIPIENT)
        return;
    if (shows_list)
        s->indirect[report->on_behalf].is_list = true;
    else if (intended != MTS_NO_RECIPIENT && report->result == MTS_RESULT_DELIVERED)
        s->indirect[report->on_behalf].was_forwarded = true;
}

/* Appends one recipient for each reported address that matches no recipient. */
static void add_foreign_recipients(struct solver *s)
{
    struct mts_message_evidence *m = s->message;
    struct index unknown = new_index(s, m->report_count);

    for (size_t i = 0; !s->error && i < m->report_count; i++) {
        const char *text = m->reports[i].address;

        if (m->reports[i].named == MTS_NO_RECIPIENT)
            unknown.entries[unknown.count++] = (struct entry){0, key_of(s, text), text, i};
    }
    sort_index(&unknown);
    for (size_t i = 0; i < unknown.count; i++) {
        const struct entry *entry = &unknown.entries[i];

        if (i == 0 || strcmp(entry->key, unknown.entries[i - 1].key) != 0)
            m->recipients[m->recipient_count++] = (struct mts_recipient_outcome){
                entry->text, .role = MTS_ROLE_FOREIGN, .redirected_to = MTS_NO_RECIPIENT};
        m->reports[entry->index].named = m->recipient_count - 1;
    }
}

/* ---- weighing the evidence ------------------------------------------------------------------- */

static void add_direct_evidence(struct solver *s, const struct mts_reported_result *report)
{
    struct mts_recipient_outcome *named = &s->message->recipients[report->named];

    if (report->result <= named->result)
        return;
    named->result = report->result;
    named->report = report;
}

/* Another address counts with its own outcome, so a handover that has bounced is a failure. */
static void add_indirect_evidence(struct solver *s, const struct mts_reported_result *report)
{
    const struct mts_recipient_outcome *named = &s->message->recipients[report->named];
    struct indirect_evidence *evidence;

    if (report->on_behalf == MTS_NO_RECIPIENT)
        return;
    evidence = &s->indirect[report->on_behalf];
    if (evidence->report && evidence->report->named != report->named)
        evidence->has_several_addresses = true;
    if (!report->has_redirection_history)
        evidence->may_have_members = true;
    if (evidence->has_several_addresses && evidence->may_have_members)
        evidence->is_list = true;
    if (!evidence->report || report->result > evidence->report->result)
        evidence->report = report;
    if (mts_result_is_failure(named->result))
        evidence->has_failure = true;
    else
        evidence->has_success = true;
}

static bool does_indirect_result_apply(enum mts_result direct, enum mts_result indirect)
{
    if (direct == MTS_RESULT_ABANDONED) /* The unconfirmed transfer has succeeded after all. */
        return indirect >= MTS_RESULT_EXPANDED;
    return direct <= MTS_RESULT_HANDED_OVER && indirect > direct;
}

/* Returns true if somebody may have a copy that the recipient's failure is not about. */
static bool may_have_other_copy(const struct mts_recipient_outcome *r,
                                const struct indirect_evidence *evidence)
{
    return r->was_in_doubt || evidence->is_list || evidence->has_success ||
           evidence->has_second_copy;
}

static void conclude(struct mts_recipient_outcome *r, const struct indirect_evidence *evidence)
{
    /* An address that is named twice can accept one copy, and redirect the other. */
    const bool has_own_copy = r->result == MTS_RESULT_DELIVERED && !evidence->may_have_members;
    const bool has_reached_mailbox =
        (evidence->was_forwarded || has_own_copy) && !evidence->is_list;

    if (evidence->report) {
        const enum mts_result indirect =
            evidence->is_list ? MTS_RESULT_EXPANDED : evidence->report->result;
        /* As with a direct delivery, the failure is then about another copy. */
        const bool is_failure_outdated = r->result == MTS_RESULT_FAILED && evidence->was_forwarded;

        if (is_failure_outdated || does_indirect_result_apply(r->result, indirect)) {
            r->result = indirect;
            r->report = evidence->report;
            r->is_indirect = true;
        }
    }
    r->has_failed_member =
        evidence->has_failure && !has_reached_mailbox && !mts_result_is_failure(r->result);
    r->is_resend_safe =
        r->result == MTS_RESULT_FAILED && !r->is_indirect && !may_have_other_copy(r, evidence);
}

int mts_compute_outcomes(struct mts_message_evidence *message, struct arena *arena)
{
    struct solver s = {.message = message, .arena = arena};

    s.indirect =
        arena_array(arena, message->recipient_count + message->report_count, sizeof(*s.indirect));
    if (!s.indirect)
        return X4_ENOMEM;
    arena_init(&s.scratch, LIMIT_ENVELOPE_ARENA);
    index_numbers(&s);
    s.only_remote_recipient = find_only_remote_recipient(message);
    for (size_t i = 0; i < message->recipient_count; i++) {
        note_second_copy(&s, message->recipients[i].redirected_to);
        if (message->recipients[i].was_addressed_again)
            note_second_copy(&s, i);
    }
    for (size_t i = 0; !s.error && i < message->report_count; i++)
        assign_report(&s, &message->reports[i]);
    add_foreign_recipients(&s);
    arena_free(&s.scratch);
    if (s.error || arena->full)
        return X4_ENOMEM;

    for (size_t i = 0; i < message->report_count; i++)
        add_direct_evidence(&s, &message->reports[i]);
    for (size_t i = 0; i < message->report_count; i++)
        add_indirect_evidence(&s, &message->reports[i]);
    for (size_t i = 0; i < message->recipient_count; i++)
        conclude(&message->recipients[i], &s.indirect[i]);
    return X4_OK;
}
