/* SPDX-License-Identifier: Apache-2.0 */
/* Creates and stores the records of submissions, and keeps the files and status files in step with
 * them. */
#include "prog/x400drop/records/internal.h"

#include "mts/message_summary.h"
#include "prog/x400drop/core/interchanges.h"
#include "prog/x400drop/mailbox/mailbox.h"
#include "prog/x400drop/records/attempts.h"
#include "prog/x400drop/records/history.h"
#include "prog/x400drop/settings/settings.h"
#include "ua/envelope_json.h"
#include "ua/json_text.h"

/* A file stays in TAKEN, goes to "failed", or is retired: moved to SENT, or else deleted. */
enum file_disposition { KEPT, RETURNED, RETIRED };

static const struct {
    const char *name; /* also the key under "times" */
    enum file_disposition file;
    enum mts_state outcome; /* only for a file that the server has accepted */
} states[] = {
    [SUBMISSION_WAITING] = {"waiting", KEPT},
    [SUBMISSION_REFUSED] = {"refused", RETURNED},
    [SUBMISSION_UNCERTAIN] = {"uncertain", RETURNED},
    [SUBMISSION_PENDING] = {"pending", KEPT, MTS_STATE_PENDING},
    [SUBMISSION_SENT] = {"sent", KEPT, MTS_STATE_SENT},
    [SUBMISSION_DELIVERED] = {"delivered", RETIRED, MTS_STATE_DELIVERED},
    [SUBMISSION_NOT_DELIVERED] = {"not-delivered", RETURNED, MTS_STATE_NOT_DELIVERED},
    [SUBMISSION_NOT_READ] = {"not-read", RETIRED, MTS_STATE_DELIVERED},
    [SUBMISSION_READ] = {"read", RETIRED, MTS_STATE_DELIVERED},
    [SUBMISSION_MEMBER_FAILED] = {"member-failed", RETIRED, MTS_STATE_MEMBER_FAILED},
};

const char *interchange_word(enum edi_verdict verdict)
{
    static const char *const words[] = {[EDI_OTHER] = "unchecked",
                                        [EDI_TRUNCATED] = "cut",
                                        [EDI_MISCOUNTED] = "miscounted",
                                        [EDI_COMPLETE] = "whole"};

    return words[verdict];
}

json_t *submission_new(struct drop *d, const struct partner *partner, const char *file,
                       const struct stat *about)
{
    const struct conf_object *settings = &partner->settings;
    const struct path plain = safe_name(file);
    const char *subject = conf_str(settings, "subject");
    json_t *own =
        json_pack("{s:s, s:s, s:b, s:s}", "version", file_version(about).text, "report",
                  conf_enum_name(settings, "report"), "receipt", conf_bool(settings, "receipt"),
                  "priority", conf_enum_name(settings, "priority"));

    return json_pack("{s:s, s:o, s:I, s:s, s:s, s:s, s:s, s:s, s:s, s:{s:o}, s:o}", "state",
                     states[SUBMISSION_WAITING].name, "file", ua_text(slice_str(file)), "size",
                     (json_int_t)about->st_size, "id", new_id().text, "partner", partner->name,
                     "from", x4_json_text(d->client->mailbox, "address"), "to",
                     conf_item(settings, "addresses", 0), "subject", subject ? subject : plain.text,
                     "send-as", conf_enum_name(settings, "send-as"), "times", "taken",
                     time_json(clock_wall_ms()), "own", own);
}

struct path submission_path(const json_t *submission, const char *folder)
{
    return path_of("%s/%s", folder, member(submission, "id"));
}

static struct path status_path_at(const char *partner, const json_t *submission, const char *folder)
{
    return path_of("%s/%s/%s.%s.json", partner, folder, safe_name(member(submission, "file")).text,
                   member(submission, "id"));
}

struct path submission_status_path(const json_t *submission, const char *folder)
{
    return status_path_at(member(submission, "partner"), submission, folder);
}

void submission_follow_rename(struct drop *d, json_t *submission)
{
    struct stat about;

    if (!submission || partner_named(d, member(submission, "partner"))->address_count)
        return;
    for (const struct partner *p = d->partners; p->address_count; p++) {
        if (file_stat(d->context, status_path_at(p->name, submission, "status"), &about) == X4_OK) {
            json_object_set_new(submission, "partner", json_string(p->name));
            return;
        }
    }
}

static struct path failed_path(const json_t *submission, const char *name)
{
    return path_of("%s/failed/%s", member(submission, "partner"), name);
}

struct path submission_notice_path(const json_t *submission)
{
    return failed_path(submission,
                       path_of("%s.%s" JSON_NOTICE, safe_name(member(submission, "file")).text,
                               member(submission, "id"))
                           .text);
}

