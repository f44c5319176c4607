/* SPDX-License-Identifier: Apache-2.0 */
/* Paths and file names, passed by value so that nobody has to free them. */
#pragma once

/* The longest path consists of a partner, one of its folders and a file name. */
struct path {
    char text[512];
};

struct path path_of(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Makes an untrusted name safe for file systems, shells and careless scripts. The result has 1 to
 * 128 letters, digits, '.', '-' and '_', and begins with neither '.' nor '-'. */
struct path safe_name(const char *name);
/* Compares without regard to case. Returns false if ending is NULL. */
bool name_ends_in(const char *name, const char *ending);
/* Whether the name is hidden, or is one that programs use while they write a file. */
bool name_is_temporary(const char *name);
/* Returns an identifier of 16 letters and digits. Identifiers cannot be guessed, and sort by their
 * time of creation. */
struct path new_id(void);
enum { ID_LENGTH = 16 };
bool is_id(const char *text);
