/* SPDX-License-Identifier: Apache-2.0 */
/* Names, labels and bounds of the attributes (X.402 18.3, F.401 Annex B, RFC 2156 4.1,
 * X.411 upper bounds). */
#include "base/scan.h"
#include "oraddr/labels.h"

enum {
    LABEL_MAX = 64,
    CHOICE = OR_NUMERIC_CHOICE,
    NUMERIC = OR_NUMERIC_STRING,
    VARIANTS = OR_HAS_VARIANTS,
    REPEATS = OR_REPEATS,
};

static const struct or_attr_info infos[OR_ATTR_COUNT] = {
    [OR_C] = {"country-name", "C", "C", CHOICE, 3, 0},
    [OR_ADMD] = {"administration-domain-name", "A", "ADMD", CHOICE, 16, 0},
    [OR_PRMD] = {"private-domain-name", "P", "PRMD", CHOICE, 16, 0},
    [OR_O] = {"organization-name", "O", "O", VARIANTS, 64, 64},
    [OR_OU] = {"organizational-unit-names", "OU", "OU", VARIANTS | REPEATS, 32, 32},
    [OR_CN] = {"common-name", "CN", "CN", VARIANTS, 64, 64},
    [OR_S] = {"surname", "S", "S", VARIANTS, 40, 64},
    [OR_G] = {"given-name", "G", "G", VARIANTS, 16, 40},
    [OR_I] = {"initials", "I", "I", VARIANTS, 5, 16},
    [OR_Q] = {"generation-qualifier", "Q", "GQ", VARIANTS, 3, 16},
    [OR_N_ID] = {"numeric-user-identifier", "N-ID", "UA-ID", NUMERIC, 32, 0},
    [OR_X121] = {"network-address", "X.121", "X121", NUMERIC, 16, 0},
    [OR_E164] = {"e163-4-address number", "ISDN", "NET-NUM", NUMERIC, 15, 0},
    [OR_E164_SUB] = {"e163-4-address sub-address", "NET-SUB", "NET-SUB", NUMERIC, 40, 0},
    [OR_PSAP] = {"psap-address", "PSAP", "NET-PSAP", 0, 0, 0},
    [OR_T_ID] = {"terminal-identifier", "T-ID", "T-ID", 0, 24, 0},
    [OR_T_TY] = {"terminal-type", "T-TY", "T-TY", 0, 0, 0},
    [OR_DDA] = {"domain-defined-attributes", "DDA", "DD", VARIANTS | REPEATS, 128, 128},
    [OR_PD_SN] = {"pds-name", "PD-SN", "PD-SERVICE", 0, 16, 0},
    [OR_PD_C] = {"physical-delivery-country-name", "PD-C", "PD-C", CHOICE, 3, 0},
    [OR_PD_PC] = {"postal-code", "PD-PC", "PD-CODE", CHOICE, 16, 0},
    [OR_PD_OF] = {"physical-delivery-office-name", "PD-OF", "PD-OFFICE", VARIANTS, 30, 30},
    [OR_PD_OFN] = {"physical-delivery-office-number", "PD-OFN", "PD-OFFICE-NUM", VARIANTS, 30, 30},
    [OR_PD_EA] = {"extension-OR-address-components", "PD-EA", "PD-EXT-ADDRESS", VARIANTS, 30, 30},
    [OR_PD_PN] = {"physical-delivery-personal-name", "PD-PN", "PD-PN", VARIANTS, 30, 30},
    [OR_PD_O] = {"physical-delivery-organization-name", "PD-O", "PD-O", VARIANTS, 30, 30},
    [OR_PD_ED] = {"extension-physical-delivery-address-components", "PD-ED", "PD-EXT-DELIVERY",
                  VARIANTS, 30, 30},
    [OR_PD_A] = {"unformatted-postal-address", "PD-A", "PD-ADDRESS", VARIANTS, 30, 180},
    [OR_PD_S] = {"street-address", "PD-S", "PD-STREET", VARIANTS, 30, 30},
    [OR_PD_B] = {"post-office-box-address", "PD-B", "PD-BOX", VARIANTS, 30, 30},
    [OR_PD_R] = {"poste-restante-address", "PD-R", "PD-RESTANTE", VARIANTS, 30, 30},
    [OR_PD_U] = {"unique-postal-name", "PD-U", "PD-UNIQUE", VARIANTS, 30, 30},
    [OR_PD_L] = {"local-postal-attributes", "PD-L", "PD-LOCAL", VARIANTS, 30, 30},
    [OR_EXT] = {"extension-attribute", "EXT", "EXT", REPEATS, 0, 0},
};

