/* SPDX-License-Identifier: Apache-2.0 */
/* Walks the folders in the order in which a file passes through them, so that a file that moves
 * during the search is not missed. A submission has up to three records, and the first one counts:
 * our own in WORK, which only the service's user can read, then the status file, then its copy. */
#include "prog/x400drop/search/search.h"

#include "prog/x400drop/core/interchanges.h"
#include "prog/x400drop/records/records.h"
#include "prog/x400drop/records/repeats.h"
#include "prog/x400drop/settings/settings.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

enum { MATCHES_MAX = 1000000 };

struct search {
    const struct criteria *criteria;
    struct buf matches;
    json_t *seen_ids;
    json_t *resent_ids;   /* the submissions of which a copy is waiting */
    json_t *failed_files; /* by path in "failed": the ID of the record that the file belongs to */
    size_t abridged;
    struct buf text; /* the current record */
    bool is_incomplete;

    /* The current pass. */
    const char *folder;
    folder_visit_fn *visit;
    const char *partner; /* NULL in WORK */
    struct path place;
};

static const char *text_of(const json_t *object, const char *key)
{
    return x4_json_text_or(object, key, "");
}

static void report_failure(struct drop *d, struct search *s)
{
    fprintf(stderr, "x400drop: %s\n", failure_text(&d->context->failure).text);
    s->is_incomplete = true;
}

static void report_file(struct drop *d, struct search *s, const char *name, const char *reason)
{
    d->context->failure =
        failure_at("cannot search", path_of("%s/%s", s->place.text, name), reason);
    report_failure(d, s);
}

/* ---- matches --------------------------------------------------------------------------------- */

static bool wants_failed_folder(const struct search *s)
{
    return slice_eq(slice_str(s->criteria->wanted[COLUMN_STATE]), SLICE_LIT(STATE_IN_FAILED));
}

bool match_is_in_failed(const struct match *match)
{
    return slice_has_prefix(slice_str(match->cell[COLUMN_LOCATION]),
                            path_of("%s/failed/", match->cell[COLUMN_PARTNER]).text);
}

static bool is_wanted(const struct search *s, const struct match *match)
{
    for (enum search_column column = 0; column < COLUMN_STANDARD; column++) {
        if (column == COLUMN_STATE && wants_failed_folder(s) && match_is_in_failed(match))
            continue;
        if (column != COLUMN_DOCUMENT && !criteria_accept(s->criteria, column, match->cell[column]))
            return false;
    }
    return criteria_accept_time(s->criteria, match->time);
}

static int keep_match(struct drop *d, struct search *s, struct match match)
{
    bool is_copied = true;

    for (size_t i = 0; is_copied && i < COLUMN_COUNT; i++) {
        match.cell[i] = arena_str(&d->permanent, slice_str(match.cell[i]));
        is_copied = match.cell[i] != NULL;
    }
    match.time = arena_str(&d->permanent, slice_str(match.time));
    match.checksum = arena_str(&d->permanent, slice_str(match.checksum));
    buf_append(&s->matches, &match, sizeof(match));
    if (!is_copied || !match.time || !match.checksum || s->matches.error)
        return drop_fail(d, X4_ELIMIT,
                         "there are too many matches; narrow the search, for example with --since");
    return X4_OK;
}

/* The row lists only those document numbers of the interchange that match. */
static int keep_if_document_matches(struct drop *d, struct search *s, struct match *match,
                                    const json_t *interchange)
{
    struct buf numbers;
    int error = X4_OK;

    buf_init(&numbers, JSON_MAX);
    JSON_FOR(document, json_object_get(interchange, "documents")) {
        const char *number = json_string_value(document);

        if (!number || !criteria_accept(s->criteria, COLUMN_DOCUMENT, number))
            continue;
        if (numbers.len)
            buf_u8(&numbers, ',');
        buf_append(&numbers, number, strlen(number));
    }
    if (numbers.len || !s->criteria->wanted[COLUMN_DOCUMENT]) {
        match->cell[COLUMN_DOCUMENT] = buf_cstr(&numbers);
        error = keep_match(d, s, *match);
        match->number++;
    }
    buf_free(&numbers);
    return error;
}

