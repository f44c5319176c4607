/* SPDX-License-Identifier: Apache-2.0 */
/* A full-screen terminal view that is drawn line by line, with single-key input. The terminal is
 * restored on exit, even if a signal ends the program. */
#pragma once

/* Takes over the terminal. Returns false if standard input or output is not a capable terminal;
 * screen_line() then simply prints its lines. */
bool screen_open(void);
void screen_close(void);

/* Begins to redraw the screen, and returns how many lines fit. */
int screen_begin(void);
int screen_columns(void);
enum screen_style { SCREEN_PLAIN, SCREEN_BOLD, SCREEN_TITLES };
/* Draws the next line, cut off at the right edge. Control characters are shown as '?'. */
void screen_line(enum screen_style style, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void screen_end(void);
/* Waits for a key, until the timeout or until the window is resized. Returns the key, 0 if none was
 * pressed, or EOF if the terminal is gone. */
int screen_key(int timeout_ms);

/* Returns how many bytes of the text fit into *columns_left columns, and subtracts their width from
 * *columns_left. */
int screen_fit(const char *text, int *columns_left);
