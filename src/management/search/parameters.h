/* SPDX-License-Identifier: Apache-2.0 */
/* What a request says about its search: filter, page and order. */
#pragma once

#include "management/search/search.h"

/* For search_new(). False after an error reply that points at the wrong term. */
bool search_read_filter(struct search *s, const char *text, struct admin_reply *reply);