/* Cells that the caller has not set come from the record's members with the same names. */
static int add_matches(struct drop *d, struct search *s, const json_t *record, struct match match)
{
    static const enum search_column of_interchange[] = {
        COLUMN_REFERENCE, COLUMN_TYPE, COLUMN_SENDER, COLUMN_RECIPIENT, COLUMN_STANDARD};
    const json_t *interchanges = json_object_get(record, "interchanges");
    const size_t rows = json_array_size(interchanges) ? json_array_size(interchanges) : 1;
    int error = X4_OK;

    match.size = x4_json_int(record, "size");
    match.checksum = text_of(record, "checksum");
    match.interchanges = json_array_size(interchanges);
    match.is_withdrawn = x4_json_flag(record, "withdrawn");
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        if (!match.cell[i])
            match.cell[i] = text_of(record, search_column_names[i]);
    }
    for (size_t row = 0; !error && row < rows; row++) {
        for (size_t i = 0; i < sizeof(of_interchange) / sizeof(*of_interchange); i++)
            match.cell[of_interchange[i]] =
                text_of(json_array_get(interchanges, row), search_column_names[of_interchange[i]]);
        if (is_wanted(s, &match))
            error = keep_if_document_matches(d, s, &match, json_array_get(interchanges, row));
    }
    return error;
}

/* ---- records --------------------------------------------------------------------------------- */

/* Returns -1 for anything but a regular file. */
static int open_regular(struct drop *d, struct search *s, int folder, const char *name,
                        struct stat *about)
{
    const int fd = openat(folder, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);

    if (fd < 0) {
        if (errno != ENOENT && errno != ELOOP)
            report_file(d, s, name, strerror(errno));
        return -1;
    }
    if (fstat(fd, about) == 0 && S_ISREG(about->st_mode))
        return fd;
    close(fd);
    return -1;
}

/* Most records are never parsed, so this is what detects a truncated one. */
static bool ends_like_record(struct slice text)
{
    text = slice_trim(text, " \r\n");
    return text.len && text.p[text.len - 1] == '}';
}

static bool omits_wanted_values(const struct criteria *criteria, const char *text)
{
    if (criteria->wanted[COLUMN_DOCUMENT])
        return strstr(text, "-omitted\":") != NULL;
    return criteria->wanted[COLUMN_REFERENCE] && strstr(text, "\"interchanges-omitted\":");
}

/* Returns the text, which is valid until the next call, or NULL. */
static const char *read_record(struct drop *d, struct search *s, int folder, const char *name)
{
    struct stat about;
    int fd = open_regular(d, s, folder, name, &about);
    struct ipm_source file;
    int error;

    if (fd < 0)
        return NULL;
    file = descriptor_source(&fd, (uint64_t)about.st_size);
    buf_free(&s->text);
    buf_init(&s->text, JSON_MAX + 1);
    error = ipm_source_append(&file, &s->text);
    close(fd);
    if (error || !buf_cstr(&s->text) || !ends_like_record(buf_view(&s->text))) {
        report_file(d, s, name, "the record is damaged");
        return NULL;
    }
    if (omits_wanted_values(s->criteria, buf_cstr(&s->text)))
        s->abridged++;
    return buf_cstr(&s->text);
}

static json_t *parse_record(struct drop *d, struct search *s, const char *name)
{
    json_t *record = x4_json_parse(buf_view(&s->text));

    if (!record)
        report_file(d, s, name, "the record is damaged");
    else if (s->partner)
        json_object_set_new(record, "partner", json_string(s->partner));
    return record;
}

/* The names of records are ID, ID.json and NAME.ID.json. Sent files in SENT are named ID-NAME. */
static struct path id_in_name(const struct search *s, const char *name)
{
    const size_t tail = ID_LENGTH + strlen(".json");

    if (!s->partner)
        return path_of("%s", name);
    if (strlen(name) < tail || !name_ends_in(name, ".json"))
        return (struct path){""};
    if (strlen(name) > tail && strcmp(s->folder, SENT) == 0)
        return (struct path){""};
    return path_of("%.*s", ID_LENGTH, name + strlen(name) - tail);
}

