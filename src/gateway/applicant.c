/* SPDX-License-Identifier: Apache-2.0 */
/* Records whether x400d accepts this copy of the gateway, also across a restart (applicant.h). */
#include "gateway/applicant.h"

#include "base/json.h"
#include "gateway/core/admission.h"
#include "gateway/state/state.h"
#include "os/file/instance.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

enum { ANSWER_MAX = 200, BOOT_ID_MAX = 40 };
#define BOOT_ID_FORMAT "%39[0-9a-f-]"

/* The only row has the id that x400d has last admitted, or "" after a refusal, and the boot's id.
 */
static const struct state_table answer_table = {"admission", STATE_FOREVER};

/* The service's unit hides the kernel's file, and passes the id in the environment instead. The
 * time of the boot would not do, because it changes with each step of the clock. */
static const char *boot_id(char id[static BOOT_ID_MAX])
{
    const char *given = getenv("X400_BOOT_ID");
    FILE *file = given ? NULL : fopen("/proc/sys/kernel/random/boot_id", "re");
    const bool is_known = given ? sscanf(given, BOOT_ID_FORMAT, id) == 1
                                : file && fscanf(file, BOOT_ID_FORMAT, id) == 1;

    if (file)
        fclose(file);
    return is_known ? id : "";
}

/* Returns NULL if x400d has never answered. */
static json_t *load_answer(const struct applicant *a)
{
    struct arena arena;
    struct slice value;
    json_t *answer = NULL;

    arena_init(&arena, PIECE);
    if (state_get(a->gateway->state, &answer_table, SLICE_NONE, &arena, &value) == X4_OK)
        answer = x4_json_parse(value);
    arena_free(&arena);
    return answer;
}

/* A failure is logged by the database, and only affects a later start without x400d. */
static void save_answer(const struct applicant *a, const char *admitted_id)
{
    char value[ANSWER_MAX], boot[BOOT_ID_MAX];

    snprintf(value, sizeof(value), "{\"admitted\": \"%s\", \"boot\": \"%s\"}", admitted_id,
             boot_id(boot));
    state_put(a->gateway->state, &answer_table, SLICE_NONE, slice_str(value));
}

static bool was_admitted_since_boot(const struct applicant *a, const json_t *answer)
{
    char boot[BOOT_ID_MAX];

    return x4_json_text_is(answer, "admitted", x4_json_text_or(a->instance, "id", "none")) &&
           x4_json_text_is(answer, "boot", boot_id(boot));
}

static void log_once(struct applicant *a, const char *reason)
{
    struct why why;

    why_set(&why, X4_OK, "%s", reason);
    if (strcmp(why.text, a->logged.text) != 0)
        GATEWAY_EVENT(a->gateway, EVENT_GATEWAY_NOT_ADMITTED, EV_STR("detail", reason));
    a->logged = why;
}

void applicant_begin(struct applicant *a, const struct gateway *g)
{
    *a = (struct applicant){g, instance_describe(conf_str(&g->node, "state"), ".instance")};
}

void applicant_admit(struct applicant *a)
{
    if (!a->is_saved_as_admitted)
        save_answer(a, x4_json_text_or(a->instance, "id", ""));
    a->is_saved_as_admitted = true;
    a->logged = (struct why){""};
    *a->gateway->admission = ADMISSION_GRANTED;
}

void applicant_refuse(struct applicant *a, const char *reason)
{
    if (atomic_exchange(a->gateway->admission, ADMISSION_REFUSED) != ADMISSION_REFUSED)
        save_answer(a, "");
    a->is_saved_as_admitted = false;
    log_once(a, reason);
}

void applicant_continue_unanswered(struct applicant *a)
{
    json_t *answer;

    if (*a->gateway->admission != ADMISSION_UNKNOWN)
        return;
    answer = load_answer(a);
    if (!answer || was_admitted_since_boot(a, answer))
        *a->gateway->admission = ADMISSION_GRANTED;
    else
        log_once(a, "x400d has yet to confirm that no other copy of the gateway is in service");
    json_decref(answer);
}