struct path submission_give_up_path(const json_t *submission)
{
    return path_of("%s/status/%s.give-up", member(submission, "partner"), member(submission, "id"));
}

/* A later file may have taken the name. A status file has no version to compare. */
static bool is_in_failed(struct drop *d, const json_t *submission)
{
    const char *name = member(submission, "failed-file");
    const char *version = x4_json_text(json_object_get(submission, "own"), "failed-version");
    struct stat about;

    if (!*name || strchr(name, '/') || file_stat(d->context, failed_path(submission, name), &about))
        return false;
    return !version || strcmp(version, file_version(&about).text) == 0;
}

struct path submission_location(struct drop *d, const json_t *submission)
{
    if (file_exists(d->context, submission_path(submission, TAKEN)))
        return submission_path(submission, TAKEN);
    if (file_exists(d->context, history_sent_path(submission)))
        return history_sent_path(submission);
    if (is_in_failed(d, submission))
        return failed_path(submission, member(submission, "failed-file"));
    return (struct path){""};
}

struct path submission_index_path(const char *mts_id)
{
    return path_of(SUBMITTED "/%016llx", (unsigned long long)mts_message_hash(slice_str(mts_id)));
}

enum submission_state submission_state(const json_t *submission)
{
    enum submission_state state = SUBMISSION_MEMBER_FAILED;

    while (state > SUBMISSION_WAITING && !x4_json_text_is(submission, "state", states[state].name))
        state--;
    return state;
}

const char *submission_state_name(enum submission_state state)
{
    return states[state].name;
}

bool submission_has_failed(const json_t *submission)
{
    return states[submission_state(submission)].file == RETURNED;
}

bool submission_is_under_way(const json_t *submission)
{
    const enum submission_state state = submission_state(submission);

    return state == SUBMISSION_PENDING || state == SUBMISSION_SENT;
}

void submission_set_state(json_t *submission, enum submission_state state, const char *reason)
{
    json_t *text = ua_text(slice_str(reason)); /* reason may be the text that it replaces. */

    json_object_set_new(submission, "state", json_string(states[state].name));
    json_object_del(submission, "reason");
    json_object_set_new(submission, "reason", text);
}

void submission_advance_at(json_t *submission, enum submission_state state, const char *reason,
                           int64_t ms)
{
    if (state != SUBMISSION_WAITING)
        json_object_set_new(json_object_get(submission, "times"), states[state].name,
                            time_json(ms));
    if (state >= submission_state(submission))
        submission_set_state(submission, state, reason);
}

void submission_advance(json_t *submission, enum submission_state state, const char *reason)
{
    submission_advance_at(submission, state, reason, clock_wall_ms());
}

/* A provider is already the next MTA. In both cases, the time "sent" is that of the acceptance. */
void submission_accept(const struct drop *d, json_t *submission)
{
    json_object_set_new(json_object_get(submission, "times"), "sent", time_json(clock_wall_ms()));
    submission_set_state(submission, drop_has_provider(d) ? SUBMISSION_SENT : SUBMISSION_PENDING,
                         NULL);
}

/* ---- the addressees of an ATS message -------------------------------------------------------- */

static unsigned outcomes_of_addressees(const json_t *submission)
{
    unsigned outcomes = 0;

    JSON_FOR_MEMBER(aftn_address, row, json_object_get(submission, "addressees"))
        outcomes |= MTS_STATE_BIT(states[submission_state(row)].outcome);
    return outcomes;
}

/* Derives the state of an ATS message from its addressees. If all have it, the least advanced one
 * says whether it has been read. */
static void summarize_addressees(const struct drop *d, json_t *submission)
{
    const json_t *all = json_object_get(submission, "addressees");
    enum submission_state state = SUBMISSION_MEMBER_FAILED;
    enum mts_state outcome;
    const char *reason = NULL;
    bool has_handover = false;
    bool is_resend_safe = true;

    JSON_FOR_MEMBER(aftn_address, row, all) {
        if (submission_state(row) == SUBMISSION_WAITING)
            submission_accept(d, row);
        reason = x4_json_text_or(row, "reason", reason);
        has_handover |= x4_json_flag(row, "handover");
        is_resend_safe &= x4_json_flag(row, "resend-safe");
    }
    outcome = mts_state_of_all(outcomes_of_addressees(submission));
    JSON_FOR_MEMBER(aftn_address, row, all) {
        if (states[submission_state(row)].outcome == outcome && submission_state(row) < state)
            state = submission_state(row);
    }
    submission_set_state(submission, state, reason);
    set_flag(submission, "handover", has_handover);
    set_flag(submission, "resend-safe", is_resend_safe && state == SUBMISSION_NOT_DELIVERED);
    if (state != SUBMISSION_PENDING)
        json_object_update_missing_new(
            json_object_get(submission, "times"),
            json_pack("{s:o}", states[state].name, time_json(clock_wall_ms())));
}