/* A partner that is no longer configured may have been renamed to the one that is wanted. */
static bool is_of_other_partner(struct drop *d, const struct search *s, const char *text)
{
    struct path partner;

    if (s->partner || !s->criteria->wanted[COLUMN_PARTNER] ||
        !peek_member(&text, "partner", &partner))
        return false;
    return !criteria_accept(s->criteria, COLUMN_PARTNER, partner.text) &&
           partner_named(d, partner.text)->address_count;
}

/* A file that fails again after a resend fits the records of all its attempts. It belongs to the
 * last one, and IDs sort by time. */
static void note_failed_file(struct search *s, struct path location, const char *id)
{
    if (strcmp(id, text_of(s->failed_files, location.text)) >= 0)
        json_object_set_new_nocheck(s->failed_files, location.text, json_string(id));
}

static int add_submission(struct drop *d, struct search *s, json_t *record)
{
    const json_t *times = json_object_get(record, "times");
    const bool is_waiting = submission_state(record) == SUBMISSION_WAITING;
    const char *submitted = text_of(times, "sent");
    struct path location;

    if (!s->partner)
        submission_follow_rename(d, record);
    location = submission_location(d, record);
    if (is_waiting && !s->partner && !*location.text) /* The file is still in "out". */
        return X4_OK;
    if (is_waiting && x4_json_text(record, "resend-of"))
        json_object_set_new(s->resent_ids, text_of(record, "resend-of"), json_true());
    if (x4_json_text(record, "failed-file"))
        note_failed_file(s, location, text_of(record, "id"));
    /* The time "sent" is missing if the answer to the submission was lost. */
    if (!*submitted && submission_state(record) >= SUBMISSION_PENDING)
        submitted = text_of(times, "taken");
    /* Only our own record proves that a file in WORK belongs to this partner. */
    if (s->partner && slice_has_prefix(slice_str(location.text), WORK))
        *location.text = '\0';
    return add_matches(d, s, record,
                       (struct match){{[COLUMN_DIRECTION] = "out",
                                       [COLUMN_SUBMITTED] = submitted,
                                       [COLUMN_DELIVERED] = text_of(times, "delivered"),
                                       [COLUMN_LOCATION] = location.text},
                                      text_of(times, "taken")});
}

/* Such a record must be parsed even if it does not match. */
static bool affects_other_rows(const char *text)
{
    return strstr(text, "\"failed-file\":") || strstr(text, "\"resend-of\":");
}

static int visit_submission(struct drop *d, int folder, const char *name, void *search)
{
    struct search *s = search;
    const struct path id = id_in_name(s, name);
    const char *text;
    json_t *record;
    int error = X4_OK;

    if (!is_id(id.text) || json_object_get(s->seen_ids, id.text))
        return X4_OK;
    text = read_record(d, s, folder, name);
    if (!text)
        return X4_OK;
    json_object_set_new_nocheck(s->seen_ids, id.text, json_true());
    if (is_of_other_partner(d, s, text))
        return X4_OK;
    if (!criteria_may_accept(s->criteria, text, "taken") && !affects_other_rows(text))
        return X4_OK;
    record = parse_record(d, s, name);
    /* A forged record must not pass for a file in "out", whose name is trusted. */
    if (x4_json_text_is(record, "id", id.text) && !x4_json_text_is(record, "state", STATE_IN_OUT))
        error = add_submission(d, s, record);
    json_decref(record);
    return error;
}

static struct path inbound_location(struct drop *d, const json_t *record)
{
    static const char *const folders[] = {"in", PREVIOUSLY_FETCHED, "restored-in"};
    const char *file = text_of(record, "file");

    for (size_t i = 0; !strchr(file, '/') && i < sizeof(folders) / sizeof(*folders); i++) {
        const struct path path = path_of("%s/%s/%s", text_of(record, "partner"), folders[i], file);

        if (file_exists(d->context, path))
            return path;
    }
    return (struct path){""};
}

static int visit_received(struct drop *d, int folder, const char *name, void *search)
{
    struct search *s = search;
    const char *text = name_ends_in(name, ".json") ? read_record(d, s, folder, name) : NULL;
    struct path location;
    json_t *record;
    int error;

    if (!text || !criteria_may_accept(s->criteria, text, "delivered"))
        return X4_OK;
    record = parse_record(d, s, name);
    if (!record)
        return X4_OK;
    location = inbound_location(d, record);
    error = add_matches(d, s, record,
                        (struct match){{[COLUMN_DIRECTION] = "in",
                                        [COLUMN_LOCATION] = location.text,
                                        [COLUMN_REASON] = text_of(record, "problem")},
                                       text_of(record, "delivered")});
    json_decref(record);
    return error;
}

