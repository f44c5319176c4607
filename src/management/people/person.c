/* SPDX-License-Identifier: Apache-2.0 */
/* Describes a mailbox, list or contact for the API: its addresses, the lists that reach it, its
 * absence, and whose deputy it is. It also answers /v1/people{dn}, which adds the number of its
 * entries, its tokens and all else that would be affected if it left. */
#include "base/limits.h"
#include "conf/directory/index/gateway.h"
#include "management/common/handlers.h"
#include "management/common/task.h"
#include "management/people/people.h"
#include "management/tokens/tokens.h"
#include "store/totals.h"

enum { NAMED_AT_MOST = 1000, WORK_OF_MAPPING = 16 };

void people_free(struct people *people)
{
    conf_sender_free(&people->lists);
}

/* Returns "now" or "later", or NULL if there is no absence or it is over. */
static const char *absence_of(const struct people *people, const struct conf_object *person)
{
    int64_t from;

    if (person->class_->id != CONF_MAILBOX || !conf_away_deputy(person))
        return NULL;
    if (conf_is_away(person, people->now_ms))
        return "now";
    return conf_time(person, "away-from", false, &from) && from > people->now_ms &&
                   conf_is_away(person, from)
               ? "later"
               : NULL;
}

const char *person_away(const struct people *people, const struct conf_object *person)
{
    const char *absence = absence_of(people, person);

    if (absence)
        return absence;
    return conf_deputy_outside_absence(person) ? "now" : "no";
}

const char *person_deputy(const struct people *people, const struct conf_object *person)
{
    return absence_of(people, person) ? conf_away_deputy(person)
                                      : x4_json_text(person->json, "deputy");
}

/* Each member is NULL if there is no such address. */
struct internet_addresses {
    const char *receives;
    const char *sends_as; /* a short address, with which the person's mail leaves instead */
};

static const char *short_sender(const struct directory *directory,
                                const struct conf_object *gateway, const struct or_address *address,
                                struct arena *arena)
{
    const struct address_mapper mapper = {conf_gateway_map(directory, gateway),
                                          .avoids_quotes = true};
    struct address_result mapped;

    if (address_to_internet(&mapper, address, ADDRESS_ORIGINATOR, arena, &mapped) ||
        mapped.refusal || mapped.rule != ADDRESS_BY_SHORT)
        return NULL;
    return (const char *)mapped.internet.p;
}

/* Every gateway can spell any O/R address left of its own domain, so one with an alias or a mapping
 * for it is preferred. A short address works only once x400gw has handed it out, so it is given
 * separately. */
static struct internet_addresses
internet_addresses(struct people *people, const struct conf_object *person, struct arena *arena)
{
    const struct conf_object *gateway = directory_next(people->directory, CONF_GATEWAY, NULL);
    const struct conf_object *chosen = gateway;
    struct internet_addresses found = {NULL};
    struct or_address address;

    if (person->class_->id == CONF_CONTACT && conf_contact_is_internet(person))
        return (struct internet_addresses){conf_str(person, "target")};
    if (!gateway ||
        or_address_parse(slice_str(conf_recipient_address(person)), arena, &address, NULL))
        return found;
    for (; gateway; gateway = directory_next(people->directory, CONF_GATEWAY, gateway)) {
        const struct address_mapper mapper = {conf_gateway_map(people->directory, gateway), NULL};
        struct address_result mapped;

        people->work += WORK_OF_MAPPING;
        if (address_to_internet(&mapper, &address, ADDRESS_ORIGINATOR, arena, &mapped) ||
            mapped.refusal || mapped.rule == ADDRESS_BY_SHORT || !mapped.internet.len)
            continue;
        if (!found.receives || mapped.line) {
            found.receives = (const char *)mapped.internet.p;
            chosen = gateway;
        }
    }
    if (!found.receives || *found.receives == '"')
        found.sends_as = short_sender(people->directory, chosen, &address, arena);
    return found;
}

/* ---- what names a person --------------------------------------------------------------------- */

/* The first items of a list, and how many there are. */
struct some {
    struct people *people;
    json_t *items;
    json_int_t count;
    bool failed;
};

static struct some some_new(struct people *people)
{
    return (struct some){people, json_array()};
}

/* Counts an item. True: it is to be added. */
static bool has_room(struct some *some)
{
    some->people->work++;
    return (size_t)some->count++ < some->people->most;
}

static void add(struct some *some, json_t *item)
{
    some->failed |= json_array_append_new(some->items, item) != 0;
}

