/* SPDX-License-Identifier: Apache-2.0 */
/* Serves the static files of the Administrator's page (HTML, scripts, styles and images) from the
 * directory in which they are installed. */
#include "prog/x400-admin/http/http.h"

#include "base/words.h"
#include "prog/x400-admin/common/http_syntax.h"

#include <fcntl.h>
#include <limits.h>
#include <microhttpd.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* The paths of web/src/pages.ts. */
static const char pages[] = "now|connectors|gateways|aftn|queue|events|track|route|mailboxes|"
                            "archive|people|directory|changes|cluster|certificates|backup|"
                            "accounts|traffic|traces|rules|settings|help";

static const char *type_of(const char *path)
{
    static const struct {
        const char *ending, *type;
    } types[] = {
        {".html", "text/html; charset=utf-8"},
        {".js", "text/javascript; charset=utf-8"},
        {".css", "text/css; charset=utf-8"},
        {".txt", "text/plain; charset=utf-8"},
        {".json", "application/json"},
        {".svg", "image/svg+xml"},
        {".png", "image/png"},
    };
    const char *ending = strrchr(path, '.');

    for (size_t i = 0; ending && i < sizeof(types) / sizeof(types[0]); i++) {
        if (strcmp(ending, types[i].ending) == 0)
            return types[i].type;
    }
    return "application/octet-stream";
}

static bool serve_file(struct request *r, const char *path)
{
    char file[PATH_MAX];
    struct stat s;
    int fd;

    if (strstr(path, "/.") ||
        snprintf(file, sizeof(file), "%s%s", r->console->page, path) >= PATH_MAX)
        return false;
    fd = open(file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return false;
    if (fstat(fd, &s) || !S_ISREG(s.st_mode)) {
        close(fd);
        return false;
    }
    reply_file(r, type_of(path), fd, (uint64_t)s.st_size);
    reply_header(r, "Cache-Control",
                 syntax_is_hashed(path) ? "max-age=31536000, immutable" : "no-cache");
    return true;
}

void page_serve(struct request *r)
{
    const char *path = r->path + strspn(r->path, "/");

    if (serve_file(r, r->path))
        return;
    if (!serve_file(r, "/index.html"))
        reply_octets(r, MHD_HTTP_NOT_FOUND, "text/plain; charset=utf-8",
                     SLICE_LIT("The web console files are not installed. See the page setting in "
                               "x400-admin.conf(5).\n"));
    else if (*path && words_find(pages, slice_make(path, strcspn(path, "/"))) < 0)
        r->status = MHD_HTTP_NOT_FOUND;
}