/* Other spellings on input (RFC 2156 4.1, and what users write). The names of X.402 are read too.
 */
static const struct {
    const char *label;
    enum or_attr attr;
} aliases[] = {
    {"SN", OR_S},
    {"GN", OR_G},
    {"Given", OR_G},
    {"Generation", OR_Q},
    {"Country", OR_C},
    {"Org", OR_O},
    {"Organization", OR_O},
    {"Organisation", OR_O},
    {"Org-Unit", OR_OU},
    {"Organizational-Unit", OR_OU},
    {"Organisational-Unit", OR_OU},
    {"PD-OFFICE NUMBER", OR_PD_OFN},
    {"E.164", OR_E164},
    {"NET-ISDN", OR_E164},
};

const struct or_attr_info *or_attr_info(enum or_attr attr)
{
    return &infos[attr];
}

/* "Given name" and "GivenName" are given-name. */
static bool is_spelled(struct slice label, const char *name)
{
    size_t i = 0;

    while (i < label.len && *name) {
        bool joint = label.p[i] == ' ' || label.p[i] == '-';

        if (*name == '-') {
            name++;
            i += joint;
        } else if (ascii_lower(label.p[i++]) != ascii_lower((uint8_t)*name++)) {
            return false;
        }
    }
    return i == label.len && !*name;
}

int or_attr_by_label(struct slice label)
{
    const int first = label.len ? ascii_lower(label.p[0]) - 'a' + 'A' : 0; /* as a capital */

    for (int i = 0; i < OR_ATTR_COUNT; i++) {
        if ((first == *infos[i].label && slice_eq_nocase(label, slice_str(infos[i].label))) ||
            (first == *infos[i].key && slice_eq_nocase(label, slice_str(infos[i].key))))
            return i;
    }
    for (size_t i = 0; i < sizeof(aliases) / sizeof(aliases[0]); i++) {
        if (is_spelled(label, aliases[i].label))
            return (int)aliases[i].attr;
    }
    for (int i = 0; i < OR_ATTR_COUNT; i++) {
        if (is_spelled(label, infos[i].name))
            return i;
    }
    return -1;
}

size_t or_dda_prefix(struct slice label)
{
    size_t n = slice_starts_with_nocase(label, SLICE_LIT("DDA"))  ? 3
               : slice_starts_with_nocase(label, SLICE_LIT("DD")) ? 2
                                                                  : 0;

    if (n == 2 && label.len > n && label.p[n] >= '1' && label.p[n] <= '4')
        n++;
    return n && label.len > n && (label.p[n] == ':' || label.p[n] == '.') ? n + 1 : 0;
}

bool or_pair_ahead(struct slice text)
{
    size_t len = 0;

    text = slice_from(text, scan_span(text, " "));
    while (len < text.len && len < LABEL_MAX && text.p[len] != '=')
        len++;
    if (len == text.len || text.p[len] != '=')
        return false;
    text = slice_sub(text, 0, len);
    if (or_dda_prefix(text) || slice_eq_nocase(text, SLICE_LIT("PN")))
        return true;
    while (text.len && (text.p[text.len - 1] == ' ' || ascii_is_digit(text.p[text.len - 1])))
        text.len--;
    return text.len && or_attr_by_label(text) >= 0;
}

/* X.411 TerminalType and the values that F.401 recommends for it */
static const struct ber_name terminal_types[] = {
    {3, "tlx"}, {4, "ttx"}, {5, "g3fax"}, {6, "g4fax"}, {7, "ia5"}, {8, "vtx"}, {0, NULL},
};

const char *or_terminal_type_name(int64_t value)
{
    return ber_name_of(terminal_types, value);
}

int or_terminal_type_value(struct slice text, int64_t *value)
{
    const uint8_t *bracket = slice_find(text, SLICE_LIT("("));

    if (bracket && text.p[text.len - 1] == ')') {
        text = slice_from(text, (size_t)(bracket - text.p) + 1);
        return or_parse_number(slice_sub(text, 0, text.len - 1), INT32_MAX, value);
    }
    for (const struct ber_name *n = terminal_types; n->name; n++) {
        if (slice_eq_nocase(text, slice_str(n->name))) {
            *value = n->value;
            return X4_OK;
        }
    }
    return or_parse_number(text, INT32_MAX, value);
}

int or_parse_number(struct slice text, int64_t max, int64_t *value)
{
    uint64_t n = 0;
    const bool is_number = scan_number(&text, 10, &n) && !text.len;

    *value = (int64_t)n;
    return is_number && *value <= max ? X4_OK : X4_ESYNTAX;
}
