/* SPDX-License-Identifier: Apache-2.0 */
/* Receives what x400drop says of itself, keeps a second one away from its mailbox, and has the
 * rules that tell an operator when the folders are stuck. */
#include "management/attention/drop_folders.h"

#include "api/spec/rights.h"
#include "base/json.h"
#include "base/limits.h"
#include "base/units.h"
#include "conf/directory/drop_mailbox.h"
#include "conf/directory/parties.h"
#include "conf/directory/typed_address.h"
#include "management/attention/rules.h"
#include "management/common/context.h"
#include "management/common/notes.h"
#include "management/common/task.h"
#include "mta/core/notes.h"
#include "store/shared.h"

#define TOPIC "drop-folders"

enum {
    WATCHED_MAX = 64,
    FOLDERS_MAX = 64, /* octets of the member "folders" */
    OBSERVATION_MAX = 8 * KIB,
    VALID_MAX_S = 7 * 24 * 3600,
    NOTE_MS = 14 * 24 * 3600 * 1000
};

struct drop_watch {
    struct task task;
    /* DropObservations by their member "folders". They also have "heard-ms", and the mailbox's
     * "address", which outlasts a change of its name. */
    json_t *heard;
    json_t *fetched; /* the same, from the store */
    int64_t started_ms;
};

static int64_t wall_ms(const struct drop_watch *watch)
{
    return mta_wall(control_mta(watch->task.c));
}

static const struct conf_object *mailbox_of(const struct drop_watch *watch, const json_t *said)
{
    return conf_drop_mailbox_at(mta_directory(control_mta(watch->task.c)),
                                x4_json_text(said, "address"));
}

static bool is_newer(const json_t *said, const json_t *than)
{
    return x4_json_int(said, "heard-ms") > x4_json_int(than, "heard-ms");
}

/* The time in which this node was down does not count, because nobody could reach it. */
static bool is_silent(const struct drop_watch *watch, const json_t *said)
{
    const int64_t heard_ms = x4_json_int(said, "heard-ms");
    const int64_t since_ms = heard_ms > watch->started_ms ? heard_ms : watch->started_ms;

    return wall_ms(watch) >= since_ms + x4_json_int(said, "valid-s") * SECOND_MS;
}

static const json_t *last_about(const struct drop_watch *watch, const struct conf_object *mailbox)
{
    json_t *said, *last = NULL;
    const char *folders;

    json_object_foreach(watch->heard, folders, said)
    {
        if (is_newer(said, last) && mailbox_of(watch, said) == mailbox)
            last = said;
    }
    return last;
}

static bool is_current(const struct drop_watch *watch, const json_t *said)
{
    const struct conf_object *mailbox = mailbox_of(watch, said);

    return mailbox && last_about(watch, mailbox) == said;
}

const json_t *drop_watch_next(const struct drop_watch *watch, const json_t *after)
{
    json_t *heard = watch ? watch->heard : NULL, *said;
    const char *folders;

    json_object_foreach(heard, folders, said)
    {
        if (!after && is_current(watch, said))
            return said;
        if (said == after)
            after = NULL;
    }
    return NULL;
}

/* ---- listening ------------------------------------------------------------------------------- */

/* NULL after an error reply. */
static const struct conf_object *find_mailbox(struct drop_watch *watch, const char *name,
                                              struct admin_reply *reply)
{
    const struct directory *directory = mta_directory(control_mta(watch->task.c));
    struct conf_meant meant = {.recipient = directory_find(directory, name)};
    struct arena arena;
    struct buf why;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    buf_init(&why, LIMIT_EVENT_TEXT);
    if (!meant.recipient)
        meant.recipient = conf_drop_mailbox_at(directory, name);
    if (!meant.recipient &&
        conf_meant_address(directory, (struct conf_typed){name, ADDRESS_ORIGINATOR}, &arena, &meant,
                           &why))
        meant = (struct conf_meant){.recipient = NULL};
    if (!meant.recipient && meant.address)
        meant.recipient = conf_drop_mailbox_at(directory, meant.address);
    buf_free(&why);
    arena_free(&arena);
    if (conf_is_drop_mailbox(meant.recipient))
        return meant.recipient;
    admin_reply_error(reply, X4_ENOTFOUND, "there is no mailbox %s that has drop-folders=true",
                      name);
    return NULL;
}

/* The commit is not waited for: x400drop must go on emptying its mailbox when the store is full. */
static void remember(struct drop_watch *watch, const json_t *body, const char *address)
{
    const char *folders = x4_json_text(body, "folders");
    struct store_txn *txn = store_begin(control_store(watch->task.c));
    json_t *said = json_deep_copy(body);

    json_object_set_new(said, "address", json_string(address));
    json_object_set_new(said, "heard-ms", json_integer(wall_ms(watch)));
    if (txn) {
        mta_note_put(txn, SLICE_LIT(TOPIC), slice_str(folders), wall_ms(watch) + NOTE_MS,
                     json_incref(said));
        store_commit(&txn, NULL, NULL);
    }
    json_object_set_new(watch->heard, folders, said);
}

