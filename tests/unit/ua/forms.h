/* SPDX-License-Identifier: Apache-2.0 */
/* What the tests of ua/ share: JSON in which ' stands for ", and forms that Ann fills in. */
#pragma once

#include "../ipm/sources.h"
#include "base/json.h"
#include "ua/form.h"

#define NOW_MS INT64_C(1797613260000) /* 261218170100Z */
#define ANN    "/S=Ann/ADMD=X/C=GB/"
#define BOB    "/S=Bob/ADMD=X/C=GB/"
#define EVE    "/S=Eve/ADMD=X/C=GB/"
#define TO_BOB "'to':['" BOB "']"

static inline json_t *json_of(const char *text)
{
    char *copy = arena_str(&arena, slice_str(text));
    json_t *json;

    for (char *quote = copy; (quote = strchr(quote, '\'')) != NULL;)
        *quote = '"';
    json = x4_json_parse(slice_str(copy));
    assert_non_null(json);
    return json;
}

/* An object may have further members. One that is expected as null must be absent. */
static inline bool matches(const json_t *found, json_t *expected)
{
    bool all = found && json_typeof(found) == json_typeof(expected) &&
               json_array_size(found) == json_array_size(expected);
    const char *name;
    json_t *value;

    if (!json_is_object(expected) && !json_is_array(expected))
        return json_is_null(expected) ? !found : json_equal(found, expected);
    json_object_foreach(expected, name, value) all &= matches(json_object_get(found, name), value);
    for (size_t i = 0; i < json_array_size(expected); i++)
        all &= matches(json_array_get(found, i), json_array_get(expected, i));
    return all;
}

/* Takes over found. */
static inline void expect_json(json_t *found, const char *text)
{
    json_t *expected = json_of(text);

    if (!matches(found, expected))
        fail_msg("%s is not %s", json_dumps(found, JSON_ENCODE_ANY), text);
    json_decref(expected);
    json_decref(found);
}

/* The caller releases its json. */
static inline struct ua_form *form_of(const char *members, struct slice octets)
{
    struct ua_form *form = arena_alloc(&arena, sizeof(*form));

    *form = (struct ua_form){
        json_of(arena_printf(&arena, "{%s}", members)), octets, ANN, "id1", NOW_MS, NOW_MS, &arena};
    return form;
}

/* Returns the content of one copy, and checks its envelope. */
static inline struct slice submitted(const char *members, struct slice octets, size_t copy,
                                     const char *envelope)
{
    struct ua_form *form = form_of(members, octets);
    struct slice content;
    struct buf body;

    if (!ua_form_read(form))
        fail_msg("%s: %s", form->field, form->why);
    assert_true(copy < ua_form_copies(form));
    buf_init(&body, 1 << 20);
    assert_int_equal(ua_form_write(form, copy, &body), X4_OK);
    expect_json(ua_form_split(arena_keep(&arena, &body), &content), envelope);
    json_decref(form->json);
    return content;
}
