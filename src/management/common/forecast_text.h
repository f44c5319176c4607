/* SPDX-License-Identifier: Apache-2.0 */
/* Describes where a message would end up, for route queries and the preview of mail rules. */
#pragma once

#include "mta/forecast/forecast.h"

/* Returns the API type Forecast, or NULL if out of memory. */
json_t *forecast_json(const struct directory *directory, const struct mta_forecast *forecast,
                      struct arena *arena);
/* Returns the name of a local recipient, or else its address. Never NULL. */
const char *forecast_end_name(const struct directory *directory, const struct mta_forecast_end *end,
                              struct arena *arena);
