/* SPDX-License-Identifier: Apache-2.0 */
/* x400ctl's parts. Every command is one request, or a few, to the API and a table of the answer. */
#pragma once

#include "api/client/client.h"
#include "base/buf.h"
#include "filter/filter.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Exit status, documented in x400ctl(1). */
enum ctl_exit {
    EXIT_DONE = 0,
    EXIT_REFUSED = 1,   /* the MTA said no, or there is no such thing */
    EXIT_USAGE = 2,     /* the command line is wrong */
    EXIT_NO_DAEMON = 3, /* nobody answers on the control socket */
    EXIT_DENIED = 4,    /* the user may not */
    EXIT_CONFIG = 5,    /* the configuration given is wrong; nothing was changed */
    EXIT_TEMPORARY = 6, /* busy, full, too late: try again */
    EXIT_PROBLEMS = 7,  /* status --check, node ready: the MTA runs, and something is wrong */
};

/* ---- command line ---------------------------------------------------------------------------- */

struct option_spec {
    const char *name;     /* without "--"; NULL ends the list */
    const char *argument; /* "FILE", NULL: a switch */
    const char *doc;
    const char *words; /* "low|normal|high": the values there are; NULL: as argument says */
};

struct command;

enum { ARGS_MAX = 4096 };
struct args {
    const struct command *command;
    struct {
        const struct option_spec *spec;
        const char *value; /* "" for a switch */
    } option[ARGS_MAX];
    size_t option_count;
    char *word[ARGS_MAX]; /* what is not an option, as it stands in argv */
    size_t word_count;
    char filter[2 * FILTER_TEXT_MAX]; /* that options spell */
};

struct ctl {
    const char *socket;
    bool json;
    struct api_connection *connection;
    struct args args;
    struct slice quoted_subject; /* of a reply: see struct ipm_message */
};

typedef int command_fn(struct ctl *ctl);
enum { COMMAND_OPTIONS = 40 };
struct command {
    const char *name;   /* "queue list" */
    const char *words;  /* "ITEM...", for the help */
    size_t least, most; /* number of words */
    command_fn *run;
    const char *doc;
    const char *example; /* a command line */
    struct option_spec option[COMMAND_OPTIONS];
};

extern const struct command commands[]; /* ends with a name of NULL */

/* Sorts the arguments out; false after a message. Options and words may be mixed; "--" ends the
 * options. Global options are taken everywhere. */
bool args_parse(struct ctl *ctl, int argc, char **argv);
/* The last value given, NULL: not given. */
const char *args_option(const struct args *args, const char *name);
/* Calls with n = 0, 1, ... give all values of an option that may be repeated, then NULL. */
const char *args_each(const struct args *args, const char *name, size_t n);
/* An option "N"; otherwise when it was not given. */
int64_t args_int(const struct args *args, const char *name, int64_t otherwise);
/* Which of its words an option is, 0 the first; otherwise when it was not given. */
int args_word(const struct args *args, const char *name, int otherwise);
/* An option "TIME", milliseconds since 1970; 0: not given. */
int64_t args_time(const struct args *args, const char *name);

/* ---- values (values.c) ----------------------------------------------------------------------- */

/* Is it what its placeholder says, such as "ADDRESS" or "N"? what: "--from", for the message after
 * which this is false. Other placeholders take anything. */
bool value_check(const char *what, const char *placeholder, const char *value);
/* Can it be the number of an item or entry, which has 63 bits? text may be NULL. */
bool value_is_id(const char *text);
/* The same for an option; one of its words gets the case of the table. */
bool value_check_option(const struct option_spec *spec, char *value);
/* "+90s", "+30m", "+2h", "+1d", "2026-11-22T19:30" (local time) or "...Z"; false: none of them. */
bool value_time(const char *text, int64_t *ms);

/* ---- the API --------------------------------------------------------------------------------- */

enum { PATH_MAX_LEN = 8000 }; /* of a request */

struct answer {
    long status; /* of HTTP; 0: there was none */
    struct buf body;
    json_t *json;    /* NULL: not JSON */
    bool incomplete; /* it lacks the part of a node */
};

struct upload {
    const char *content_type;
    struct slice head; /* sent first */
    struct slice body; /* then this, or */
    FILE *file;        /* the rest of this file */
    int64_t file_len;
};

