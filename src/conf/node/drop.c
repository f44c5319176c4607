/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of x400drop's configuration file. */
#include "conf/node/drop.h"

#include "conf/node/keys.h"

#define ONE_OF(key, words, preset)                                                                 \
    {                                                                                              \
        .name = (key), .type = CONF_ENUM, .values = (words), .def = "\"" preset "\"", .unit = ""   \
    }

static const char *const forms[] = {"text", "ia5", "file", "binary", "x435", "ats", NULL};
static const char *const reports[] = {"delivery", "non-delivery", NULL};
static const char *const checks[] = {"none", "end", "edi", "counts", NULL};
static const char *const overtake_modes[] = {"none", "others", "all", NULL};
static const char *const priorities[] = {"normal", "urgent", "non-urgent", NULL};

static const struct conf_attribute top_keys[] = {
    NEEDED("mailbox", TEXT, 1000,
           "the name of a mailbox with drop-folders enabled, or the O/R address of a mailbox at a "
           "provider"),
    PATH("folders", "\"/var/spool/x400drop\""),
    KEY("control", PATH, 1, 107, "\"/run/x400d/control\"", ""),
    KEY("settle", INT, 0, 3600, "2", "s"),
    KEY("settle-unseen", INT, 0, 86400, "60", "s"),
    KEY("size-limit", INT, 1, 2000, "1024", "MiB"),
    ONE_OF("overtake", overtake_modes, "others"),
    KEY("keep", INT, 1, 3650, "30", "days"),
    KEY("keep-sent", INT, 0, 7300, "90", "days"),
    KEY("retry-limit", INT, 0, 525600, "240", "min"),
    KEY("disk-alarm", INT, 0, 50, "10", "%"),
    KEY("silence-alarm", INT, 2, 10080, "3", "min"),
    KEY("collect-alarm", INT, 0, 525600, "1440", "min"),
    KEY("working-days", IA5, 1, 64, NULL, ""),
    KEY("out-alarm", INT, 1, 31536000, "600", "s"),
    KEY("take", TEXTS, 1, 100, "[\"*\"]", ""),
    KEY("ignore", TEXTS, 0, 100, NULL, ""),
    KEY("out-marker", IA5, 2, 16, NULL, ""),
    KEY("in-marker", IA5, 2, 16, NULL, ""),
    KEY("in-name", IA5, 1, 128, "\"" DEFAULT_NAME_PATTERN "\"", ""),
    KEY("descriptions-apart", BOOL, 0, 0, "false", ""),
    KEY("seccomp", BOOL, 0, 0, "true", ""),
    KEY("log", SINKS, 0, 6, "[{\"to\":\"stderr\",\"level\":\"info\"}]", ""),
    KEY("alert-grace", INT, 0, 1440, "15", "min"),
    KEY("report-alarm", INT, 0, 525600, "240", "min"),
    KEY("notification-alarm", INT, 0, 525600, "1440", "min"),
    NESTED("provider"),
    NESTED("partners"),
};
static const char *const tls_modes[] = {"required", "off", NULL};
static const struct conf_attribute provider_keys[] = {
    {.name = "server",
     .type = CONF_TEXT,
     .min = 1,
     .max = 300,
     .flags = CONF_REQUIRED | CONF_ENDPOINT | CONF_PORT_OPTIONAL,
     .doc = "HOST:PORT of the message store"},
    NEEDED("password-file", PATH, 4000, "the file that contains the password"),
    KEY("poll", INT, 1, 86400, "300", "s"),
    KEY("timeout", INT, 1, 3600, "60", "s"),
    KEY("receipts", BOOL, 0, 0, "true", ""),
    KEY("t-selector", TEXT, 1, 100, NULL, ""),
    KEY("s-selector", TEXT, 1, 100, NULL, ""),
    KEY("p-selector", TEXT, 1, 100, NULL, ""),
    ONE_OF("tls", tls_modes, "required"),
    /* The keys from here on apply only with TLS. */
    PATH("trust-anchors", NULL),
    PATH("pinned-certificates", NULL),
    KEY("certificate-name", TEXT, 1, 255, NULL, ""),
    PATH("certificate", NULL),
    PATH("private-key", NULL),
};
const struct conf_class conf_drop_provider_keys = CLASS("provider", provider_keys);
static const struct conf_attribute partner_keys[] = {
    NEEDED("addresses", ORADDRS, 32,
           "the partner's O/R addresses; files are sent to the first one"),
    ONE_OF("send-as", forms, "text"),
    KEY("bulletin-to", TEXTS, 0, 512, NULL, ""),
    ONE_OF("report", reports, "delivery"),
    KEY("receipt", BOOL, 0, 0, "false", ""),
    ONE_OF("priority", priorities, "normal"),
    ONE_OF("check", checks, "end"),
    KEY("edi-ids", TEXTS, 0, 10000, NULL, ""),
    KEY("in-name", IA5, 1, 128, NULL, ""),
    KEY("subject", TEXT, 1, 128, NULL, ""),
};
const struct conf_class conf_drop_keys = CLASS("x400drop", top_keys);
const struct conf_class conf_drop_partner_keys = CLASS("partner", partner_keys);

const struct conf_section conf_drop_sections[] = {
    {"provider", &conf_drop_provider_keys},
    {"partners", &conf_drop_partner_keys, .is_repeated = true},
    {NULL},
};