/* Forgets the folders that others have replaced, or whose mailbox is gone. */
static void forget_disused(struct drop_watch *watch)
{
    struct store_txn *txn = store_begin(control_store(watch->task.c));
    const char *folders;
    json_t *said;
    void *next;

    if (!txn)
        return;
    json_object_foreach_safe(watch->heard, next, folders, said)
    {
        if (is_current(watch, said))
            continue;
        store_delete_note(txn, SLICE_LIT(TOPIC), slice_str(folders));
        json_object_del(watch->heard, folders);
    }
    store_commit(&txn, NULL, NULL);
}

static bool find_room(struct drop_watch *watch)
{
    if (json_object_size(watch->heard) >= WATCHED_MAX)
        forget_disused(watch);
    return json_object_size(watch->heard) < WATCHED_MAX;
}

/* False after an error reply. Two sets of folders would each get some of the mail, and both some.
 */
static bool admit(struct drop_watch *watch, const struct conf_object *mailbox, const char *folders,
                  struct admin_reply *reply)
{
    const json_t *last = last_about(watch, mailbox);

    if (last && !x4_json_text_is(last, "folders", folders) && !is_silent(watch, last))
        admin_reply_error(reply, X4_EEXIST, "an x400drop with other folders serves the mailbox %s",
                          conf_dn_leaf(mailbox->dn));
    else if (!json_object_get(watch->heard, folders) && !find_room(watch))
        admin_reply_error(reply, X4_ELIMIT, "there are %d sets of drop folders already",
                          WATCHED_MAX);
    else
        return true;
    return false;
}

void drop_watch_observe(struct drop_watch *watch, json_t *body, struct admin_reply *reply)
{
    const char *name, *folders = NULL, *stuck, *look;
    const struct conf_object *mailbox;
    json_int_t valid_s = 0;

    if (!(admin_reply_rights(reply) & (API_DROP | API_CONFIGURE))) {
        admin_reply_error(reply, X4_EDENIED, "permission denied: this takes the program x400drop");
        return;
    }
    if (json_unpack(body, "{s:s, s?s, s?I, s?s, s?s}", "drop-mailbox", &name, "folders", &folders,
                    "valid-s", &valid_s, "stuck", &stuck, "look", &look) ||
        valid_s < 0 || valid_s > VALID_MAX_S || slice_str(folders).len > FOLDERS_MAX ||
        json_dumpb(body, NULL, 0, JSON_COMPACT) > OBSERVATION_MAX) {
        admin_reply_error(reply, X4_EINVAL,
                          "expected are drop-mailbox, folders, valid-s, stuck and look");
        return;
    }
    mailbox = find_mailbox(watch, name, reply);
    if (!mailbox || (folders && !admit(watch, mailbox, folders, reply)))
        return;
    if (folders)
        remember(watch, body, conf_recipient_address(mailbox));
    admin_reply_json(reply, json_pack("{s:I, s:s, s:s}", "valid-s", valid_s, "mailbox", mailbox->dn,
                                      "address", conf_recipient_address(mailbox)));
}

static int read_notes(struct store *reader, void *watch)
{
    return control_read_notes(reader, TOPIC, ((struct drop_watch *)watch)->fetched);
}

static void adopt_notes(void *ctx, int result)
{
    struct drop_watch *watch = ctx;
    const char *folders;
    json_t *said;

    json_object_foreach(watch->fetched, folders, said)
    {
        if (!result && is_newer(said, json_object_get(watch->heard, folders)))
            json_object_set(watch->heard, folders, said);
    }
    json_object_clear(watch->fetched);
}

void drop_watch_refresh(struct drop_watch *watch)
{
    if (watch && watch->task.c->cluster_view && !watch->task.is_reading)
        task_try_read(watch, read_notes, adopt_notes);
}

struct drop_watch *drop_watch_new(struct control *c)
{
    struct drop_watch *watch = task_new(c, NULL, sizeof(*watch), NULL);

    if (!watch)
        return NULL;
    watch->heard = task_keep(watch, json_object());
    watch->fetched = task_keep(watch, json_object());
    watch->started_ms = wall_ms(watch);
    if (!store_is_shared(control_store(c)))
        control_read_notes(control_store(c), TOPIC, watch->heard);
    return watch;
}

/* ---- the rules ------------------------------------------------------------------------------- */

static bool describe(const struct subject *s, struct finding *f, const char *trouble)
{
    const struct conf_object *mailbox = mailbox_of(s->c->drop_watch, s->drop);

    if (!mailbox || !trouble)
        return false;
    f->object = TEXT("%s", mailbox->dn);
    f->text = TEXT("Mailbox %s: %s", conf_dn_leaf(mailbox->dn), trouble);
    offer(f, "command", "systemctl status x400drop");
    return true;
}

bool drop_is_stopped(const struct subject *s, struct finding *f)
{
    f->headline = "Drop folders are stopped";
    return describe(s, f,
                    is_silent(s->c->drop_watch, s->drop)
                        ? "x400drop does not run, or cannot reach x400d"
                        : x4_json_text(s->drop, "stuck"));
}

bool drop_needs_a_look(const struct subject *s, struct finding *f)
{
    f->headline = "Files in drop folders need a person";
    return describe(s, f, x4_json_text(s->drop, "look"));
}
