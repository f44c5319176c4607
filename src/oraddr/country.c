/* SPDX-License-Identifier: Apache-2.0 */
/* Converts other ways to write a country into its two letters of ISO 3166-1. An O/R address may
 * have the country's X.121 number instead, and people also type the three letters or the name. */
#include "oraddr/labels.h"

/* clang-format off */
static const struct {
    char two[3];
    char three[4];
    const char *name; /* empty if two countries have the same name */
} countries[] = {
    {"AD", "AND", "Andorra"}, {"AE", "ARE", "United Arab Emirates"}, {"AF", "AFG", "Afghanistan"},
    {"AG", "ATG", "Antigua and Barbuda"}, {"AI", "AIA", "Anguilla"}, {"AL", "ALB", "Albania"},
    {"AM", "ARM", "Armenia"}, {"AO", "AGO", "Angola"}, {"AQ", "ATA", "Antarctica"},
    {"AR", "ARG", "Argentina"}, {"AS", "ASM", "American Samoa"}, {"AT", "AUT", "Austria"},
    {"AU", "AUS", "Australia"}, {"AW", "ABW", "Aruba"}, {"AX", "ALA", "Aland Islands"},
    {"AZ", "AZE", "Azerbaijan"}, {"BA", "BIH", "Bosnia and Herzegovina"},
    {"BB", "BRB", "Barbados"}, {"BD", "BGD", "Bangladesh"}, {"BE", "BEL", "Belgium"},
    {"BF", "BFA", "Burkina Faso"}, {"BG", "BGR", "Bulgaria"}, {"BH", "BHR", "Bahrain"},
    {"BI", "BDI", "Burundi"}, {"BJ", "BEN", "Benin"}, {"BL", "BLM", "Saint Barthelemy"},
    {"BM", "BMU", "Bermuda"}, {"BN", "BRN", "Brunei Darussalam"}, {"BO", "BOL", "Bolivia"},
    {"BQ", "BES", "Bonaire"}, {"BR", "BRA", "Brazil"}, {"BS", "BHS", "Bahamas"},
    {"BT", "BTN", "Bhutan"}, {"BV", "BVT", "Bouvet Island"}, {"BW", "BWA", "Botswana"},
    {"BY", "BLR", "Belarus"}, {"BZ", "BLZ", "Belize"}, {"CA", "CAN", "Canada"},
    {"CC", "CCK", "Cocos"}, {"CD", "COD", ""}, {"CF", "CAF", "Central African Republic"},
    {"CG", "COG", ""}, {"CH", "CHE", "Switzerland"}, {"CI", "CIV", "Cote d'Ivoire"},
    {"CK", "COK", "Cook Islands"}, {"CL", "CHL", "Chile"}, {"CM", "CMR", "Cameroon"},
    {"CN", "CHN", "China"}, {"CO", "COL", "Colombia"}, {"CR", "CRI", "Costa Rica"},
    {"CU", "CUB", "Cuba"}, {"CV", "CPV", "Cabo Verde"}, {"CW", "CUW", "Curacao"},
    {"CX", "CXR", "Christmas Island"}, {"CY", "CYP", "Cyprus"}, {"CZ", "CZE", "Czechia"},
    {"DE", "DEU", "Germany"}, {"DJ", "DJI", "Djibouti"}, {"DK", "DNK", "Denmark"},
    {"DM", "DMA", "Dominica"}, {"DO", "DOM", "Dominican Republic"}, {"DZ", "DZA", "Algeria"},
    {"EC", "ECU", "Ecuador"}, {"EE", "EST", "Estonia"}, {"EG", "EGY", "Egypt"},
    {"EH", "ESH", "Western Sahara"}, {"ER", "ERI", "Eritrea"}, {"ES", "ESP", "Spain"},
    {"ET", "ETH", "Ethiopia"}, {"FI", "FIN", "Finland"}, {"FJ", "FJI", "Fiji"},
    {"FK", "FLK", "Falkland Islands"}, {"FM", "FSM", "Micronesia"}, {"FO", "FRO", "Faroe Islands"},
    {"FR", "FRA", "France"}, {"GA", "GAB", "Gabon"}, {"GB", "GBR", "United Kingdom"},
    {"GD", "GRD", "Grenada"}, {"GE", "GEO", "Georgia"}, {"GF", "GUF", "French Guiana"},
    {"GG", "GGY", "Guernsey"}, {"GH", "GHA", "Ghana"}, {"GI", "GIB", "Gibraltar"},
    {"GL", "GRL", "Greenland"}, {"GM", "GMB", "Gambia"}, {"GN", "GIN", "Guinea"},
    {"GP", "GLP", "Guadeloupe"}, {"GQ", "GNQ", "Equatorial Guinea"}, {"GR", "GRC", "Greece"},
    {"GS", "SGS", "South Georgia and the South Sandwich Islands"}, {"GT", "GTM", "Guatemala"},
    {"GU", "GUM", "Guam"}, {"GW", "GNB", "Guinea-Bissau"}, {"GY", "GUY", "Guyana"},
    {"HK", "HKG", "Hong Kong"}, {"HM", "HMD", "Heard Island and McDonald Islands"},
    {"HN", "HND", "Honduras"}, {"HR", "HRV", "Croatia"}, {"HT", "HTI", "Haiti"},
    {"HU", "HUN", "Hungary"}, {"ID", "IDN", "Indonesia"}, {"IE", "IRL", "Ireland"},
    {"IL", "ISR", "Israel"}, {"IM", "IMN", "Isle of Man"}, {"IN", "IND", "India"},
    {"IO", "IOT", "British Indian Ocean Territory"}, {"IQ", "IRQ", "Iraq"}, {"IR", "IRN", "Iran"},
    {"IS", "ISL", "Iceland"}, {"IT", "ITA", "Italy"}, {"JE", "JEY", "Jersey"},
    {"JM", "JAM", "Jamaica"}, {"JO", "JOR", "Jordan"}, {"JP", "JPN", "Japan"},
    {"KE", "KEN", "Kenya"}, {"KG", "KGZ", "Kyrgyzstan"}, {"KH", "KHM", "Cambodia"},
    {"KI", "KIR", "Kiribati"}, {"KM", "COM", "Comoros"}, {"KN", "KNA", "Saint Kitts and Nevis"},
    {"KP", "PRK", "North Korea"}, {"KR", "KOR", "South Korea"}, {"KW", "KWT", "Kuwait"},
    {"KY", "CYM", "Cayman Islands"}, {"KZ", "KAZ", "Kazakhstan"}, {"LA", "LAO", "Laos"},
    {"LB", "LBN", "Lebanon"}, {"LC", "LCA", "Saint Lucia"}, {"LI", "LIE", "Liechtenstein"},
    {"LK", "LKA", "Sri Lanka"}, {"LR", "LBR", "Liberia"}, {"LS", "LSO", "Lesotho"},
    {"LT", "LTU", "Lithuania"}, {"LU", "LUX", "Luxembourg"}, {"LV", "LVA", "Latvia"},
    {"LY", "LBY", "Libya"}, {"MA", "MAR", "Morocco"}, {"MC", "MCO", "Monaco"},
    {"MD", "MDA", "Moldova"}, {"ME", "MNE", "Montenegro"}, {"MF", "MAF", "Saint Martin"},
    {"MG", "MDG", "Madagascar"}, {"MH", "MHL", "Marshall Islands"},
    {"MK", "MKD", "North Macedonia"}, {"ML", "MLI", "Mali"}, {"MM", "MMR", "Myanmar"},
    {"MN", "MNG", "Mongolia"}, {"MO", "MAC", "Macao"}, {"MP", "MNP", "Northern Mariana Islands"},
    {"MQ", "MTQ", "Martinique"}, {"MR", "MRT", "Mauritania"}, {"MS", "MSR", "Montserrat"},
    {"MT", "MLT", "Malta"}, {"MU", "MUS", "Mauritius"}, {"MV", "MDV", "Maldives"},
    {"MW", "MWI", "Malawi"}, {"MX", "MEX", "Mexico"}, {"MY", "MYS", "Malaysia"},
    {"MZ", "MOZ", "Mozambique"}, {"NA", "NAM", "Namibia"}, {"NC", "NCL", "New Caledonia"},
    {"NE", "NER", "Niger"}, {"NF", "NFK", "Norfolk Island"}, {"NG", "NGA", "Nigeria"},
    {"NI", "NIC", "Nicaragua"}, {"NL", "NLD", "Netherlands"}, {"NO", "NOR", "Norway"},
    {"NP", "NPL", "Nepal"}, {"NR", "NRU", "Nauru"}, {"NU", "NIU", "Niue"},
    {"NZ", "NZL", "New Zealand"}, {"OM", "OMN", "Oman"}, {"PA", "PAN", "Panama"},
    {"PE", "PER", "Peru"}, {"PF", "PYF", "French Polynesia"}, {"PG", "PNG", "Papua New Guinea"},
    {"PH", "PHL", "Philippines"}, {"PK", "PAK", "Pakistan"}, {"PL", "POL", "Poland"},
    {"PM", "SPM", "Saint Pierre and Miquelon"}, {"PN", "PCN", "Pitcairn"},
    {"PR", "PRI", "Puerto Rico"}, {"PS", "PSE", "Palestine"}, {"PT", "PRT", "Portugal"},
    {"PW", "PLW", "Palau"}, {"PY", "PRY", "Paraguay"}, {"QA", "QAT", "Qatar"},
    {"RE", "REU", "Reunion"}, {"RO", "ROU", "Romania"}, {"RS", "SRB", "Serbia"},
    {"RU", "RUS", "Russian Federation"}, {"RW", "RWA", "Rwanda"}, {"SA", "SAU", "Saudi Arabia"},
    {"SB", "SLB", "Solomon Islands"}, {"SC", "SYC", "Seychelles"}, {"SD", "SDN", "Sudan"},
    {"SE", "SWE", "Sweden"}, {"SG", "SGP", "Singapore"}, {"SH", "SHN", "Saint Helena"},
    {"SI", "SVN", "Slovenia"}, {"SJ", "SJM", "Svalbard and Jan Mayen"}, {"SK", "SVK", "Slovakia"},
    {"SL", "SLE", "Sierra Leone"}, {"SM", "SMR", "San Marino"}, {"SN", "SEN", "Senegal"},
    {"SO", "SOM", "Somalia"}, {"SR", "SUR", "Suriname"}, {"SS", "SSD", "South Sudan"},
    {"ST", "STP", "Sao Tome and Principe"}, {"SV", "SLV", "El Salvador"},
    {"SX", "SXM", "Sint Maarten"}, {"SY", "SYR", "Syria"}, {"SZ", "SWZ", "Eswatini"},
    {"TC", "TCA", "Turks and Caicos Islands"}, {"TD", "TCD", "Chad"},
    {"TF", "ATF", "French Southern Territories"}, {"TG", "TGO", "Togo"}, {"TH", "THA", "Thailand"},
    {"TJ", "TJK", "Tajikistan"}, {"TK", "TKL", "Tokelau"}, {"TL", "TLS", "Timor-Leste"},
    {"TM", "TKM", "Turkmenistan"}, {"TN", "TUN", "Tunisia"}, {"TO", "TON", "Tonga"},
    {"TR", "TUR", "Turkiye"}, {"TT", "TTO", "Trinidad and Tobago"}, {"TV", "TUV", "Tuvalu"},
    {"TW", "TWN", "Taiwan"}, {"TZ", "TZA", "Tanzania"}, {"UA", "UKR", "Ukraine"},
    {"UG", "UGA", "Uganda"}, {"UM", "UMI", "United States Minor Outlying Islands"},
    {"US", "USA", "United States"}, {"UY", "URY", "Uruguay"}, {"UZ", "UZB", "Uzbekistan"},
    {"VA", "VAT", "Holy See"}, {"VC", "VCT", "Saint Vincent and the Grenadines"},
    {"VE", "VEN", "Venezuela"}, {"VG", "VGB", ""}, {"VI", "VIR", ""}, {"VN", "VNM", "Vietnam"},
    {"VU", "VUT", "Vanuatu"}, {"WF", "WLF", "Wallis and Futuna"}, {"WS", "WSM", "Samoa"},
    {"YE", "YEM", "Yemen"}, {"YT", "MYT", "Mayotte"}, {"ZA", "ZAF", "South Africa"},
    {"ZM", "ZMB", "Zambia"}, {"ZW", "ZWE", "Zimbabwe"},
};