/* Most notices are copies of a status file, which supplies the other columns. */
static int add_notice(struct drop *d, struct search *s, int folder, const char *name)
{
    const struct path location = path_of("%s/%s", s->place.text, name);
    json_auto_t *notice = NULL;
    const json_t *times;
    struct utc_text time;
    struct stat about;

    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) || !S_ISREG(about.st_mode))
        return X4_OK;
    if (name_ends_in(name, JSON_NOTICE))
        file_load_json(d->context, location, &notice);
    time = utc_text(file_changed_ms(&about));
    times = json_object_get(notice, "times");
    return add_matches(
        d, s, notice,
        (struct match){
            {[COLUMN_DIRECTION] = "out",
             [COLUMN_PARTNER] = s->partner,
             [COLUMN_STATE] = x4_json_text_or(notice, "state", STATE_IN_FAILED),
             [COLUMN_FILE] = x4_json_text_or(notice, "file", name),
             [COLUMN_SUBMITTED] = x4_json_text_or(times, "sent", text_of(times, "taken")),
             [COLUMN_DELIVERED] = text_of(times, "delivered"),
             [COLUMN_LOCATION] = location.text},
            time.text});
}

/* Scans a file that has no record: it is in "out", or was moved from there to "failed". A file with
 * a temporary name is probably being uploaded, so it is listed only if its exact name is wanted. */
static int visit_unrecorded(struct drop *d, int folder, const char *name, void *search)
{
    struct search *s = search;
    const struct path location = path_of("%s/%s", s->place.text, name);
    const char *wanted = s->criteria->wanted[COLUMN_FILE];
    const bool is_named = wanted && strcmp(wanted, name) == 0;
    const struct out_name parsed = out_name_parse(name);
    const char *file = is_named ? name : parsed.original.text;
    const bool is_in_out = strcmp(s->folder, "out") == 0;
    struct file_scan scan = {.count = 0};
    const char *reason = "";
    struct utc_text time;
    struct stat about;
    json_t *record;
    int error;

    if (!is_in_out && name_is_notice(name))
        return wants_failed_folder(s) ? add_notice(d, s, folder, name) : X4_OK;
    if (is_in_out && parsed.resend_of)
        json_object_set_new(s->resent_ids, parsed.resend_of, json_true());
    if (!is_named &&
        (name_is_temporary(name) || name_ends_in(name, conf_str(&d->settings, "out-marker"))))
        return X4_OK;
    if (!criteria_accept(s->criteria, COLUMN_FILE, file) ||
        json_object_get(s->failed_files, location.text))
        return X4_OK;
    if (fstatat(folder, name, &about, AT_SYMLINK_NOFOLLOW) || !S_ISREG(about.st_mode))
        return X4_OK;
    /* A file that cannot be read is still listed by its name, so that it can be withdrawn. */
    if (!file_scan_path(d, location, &about, &scan)) {
        reason = "the file cannot be read";
        s->abridged++;
    }
    time = utc_text(file_changed_ms(&about));
    record = json_object();
    file_scan_describe(&scan, record);
    error = add_matches(d, s, record,
                        (struct match){{[COLUMN_DIRECTION] = "out",
                                        [COLUMN_PARTNER] = s->partner,
                                        [COLUMN_STATE] = is_in_out ? STATE_IN_OUT : STATE_IN_FAILED,
                                        [COLUMN_FILE] = file,
                                        [COLUMN_REASON] = reason,
                                        [COLUMN_LOCATION] = location.text},
                                       time.text});
    json_decref(record);
    file_scan_clear(&scan);
    return error;
}

/* ---- folders --------------------------------------------------------------------------------- */

static int search_folder(struct drop *d, struct search *s, const char *partner, struct path place,
                         folder_visit_fn *visit)
{
    int error;

    s->partner = partner;
    s->place = place;
    error = folder_each(d, place, visit, s);
    if (!error || error == X4_ELIMIT)
        return error;
    if (error == X4_ENOTFOUND || (error == X4_EDENIED && !partner))
        return X4_OK;
    report_failure(d, s);
    return X4_OK;
}

