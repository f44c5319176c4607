/* SPDX-License-Identifier: Apache-2.0 */
/* Recipients from a spreadsheet and from Exchange, and back: what a sheet changes, what is said of
 * a wrong one, and that importing an export changes nothing. */
#include "base/json.h"
#include "conf/directory/edit/edit.h"
#include "conf/sheet/cells.h"
#include "conf/sheet/sheet.h"
#include "diff_json.h"
#include "text/text_file.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define SPACE    "; O=London; P=ACME; A= ; C=GB"
#define X400     "c=GB;a= ;p=ACME;o=London;"
#define COUNT(a) (sizeof(a) / sizeof((a)[0]))

static const char plain_site[] =
    "base: /o=Acme/ou=London\n"
    "objects:\n"
    "  /o=Acme: {}\n"
    "  /o=Acme/ou=Paris: {}\n"
    "  /o=Acme/ou=Paris/cn=Recipients/cn=ann: {addresses: ['S=Anne; P=PARIS; A= ; C=FR']}\n"
    "  /o=Acme/ou=London: {gdi: {country: GB, prmd: ACME}}\n"
    "  cn=Configuration/cn=Servers/cn=EX1: {mta-name: EX1}\n"
    "  cn=Recipients/cn=ann: {display-name: Ann Smith, quota: 9, addresses: ['S=ann" SPACE "']}\n"
    "  cn=Recipients/cn=bob: {addresses: ['/S=bob/O=London/PRMD=ACME/ADMD= /C=GB/']}\n"
    "  cn=Distribution Lists/cn=sales:\n"
    "    {addresses: ['S=sales" SPACE "'], members: [ann, 'S=bob" SPACE "']}\n";

#define GATEWAY "cn=Configuration/cn=Gateways/cn=Internet"
static const char gateway[] =
    "base: /o=Acme/ou=London\n"
    "objects:\n"
    "  " GATEWAY ": {domain: x400.example.com, or-address: 'O=Gate; P=ACME; A= ; C=GB'}\n"
    "  " GATEWAY "/cn=Aliases/cn=of ann:\n"
    "    {internet-address: ann@example.com, or-address: 'S=ann" SPACE "'}\n";

static struct directory *with(struct directory *from, const char *yaml)
{
    struct conf_document document;
    struct conf_errors errors;
    struct directory *after = NULL;

    conf_errors_init(&errors, NULL);
    if (conf_document_parse(slice_str(yaml), &document, &errors) ||
        directory_apply(from, &document, DIRECTORY_MERGE, &after, &errors))
        conf_errors_print(&errors);
    assert_non_null(after);
    conf_document_free(&document);
    directory_unref(&from);
    return after;
}

static void put_value(const json_t *value, struct buf *out)
{
    for (size_t i = 0; i < json_array_size(value); i++)
        buf_printf(out, "%s%s", i ? " | " : "", json_string_value(json_array_get(value, i)));
    if (json_is_string(value))
        buf_text(out, json_string_value(value));
    else if (!json_is_array(value))
        x4_json_print(value, out);
}

/* A line for each object: "added mailbox cy, quota: 5". */
static void put_changes(const struct directory *before, const struct directory *after,
                        struct buf *out)
{
    json_t *diff = directory_diff_json(before, after), *item, *change;
    const char *name;
    size_t i;

    json_array_foreach(diff, i, item)
    {
        buf_printf(out, "%s %s %s", x4_json_text(item, "change"), x4_json_text(item, "class"),
                   conf_dn_leaf(x4_json_text(item, "object")));
        json_object_foreach(json_object_get(item, "attributes"), name, change)
        {
            if (x4_json_text_is(item, "change", "removed"))
                break;
            buf_printf(out, ", %s: ", name);
            put_value(json_object_get(change, "to"), out);
        }
        buf_u8(out, '\n');
    }
    json_decref(diff);
}