/* Data country codes of X.121 Annex J, each with its two letters. They are taken from the lists of OpenSS7 (dcc.h) and Wildboar (or-address); OpenSS7 has Syria in Jordan's place. Yugoslavia's 220 is Serbia here. 340 and 362 are left out, because no single pair of letters fits them. */
static const char numbered[][6] = {
    "202GR", "204NL", "205NL", "206BE", "208FR", "209FR", "210FR", "211FR", "212MC", "213AD",
    "214ES", "215ES", "216HU", "218BA", "219HR", "220RS", "222IT", "223IT", "224IT", "225VA",
    "226RO", "228CH", "229CH", "230CZ", "231SK", "232AT", "233AT", "234GB", "235GB", "236GB",
    "237GB", "238DK", "239DK", "240SE", "242NO", "243NO", "244FI", "246LT", "247LV", "248EE",
    "250RU", "251RU", "255UA", "257BY", "259MD", "260PL", "261PL", "262DE", "263DE", "264DE",
    "265DE", "266GI", "268PT", "269PT", "270LU", "272IE", "274IS", "276AL", "278MT", "280CY",
    "282GE", "283AM", "284BG", "286TR", "288FO", "290GL", "292SM", "293SI", "294MK", "295LI",
    "302CA", "303CA", "308PM", "310US", "311US", "312US", "313US", "314US", "315US", "316US",
    "330PR", "332VI", "334MX", "335MX", "338JM", "342BB", "344AG", "346KY", "348VG", "350BM",
    "352GD", "354MS", "356KN", "358LC", "360VC", "363AW", "364BS", "365AI", "366DM", "368CU",
    "370DO", "372HT", "374TT", "376TC", "400AZ", "401KZ", "404IN", "410PK", "411PK", "412AF",
    "413LK", "414MM", "415LB", "416JO", "417SY", "418IQ", "419KW", "420SA", "421YE", "422OM",
    "424AE", "425IL", "426BH", "427QA", "428MN", "429NP", "430AE", "431AE", "432IR", "434UZ",
    "436TJ", "437KG", "438TM", "440JP", "441JP", "442JP", "443JP", "450KR", "452VN", "453HK",
    "454HK", "455MO", "456KH", "457LA", "460CN", "466TW", "467KP", "470BD", "472MV", "480KR",
    "481KR", "502MY", "505AU", "510ID", "515PH", "520TH", "525SG", "528BN", "530NZ", "534MP",
    "535GU", "536NR", "537PG", "539TO", "540SB", "541VU", "542FJ", "543WF", "544AS", "545KI",
    "546NC", "547PF", "548CK", "549WS", "550FM", "602EG", "603DZ", "604MA", "605TN", "606LY",
    "607GM", "608SN", "609MR", "610ML", "611GN", "612CI", "613BF", "614NE", "615TG", "616BJ",
    "617MU", "618LR", "619SL", "620GH", "621NG", "622TD", "623CF", "624CM", "625CV", "626ST",
    "627GQ", "628GA", "629CG", "630CD", "631AO", "632GW", "633SC", "634SD", "635RW", "636ET",
    "637SO", "638DJ", "639KE", "640TZ", "641UG", "642BI", "643MZ", "645ZM", "646MG", "647RE",
    "648ZW", "649NA", "650MW", "651LS", "652BW", "653SZ", "654KM", "655ZA", "658ER", "702BZ",
    "704GT", "706SV", "708HN", "710NI", "712CR", "714PA", "716PE", "722AR", "724BR", "725BR",
    "730CL", "732CO", "734VE", "736BO", "738GY", "740EC", "742GF", "744PY", "746SR", "748UY",
};
/* clang-format on */

struct slice or_country_letters(struct slice country)
{
    for (size_t i = 0; country.len == 3 && i < sizeof(numbered) / sizeof(numbered[0]); i++) {
        if (slice_eq(country, slice_make(numbered[i], 3)))
            return slice_make(&numbered[i][3], 2);
    }
    return country;
}

const char *or_country_code(struct slice text)
{
    for (size_t i = 0; text.len && i < sizeof(countries) / sizeof(countries[0]); i++) {
        if (slice_eq_nocase(text, slice_str(countries[i].three)) ||
            slice_eq_nocase(text, slice_str(countries[i].name)))
            return countries[i].two;
    }
    return NULL;
}