/* The folders of former partners are searched too, but not others such as "lost+found". */
static int visit_partner(struct drop *d, int top, const char *name, void *search)
{
    struct search *s = search;
    struct stat about;

    if (strcmp(safe_name(name).text, name) != 0 ||
        !criteria_accept(s->criteria, COLUMN_PARTNER, name))
        return X4_OK;
    if (fstatat(top, name, &about, AT_SYMLINK_NOFOLLOW) || !S_ISDIR(about.st_mode))
        return X4_OK;
    return search_folder(d, s, name, path_of("%s/%s", name, s->folder), s->visit);
}

static int search_partners(struct drop *d, struct search *s, const char *folder,
                           folder_visit_fn *visit)
{
    s->folder = folder;
    s->visit = visit;
    return folder_each(d, path_of("."), visit_partner, s);
}

static int search_outbound(struct drop *d, struct search *s)
{
    int error = X4_OK;

    if (criteria_accept(s->criteria, COLUMN_STATE, STATE_IN_OUT) && !s->criteria->wanted[COLUMN_ID])
        error = search_partners(d, s, "out", visit_unrecorded);
    if (!error)
        error = search_folder(d, s, NULL, path_of(DUE), visit_submission);
    if (!error)
        error = search_folder(d, s, NULL, path_of(FOLLOWED), visit_submission);
    if (!error)
        error = search_partners(d, s, "status", visit_submission);
    if (!error)
        error = search_partners(d, s, SENT, visit_submission);
    if (!error && criteria_accept(s->criteria, COLUMN_STATE, STATE_IN_FAILED) &&
        !s->criteria->wanted[COLUMN_ID])
        error = search_partners(d, s, "failed", visit_unrecorded);
    return error;
}

static int oldest_first(const void *x, const void *y)
{
    const struct match *a = x;
    const struct match *b = y;
    int order = strcmp(a->time, b->time);

    if (order == 0)
        order = strcmp(a->cell[COLUMN_ID], b->cell[COLUMN_ID]);
    if (order == 0)
        order = strverscmp(a->cell[COLUMN_LOCATION], b->cell[COLUMN_LOCATION]);
    return order ? order : (int)a->number - (int)b->number;
}

/* The folder "failed" is listed with one attempt for each file. */
static void mark_resent(const struct search *s, struct matches *matches)
{
    size_t kept = 0;

    for (size_t i = 0; i < matches->count; i++) {
        struct match match = matches->items[i];
        const char *id = match.cell[COLUMN_ID];
        const char *owner = x4_json_text_or(s->failed_files, match.cell[COLUMN_LOCATION], id);

        match.is_being_resent = json_object_get(s->resent_ids, id) != NULL;
        match.has_later_attempt = match_is_in_failed(&match) && strcmp(owner, id) != 0;
        if (!match.has_later_attempt || !wants_failed_folder(s))
            matches->items[kept++] = match;
    }
    matches->count = kept;
}

int search_run(struct drop *d, const struct criteria *criteria, struct matches *out)
{
    struct search s = {criteria, .seen_ids = json_object(), .resent_ids = json_object(),
                       .failed_files = json_object()};
    int error = X4_OK;

    buf_init(&s.matches, MATCHES_MAX * sizeof(struct match));
    buf_init(&s.text, JSON_MAX + 1);
    if (criteria_accept(criteria, COLUMN_DIRECTION, "out"))
        error = search_outbound(d, &s);
    if (!error && criteria_accept(criteria, COLUMN_DIRECTION, "in"))
        error = search_partners(d, &s, RECEIVED, visit_received);
    *out = (struct matches){(void *)s.matches.p, s.matches.len / sizeof(struct match), s.abridged,
                            s.is_incomplete};
    if (!error)
        mark_resent(&s, out);
    if (!error && out->count)
        qsort(out->items, out->count, sizeof(struct match), oldest_first);
    json_decref(s.seen_ids);
    json_decref(s.resent_ids);
    json_decref(s.failed_files);
    buf_free(&s.text);
    return error;
}
