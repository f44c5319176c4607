/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses dangerous requests from the web console until the person has given the password again, so
 * that a browser which was left unattended cannot make them. x400-admin checks the password and
 * tells us the result. The refusal is made here because only x400d sees what a site file or a
 * revert would change.
 *
 * A route asks for this with CONFIRM() in its row. Four things need the password on every route:
 * the parameter "secrets", a change of an account, a new password for a mailbox, and a mail rule
 * that copies or redirects. Such a rule also needs the right to read contents. */
#include "api/server/access/access.h"
#include "api/spec/body.h"
#include "conf/directory/index/parties.h"
#include "conf/directory/rules/rules.h"

enum { DELETE_FREELY = 100 }; /* items */

/* The body can be trusted, because a job does not begin unless its selection really has the action
 * and the count that the body states. An order for mailbox entries lists them all. */
static bool deletes_many(const struct request *request)
{
    json_t *body = api_body_parse(buf_view(&request->body), NULL);
    const json_t *entries = json_object_get(body, "entries");
    const json_int_t count =
        entries ? (json_int_t)json_array_size(entries) : x4_json_int(body, "count");
    const bool deletes =
        slice_eq_nocase(slice_str(x4_json_text(body, "action")), SLICE_LIT("delete"));

    json_decref(body);
    return deletes && (count < 1 || count > DELETE_FREELY);
}

static bool ask_again(struct request *request, const char *message)
{
    admin_reply_status(&request->reply, MHD_HTTP_FORBIDDEN, "password-again", message);
    return false;
}

bool admin_confirm_request(struct request *request)
{
    static const char *const messages[] = {
        [API_CONFIRM_PASSWORDS] = "re-enter your password to export passwords",
        [API_CONFIRM_DELETING] = "re-enter your password to delete this many items",
        [API_CONFIRM_DELETING_MANY] = "re-enter your password to delete this many items",
        [API_CONFIRM_PRUNING] = "re-enter your password to delete mail from the archive",
        [API_CONFIRM_TOKEN] = "re-enter your password to create a token",
    };
    const enum api_confirm reason =
        request_flag(request, "secrets") ? API_CONFIRM_PASSWORDS : request->route->confirm;

    if (!request->reply.unconfirmed || reason == API_CONFIRM_NOTHING ||
        (reason != API_CONFIRM_PASSWORDS && request_flag(request, "dry-run")) ||
        (reason == API_CONFIRM_DELETING_MANY && !deletes_many(request)))
        return true;
    return ask_again(request, messages[reason]);
}

/* Everybody to whom a rule's target leads, through lists, contacts and forwarding. */
struct readers {
    const struct directory *directory;
    json_t *names; /* a set of DNs, and of addresses without a local object */
    bool ignores_forwarding;
    bool is_incomplete; /* out of memory */
};

static void add_reader(struct readers *r, const struct conf_object *holder, const char *item)
{
    const struct conf_object *local = conf_party_recipient(r->directory, holder, item);

    if (json_object_set_new(r->names, local ? local->dn : item, json_boolean(local)))
        r->is_incomplete = true;
}

static void add_next_readers(struct readers *r, const struct conf_object *o)
{
    if (o->class_->id == CONF_LIST) {
        for (size_t i = 0; i < conf_count(o, "members"); i++)
            add_reader(r, o, conf_item(o, "members", i));
    } else if (o->class_->id == CONF_CONTACT) {
        add_reader(r, o, conf_recipient_address(o));
    } else if (o->class_->id == CONF_MAILBOX && !r->ignores_forwarding) {
        if (conf_str(o, "deputy"))
            add_reader(r, o, conf_str(o, "deputy"));
        if (conf_str(o, "away-deputy"))
            add_reader(r, o, conf_str(o, "away-deputy"));
    }
}

/* Starts at a rule's target, or at a list of which only the members are wanted. A JSON object keeps
 * the order of insertion, so the loop also visits the names that it adds. */