/* ---- settling -------------------------------------------------------------------------------- */

int submission_save(struct context *context, const json_t *submission)
{
    return file_save_json(context, submission_path(submission, DUE), submission);
}

/* Moves the file to "failed". It keeps its name if possible, so that the user can simply move it
 * back to "out". It is in SENT if a handover was reported before the failure. */
static int return_file(struct drop *d, json_t *submission)
{
    const bool is_in_sent = file_exists(d->context, history_sent_path(submission));
    const struct path from =
        is_in_sent ? history_sent_path(submission) : submission_path(submission, TAKEN);
    json_t *own = json_object_get(submission, "own");
    struct path name = path_of("%s", member(submission, "file"));
    struct stat about;
    int error = file_stat(d->context, from, &about);

    if (error)
        return error == X4_ENOTFOUND ? X4_OK : error;
    json_object_set_new(own, "failed-version", json_string(file_version(&about).text));
    json_object_set_new(own, "failed-identity", json_string(file_identity(d->context, from).text));
    json_object_set_new(own, "failed-folders",
                        json_string(file_identity(d->context, path_of(WORK)).text));
    if (file_stat(d->context, failed_path(submission, name.text), &about) != X4_ENOTFOUND)
        name = path_of("%s-%s", member(submission, "id"), safe_name(name.text).text);
    json_object_set_new(submission, "failed-file", json_string(name.text));
    error = submission_save(d->context, submission);
    if (!error && is_in_sent)
        error = history_forget_status(d, submission);
    if (!error) /* The file itself now shows the failure. */
        error = file_remove(d->context, submission_notice_path(submission));
    return error ? error : file_move(d->context, from, failed_path(submission, name.text));
}

/* A later report can show that a returned file has arrived after all. The file is then removed from
 * "failed", so that nobody sends it again. A file that was modified stays there. */
static int take_back_file(struct drop *d, json_t *submission)
{
    const struct path failed = failed_path(submission, member(submission, "failed-file"));
    struct stat about;
    int error = X4_OK;

    if (!*member(submission, "failed-file") || *member(submission, "problem"))
        return X4_OK;
    if (file_stat(d->context, failed, &about) == X4_OK && S_ISREG(about.st_mode) &&
        x4_json_text_is(json_object_get(submission, "own"), "version", file_version(&about).text))
        error = file_move(d->context, failed, submission_path(submission, TAKEN));
    if (error)
        return error;
    json_object_del(submission, "failed-file");
    return submission_save(d->context, submission);
}

/* Without "keep-sent", the file is deleted unless it may still be needed: a handover can bounce,
 * and a list member that has failed still lacks the file. */
static int retire_file(struct drop *d, json_t *submission)
{
    if (conf_int(&d->settings, "keep-sent")) {
        history_keep_file(d, submission);
        return X4_OK;
    }
    if (x4_json_flag(submission, "handover") ||
        submission_state(submission) == SUBMISSION_MEMBER_FAILED)
        return X4_OK;
    return file_remove(d->context, submission_path(submission, TAKEN));
}

/* A writer on another host may have paused for longer than settle-unseen, and continued after the
 * file was sent. Only the size is compared, because copying the folders may change the modification
 * time. */
bool submission_file_has_changed(struct drop *d, const json_t *submission)
{
    struct stat about;

    return submission_state(submission) >= SUBMISSION_PENDING &&
           file_stat(d->context, submission_path(submission, TAKEN), &about) == X4_OK &&
           about.st_size != x4_json_int(submission, "size");
}

static int place_file(struct drop *d, json_t *submission)
{
    const enum submission_state state = submission_state(submission);
    int error;

    if (submission_file_has_changed(d, submission)) {
        json_object_set_new(submission, "problem",
                            json_string("the file was modified after it was sent"));
        return return_file(d, submission);
    }
    if (states[state].file == RETURNED)
        return return_file(d, submission);
    error = take_back_file(d, submission);
    if (error || states[state].file == KEPT)
        return error;
    return retire_file(d, submission);
}

static int index_by_mts_id(struct drop *d, const json_t *submission)
{
    const struct path path = submission_index_path(member(submission, "mts-id"));
    struct stat about;
    json_t *link;
    int error;

    if (!*member(submission, "mts-id") || file_stat(d->context, path, &about) == X4_OK)
        return X4_OK;
    link = json_pack("{s:s}", "id", member(submission, "id"));
    error = file_save_json(d->context, path, link);
    json_decref(link);
    return error;
}