/* One request; path as it goes into the URL. EXIT_DONE, or the exit status after a message on
 * stderr. The answer is to be freed in any case. */
int api(struct ctl *ctl, const char *request, const struct upload *upload, struct answer *answer);
void answer_free(struct answer *answer);
/* The answer's octets to a file as they come. */
int api_download(struct ctl *ctl, const char *path, FILE *to);
/* Reads server-sent events until each returns false or the connection ends. */
int api_follow(struct ctl *ctl, const char *path,
               bool (*each)(void *ctx, int64_t seq, const json_t *event), void *ctx);
/* Appends a DN as path steps, escaped. */
void path_dn(struct buf *path, const char *dn);
/* The DN that a name means (names.c): a DN as it is; else the only object of this class (NULL: of
 * any) whose last value it is, "to Paris" or "to-paris", or whose DN ends with it. false after a
 * message with the candidates, *status says which. */
bool resolve(struct ctl *ctl, const char *kind, const char *name, struct buf *dn, int *status);
/* The same among objects that are at hand, {DN: ...}. NULL: none, or several. */
const char *only_one_named(const json_t *objects, const char *name);
bool resolve_connector(struct ctl *ctl, const char *name, struct buf *dn, int *status);
bool resolve_mailbox(struct ctl *ctl, const char *name, struct buf *dn, int *status);
/* The path of a mailbox, or of its entry: a number, "first" or "last". false after a message. path
 * is made here and the caller's in any case. */
bool mailbox_path(struct ctl *ctl, const char *mailbox, const char *entry, struct buf *path,
                  int *status);
/* "METHOD /v1/objects/dn" of the object that the command names; false: *status says why. */
bool object_request(struct ctl *ctl, const char *method, struct buf *request, int *status);
/* A change of the configuration: the request with its flags, its answer shown. */
int change(struct ctl *ctl, struct buf *request, const struct upload *upload);
void show_changes(const json_t *json);
/* METHOD on the path of a mailbox that the command's first word names, or of its entry; the answer
 * is the caller's. */
int on_entry(struct ctl *ctl, const char *method, const char *entry, const char *behind,
             struct answer *answer);

/* ---- output ---------------------------------------------------------------------------------- */

enum { TABLE_COLUMNS = 16 };
/* What becomes of a column where a row is too long for the terminal. */
enum table_kind {
    TABLE_CUT,     /* text of which the beginning tells enough */
    TABLE_RIGHT,   /* '>': a number, whole, aligned to the right */
    TABLE_WHOLE,   /* '=': a time, or what a command wants to be given */
    TABLE_WRAPPED, /* '~': text that goes on in the next line, in its column */
    TABLE_SECOND,  /* '+': goes below the row, whole when it is the only one */
};
struct table {
    size_t columns;
    enum table_kind kind[TABLE_COLUMNS];
    char **cell;
    size_t count, cap; /* cells */
};

/* titles: "ITEM|=STATE|>SIZE": one for each column, behind the sign of its kind. */
void table_begin(struct table *table, const char *titles);
/* A cell; control characters are shown as '?'. NULL and "" show as "-". */
void table_add(struct table *table, const char *text);
/* The member of an object as text, whatever its type. */
void table_add_member(struct table *table, const json_t *object, const char *name);
/* A time; on a terminal "19:30:05" when it is today, else "11-21 19:30", with the year when it is
 * another, and the title tells the zone. */
void table_add_time(struct table *table, const json_t *object, const char *name);
/* An MTS identifier; on a terminal its last part, which is enough to ask with. */
void table_add_mts_id(struct table *table, const json_t *object, const char *name);
/* The last value of a DN. */
void table_add_leaf(struct table *table, const json_t *object, const char *name);
/* The same with a list of objects. */
struct column {
    const char *name;  /* of the member; NULL ends the columns */
    const char *title; /* as above; NULL: not shown; after '?': only if the first row has it */
    void (*cell)(struct table *table, const json_t *object, const char *name);
};
void show_list(const json_t *list, const struct column *columns, const char *empty);
/* Prints and frees it; empty is printed when there are no rows. On a terminal a row that is too
 * long takes two lines, and its texts are cut; to anything else all of it goes. */
