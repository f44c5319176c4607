/* SPDX-License-Identifier: Apache-2.0 */
/* Answers /v1/affected, which names the commonest senders and recipients of the mail that a bulk
 * action affects. The client supplies the addresses of its selection, because a selection may be
 * assembled from several pages, mailboxes or cluster nodes. */
#include "base/error.h"
#include "base/limits.h"
#include "base/words.h"
#include "management/common/common.h"
#include "management/common/handlers.h"
#include "oraddr/readable.h"

enum { ADDRESSES_MAX = 50000, COMMONEST = 5 };

struct party {
    const char *address; /* "" is the sender of reports */
    json_int_t count;
};

static json_t *short_name(const struct party *p)
{
    struct buf text;

    if (!*p->address)
        return json_string("an MTA (reports)");
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_text_person(slice_str(p->address), &text);
    return x4_json_take_text(&text);
}

/* Returns the short name, or the whole address if another party in the list has the same name. */
static json_t *distinct_name(const struct party *list, size_t count, size_t index)
{
    json_t *name = short_name(&list[index]);
    bool is_shared = false;
    struct buf text;

    for (size_t i = 0; i < count; i++) {
        json_t *other = short_name(&list[i]);

        is_shared |= i != index && json_equal(name, other);
        json_decref(other);
    }
    if (name && !is_shared)
        return name;
    json_decref(name);
    buf_init(&text, LIMIT_ORADDR_TEXT);
    or_text_for_people(slice_str(list[index].address), &text);
    return x4_json_take_text(&text);
}

static bool comes_before(const struct party *a, const struct party *b)
{
    return a->count != b->count ? a->count > b->count : strcmp(a->address, b->address) < 0;
}

static json_t *commonest_json(const json_t *counts)
{
    struct party top[COMMONEST + 1]; /* The last place takes the party that drops out. */
    json_t *list = json_array();
    size_t shown = 0;

    JSON_FOR_MEMBER(address, count, counts) {
        const struct party p = {address, json_integer_value(count)};
        size_t at = shown;

        for (; at > 0 && comes_before(&p, &top[at - 1]); at--)
            top[at] = top[at - 1];
        top[at] = p;
        if (shown < COMMONEST)
            shown++;
    }
    for (size_t i = 0; i < shown; i++)
        json_array_append_new(list,
                              json_pack("{s:o, s:s, s:I}", "name", distinct_name(top, shown, i),
                                        "address", top[i].address, "count", top[i].count));
    return json_pack("{s:o, s:I}", "commonest", list, "others",
                     (json_int_t)(json_object_size(counts) - shown));
}

static json_t *notes_json(const json_t *request)
{
    const long long unexamined = x4_json_int(request, "unexamined");
    const char *reason =
        x4_json_text_is(request, "list", "queue")
            ? " A large selection is only sampled, and unreadable items are not counted."
            : "";
    json_t *notes = json_array();

    if (unexamined > 0)
        json_array_append_new(notes,
                              json_sprintf("The senders and recipients of %lld %s are not "
                                           "included.%s",
                                           unexamined, unexamined == 1 ? "item" : "items", reason));
    if (x4_json_flag(request, "approximate"))
        json_array_append_new(notes, json_string("There are too many addresses to count them all, "
                                                 "so the true numbers may be higher."));
    return notes;
}

static bool are_valid_counts(const json_t *counts)
{
    if (counts && (!json_is_object(counts) || json_object_size(counts) > ADDRESSES_MAX))
        return false;
    JSON_FOR_MEMBER(address, count, counts) {
        if (!json_is_integer(count) || json_integer_value(count) < 0 ||
            strlen(address) >= LIMIT_ORADDR_TEXT)
            return false;
    }
    return true;
}

void control_affected(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    const json_t *from = json_object_get(query->body, "from");
    const json_t *to = json_object_get(query->body, "to");

    (void)ctx;
    if (words_index("queue|entries|archive|journal|cases",
                    x4_json_text_or(query->body, "list", "")) < 0)
        admin_reply_error(reply, X4_EINVAL,
                          "list: must be queue, entries, archive, journal or cases");
    else if (!are_valid_counts(from) || !are_valid_counts(to))
        admin_reply_error(reply, X4_EINVAL, "from, to: must map at most %d addresses to counts",
                          ADDRESSES_MAX);
    else
        admin_reply_json(reply, json_pack("{s:o, s:o, s:o}", "from", commonest_json(from), "to",
                                          commonest_json(to), "notes", notes_json(query->body)));
}
