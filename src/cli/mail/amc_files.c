/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the AMC's files in a folder, reads them, and prints their wrong rows. */
#include "cli/mail/amc_files.h"

#include "base/words.h"
#include "conf/sheet/amc.h"

#include <dirent.h>
#include <limits.h>
#include <stdlib.h>

static int read_table(const char *path, json_t *edition, bool is_named)
{
    struct conf_errors errors;
    struct buf text = {NULL};
    uint32_t unused = 0;
    int error = X4_ECONFIG;

    conf_errors_init(&errors, path);
    if (read_text_file(path, &text))
        error = amc_read(buf_view(&text), edition, &unused, &errors);
    for (int column = 1; !error && unused; column++, unused >>= 1) {
        if (unused & 1)
            complain(0, "%s: column %d is not taken", path, column);
    }
    conf_errors_print(&errors);
    conf_errors_free(&errors);
    buf_free(&text);
    if (error == X4_ENOTFOUND && !is_named)
        return complain(EXIT_DONE, "%s is no table of addresses, and is passed over", path);
    if (error == X4_ENOTFOUND)
        return complain(EXIT_CONFIG,
                        "%s has neither domains (AA;XX;ICAO;AMHSLAND-1;CAAS), nor locations "
                        "(XX;ICAO;AMHSLAND-1;AA-REGION;AA**), nor user addresses",
                        path);
    if (error == X4_ENOMEM)
        return complain(EXIT_TEMPORARY, "%s: out of memory", path);
    return error ? EXIT_CONFIG : EXIT_DONE;
}

/* Spreadsheets keep locks beside an open file, with names that begin with a dot or a tilde. */
static int may_be_table(const struct dirent *entry)
{
    const char *dot = strrchr(entry->d_name, '.');

    return dot && !strchr(".~", entry->d_name[0]) && words_index("csv|tsv|txt", dot + 1) >= 0;
}

int amc_files_read(const char *path, json_t *edition)
{
    struct dirent **entries;
    const int count = scandir(path, &entries, may_be_table, alphasort);
    int status = EXIT_DONE;

    if (count < 0)
        return read_table(path, edition, true);
    for (int i = 0; i < count; i++) {
        char file[2 * PATH_MAX];
        int result;

        snprintf(file, sizeof(file), "%s/%s", path, entries[i]->d_name);
        result = read_table(file, edition, false);
        status = status == EXIT_DONE ? result : status;
        free(entries[i]);
    }
    free(entries);
    if (status == EXIT_DONE && !json_object_size(edition))
        return complain(EXIT_CONFIG, "%s has no tables, such as AmhsMdRegister.csv", path);
    return status;
}
