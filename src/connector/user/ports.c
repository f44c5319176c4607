/* SPDX-License-Identifier: Apache-2.0 */
/* The ports that serve the operations of P3 and P7. They are opened in this order. */
#include "connector/user/delivery/delivery.h"
#include "connector/user/retrieval/retrieval.h"
#include "connector/user/submission/submission.h"
#include "connector/user/user.h"

const struct user_port *const user_ports[] = {
    &user_password_port, &user_submission_port, &user_register_port,
    &user_delivery_port, &user_retrieval_port,  NULL,
};