void table_end(struct table *table, const char *empty);
/* A line behind an indent that is there already; on a terminal it is broken at blanks to fit. */
void print_wrapped(const char *text, int indent);
/* Two columns: every member of an object, nested ones indented. */
void print_object(const json_t *object, unsigned indent);
/* A value in one line, as people read it. */
void value_text(const json_t *value, struct buf *out);
/* "2026-11-22 19:30:05", local time; "-" for 0 */
void time_text(int64_t ms, char text[32]);
/* The same; on a terminal with its zone, "2026-11-22 19:30:05 CET". */
void zoned_time_text(int64_t ms, char text[32]);
/* An event's time, "2026-11-22T18:30:05.123Z"; on a terminal as above. */
void event_time_text(const char *utc, char text[32]);
/* "CET" */
enum { ZONE_MAX = 12 };
void time_zone(int64_t ms, char zone[ZONE_MAX]);
/* "19:30", with the date unless that is today. */
void near_time_text(int64_t ms, char text[32]);
void print_json(const json_t *json);
/* A value that must stay within its line: line feeds and tabs become '?', as other control
 * characters do in all output (terminal/terminal.h). */
void print_safe(FILE *to, const char *text);
const char *text_member(const json_t *object, const char *name);
int64_t int_member(const json_t *object, const char *name);
/* Of a Status; -1: the store is a database without a limit. */
int64_t free_mib(const json_t *status);
/* Prints the JSON if that is wanted, else calls show. EXIT_DONE. */
int finish(struct ctl *ctl, const json_t *json, void (*show)(const json_t *json));
/* "x400ctl: text" on stderr; gives back status. */
int complain(int status, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* GET path and finish(). */
int get_and_show(struct ctl *ctl, const char *path, void (*show)(const json_t *json));
/* Lets write() fill the file of --output, or standard output. */
int with_output(struct ctl *ctl, int (*write)(struct ctl *ctl, FILE *to));
/* Reads a file, "-" is standard input; false after a message. */
bool read_file(const char *path, struct buf *out);

/* ---- messages (compose.c) -------------------------------------------------------------------- */

/* The message that send's options ask for; NULL after a message, *status is the exit status. */
struct draft;
struct draft *draft_new(struct ctl *ctl, int *status);
void draft_free(struct draft *draft);
/* The identifier by which notifications will name it; NULL: it requests none. */
const char *draft_notified_as(const struct draft *draft);
/* Its content as the recipients of --to and --cc get it; or as the one blind copy recipient does,
 * who is named in it beside them. Its types go into the envelope. EXIT_DONE, or the exit status
 * after a message. */
int draft_write(struct draft *draft, const char *blind, json_t *envelope, struct buf *out);

/* ---- commands -------------------------------------------------------------------------------- */

command_fn cmd_backup, cmd_status, cmd_apply, cmd_export, cmd_show, cmd_set, cmd_delete;
command_fn cmd_revisions, cmd_revision_show, cmd_revision_compare, cmd_revision_revert;
command_fn cmd_list, cmd_top, cmd_connector_pause, cmd_connector_resume, cmd_connector_collect;
command_fn cmd_connector_list, cmd_connector_show, cmd_connector_open, cmd_connector_close,
    cmd_connector_enable, cmd_connector_disable, cmd_associations, cmd_ping, cmd_route;
command_fn cmd_queue_list, cmd_queue_show, cmd_queue_hold, cmd_queue_release, cmd_queue_delete,
    cmd_queue_return, cmd_track, cmd_events;
command_fn cmd_queue_reroute, cmd_queue_priority;
/* Gives the order that the command names, and waits for its end. done: "held". */
int order_as_job(struct ctl *ctl, const char *done);
command_fn cmd_events_ack, cmd_events_explain;
command_fn cmd_gateway_map, cmd_gateway_import;
command_fn cmd_node_list, cmd_node_ready, cmd_node_drain, cmd_node_resume, cmd_node_forget;
command_fn cmd_send, cmd_probe;
command_fn cmd_mailbox_list, cmd_mailbox_read, cmd_mailbox_export, cmd_mailbox_delete;
command_fn cmd_mailbox_confirm, cmd_mailbox_reply, cmd_archive_list, cmd_archive_export;
command_fn cmd_archive_prune, cmd_archive_delete;
command_fn cmd_remains_list, cmd_remains_export, cmd_remains_give, cmd_remains_delete;
/* A list of EntrySummary, as a table. */
void show_mailbox_entries(const json_t *json);