/* Checks the changes and what was not taken, or else the errors. Returns the new directory. */
static struct directory *check_import(const struct directory *from, struct slice sheet,
                                      const char *expected)
{
    struct sheet_import import = {.saved = sheet};
    struct conf_errors errors;
    char text[CONF_ERROR_TEXT];
    struct buf got;
    json_t *sentence;
    size_t i;

    buf_init(&got, 1 << 16);
    conf_errors_init(&errors, NULL);
    if (sheet_import(from, &import, &errors) == X4_OK) {
        put_changes(from, import.after, &got);
        json_array_foreach(json_object_get(import.report, "not-taken"), i, sentence)
            buf_printf(&got, "%s\n", json_string_value(sentence));
    }
    for (i = 0; i < errors.count && i < CONF_ERRORS; i++) {
        conf_error_print(&errors, i, text);
        buf_printf(&got, "%s\n", text);
    }
    if (strcmp(buf_cstr(&got), expected) != 0)
        fail_msg("%.*s\ngives\n%s\ninstead of\n%s", SLICE_ARG(sheet), buf_cstr(&got), expected);
    json_decref(import.report);
    conf_errors_free(&errors);
    buf_free(&got);
    return import.after;
}

static void check_exports(const struct directory *directory)
{
    for (enum sheet_form form = SHEET_PLAIN; form <= SHEET_EXCHANGE; form++) {
        struct directory *again;
        struct conf_errors errors;
        struct buf file;

        buf_init(&file, 1 << 16);
        conf_errors_init(&errors, NULL);
        assert_int_equal(sheet_export(directory, NULL, form, &file, &errors), X4_OK);
        again = check_import(directory, buf_view(&file), "");
        directory_unref(&again);
        buf_free(&file);
    }
}

struct example {
    const char *sheet, *outcome;
};

static void check_all(const struct example *examples, size_t count, bool has_gateway)
{
    struct directory *site = with(directory_empty(), plain_site);

    if (has_gateway)
        site = with(site, gateway);
    for (size_t i = 0; i < count; i++) {
        struct directory *after =
            check_import(site, slice_str(examples[i].sheet), examples[i].outcome);

        if (after)
            check_exports(after);
        directory_unref(&after);
    }
    directory_unref(&site);
}

static void layouts_give_the_same(void **state)
{
#define SAME                                                                                       \
    "changed list sales, members: ann | S=bob" SPACE " | cy\n"                                     \
    "added mailbox cy, display-name: Young, Cy, addresses: S=cy" SPACE "\n"
    static const struct example examples[] = {
        {"name,display name,member of\ncy,\"Young, Cy\",sales\n", SAME},
        {"Name;Display_Name;MEMBER-OF\r\ncy;Young, Cy;Sales", SAME},
        {"name\tdisplay name\tmember of\t\t\ncy\tYoung, Cy\tsales\t\t\n\t\t\t\t\n", SAME},
        {"sep=;\n\"name\";\"display name\";\"member of\"\n\"cy\";\"Young, Cy\";\"sales\"\n", SAME},
        {"Name\nStaff, May\n\n,name,display name,member of\n\n,cy,\"Young,\nCy\",sales\n", SAME},
        {"name , display name , member of\n cy\xc2\xa0, \"Young,\xc2\xa0"
         "Cy\" , sales ; sales\n",
         SAME},
        {"member of,name,display name,quota\nsales,cy,\"Young, Cy\"\n"
         "member of,name,display name,quota\n,ann\n",
         SAME},
    };

    (void)state;
    check_all(examples, COUNT(examples), false);
}

