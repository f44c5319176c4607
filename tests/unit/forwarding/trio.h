/* SPDX-License-Identifier: Apache-2.0 */
/* Three nodes, ex0 to ex2, with their APIs, over a database in memory and under virtual time. Node
 * N has the address from which connector cN calls, so it is its home. No peer answers. */
#pragma once

#include "api/forwarding/forwarding.h"
#include "connector/kinds.h"
#include "management/control.h"
#include "memory_store/shared.h"

#define SITE      "/o=Net/ou=Site"
#define CONNECTOR SITE "/cn=Configuration/cn=Connections/cn=c"
#define MAILBOX   SITE "/cn=Recipients/cn=ann"

enum { NODES = 3 };
extern struct node {
    char name[16], socket[64];
    struct io *io;
    struct log *log;
    struct store *store;
    struct mta *mta;
    struct connectors *connectors;
    struct control *control;
    struct admin *admin;
    struct forwarding *forwarding;
    bool is_slow;       /* its commits wait */
    bool holds_fetches; /* so do its reads, and all completions */
} nodes[NODES];

extern const char trio_site[]; /* the configuration, in YAML */

int trio_start(void **state);
/* Only ex0, with a store of its own on disk. */
int trio_start_alone(void **state);
int trio_end(void **state);
void trio_stop(int node);
void trio_restart(int node); /* No time passes. */
/* Another process of that name joins, and leaves at once. */
void trio_fail_to_start(int node);
void trio_fault(int node, unsigned faults);
void trio_advance(int64_t ms);
void trio_run_timers(void); /* those that are due, and nothing of the stores */
int64_t trio_time(void);

/* Texts and answers live until trio_end(). In a body, ' stands for ". */
extern struct arena trio_texts;
#define TEXT(...) arena_printf(&trio_texts, __VA_ARGS__)
extern const char *trio_role; /* of the next request, which is then otto's */
extern const char *trio_key;  /* its Idempotency-Key */
int trio_begin(int node, const char *request, const char *body);
/* Lets time pass until it is answered, with this status. What is not JSON comes as a string. */
json_t *trio_finish(int begun, int status);
extern bool trio_incomplete; /* was that answer marked so? */

/* Of the answers that nodes give each other: */
extern bool trio_answers_fail; /* the store refuses them */
extern size_t trio_longest_answer;
