/* SPDX-License-Identifier: Apache-2.0 */
/* Detects that a path no longer leads to the directory or socket that a program is using, because
 * it was mounted over, unmounted, moved or replaced. We call such a path "displaced". Open files
 * keep working in all of these cases, so a program would otherwise put mail where nobody sees it.
 * docs/guide/troubleshooting.md says what the operator does.
 *
 * Any thread may call these functions. A NULL watch is always in place. */
#pragma once

enum path_state {
    PATH_IN_PLACE,
    PATH_MISSING,
    PATH_REPLACED, /* includes being mounted over */
    PATH_UNMOUNTED,
};

struct path_watch;

/* Creates a watch for the current target of the path. Returns NULL and sets errno on failure. */
struct path_watch *path_watch_new(const char *path);
/* Like path_watch_new(), and starts a thread that calls path_watch_check() once a second. */
struct path_watch *path_watch_start(const char *path);
/* Releases the watch, without waiting for a blocked check to finish. */
void path_watch_free(struct path_watch **watch);

/* Usually takes two system calls, and can block on a hung file system. */
enum path_state path_watch_check(struct path_watch *watch);
/* Returns the result of the last check. It never blocks, so an event loop may call it. */
enum path_state path_watch_state(const struct path_watch *watch);

/* Resets the watch to the current target of the path. Returns false and sets errno on failure. */
bool path_watch_follow(struct path_watch *watch);
/* Whether the original directory, wherever it is now, still contains regular files. */
bool path_watch_original_has_files(struct path_watch *watch);

const char *path_watch_path(const struct path_watch *watch);
/* Completes a sentence that begins with the path, as in "has been unmounted". */
const char *path_state_text(enum path_state state);
