/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the targets and sources of a SWIM gateway (swim.h). */
#include "conf/directory/index/swim.h"

#include <string.h>
#include <strings.h>

struct slice conf_swim_target_prefix(const char *row)
{
    return (struct slice){(const uint8_t *)row, strcspn(row, ";")};
}

const char *conf_swim_target_address(const char *row)
{
    const char *separator = strchr(row, ';');

    return separator ? separator + 1 : "";
}

const char *conf_swim_target(const struct conf_object *gateway, const char *letters)
{
    const size_t count = conf_count(gateway, "targets");
    const char *best = NULL;
    size_t best_length = 0;

    for (size_t i = 0; i < count; i++) {
        const char *row = conf_item(gateway, "targets", i);
        const size_t length = *row == '*' ? 0 : conf_swim_target_prefix(row).len;

        if (strncmp(row, letters, length) != 0)
            continue;
        if (!best || length > best_length) {
            best = row;
            best_length = length;
        }
    }
    return best ? conf_swim_target_address(best) : NULL;
}

/* ActiveMQ Classic and Solace mark topics in this way. Solace ignores case. */
enum conf_swim_kind conf_swim_implied_kind(const char *address)
{
    const bool is_topic = strncasecmp(address, "topic://", strlen("topic://")) == 0 ||
                          strncasecmp(address, "dsub://", strlen("dsub://")) == 0;

    return is_topic ? CONF_SWIM_TOPIC : CONF_SWIM_QUEUE;
}

enum conf_swim_kind conf_swim_kind(const struct conf_object *gateway, const char *address)
{
    for (size_t i = 0; i < conf_count(gateway, "topics"); i++) {
        if (strcmp(conf_item(gateway, "topics", i), address) == 0)
            return CONF_SWIM_TOPIC;
    }
    if (conf_enum(gateway, "default-kind") == CONF_SWIM_UNSPECIFIED)
        return CONF_SWIM_UNSPECIFIED;
    return conf_swim_implied_kind(address);
}