static void plain_sheets(void **state)
{
    static const struct example examples[] = {
        {"First Name,Last Name,Room\nJürgen,Müller,12\n",
         "added mailbox Jürgen Müller, addresses: G=Jurgen; S=Muller" SPACE
         " | G=Jürgen; S=Müller" SPACE "\n"
         "These columns are ignored: Room.\n"},
        {"Nachname;Vorname\nYoung;Cy\n",
         "added mailbox Cy Young, addresses: G=Cy; S=Young" SPACE "\n"},
        {"Name;Vorname\nYoung;Cy\n", "added mailbox Cy Young, addresses: G=Cy; S=Young" SPACE "\n"},
        {"NOM;PRÉNOM\nYoung;Cy\n", "added mailbox Cy Young, addresses: G=Cy; S=Young" SPACE "\n"},
        {"name,login\nCy Young,cy\n",
         "added mailbox cy, display-name: Cy Young, addresses: G=Cy; S=Young" SPACE "\n"},
        {"address\nG=Cy; S=Young" SPACE "\n",
         "added mailbox Cy Young, addresses: G=Cy; S=Young" SPACE "\n"},
        {"name,members\nall,\"sales, cy; Ann\"\n\"sales, cy\",Bob\n",
         "added list all, addresses: S=all" SPACE ", members: sales, cy | ann\n"
         "added list sales, cy, addresses: S=sales, cy" SPACE ", members: bob\n"},
        {"name,members\nsales,\"/o=Acme/ou=Paris/cn=Recipients/cn=ann\nS=x; P=X; A= ; C=FR\"\n",
         "changed list sales, members: /o=Acme/ou=Paris/cn=Recipients/cn=ann | "
         "S=x; P=X; A= ; C=FR\n"},
        {"name;quota;display name;enabled;deputy-when\nann;~DEL;;FALSCH;full, away\n",
         "changed mailbox ann, quota: null, enabled: false, deputy-when: full | away\n"},
        {"name,away from,away until\nann,1.2.2030,12/24/2030 18:00\n",
         "changed mailbox ann, away-from: 2030-02-01, away-until: 2030-12-24 18:00\n"},
        {"name,member of\nbob,sales\nann,sales\n", ""},
        {"name,quota\nann,1200.0\n", "changed mailbox ann, quota: 1200\n"},
        {"name,enabled\nann,0.0\n", "changed mailbox ann, enabled: false\n"},
        {"name,member of\nbob,~DEL\n", "changed list sales, members: ann\n"},
        {"name,note\nann,\"Bob\" says 5\" is enough\n",
         "changed mailbox ann, note: \"Bob\" says 5\" is enough\n"},
        {"kind,name,address\ncontact,dupont,S=Dupont; P=BISTRO; A= ; C=FR\n",
         "added contact dupont, target: S=Dupont; P=BISTRO; A= ; C=FR\n"},
        {"class,name,e-mail,member of\n,ann,ann@example.com\ncontact,carol,c@example.org,sales\n",
         "No gateway is configured, so addresses of this type are ignored: SMTP.\n"
         "No gateway is configured, so these Internet contacts are skipped: carol.\n"},
    };

    (void)state;
    check_all(examples, COUNT(examples), false);
}

static void internet_addresses_become_aliases(void **state)
{
    static const struct example examples[] = {
        {"name,e-mail\nbob,Bob <bob@example.com>; b@example.com\nann,ANN@example.com\n",
         "added alias b@example.com, internet-address: b@example.com, or-address: "
         "/S=bob/O=London/PRMD=ACME/ADMD= /C=GB/, direction: to-x400\n"
         "added alias bob@example.com, internet-address: bob@example.com, or-address: "
         "/S=bob/O=London/PRMD=ACME/ADMD= /C=GB/\n"},
        {"name,e-mail\nann,a@example.com%ann@example.com\n",
         "added alias a@example.com, internet-address: a@example.com, or-address: S=ann" SPACE "\n"
         "changed alias of ann, direction: to-x400\n"},
        {"name,address\nann,S=Jones" SPACE "\n",
         "changed alias of ann, or-address: S=Jones" SPACE "\n"
         "changed mailbox ann, addresses: S=Jones" SPACE "\n"},
        {"name,e-mail\nsales,ann@example.com\nann,~DEL\n",
         "changed alias of ann, or-address: S=sales" SPACE "\n"},
        {"name,mode\nann,delete\n",
         "removed mailbox ann\nremoved alias of ann\nchanged list sales, members: S=bob" SPACE
         "\n"},
        {"name,deputy\nbob,ann@example.com\n", "changed mailbox bob, deputy: ann\n"},
        {"class,e-mail\ncontact,carol@example.org\n",
         "added contact carol, target: carol@example.org\n"},
        {"name,e-mail\nbob,ann@example.com\ncy,c@example.com\ndi,C@example.com\ned,ed(at)x\n",
         "row 2, column B (e-mail): ann@example.com already belongs to ann\n"
         "row 4, column B (e-mail): C@example.com also appears in row 3\n"
         "row 5, column B (e-mail): 'ed(at)x' is not an Internet address such as "
         "ann@example.com\n"},
    };

    (void)state;
    check_all(examples, COUNT(examples), true);
}