static json_t *some_json(struct some *some)
{
    json_t *json =
        some->failed ? NULL : json_pack("{s:O, s:I}", "items", some->items, "count", some->count);

    json_decref(some->items);
    return json;
}

static json_t *lists_json(struct people *people, const struct conf_object *person)
{
    const struct conf_sender *found = &people->lists;
    struct some lists = some_new(people);

    lists.failed = conf_find_lists(people->directory, person, &people->lists) != X4_OK;
    for (size_t i = 1; !lists.failed && i < found->count; i++) {
        if (found->objects[i]->class_->id == CONF_LIST && has_room(&lists))
            add(&lists, json_pack("{s:s, s:s*}", "list", found->objects[i]->dn, "through",
                                  found->through[i] == person ? NULL : found->through[i]->dn));
    }
    return some_json(&lists);
}

/* Says when one of a mailbox's forwarding recipients gets its mail. */
static const char *away_for(const struct people *people, const struct conf_object *mailbox,
                            const char *item)
{
    const char *absence = absence_of(people, mailbox);

    if (item == conf_away_deputy(mailbox))
        return absence ? absence : "no";
    if (item == conf_deputy_outside_absence(mailbox))
        return conf_is_away(mailbox, people->now_ms) ? "later" : "now";
    return "no";
}

static bool add_if_deputy(void *some, const struct conf_object *holder,
                          const struct conf_attribute *attribute)
{
    const struct people *people = ((struct some *)some)->people;

    if (conf_names_deputy(attribute) && has_room(some))
        add(some, json_pack("{s:s, s:s}", "mailbox", holder->dn, "away",
                            away_for(people, holder, conf_str(holder, attribute->name))));
    return true;
}

static bool add_if_other(void *some, const struct conf_object *holder,
                         const struct conf_attribute *attribute)
{
    if (!conf_names_deputy(attribute) && strcmp(attribute->name, "members") != 0 && has_room(some))
        add(some, json_pack("{s:s, s:s, s:s}", "object", holder->dn, "class", holder->class_->name,
                            "attribute", attribute->name));
    return true;
}

static json_t *references_json(struct people *people, const struct conf_object *person,
                               conf_reference_fn *each)
{
    struct some some = some_new(people);

    conf_each_reference(people->directory, person, each, &some);
    return some_json(&some);
}

/* ---- the description ------------------------------------------------------------------------- */

static const char *deputy_name(const struct people *people, const struct conf_object *mailbox,
                               const char *item)
{
    const struct conf_object *deputy = conf_party_object(people->directory, mailbox, item);

    return deputy ? conf_dn_leaf(deputy->dn) : item;
}

static json_t *deputy_json(const struct people *people, const struct conf_object *mailbox)
{
    const char *item = person_deputy(people, mailbox);
    const char *permanent = conf_deputy_outside_absence(mailbox);
    const bool is_permanent = item == permanent;
    json_t *when = item == conf_str(mailbox, "away-deputy")
                       ? json_pack("[s]", "away")
                       : json_deep_copy(conf_value(mailbox, "deputy-when"));
    const struct conf_object *deputy = conf_party_object(people->directory, mailbox, item);

    return json_pack("{s:s, s:s*, s:o, s:s*, s:s*, s:b, s:s*}", "name",
                     deputy_name(people, mailbox, item), "dn", deputy ? deputy->dn : NULL, "when",
                     when, "away-from", is_permanent ? NULL : conf_str(mailbox, "away-from"),
                     "away-until", is_permanent ? NULL : conf_str(mailbox, "away-until"),
                     "deliver-to-both", conf_bool(mailbox, "deliver-to-both"), "otherwise",
                     permanent && !is_permanent ? deputy_name(people, mailbox, permanent) : NULL);
}

/* Returns the JSON members that are specific to a list, a contact or a mailbox. */
static json_t *class_specific_json(const struct people *people, const struct conf_object *person)
{
    const char *access = NULL;
    json_t *has_password = NULL;
    json_t *forwarding = NULL;

    if (person->class_->id == CONF_LIST)
        return json_pack("{s:I, s:o*}", "members", (json_int_t)conf_count(person, "members"),
                         "enabled", conf_bool(person, "enabled") ? NULL : json_false());
    if (person->class_->id == CONF_CONTACT)
        return json_pack("{s:s}", "target", conf_str(person, "target"));
    if (conf_enum(person, "access") != CONF_ACCESS_NONE)
        access = conf_enum_name(person, "access");
    if (conf_value(person, "password-hash"))
        has_password = json_true();
    if (person_deputy(people, person))
        forwarding = deputy_json(people, person);
    return json_pack("{s:b, s:s*, s:o*, s:o*}", "enabled", conf_bool(person, "enabled"), "access",
                     access, "has-password", has_password, "deputy", forwarding);
}

