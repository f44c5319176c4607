/* SPDX-License-Identifier: Apache-2.0 */
/* /live: the feed, for as long as the session lasts. */
#pragma once

#include "prog/x400-admin/http/request.h"

void proxy_live_stream(struct request *request);