static void exports_of_exchange(void **state)
{
    static const struct example examples[] = {
        {"Obj-Class,First Name,Last name,Display Name,Alias Name,Directory Name,Address,"
         "Home-Server,E-mail address,E-mail Addresses,Members,Obj-Container,Hide from AB\r\n"
         "dl,,,Team,team,Team,,,,X400:" X400 "s=Team;,"
         "Recipients/cn=Staff/cn=CY%Recipients/cn=Carol%Recipients/cn=Old,/o=Old/ou=HQ/"
         "cn=Recipients\r\n"
         "MAILBOX,Cy,Young,Cy Young,CyY,cy,1 High St,OLD1,,\"CCMAIL:Young, Cy at "
         "HQ%MS:A/B\\%C%x400:" X400 "s=cy;%SMTP:cy@example.com%X400:" X400
         "s=Young;g=Cy;\",,Recipients,0\r\n"
         "Remote,,,Carol,carol,Carol,,,SMTP:carol@example.org,"
         "SMTP:carol@example.org%X400:" X400 "s=Carol;\r\n"
         "Remote,,,Old,old,Old,,,MS:A/B/OLD\r\n"
         "Public-Folder,,,News,news,News,,,,SMTP:news@example.com\r\n",
         "added alias cy@example.com, internet-address: cy@example.com, or-address: "
         "G=Cy; S=Young" SPACE "\n"
         "added contact Carol, display-name: Carol, target: carol@example.org, addresses: "
         "S=Carol" SPACE "\n"
         "added list Team, display-name: Team, addresses: S=Team" SPACE ", members: cy | Carol\n"
         "added mailbox cy, display-name: Cy Young, addresses: G=Cy; S=Young" SPACE " | S=cy" SPACE
         "\n"
         "These columns are ignored: Address, Hide from AB.\n"
         "Rows of these classes are skipped: Public-Folder.\n"
         "CCMAIL addresses are not supported, so all of them are ignored: Young, Cy at HQ.\n"
         "MS addresses are not supported, so all of them are ignored: A/B%C.\n"
         "These contacts are skipped because they have neither an X.400 nor an Internet address: "
         "Old.\n"
         "These lists are incomplete because some members are skipped: Team.\n"
         "These addresses belong to skipped rows, and will get no mail: SMTP:news@example.com.\n"},
        {"Obj-Class,Mode,Common-Name,Alternate Recipient,Deliver to both,Accept messages from,"
         "Accept messages from DL,Reject messages from DL,Incoming message size limit\n"
         "Mailbox,Modify,bob,/o=Old/ou=HQ/cn=Recipients/cn=ann,1,Recipients/cn=ann,"
         "Recipients/cn=sales,,512\n"
         "Distribution-List,update,sales,,0,,,Recipients/cn=sales,0\n",
         "changed list sales, reject-from: sales\n"
         "changed mailbox bob, message-size-limit: 512, deputy: ann, deliver-to-both: true, "
         "accept-from: ann | sales\n"},
        {"Obj-Class,Obj-Dist-Name,Secondary-Proxy-Addresses,Display Name\n"
         "Mailbox,/o=Old/ou=HQ/cn=Recipients/cn=ann,X400:" X400 "s=a;%SMTP:a@example.com,~DEL\n",
         "added alias a@example.com, internet-address: a@example.com, or-address: S=ann" SPACE
         ", direction: to-x400\n"
         "changed mailbox ann, display-name: null, addresses: S=ann" SPACE " | S=a" SPACE "\n"},
        {"Obj-Class,Mail-Nickname,Target-Address,Proxy-Addresses\n"
         "remote,dupont,X400:c=FR;a= ;p=BISTRO;s=Dupont;,X400:c=FR;a= ;p=BISTRO;s=Dupont;\n",
         "added contact dupont, target: S=Dupont; P=BISTRO; A= ; C=FR\n"},
        {"Obj-Class,Mode,Directory Name,Members,Obj-Container\n"
         "Mailbox,Create,ann\nMailbox,Modify,bbo\ndl,Delet,sales\ndl,,bob\nMailbx,,cy\n"
         "dl,,all,Recipients/cn=cy%Recipients/cn=nobody\nMailbox,,di,,/o=Acme/ou=Paris/"
         "cn=Recipients\n",
         "row 2, column C (Directory Name): ann already exists; use mode Update to modify it\n"
         "row 3, column C (Directory Name): cannot find 'bbo' to modify; did you mean bob?\n"
         "row 4, column B (Mode): 'Delet' is not allowed; did you mean Delete?\n"
         "row 5, column C (Directory Name): bob is a mailbox, and cannot become a list\n"
         "row 6, column A (Obj-Class): 'Mailbx' is not allowed; did you mean mailbox?\n"
         "row 7, column D (Members): mailbox, list or contact 'nobody' not found in the file or in "
         "the site; export all containers, including hidden objects, or remove it from this cell\n"
         "row 8, column E (Obj-Container): this row belongs to site Paris, but the import is for "
         "London\n"},
        {"Obj-Class,Directory Name,Members,Common-Name\n",
         "row 1, column D: duplicate column 'Common-Name': column B (Directory Name) has the same "
         "meaning; remove one of them\n"},
    };

    (void)state;
    check_all(examples, COUNT(examples), true);
}

