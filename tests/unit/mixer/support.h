/* SPDX-License-Identifier: Apache-2.0 */
/* The vectors of tests/vectors/mixer, loaded and compared as its README says. */
#pragma once

#include "rig.h"

#include <jansson.h>
#include <setjmp.h>

#include <cmocka.h>

/* A test whose *state is a new rig. */
#define RIG_TEST(function) cmocka_unit_test_setup_teardown(function, rig_setup, rig_teardown)
int rig_setup(void **state);
int rig_teardown(void **state);

json_t *vector_load(const char *name); /* "in-01-plain"; freed by rig_teardown() */
/* path: "expected/p1/originator". NULL: not there. */
json_t *vector_at(json_t *value, const char *path);
const char *vector_text(json_t *value, const char *path);

struct smtp_envelope *vector_envelope(struct rig *rig, json_t *smtp);
struct mts_apdu *vector_message(struct rig *rig, json_t *p1);

/* Convert what is given, and compare: the P1 envelope of the first APDU, if one is expected; */
void vector_to_x400(struct rig *rig, json_t *vector);
/* all transactions and their messages. */
void vector_to_internet(struct rig *rig, json_t *vector);
void expect_transactions(struct rig *rig, json_t *vector);

void expect_name(struct rig *rig, const struct or_name *got, const char *expected);
void expect_text(struct slice got, const char *expected); /* NULL: absent */
void expect_within(struct slice got, const char *part);
