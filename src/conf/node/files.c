/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the configuration files of the companion services. */
#include "conf/node/files.h"
#include "conf/node/aftn.h"
#include "conf/node/console.h"
#include "conf/node/drop.h"
#include "conf/node/mail_gateway.h"
#include "conf/node/swim.h"

static const struct conf_file files[] = {
    {&conf_console_keys, conf_console_sections},
    {&conf_drop_keys, conf_drop_sections},
    {&conf_mail_gateway_keys},
    {&conf_aftn_node_keys},
    {&conf_swim_node_keys},
};

const struct conf_file *conf_file_of(const char *program)
{
    for (size_t i = 0; i < sizeof(files) / sizeof(*files); i++) {
        if (strcmp(files[i].keys->name, program) == 0)
            return &files[i];
    }
    return NULL;
}