static void outsiders_keep_their_own_addresses(void **state)
{
#define TITLES         "Obj-Class,Directory Name,E-mail Address,E-mail Addresses\n"
#define ERIN           "Remote,Erin,SMTP:erin@example.org,X400:" X400 "s=Erin;%"
#define ADDED          "added contact Erin, target: erin@example.org, addresses: S=Erin" SPACE "\n"
#define ALIAS(a, name) "added alias " a ", internet-address: " a ", or-address: S=" name SPACE "\n"
#define FOREIGN        "These contact addresses are ignored because they are in external domains: "
    static const struct example examples[] = {
        {TITLES ERIN "SMTP:e@example.net%smtp:e@x400.example.com\n",
         ALIAS("e@x400.example.com", "Erin") ADDED FOREIGN "e@example.net.\n"},
        {TITLES ERIN "SMTP:e@example.com\n", ALIAS("e@example.com", "Erin") ADDED},
        {TITLES ERIN "SMTP:e@example.net\ndl,sales,,SMTP:s@example.net\n",
         ALIAS("e@example.net", "Erin") ALIAS("s@example.net", "sales") ADDED},
        {TITLES ERIN "SMTP:e@example.org\ndl,sales,,SMTP:s@example.org\n",
         ALIAS("s@example.org", "sales") ADDED FOREIGN "e@example.org.\n"},
        {"name,target\nbob,b@example.org\n",
         "The target is ignored for these recipients because they are not contacts: bob.\n"},
    };

    (void)state;
    check_all(examples, COUNT(examples), true);
}

static void memberships_and_losses_of_exchange(void **state)
{
    static const struct example examples[] = {
        /* Except for a list, Members has the lists to which the recipient belongs. */
        {"Obj-Class,Directory Name,E-mail Addresses,E-mail Address,Members\r\n"
         "Mailbox,cy,X400:" X400 "s=cy;,,Recipients/cn=Team%Recipients/cn=Hidden\r\n"
         "Remote,di,,SMTP:di@example.org,Recipients/cn=Team\r\n"
         "Remote,fax,X400:" X400 "s=Fax;,FAX:123\r\n"
         "dl,Team,X400:" X400 "s=Team;,,Recipients/cn=cy\r\n"
         "dl,Empty,X400:" X400 "s=Empty;\r\n",
         "added contact di, target: di@example.org\n"
         "added list Empty, addresses: S=Empty" SPACE "\n"
         "added list Team, addresses: S=Team" SPACE ", members: cy | di\n"
         "added mailbox cy, addresses: S=cy" SPACE "\n"
         "These contacts are skipped because they have neither an X.400 nor an Internet address: "
         "fax.\n"
         "These addresses belong to skipped rows, and will get no mail: X400:" X400 "s=Fax;.\n"
         "These lists have members in the file, but are missing from it, so they will get no mail; "
         "export all containers, including hidden objects: Hidden.\n"
         "These lists have no members, so their mail will bounce: Empty.\n"},
        {"Obj-Class,Directory Name,Members\r\ndl,Team,Recipients/cn=secret\r\n",
         "row 2, column C (Members): mailbox, list or contact 'secret' not found in the file or in "
         "the site; export all containers, including hidden objects, or remove it from this "
         "cell\n"},
    };

    (void)state;
    check_all(examples, COUNT(examples), true);
}

