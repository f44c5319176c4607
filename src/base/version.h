/* SPDX-License-Identifier: Apache-2.0 */
/* The output of --version. Programs get it from dep_version. It is not part of the base library,
 * because every new commit would then relink all the tests. */
#pragma once

/* Returns the version, such as "1.2.0". Many commits share a development version, so the commit is
 * appended to it when it is known: "1.3.0~dev+g146c558b". */
const char *version_text(void);
/* Prints one line of two words, such as "x400d 1.2.0". */
void version_print(const char *program);
