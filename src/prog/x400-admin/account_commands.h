/* SPDX-License-Identifier: Apache-2.0 */
/* --first-account, --password and --remove-totp, with the rights of who runs them. */
#pragma once

#include "prog/x400-admin/common/common.h"

/* Both read the password from the terminal or standard input, and print the outcome. */
int account_make_first(struct console *console, const char *name);
int account_set_password(struct console *console, const char *name);

int account_remove_totp(struct console *console, const char *name);
