/* SPDX-License-Identifier: Apache-2.0 */
/* What a check of the store needs to know of the rows that the MTA keeps there. */
#pragma once

#include "store/store.h"

#include <stdio.h>

bool control_item_is_damaged(const struct store_item *item);
/* Prints the command that removes an entry, if there is one. */
void control_advise_on_entry(const struct store_delivery *entry, FILE *to);
