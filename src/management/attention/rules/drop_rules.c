/* SPDX-License-Identifier: Apache-2.0 */
/* The rules about drop folders. x400drop applies its own grace period before it reports a fault. */
#include "management/attention/rules/rules.h"

#include "base/service_fault.h"
#include "management/common/context.h"

static bool is_about_disk_of_store(const struct subject *s, const struct service_fault *fault)
{
    const int64_t device = x4_json_int(s->drop, "device");

    return fault->cause == FAULT_DISK_LOW && device != 0 && device == s->c->p.store_device;
}

static const char *key_of(const struct subject *s, const char *dn,
                          const struct service_fault *fault)
{
    const struct fault_kind *kind = &fault_kinds[fault->cause];
    const char *object = fault->object ? fault->object : "";

    if ((kind->flags & FAULT_OF_FOLDER) && strcmp(object, FAULT_OF_OTHER_FOLDERS) != 0)
        return TEXT("folder %s %s", object, dn);
    return TEXT("folders %s %s %s", kind->name, object, dn);
}

static bool stops_mail(const json_t *fault)
{
    return fault_kinds[service_fault_from_json(fault).cause].effect != EFFECT_NEEDS_REVIEW;
}

static bool describe(const struct subject *s, struct finding *f)
{
    const struct service_fault fault = service_fault_from_json(s->drop_fault);
    const struct fault_kind *kind = &fault_kinds[fault.cause];
    const char *dn = x4_json_text_or(s->drop, "object", "");
    json_t *command = fault_command(fault.cause, x4_json_text_or(s->drop, "unit", ""));

    f->object = TEXT("%s", dn);
    f->fault = key_of(s, dn, &fault);
    f->grown_ms = fault.newest_ms;
    if (fault.object) {
        f->part = TEXT("%s:%s:", kind->name, fault.object);
        f->headline =
            TEXT("The drop folders of %s %s (%s)", conf_dn_leaf(dn), kind->headline, fault.object);
    } else {
        f->part = kind->name;
        f->headline = TEXT("The drop folders of %s %s", conf_dn_leaf(dn), kind->headline);
    }
    if (kind->advice)
        f->text = TEXT("Mailbox %s: %s. %s", conf_dn_leaf(dn), fault.text, kind->advice);
    else
        f->text = TEXT("Mailbox %s: %s", conf_dn_leaf(dn), fault.text);
    if (fault.cause == FAULT_MAILBOX_STORE)
        f->causes[0] = "store";
    /* x400d watches the same disk, and either program may be the first to find it low. */
    if (is_about_disk_of_store(s, &fault)) {
        f->fault = DISK_FAULT;
        f->causes[0] = STORE_FAULT;
    }
    if (command)
        offer(f, "command", TEXT("%s", json_string_value(command)));
    json_decref(command);
    return true;
}

bool drop_is_silent(const struct subject *s, struct finding *f)
{
    const char *dn = x4_json_text_or(s->drop, "object", "");

    if (!x4_json_flag(s->drop, "missed"))
        return false;
    f->object = TEXT("%s", dn);
    f->headline = TEXT("The drop folders of %s are stopped", conf_dn_leaf(dn));
    f->text = TEXT("Mailbox %s: %s is not running, or cannot reach x400d", conf_dn_leaf(dn),
                   x4_json_text_or(s->drop, "program", ""));
    offer(f, "command", TEXT("systemctl status %s", x4_json_text_or(s->drop, "unit", "")));
    return true;
}

bool drop_is_stopped(const struct subject *s, struct finding *f)
{
    return stops_mail(s->drop_fault) && describe(s, f);
}

bool drop_has_warning(const struct subject *s, struct finding *f)
{
    return !stops_mail(s->drop_fault) && describe(s, f);
}

const char *drop_fault_of_mailbox(const struct subject *s, const char *dn)
{
    JSON_FOR(drop, s->drops) {
        if (!x4_json_text_is(drop, "object", dn))
            continue;
        JSON_FOR(json, json_object_get(drop, "faults")) {
            const struct service_fault fault = service_fault_from_json(json);

            if (stops_mail(json) && fault.direction != FAULT_INBOUND)
                return key_of(s, dn, &fault);
        }
    }
    return NULL;
}
