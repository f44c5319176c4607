/* SPDX-License-Identifier: Apache-2.0 */
/* Answers in JSON that are printed element by element while the client reads them. A list can be as
 * long as the directory, and to build it as a whole would hold up the event loop. One function
 * answers with a list of all configuration objects of a class. */
#pragma once

#include "management/common/common.h"

/* Appends an element of a list, and takes its reference. *any says whether one has been printed. */
void control_print(json_t *element, bool *any, struct buf *out);
/* For an answer that is a JSON object and begins with a list: closes the list, appends these
 * further members, and closes the object. */
void control_print_rest(const json_t *members, struct buf *out);
/* Returns the list element that shows a configuration object, JSON null to leave the object out, or
 * NULL if memory is short. */
typedef json_t *control_element_fn(struct control *c, const struct conf_object *object,
                                   const json_t *data);
/* Replies with a list of all configuration objects of a class. data is passed to element(), and may
 * be NULL. */
void control_list_objects(struct control *c, enum conf_class_id id, control_element_fn *element,
                          json_t *data, struct admin_reply *reply);
