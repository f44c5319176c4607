/* SPDX-License-Identifier: Apache-2.0 */
/* Encodes a prepared form (form.h) as submissions for the MTA's API, one for each copy. */
#include "ua/form.h"

#include "base/error.h"
#include "base/json.h"
#include "ipm/open/open.h"
#include "ipm/write/write.h"

#include <assert.h>

static json_t *recipient_at(const struct ua_form *f, const char *field, size_t i)
{
    return json_array_get(json_object_get(f->json, field), i);
}

static size_t open_copies(const struct ua_form *f)
{
    return recipient_at(f, "to", 0) || recipient_at(f, "cc", 0) ? 1 : 0;
}

size_t ua_form_copies(const struct ua_form *f)
{
    return open_copies(f) + json_array_size(json_object_get(f->json, "bcc"));
}

const char *ua_form_bcc_recipient(const struct ua_form *f, size_t copy)
{
    return copy < open_copies(f) ? NULL
                                 : ua_form_address(recipient_at(f, "bcc", copy - open_copies(f)));
}

/* A probe requests a delivery report by default, because the report is its only purpose. x400d
 * recognises a repeated submission by its octets, so the order of the members must not change
 * between releases. */
json_t *ua_form_envelope(const struct ua_form *f, size_t copy)
{
    const char *report = x4_json_text_or(
        f->json, "report", x4_json_flag(f->json, "probe") ? "delivery" : "non-delivery");
    json_t *list = json_array();
    json_t *envelope;

    if (copy < open_copies(f)) {
        json_array_extend(list, json_object_get(f->json, "to"));
        json_array_extend(list, json_object_get(f->json, "cc"));
    } else {
        json_array_append(list, recipient_at(f, "bcc", copy - open_copies(f)));
    }
    JSON_FOR_AT(i, r, list)
        json_array_set_new(list, i,
                           json_pack("{s:s, s:s, s:s*}", "address", ua_form_address(r), "report",
                                     report, "alternate", x4_json_text(r, "alternate")));
    envelope = json_pack("{s:s, s:o, s:s*, s:O*, s:s*}", "originator", f->originator, "recipients",
                         list, "priority", x4_json_text(f->json, "priority"), "deferred-until-ms",
                         json_object_get(f->json, "deferred-until-ms"), "security-label-field",
                         x4_json_text(f->json, "security-label-field"));
    json_object_update(envelope, json_object_get(f->json, "envelope"));
    return envelope;
}

/* Relaying MTAs use the envelope to decide whether the recipient can read the content. */
static json_t *information_types(const struct ipm_source *content)
{
    struct ipm_information_types types = {.count = 0};
    json_t *list = json_array();
    struct arena arena;

    arena_init(&arena, UA_ARENA_MAX);
    if (ipm_information_types(content, &arena, &types) != X4_OK)
        types.count = 0;
    for (size_t i = 0; i < types.count; i++)
        json_array_append_new(list, json_string(types.names[i]));
    arena_free(&arena);
    return list;
}

int ua_form_content(const struct ua_form *f, size_t copy, json_t *envelope, struct arena *arena,
                    struct ipm_source *content)
{
    static const char *const priorities[] = {
        [MTS_NORMAL] = "normal", [MTS_NON_URGENT] = "non-urgent", [MTS_URGENT] = "urgent"};
    struct ipm_message m = f->message;
    struct ipm_written written;
    json_t *types;
    int error;

    assert(m.originator && copy < ua_form_copies(f));
    if (m.part_count && m.parts->kind == IPM_PART_INTERCHANGE) {
        const char *body_type;

        error = edim_write(&m, arena, content, &body_type);
        types = json_pack("{s:s, s:[s]}", "content-type", "edi", "encoded-information-types",
                          body_type);
        return json_object_update_missing_new(envelope, types) ? X4_ENOMEM : error;
    }
    if (copy < open_copies(f))
        m.bcc = (struct ipm_people){NULL, 0};
    else
        m.bcc = (struct ipm_people){&m.bcc.items[copy - open_copies(f)], 1};
    error = ipm_write(&m, arena, &written);
    if (error)
        return error;
    *content = written.content;
    /* x400d ignores "composed". But x400drop may repeat a submission that an earlier release has
     * begun, and its idempotency key is valid only for the same octets. */
    types = json_pack("{s:s, s:s*, s:b, s:o}", "content-type",
                      ipm_content_type(&m) == IPM_CONTENT_P22 ? "p22" : "p2", "priority",
                      m.ats ? priorities[ats_priorities[m.ats->priority].transfer] : NULL,
                      "composed", true, "encoded-information-types", information_types(content));
    return json_object_update_missing_new(envelope, types) ? X4_ENOMEM : X4_OK;
}

/* The content is composed for a probe too, because a probe states the length and the types of the
 * message that it stands for. */
int ua_form_write(const struct ua_form *f, size_t copy, struct buf *out)
{
    json_t *envelope = ua_form_envelope(f, copy);
    struct ipm_source content;
    struct arena arena;
    int error;

    arena_init(&arena, UA_ARENA_MAX);
    error = ua_form_content(f, copy, envelope, &arena, &content);
    if (!error)
        error = ua_envelope_line(envelope, (int64_t)content.len, out);
    if (!error && !x4_json_flag(f->json, "probe"))
        error = ipm_source_append(&content, out);
    arena_free(&arena);
    json_decref(envelope);
    return error;
}