/* The configuration keeps an address as it was typed. */
static json_t *address_json(const char *text, struct arena *arena)
{
    struct or_address address;

    return or_address_parse(slice_str(text), arena, &address, NULL) ? NULL
                                                                    : control_address(&address);
}

static json_t *other_addresses_json(const struct conf_object *person, struct arena *arena)
{
    json_t *all = json_array();
    const char *text;

    for (size_t n = person->class_->id != CONF_CONTACT; (text = conf_item(person, "addresses", n));
         n++)
        json_array_append_new(all, address_json(text, arena));
    return all;
}

json_t *person_json(struct people *people, const struct conf_object *person)
{
    struct internet_addresses internet;
    struct arena arena;
    json_t *json;

    arena_init(&arena, LIMIT_ENVELOPE_ARENA);
    internet = internet_addresses(people, person, &arena);
    json = json_pack("{s:s, s:s, s:s, s:s*, s:o, s:o, s:s*, s:s*, s:s, s:o, s:o, s:s*}", "dn",
                     person->dn, "name", conf_dn_leaf(person->dn), "kind", person->class_->name,
                     "display-name", conf_str(person, "display-name"), "address",
                     address_json(conf_recipient_address(person), &arena), "other-addresses",
                     other_addresses_json(person, &arena), "internet-address", internet.receives,
                     "sends-as", internet.sends_as, "away", person_away(people, person),
                     "member-of", lists_json(people, person), "deputy-of",
                     references_json(people, person, add_if_deputy), "source",
                     x4_json_text(person->json, "source"));
    arena_free(&arena);
    if (json_object_update_new(json, class_specific_json(people, person)) == 0)
        return json;
    json_decref(json);
    return NULL;
}

/* ---- the request ----------------------------------------------------------------------------- */

struct person_request {
    struct task task;
    struct people people;
    const struct conf_object *person;
    json_t *json;
};

static void clear(void *ctx)
{
    struct person_request *q = ctx;

    people_free(&q->people);
    json_decref(q->json);
}

static bool is_token_of(const json_t *token, const struct conf_object *mailbox)
{
    JSON_FOR(item, json_object_get(token, "mailboxes")) {
        if (x4_json_text_is(item, "mailbox", mailbox->dn))
            return true;
    }
    return false;
}

static int add_tokens(struct store *reader, struct person_request *q)
{
    json_t *all = json_array(), *own = json_array();
    int error = tokens_read(reader, q->people.directory, q->people.now_ms, all);

    JSON_FOR(token, all) {
        if (is_token_of(token, q->person) && json_array_append(own, token))
            error = X4_ENOMEM;
    }
    if (!error && json_array_size(own) && json_object_set(q->json, "tokens", own))
        error = X4_ENOMEM;
    json_decref(all);
    json_decref(own);
    return error;
}

static int describe(struct store *reader, struct person_request *q)
{
    q->json = person_json(&q->people, q->person);
    if (json_object_set_new(q->json, "named-in",
                            references_json(&q->people, q->person, add_if_other)))
        return X4_ENOMEM;
    return q->person->class_->id == CONF_MAILBOX ? add_tokens(reader, q) : X4_OK;
}

static int read_person(struct store *reader, void *ctx)
{
    struct person_request *q = ctx;
    struct store_total total = {slice_str(q->person->dn)};
    int error = q->json ? X4_OK : describe(reader, q);

    if (error || q->person->class_->id != CONF_MAILBOX)
        return error;
    error = store_get_totals(reader, &total, 1);
    json_object_set_new(q->json, "entries", json_integer(total.entries));
    json_object_set_new(q->json, "unread", json_integer(total.unread));
    return error;
}

static void answer(void *ctx)
{
    struct person_request *q = ctx;

    task_answer(q, json_incref(q->json));
}

void control_person(void *ctx, const struct admin_query *query, struct admin_reply *reply)
{
    struct person_request *q;

    if (!conf_recipient_address(query->object)) {
        admin_reply_error(reply, X4_ENOTFOUND, "%s is not a mailbox, list or contact",
                          query->object->dn);
        return;
    }
    q = task_new(ctx, reply, sizeof(*q), clear);
    if (!q)
        return;
    q->people = (struct people){task_directory(q), mta_wall(control_mta(ctx)), NAMED_AT_MOST};
    q->person = query->object;
    task_read(q, read_person, answer);
}