static struct readers find_readers(const struct directory *directory,
                                   const struct conf_object *start)
{
    const bool is_list = start->class_->id == CONF_LIST;
    struct readers r = {
        .directory = directory, .names = json_object(), .ignores_forwarding = is_list};
    const char *name;
    json_t *is_local;

    add_reader(&r, start, is_list ? start->dn : conf_str(start, "target"));
    json_object_foreach(r.names, name, is_local)
    {
        if (json_is_true(is_local))
            add_next_readers(&r, directory_find(directory, name));
    }
    return r;
}

static bool has_new_name(const struct conf_diff *diff, struct readers before, struct readers after)
{
    bool has_new = after.is_incomplete;
    const char *name;
    json_t *is_local;

    json_object_foreach(after.names, name, is_local)
    {
        const bool is_renamed = diff->renamed && conf_dn_equal(name, diff->renamed->dn);

        has_new |= !json_object_get(before.names, is_renamed ? diff->items->before->dn : name);
    }
    return has_new;
}

static bool has_new_reader(const struct conf_diff *diff, const struct conf_object *rule)
{
    const struct readers before = find_readers(diff->before, rule);
    const struct readers after = find_readers(diff->after, rule);
    const bool has_new = has_new_name(diff, before, after);

    json_decref(before.names);
    json_decref(after.names);
    return has_new;
}

/* A removed member counts too, because the rule's term may be negated. */
static bool has_other_members(const void *ctx, const struct conf_object *list)
{
    const struct conf_diff *diff = ctx;
    const struct readers before = find_readers(diff->before, list);
    const struct readers after = find_readers(diff->after, list);
    const bool differs = has_new_name(diff, before, after) ||
                         json_object_size(before.names) != json_object_size(after.names);

    json_decref(before.names);
    json_decref(after.names);
    return differs;
}

/* Returns true if a rule that copies or redirects may now do so for other mail, or to somebody
 * else. Any administrator may rename, annotate, disable or remove such a rule. */
static bool may_disclose_more(const struct conf_diff *diff, const struct conf_object *rule)
{
    static const char *const attributes[] = {"condition", "action", "target", "position",
                                             "include-distress"};
    const struct conf_object *old =
        rule == diff->renamed ? diff->items->before : directory_find(diff->before, rule->dn);

    if (!old || (conf_bool(rule, "enabled") && !conf_bool(old, "enabled")))
        return true;
    for (size_t i = 0; i < sizeof(attributes) / sizeof(*attributes); i++) {
        if (conf_differs(old, rule, attributes[i]))
            return true;
    }
    if (!conf_bool(rule, "enabled"))
        return false;
    return has_new_reader(diff, rule) ||
           conf_rule_has_sender_list(diff->after, rule, has_other_members, diff);
}

static bool discloses_mail(const struct conf_diff *diff)
{
    for (const struct conf_object *o = NULL; (o = directory_next(diff->after, CONF_RULE, o));) {
        if (conf_rule_needs_target(o) && may_disclose_more(diff, o))
            return true;
    }
    return false;
}

bool admin_confirm_change(struct request *request, const struct admin_change *change)
{
    const bool may_disclose = (request->reply.rights & API_CONTENTS) && !request->reply.unconfirmed;
    const bool needs_contents = !may_disclose && discloses_mail(change->diff);

    if (needs_contents && !(request->reply.rights & API_CONTENTS))
        return request_deny(request, request->route->method, request->route->path,
                            "creating or changing a rule that copies or redirects mail, adding "
                            "a recipient to its target, or changing its list of senders requires "
                            "permission to read message contents");
    if (!request->reply.unconfirmed || change->dry_run)
        return true;
    if (needs_contents)
        return ask_again(request,
                         "re-enter your password to change how a rule copies or redirects mail");
    for (size_t i = 0; i < change->diff->count; i++) {
        const struct conf_diff_item *item = &change->diff->items[i];

        if (item->class_->id == CONF_ACCOUNT)
            return ask_again(request, "re-enter your password to change accounts");
        if (item->class_->id != CONF_MAILBOX || !item->after)
            continue;
        if (item->after == change->diff->renamed)
            continue;
        if (conf_diff_alters(item, "password-hash") && conf_str(item->after, "password-hash"))
            return ask_again(request, "re-enter your password to set a mailbox password");
    }
    return true;
}
