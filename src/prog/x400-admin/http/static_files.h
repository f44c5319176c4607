/* SPDX-License-Identifier: Apache-2.0 */
/* The files of the page. */
#pragma once

#include "prog/x400-admin/http/request.h"

/* A path that names no file is one of the page's own, and gets index.html. */
void page_serve(struct request *request);
