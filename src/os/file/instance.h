/* SPDX-License-Identifier: Apache-2.0 */
/* Identifies a companion service's directory to x400d, which serves only one copy of each service
 * (management/gateways/instances.c).
 *
 * The identity is the inode number and creation time of an empty file. Every copy of the file gets
 * new ones, but they stay the same when the disk is replicated or moves to another host. An
 * operator gives a refused copy a new identity by deleting the file. */
#pragma once

#include <jansson.h>

/* Returns the API type ServiceInstance, or NULL after a failure. Call it once in each run.
 * `marker` is the path of the file within the directory, and is created if it is missing. */
json_t *instance_describe(const char *directory, const char *marker);
