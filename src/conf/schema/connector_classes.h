/* SPDX-License-Identifier: Apache-2.0 */
/* Schema classes for connector kinds other than X.400, one row for each:
 *
 *     X(class name, container of its objects below cn=Configuration, one-line description,
 *       its own attributes as in schema.c...)
 *
 * All have the id CONF_CONNECTOR, so that queues, routes, the API and x400ctl treat them alike. The
 * common attributes in schema_connectors.inc are appended to their own. For an example, see
 * docs/internals/new-connector.md. The classes are defined here rather than with the connector
 * code, because programs without connectors also use the schema. */
#pragma once

#define CONF_CONNECTOR_CLASSES(X)
