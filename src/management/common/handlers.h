/* SPDX-License-Identifier: Apache-2.0 */
/* Declares the functions that answer the API's routes. Each is defined in the room of its subject,
 * and control.c puts them into the table that the API's server calls. */
#pragma once

#include "management/common/context.h"

#define ROUTE(...)
#define CALL(method, path, right, body, answer, name, ...) admin_call_fn control_##name;
#include "api/spec/routes.inc"
