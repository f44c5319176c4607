/* SPDX-License-Identifier: Apache-2.0 */
/* A view that fills the terminal and is drawn line by line. The terminal is left as it was
 * found, even if a signal ends the program. */
#pragma once

#include <stdbool.h>

/* False: standard input or output is no terminal that can do it. Lines are then simply printed. */
bool screen_open(void);
void screen_close(void);

/* Begins a picture; returns how many lines fit. */
int screen_begin(void);
int screen_columns(void);
enum screen_style { SCREEN_PLAIN, SCREEN_BOLD, SCREEN_TITLES };
/* The next line, cut at the edge. Control characters are shown as '?'. */
void screen_line(enum screen_style style, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void screen_end(void);
/* Waits for a key, or until the picture must be drawn again. 0: no key; EOF: the terminal is gone.
 */
int screen_key(int timeout_ms);

/* Octets of the text that fit into *room columns; that is lowered by what they take. */
int screen_fit(const char *text, int *columns_left);
