/* SPDX-License-Identifier: Apache-2.0 */
/* The rules that apply only to SWIM gateways, and the details of the alert for a failing target. */
#include "conf/directory/index/swim.h"
#include "management/attention/rules/rules.h"
#include "management/common/context.h"
#include "mta/queue/lanes.h"

/* With default-kind=queue, the gateway refuses some of RabbitMQ's addresses, which all begin with a
 * slash. The address of a source does not show whether it is a queue or a stream. */
static bool may_be_refused_as_queue(const struct conf_object *gateway)
{
    for (size_t i = 0; i < conf_count(gateway, "sources"); i++) {
        if (*conf_item(gateway, "sources", i) == '/')
            return true;
    }
    for (size_t i = 0; i < conf_count(gateway, "targets"); i++) {
        const char *address = conf_swim_target_address(conf_item(gateway, "targets", i));
        const bool is_exchange = slice_has_prefix(slice_str(address), "/exchange/") ||
                                 slice_has_prefix(slice_str(address), "/topic/");

        if (is_exchange && conf_swim_kind(gateway, address) != CONF_SWIM_TOPIC)
            return true;
    }
    return false;
}

bool swim_lacks_address_kinds(const struct subject *s, struct finding *f)
{
    const struct conf_object *gateway = directory_find(mta_directory(control_mta(s->c)),
                                                       x4_json_text_or(s->gateway, "gateway", ""));
    const char *subscription = "";

    if (!gateway || gateway->class_->id != CONF_SWIM_GATEWAY || gateway_is_disabled(s, s->gateway))
        return false;
    if (conf_enum(gateway, "default-kind") != CONF_SWIM_UNSPECIFIED)
        return false;
    if (!conf_is_set(gateway, "subscription-name"))
        subscription =
            TEXT(" subscription-name=x400swim-%s", conf_str(gateway, "default-originator"));
    f->object = TEXT("%s", gateway->dn);
    f->headline = TEXT("The addresses of the gateway %s are not marked as queues or topics",
                       conf_dn_leaf(gateway->dn));
    if (may_be_refused_as_queue(gateway)) {
        f->text =
            "RabbitMQ can lose messages at exchanges, topics and streams. First replace each such "
            "source with a durable classic or quorum queue, and add each target that is an "
            "exchange or a topic to the gateway's topics. Only then set default-kind=queue on the "
            "gateway, because it would otherwise refuse these addresses";
        return true;
    }
    f->text = "The broker may discard mail for a mistyped target, and messages that are published "
              "to a topic while the gateway is stopped. Set default-kind=queue on the gateway. In "
              "the same command, add topics+=ADDRESS for each target or source that is a topic";
    if (subscription)
        offer(f, "command",
              TEXT("x400ctl set '%s' default-kind=queue%s", gateway->dn, subscription));
    return true;
}

const char *swim_standby(const json_t *gateway)
{
    if (x4_json_text_is(gateway, "state", "stopped"))
        return NULL;
    return x4_json_text(json_object_get(gateway, "other-side"), "standby");
}

bool swim_uses_standby(const struct subject *s, struct finding *f)
{
    const char *standby = swim_standby(s->gateway);
    const char *name = x4_json_text_or(s->gateway, "name", "");

    if (!standby || gateway_is_disabled(s, s->gateway))
        return false;
    f->object = TEXT("%s", x4_json_text_or(s->gateway, "gateway", ""));
    f->fault = gateway_fault_key(s, x4_json_text(s->gateway, "connector"), STANDBY_OBJECT);
    f->headline = TEXT("The gateway %s uses a standby broker", name);
    f->text = f->summary = TEXT(
        "The gateway %s uses the standby broker %s. Check the primary broker. To return to it, "
        "restart the gateway",
        name, standby);
    offer(f, "gateway", NULL);
    return true;
}

/* The object of a target's fault is "target ADDRESS". */
static struct mta_lane_backlog backlog_of_fault(const struct subject *s,
                                                const struct mta_queue *queue)
{
    static const char prefix[] = "target ";
    const char *object = s->gateway_fault.object;

    if (!queue->lanes || !slice_has_prefix(slice_str(object), prefix))
        return (struct mta_lane_backlog){0};
    return mta_lane_backlog(queue, object + strlen(prefix));
}

/* Only the first message is tried, so x400d cannot know whether the others would fail too. */
void swim_describe_backlog(const struct subject *s, struct finding *f,
                           const struct mta_queue *queue)
{
    const struct mta_lane_backlog backlog = backlog_of_fault(s, queue);

    if (!mta_is_home(queue)) { /* The items are in the memory of another node. */
        f->text =
            TEXT("%s. If only one message fails, find it with x400ctl queue list --connector '%s' "
                 "--state deferred, and let the others pass with x400ctl queue hold ITEM",
                 f->text, conf_dn_leaf(queue->dn));
    } else if (backlog.failed) {
        const long long id = backlog.failed->id;

        f->text = TEXT(
            "%s. %zu %s queued for this target. If only item %lld fails, set it aside with "
            "x400ctl queue hold %lld, or bounce it with x400ctl queue return %lld",
            f->text, backlog.count, backlog.count == 1 ? "message is" : "messages are", id, id, id);
    }
    f->summary = f->text;
}
