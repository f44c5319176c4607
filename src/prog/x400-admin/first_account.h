/* SPDX-License-Identifier: Apache-2.0 */
/* --first-account, --password and --remove-totp, with the rights of who runs them. */
#pragma once

#include "prog/x400-admin/console.h"

/* Both read the password from the terminal or standard input, and print the outcome. */
int first_account_make(struct console *console, const char *name);
int first_account_set_password(struct console *console, const char *name);

int first_account_remove_totp(struct console *console, const char *name);