/* Rewrites a configured address in the form that addresses have in descriptions and reports. */
static void normalize_address(struct drop *d, json_t *status, const char *key)
{
    struct or_name name;

    if (or_name_parse(slice_str(member(status, key)), &d->context->scratch, &name, NULL) == X4_OK)
        json_object_set_new(status, key, ua_address(&name));
}

int submission_write_status(struct drop *d, json_t *submission, struct path path, enum save how)
{
    const struct path location = submission_location(d, submission);
    json_t *status = json_copy(submission);
    int error;

    json_object_del(status, "own");
    normalize_address(d, status, "from");
    normalize_address(d, status, "to");
    if (*location.text)
        json_object_set_new(status, "location", json_string(location.text));
    error = file_save_json_as(d->context, path, status, how);
    json_decref(status);
    return error;
}

static int write_status(struct drop *d, json_t *submission, const char *folder)
{
    return submission_write_status(d, submission, submission_status_path(submission, folder),
                                   SAVE_DURABLE);
}

static void log_state(struct drop *d, const json_t *submission)
{
    const char *partner = member(submission, "partner");
    const char *file = member(submission, "file");
    const char *id = member(submission, "id");
    const char *state = member(submission, "state");

    if (*member(submission, "reason"))
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_FAILED, EV_STR("partner", partner),
                  EV_STR("file", file), EV_STR("id", id), EV_STR("state", state),
                  EV_STR("detail", member(submission, "reason")));
    else
        LOG_EVENT(d->log, clock_wall_ms(), EVENT_DROP_STATUS, EV_STR("partner", partner),
                  EV_STR("file", file), EV_STR("id", id), EV_STR("state", state),
                  EV_STR("mts-id", member(submission, "mts-id")));
}

/* A failure needs attention even if no file is returned. That of a distress message is critical, so
 * it has its own folder, and is noted there even if the file is returned. */
int submission_write_notice(struct drop *d, json_t *submission)
{
    int error;

    if (!x4_json_flag(submission, "distress"))
        return submission_write_status(d, submission, submission_notice_path(submission),
                                       SAVE_DURABLE);
    error =
        folder_make(d->context, path_of("%s/failed-distress", member(submission, "partner")), 0770);
    return error ? error : write_status(d, submission, "failed-distress");
}

/* An addressee can fail while the others are still pending. */
static bool ats_message_needs_notice(const json_t *submission)
{
    const unsigned failures =
        MTS_STATE_BIT(MTS_STATE_NOT_DELIVERED) | MTS_STATE_BIT(MTS_STATE_MEMBER_FAILED);

    if (*member(submission, "failed-file"))
        return x4_json_flag(submission, "distress");
    return submission_state(submission) >= SUBMISSION_PENDING &&
           !submission_has_failed(submission) && (outcomes_of_addressees(submission) & failures);
}

int submission_settle(struct drop *d, json_t *submission)
{
    const enum submission_state state = submission_state(submission);
    const bool has_addressees = json_object_get(submission, "addressees") != NULL;
    int error;

    if (state != SUBMISSION_WAITING && state != SUBMISSION_SENT)
        json_object_del(d->awaited_reports, member(submission, "id"));
    if (has_addressees && state >= SUBMISSION_PENDING)
        summarize_addressees(d, submission);
    submission_note_pending(d, submission);
    error = submission_save(d->context, submission);
    if (!error) /* The partner and its folders may have been removed. */
        error = folders_make_for(d, member(submission, "partner"), true);
    if (!error)
        error = index_by_mts_id(d, submission);
    if (!error)
        error = place_file(d, submission);
    if (!error)
        error = attempts_record(d, submission);
    if (!error && state != SUBMISSION_WAITING &&
        file_exists(d->context, submission_give_up_path(submission)))
        file_remove(d->context, submission_give_up_path(submission));
    if (!error)
        history_keep_status(d, submission);
    if (!error)
        error = write_status(d, submission, "status");
    if (!error && has_addressees && ats_message_needs_notice(submission))
        error = submission_write_notice(d, submission);
    if (error || state == SUBMISSION_WAITING)
        return error;
    log_state(d, submission);
    interchanges_log(d, submission);
    /* No flush is needed: if a power failure undoes this, the record is just settled again. */
    return file_rename(d->context, submission_path(submission, DUE),
                       submission_path(submission, FOLLOWED), FLUSH_NONE);
}

int submission_load(struct drop *d, const char *id, json_t **out)
{
    int error = file_load_json(d->context, path_of(DUE "/%s", safe_name(id).text), out);

    if (error == X4_ENOTFOUND)
        error = file_load_json(d->context, path_of(FOLLOWED "/%s", safe_name(id).text), out);
    submission_follow_rename(d, *out);
    return error == X4_ENOTFOUND ? X4_OK : error;
}
