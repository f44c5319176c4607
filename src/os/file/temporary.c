/* SPDX-License-Identifier: Apache-2.0 */
/* The child process that removes a temporary file or directory (temporary.h). */
#include "os/file/temporary.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { DEPTH_MAX = 8 };

/* Never follows a link, because root may be removing a directory that another user owns.
 * NOLINTNEXTLINE(misc-no-recursion) */
static void remove_tree(int parent, const char *name, unsigned depth)
{
    DIR *directory;
    int fd;

    if (unlinkat(parent, name, 0) == 0 || depth > DEPTH_MAX)
        return;
    fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    directory = fd < 0 ? NULL : fdopendir(fd);
    if (!directory)
        return;
    for (const struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
            remove_tree(fd, entry->d_name, depth + 1);
    }
    closedir(directory);
    unlinkat(parent, name, AT_REMOVEDIR);
}

void temporary_remove(const char *path)
{
    remove_tree(AT_FDCWD, path, 0);
}

/* The next run of the command may already have created another file of the same name. */
static bool is_same_file(int fd, const char *path)
{
    struct stat ours, named;

    if (fstat(fd, &ours) != 0 || lstat(path, &named) != 0)
        return false;
    return ours.st_dev == named.st_dev && ours.st_ino == named.st_ino;
}

[[noreturn]] static void run_remover(const char *path, int file, int pipe_end)
{
    char unused;

    /* The command's locks and connections must not outlive it. */
    dup2(file, STDIN_FILENO);
    dup2(pipe_end, STDOUT_FILENO);
    closefrom(STDERR_FILENO + 1);
    if (read(STDOUT_FILENO, &unused, 1) == 0 && is_same_file(STDIN_FILENO, path))
        temporary_remove(path);
    _exit(0);
}

/* The child blocks all signals and gets its own process group, so that it survives a signal to the
 * whole command. */
static bool start_remover(struct temporary *temporary, const char *path, int file)
{
    sigset_t all, previous;
    int ends[2];
    pid_t child;

    if (pipe2(ends, O_CLOEXEC) != 0)
        return false;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &previous);
    child = fork();
    if (child == 0) {
        close(ends[1]);
        run_remover(path, file, ends[0]);
    }
    pthread_sigmask(SIG_SETMASK, &previous, NULL);
    close(ends[0]);
    if (child < 0) {
        close(ends[1]);
        return false;
    }
    setpgid(child, child);
    *temporary = (struct temporary){child, ends[1]};
    return true;
}

bool temporary_begin(struct temporary *temporary, const char *path)
{
    const int file = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    const bool is_started = file >= 0 && start_remover(temporary, path, file);
    const int error = errno;

    if (file >= 0)
        close(file);
    if (!is_started) {
        temporary->remover = 0;
        remove(path);
        errno = error;
    }
    return is_started;
}

void temporary_end(struct temporary *temporary)
{
    if (!temporary->remover)
        return;
    close(temporary->pipe);
    while (waitpid(temporary->remover, NULL, 0) < 0 && errno == EINTR)
        continue;
    temporary->remover = 0;
}