static void exports_of_active_directory(void **state)
{
#define CY                                                                                         \
    ALIAS("cy@example.com", "Young")                                                               \
    "added mailbox cy, addresses: S=Young" SPACE "\nAddresses of these types are ignored: "
    static const struct example examples[] = {
        {"objectClass,name,proxyAddresses\nuser,cy,sip:c@example.com;"
         "X400:c=GB\\;a= \\;p=ACME\\;o=London\\;s=Young\\;;SMTP:cy@example.com\n",
         CY "sip.\n"},
        {"#TYPE Mailbox\nRecipientType,Alias,EmailAddresses\nUserMailbox,cy,"
         "X500:/o=Old Firm/cn=cy SMTP:cy@example.com X400:" X400 "s=Young;\n",
         CY "X500.\n"},
        {"objectClass,name,targetAddress\ngroup,team\nuser,di,SMTP:di@example.org\ncomputer,pc\n",
         "added contact di, target: di@example.org\n"
         "added list team, addresses: S=team" SPACE "\n"
         "Rows of these classes are skipped: computer.\n"},
        {"name,RecipientTypeDetails,mail\ndi,MailContact,di@example.org\n",
         "added contact di, target: di@example.org\n"},
        {"name,mail,proxyAddresses\nsales,s@example.com,smtp:t@example.com\n",
         ALIAS("s@example.com", "sales") "added alias t@example.com, internet-address: "
                                         "t@example.com, or-address: S=sales" SPACE
                                         ", direction: to-x400\n"},
        {"name,objectGUID,unauthOrig\nX'4ac3b6'\nbob,X'00ff',\"CN=Al,DC=example\"\n",
         "row 2, column A (name): csvde's hexadecimal format X'...' is not supported; export with "
         "Export-Csv -Encoding UTF8\n"
         "row 3, column C (unauthOrig): mailbox, list or contact 'CN=Al,DC=example' not found in "
         "the file or in the site\n"},
    };

    (void)state;
    check_all(examples, COUNT(examples), true);
}

static void no_cell_vanishes_unnamed(void **state)
{
    static const struct example examples[] = {
        {"name,,,quota\nann,,a@example.com,9\n",
         "These columns are ignored because they have no header: C.\n"},
        {"name,e-mail\nbob,B <b@x.org> R <r@x.org>\n",
         "row 2, column B (e-mail): 'B <b@x.org> R <r@x.org>' is not an Internet address such as "
         "ann@example.com\n"},
    };
    struct directory *site = with(directory_empty(), plain_site);
    struct sheet_import sorted = {.saved = SLICE_LIT("bob,5\nname,quota\nsales\n")};
    struct conf_errors errors;

    (void)state;
    check_all(examples, COUNT(examples), true);
    conf_errors_init(&errors, NULL);
    assert_int_equal(sheet_import(site, &sorted, &errors), X4_OK);
    assert_string_equal(
        json_string_value(json_array_get(json_object_get(sorted.report, "remarks"), 0)),
        "The header is in row 2; earlier rows are ignored.");
    json_decref(sorted.report);
    directory_unref(&sorted.after);
    directory_unref(&site);
}

static void mistakes_have_their_place(void **state)
{
    static const struct example examples[] = {
        {"Staff\n\nname,note,quota,member of,deputy,away from\n"
         "cy,\"two\nlines\",many,slaes,Ann Smith\nCY\n,a note\ndi,a,1,ann,,01/02/2030\nTotal: 3\n"
         "ed,Young, Cy,,,,1\n",
         "row 4, column C (quota): 'many' is not an integer: must be 0..100000 entries; for a "
         "size, set size-quota\n"
         "row 4, column D (member of): list 'slaes' not found in the file or in the site; did you "
         "mean sales?\n"
         "row 4, column E (deputy): mailbox, list or contact 'Ann Smith' not found in the file or "
         "in the site; did you mean ann?\n"
         "row 5, column A (name): 'CY' also appears in row 4; names must be unique within a site\n"
         "row 6, column A (name): the name is missing\n"
         "row 7, column D (member of): ann is a mailbox, not a list\n"
         "row 7, column F (away from): ambiguous date '01/02/2030'; use 2030-02-01 or 2030-01-02\n"
         "row 8, column A (name): invalid name 'Total: 3': must not contain '=', '*' or ':'\n"
         "row 9, column G: '1' is beyond the last column; values that contain a comma must be "
         "quoted\n"},
        {"name,address,deputy\ncy,S=ann" SPACE "\ndi,,di\n",
         "row 2, column B (address): 'S=ann" SPACE
         "' already belongs to /o=Acme/ou=London/cn=Recipients/cn=ann\n"
         "row 3, column C (deputy): a mailbox cannot forward to itself\n"},
        {"name,quota\ncy,5\nTotal,5\n", "row 3, column A (name): 'Total' looks like a totals row; "
                                        "remove it, or specify its class\n"},
        {"Cognome;Reparto;E-Mail\nRossi;a;\nBruno;b;\n",
         "row 2: no name column found; add a column called 'name', 'surname' (with 'given name'), "
         "'display name' or 'login'. Unknown columns: Cognome, Reparto.\n"},
        {"name,members\nann,bob\n",
         "row 2, column B (members): ann is a mailbox; only lists can have members\n"},
        {"name,adress\ncy,x\n", "row 1, column B: unknown column 'adress'; did you mean address? "
                                "To have the column ignored, give it a clearly different name\n"},
        {"name,note\ncy,\"open\ndi,\"x\"\n",
         "row 2, column B (note): missing closing quotation mark in this cell\n"},
        {"name\n“cy”\n", "row 2, column A (name): " TEXT_CURLY_QUOTES "\n"},
        {"```csv\nname\ncy\n```\n", TEXT_MARKDOWN_FENCE "\n"},
        {"cy\ndi\n", "no header row found; start the file with a row such as: name, given name, "
                     "surname, address, e-mail, member of\n"},
        {"\r\n", "the CSV file is empty\n"},
        {plain_site, "this is a configuration file, not a CSV file; use x400ctl apply\n"},
    };

    (void)state;
    check_all(examples, COUNT(examples), false);
}

