/* SPDX-License-Identifier: Apache-2.0 */
/* The classes of the kinds of connector other than X.400, one row for each:
 *
 *     X(name of the class, container of its objects below cn=Configuration, one line of text,
 *       its own attributes as in schema.c...)
 *
 * They all have the id CONF_CONNECTOR, so that queues, routes, the API and x400ctl treat them
 * alike, and after their own attributes those of schema_connectors.inc. HACKING.md has
 * an example. The schema lists them, and not the kinds themselves, because programs that contain no
 * connector read it too. */
#pragma once

#define CONF_CONNECTOR_CLASSES(X)
