/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that an administrator runs by hand to set up, test and operate x400drop. */
#pragma once

#include "prog/x400drop/search/search.h"

#define REMOTE_CONFIG SYSCONFDIR "/x400drop/drop.yaml"

/* The options of the command "setup". Those that were not given are NULL. */
struct setup {
    const char *server, *mailbox, *folders, *tls, *trust_anchors;
    const char *t_selector, *s_selector, *p_selector;
    const char **partners; /* each is NAME:ADDRESS */
    size_t partner_count;
};

/* Asks for a new password, and sets it at the provider and in the password file. */
int change_password(struct drop *d);
/* Creates or updates the configuration and the password file for a provider, and tests them. */
int setup_run(struct drop *d, const struct setup *s, const char *file);
/* Applies the options to the tree of a configuration file, which may be empty. */
int setup_apply_options(struct drop *d, const struct setup *s, json_t *settings);
/* Implements -t: tests the mailbox and the partners' addresses, and prints the result. */
int test_configuration(struct drop *d);
/* Moves the folders that x400-backup has extracted below this top folder into place. */
int restore_state(struct drop *d, const char *directory);

enum query_command { QUERY_FIND, QUERY_RESEND, QUERY_WITHDRAW };
#define QUERY_COMMANDS "find|resend|withdraw"
/* Their exit statuses, in addition to those of a daemon. */
enum { EXIT_NO_MATCH = 3, EXIT_UNCONFIRMED = 4 };

/* The options of the commands that begin with a search. */
struct query {
    enum query_command command;
    struct criteria criteria;
    const char *since, *until;
    bool json, csv, yes;
};

bool query_has_criteria(const struct query *query);
/* These print their own errors, and return the exit status. */
int query_run(struct drop *d, struct query *query);
int resend_matches(struct drop *d, const struct criteria *criteria, const struct matches *matches);
int withdraw_matches(struct drop *d, const struct matches *matches);
/* Prints "PARTNER: FILE (ID) TEXT". */
void print_outcome(FILE *to, const struct match *match, const char *text);