/* Values that a site file allows, and a cell cannot simply hold. */
static void awkward_values_survive_an_export(void **state)
{
    struct directory *site = with(with(directory_empty(), plain_site), gateway);

    (void)state;
    site = with(
        site, "base: /o=Acme/ou=London\nobjects:\n"
              "  cn=Recipients/cn=-5% a\\b, c; d:\n"
              "    addresses: ['S=a/b" SPACE "', 'S=Müller; OU1=x" SPACE "',\n"
              "                'DDA:id=1; S=z" SPACE "']\n"
              "    display-name: \" =1+1;@x\\xA0\\\"Łu\\u0308\"\n"
              "    note: ~DEL\n"
              "    deputy: 'S=x; P=X; A= ; C=FR'\n"
              "    deputy-when: []\n"
              "    reject-from: [sales, 'C=FR; P=B%', '*', ann]\n"
              "  cn=Contacts/cn=“c”:\n"
              "    {target: c@example.org, note: \"'=x\"}\n"
              "  cn=Distribution Lists/cn=odd:\n"
              "    addresses: ['S=odd" SPACE "']\n"
              "    owner: cn=Recipients/cn=bob\n"
              "    members: ['-5% a\\b, c; d', ANN, ann, cn=Recipients/cn=bob, '“c”',\n"
              "              /o=Acme/ou=Paris/cn=Recipients/cn=ann, '/S=y/PRMD=X/ADMD= /C=FR/']\n");
    check_exports(site);
    directory_unref(&site);
}

static void no_cell_starts_a_formula(void **state)
{
    static const struct example cells[] = {
        {"=1+1", "'=1+1"},       {"+1", "'+1"},
        {"-x", "'-x"},           {"@SUM(A1)", "'@SUM(A1)"},
        {"＝1", "'＝1"},         {"a;=1", "\"a;'=1\""},
        {"'=1", "''=1"},         {"'t Hooft", "'t Hooft"},
        {"\"=1", "\"'\"\"=1\""}, {"A= ; C=GB", "\"A= ; C=GB\""},
    };

    (void)state;
    for (size_t i = 0; i < COUNT(cells); i++) {
        struct sheet_reader reader = {.separator = ','};
        struct buf out;

        buf_init(&out, BUF_MIN);
        buf_init(&reader.room, BUF_MIN);
        sheet_write_cell(slice_str(cells[i].sheet), &out);
        assert_string_equal(buf_cstr(&out), cells[i].outcome);
        reader.rest = buf_view(&out);
        assert_true(sheet_read_cell(&reader));
        assert_true(slice_eq(reader.text, slice_str(cells[i].sheet)));
        buf_free(&reader.room);
        buf_free(&out);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(layouts_give_the_same),
        cmocka_unit_test(plain_sheets),
        cmocka_unit_test(internet_addresses_become_aliases),
        cmocka_unit_test(exports_of_exchange),
        cmocka_unit_test(memberships_and_losses_of_exchange),
        cmocka_unit_test(outsiders_keep_their_own_addresses),
        cmocka_unit_test(exports_of_active_directory),
        cmocka_unit_test(no_cell_vanishes_unnamed),
        cmocka_unit_test(mistakes_have_their_place),
        cmocka_unit_test(awkward_values_survive_an_export),
        cmocka_unit_test(no_cell_starts_a_formula),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
