/* SPDX-License-Identifier: Apache-2.0 */
/* The gateway of tests/interop/aftn, with its memos in memory. Whatever it converts is checked: a
 * second conversion gives the same, and all that comes out can be written and read. A fault ends
 * the process. */
#pragma once

#include "aviation/aftn/message.h"
#include "aviation/mtcu/mtcu.h"

#define NOW_MS          INT64_C(1797590107000) /* 261218103507Z */
#define MUST(condition) ((condition) ? (void)0 : fixture_fail(#condition, __FILE__, __LINE__))
[[noreturn]] void fixture_fail(const char *condition, const char *file, int line);

enum { FIXTURE_MEMOS = 200 };

struct fixture {
    struct mtcu mtcu;
    struct mtcu_memo memos[FIXTURE_MEMOS];
    size_t memo_count;
    int64_t now_ms;
};

/* Everything is in this arena, which fixture_clear() prepares and empties. */
extern struct arena arena;
extern const char vectors[];
void fixture_clear(void);

struct fixture *fixture_new(void);
struct slice vector_file(const char *name);
struct slice written(struct aftn_message message, unsigned number);
struct mtcu_result to_amhs(struct fixture *f, const struct aftn_message *message);
struct mtcu_result to_aftn(struct fixture *f, struct slice apdu);
